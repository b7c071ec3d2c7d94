//! Aging test: under a steady workload, the broker's resource use must not grow over time.

use std::collections::BTreeMap;

use tokio::runtime::Builder;

use crate::counting::held;

mod store;
mod work;

use work::Life;

/// The steps of a unit of age.
const STEPS: usize = 20;
/// After so many steps from a start, as much expires in each step as it adds.
const SETTLING: usize = 10;
/// How far a figure of the old broker may be from that of the young one.
const TOLERANCE: f64 = 0.2;

/// Each figure with its samples.
#[derive(Default)]
struct Figures(BTreeMap<String, Vec<usize>>);

#[test]
fn resource_costs_are_unchanged_at_ten_times_the_age() {
    compare(10);
}

#[test]
#[ignore = "takes two minutes"]
fn long_test_resource_costs_are_unchanged_at_100_times_the_age() {
    compare(100);
}

fn compare(age: usize) {
    let runtime = Builder::new_current_thread().enable_time().start_paused(true).build().unwrap();
    let (young, old) = runtime.block_on(async {
        let mut life = Life::begin().await;

        // The timers of a coordinator count from its load, which is at a start from now on.
        life.steps(1).await;
        life.restart(true).await;
        let young = measure(&mut life).await;

        // The two measurements take three units. A restart would hide what leaks, so the last process
        // lives for half of the time.
        for unit in 3..age {
            if unit <= age / 2 {
                life.restart(unit % 2 == 0).await;
            }
            life.steps(STEPS).await;
        }
        (young, measure(&mut life).await)
    });

    let mut aged = Vec::new();
    assert!(young.keys().eq(old.keys()));
    for ((name, young), old) in young.iter().zip(old.values()) {
        println!("{name}: {young:.0} at the age 1, and {old:.0} at {age}");
        if (old - young).abs() > young * TOLERANCE {
            aged.push(name);
        }
    }
    assert!(aged.is_empty(), "these figures depend on the age: {aged:?}");
}

/// Settles, lives for one unit, and then starts a few times. Returns the mean of each figure.
async fn measure(life: &mut Life) -> BTreeMap<String, f64> {
    life.steps(SETTLING).await;

    let mut figures = Figures::default();
    for _ in 0..STEPS {
        let upkeep = |life: &Life| life.store.calls() - life.store.calls_without_upkeep();
        let before = upkeep(life);
        for (name, sample) in life.step(true).await {
            figures.note(name, sample);
        }
        figures.note("calls for a round of housekeeping", life.rest().await);
        figures.note("calls for the metadata and for upkeep", upkeep(life) - before);

        figures.note("logs", life.store.count());
        let heap = held() - life.store.memory.size();
        assert!(heap < store::BUFFER, "the broker keeps a buffer of the store");
        figures.note("bytes of the heap", heap);
    }

    for is_clean in [false, true].repeat(4) {
        figures.note("calls for a start", life.restart(is_clean).await);
        life.steps(1).await;
    }
    figures.0.into_iter().map(|(name, samples)| (name, mean(&samples))).collect()
}

#[allow(clippy::cast_precision_loss, reason = "the figures are small")]
fn mean(samples: &[usize]) -> f64 {
    samples.iter().sum::<usize>() as f64 / samples.len() as f64
}

impl Figures {
    fn note(&mut self, name: impl Into<String>, sample: usize) {
        self.0.entry(name.into()).or_default().push(sample);
    }
}
