//! Shows that every check can fail: `mutate [PATTERN…]`.
//!
//! Each check runs through a proxy in front of the test cluster. The proxy changes one field of one
//! answer, and tries field after field until an expectation in the check's own file fails. A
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
    let name = rule.name();
    let options = Options::new(&proxy.address).only(&name).versions(Versions::Newest);
    let run = |change: Option<&Change>, seconds| {
        proxy.arm(change.cloned());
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
    let judged = changes
        .iter()
        .find(|change| change.api.name() == Some(rule.api()))
        .map(|change| change.answer);
    let last = changes.first().map(|change| change.answer);
    changes.sort_by_key(|change| (![judged, last].contains(&Some(change.answer)), change.kind));

    for change in &changes {
        // A failure that names the changed field is no accident of a busy machine.
        if let Some(failure) = run(Some(change), 2)
            && failure.source.contains("rules")
            && change.explains(&failure.text)
            && unchanged.as_ref() != Some(&failure.text)
        {
            println!("{name}: {}", failure.text);
            return true;
        }
    }
    eprintln!("{name}: none of {} changes makes it fail", changes.len());
    false
}
