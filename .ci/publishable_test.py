#!/usr/bin/env python3
"""Tests the copy that publishable.py writes. `.ci/packages archives` runs these tests."""

import re
import subprocess
import tempfile
import tomllib
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
REPOSITORY = "https://example.invalid/kafka-wire"


class PublishedCopy(unittest.TestCase):
    copy: Path
    packages: list[Path]

    @classmethod
    def setUpClass(cls) -> None:
        cls.copy = Path(cls.enterClassContext(tempfile.TemporaryDirectory())) / "copy"
        subprocess.run([ROOT / ".ci/publishable.py", "my_org", cls.copy, f"{REPOSITORY}.git"], check=True)
        members = tomllib.loads(read(cls.copy / "Cargo.toml"))["workspace"]["members"]
        cls.packages = [cls.copy / member for member in members]

    def test_readmes_and_descriptions_use_published_names(self) -> None:
        for directory in self.packages:
            package = tomllib.loads(read(directory / "Cargo.toml"))["package"]
            readme = read(directory / "README.md")
            self.assertEqual(readme.splitlines()[0], f"# {package['name']}")
            self.assertNotIn("kafka-", package["description"])
            self.assertNotRegex(readme, r"`kafka-(?!protocol)[a-z-]*[a-z]`(?! command)|-p (kafka|my_org)-")

    def test_api_docs_and_errors_use_published_names(self) -> None:
        self.assertIn("`my_org-broker`", read(self.copy / "kafka-wire/src/server/hook.rs"))
        self.assertIn("of my_org-wire", read(self.copy / "kafka-wire/src/records/error.rs"))

    def test_command_and_topic_prefix_keep_their_names(self) -> None:
        self.assertIn("\nkafka-wire import-schema ", read(self.copy / "kafka-wire/docs/evolution.md"))
        for name in "`kafka-wire check`", "`kafka-check-`":
            self.assertIn(name, read(self.copy / "kafka-wire/check/README.md"))

    def test_readme_links_point_to_files_in_the_repository(self) -> None:
        text = "\n".join(read(directory / "README.md") for directory in self.packages)
        self.assertEqual(re.findall(r"\](?:\(|: )(?!#|https://)\S+", text), [])
        paths = re.findall(rf"{REPOSITORY}/(?:blob|tree)/[0-9a-f]{{40}}/([\w./-]+)", text)
        self.assertIn("kafka-derive/ATTRIBUTES.md", paths)
        self.assertEqual([path for path in paths if not (ROOT / path).exists()], [])

    def test_software_name_does_not_depend_on_the_package_name(self) -> None:
        self.assertIn('"kafka-wire"', read(self.copy / "kafka-wire/src/client/api_versions.rs"))
        self.assertEqual([file for file in self.copy.rglob("*.rs") if "CARGO_PKG_NAME" in read(file)], [])


def read(file: Path) -> str:
    return file.read_text(encoding="utf-8")


if __name__ == "__main__":
    unittest.main()
