//! Selects checks and runs each one with every applicable API version.

use std::io;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::mpsc;
use std::thread;

use kafka_wire::{ApiKey, SupportedVersions, VersionRange};

use crate::cleanup::clean_up;
use crate::field::Field;
use crate::options::{Options, Versions};
use crate::outcome::{Failure, Outcome, Verdict};
use crate::report::Report;
use crate::request::request;
use crate::rule::Rule;
use crate::rules::AREAS;
use crate::session::{Session, Target};
use crate::stop::{self, Stop};

/// The maximum number of attempts at a check whose setup fails with a transient error. A rule
/// violation is never retried.
const ATTEMPTS: u32 = 3;

/// Runs the checks.
///
/// # Errors
/// Fails if the broker does not respond, authentication fails, or a pattern or known difference
/// matches no check.
pub fn run(options: &Options) -> io::Result<Report> {
    run_with(options, &AtomicBool::new(false), &mut |_| {})
}

/// Runs the checks, and calls `progress` as each one finishes. If `interrupted` is set, running
/// checks clean up and stop, and the report contains only the completed checks.
///
/// # Errors
/// Same as [`run`].
pub fn run_with(
    options: &Options,
    interrupted: &AtomicBool,
    progress: &mut dyn FnMut(&Outcome),
) -> io::Result<Report> {
    let rules = rules(options)?;
    let target = Target::new(options, advertised(options)?, interrupted);

    let next = AtomicUsize::new(0);
    let mut outcomes: Vec<Option<Outcome>> = vec![None; rules.len()];
    thread::scope(|scope| {
        let (sender, ended) = mpsc::channel();
        for _ in 0..options.jobs.min(rules.len()) {
            let sender = sender.clone();
            let rules = &rules;
            let next = &next;
            let target = &target;
            scope.spawn(move || {
                while !interrupted.load(Ordering::Relaxed) {
                    let index = next.fetch_add(1, Ordering::Relaxed);
                    let Some(outcome) = rules.get(index).and_then(|rule| check(target, rule))
                    else {
                        break;
                    };
                    let _ = sender.send((index, outcome));
                }
            });
        }
        drop(sender);

        for (index, outcome) in ended {
            progress(&outcome);
            if let Some(slot) = outcomes.get_mut(index) {
                *slot = Some(outcome);
            }
        }
    });
    Ok(Report { outcomes: outcomes.into_iter().flatten().collect() })
}

/// Returns the rules that `options` selects, without contacting a broker.
///
/// # Errors
/// Fails if a pattern or known difference matches no check.
pub fn rules(options: &Options) -> io::Result<Vec<&'static Rule>> {
    let all_rules: Vec<_> =
        AREAS.iter().copied().flatten().map(|rule| (rule.name(), rule)).collect();
    let is_name = |text: &str| all_rules.iter().any(|(name, _)| name == text);
    let invalid = |text| Err(io::Error::new(io::ErrorKind::InvalidInput, text));
    if let Some(name) = options.known.iter().find(|name| !is_name(name)) {
        return invalid(format!("the known difference {name:?} is not the name of a check"));
    }

    let patterns: Vec<_> = options.only.iter().map(|pattern| (pattern, is_name(pattern))).collect();
    let selects = |&(pattern, is_whole): &(&String, bool), name: &str| {
        if is_whole { pattern == name } else { matches(pattern, name) }
    };
    if let Some((pattern, _)) =
        patterns.iter().find(|each| !all_rules.iter().any(|(name, _)| selects(each, name)))
    {
        return invalid(format!("no check matches {pattern:?}"));
    }

    let is_selected =
        |name: &str| patterns.is_empty() || patterns.iter().any(|each| selects(each, name));
    Ok(all_rules.iter().filter(|(name, _)| is_selected(name)).map(|(_, rule)| *rule).collect())
}

fn matches(pattern: &str, name: &str) -> bool {
    pattern.split('*').try_fold(name, |rest, part| Some(rest.split_once(part)?.1)).is_some()
}

/// Asks the broker which API versions it supports. This uses ApiVersions v0, which every broker
/// accepts.
fn advertised(options: &Options) -> io::Result<SupportedVersions> {
    let oldest = [(ApiKey::API_VERSIONS, VersionRange::new(0, 0))].into_iter().collect();
    let never = AtomicBool::new(false);
    let target = Target::new(options, oldest, &never);
    let session = Session::new(&target, ApiKey::API_VERSIONS, 0);

    let mut apis = Vec::new();
    let result = stop::catch(&mut || {
        apis = session.send(request!(API_VERSIONS {})).ok().get("api_keys").elements();
    });
    if let Err(Stop::Wrong(text, _) | Stop::Late(text, _) | Stop::Skip(text)) = result {
        return Err(io::Error::other(text));
    }

    let short = |api: &Field, name| i16::try_from(api.int(name)).unwrap_or(-1);
    let valid =
        apis.iter().filter(|api| (0..=api.int("max_version")).contains(&api.int("min_version")));
    let range = |api| VersionRange::new(short(api, "min_version"), short(api, "max_version"));
    Ok(valid.map(|api| (ApiKey(short(api, "api_key")), range(api))).collect())
}

/// Runs one check with each selected API version. Returns `None` if the run is interrupted.
fn check(target: &Target<'_>, rule: &'static Rule) -> Option<Outcome> {
    let is_known = target.options.known.contains(&rule.name());
    if let (Some(since @ (major, minor)), Some(kafka_version)) =
        (rule.since(), target.options.kafka)
        && kafka_version < since
    {
        let verdict = Verdict::Skip(format!("the rule applies only since Kafka {major}.{minor}"));
        return Some(Outcome {
            rule,
            verdict,
            passed: Vec::new(),
            is_known,
            leftovers: Vec::new(),
        });
    }

    let range = target.advertised.get(rule.api).intersect(rule.range());
    let is_wanted = |version: &i16| match target.options.versions {
        Versions::All => true,
        Versions::Ends => [range.min(), range.max()].contains(version),
        Versions::Newest => *version == range.max(),
    };

    let mut reason = format!("the broker does not support {} {}", rule.api(), rule.range());
    let mut passed = Vec::new();
    let mut failures = Vec::new();
    let mut leftovers = Vec::new();
    for version in range.iter().rev().filter(is_wanted) {
        let mut attempts = 1;
        let (result, exchange, setup) = loop {
            let session = Session::new(target, rule.api, version);
            let result = stop::catch(&mut || (rule.check)(&session));
            let exchange = session.exchange.take();
            let setup = session.step.take();
            leftovers.extend(clean_up(&session));

            if setup.is_none() || !is_retriable(&result) || attempts == ATTEMPTS {
                break (result, exchange, setup);
            }
            attempts += 1;
        };

        let is_late = matches!(result, Err(Stop::Late(..)));
        match result {
            Ok(()) => passed.insert(0, version),
            Err(Stop::Skip(text)) => reason = text,
            Err(Stop::Interrupted) => return None,
            Err(Stop::Wrong(text, location) | Stop::Late(text, location)) => {
                let source = format!("{}:{}", location.file(), location.line());
                let is_timeout = is_late || text.ends_with("got REQUEST_TIMED_OUT");
                failures.insert(0, Failure { version, text, source, exchange, setup, is_timeout });
            }
        }

        // Skip the older versions, because each would also time out.
        if is_late {
            break;
        }
    }

    let verdict = match (failures.is_empty(), passed.is_empty()) {
        (false, _) => Verdict::Fail(failures),
        (true, false) => Verdict::Pass,
        (true, true) => Verdict::Skip(reason),
    };
    Some(Outcome { rule, verdict, passed, is_known, leftovers })
}

/// Whether the failure is a transient group error caused by a coordinator move or reload.
fn is_retriable(result: &Result<(), Stop>) -> bool {
    let errors =
        ["got NOT_COORDINATOR", "got COORDINATOR_NOT_AVAILABLE", "got REBALANCE_IN_PROGRESS"];
    matches!(result, Err(Stop::Wrong(text, _)) if errors.iter().any(|error| text.ends_with(error)))
}
