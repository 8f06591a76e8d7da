#!/usr/bin/env python3
"""Runs the stages of `make test`, `make check` or `make lint`, and reports their times and skipped tests.

The output of each stage is in target/test-logs, and is printed when the stage fails.
"""

import argparse
import json
import os
import re
import subprocess
import sys
import time
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
DASHBOARD = ROOT / "static"
TARGET = ROOT / os.environ.get("CARGO_TARGET_DIR", "target")
LOGS = TARGET / "test-logs"
CRATES = sorted(crate.name for parent in (ROOT, ROOT / "crates") for crate in parent.glob("resources-*"))

# In the name of each unit test that needs a broker.
NEEDS_BROKER = "real_broker"

# Integration tests often wait, so more of them run at a time than there are cores. With too many, brokers
# miss the product's own timeouts.
PROGRAMS_AT_A_TIME = 2
THREADS_PER_PROGRAM = 4

# Its simulated fleets do not slow down on a busy machine, so it runs alone.
CHAOS = "resources-cli chaos"

# Where the output of a stage says why a test failed.
CAUSE = re.compile(r"(?m)^(?:thread .* panicked at|✖) .*\n.*")

SKIPPED = [re.compile(r"NOT TESTED: (.+?): (.+)"), re.compile(r"test (.+) \.\.\. ignored,? ?(.*)")]


@dataclass
class Stage:
    name: str
    seconds: float
    passed: bool
    output: str


@dataclass
class TestProgram:
    crate: Path
    name: str
    path: str
    is_unit: bool

    def kind_of(self, test: str) -> str:
        if self.name == CHAOS:
            return "chaos"
        return "unit" if self.is_unit and NEEDS_BROKER not in test else "integration"


@dataclass
class Report:
    """Runs stages, and collects their results."""

    started: float = field(default_factory=time.monotonic)
    stages: list[Stage] = field(default_factory=list)

    def say(self, text: str) -> None:
        print(f"[{clock(time.monotonic() - self.started)}] {text}\n", end="", flush=True)

    def run(self, name: str, *command: str | Path, directory: Path = ROOT) -> bool:
        self.say(name)
        log = LOGS / (re.sub(r"\W+", "-", name) + ".log")
        started = time.monotonic()
        with log.open("w") as file:
            status = subprocess.call(
                command, cwd=directory, stdin=subprocess.DEVNULL, stdout=file, stderr=file
            )
        return self.add(Stage(name, time.monotonic() - started, status == 0, log.read_text(errors="replace")))

    def add(self, stage: Stage) -> bool:
        self.stages.append(stage)
        if not stage.passed:
            output = re.sub(r"(?m)^(test .* \.\.\. ok| *✔ .*)\n", "", stage.output)
            self.say(f"FAILED: {stage.name}\n{output}")
        return stage.passed

    def finish(self) -> bool:
        passed = all(stage.passed for stage in self.stages)
        total = Stage("total (stages overlap)", time.monotonic() - self.started, passed, "")
        print(f"\n{'stage':56} {'time':>5}  result")
        for stage in [*self.stages, total]:
            print(f"{stage.name:56} {clock(stage.seconds)}  {'ok' if stage.passed else 'FAILED'}")
        skipped = [found for stage in self.stages for form in SKIPPED for found in form.findall(stage.output)]
        print(f"\nskipped tests: {len(skipped)}")
        for test, reason in skipped:
            print(f"  {test}\n      {reason or 'an example that is marked as ignored'}")
        for stage in self.stages:
            if not stage.passed:
                causes = CAUSE.findall(stage.output.rpartition("✖ failing tests:")[2])
                print(f"\nfailed: {stage.name}", *(cause[:500] for cause in causes[:5]), sep="\n")
        return passed


def has_tested_compiler() -> bool:
    """Whether Rust has the version in Cargo.toml. A newer one has lints that the code was not written for."""
    tested = re.findall(r'(?m)^rust-version = "(.+)"$', (ROOT / "Cargo.toml").read_text())[0]
    return subprocess.check_output(["rustc", "--version"], cwd=ROOT, text=True).startswith(f"rustc {tested}.")


def clock(seconds: float) -> str:
    return f"{int(seconds) // 60:2}:{int(seconds) % 60:02}"


def in_parallel(jobs: Sequence[Callable[[], object]], at_a_time: int) -> None:
    pool = ThreadPoolExecutor(at_a_time)
    try:
        list(pool.map(lambda job: job(), jobs))
    finally:
        pool.shutdown(cancel_futures=True)


@dataclass
class Suite:
    """The stages of one goal."""

    goal: str
    only: str | None
    test_filter: str
    report: Report = field(default_factory=Report)
    programs: list[TestProgram] = field(default_factory=list)
    has_tests: bool = False

    def wants(self, *parts: str) -> bool:
        return self.only is None or self.only in parts

    def packages(self) -> list[str]:
        # Integration tests start the programs of other crates.
        return [f"--package={self.only}"] if self.only in CRATES and self.goal != "test" else ["--workspace"]

    def run(self) -> bool:
        in_parallel([self.check_rust, self.check_dashboard_and_scripts], 2)
        # One suite after the other: each keeps two cores busy, and together they only stall each other.
        if self.goal == "test" and self.programs:
            if self.wants("rust", *CRATES):
                self.test_integration()
            if self.wants("browser"):
                os.environ["RESOURCES_BIN"] = str(TARGET / "debug/resources")
                files = self.test_filter.split()
                self.report.run("browser tests", "node", "e2e/run.mjs", *files, directory=DASHBOARD)
        if self.test_filter and self.programs and self.wants("rust", *CRATES) and not self.has_tests:
            self.report.add(Stage("filter", 0, False, f"no test has {self.test_filter!r} in its name"))
        return self.report.finish()

    def check_rust(self) -> None:
        if self.wants("rust", *CRATES):
            self.report.run("Rust: format", "cargo", "fmt", "--all", "--check")
        if self.wants("rust", "browser", *CRATES):
            self.compile()
        if self.goal == "lint" or not self.programs:
            return
        jobs = self.tests("unit")
        if self.goal == "test" and self.wants("rust") and not self.test_filter:
            command = ["cargo", "test", "--workspace", "--locked", "--doc"]
            jobs.append(partial(self.report.run, "Rust: documentation tests", *command))
        in_parallel(jobs, 2)

    def compile(self) -> None:
        """With the tested compiler a warning fails this stage, but the tests still run."""
        name = "Rust: compile, lint and check documentation"
        self.report.say(name)
        started = time.monotonic()
        command = ["cargo", "build", "--locked", "--all-targets", "--message-format=json", *self.packages()]
        cargo = subprocess.run([*command, "--keep-going"], cwd=ROOT, stdout=subprocess.PIPE, text=True)
        diagnostics = []
        for message in map(json.loads, cargo.stdout.splitlines()):
            if message["reason"] == "compiler-message":
                diagnostics.append(message["message"]["rendered"])
            elif message.get("executable") and message["profile"]["test"] and cargo.returncode == 0:
                crate, target = Path(message["manifest_path"]).parent, message["target"]
                if target["kind"] != ["bench"]:
                    is_unit = target["kind"] != ["test"]
                    label = f"{crate.name} {target['kind'][0] if is_unit else target['name']}"
                    self.programs.append(TestProgram(crate, label, message["executable"], is_unit))
        output = "".join(dict.fromkeys(diagnostics))
        passed = cargo.returncode == 0 and not (output and has_tested_compiler())
        if passed and output:
            self.report.say(f"warnings that fail only with the Rust version in Cargo.toml:\n{output}")
        self.report.add(Stage(name, time.monotonic() - started, passed, output))

    def tests(self, kind: str) -> list[Callable[[], bool]]:
        """A job for each program that has tests of this kind. By their names, the longest come first."""
        jobs: list[Callable[[], bool]] = []
        for program in sorted(self.programs, key=lambda program: program.name):
            if not self.wants("rust", program.crate.name):
                continue
            listed = subprocess.check_output([program.path, "--list", self.test_filter], text=True)
            names = [
                name for name in re.findall(r"(?m)^(.+): test$", listed) if program.kind_of(name) == kind
            ]
            if names:
                self.has_tests = True
                # As `cargo test` sets them.
                command = [
                    "env",
                    f"CARGO_PKG_NAME={program.crate.name}",
                    f"CARGO_MANIFEST_DIR={program.crate}",
                ]
                command += [program.path, f"--test-threads={THREADS_PER_PROGRAM}", "--exact", *names]
                title = f"{kind} tests: {program.name}"
                jobs.append(partial(self.report.run, title, *command, directory=program.crate))
        return jobs

    def test_integration(self) -> None:
        if self.test_filter:
            # Most selections need no broker, and the others start their own.
            return self.run_integration_programs()
        self.report.say("starting the shared RabbitMQ")
        # It runs until its input is closed.
        command = [TARGET / "debug/examples/shared_broker"]
        with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as broker:
            variable, _, value = (broker.stdout.readline() if broker.stdout else "").strip().partition("=")
            if not value:
                self.report.add(Stage("starting the shared RabbitMQ", 0, False, ""))
                return
            os.environ[variable] = value
            self.run_integration_programs()

    def run_integration_programs(self) -> None:
        in_parallel(self.tests("integration"), PROGRAMS_AT_A_TIME)
        in_parallel(self.tests("chaos"), 1)

    def check_dashboard_and_scripts(self) -> None:
        run = self.report.run
        if self.goal == "test" and self.only != "scripts":
            run("dashboard: build", "make", "static/dist/index.html")
        elif self.wants("dashboard"):
            run("dashboard: install", "make", "static/node_modules/.installed")
        if self.wants("dashboard"):
            run("dashboard: format and lint", "npm", "run", "lint", directory=DASHBOARD)
            run("dashboard: types", "npm", "run", "check", directory=DASHBOARD)
            if self.goal != "lint":
                run("unit tests: dashboard", "npm", "test", *self.test_filter.split(), directory=DASHBOARD)
        if self.wants("scripts"):
            run("scripts: lint and types", "scripts/lint-scripts.sh")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("goal", choices=["lint", "check", "test"])
    parser.add_argument("--only", choices=["rust", "dashboard", "browser", "scripts", *CRATES])
    parser.add_argument("--filter", default="", help="part of a Rust test's name, or names of test files")
    arguments = parser.parse_args()
    if arguments.filter and not arguments.only:
        parser.error("a filter needs --only (ONLY= with make), to say which tests it selects from")
    if arguments.only == "browser" and arguments.goal != "test":
        parser.error("browser tests are part of `make test`")
    LOGS.mkdir(parents=True, exist_ok=True)
    os.environ["RUSTC_WORKSPACE_WRAPPER"] = str(ROOT / "scripts/lint-and-compile.sh")
    # The jobs of the calling make are not available here.
    os.environ.pop("MAKEFLAGS", None)
    return 0 if Suite(arguments.goal, arguments.only, arguments.filter).run() else 1


if __name__ == "__main__":
    sys.exit(main())
