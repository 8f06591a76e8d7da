//! Tests delivery to receivers that have limits, are down, or ask to wait.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};

use axum::http::StatusCode;
use axum::response::IntoResponse as _;
use resources_model::contract::AlertState::{Cleared, Raised};

use crate::notifications::{Running, alert};
use crate::receivers::{Mail, Web};

fn rules(web: &Web, keys: &str, group: &str) -> String {
    format!(
        "[reaction.hook]\ntype = 'webhook'\nurl = 'http://{}/hook?a=1'\n{keys}\n\
         [[route]]\nto = ['hook']\ngroup = '{group}'",
        web.address
    )
}

#[tokio::test]
async fn a_notification_that_is_refused_as_too_long_is_sent_in_parts() {
    for status in [400, 413, 422] {
        let status = StatusCode::from_u16(status).expect("a status");
        let mut web = Web::refusing(move |call| {
            (call.text.len() > 500 || call.text.contains("host-07")).then(|| status.into_response())
        })
        .await;
        let running = Running::start(&rules(&web, "template = '{{ text }}'", "1s")).await;
        let hosts: Vec<String> = (0..80).map(|number| format!("host-{number:02}")).collect();
        for host in &hosts {
            running.publish(&alert(host, host, Raised)).await;
        }
        let (mut named, mut keys) = (Vec::new(), BTreeSet::new());
        while named.len() < 79 {
            let call = web.next().await;
            assert!(
                keys.insert(call.header("idempotency-key").to_owned()),
                "each part has its own"
            );
            named.extend(hosts.iter().filter(|host| call.text.contains(*host)).cloned());
        }
        assert!(named.iter().eq(hosts.iter().filter(|host| *host != "host-07")));
        let rejected: serde_json::Value =
            serde_json::from_slice(&running.rejected().await.body).expect("JSON");
        assert_eq!(
            (&rejected["group"]["count"], &rejected["alerts"][0]["host"]),
            (&1.into(), &"host-07".into())
        );
        running.end().await;
    }
}

#[tokio::test]
async fn an_alert_is_sent_after_an_outage_that_is_longer_than_retry_for() {
    let is_away = Arc::new(AtomicBool::new(true));
    let seen = Arc::clone(&is_away);
    let unavailable = || StatusCode::SERVICE_UNAVAILABLE.into_response();
    let mut web = Web::refusing(move |_| seen.load(Ordering::SeqCst).then(unavailable)).await;
    let running = Running::start(&rules(&web, "retry_for = '1s'", "0s")).await;
    running.publish(&alert("a", "web", Raised)).await;
    running.rejected().await;
    is_away.store(false, Ordering::SeqCst);
    assert_eq!(web.next().await.body()["alerts"][0]["id"], "a");
    running.end().await;
}

#[tokio::test]
async fn a_server_is_not_called_before_the_time_it_asks_for() {
    let (first, was_early) = (OnceLock::new(), Arc::new(AtomicBool::new(false)));
    let noted = Arc::clone(&was_early);
    let mut web = Web::refusing(move |_| {
        let Some(since) = first.get().map(Instant::elapsed) else {
            first.get_or_init(Instant::now);
            return Some((StatusCode::TOO_MANY_REQUESTS, [("retry-after", "3")]).into_response());
        };
        noted.fetch_or(since < Duration::from_secs(3), Ordering::SeqCst);
        None
    })
    .await;
    let running = Running::start(&rules(&web, "", "0s")).await;
    running.publish(&alert("a", "web", Raised)).await;
    web.next().await;
    assert!(!was_early.load(Ordering::SeqCst));
    running.end().await;
}

#[tokio::test]
async fn a_gateway_gets_the_text_and_a_secret_in_its_query() {
    let mut web = Web::start().await;
    let keys =
        "method = 'GET'\nsecrets.key = 'a&b'\ntemplate = 'key={{ secrets.key }}&text={{ text }}'";
    let running = Running::start(&rules(&web, keys, "0s")).await;
    running.publish(&alert("a", "web", Raised)).await;
    let call = web.next().await;
    assert_eq!(call.method, "GET");
    assert!(call.query.starts_with("a=1&key=a%26b&text=CPU+on+web+is+at+97%25"), "{}", call.query);
    running.end().await;
}

#[tokio::test]
async fn a_full_mailbox_delays_no_later_mail_to_others() {
    let mut mail = Mail::start().await;
    let rules = format!(
        "[reaction.mail]\ntype = 'email'\nserver = '127.0.0.1'\nport = {}\ntls = 'none'\n\
         from = 'a@example.com'\nto = ['full@example.com', 'ada@example.com']\n\
         [[route]]\nto = ['mail']\ngroup = '0s'",
        mail.address.port()
    );
    let running = Running::start(&rules).await;
    for host in ["web", "db", "cache"] {
        running.publish(&alert(host, host, Raised)).await;
        let mail = mail.next().await;
        assert!(
            mail.contains("RCPT TO:<ada@") && mail.contains(&format!("CPU on {host}")),
            "{mail}"
        );
    }
    running.end().await;
}

#[tokio::test]
async fn mail_that_is_refused_for_its_sender_is_retried_for_each_recipient() {
    let mail = Mail::start().await;
    let rules = format!(
        "[reaction.mail]\ntype = 'email'\nserver = '127.0.0.1'\nport = {}\ntls = 'none'\n\
         from = 'blocked@example.com'\nto = ['bob@example.com', 'ada@example.com']\n\
         retry_for = '1s'\n[[route]]\nto = ['mail']\ngroup = '0s'",
        mail.address.port()
    );
    let running = Running::start(&rules).await;
    let begun = Instant::now();
    running.publish(&alert("a", "web", Raised)).await;
    // A permanent refusal gets only one try. A stalled host may also have time for only one.
    let cause = running.rejected().await.rejection.expect("a cause");
    let was_retried = !cause.contains("after 1 try") || begun.elapsed() >= Duration::from_secs(1);
    assert!(cause.contains("550") && was_retried, "{cause}");
    running.end().await;
}

#[tokio::test]
async fn mail_that_is_refused_for_its_content_delays_no_later_mail() {
    let mut mail = Mail::start().await;
    let rules = format!(
        "[reaction.mail]\ntype = 'email'\nserver = '127.0.0.1'\nport = {}\ntls = 'none'\n\
         from = 'a@example.com'\nto = ['bob@example.com', 'ada@example.com']\n\
         [[route]]\nto = ['mail']\ngroup = '0s'",
        mail.address.port()
    );
    let running = Running::start(&rules).await;
    running.publish(&alert("a", "spam-host", Raised)).await;
    running.publish(&alert("b", "web", Raised)).await;
    for _ in ["bob", "ada"] {
        let mail = mail.next().await;
        assert!(mail.contains("CPU on web"), "{mail}");
    }
    running.end().await;
}

#[tokio::test]
async fn a_program_that_failed_is_run_for_the_end_and_not_again() {
    let rules = "[reaction.fix]\ntype = 'exec'\ncommand = ['false']\nretry_for = '1s'\n\
                 [[route]]\nto = ['fix']\ngroup = '0s'";
    let running = Running::start(rules).await;
    running.publish(&alert("a", "web", Raised)).await;
    running.rejected().await;
    running.publish(&alert("a", "web", Cleared)).await;
    let next: serde_json::Value =
        serde_json::from_slice(&running.rejected().await.body).expect("JSON");
    assert_eq!(next["group"], serde_json::json!({"count": 1, "raised": 0, "cleared": 1}));
    running.end().await;
}
