//! One run reports the wrong kind and each missing log.

use kafka_wire::KafkaMessage;

#[derive(KafkaMessage)]
#[kafka(data, versions = "0-3", flexible = "2+")]
pub struct Note;

#[derive(KafkaMessage)]
#[kafka(metadata, api_key = 1, versions = "0-3", flexible = "2+")]
pub struct PageRecord;

#[derive(KafkaMessage)]
#[kafka(metadata, api_key = 2, versions = "0-3", flexible = "2+")]
pub struct LineRecord;

#[derive(KafkaMessage)]
#[kafka(metadata, api_key = 3, versions = "0-3", flexible = "2+", log = "meta")]
pub struct BookRecord;

#[derive(KafkaMessage)]
#[kafka(records)]
pub enum Record {
    Note(Note),
    Page(PageRecord),
    Line(LineRecord),
    Book(BookRecord),
}

fn main() {}
