#!/usr/bin/env python3
"""Runs the stages of `make quick`, `lint`, `check`, `test`, `test-slow` or `reference`.

The output of each stage is in target/test-logs, and is printed when the stage fails.
"""

import argparse
import os
import shutil
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from functools import partial

from testing import changes, rust
from testing.paths import CRATES, DASHBOARD, LOGS, ROOT, TARGET
from testing.report import Report, Stage, in_parallel

TESTED_CRATES = sorted(set(CRATES) - {rust.BENCHMARKS})

# Integration tests often wait, so more of them run at a time than there are cores. With too many, brokers
# miss the product's own timeouts.
PROGRAMS_AT_A_TIME = 3
THREADS_PER_PROGRAM = 4

# These take longest, so they start first.
LONGEST_PROGRAMS = ["resources-cli it", "resources-core it", "resources-observer it", "resources-web it"]

# The simulated fleets of chaos tests do not slow down on a busy machine, so other work must yield.
LOWEST_PRIORITY = ["nice", "-n19"]

DURATION = "On two cores this takes about 18 minutes in a clean clone, and 9 once everything is compiled."

SECOND_TIER = (
    "Left to `make test-slow`: chaos over RabbitMQ, the simulation's search, the other browser tests, "
    "real databases, rustdoc, documentation tests, the build of the benchmarks, and that of the dashboard "
    "as in `cargo install`."
)


@dataclass
class Suite:
    """The goals, each a method, and their stages."""

    only: str | None
    test_filter: str
    report: Report = field(default_factory=Report)
    programs: list[rust.TestProgram] = field(default_factory=list)
    is_compiled: bool = False
    has_tools: bool = False
    has_dashboard: bool = False
    has_run_rust_tests: bool = False

    def quick(self, files: list[str]) -> None:
        crates = [crate for crate in changes.changed_crates(files) if crate in TESTED_CRATES]
        modules = [str(ROOT / file) for file in files if file.startswith(f"{DASHBOARD.name}/")]
        if not crates and not modules:
            self.report.say("nothing has changed that has unit tests")
        if crates:
            self.compile(rust.unit_tests(crates))
            in_parallel(self.rust_tests("unit"), 2)
        if modules and self.install_dashboard():
            self.in_dashboard("unit and component tests: dashboard", "npm", "run", "test:related", *modules)

    def lint(self) -> None:
        def lint_rust() -> None:
            if self.crates:
                self.check_format()
                self.compile(rust.all_tests(self.crates))
                self.check_documentation_and_benchmarks()

        in_parallel([lint_rust, self.lint_dashboard_and_scripts], 2)

    def check(self) -> None:
        def check_rust() -> None:
            if self.crates:
                self.check_format()
                self.compile(rust.unit_tests(self.crates))
                in_parallel(self.rust_tests("unit"), 2)

        in_parallel([check_rust, self.check_dashboard_and_scripts], 2)

    def test(self) -> None:
        if self.only is None:
            self.report.say(DURATION)
        if self.wants("dashboard"):
            # The cache does not notice that a type in another file has changed.
            shutil.rmtree(DASHBOARD / "node_modules/.cache/eslint", ignore_errors=True)
        if self.crates:
            self.check_format()
        self.prepare(beside=self.check_dashboard_and_scripts)
        if not self.has_tools:
            return in_parallel(self.rust_tests("unit"), 2)
        self.test_units_and_integration()
        self.test_chaos("short chaos")
        if self.test_filter:
            # What is asked for by name runs, whichever tier it is in.
            self.test_chaos("chaos")
        self.test_in_browser("journeys")

    def test_slow(self) -> None:
        self.prepare(beside=lambda: None)
        if not (self.is_compiled and self.has_tools):
            return
        jobs: list[Callable[[], object]] = [partial(self.test_chaos, "chaos")]
        if self.crates:
            jobs.append(self.check_and_test_documentation)
        in_parallel(jobs, 2)
        in_parallel([*self.rust_tests("search"), self.test_databases], 2)
        if self.wants("dashboard"):
            self.test_script("dashboard: build as in `cargo install`", "test_fresh_build")
        self.test_in_browser("others")

    def reference(self) -> None:
        """Runs the tests that write generated files. They need no broker and no browser."""
        os.environ["REWRITE_GENERATED"] = "1"
        self.test_filter = "generated_"
        self.compile(rust.all_tests(TESTED_CRATES))
        self.test_units_and_integration()

    def finish(self) -> bool:
        if self.test_filter and self.crates and self.is_compiled and not self.has_run_rust_tests:
            self.report.add(Stage("filter", 0, False, f"no test has {self.test_filter!r} in its name"))
        return self.report.finish()

    def wants(self, *parts: str) -> bool:
        return self.only is None or self.only in parts

    @property
    def crates(self) -> list[str]:
        return [crate for crate in TESTED_CRATES if self.wants("rust", crate)]

    def prepare(self, beside: Callable[[], None]) -> None:
        """Compiles everything, as tests start the programs of other crates, and installs their tools."""
        if not (self.crates or self.wants("browser")):
            return beside()

        def install() -> None:
            self.has_tools = self.report.run("tools: install", "scripts/setup.sh", "test")
            self.has_dashboard = self.report.run("dashboard: build", "make", "static/dist/index.html")
            beside()

        in_parallel([partial(self.compile, rust.all_tests(TESTED_CRATES)), install], 2)

    def check_format(self) -> None:
        self.report.run("Rust: format", "cargo", "fmt", "--all", "--check")

    def compile(self, arguments: list[str]) -> None:
        programs = rust.compile_and_lint(self.report, "Rust: compile and lint", ["cargo", *arguments])
        self.is_compiled, self.programs = programs is not None, programs or []

    def check_documentation_and_benchmarks(self) -> None:
        if not self.is_compiled:
            return
        documented = [crate for crate in self.crates if (CRATES[crate] / "src").is_dir()]
        self.report.run("Rust: rustdoc", *LOWEST_PRIORITY, *rust.documentation_check(documented))
        if self.wants("rust"):
            command = [*LOWEST_PRIORITY, "cargo", *rust.benchmarks()]
            rust.compile_and_lint(self.report, "Rust: compile and lint the benchmarks", command)

    def check_and_test_documentation(self) -> None:
        self.check_documentation_and_benchmarks()
        # Only libraries have documentation tests.
        if any((CRATES[crate] / "src/lib.rs").is_file() for crate in self.crates):
            command = ["cargo", "test", "--locked", "--doc", *rust.packages(self.crates)]
            self.report.run("Rust: documentation tests", *LOWEST_PRIORITY, *command)

    def test_units_and_integration(self) -> None:
        integration = self.rust_tests("integration")
        with self.shared_brokers(is_wanted=bool(integration)):
            in_parallel([*integration, *self.rust_tests("unit")], PROGRAMS_AT_A_TIME)

    def test_chaos(self, kind: str) -> None:
        jobs = self.rust_tests(kind)
        # These are found by their names, and Cargo builds them only on request.
        if not jobs and self.is_compiled and rust.CLI in self.crates and not self.test_filter:
            self.report.add(Stage(f"{kind} tests", 0, False, "none was found"))
        in_parallel(jobs, 1)

    def test_databases(self) -> None:
        if "resources-checker" in self.crates and self.report.run(
            "databases: install", "scripts/setup.sh", "databases"
        ):
            self.test_script("checks of real databases", "test_databases")

    def rust_tests(self, kind: str) -> list[Callable[[], bool]]:
        """A job for each program that has tests of this kind."""
        jobs: list[Callable[[], bool]] = []
        for program in sorted(self.programs, key=lambda one: (one.name not in LONGEST_PROGRAMS, one.name)):
            if program.crate.name in self.crates and (tests := program.tests(kind, self.test_filter)):
                self.has_run_rust_tests = True
                command = program.command(tests, THREADS_PER_PROGRAM)
                title = f"{kind} tests: {program.name}"
                jobs.append(partial(self.report.run, title, *command, directory=program.crate))
        return jobs

    @contextmanager
    def shared_brokers(self, is_wanted: bool) -> Iterator[None]:
        # Most filtered tests need no broker, and the others start their own.
        if not is_wanted or self.test_filter:
            yield
            return
        self.report.say("starting the shared RabbitMQ nodes")
        # It prints variables up to an empty line, and runs until its input is closed.
        command = [TARGET / "debug/examples/shared_broker"]
        with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as brokers:
            for line in brokers.stdout or []:
                if line == "\n":
                    break
                variable, _, value = line.strip().partition("=")
                os.environ[variable] = value
            else:
                self.report.add(Stage("starting the shared RabbitMQ nodes", 0, False, ""))
            yield

    def test_in_browser(self, tier: str) -> None:
        if self.is_compiled and self.has_dashboard and self.wants("browser"):
            os.environ["RESOURCES_BIN"] = str(TARGET / "debug/resources")
            selection = self.test_filter.split() or [f"--tier={tier}"]
            self.in_dashboard(f"browser tests: {self.test_filter or tier}", "node", "e2e/run.mjs", *selection)

    def install_dashboard(self) -> bool:
        return self.report.run("dashboard: install", "make", "static/node_modules/.installed")

    def in_dashboard(self, name: str, *command: str) -> None:
        self.report.run(name, *command, directory=DASHBOARD)

    def lint_dashboard_and_scripts(self) -> None:
        if self.wants("dashboard") and self.install_dashboard():
            self.in_dashboard("dashboard: format and lint", "npm", "run", "lint")
            self.in_dashboard("dashboard: types", "npm", "run", "check")
        if self.wants("scripts"):
            self.report.run("scripts: lint and types", "scripts/lint-scripts.sh")

    def check_dashboard_and_scripts(self) -> None:
        self.lint_dashboard_and_scripts()
        if self.wants("dashboard"):
            self.in_dashboard("unit and component tests: dashboard", "npm", "test", *self.test_filter.split())
        if self.wants("scripts"):
            self.test_script("unit tests: scripts", "test_changes")
            self.test_script("unit tests: the build of the images", "test_image_build")

    def test_script(self, name: str, module: str) -> None:
        command = [sys.executable, "-B", "-m", "unittest", f"testing.{module}"]
        self.report.run(name, *command, directory=ROOT / "scripts")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("goal", choices=["quick", "lint", "check", "test", "test-slow", "reference"])
    parser.add_argument("--only", choices=["rust", "dashboard", "browser", "scripts", *TESTED_CRATES])
    parser.add_argument("--filter", default="", help="part of a Rust test's name, or names of test files")
    parser.add_argument("--base", help="the branch or commit that `quick` compares with")
    arguments = parser.parse_args()
    if (arguments.only or arguments.filter) and arguments.goal == "quick":
        parser.error("`make quick` selects by what has changed; ONLY and FILTER work with `make check`")
    if arguments.filter and arguments.goal == "test-slow":
        parser.error("FILTER works with `make test`, which then selects from both tiers")
    if arguments.filter and not arguments.only:
        parser.error("a filter needs --only (ONLY= with make), to say which tests it selects from")
    if arguments.only == "browser" and arguments.goal not in ("test", "test-slow"):
        parser.error("browser tests are part of `make test` and `make test-slow`")
    LOGS.mkdir(parents=True, exist_ok=True)
    os.environ["RUSTC_WORKSPACE_WRAPPER"] = str(ROOT / "scripts/lint-and-compile.sh")
    # With Node's small default, a quarter of the CPU of ESLint and TypeScript goes into collecting garbage.
    os.environ.setdefault("NODE_OPTIONS", "--max-semi-space-size=64")
    # The jobs of the calling make are not available here.
    os.environ.pop("MAKEFLAGS", None)

    suite = Suite(arguments.only, arguments.filter)
    match arguments.goal:
        case "quick":
            try:
                base, commit = changes.fork_point(arguments.base)
            except changes.UnknownBase as error:
                parser.error(str(error))
            suite.report.say(f"testing what has changed since {base} ({commit[:8]})")
            suite.quick(changes.changed_files(commit))
        case "lint":
            suite.lint()
        case "check":
            suite.check()
        case "test":
            suite.test()
        case "test-slow":
            suite.test_slow()
        case "reference":
            suite.reference()
    passed = suite.finish()
    if arguments.goal == "test" and not arguments.filter:
        print(f"\n{SECOND_TIER}")
    return 0 if passed else 1


if __name__ == "__main__":
    sys.exit(main())
