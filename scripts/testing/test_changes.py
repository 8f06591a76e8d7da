"""What `make quick` selects."""

import subprocess
import tempfile
import unittest
from pathlib import Path

from .changes import UnknownBase, changed_crates, changed_files, fork_point
from .paths import CRATES


class ChangedFiles(unittest.TestCase):
    def setUp(self) -> None:
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.root = Path(directory.name)
        self.git("init", "--initial-branch=main")
        self.commit("edited", "moved", "untouched")

    def git(self, *arguments: str) -> None:
        settings = ["-c", "user.name=test", "-c", "user.email=test@example.com", "-c", "commit.gpgsign=false"]
        subprocess.run(["git", *settings, *arguments], cwd=self.root, check=True, capture_output=True)

    def commit(self, *files: str) -> None:
        for file in files:
            (self.root / file).write_text(file)
        self.git("add", *files)
        self.git("commit", "--message=test")

    def changed(self, base: str | None = None) -> list[str]:
        return changed_files(fork_point(base, self.root)[1], self.root)

    def test_a_branch_has_its_own_changes_committed_or_not(self) -> None:
        self.git("branch", "work")
        self.commit("later on main")
        self.git("switch", "work")
        self.commit("committed")
        self.git("mv", "moved", "renamed")
        (self.root / "edited").write_text("more")
        (self.root / "new \u00e4").write_text("")
        self.assertEqual(self.changed(), ["committed", "edited", "moved", "new \u00e4", "renamed"])

    def test_base_comes_before_the_upstream_branch_and_that_before_main(self) -> None:
        self.git("switch", "--create", "shared")
        self.commit("first")
        self.git("switch", "--create", "work", "--track", "shared")
        self.commit("second")
        self.assertEqual(self.changed(), ["second"])
        self.assertEqual(self.changed("main"), ["first", "second"])

    def test_an_unknown_base_is_refused(self) -> None:
        for base in ["mian", "--all"]:
            self.assertRaisesRegex(UnknownBase, base, self.changed, base)


class ChangedCrates(unittest.TestCase):
    def test_a_file_selects_its_crate_and_those_that_read_it(self) -> None:
        for file, crates in [
            ("resources-web/src/lib.rs", ["resources-web"]),
            ("crates/resources-model/src/deleted.rs", ["resources-model"]),
            ("static/src/lib/cases/filters.json", ["resources-rules"]),
            ("static/src/lib/generated/Login.ts", ["resources-web"]),
            ("static/src/App.svelte", []),
            ("README.md", []),
            ("Cargo.lock", sorted(CRATES)),
        ]:
            self.assertEqual(changed_crates([file]), crates, file)
