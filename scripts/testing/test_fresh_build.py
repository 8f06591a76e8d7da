"""Tests the web server's build script as `cargo install --git` runs it: on sources without a dashboard."""

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from .paths import ROOT


class FreshBuild(unittest.TestCase):
    def setUp(self) -> None:
        self.scratch = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.scratch)
        clone = self.scratch / "clone"
        for name in ["static", "docs"]:
            shutil.copytree(ROOT / name, clone / name, ignore=shutil.ignore_patterns("node_modules", "dist"))
        (clone / "resources-web").mkdir()
        self.programs = self.scratch / "bin"
        self.programs.mkdir()
        source = ROOT / "resources-web/build.rs"
        subprocess.run(["rustc", "--edition=2024", source, "-o", self.scratch / "build"], check=True)

    def build(self, path: str) -> dict[str, str]:
        """Runs the script with this PATH, and returns its instructions to Cargo by their kinds."""
        environment = os.environ | {
            "PATH": path,
            "PROFILE": "release",
            "CARGO_MANIFEST_DIR": str(self.scratch / "clone/resources-web"),
            "OUT_DIR": str(self.scratch / "out"),
        }
        instructions: dict[str, str] = {}
        output = subprocess.check_output([self.scratch / "build"], env=environment, text=True)
        for line in output.splitlines():
            kind, _, value = line.removeprefix("cargo::").partition("=")
            instructions[kind] = instructions.get(kind, "") + value
        return instructions

    def add_program(self, name: str, commands: str) -> None:
        (self.programs / name).write_text(f"#!/bin/sh\n{commands}\n")
        (self.programs / name).chmod(0o755)

    def test_the_dashboard_is_built_with_its_manual(self) -> None:
        instructions = self.build(os.environ["PATH"])
        self.assertEqual([instructions.get("error"), instructions.get("warning")], [None, None])
        dist = Path(instructions["rustc-env"].removeprefix("RESOURCES_PAGE="))
        self.assertTrue((dist / "index.html").is_file())
        self.assertTrue(any("Your own NATS server" in file.read_text() for file in dist.rglob("*.js")))

    def test_a_missing_node_is_a_warning(self) -> None:
        instructions = self.build(str(self.programs))
        self.assertIn("Node.js is not installed", instructions["warning"])
        self.assertNotIn("error", instructions)

    def test_any_other_failure_is_an_error_with_its_cause(self) -> None:
        self.add_program("node", "true")
        self.assertIn("cannot run npm", self.build(str(self.programs))["error"])
        self.add_program("npm", "printf 'npm error code ENOSPC\\nnpm error no space left\\n' >&2; exit 1")
        self.assertIn("no space left", self.build(str(self.programs))["error"])
