#!/usr/bin/env python3
"""Checks that the libraries keep their released features and public items, except for the breaks in breaks.toml."""

import argparse
import json
import re
import subprocess
import sys

import breaks

# A lint's name, and its indented findings.
FAILURE = re.compile(r"^--- failure (\w+):.*?^Failed in:\n((?:  [^\n]*\n)+)", re.MULTILINE | re.DOTALL)
LOCATION = re.compile(r",? (?:previously )?(?:in|at) (?:file )?\S+:\d+")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("released", help="the released workspace")
    parser.add_argument("released_docs", help="the directory with its rustdoc JSON")
    parser.add_argument("current_docs", help="the directory with the rustdoc JSON of the current workspace")
    parser.add_argument("packages", nargs="+")
    args = parser.parse_args()
    released, current = features_of(args.released), features_of(".")

    findings = []
    for package in args.packages:
        name = package.replace("-", "_")
        found = lost_features(released[package], current[package])
        found += changed_items(f"{args.released_docs}/{name}.json", f"{args.current_docs}/{name}.json")
        findings += [f"{package}: {finding}" for finding in found]

    print(f"{len(args.packages)} libraries have {len(findings)} breaking changes")
    sys.exit("\n".join(breaks.mismatches(findings, breaks.listed("api"))) or 0)


def features_of(workspace):
    command = ["cargo", "metadata", "--no-deps", "--format-version=1"]
    metadata = json.loads(subprocess.run(command, cwd=workspace, check=True, stdout=subprocess.PIPE).stdout)
    return {package["name"]: package["features"] for package in metadata["packages"]}


def lost_features(released, current):
    return [
        f"the feature {feature} no longer enables {', '.join(sorted(lost))}"
        for feature in released
        if (lost := enabled_by(feature, released) - enabled_by(feature, current))
    ]


def enabled_by(feature, features):
    """The feature, and the features of the same package that it implies."""
    if feature not in features:
        return set()
    return {feature}.union(*(enabled_by(implied, features) for implied in features[feature]))


def changed_items(released_json, current_json):
    """The findings of cargo-semver-checks, without their source locations."""
    command = ["cargo", "semver-checks", "--color=never", "--release-type=minor"]
    command += [f"--baseline-rustdoc={released_json}", f"--current-rustdoc={current_json}"]
    done = subprocess.run(command, check=False, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, encoding="utf-8")

    failures = FAILURE.findall(done.stdout)
    if bool(done.returncode) != bool(failures) or len(failures) != done.stdout.count("--- failure "):
        sys.exit(f"cargo-semver-checks exited with {done.returncode} and unexpected output:\n{done.stdout}")
    return sorted(
        {f"{lint}: {LOCATION.sub('', line).strip()}" for lint, lines in failures for line in lines.splitlines()}
    )


if __name__ == "__main__":
    main()
