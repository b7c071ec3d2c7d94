"""Reads breaks.toml, and compares a check's findings with it."""

import sys
import tomllib
from pathlib import Path

HERE = Path(__file__).resolve().parent
KEYS = {"changelog", "api", "programs", "edits"}


def listed(key):
    """Returns the values of all breaks under `key`. Exits if a break has no changelog entry."""
    changelog = (HERE.parent.parent / "CHANGELOG.md").read_text(encoding="utf-8")
    unreleased = changelog.partition("\n## Unreleased\n")[2].partition("\n## ")[0]
    breaks = tomllib.loads((HERE / "breaks.toml").read_text(encoding="utf-8")).get("break", [])
    for entry in breaks:
        if unknown := entry.keys() - KEYS:
            sys.exit(f"breaks.toml: unknown keys {sorted(unknown)}; use {sorted(KEYS)}")
        if not entry.get("changelog") or entry["changelog"] not in unreleased:
            sys.exit(f"breaks.toml: {entry.get('changelog')!r} is not in the changelog; add it under Unreleased")
    return [value for entry in breaks for value in entry.get(key, [])]


def mismatches(findings, deliberate):
    """Returns an error for each finding that is not deliberate, and for each deliberate one that was not found."""
    unlisted = [
        f"{finding}\n    is a break; fix it, or list it in breaks.toml"
        for finding in findings
        if finding not in deliberate
    ]
    stale = [
        f"{finding}\n    was not found; remove it from breaks.toml" for finding in deliberate if finding not in findings
    ]
    return unlisted + stale
