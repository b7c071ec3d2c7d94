//! Times one call on one input, interleaved with its baselines.

use std::hint::black_box;

use peers::rounds::{median, run};

const ROUNDS: usize = 31;
const BATCH_NS: u64 = 1_000_000;

pub const CODEC: &str = "kafka-wire-codec";
pub const PROTOCOL: &str = "kafka-protocol";

/// The sizes of each input. The last two show the cost of ten times the input.
pub const SCALES: [usize; 4] = [1, 10, 100, 1000];

#[derive(Clone, Copy)]
pub struct Input {
    pub name: &'static str,
    pub scale: usize,
    pub bytes: usize,
}

/// Runs an operation a number of times.
type Repeat<'a> = Box<dyn FnMut(u64) + 'a>;

pub struct Row<'a> {
    call: &'static str,
    input: Input,
    /// Ours comes first.
    operations: Vec<(&'static str, Repeat<'a>)>,
}

impl<'a> Row<'a> {
    pub fn new<T>(call: &'static str, input: Input, ours: impl FnMut() -> T + 'a) -> Self {
        Self { call, input, operations: Vec::new() }.against("ours", ours)
    }

    /// Adds a baseline. Its time includes dropping the result.
    pub fn against<T>(mut self, name: &'static str, mut operation: impl FnMut() -> T + 'a) -> Self {
        let repeat = move |iters| {
            for _ in 0..iters {
                black_box(&operation());
            }
        };
        self.operations.push((name, Box::new(repeat)));
        self
    }

    pub fn print(self) {
        let Self { call, input: Input { name, scale, bytes }, mut operations } = self;
        let wanted = std::env::args().nth(1).unwrap_or_default();
        if !format!("{call} {name}").contains(&wanted) {
            return;
        }

        let times = run(operations.len(), ROUNDS, BATCH_NS, |at, iters| operations[at].1(iters));
        let ns = median(&mut times[0].samples.clone());
        for ((baseline, _), theirs) in operations.iter().zip(&times).skip(1) {
            let ratio = times[0].ratio_to(theirs);
            println!("{call}\t{name}\t{scale}\t{bytes}\t{ns:.1}\t{baseline}\t{ratio:.3}");
        }
    }
}
