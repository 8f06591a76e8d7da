"""Runs stages, and reports their times, failures and skipped tests."""

import re
import subprocess
import time
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path

from .paths import LOGS, ROOT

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


def clock(seconds: float) -> str:
    return f"{int(seconds) // 60:2}:{int(seconds) % 60:02}"


def in_parallel(jobs: Sequence[Callable[[], object]], at_a_time: int) -> None:
    pool = ThreadPoolExecutor(at_a_time)
    try:
        list(pool.map(lambda job: job(), jobs))
    finally:
        pool.shutdown(cancel_futures=True)
