#!/usr/bin/env python3
"""Measures alerts and the ranking of changed metrics on public traces of real servers.

Usage: scripts/replay-traces.py PROGRAMS TRACES [nab] [bitbrains] [jobs] [bands] [incidents]

It starts nats-server and the services in PROGRAMS on loopback.
docs/internals/alert-quality.md describes TRACES.
"""

import csv
import gzip
import json
import math
import random
import socket
import subprocess
import sys
import tempfile
import time
import urllib.request
from bisect import bisect_left
from collections import defaultdict
from collections.abc import Callable
from contextlib import ExitStack, suppress
from datetime import datetime, timezone
from itertools import accumulate, count, product
from pathlib import Path
from statistics import mean, median, median_high
from typing import Any

Json = dict[str, Any]
HOUR = 3_600_000
DAY = 24 * HOUR
WEEK = 7 * DAY
NOW = time.time_ns() // 1_000_000 // HOUR * HOUR
# Rules that read the hub's clock are off. The canary's alerts show how far the observer has got.
RULES = """
pipeline.enabled = false
default.silent.enabled = false
default.clock.enabled = false
default.unusual = { enabled = true, metrics = ["cpu", "memory", "disk_reads"] }
host.canary.cpu = { hold = "0s", clear_hold = "0s" }
host.canary.flapping.enabled = false
"""


def wait(what: str, is_ready: Callable[[], object]) -> None:
    deadline = time.monotonic() + 300
    while time.monotonic() < deadline:
        with suppress(OSError):
            if is_ready():
                return
        time.sleep(0.1)
    sys.exit(f"timed out waiting for {what}")


def unused_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as server:
        return int(server.getsockname()[1])


class Hub:
    """A broker with an analyzer, and a minimal NATS client."""

    def __init__(self, programs: Path, stack: ExitStack) -> None:
        self.programs, self.stack, self.port = programs, stack, unused_port()
        self.directory = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        self.sequence, self.canaries = count(), count(1)
        self.run("Server is ready", "nats-server", "-js", "-sd", ".", "-a", "127.0.0.1", "-p", str(self.port))
        self.client = stack.enter_context(socket.create_connection(("127.0.0.1", self.port), timeout=120))
        self.client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.incoming = self.client.makefile("rb")
        self.client.sendall(b'CONNECT {"verbose":false}\r\nSUB resources.alert.> 1\r\n')
        self.service("is up", "analyzer")

    def run(self, ready: str, *command: str) -> None:
        log = self.directory / f"{Path(command[0]).name}.log"
        with log.open("w") as output:
            process = subprocess.Popen(command, cwd=self.directory, stdout=output, stderr=output)
        self.stack.enter_context(process)
        self.stack.callback(process.kill)
        wait(command[0], lambda: ready in log.read_text() or process.poll() is not None)
        if process.poll() is not None:
            sys.exit(log.read_text())

    def service(self, ready: str, name: str, *flags: str) -> None:
        self.run(
            ready, f"{self.programs}/resources-{name}", f"--broker-url=nats://127.0.0.1:{self.port}", *flags
        )

    def publish(self, host: str, samples: list[Json]) -> None:
        numbered = [
            {"run": "trace", "sequence": next(self.sequence), "cpu_percentage": 0} | it for it in samples
        ]
        body = json.dumps(numbered.pop() | {"earlier": numbered})
        self.client.sendall(f"PONG\r\nPUB resources.measure.{host} {len(body)}\r\n{body}\r\n".encode())

    def raised(self) -> list[Json]:
        """The raised alerts that follow from everything published so far."""
        number, alerts = next(self.canaries), list[Json]()
        self.publish("canary", [{"timestamp_ms": NOW + number, "cpu_percentage": number % 2 * 100}])
        for line in self.incoming:
            if line.startswith(b"MSG"):
                alert = json.loads(self.incoming.readline())
                if alert["host"] == "canary":
                    return [it for it in alerts if it["state"] == "raised"]
                alerts.append(alert)
        sys.exit("the broker closed the connection")


def replay(hub: Hub, traces: dict[str, dict[int, Json]]) -> list[Json]:
    """Sends an hour at a time, as the observer updates usual ranges between two batches."""
    (hub.directory / "rules.toml").write_text(RULES)
    hub.service("evaluating hosts", "observer", "--rules=rules.toml", "--state=memory")
    hours: dict[int, dict[str, list[Json]]] = defaultdict(lambda: defaultdict(list))
    for host, trace in traces.items():
        times = sorted(trace)
        interval = median_high(later - ms for ms, later in zip(times, times[1:], strict=False))
        for ms in times:
            hours[ms // HOUR - times[0] // HOUR][host].append(
                trace[ms] | {"timestamp_ms": ms, "interval_ms": interval}
            )
    alerts: list[Json] = []
    for hour in sorted(hours):
        for host, samples in hours.pop(hour).items():
            hub.publish(host, samples)
        alerts += hub.raised()
    return alerts + hub.raised()


def read_rows(path: Path) -> list[list[float]]:
    with gzip.open(path, "rt") as file:
        return [[float(cell) for cell in row] for row in csv.reader(file)]


def read_machines(root: Path) -> dict[str, dict[int, Json]]:
    traces, start = {}, NOW - 52 * WEEK
    for number, path in enumerate(sorted(root.glob("bitbrains/*.csv.gz"))):
        rows = read_rows(path)
        traces[f"vm{number}"] = {
            start + ms: {
                "cpu_percentage": cpu,
                "memory": {"total_bytes": 10**6, "used_bytes": round(used * 10**4)},
            }
            for ms, (_, cpu, used) in zip(accumulate(int(row[0]) * 1000 for row in rows), rows, strict=True)
        }
    return traces


def bitbrains(hub: Hub, root: Path) -> str:
    traces = read_machines(root)
    weeks = sum(map(len, traces.values())) * 300_000 / WEEK
    alerts = replay(hub, traces)
    unusual = sum(alert["kind"] == "unusual" for alert in alerts)
    default = len(alerts) - unusual
    return f"alerts per host and week: {default / weeks:.2f} by default, {unusual / weeks:.2f} unusual"


def jobs(hub: Hub, root: Path) -> str:
    """Gives two copies of each machine a nightly job, and leaves it out after three weeks."""
    draw, due = random.Random(1), {}
    traces: dict[str, dict[int, Json]] = {}
    for host, trace in read_machines(root).items():
        for name in (f"{host}a", f"{host}b"):
            minutes, points = draw.choice([30, 60, 120, 180]), draw.choice([30, 45, 60])
            due_ms = min(trace) + draw.randrange(21 * DAY, 24 * DAY, HOUR // 4)
            if sum(abs(ms - due_ms) <= 4 * HOUR for ms in trace) < 90:
                continue
            due[name], traces[name] = due_ms, {}
            for ms in (ms for ms in trace if ms < due_ms + DAY // 2):
                runs = ms < due_ms and (ms - due_ms) % DAY < minutes * 60_000
                traces[name][ms] = {"cpu_percentage": min(100, trace[ms]["cpu_percentage"] + runs * points)}
    alerts = [alert for alert in replay(hub, traces) if alert["kind"] == "unusual"]
    late = [alert["host"] for alert in alerts if alert["since_ms"] >= due[alert["host"]] and is_low(alert)]
    return f"{len(set(late))} of {len(due)} that were left out are found, with {len(late)} alerts"


def is_low(alert: Json) -> bool:
    return bool(alert["details"]["value"] < alert["details"]["usual"][0])


def start_web(hub: Hub) -> Callable[[str], Json]:
    """Returns a function that requests a path below /api/v1/hosts."""
    address = f"127.0.0.1:{unused_port()}"
    hub.service(address, "web", f"--listen={address}", "--history=history.sqlite")
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))

    def get(path: str) -> Json:
        with opener.open(f"http://{address}/api/v1/hosts/{path}") as response:
            return dict(json.load(response))

    return get


def bands(hub: Hub, root: Path) -> str:
    """The usual ranges that charts draw, in all hours of all machines."""
    get = start_web(hub)
    widths: dict[str, list[float]] = {"cpu": [], "memory": []}

    def measure(host: str, trace: dict[int, Json]) -> None:
        samples = [it | {"timestamp_ms": ms} for ms, it in trace.items()]
        for at in range(0, len(samples), 50):
            hub.publish(host, samples[at : at + 50])
        end = max(trace)
        # The live view alone contributes the last two samples, so wait for more.
        last = f"{host}/history?metric=cpu&points=5&from={sorted(trace)[-12] // HOUR * HOUR}&to={end + 1}"
        wait("history", lambda: sum(get(last)["series"][0]["samples"]) > 2)
        for metric, start in product(widths, range(min(trace), end, 4 * WEEK)):
            hours = get(f"{host}/usual?metric={metric}&from={start}&to={min(end, start + 4 * WEEK)}")["hours"]
            widths[metric] += [hour["high"] - hour["low"] for hour in hours]

    for host, trace in read_machines(root).items():
        # The recorded times may lie in the future, which history refuses.
        shift = (NOW - WEEK - max(trace)) // DAY * DAY
        measure(host, {ms + shift: sample for ms, sample in trace.items()})
    return "median width in points: " + ", ".join(f"{name} {median(it):.1f}" for name, it in widths.items())


def nab_points(rows: int, windows: list[range], detections: list[int]) -> float:
    """NAB's standard profile. An incident earns up to 1, or -1 if missed; a false alert down to -0.11."""
    probation = min(rows * 15 // 100, 750)
    detections = [row for row in detections if row >= probation]
    points = 0.0
    for window in (it for it in windows if it.stop > probation):
        first = min((row for row in detections if row in window), default=None)
        points += (
            -1 if first is None else math.tanh(2.5 * (window.stop - first) / len(window)) / math.tanh(2.5)
        )
    for row in (it for it in detections if not any(it in window for window in windows)):
        distances = [(row - window[-1]) / (len(window) - 1) for window in windows if window.stop <= row]
        points -= 0.11 * math.tanh(2.5 * min(distances, default=math.inf))
    return points


def nab(hub: Hub, root: Path) -> str:
    def utc_ms(text: str) -> int:
        return round(datetime.fromisoformat(text).replace(tzinfo=timezone.utc).timestamp()) * 1000

    def fields(name: str, value: float) -> Json:
        idle = ["writes_per_second", "read_bytes_per_second", "written_bytes_per_second", "busy_percentage"]
        device = {"name": "trace", "reads_per_second": value, **dict.fromkeys(idle, 0)}
        return {"cpu_percentage": value} if "cpu_" in name else {"block_devices": [device]}

    labels, traces = json.loads((root / "NAB/labels/combined_windows.json").read_text()), {}
    paths = sorted(root.glob("NAB/data/real*/*.csv"))
    for path in paths:
        rows = csv.DictReader(path.read_text().splitlines())
        traces[path.stem] = {utc_ms(row["timestamp"]): fields(path.name, float(row["value"])) for row in rows}
    alerts = [alert for alert in replay(hub, traces) if alert["kind"] == "unusual"]
    points, total = 0.0, 0
    for path in paths:
        times, labelled = sorted(traces[path.stem]), labels[f"{path.parent.name}/{path.name}"]
        windows = [
            range(bisect_left(times, utc_ms(a)), bisect_left(times, utc_ms(b)) + 1) for a, b in labelled
        ]
        detections = [bisect_left(times, alert["since_ms"]) for alert in alerts if alert["host"] == path.stem]
        points, total = points + nab_points(len(times), windows, detections), total + len(windows)
    return f"score {100 * (points + total) / (2 * total):.1f} on {total} incidents"


def incidents(hub: Hub, root: Path) -> str:
    get = start_web(hub)

    def hit_rate(host: str, incident: Json) -> float:
        rows, step = read_rows(root / "incidents" / incident["file"]), incident["step_s"] * 1000
        start = NOW - len(rows) * step
        samples: list[Json] = []
        for at, row in enumerate(rows):
            figures = [{"name": f"c{column}", "value": value} for column, value in enumerate(row)]
            samples.append({"timestamp_ms": start + at * step, "interval_ms": step, "figures": figures})
        for at in range(0, len(samples), 50):
            hub.publish(host, samples[at : at + 50])
        last = f"{host}/history?metric=figure:c0&points=1&from={NOW - step}&to={NOW}"
        wait("history", lambda: get(last)["series"][0]["samples"][0])
        # New series are listed, and ranked, only after the next commit.
        wait("series", lambda: len(get(f"{host}/series")["series"]) >= len(rows[0]))
        labelled = {f"figure:c{column}" for column in incident["columns"]}
        ranked = get(
            f"{host}/changes?from={start + incident['first_row'] * step}&to={NOW}&limit={len(labelled)}"
        )
        return len(labelled & {metric["resource"] for metric in ranked["metrics"]}) / len(labelled)

    listed = json.loads((root / "incidents/incidents.json").read_text())
    rates = [hit_rate(f"incident{number}", incident) for number, incident in enumerate(listed)]
    return f"HitRate@100% {mean(rates):.3f} on {len(rates)} incidents"


def main() -> None:
    parts = {
        "nab": (nab, "NAB"),
        "bitbrains": (bitbrains, "bitbrains"),
        "jobs": (jobs, "bitbrains"),
        "bands": (bands, "bitbrains"),
        "incidents": (incidents, "incidents"),
    }
    if not sys.argv[2:] or not set(sys.argv[3:]) <= set(parts):
        sys.exit(__doc__)
    programs, root = (Path(path).resolve() for path in sys.argv[1:3])
    for name in sys.argv[3:] or parts:
        measure, directory = parts[name]
        if not (root / directory).is_dir():
            sys.exit(f"{root / directory} is missing; docs/internals/alert-quality.md says where to get it")
        with ExitStack() as stack:
            print(f"{name}: {measure(Hub(programs, stack), root)}", flush=True)


if __name__ == "__main__":
    main()
