//! Mutation test that shows that every check can fail: `mutate [PATTERN…]`.
//!
//! Each check runs through a proxy in front of the test cluster. The proxy changes one field of one
//! response, and tries field after field until an expectation in the check's own file fails. A
//! failure in a shared step does not count. Successes and lengths come last, because nearly every
//! check notices those. A check that the cluster fails anyway must fail in another way.

mod proxy;

use std::process::ExitCode;
use std::sync::Mutex;
use std::thread;
use std::time::Duration;

use kafka_check::{Options, Rule, Verdict, Versions};

use proxy::{Change, Proxy};

const WORKERS: usize = 8;

fn main() -> ExitCode {
    let options =
        std::env::args().skip(1).fold(Options::new(""), |options, each| options.only(&each));
    let rules = kafka_check::rules(&options).expect("patterns that match");
    let total = rules.len();
    let queue = Mutex::new(rules);
    let next = || queue.lock().expect("no worker panics").pop();

    let work = || {
        let proxy = Proxy::start();
        std::iter::from_fn(next).filter(|rule| can_fail(&proxy, rule)).count()
    };
    let proven: usize = thread::scope(|scope| {
        let workers = [(); WORKERS].map(|()| scope.spawn(work));
        workers.into_iter().map(|worker| worker.join().expect("no worker panics")).sum()
    });

    println!("{proven} of {total} checks can fail");
    if proven == total { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

fn can_fail(proxy: &Proxy, rule: &Rule) -> bool {
    // On a busy machine a run may be late, or poll more often, so that a change misses its answer.
    let proof = [1, 5, 20].into_iter().find_map(|seconds| proof(proxy, rule, seconds));
    match &proof {
        Some(text) => println!("{}: {text}", rule.name()),
        None => eprintln!("{}: no change makes it fail", rule.name()),
    }
    proof.is_some()
}

/// The failure that the first effective change causes. A changed run waits `seconds` for a state.
fn proof(proxy: &Proxy, rule: &Rule, seconds: u64) -> Option<String> {
    let options = Options::new(&proxy.address).only(&rule.name()).versions(Versions::Newest);
    let run = |change: Option<&Change>, seconds| {
        proxy.arm(change.copied());
        let options = options.clone().timeout(Duration::from_secs(seconds));
        match kafka_check::run(&options).ok()?.outcomes.pop()?.verdict {
            Verdict::Fail(mut failures) => failures.pop(),
            _ => None,
        }
    };

    let unchanged = run(None, 20).map(|failure| failure.text);
    let mut changes = proxy.possible_changes();
    changes.reverse();
    // The last answer of the check's own API is most likely the one that it judges.
    let own = changes.iter().find(|change| change.answer.api.name() == Some(rule.api()));
    let likely = [own, changes.first()].map(|change| change.map(|change| change.answer));
    changes.sort_by_key(|change| (!likely.contains(&Some(change.answer)), change.kind));

    changes.iter().enumerate().find_map(|(tries, change)| {
        // A failure that names the changed field is no accident of a busy machine.
        let failure = run(Some(change), seconds)?;
        let is_proof = failure.source.contains("rules")
            && change.explains(&failure.text)
            && unchanged.as_ref() != Some(&failure.text);
        is_proof.then(|| format!("{} (change {})", failure.text, tries + 1))
    })
}
