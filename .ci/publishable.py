#!/usr/bin/env python3
"""Copies the library crates into a workspace with new package names. `.ci/packages publishable` also verifies it."""

import argparse
import json
import re
import shutil
import subprocess
import sys
import tomllib
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
MAX_NAME_LENGTH = 64


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("prefix", help="replaces `kafka` in the package names")
    parser.add_argument("directory", type=Path, help="where to write the copy; must not exist")
    parser.add_argument("repository", nargs="?", help="the public URL of this repository")
    args = parser.parse_args()

    manifest = (ROOT / "Cargo.toml").read_text(encoding="utf-8")
    workspace = tomllib.loads(manifest)["workspace"]
    paths = {name: it["path"] for name, it in workspace["dependencies"].items() if name.startswith("kafka-")}
    names = {name: args.prefix + name.removeprefix("kafka") for name in paths}

    for name in names.values():
        if not re.fullmatch(r"[a-z][a-z0-9_-]*", name) or len(name) > MAX_NAME_LENGTH:
            parser.error(f"invalid package name {name!r}; use up to {MAX_NAME_LENGTH} lowercase letters, digits, - and _")
    if args.prefix.endswith(("-", "_")):
        parser.error(f"the prefix would give {names['kafka-wire']!r}; remove its last character")
    if args.prefix == "kafka":
        parser.error("the name kafka-wire is taken on crates.io; choose another prefix")
    if args.directory.exists():
        parser.error(f"{args.directory} already exists; name a new directory")

    copy_tracked_files(["Cargo.toml", "Cargo.lock", *paths.values()], args.directory)
    rename_mentions(args.directory, paths, names)
    rewrite_workspace(args.directory / "Cargo.toml", paths, names)
    for name, path in paths.items():
        rewrite_package(args.directory / path / "Cargo.toml", name, names, args.repository)
        if args.repository:
            make_links_absolute(args.directory / path / "README.md", ROOT / path, args.repository)
    rewrite_guide(args.directory / "kafka-wire/README.md", names["kafka-wire"], workspace["package"]["version"])


def copy_tracked_files(paths: list[str], directory: Path) -> None:
    listed = subprocess.check_output(["git", "ls-files", "-z", "--", *paths], cwd=ROOT, text=True)
    for file in filter(None, listed.split("\0")):
        (directory / file).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(ROOT / file, directory / file)


def rename_mentions(directory: Path, paths: dict[str, str], names: dict[str, str]) -> None:
    """Renames the packages in docs, comments, descriptions and error messages."""
    subcommands = "broker|check|convert|dump-log|evolution|explain|import-schema|proxy|quorum|site"
    command = rf"kafka-wire(?: (?:{subcommands})\b| --|`? command)"
    # Excludes the command, paths, longer names, and quoted values such as the client software name.
    mention = rf'(?<![\w/-])(?!{command})({"|".join(names)})(?![\w/-]|"`)'
    for file in directory.rglob("*"):
        if file.suffix not in (".md", ".rs", ".toml"):
            continue
        # Cargo commands run in the repository, where the published names do not exist.
        text = file.read_text(encoding="utf-8")
        text = re.sub(f"-p {mention}", lambda it: f"--manifest-path {paths[it[1]]}/Cargo.toml", text)
        lines = []
        for line in text.splitlines(keepends=True):
            is_prose = file.suffix == ".md" or re.match(r"\s*//|#[#!]? |description = ", line)
            # In code, only messages change, such as "the feature `lz4` of kafka-wire".
            pattern = mention if is_prose else f"(?<= of | in ){mention}|{mention}(?= was )"
            lines.append(re.sub(pattern, lambda it: names[it[0]], line))
        file.write_text("".join(lines), encoding="utf-8")


def make_links_absolute(readme: Path, source: Path, repository: str) -> None:
    """Links to the current commit, because crates.io would resolve relative links against the repository root."""
    commit = subprocess.check_output(["git", "rev-parse", "HEAD"], cwd=ROOT, text=True).strip()
    base = repository.rstrip("/").removesuffix(".git")

    def absolute(link: re.Match[str]) -> str:
        target = (source / link[2]).resolve()
        if not target.exists():
            return link[0]
        view = "tree" if target.is_dir() else "blob"
        return f"{link[1]}{base}/{view}/{commit}/{target.relative_to(ROOT).as_posix()}"

    text = re.sub(r"(\]\(|\]: )([\w.][\w./-]*)", absolute, readme.read_text(encoding="utf-8"))
    readme.write_text(text, encoding="utf-8")


def rewrite_workspace(manifest: Path, paths: dict[str, str], names: dict[str, str]) -> None:
    replace(manifest, r"^members = \[.*?^(?=resolver)", f"members = {json.dumps(list(paths.values()))}\n")
    replace(manifest, r"^publish = false$", "publish = true")
    # The profiles name packages that the copy does not have.
    replace(manifest, r"^(#[^\n]*\n)*\[profile\..*", "")
    rename_dependencies(manifest, names)


def rewrite_package(manifest: Path, name: str, names: dict[str, str], repository: str | None) -> None:
    metadata = {"name": names[name], "documentation": f"https://docs.rs/{names[name]}", "repository": repository}
    lines = [f"{key} = {json.dumps(value)}" for key, value in metadata.items() if value]
    replace(manifest, f'^name = "{name}"$', "\n".join(lines))
    # The library keeps its name, which user code and generated code refer to.
    replace(manifest, r"\n\[lib\]\n|\Z", f'\n[lib]\nname = "{name.replace("-", "_")}"\n')
    rename_dependencies(manifest, names)


def rename_dependencies(manifest: Path, names: dict[str, str]) -> None:
    text = manifest.read_text(encoding="utf-8")
    for old, new in names.items():
        text = text.replace(f"\n{old} = {{ path", f'\n{old} = {{ package = "{new}", path')
    manifest.write_text(text, encoding="utf-8")


def rewrite_guide(guide: Path, name: str, version: str) -> None:
    """Replaces the instructions for a git dependency."""
    text = f'The package is `{name}`, and its library is `kafka_wire`.\n\n```toml\n[dependencies]\n{name} = "{version}"\n```'
    replace(guide, r"^This crate is not on crates\.io.*?^```$", text)


def replace(file: Path, pattern: str, replacement: str) -> None:
    """Replaces the first match, which must exist."""
    text = file.read_text(encoding="utf-8")
    match = re.search(pattern, text, re.MULTILINE | re.DOTALL)
    if not match:
        sys.exit(f"{file} has no match for {pattern}; update {Path(__file__).name}")
    file.write_text(text[: match.start()] + replacement + text[match.end() :], encoding="utf-8")


if __name__ == "__main__":
    main()
