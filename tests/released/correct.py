#!/usr/bin/env python3
"""Applies corrected.toml to a copy of the released tests of the cluster; README.md has the details."""

import argparse
import sys
import tomllib
from pathlib import Path

HERE = Path(__file__).resolve().parent


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("tests", type=Path, help="the folder of the copy")
    tests = parser.parse_args().tests
    corrections = tomllib.loads((HERE / "corrected.toml").read_text(encoding="utf-8")).get("assertion", [])
    changelog = (HERE.parents[1] / "CHANGELOG.md").read_text(encoding="utf-8")
    unreleased = " ".join(changelog.partition("\n## Unreleased\n")[2].partition("\n## ")[0].split())

    for correction in corrections:
        path = tests / correction["file"]
        text = path.read_text(encoding="utf-8")
        if (count := text.count(correction["released"])) != 1:
            sys.exit(f"{path.name} has this text {count} times instead of once: {correction['released']}")
        if correction["changelog"] not in unreleased:
            sys.exit(f"the changelog's section Unreleased does not say: {correction['changelog']}")
        path.write_text(text.replace(correction["released"], correction["today"]), encoding="utf-8")
    print(f"{len(corrections)} released assertions are corrected")


if __name__ == "__main__":
    main()
