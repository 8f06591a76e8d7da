use std::sync::{Arc, Mutex};

use super::rdap::{Cache, KnownDate};
use super::*;
use crate::Check;
use crate::probe::budget::Lease;
use crate::probe::tests::{Server, check, ok};

const YEAR_2030_MS: u64 = 1_893_456_000_000;

fn expiring(time: &str) -> String {
    ok(&format!(r#"{{"events": [{{"eventAction": "expiration", "eventDate": "{time}"}}]}}"#))
}

/// A list in which `registry` has the ending .test, and the lines that make a check use it.
async fn list_of(registry: &Server) -> (Server, String) {
    let list = format!(r#"{{"services": [[["test"], ["{}/v1/"]]]}}"#, registry.url("http"));
    let list = Server::saying(ok(&list)).await;
    let keys = format!("[default]\nrdap_list = '{}'", list.url("http"));
    (list, keys)
}

/// The status at this hour of 2030, and the day of that year on which the domain expires.
async fn attempt_at(check: &Check, hour: u64) -> (String, Option<u64>) {
    let (mut trace, now_ms) =
        (Trace::new(TIMEOUT, Lease::detached().into()), YEAR_2030_MS + hour * 3_600_000);
    let result = check.domain().unwrap().attempt_at(now_ms, &check.probe.route, &mut trace).await;
    let day = trace.outcome.expires_ms.map(|ms| (ms - YEAR_2030_MS) / DAY_MS + 1);
    (result.err().unwrap_or(Status::Passed).to_string(), day)
}

#[tokio::test]
async fn the_registry_is_asked_daily_and_its_failures_keep_the_date() {
    let response = Arc::new(Mutex::new(String::new()));
    let current = Arc::clone(&response);
    let registry = Server::start(None, move |_| current.lock().unwrap().clone()).await;
    let (list, keys) = list_of(&registry).await;
    let check = check("domain://Bücher.com.test", &keys);
    let (busy, tenth) = ("HTTP/1.1 429 Busy\r\n\r\n", &*expiring("2030-01-09T23:30:00.0-03:00"));
    for (hour, reply, status, day, requests) in [
        (0, busy, "cannot run: cannot get the date from the registry: status 429", None, 1),
        (1, tenth, "passes", Some(10), 2),
        (24, busy, "passes", Some(10), 2),
        (25, &expiring("2030-02-31T00:00:00Z"), "passes, but: the registry's", Some(10), 3),
        (73, busy, "cannot run", Some(10), 4),
        (240, tenth, "fails: the domain expired on 2030-01-10", Some(10), 5),
        (241, &expiring("2030-01-31T00:00:00Z"), "passes", Some(31), 6),
        (265, "HTTP/1.1 404 No\r\n\r\n", "cannot run: the registry does not know", Some(31), 7),
        (999, busy, "fails: the domain expired", Some(31), 8),
    ] {
        *response.lock().unwrap() = reply.to_owned();
        let found = attempt_at(&check, hour).await;
        assert!(found.0.starts_with(status), "{hour}: {found:?}");
        assert_eq!((found.1, registry.requests().len()), (day, requests), "{hour}");
    }
    assert!(registry.requests()[0].starts_with("GET /v1/domain/xn--bcher-kva.com.test "));
    assert_eq!(list.requests().len(), 3, "once a week");
}

#[tokio::test]
async fn a_domain_without_a_published_date_needs_a_typed_one() {
    let (_list, keys) = list_of(&Server::saying(ok(r#"{"events": []}"#)).await).await;
    for url in ["domain://a.example", "domain://dateless.test"] {
        let status = check(url, &keys).attempt().await.status;
        assert_eq!(status.kind(), Some(CauseKind::Needs("expires")), "{status}");
        let typed = check(url, &format!("expires = 2030-01-01\n{keys}"));
        assert_eq!(attempt_at(&typed, 23).await, ("passes".to_owned(), Some(1)));
        assert!(attempt_at(&typed, 24).await.0.starts_with("fails"));
    }
}

#[tokio::test]
async fn a_year_that_the_registry_has_added_is_reported_only_once_it_is_paid() {
    let [response, registrars] = [(); 2].map(|()| Arc::new(Mutex::new(String::new())));
    let serve = |it: &Arc<Mutex<String>>| {
        let current = Arc::clone(it);
        Server::start(None, move |_| current.lock().unwrap().clone())
    };
    let (registry, registrar) = (serve(&response).await, serve(&registrars).await);
    let (_list, keys) = list_of(&registry).await;
    let check = check("domain://lapsing.test", &keys);
    let [old, new] = ["2030-01-02", "2031-01-02"];
    let (unconfirmed, down) = ("passes, but: the registry has extended", "HTTP/1.1 503 No\r\n\r\n");
    for (day, status, date, paid, expected, reported) in [
        (0, "client transfer prohibited", old, down, "passes", Some(2)),
        (2, "auto renew period", new, down, unconfirmed, None),
        (3, "auto renew period", "", down, "cannot run", None),
        (3, "active", new, down, unconfirmed, None),
        (4, "active", new, &expiring(old), "fails: the domain expired on 2030-01-02", Some(2)),
        (5, "active", new, down, unconfirmed, None),
        (6, "clientHold", new, down, "fails: the domain is on hold", None),
        (6, "active", "", down, "cannot run", None),
        (7, "redemption period", new, down, "fails: the domain has lapsed", None),
        (8, "auto renew period", new, &expiring(new), "passes", Some(367)),
        (9, "active", new, down, "passes", Some(367)),
    ] {
        let href = format!("{}/domain/lapsing.test", registrar.url("http"));
        let action = if date.is_empty() { "last changed" } else { "expiration" };
        let record = serde_json::json!({
            "status": [status], "links": [{"rel": "related", "href": href}],
            "events": [{"eventAction": action, "eventDate": date}],
        });
        *response.lock().unwrap() = ok(&record.to_string());
        *registrars.lock().unwrap() = paid.to_owned();
        let (status, found) = attempt_at(&check, day * 24).await;
        assert!(
            status.starts_with(expected) && (status == "passes") == (expected == "passes"),
            "{day}: {status}"
        );
        assert_eq!(found, reported, "{day}");
    }
}

#[tokio::test]
async fn a_hold_begins_and_ends_without_a_date_and_in_odd_fields() {
    let response = Arc::new(Mutex::new(""));
    let current = Arc::clone(&response);
    let respond = move |_: &str| ok(&format!(r#"{{"events": [], {}}}"#, current.lock().unwrap()));
    let (_list, keys) = list_of(&Server::start(None, respond).await).await;
    let check = check("domain://held.test", &keys);
    for (fields, expected) in [
        (r#""status": "server hold""#, "fails: the domain is on hold"),
        (r#""status": [null], "links": {"rel": 1}"#, "cannot run: the registry of .test"),
    ] {
        *response.lock().unwrap() = fields;
        let (status, _) = attempt_at(&check, 0).await;
        assert!(status.starts_with(expected), "{status}");
    }
}

#[tokio::test]
async fn a_hanging_registry_delays_no_other() {
    let hanging = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let working = Server::saying(expiring("2030-01-09")).await;
    let services = [
        ("hangs", format!("http://{}", hanging.local_addr().unwrap())),
        ("works", working.url("http")),
    ];
    let list =
        serde_json::json!({"services": services.map(|(ending, url)| [[ending.to_owned()], [url]])});
    let list = Server::saying(ok(&list.to_string())).await;
    let keys = format!("rdap_list = '{}'", list.url("http"));
    let [stuck, other] = ["domain://a.hangs", "domain://a.works"].map(|url| check(url, &keys));
    let meanwhile = async {
        let _connection = hanging.accept().await;
        attempt_at(&other, 0).await
    };
    tokio::select! {
        found = attempt_at(&stuck, 0) => panic!("the other waited until {found:?}"),
        found = meanwhile => assert_eq!(found, ("passes".to_owned(), Some(9))),
    }
}

#[test]
fn a_date_outlasts_a_restart() {
    let (dir, mut before, mut after) =
        (tempfile::tempdir().unwrap(), Cache::default(), Cache::default());
    before.open(dir.path());
    let [list, other] = [IANA_LIST, "http://other.test"].map(|it| it.parse().unwrap());
    before.store(
        &list,
        "a.test",
        KnownDate { expires_ms: Some(7), asked_ms: 1, standing: Standing::Good },
    );
    after.open(dir.path());
    assert!(after.get(&other, "a.test").is_none());
    assert_eq!(after.get(&list, "a.test").unwrap().expires_ms, Some(7));
}
