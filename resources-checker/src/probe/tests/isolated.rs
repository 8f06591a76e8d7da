//! Tests that change the host's network. Each test runs itself again in a process with its own
//! network and mount namespaces.

use std::process::Command;
use std::time::Duration;

use rustix::process::{Resource, Rlimit, setrlimit};

use super::tls::Party;
use super::*;
use crate::outcome::CauseKind;

const MARK: &str = "RESOURCES_TEST_ISOLATED";

/// A script after which names resolve only from a hosts file, and from a server on loopback.
const SETUP: &str = r#"set -e
    ip link set lo up
    mount -t tmpfs none /dev/shm
    printf '::1 both.test\n127.0.0.1 both.test four.test\n' >/dev/shm/hosts
    echo 'hosts: files' >/dev/shm/nsswitch.conf
    echo 'nameserver 127.0.0.1' >/dev/shm/resolv.conf
    for file in hosts nsswitch.conf resolv.conf; do mount --bind /dev/shm/$file /etc/$file; done
    nft add table inet test
    nft 'add chain inet test input { type filter hook input priority 0; }'"#;

/// Whether this is the isolated process. If it is not, runs that process with `variables`.
fn is_isolated(variables: &[(&str, &str)]) -> bool {
    if std::env::var_os(MARK).is_some() {
        return true;
    }
    let isolated = |script: &str| {
        let mut command = Command::new("unshare");
        command.args(["--net", "--mount", "sh", "-c", script]);
        command
    };
    if !isolated(SETUP).output().is_ok_and(|output| output.status.success()) {
        resources_service::test_support::skip("a network of its own needs root, ip and nft");
        return false;
    }
    let mut command = isolated(&format!("{SETUP}\nexec \"$0\" --exact \"$1\""));
    command.arg(std::env::current_exe().unwrap()).arg(std::thread::current().name().unwrap());
    let output = command.env(MARK, "1").envs(variables.iter().copied()).output().unwrap();
    let said = String::from_utf8_lossy(&output.stdout);
    assert!(said.contains(" 1 passed"), "{said}");
    false
}

fn run(script: &str) {
    assert!(Command::new("sh").args(["-c", script]).status().unwrap().success(), "{script}");
}

fn drop_packets(rule: &str) {
    run(&format!("nft flush chain inet test input && nft add rule inet test input {rule} drop"));
}

#[track_caller]
fn assert_unknown(outcome: &Outcome, words: &str) {
    assert!(
        matches!(&outcome.status, Status::Unknown(it) if it.as_str().contains(words)),
        "{outcome:?}"
    );
    assert_eq!((outcome.loss, outcome.duration), (None, None));
}

#[tokio::test]
async fn ping_is_unknown_without_permission_and_keeps_loss_apart_from_latency() {
    if !is_isolated(&[]) {
        return;
    }
    assert_unknown(&attempt("ping://127.0.0.1", "").await, "sysctl -p /etc/sysctl.d/60-ping.conf");
    run("echo 0 0 >/proc/sys/net/ipv4/ping_group_range");
    for url in ["ping://127.0.0.1", "ping://[::1]"] {
        let outcome = attempt(url, "count = 1").await;
        assert_eq!((outcome.status, outcome.loss), (Status::Passed, Some(0.0)));
    }
    drop_packets("icmp type echo-request icmp sequence 0");
    let outcome = attempt("ping://127.0.0.1", "count = 2").await;
    assert_eq!(outcome.status, Status::Degraded("1 of 2 pings lost".into()));
    assert!(outcome.loss == Some(50.0) && outcome.duration.unwrap() < Duration::from_millis(500));
    drop_packets("icmpv6 type echo-request");
    assert_eq!(attempt("ping://both.test", "count = 1").await.status, Status::Passed);
    let outcome = attempt("ping://[::1]", "timeout = '100ms'").await;
    assert_eq!((outcome.status, outcome.loss), (failed("no reply"), Some(100.0)));
    assert_eq!(outcome.phases, Default::default());
}

#[tokio::test]
async fn a_dead_family_does_not_use_up_the_deadline_unless_it_is_forced() {
    if !is_isolated(&[]) {
        return;
    }
    let _listener = TcpListener::bind("[::]:80").await.unwrap();
    for (dead, alive) in [("ipv6", "ipv4"), ("ipv4", "ipv6")] {
        drop_packets(&format!("meta nfproto {dead}"));
        for keys in ["", &format!("family = '{alive}'")] {
            assert_eq!(attempt("tcp://both.test:80", keys).await.status, Status::Passed);
        }
        let keys = format!(
            "family = '{dead}'\naddress = '{}'",
            if dead == "ipv6" { "::1" } else { "127.0.0.1" }
        );
        let outcome = attempt("tcp://both.test:80", &(keys + "\ntimeout = '50ms'")).await;
        assert_eq!((outcome.status, outcome.phases.connect), (failed("timed out"), None));
    }
    let outcome = attempt("tcp://four.test:80", "family = 'ipv6'").await;
    assert_eq!(outcome.status, failed("name has no IPv6 address"));
}

#[tokio::test]
async fn a_missing_name_a_missing_server_and_a_missing_route_have_their_own_causes() {
    if !is_isolated(&[]) {
        return;
    }
    assert_eq!(attempt("http://none.test", "").await.status, failed("name not found"));
    assert_eq!(attempt("dns://127.0.0.1/a.test", "").await.status, failed("refused"));
    assert_unknown(&attempt("tcp://192.0.2.1:1", "").await, "this host has no network connection");
    assert_unknown(&attempt("tcp://[2001:db8::1]:1", "").await, "no IPv6 route");
    run("echo 1 >/proc/sys/net/ipv6/conf/lo/disable_ipv6");
    assert_unknown(&attempt("tcp://both.test:1", "family = 'ipv6'").await, "this host has no");
    assert_eq!(attempt("tcp://both.test:1", "").await.status, failed("refused"));
}

#[tokio::test]
async fn a_target_is_down_although_the_proxy_refuses_its_other_family() {
    if !is_isolated(&[]) {
        return;
    }
    let listener = TcpListener::bind("127.0.0.1:1080").await.unwrap();
    let refuse = async {
        for code in [5, 8] {
            let (mut client, _) = listener.accept().await.unwrap();
            for reply in [&[5, 0][..], &[5, code, 0, 1, 0]] {
                assert_ne!(client.read(&mut [0; 64]).await.unwrap(), 0);
                client.write_all(reply).await.unwrap();
            }
        }
    };
    let attempt = attempt("tcp://both.test:1", "proxy = 'socks5://127.0.0.1'");
    assert_eq!(tokio::join!(refuse, attempt).1.status, failed("refused"));
}

#[tokio::test]
async fn a_host_without_free_descriptors_makes_its_checks_unknown() {
    if !is_isolated(&[]) {
        return;
    }
    setrlimit(Resource::Nofile, Rlimit { current: Some(0), maximum: Some(0) }).unwrap();
    for url in ["http://127.0.0.1", "http://four.test", "dns://127.0.0.1/a.test"] {
        assert_unknown(&attempt(url, "").await, "too many open files");
    }
}

#[tokio::test]
async fn the_systems_cas_count_beside_a_configured_one_and_their_lack_is_unknown() {
    if !is_isolated(&[("SSL_CERT_FILE", "/dev/shm/system.pem"), ("SSL_CERT_DIR", "/dev/shm/none")])
    {
        return;
    }
    let root = Party::new("ca", 3000, None);
    let url = Party::new("127.0.0.1", 3000, Some(&root)).serve(&[], ok("")).await.url("https");
    let outcome = attempt(&url, "").await;
    assert_unknown(&outcome, "install ca-certificates");
    assert!(outcome.certificate.is_some());
    std::fs::copy(root.file(), "/dev/shm/system.pem").unwrap();
    std::fs::copy(Party::new("ca-own", 3000, None).file(), "/dev/shm/own.pem").unwrap();
    let check = check(&url, "authority = '/dev/shm/own.pem'");
    let passes = || async { check.attempt().await.status == Status::Passed };
    resources_service::test_support::eventually("the authorities are read again", passes).await;
    let [middle, old] = [3000, 2010].map(|year| Party::new("ca-middle", year, Some(&root)));
    let server = Party::new("127.0.0.1", 3000, Some(&middle)).serve(&[&old, &middle], ok("")).await;
    let outcome = attempt(&server.url("https"), "authority = '/dev/shm/own.pem'").await;
    assert_eq!(outcome.status, Status::Passed, "a spare expired intermediate does no harm");
}

#[tokio::test]
async fn only_a_lost_link_or_default_route_excuses_a_target() {
    if !is_isolated(&[]) {
        return;
    }
    // In the test's own network namespace, nothing is behind these links.
    run("set -e; for n in 1 2; do ip link add near$n type veth peer name far$n
           ip address add 10.0.$n.1/24 dev near$n; ip link set near$n up; ip link set far$n up; done");
    let urls = ["tcp://10.0.1.2:1", "tcp://10.0.2.2:1", "tcp://10.9.9.9:1", "tcp://none.test:1"];
    for (change, running, excused) in [
        ("true", 2, [false; 4]),
        ("ip route add default via 10.0.1.2; ip link set far2 down", 1, [false; 4]),
        ("ip link set far2 up; ip link set far1 down", 1, [true, false, true, true]),
        ("ip link set far1 up; ip route delete default", 2, [false, false, true, true]),
    ] {
        run(change);
        // The kernel reports a carrier change up to a second late.
        run(&format!(
            "timeout 30 sh -c 'until [ $(ip link | grep -c \": near.*state UP\") = {running} ]; do sleep 0.1; done'"
        ));
        for (url, is_excused) in urls.into_iter().zip(excused) {
            let status = attempt(url, "timeout = '200ms'").await.status;
            let is_right = match &status {
                Status::Unknown(cause) => is_excused && cause.kind == CauseKind::Disconnected,
                status => !is_excused && matches!(status, Status::Failed(_)),
            };
            assert!(is_right, "{change}: {url} {status}");
        }
        assert_eq!(attempt("tcp://127.0.0.1:1", "").await.status, failed("refused"));
    }
}
