"""Compiles crates with their lints, and finds their tests."""

import json
import re
import subprocess
import time
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

from .paths import ROOT, TARGET
from .report import Report, Stage

CLI = "resources-cli"
BENCHMARKS = "resources-bench"

# In the name of each unit test that needs a broker.
NEEDS_BROKER = "real_broker"

CHAOS = f"{CLI} chaos"
SHORT_CHAOS = "a_short_run_over_nats"
SEARCH = "a_minute_of_search_finds_no_violation"

# Where lint-and-compile.sh leaves the command that checks the documentation of each crate.
RUSTDOC_SCRIPTS = TARGET / "debug/rustdoc"


@dataclass
class TestProgram:
    crate: Path
    name: str
    path: str
    is_unit: bool

    def kind_of(self, test: str) -> str:
        if self.name == CHAOS:
            return "short chaos" if test.startswith(SHORT_CHAOS) else "chaos"
        if test == SEARCH:
            return "search"
        return "unit" if self.is_unit and NEEDS_BROKER not in test else "integration"

    def tests(self, kind: str, name_part: str) -> list[str]:
        listed = subprocess.check_output([self.path, "--list", name_part], text=True)
        return [name for name in re.findall(r"(?m)^(.+): test$", listed) if self.kind_of(name) == kind]

    def command(self, tests: list[str], threads: int) -> list[str]:
        # As `cargo test` sets them.
        variables = [f"CARGO_PKG_NAME={self.crate.name}", f"CARGO_MANIFEST_DIR={self.crate}"]
        return ["env", *variables, self.path, f"--test-threads={threads}", "--exact", *tests]


def packages(crates: Iterable[str]) -> list[str]:
    """Selects the crates for Cargo. With the CLI, every selection has the same features."""
    return [f"--package={crate}" for crate in sorted({*crates, CLI})]


def unit_tests(crates: list[str]) -> list[str]:
    """The arguments for Cargo that build the unit tests of the crates, and nothing else."""
    targets = ["--lib"] if set(crates) - {CLI} else []
    if CLI in crates:
        targets.append("--bin=resources")
    return ["test", "--no-run", *packages(crates), *targets]


def all_tests(crates: list[str]) -> list[str]:
    """The same for all their tests, and the programs and examples that these start."""
    return ["build", "--keep-going", *packages(crates), "--all-targets"]


def benchmarks() -> list[str]:
    return ["build", *packages([BENCHMARKS]), "--bench=*"]


def compile_and_lint(report: Report, name: str, command: list[str]) -> list[TestProgram] | None:
    """Runs a command of Cargo, and returns the test programs; None after an error.

    With the tested compiler a warning fails the stage, but the tests still run.
    """
    report.say(name)
    started = time.monotonic()
    cargo = subprocess.run([*command, "--locked", "--message-format=json"], cwd=ROOT, stdout=subprocess.PIPE)
    diagnostics, programs = [], []
    for message in map(json.loads, cargo.stdout.splitlines()):
        if message["reason"] == "compiler-message":
            diagnostics.append(message["message"]["rendered"])
        elif message.get("executable") and message["profile"]["test"]:
            crate, target = Path(message["manifest_path"]).parent, message["target"]
            is_unit = target["kind"] != ["test"]
            label = f"{crate.name} {target['kind'][0] if is_unit else target['name']}"
            programs.append(TestProgram(crate, label, message["executable"], is_unit))
    output = "".join(dict.fromkeys(diagnostics))
    passed = cargo.returncode == 0 and not (output and has_tested_compiler())
    if passed and output:
        report.say(f"warnings that fail only with the Rust version in Cargo.toml:\n{output}")
    report.add(Stage(name, time.monotonic() - started, passed, output))
    return programs if cargo.returncode == 0 else None


def has_tested_compiler() -> bool:
    """Whether Rust has the version in Cargo.toml. A newer one has lints that the code was not written for."""
    tested = re.findall(r'(?m)^rust-version = "(.+)"$', (ROOT / "Cargo.toml").read_text())[0]
    return subprocess.check_output(["rustc", "--version"], cwd=ROOT, text=True).startswith(f"rustc {tested}.")


def documentation_check(crates: list[str]) -> list[str]:
    """The command that runs rustdoc on the crates, which must be compiled."""
    flags = "--deny=warnings" if has_tested_compiler() else "--cap-lints=warn"
    each = f'status=0; for script; do bash "$script" {flags} || status=1; done; exit $status'
    return ["bash", "-c", each, "rustdoc", *(str(RUSTDOC_SCRIPTS / crate) for crate in crates)]
