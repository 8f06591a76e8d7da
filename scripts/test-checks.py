#!/usr/bin/env python3
"""Checks real nginx and dnsmasq from one and three locations, and breaks targets, paths and the hub.

Each scenario runs in network namespaces of its own, which reach nothing else, so they run side by side.
Needs root, nginx, dnsmasq, nats-server, openssl, nft and ip. The directory with the logs stays after a
failure.
"""

import argparse
import http.server
import json
import os
import shutil
import subprocess
import sys
import tempfile
import threading
import time
import urllib.request
from pathlib import Path

EVERY, TIMEOUT, RETRY = 5, 2, 3
NET = "10.77.0"
HUB = f"{NET}.1"
PLACES = {"lima": 21, "paris": 22, "tokyo": 23}
TARGETS = {"shop": 10, "blog": 11, "names": 12}
NAMES = ("shop", "blog", "names", "line")
# Longer than the 30 s for which a notification may wait for others.
QUIET = 45

CHECKS = f"""
[default]
every = "{EVERY}s"
timeout = "{TIMEOUT}s"
[check.shop]
url = "https://shop.test/health"
authority = "authority.pem"
contains = "open"
[check.blog]
url = "http://blog.test/"
[check.names]
url = "dns://{NET}.12/shop.test"
answers = ["{NET}.10"]
[check.line]
url = "ping://{NET}.12"
"""
RULES = """
[reaction.hook]
type = "webhook"
url = "http://127.0.0.1:9000/"
rate = "off"
[[route]]
to = ["hook"]
"""
STATUS = 'title = "Test"\n[[show]]\ncheck = "shop"\nname = "Shop"\n'

running = {}
notified = []


class Hook(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        notification = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        for alert in notification["alerts"]:
            about = alert.get("resource", alert["kind"])
            # The load of the machine under the test is not its subject.
            if alert["kind"] in ("failed", "silent", "stopped"):
                notified.append((alert["state"], alert["host"], about))
                say(f"  notified: {notified[-1]} {alert.get('note', '')}")
        self.send_response(204)
        self.end_headers()

    def log_message(self, *_):
        pass


def say(text):
    print(time.strftime("%H:%M:%S"), f"[{os.environ.get('ISOLATED_SCENARIO', 'all')}]", text, flush=True)


def sh(command):
    subprocess.run(command, shell=True, check=True, stdout=subprocess.DEVNULL)


def start(name, command, inside=None):
    prefix = ["ip", "netns", "exec", inside] if inside else []
    with open(f"{name}.log", "a") as log:
        running[name] = subprocess.Popen(prefix + command.split(), stdout=log, stderr=log)


def kill(*names):
    for name in names:
        process = running.pop(name)
        process.kill()
        process.wait()


def get(path):
    with urllib.request.urlopen(f"http://127.0.0.1:8888{path}", timeout=10) as answer:
        return json.load(answer)


def wait_for(what, holds, seconds=180):
    end = time.time() + seconds
    while time.time() < end:
        try:
            if holds():
                return
        except OSError:
            pass
        time.sleep(0.05)
    sys.exit(f"FAILED: {what}: not within {seconds} s; notified: {notified}")


def votes(check):
    return [place["vote"] for place in get(f"/api/v1/checks/{check}")["places"]]


def all_pass(count=3):
    return all(votes(check) == ["up"] * count for check in NAMES)


def expect(*alerts):
    """Exactly these were notified since the last call. Returns when the last one came."""
    wait_for(f"the notifications {alerts}", lambda: len(notified) >= len(alerts))
    came = time.time()
    time.sleep(QUIET)
    if sorted(notified) != sorted(alerts):
        sys.exit(f"FAILED: expected {alerts}, and got {notified}")
    notified.clear()
    return came


def drop(place, *targets):
    addresses = ",".join(f"{NET}.{TARGETS[target]}" for target in targets)
    nft = f"ip netns exec {place} nft"
    sh(f"{nft} 'add table ip cut; add chain ip cut in {{ type filter hook input priority 0; }}'")
    sh(f"{nft} 'add rule ip cut in ip saddr {{ {addresses} }} drop'")


def mend(place):
    sh(f"ip netns exec {place} nft flush ruleset")


def prepare():
    Path("resolv.conf").write_text(f"nameserver {NET}.12\n")
    sh("mount -t tmpfs none /run && mount --bind resolv.conf /etc/resolv.conf")
    sh(f"ip link set lo up; ip link add br0 up type bridge; ip address add {HUB}/24 dev br0")
    for name, number in (PLACES | TARGETS).items():
        sh(f"""set -e; ip netns add {name}
            ip link add {name} up master br0 type veth peer name eth0 netns {name}
            ip -n {name} address add {NET}.{number}/24 dev eth0
            ip -n {name} link set eth0 up; ip -n {name} link set lo up
            ip netns exec {name} sysctl net.ipv4.ping_group_range='0 65534'""")
    new = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 9 2>/dev/null"
    sh(f"{new} -subj /CN=Test -keyout authority.key -out authority.pem")
    sh(f"""{new} -subj /CN=shop -keyout shop.key -out shop.pem -CA authority.pem -CAkey authority.key \
        -addext subjectAltName=DNS:shop.test -addext basicConstraints=CA:FALSE""")
    tls = "443 ssl; ssl_certificate shop.pem; ssl_certificate_key shop.key"
    for name, listen in (("shop", tls), ("blog", "80")):
        Path(f"{name}.conf").write_text(
            f"daemon off; master_process off; pid {name}.pid; events {{}}"
            f"http {{ access_log off; server {{ listen {listen}; return 200 open; }} }}"
        )
    for name, text in (("checks", CHECKS), ("rules", RULES), ("status", STATUS)):
        Path(f"{name}.toml").write_text(text)


def start_nginx(name):
    start(name, f"nginx -e stderr -p . -c {name}.conf", name)


def start_hub():
    start("nats", "nats-server -js -sd nats")
    start("analyzer", "resources-analyzer")
    start("observer", "resources-observer --rules rules.toml --state alerts.sqlite")
    start("web", "resources-web --history history.sqlite --users users.sqlite --status-page status.toml")


def start_checker(place):
    nobody = "setpriv --reuid 65534 --regid 65534 --clear-groups"
    os.makedirs(f"/run/{place}", exist_ok=True)
    os.chown(f"/run/{place}", 65534, 65534)
    start(f"checker-{place}", f"{nobody} resources-checker --checks checks.toml --output-dir /run/{place}", place)


def start_all(places, on_hub=False):
    records = " ".join(f"--host-record={name}.test,{NET}.{number}" for name, number in TARGETS.items())
    start("names", f"dnsmasq --no-daemon --conf-file=/dev/null --no-resolv --local=/test/ {records}", "names")
    start_nginx("shop")
    start_nginx("blog")
    start_hub()
    for place in places:
        start_checker(place)
        os.mkdir(f"spool-{place}")
        flags = f"--host {place} --checker-dir /run/{place} --spool-dir spool-{place}"
        start(f"tracker-{place}", f"resources-tracker {flags}", None if on_hub else place)
    wait_for("all checks pass", lambda: all_pass(len(places)))
    expect()


def one(_):
    """The hub is the only location, so its samples arrive whatever happens to the checker's network."""
    start_all(["lima"], on_hub=True)

    say("targets that share a fate are down")
    drop("lima", *TARGETS)
    died = time.time()
    expect(*[("raised", "resources.checks", f"check:{name}") for name in NAMES])
    page = get("/status/status.json")
    if votes("shop") != ["down"] or page["state"] != "down" or len(page["incidents"]) != 1:
        sys.exit(f"FAILED: the votes are {votes('shop')}, and the status page has {page}")
    mend("lima")
    record = [(died, time.time())]
    expect(*[("cleared", "resources.checks", f"check:{name}") for name in NAMES])

    say("a location without a link gives one alert, and no outage")
    sh("ip link set lima down")
    expect(("raised", "lima", "cut-off"))
    if votes("shop") != ["cut_off"] or get("/status/status.json")["state"] != "unknown":
        sys.exit(f"FAILED: the votes are {votes('shop')}, or the status page knows a state")
    sh("ip link set lima up")
    expect(("cleared", "lima", "cut-off"))
    check_errors(edges(record))
    if [it["id"] for it in get("/status/status.json")["incidents"]] != [page["incidents"][0]["id"]]:
        sys.exit("FAILED: the status page has other incidents than the first")


def paths(_):
    start_all(PLACES)

    say("a dead target gives one alert")
    kill("shop")
    died = time.time()
    delay = expect(("raised", "resources.checks", "check:shop")) - died
    say(f"  notified after {delay:.1f} s; interval and retry are {EVERY + RETRY} s")
    if delay > EVERY + RETRY:
        sys.exit("FAILED: that is too late")
    start_nginx("shop")
    record = [(died, time.time())]
    expect(("cleared", "resources.checks", "check:shop"))

    say("a path that is cut from one location gives none")
    drop("paris", "blog")
    wait_for("paris votes against blog", lambda: votes("blog") == ["up", "down", "up"])
    expect()
    mend("paris")
    wait_for("all checks pass", all_pass)

    say("a location that is cut off from its targets gives one")
    drop("tokyo", *TARGETS)
    expect(("raised", "tokyo", "cut-off"))
    mend("tokyo")
    expect(("cleared", "tokyo", "cut-off"))
    check_errors(edges(record))


def locations(_):
    start_all(PLACES)

    say("a location that is cut off from everything gives one")
    sh("ip link set lima nomaster")
    expect(("raised", "lima", "silent"))
    sh("ip link set lima master br0")
    expect(("cleared", "lima", "silent"))

    say("a dead checker has no vote, and gives one")
    kill("checker-paris")
    expect(("raised", "paris", "list:check"))
    wait_for("paris has no vote", lambda: votes("shop") == ["up", "unknown", "up"])
    start_checker("paris")
    expect(("cleared", "paris", "list:check"))
    check_errors(edges([]))


def hub(hub_away):
    start_all(PLACES)

    say(f"the hub is dead for {hub_away} s, and a target for a fifth of them")
    before = totals()
    kill("nats", "analyzer", "observer", "web")
    time.sleep(hub_away * 2 / 5)
    kill("shop")
    died = time.time()
    time.sleep(hub_away / 5)
    start_nginx("shop")
    record = [(died, time.time())]
    time.sleep(hub_away * 2 / 5)
    start_hub()
    wait_for("all checks pass", all_pass)

    def has_backlogs():
        now = totals()
        return all(now[it][1] - before[it][1] > now[it][0] - before[it][0] - 1 for it in PLACES)

    wait_for("the trackers have sent their backlogs", has_backlogs, hub_away)
    expect()
    compare(before, record)


def totals():
    """The time of each answer, and the seconds that its check or host was up and down until then."""
    found = {}
    for kind, name in [("checks", it) for it in TARGETS] + [("hosts", it) for it in PLACES]:
        total = get(f"/api/v1/{kind}/{name}/uptime")["periods"][0]["total"]
        found[name] = (time.time(), total["up_ms"] / 1000, total["down_ms"] / 1000)
    return found


def edges(record):
    """By how many seconds the start and end of each outage of the shop differ from the record."""
    uptime = get("/api/v1/checks/shop/uptime")
    outages = [(it["from_ms"] / 1000, it["until_ms"] / 1000) for it in reversed(uptime["outages"])]
    if len(outages) != len(record):
        sys.exit(f"FAILED: the outages are {outages}, not {record}")
    errors = {}
    for number, (seen, real) in enumerate(zip(outages, record), 1):
        errors[f"the start of outage {number}"] = seen[0] - real[0]
        errors[f"the end of outage {number}"] = seen[1] - real[1]
    return errors


def compare(before, record):
    """The edges of the outage, and the totals since the hub died."""
    errors = edges(record)
    for name, after in totals().items():
        passed, up, down = (now - then for now, then in zip(after, before[name]))
        really_down = record[-1][1] - record[-1][0] if name == "shop" else 0
        errors[f"the downtime of {name}"] = down - really_down
        errors[f"the uptime of {name}"] = up - (passed - really_down)
    check_errors(errors)


def check_errors(errors):
    """Each outage may be an interval off."""
    for what, error in errors.items():
        say(f"  {what} differs from the record by {error:+.1f} s")
    if max(map(abs, errors.values()), default=0) > EVERY:
        sys.exit(f"FAILED: more than the interval of {EVERY} s")


SCENARIOS = {it.__name__: it for it in (one, paths, locations, hub)}


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", help="the directory with the programs")
    parser.add_argument("--only", action="append", choices=SCENARIOS, help="a scenario; by default all")
    parser.add_argument("--hub-away", type=int, default=600, metavar="SECONDS", help="how long the hub is dead")
    args = parser.parse_args()
    if scenario := os.environ.get("ISOLATED_SCENARIO"):
        run(SCENARIOS[scenario], args)
        return
    command = ["unshare", "--net", "--mount", sys.executable, *sys.argv]
    started = {
        name: subprocess.Popen(command, env=os.environ | {"ISOLATED_SCENARIO": name}) for name in set(args.only or SCENARIOS)
    }
    if failed := [name for name, process in started.items() if process.wait()]:
        sys.exit(f"FAILED: {', '.join(failed)}")
    say("passed")


def run(scenario, args):
    folder = Path(tempfile.mkdtemp(prefix="test-checks-"))
    folder.chmod(0o755)
    # The checkers' user may have no way to the folder of the programs.
    shutil.copy(Path(args.programs, "resources-checker"), folder)
    os.environ["PATH"] = f"{folder}:{Path(args.programs).resolve()}:{os.environ['PATH']}:/usr/sbin"
    os.environ["RESOURCES_BROKER_URL"] = f"nats://{HUB}:4222"
    os.chdir(folder)
    say(f"logs are in {folder}")
    prepare()
    hook = http.server.HTTPServer(("127.0.0.1", 9000), Hook)
    threading.Thread(target=hook.serve_forever, daemon=True).start()
    try:
        scenario(args.hub_away)
    finally:
        kill(*list(running))
    shutil.rmtree(folder)
    say("passed")


main()
