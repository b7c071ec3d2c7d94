use kafka_wire::{KafkaMessage, LazyArray};

type List<T> = Vec<T>;
type Boxed<T> = Box<T>;
type Lazy<'a, T> = LazyArray<'a, T>;

#[derive(KafkaMessage)]
pub struct Page<T> {
    pub items: Vec<T>,
}

#[derive(KafkaMessage)]
#[kafka(data, versions = "0", flexible = "none")]
pub struct Tree {
    pub children: List<Self>,
}

#[derive(KafkaMessage)]
#[kafka(data, versions = "0", flexible = "none")]
pub struct Chain {
    pub next: Option<Boxed<Self>>,
}

#[derive(KafkaMessage)]
#[kafka(data, versions = "0", flexible = "none")]
pub struct View<'a> {
    pub children: Lazy<'a, Self>,
}

#[derive(KafkaMessage)]
#[kafka(data, versions = "0", flexible = "none")]
pub struct Book {
    pub chapters: List<Page<Self>>,
}

fn main() {}
