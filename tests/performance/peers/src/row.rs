//! Times one call on one input, interleaved with its baselines.

use std::hint::black_box;

use crate::cpu_time::cpu_ns;
use crate::rounds::{median, run};

const ROUNDS: usize = 31;
const BATCH_NS: u64 = 1_000_000;
/// How much CPU time a JVM gets to compile an operation before it is timed.
const WARM_UP_NS: u64 = 400_000_000;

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

    pub fn print(mut self) {
        if !is_wanted(self.call, self.input.name) {
            return;
        }
        let operations = &mut self.operations;
        let times = run(operations.len(), ROUNDS, BATCH_NS, |at, iters| operations[at].1(iters));
        let ns = median(&mut times[0].samples.clone());
        for ((baseline, _), theirs) in self.operations.iter().zip(&times).skip(1) {
            self.print_line(ns, baseline, times[0].ratio_to(theirs));
        }
    }

    /// Compares with a baseline in another process. `theirs` runs it a number of times, and returns
    /// its CPU time in nanoseconds.
    pub fn print_against_jvm(mut self, baseline: &str, mut theirs: impl FnMut(u64) -> u64) {
        if !is_wanted(self.call, self.input.name) {
            return;
        }
        let ours = &mut self.operations[0].1;
        let iters = run(1, 0, BATCH_NS, |_, iters| ours(iters))[0].iters;
        let mut warm_up = 0;
        while warm_up < WARM_UP_NS {
            warm_up += theirs(iters);
        }
        let round = |_| {
            let start = cpu_ns();
            ours(iters);
            let ns = (cpu_ns() - start) as f64;
            (ns / iters as f64, ns / theirs(iters) as f64)
        };
        let (mut times, mut ratios): (Vec<f64>, Vec<f64>) = (0..ROUNDS).map(round).unzip();
        self.print_line(median(&mut times), baseline, median(&mut ratios));
    }

    fn print_line(&self, ns: f64, baseline: &str, ratio: f64) {
        let Self { call, input: Input { name, scale, bytes }, .. } = self;
        println!("{call}\t{name}\t{scale}\t{bytes}\t{ns:.1}\t{baseline}\t{ratio:.3}");
    }
}

/// Prints the names of the columns.
pub fn print_header() {
    println!("call\tinput\tscale\tbytes\tns\tbaseline\tratio");
}

/// Whether the command line selects this call and input.
pub fn is_wanted(call: &str, input: &str) -> bool {
    format!("{call} {input}").contains(&std::env::args().nth(1).unwrap_or_default())
}
