use kafka_wire::{ErrorCode, KafkaMessage};

#[derive(KafkaMessage)]
#[repr(i8)]
pub enum State {
    Stable,
    #[kafka(fallback)]
    Other(i8),
}

#[derive(KafkaMessage)]
pub struct Leader {
    pub id: i32,
}

const NOBODY: Leader = Leader { id: -1 };

#[derive(KafkaMessage)]
pub struct Group {
    #[kafka(default = ErrorCode::NONE)]
    pub state: State,
    #[kafka(default = State::Stabel)]
    pub next: State,
    #[kafka(default = self::NOBODY)]
    pub leader: Leader,
    #[kafka(default = i64::MAX)]
    pub epoch: i32,
}

fn main() {}
