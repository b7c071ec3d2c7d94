//! JUnit XML reports for CI services, with one test suite per area and one test case per check.

use kafka_check::{Outcome, Report, Verdict};

/// Renders the report. With `verbose`, failures include their requests and responses.
pub(crate) fn xml(report: &Report, verbose: bool) -> String {
    let mut lines = vec![
        r#"<?xml version="1.0" encoding="UTF-8"?>"#.to_owned(),
        format!(r#"<testsuites name="kafka-wire check" {}>"#, counts(&report.outcomes)),
    ];
    for suite in report.outcomes.chunk_by(|one, next| area(one) == area(next)) {
        let name = suite.first().map_or_default(area);
        lines.push(format!(r#"  <testsuite name="{name}" {}>"#, counts(suite)));
        lines.extend(suite.iter().map(|outcome| case(outcome, verbose)));
        lines.push("  </testsuite>".to_owned());
    }
    lines.push("</testsuites>\n".to_owned());
    lines.join("\n")
}

fn area(outcome: &Outcome) -> String {
    outcome.rule.name().split('/').next().unwrap_or_default().to_owned()
}

fn counts(outcomes: &[Outcome]) -> String {
    let elements: Vec<_> =
        outcomes.iter().filter_map(problem).map(|(element, _)| element).collect();
    let [failures, errors, skipped] = ["failure", "error", "skipped"]
        .map(|wanted| elements.iter().filter(|element| **element == wanted).count());
    let tests = outcomes.len();
    format!(r#"tests="{tests}" failures="{failures}" errors="{errors}" skipped="{skipped}""#)
}

/// Returns the XML element name and message for a check that did not pass. JUnit uses `error` for a
/// test that failed before it reached its assertion.
fn problem(outcome: &Outcome) -> Option<(&'static str, String)> {
    if let Verdict::Skip(reason) = &outcome.verdict {
        return Some(("skipped", reason.clone()));
    }

    let failure = outcome.failure()?;
    Some(match failure.setup {
        _ if outcome.is_known => ("skipped", format!("a known difference: {}", failure.text)),
        Some(step) => ("error", format!("setup failed while {step}: {}", failure.text)),
        None => ("failure", failure.text.clone()),
    })
}

fn case(outcome: &Outcome, verbose: bool) -> String {
    let mut content = String::new();
    if let Some((element, message)) = problem(outcome) {
        let message = escaped(&message);
        let details = escaped(&details(outcome, verbose));
        content += &format!(r#"<{element} message="{message}">{details}</{element}>"#);
    }
    if !outcome.leftovers.is_empty() {
        let names = escaped(&outcome.leftovers.join(", "));
        content += &format!("<system-err>could not remove {names}</system-err>");
    }

    let area = area(outcome);
    let name = outcome.rule.name();
    format!(r#"    <testcase classname="{area}" name="{name}">{content}</testcase>"#)
}

fn details(outcome: &Outcome, verbose: bool) -> String {
    let mut lines = vec![outcome.rule.sentence().to_owned()];
    lines
        .extend(outcome.rule.since().map(|(major, minor)| format!("Since Kafka {major}.{minor}.")));
    if let Verdict::Fail(failures) = &outcome.verdict {
        lines.extend(
            failures.iter().map(|failure| format!("v{}: {}", failure.version, failure.text)),
        );
    }
    if let Some(failure) = outcome.failure().filter(|_| verbose) {
        lines.extend(failure.exchange.iter().cloned());
    }
    lines.join("\n")
}

/// Escapes text for XML. Text from a broker may contain characters that XML forbids even as
/// character references, so those characters are written as Rust escape sequences.
fn escaped(text: &str) -> String {
    let mut result = String::new();
    for character in text.chars() {
        match character {
            '&' => result.push_str("&amp;"),
            '<' => result.push_str("&lt;"),
            '>' => result.push_str("&gt;"),
            '"' => result.push_str("&quot;"),
            '\0'..='\t' | '\x0b'..='\x1f' | '\u{fffe}' | '\u{ffff}' => {
                result.extend(character.escape_default());
            }
            _ => result.push(character),
        }
    }
    result
}
