//! Command-line interface to `kafka-check`, the broker conformance suite.

mod junit;

use std::fs::File;
use std::io::{self, Write};
use std::path::PathBuf;
use std::process::ExitCode;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use clap::{Parser, ValueEnum};
use examples_support::address::HostPort;
use examples_support::service::Signals;
use examples_support::{escape, program, progress, text};
use kafka_check::{Options, Outcome, PasswordMechanism, Rule, Verdict, Versions};
use serde_json::{Value, json};

const AFTER_HELP: &str = "\
Side effects:
  Creates topics, records, groups, offsets and transactional ids, named kafka-check- plus a random
  part. Topics and groups are deleted afterwards, even after Ctrl-C; a second Ctrl-C exits
  immediately. Transactional ids remain until the broker expires them. Kafka creates its internal
  topics for the first group or transaction. No cluster settings are changed.

Examples:
  kafka-wire check localhost:9092
  kafka-wire check localhost:9092 --only fetch/ --verbose
  kafka-wire check localhost:9092 --kafka 3.9 --junit report.xml
  kafka-wire check localhost:9092 --known differences.txt --sasl-scram alice:secret

Exit status: 0 no unexpected failures; 1 a check failed; 2 usage error, broker unreachable, or Ctrl-C.";

static INTERRUPTED: AtomicBool = AtomicBool::new(false);

/// Checks whether a broker behaves like Kafka.
///
/// Each check tests one rule, in every advertised version that the rule applies to. A check is
/// skipped if a required API or permission is missing.
#[derive(Parser)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct Args {
    /// Any broker of the cluster
    #[arg(value_name = "HOST:PORT", required_unless_present = "list")]
    broker: Option<HostPort>,
    /// Run only the checks whose name contains this pattern; * is a wildcard. Can be repeated
    #[arg(long, value_name = "PATTERN")]
    only: Vec<String>,
    /// Print the rules instead of checking them
    #[arg(long)]
    list: bool,
    /// Allow the checks listed in this file to fail (one name per line; # starts a comment)
    #[arg(long, value_name = "FILE")]
    known: Option<PathBuf>,
    /// Compare with this Kafka release, such as 3.9, and skip rules introduced later
    #[arg(long, value_name = "RELEASE", value_parser = release)]
    kafka: Option<(u32, u32)>,
    /// Also write the results to this file as JUnit XML
    #[arg(long, value_name = "FILE", conflicts_with = "list")]
    junit: Option<PathBuf>,
    /// Print a line of JSON for each check
    #[arg(long)]
    json: bool,
    /// Show the requests and responses of each failure
    #[arg(short, long)]
    verbose: bool,
    /// API versions to run each check with
    #[arg(long, value_enum, default_value = "all")]
    versions: Which,
    /// Timeout for each response or expected state, in addition to any wait that the request allows
    #[arg(long, value_name = "SECONDS", default_value_t = 20, value_parser = clap::value_parser!(u64).range(1..=3600))]
    timeout: u64,
    /// Number of checks to run concurrently
    #[arg(long, value_name = "COUNT", default_value_t = 16, value_parser = clap::value_parser!(u16).range(1..))]
    jobs: u16,
    /// Authenticate with SASL/PLAIN
    #[arg(long, value_name = "USER:PASSWORD", value_parser = login, group = "login")]
    sasl_plain: Option<(String, String)>,
    /// Authenticate with SCRAM-SHA-256
    #[arg(long, value_name = "USER:PASSWORD", value_parser = login, group = "login")]
    sasl_scram: Option<(String, String)>,
    /// Authenticate with SCRAM-SHA-512
    #[arg(long, value_name = "USER:PASSWORD", value_parser = login, group = "login")]
    sasl_scram_512: Option<(String, String)>,
}

#[derive(Clone, Copy, ValueEnum)]
enum Which {
    /// Each version
    All,
    /// The oldest and the newest version
    Ends,
    /// The newest version
    Newest,
}

/// Runs the program.
pub(crate) fn run(args: Args) -> ExitCode {
    let result = options(&args)
        .and_then(|options| if args.list { list(&args, &options) } else { check(&args, &options) });
    program::exit_code("check", result)
}

fn login(text: &str) -> Result<(String, String), &'static str> {
    let (user, password) = text.split_once(':').ok_or("expected USER:PASSWORD")?;
    Ok((user.into(), password.into()))
}

/// Parses a Kafka release. The patch number is ignored, because patch releases have the same rules.
fn release(text: &str) -> Result<(u32, u32), &'static str> {
    let numbers: Result<Vec<u32>, _> = text.split('.').map(str::parse).collect();
    match numbers.as_deref() {
        Ok(&[major, minor] | &[major, minor, _]) => Ok((major, minor)),
        _ => Err("expected a release such as 3.9"),
    }
}

fn options(args: &Args) -> io::Result<Options> {
    let address = args.broker.as_ref().map_or_default(HostPort::to_string);
    let versions = match args.versions {
        Which::All => Versions::All,
        Which::Ends => Versions::Ends,
        Which::Newest => Versions::Newest,
    };
    let mut options = Options::new(&address)
        .versions(versions)
        .timeout(Duration::from_secs(args.timeout))
        .jobs(args.jobs.into());

    for pattern in &args.only {
        options = options.only(pattern);
    }
    if let Some((major, minor)) = args.kafka {
        options = options.kafka(major, minor);
    }
    if let Some(path) = &args.known {
        options = options.known(&text::read(path)?);
    }

    let logins = [
        (PasswordMechanism::Plain, &args.sasl_plain),
        (PasswordMechanism::SCRAM_SHA_256, &args.sasl_scram),
        (PasswordMechanism::SCRAM_SHA_512, &args.sasl_scram_512),
    ];
    for (mechanism, login) in logins {
        if let Some((user, password)) = login {
            options = options.login(mechanism, user, password);
        }
    }
    Ok(options)
}

fn list(args: &Args, options: &Options) -> io::Result<bool> {
    for rule in kafka_check::rules(options)? {
        let name = rule.name();
        let sentence = rule.sentence();
        let since = since(rule);
        program::say(&if args.json {
            json!({ "check": name, "api": rule.api(), "rule": sentence, "since": since })
                .to_string()
        } else if let Some(since) = since {
            format!("{name}\n     {sentence}\n     Since Kafka {since}.")
        } else {
            format!("{name}\n     {sentence}")
        })?;
    }
    Ok(true)
}

fn check(args: &Args, options: &Options) -> io::Result<bool> {
    let bar = progress::steps(kafka_check::rules(options)?.len() as u64);
    // Create the file first, so that a bad path fails early and a failed run leaves no stale
    // report.
    let create = |path| File::create(path).map_err(program::about(path)).map(|file| (file, path));
    let junit = args.junit.as_deref().map(create).transpose()?;

    catch_signals()?;
    let report = kafka_check::run_with(options, &INTERRUPTED, &mut |outcome| {
        bar.set_message(outcome.rule.name());
        bar.inc(1);
    })?;
    drop(bar);

    if let Some((mut file, path)) = junit {
        let xml = junit::xml(&report, args.verbose);
        file.write_all(xml.as_bytes()).map_err(program::about(path))?;
    }
    if args.json {
        for outcome in &report.outcomes {
            program::say(&escape::json(&to_json(outcome, args.verbose).to_string()))?;
        }
    } else {
        program::say(&if args.verbose { format!("{report:#}") } else { report.to_string() })?;
    }

    if INTERRUPTED.load(Ordering::Relaxed) {
        return Err(io::Error::other("interrupted before all checks had run"));
    }
    Ok(report.is_ok())
}

/// Installs signal handlers. The first signal stops the checks and lets them clean up; the second
/// exits immediately.
fn catch_signals() -> io::Result<()> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let mut signals = runtime.block_on(async { Signals::new() })?;
    std::thread::spawn(move || {
        runtime.block_on(signals.next());
        INTERRUPTED.store(true, Ordering::Relaxed);

        runtime.block_on(signals.next());
        std::process::exit(2);
    });
    Ok(())
}

fn since(rule: &Rule) -> Option<String> {
    rule.since().map(|(major, minor)| format!("{major}.{minor}"))
}

fn to_json(outcome: &Outcome, verbose: bool) -> Value {
    let (result, reason, failures) = match &outcome.verdict {
        Verdict::Pass => ("pass", None, &[][..]),
        Verdict::Fail(failures) => ("fail", None, failures.as_slice()),
        Verdict::Skip(reason) => ("skip", Some(reason), &[][..]),
    };
    let failures = failures.iter().map(|failure| {
        let exchange = verbose.then_some(&failure.exchange);
        json!({ "version": failure.version, "text": failure.text, "setup": failure.setup, "exchange": exchange })
    });

    json!({
        "check": outcome.rule.name(),
        "result": result,
        "api": outcome.rule.api(),
        "rule": outcome.rule.sentence(),
        "since": since(outcome.rule),
        "known": outcome.is_known,
        "passed": outcome.passed,
        "failures": failures.collect::<Vec<_>>(),
        "reason": reason,
        "leftovers": outcome.leftovers,
    })
}
