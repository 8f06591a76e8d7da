#!/usr/bin/env python3
"""Compares the verdicts of `resources check` with those of blackbox_exporter, and prints a table.

    sudo scripts/compare-checks.py target/debug/resources

Needs root, nginx, dnsmasq, prometheus-blackbox-exporter, openssl, faketime, ip and nft. Everything runs
in a network of its own, which has only loopback. Ends with 1 if a cause is not the expected one, or if
the verdicts differ without an explanation.
"""

import json
import os
import socket
import subprocess
import sys
import tempfile
import time
import urllib.parse
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path

TIMEOUT_S = 3
CA = {"tls_config": {"ca_file": "root.pem"}}
OWN = "authority = 'root.pem'"


@dataclass
class Case:
    title: str
    url: str
    cause: str = ""  # Empty if the check passes.
    keys: str = ""
    module: dict = field(default_factory=dict)
    difference: str = ""
    is_unknown: bool = False


def web(title, path, *more, **named):
    return Case(title, f"http://good.test{path}", *more, **named)


def tls(title, port, cause="", **named):
    return Case(title, f"https://good.test:{port}/", cause, OWN, CA, **named)


def dns(title, name, *more, **named):
    return Case(title, f"dns://127.0.0.1/{name}", *more, **named)


def has(pattern):
    return {"fail_if_body_not_matches_regexp": [pattern]}


def records(pattern):
    return {"validate_answer_rrs": {"fail_if_not_matches_regexp": [pattern]}}


def login(password):
    keys = f"user = 'ada'\npassword = '{password}'"
    return keys, {"basic_auth": {"username": "ada", "password": password}}


UNVERIFIED = "verify = false", {"tls_config": {"insecure_skip_verify": True}}

CASES = [
    web("status 200", "/"),
    web("status 503", "/503", "status 503, expected 200-299"),
    web("status 503, expected", "/503", "", "status = 503", {"valid_status_codes": [503]}),
    web("text is there", "/", "", "contains = 'fine'", has("fine")),
    web("text is missing", "/", "status 200, but the text \"other\" is missing", "contains = 'other'", has("other")),
    web("forbidden text", "/", "status 200, but the forbidden text \"fine\" was found", "lacks = 'fine'",
        {"fail_if_body_matches_regexp": ["fine"]}),
    web("text in a gzip body", "/large", "", "contains = 'last'\nheaders.Accept-Encoding = 'gzip'",
        {"compression": "gzip", "headers": {"Accept-Encoding": "gzip"}, **has("last")}),
    web("right password", "/private", "", *login("secret")),
    web("wrong password", "/private", "status 401, expected 200-299", *login("wrong")),
    web("redirect to HTTPS", "/secure", "", OWN, CA),
    web("redirect to HTTPS, with a password", "/secure/private", "", f"{OWN}\n{login('secret')[0]}",
        CA | login("secret")[1]),
    web("redirect that needs a cookie", "/cookie"),
    web("redirect loop", "/loop", "too many redirects"),
    web("closes without an answer", "/close", "connection closed without a response"),
    web("body is too slow", "/slow", "timed out reading the body"),
    web("body over the limit", "/large", "", "max_body = '1KiB'", {"body_size_limit": "1KiB"},
        "At the limit the checker stops reading, and fails only if it needs the rest."),
    Case("closed port", "http://good.test:81/", "refused"),
    Case("dropped packets", "http://good.test:82/", "timed out"),
    Case("unknown name", "http://none.test/", "name not found"),
    Case("IPv6 is dead, IPv4 works", "http://half.test/",
         difference="blackbox_exporter tries one address; browsers and the checker try both families."),
    Case("IPv6 is dead and forced", "http://half.test/", "timed out", "family = 'ipv6'",
         {"ip_protocol_fallback": False}),
    tls("valid certificate", 443),
    tls("expired certificate", 4431, "certificate expired"),
    tls("certificate of tomorrow", 4432, "certificate not yet valid"),
    tls("certificate of another name", 4433, "certificate is for another name"),
    tls("self-signed certificate", 4434, "certificate is self-signed"),
    Case("self-signed, not verified", "https://good.test:4434/", "", *UNVERIFIED),
    Case("version 1 certificate, not verified", "https://good.test:4439/", "", *UNVERIFIED),
    tls("missing intermediate", 4435, "intermediate certificate missing, or certificate authority unknown"),
    tls("expired cross-signature", 4436),
    Case("unknown authority", "https://good.test/", "certificate authority unknown"),
    tls("only TLS 1.0", 4437, "TLS older than 1.2"),
    tls("only TLS 1.2, RSA key", 4440),
    tls("only ciphers with CBC", 4438,
        "the checker does not support the server's ciphers (CBC, DHE or RSA key exchange); "
        "enable ECDHE with AES-GCM on it, or check the port with tcp://",
        difference="The checker has only ciphers with AEAD, so the check is unknown.", is_unknown=True),
    tls("HTTPS to a plain port", 80, "the port does not speak TLS"),
    Case("TLS port", "tls://good.test:443", "", OWN, {"tls": True, **CA}),
    Case("TLS port, expired", "tls://good.test:4431", "certificate expired", OWN, {"tls": True, **CA}),
    Case("TCP port", "tcp://good.test:80"),
    Case("TCP port, closed", "tcp://good.test:81", "refused"),
    Case("TCP with a dialogue", "tcp://good.test:80", "", 'send = "GET /\\r\\n"\ncontains = "fine"',
         {"query_response": [{"send": "GET /\r"}, {"expect": "fine"}]}),
    Case("ping", "ping://127.0.0.1"),
    Case("ping over IPv6", "ping://[::1]"),
    Case("ping without a reply", "ping://127.0.0.9", "no reply"),
    dns("DNS, right address", "good.test", "", "answers = '127.0.0.1'", records(r"127\.0\.0\.1")),
    dns("DNS, wrong address", "good.test", "records differ: expected 10.0.0.1, got 127.0.0.1", "answers = '10.0.0.1'",
        records(r"10\.0\.0\.1")),
    dns("DNS, MX", "good.test", "", "type = 'MX'\nanswers = '10 mail.test'",
        {"query_type": "MX", **records("10 mail.test")}),
    dns("DNS, SRV", "_sip._tcp.test", "", "type = 'SRV'\nanswers = '1 2 5060 good.test'",
        {"query_type": "SRV", **records("1 2 5060 good.test")}),
    dns("DNS, CAA", "good.test", "", "type = 'CAA'\nanswers = '0 issue \"ca.test\"'",
        {"query_type": "CAA", **records("ca.test")}),
    dns("DNS, NXDOMAIN", "none.test", "name not found (NXDOMAIN)"),
    dns("DNS, REFUSED", "a.example", "answer REFUSED"),
    dns("DNS, empty answer", "good.test", "empty answer", "type = 'TXT'", {"query_type": "TXT"},
        "blackbox_exporter passes an empty answer unless its module has a pattern."),
    dns("DNS, truncated answer", "long.test", "", "type = 'TXT'",
        {"query_type": "TXT", **records("aaa")}, "Only the checker asks again over TCP."),
    Case("DNS, silent server", "dns://127.0.0.9/good.test", "timed out"),
]

# Port: certificates, and further directives.
TLS_SERVERS = {
    443: ("good middle",
          "location /secure/private { auth_basic test; auth_basic_user_file users; try_files /large =404; }"),
    4431: ("expired middle", ""),
    4432: ("early middle", ""),
    4433: ("other middle", ""),
    4434: ("self", ""),
    4435: ("good", ""),
    4436: ("good middle cross", ""),
    4437: ("rsa middle", "ssl_protocols TLSv1; ssl_ciphers DEFAULT:@SECLEVEL=0;"),
    4438: ("rsa middle", "ssl_protocols TLSv1.2; ssl_ciphers ECDHE-RSA-AES128-SHA;"),
    4439: ("first", ""),
    4440: ("rsa middle", "ssl_protocols TLSv1.2;"),
}

NGINX = """
daemon off; user root; pid nginx.pid; error_log nginx.log;
events {}
http {
  access_log off; root .; gzip on; gzip_types *; ssl_protocols TLSv1.2 TLSv1.3;
  server {
    listen 80; listen [::]:80;
    location / { return 200 "fine\\n"; }
    location /503 { return 503; }
    location /large { }
    location /slow { limit_rate 1k; try_files /large =404; }
    location /private { auth_basic test; auth_basic_user_file users; try_files /large =404; }
    location /secure { return 301 https://good.test$uri; }
    location /loop { return 302 /loop; }
    location /close { return 444; }
    location /cookie { if ($cookie_seen) { return 200; } add_header Set-Cookie seen=1; return 302 /cookie; }
  }
  %s
}
"""


def sh(script):
    subprocess.run(["sh", "-ec", script], check=True)


def certificate(name, issuer=None, host=None, days=90, shift="-1d", key_of=None, key="ec"):
    """Without a host it is an authority."""
    subject = key_of or name
    if not key_of:
        option = "ec_paramgen_curve:P-256" if key == "ec" else "rsa_keygen_bits:2048"
        sh(f"openssl genpkey -quiet -algorithm {key} -pkeyopt {option} -out {name}.key")
    extension = f"subjectAltName=DNS:{host}" if host else "basicConstraints=critical,CA:true"
    signer = f"-CA {issuer}.pem -CAkey {issuer}.key" if issuer else ""
    sh(f"faketime -f '{shift}' openssl req -config /dev/null -x509 -key {subject}.key -subj /CN={subject} "
       f"-days {days} -addext {extension} {signer} -out {name}.pem")


def prepare():
    sh("""ip link set lo up
        ip address add fd00::9 dev lo
        echo 0 0 >/proc/sys/net/ipv4/ping_group_range
        echo 'nameserver 127.0.0.1' >resolv.conf; echo 'hosts: dns' >nsswitch.conf
        mount --bind resolv.conf /etc/resolv.conf; mount --bind nsswitch.conf /etc/nsswitch.conf
        nft 'add table inet t; add chain inet t input { type filter hook input priority 0; }'
        for rule in 'tcp dport 82' 'ip daddr 127.0.0.9' 'ip6 daddr fd00::9'; do
          nft add rule inet t input $rule drop
        done""")
    Path("users").write_text("ada:{PLAIN}secret\n")
    Path("large").write_text("text " * 20_000 + "last")
    certificate("root")
    certificate("former")
    certificate("cross", "former", shift="-100d", key_of="root")
    certificate("middle", "root")
    certificate("good", "middle", "good.test")
    certificate("rsa", "middle", "good.test", key="rsa")
    certificate("expired", "middle", "good.test", shift="-100d")
    certificate("early", "middle", "good.test", shift="+1d")
    certificate("other", "middle", "other.test")
    certificate("self", host="good.test")
    sh("cp rsa.key first.key; openssl x509 -new -key first.key -subj /CN=first -out first.pem")
    servers = ""
    for port, (chain, more) in TLS_SERVERS.items():
        names = chain.split()
        Path(f"{port}.pem").write_text("".join(Path(f"{name}.pem").read_text() for name in names))
        servers += (f"server {{ listen {port} ssl; ssl_certificate {port}.pem; "
                    f"ssl_certificate_key {names[0]}.key; {more} location / {{ return 200 fine; }} }}\n")
    Path("nginx.conf").write_text(NGINX % servers)
    checks = (f"[check.c{n}]\nurl = '{case.url}'\n{case.keys}\n" for n, case in enumerate(CASES))
    Path("checks.toml").write_text(f"[default]\ntimeout = '{TIMEOUT_S}s'\n" + "".join(checks))
    modules = {f"c{n}": blackbox_module(case)[0] for n, case in enumerate(CASES)}
    Path("blackbox.yml").write_text(json.dumps({"modules": modules}))


def blackbox_module(case):
    """The module and the target that mean the same as the check."""
    url = urllib.parse.urlsplit(case.url)
    prober, target, settings = {
        "tls": ("tcp", url.netloc, {}),
        "tcp": ("tcp", url.netloc, {}),
        "ping": ("icmp", url.hostname, {}),
        "dns": ("dns", url.netloc, {"query_name": url.path[1:], "query_type": "A"}),
    }.get(url.scheme, ("http", case.url, {}))
    return {"prober": prober, "timeout": f"{TIMEOUT_S}s", prober: settings | case.module}, target


def blackbox_passes(n):
    query = urllib.parse.urlencode({"module": f"c{n}", "target": blackbox_module(CASES[n])[1]})
    with urllib.request.urlopen(f"http://127.0.0.1:9115/probe?{query}", timeout=30) as answer:
        return b"\nprobe_success 1" in answer.read()


SERVERS = {
    80: ["nginx", "-p", ".", "-c", "nginx.conf", "-e", "nginx.log"],
    53: ["dnsmasq", "--keep-in-foreground", "--conf-file=/dev/null", "--pid-file=", "--no-resolv",
         "--no-hosts", "--local=/test/", "--host-record=good.test,127.0.0.1",
         "--host-record=half.test,127.0.0.1,fd00::9", "--mx-host=good.test,mail.test,10",
         "--srv-host=_sip._tcp.test,good.test,5060,1,2", "--caa-record=good.test,0,issue,ca.test",
         "--txt-record=long.test," + ",".join(["a" * 250] * 8)],
    9115: ["prometheus-blackbox-exporter", "--config.file=blackbox.yml", "--log.level=error"],
}


def wait_for(port, server):
    deadline = time.monotonic() + 30
    while server.poll() is None and time.monotonic() < deadline:
        with socket.socket() as probe:
            if probe.connect_ex(("127.0.0.1", port)) == 0:
                return
        time.sleep(0.05)
    sys.exit(f"{server.args[0]} does not listen on port {port}")


def compare(resources):
    run = subprocess.run([resources, "check", "checks.toml", "--json"], capture_output=True, text=True)
    ours = {result["name"]: result for result in map(json.loads, run.stdout.splitlines())}
    if len(ours) != len(CASES):
        sys.exit(run.stderr)
    with ThreadPoolExecutor(8) as pool:
        theirs = list(pool.map(blackbox_passes, range(len(CASES))))
    print("| target | checker | blackbox_exporter | why they differ |\n|---|---|---|---|")
    surprises = []
    for n, case in enumerate(CASES):
        state, cause = ours[f"c{n}"]["state"], ours[f"c{n}"].get("text", "")
        expected = "unknown" if case.is_unknown else "failed" if case.cause else "ok"
        is_expected = (state, cause) == (expected, case.cause)
        if not is_expected or ((state == "ok") != theirs[n]) != bool(case.difference):
            surprises.append(case.title)
        verdict = "passes" if theirs[n] else "fails"
        print(f"| {case.title} | {cause or 'passes'} | {verdict} | {case.difference} |")
    if surprises:
        sys.exit("not as expected: " + "; ".join(surprises))


def main():
    if len(sys.argv) == 2:
        # The end of the namespace of processes ends the servers.
        isolated = ["unshare", "--net", "--mount", "--pid", "--kill-child", sys.executable, __file__]
        with tempfile.TemporaryDirectory() as folder:
            sys.exit(subprocess.run([*isolated, os.path.abspath(sys.argv[1]), folder]).returncode)
    if len(sys.argv) != 3 or os.getpid() != 1:
        sys.exit(__doc__)
    os.chdir(sys.argv[2])
    prepare()
    for port, command in SERVERS.items():
        wait_for(port, subprocess.Popen(command))
    compare(sys.argv[1])


main()
