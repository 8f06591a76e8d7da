"""Starts real database servers, each with a directory and a loopback port of its own."""

import json
import os
import shutil
import signal
import socket
import subprocess
import tempfile
import time
import unittest
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

from .paths import TARGET

IS_ROOT = os.geteuid() == 0
# PostgreSQL and PgBouncer refuse to run as root.
UNPRIVILEGED = ["setpriv", "--reuid=nobody", "--regid=65534", "--clear-groups"] if IS_ROOT else []

Command = Sequence[str | Path]


def program(name: str) -> str:
    directories = [*map(str, Path("/usr/lib/postgresql").glob("*/bin")), os.environ["PATH"], "/usr/sbin"]
    return shutil.which(name, path=os.pathsep.join(directories)) or name


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return int(listener.getsockname()[1])


class ServerTest(unittest.TestCase):
    """Has a self-signed certificate for `localhost` in its directory."""

    def setUp(self) -> None:
        self.directory, self.port = Path(tempfile.mkdtemp()), free_port()
        self.addCleanup(shutil.rmtree, self.directory)
        if IS_ROOT:
            shutil.chown(self.directory, "nobody")
        self.certificate, self.key = self.directory / "server.crt", self.directory / "server.key"
        self.trusted = f"authority = '{self.certificate}'"
        request = "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -days 30"
        self.must(*UNPRIVILEGED, *request.split(), "-out", self.certificate, "-keyout", self.key)

    def skip_because(self, reason: str) -> None:
        print(f"NOT TESTED: {self.id()}: {reason}")
        self.skipTest(reason)

    def call(self, *command: str | Path) -> subprocess.CompletedProcess[str]:
        return subprocess.run(command, cwd=self.directory, capture_output=True, text=True, timeout=300)

    def must(self, *command: str | Path) -> str:
        result = self.call(*command)
        self.assertEqual(result.returncode, 0, result.stdout + result.stderr)
        return result.stdout.strip()

    def start(self, *command: str | Path, stop_with: int = signal.SIGTERM) -> Callable[[], None]:
        """Starts a server, or a client that stays connected. Returns the function that stops it."""
        with (self.directory / "log").open("a") as log:
            process = subprocess.Popen(
                command, cwd=self.directory, stdin=subprocess.PIPE, stdout=log, stderr=log
            )

        def stop() -> None:
            with process:
                process.send_signal(stop_with)

        self.addCleanup(stop)
        return stop

    def log(self) -> str:
        return (self.directory / "log").read_text(errors="replace")

    def until(self, condition: Callable[[], object]) -> None:
        deadline = time.monotonic() + 120
        while not condition():
            self.assertLess(time.monotonic(), deadline, self.log()[-3000:])
            time.sleep(0.05)

    def results(self, url: str, keys: str, count: int = 1, within: Command = ()) -> list[dict[str, Any]]:
        """Runs `count` checks of `url`."""
        tables = (f"[check.c{at}]\nurl = '{url}'\ntimeout = '1m'\n{keys}\n" for at in range(count))
        (self.directory / "checks.toml").write_text("".join(tables))
        run = self.call(*within, TARGET / "debug/resources", "check", "--json", "checks.toml")
        results: list[dict[str, Any]] = [json.loads(line) for line in run.stdout.splitlines()]
        self.assertEqual(len(results), count, run.stderr)
        return results

    def expect(
        self, url: str, state: str, cause: str = "", keys: str = "", *, count: int = 1, within: Command = ()
    ) -> dict[str, Any]:
        """Runs `count` checks, asserts their state and a part of their cause, and returns one result."""
        results = self.results(url, keys, count, within)
        for result in results:
            self.assertTrue(result["state"] == state and cause in result.get("text", ""), (url, result))
        return results[0]

    def linked_namespaces(self) -> tuple[Command, Command]:
        """The prefixes that run a command at 192.0.2.1, and at 192.0.2.2, which has a name at the first."""
        ip, names = program("ip"), [f"resources-test-{os.getpid()}-{side}" for side in "ab"]
        for name in names:
            if not IS_ROOT or self.call(ip, "netns", "add", name).returncode:
                self.skip_because("it needs root and network namespaces")
            self.addCleanup(self.must, ip, "netns", "delete", name)
        self.must(ip, *f"-n {names[0]} link add cable type veth peer name cable netns {names[1]}".split())
        for number, name in enumerate(names, 1):
            self.must(ip, "-n", name, "address", "add", f"192.0.2.{number}/24", "dev", "cable")
            self.must(ip, "-n", name, "link", "set", "cable", "up")
        (self.directory / "hosts").write_text("192.0.2.2 checker.test\n")
        # `ip netns exec` gives each command its own mounts.
        with_hosts = ["sh", "-c", 'mount --bind hosts /etc/hosts && exec "$@"', "sh"]
        return [ip, "netns", "exec", names[0], *with_hosts], [ip, "netns", "exec", names[1]]
