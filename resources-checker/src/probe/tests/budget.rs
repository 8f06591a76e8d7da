//! Tests attempts against a small budget of their own.

use std::time::Duration;

use futures_util::FutureExt as _;
use futures_util::future::join_all;
use tokio::time::Instant;

use super::http::gzip;
use super::*;
use crate::probe::budget::{Budget, Lease, Turn};

const KIB: usize = 1024;
const LONG: Duration = Duration::from_secs(120);

fn budget() -> &'static Budget {
    Box::leak(Box::new(Budget::new([(256 * KIB, 512 * KIB), (2048 * KIB, 3072 * KIB)])))
}

async fn holding(budget: &'static Budget, kib: usize) -> Lease {
    let lease = Lease::take(budget, &Turn::default(), None, Instant::now()).await.unwrap();
    lease.add(kib * KIB).unwrap();
    lease
}

/// A JSON string of this size.
fn text(kib: usize) -> String {
    format!("\"{}\"", "a".repeat(kib * KIB))
}

#[track_caller]
fn assert_unknown(outcome: &Outcome, words: &str) {
    let has_words = matches!(&outcome.status, Status::Unknown(it) if it.as_str().contains(words));
    assert!(has_words && outcome.duration.is_none(), "{outcome:?}");
}

#[tokio::test]
async fn checks_that_exceed_the_budget_together_all_get_their_result() {
    let (budget, server) = (budget(), Server::saying(ok(&text(600))).await);
    let checks = [0; 20].map(|_| check(&server.url("http"), "json = { '$' = 1 }"));
    let outcomes = join_all(checks.iter().map(|it| it.probe.attempt(LONG, LONG, budget))).await;
    assert!(
        outcomes
            .iter()
            .all(|it| it.status == failed("status 200, but JSON field $ differs, expected 1")),
        "{outcomes:?}"
    );
    assert!((21..=60).contains(&server.requests().len()));
    drop((holding(budget, 2048).await, holding(budget, 1024).await));
}

#[tokio::test]
async fn a_wait_for_memory_is_not_in_the_response_time_and_holds_up_no_smaller_response() {
    let budget = budget();
    let others = (holding(budget, 2048).await, holding(budget, 1024).await);
    let [large, medium] = [600, 100].map(|kib| Server::saying(ok(&text(kib))));
    let (large, medium) = (large.await, medium.await);
    let keys = "contains = 'a'\nmax_body = '64MiB'";
    let waiting = check(&large.url("http"), keys);
    let waiting = tokio::spawn(async move { waiting.probe.attempt(LONG, LONG, budget).await });
    while large.requests().is_empty() {
        tokio::task::yield_now().await;
    }
    let outcome = check(&medium.url("http"), keys).probe.attempt(LONG, LONG, budget).await;
    assert_eq!((outcome.status, medium.requests().len()), (Status::Passed, 1));
    let gave_up = check(&large.url("http"), keys);
    let outcome = gave_up.probe.attempt(LONG, Duration::from_millis(200), budget).await;
    assert_unknown(&outcome, "fill the checker's memory");
    assert!(!waiting.is_finished());

    let released = Instant::now();
    drop(others);
    let outcome = waiting.await.unwrap();
    assert_eq!(outcome.status, Status::Passed);
    assert!(outcome.duration.unwrap() <= released.elapsed());
}

#[tokio::test]
async fn every_copy_of_a_response_counts_and_a_small_one_needs_no_budget() {
    let budget = Box::leak(Box::new(Budget::new([(KIB * KIB, 0); 2])));
    let with = |head: &str, body: &[u8]| {
        [format!("HTTP/1.1 200 OK\r\n{head}\r\n\r\n").as_bytes(), body].concat()
    };
    let (big, half) = (text(100), text(30));
    let chunks = format!("{:x}\r\n{big}\r\n0\r\n", big.len());
    let cookies: String = (0..50).map(|n| format!("Set-Cookie: {n}=\r\n")).collect();
    let redirect = format!("HTTP/1.1 302 A\r\n{cookies}Location: /{}/\r\n\r\n", "a".repeat(2_000));
    for (scheme, response, keys, fits) in [
        ("http", ok(&half).into_bytes(), "contains = 'a'", true),
        ("http", ok(&big).into(), "", true),
        ("http", ok(&big).into(), "contains = 'a'", false),
        ("http", with("Transfer-Encoding: chunked", chunks.as_bytes()), "contains = 'a'", false),
        ("http", with("Content-Encoding: gzip", &gzip(&big)), "contains = 'a'", false),
        ("http", with("A: b", &[0x80; 30 * KIB]), "contains = '€'", false),
        ("http", ok(&half).into(), "json = { '$' = 1 }", false),
        ("http", ok("a").into(), "matches = 'a{9000}'", false),
        ("http", with(&format!("A: {big}"), b""), "", false),
        ("http", with(&"a:\n".repeat(1_000), b""), "", false),
        ("http", redirect.into(), "redirects = 1", false),
        ("tcp", big.clone().into(), "send = 'a'\ncontains = 'b'", false),
    ] {
        let check = check(&Server::saying(response).await.url(scheme), keys);
        let outcome = check.probe.attempt(LONG, Duration::ZERO, budget).await;
        match fits {
            true => assert_eq!(outcome.status, Status::Passed),
            false => assert_unknown(&outcome, "fill the checker's memory"),
        }
    }
}

#[tokio::test]
async fn only_a_pattern_needs_the_tree_of_a_large_json_field() {
    let server = Server::saying(ok(&format!("{{\"a\": [{}0]}}", "0,".repeat(100_000)))).await;
    let with = async |operator| {
        let check = check(&server.url("http"), &format!("json = [{{ path = 'a', {operator} }}]"));
        check.probe.attempt(LONG, LONG, budget()).await
    };
    assert_eq!(with("length = 100001, not = 1, exists = true").await.status, Status::Passed);
    assert_unknown(&with("matches = '0'").await, "smaller JSON field");
}

#[tokio::test]
async fn a_search_that_outlives_its_attempt_keeps_its_body_and_its_turn_but_no_reservation() {
    let (budget, turn) = (budget(), Turn::default());
    let take = |turn, refused| Lease::take(budget, turn, refused, Instant::now());
    let lease = Arc::new(take(&turn, Some(1024 * KIB)).await.unwrap());
    lease.add(1024 * KIB).unwrap();
    let (finish, finished) = std::sync::mpsc::channel::<()>();
    let search = crate::probe::content::search(false, &lease, move |_| Ok(finished.recv()));
    assert!(search.now_or_never().is_none() && lease.end().is_none());
    drop(lease);

    let (other, third) = (Turn::default(), Turn::default());
    let _largest = take(&other, Some(1024 * KIB)).await.unwrap();
    assert!(take(&third, None).await.unwrap().add(300 * KIB).is_err());
    assert_unknown(&take(&turn, None).await.err().unwrap().into(), "took too long");
    drop(finish);
    Lease::take(budget, &turn, None, Instant::now() + LONG).await.unwrap();
}
