//! Aging test: under a steady workload, the broker's resource use must not grow over time.

use std::collections::BTreeMap;

use tokio::runtime::Builder;

use crate::counting::held;

mod store;
mod work;

use work::Workload;

/// The steps of a unit of age.
const STEPS: usize = 20;
/// After so many steps from a start, as much expires in each step as it adds.
const SETTLING: usize = 10;
/// How far a figure of the old broker may be from that of the young one.
const TOLERANCE: f64 = 0.2;

/// Each figure with its samples.
#[derive(Default)]
struct Measurements(BTreeMap<String, Vec<usize>>);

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
        let mut workload = Workload::begin().await;

        // The timers of a coordinator count from its load, which is at a start from now on.
        workload.steps(1).await;
        workload.restart(true).await;
        let young = measure(&mut workload).await;

        // The two measurements take three units. A restart would hide what leaks, so the last process
        // lives for half of the time.
        for unit in 3..age {
            if unit <= age / 2 {
                workload.restart(unit % 2 == 0).await;
            }
            workload.steps(STEPS).await;
        }
        (young, measure(&mut workload).await)
    });

    let mut drifted = Vec::new();
    assert!(young.keys().eq(old.keys()));
    for ((name, young), old) in young.iter().zip(old.values()) {
        println!("{name}: {young:.0} at the age 1, and {old:.0} at {age}");
        if (old - young).abs() > young * TOLERANCE {
            drifted.push(name);
        }
    }
    assert!(drifted.is_empty(), "these figures depend on the age: {drifted:?}");
}

/// Settles, lives for one unit, and then starts a few times. Returns the mean of each figure.
async fn measure(workload: &mut Workload) -> BTreeMap<String, f64> {
    workload.steps(SETTLING).await;

    let mut measurements = Measurements::default();
    for _ in 0..STEPS {
        let upkeep =
            |workload: &Workload| workload.store.calls() - workload.store.calls_without_upkeep();
        let before = upkeep(workload);
        for (name, sample) in workload.step(true).await {
            measurements.record(name, sample);
        }
        measurements.record("calls for a round of housekeeping", workload.rest().await);
        measurements.record("calls for the metadata and for upkeep", upkeep(workload) - before);

        measurements.record("logs", workload.store.remote.sizes().await.len());
        let heap = held() - workload.store.remote.store.size();
        assert!(heap < store::BUFFER, "the broker keeps a buffer of the store");
        measurements.record("bytes of the heap", heap);
    }

    for is_clean in [false, true].repeat(4) {
        measurements.record("calls for a start", workload.restart(is_clean).await);
        workload.steps(1).await;
    }
    measurements.0.into_iter().map(|(name, samples)| (name, mean(&samples))).collect()
}

#[allow(clippy::cast_precision_loss, reason = "the figures are small")]
fn mean(samples: &[usize]) -> f64 {
    samples.iter().sum::<usize>() as f64 / samples.len() as f64
}

impl Measurements {
    fn record(&mut self, name: impl Into<String>, sample: usize) {
        self.0.entry(name.into()).or_default().push(sample);
    }
}
