//! Interleaved timing: in each round, each operation runs one batch, and another one starts.
//! Only ratios within a round are meaningful.

use crate::cpu_time::cpu_ns;

/// Sorts the values.
pub fn median(values: &mut [f64]) -> f64 {
    values.sort_by(f64::total_cmp);
    values[values.len() / 2]
}

/// An operation's time in each round.
pub struct Times {
    /// The number of iterations in a batch.
    pub iters: u64,
    /// Nanoseconds of one iteration.
    pub samples: Vec<f64>,
}

impl Times {
    /// Finds the number of iterations that fills `batch_ns`.
    fn calibrate(batch_ns: u64, mut repeat: impl FnMut(u64)) -> Times {
        let mut iters = 1;
        loop {
            let start = cpu_ns();
            repeat(iters);
            let took = (cpu_ns() - start).max(1);
            if took >= batch_ns / 4 {
                return Times { iters: (iters * batch_ns / took).max(1), samples: Vec::new() };
            }
            iters = (iters * 2).max(iters * batch_ns / took / 4);
        }
    }

    /// The median of the ratios within a round.
    pub fn ratio_to(&self, base: &Times) -> f64 {
        let mut ratios: Vec<f64> =
            self.samples.iter().zip(&base.samples).map(|(a, b)| a / b).collect();
        median(&mut ratios)
    }
}

/// Times `count` operations. `repeat(index, iters)` runs one of them `iters` times.
pub fn run(
    count: usize,
    rounds: usize,
    batch_ns: u64,
    mut repeat: impl FnMut(usize, u64),
) -> Vec<Times> {
    let mut all: Vec<Times> =
        (0..count).map(|at| Times::calibrate(batch_ns, |iters| repeat(at, iters))).collect();
    for round in 0..rounds {
        for at in (0..count).cycle().skip(round % count).take(count) {
            let times = &mut all[at];
            let start = cpu_ns();
            repeat(at, times.iters);
            times.samples.push((cpu_ns() - start) as f64 / times.iters as f64);
        }
    }
    all
}
