//! Tests each preset against a server that refuses any request that breaks the rules of its
//! service.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use axum::http::StatusCode;
use axum::response::IntoResponse as _;
use resources_core::bus::{Bus, BusConfig};
use resources_core::test_support::in_time;
use resources_model::contract::AlertState::{Cleared, Raised};
use resources_model::contract::{Alert, AlertState};
use resources_observer::notifications::Channels;
use serde_json::{Value, json};

use crate::notifications::{Running, alert};
use crate::receivers::{Call, Web};

const HOSTS: usize = 80;

/// A name that would mention everybody, format text or end a string if it were not escaped.
const ODD_DISK: &str = "disk:/srv/<!channel>@everyone*ü😀\"&";

/// What a service has understood: the text and, for an incident, its key and whether it opens.
#[derive(Debug)]
struct Understood {
    text: String,
    incident: Option<(String, bool)>,
}

type Rules = fn(&Call) -> Result<Understood, &'static str>;

fn check(is_right: bool, rule: &'static str) -> Result<(), &'static str> {
    if is_right { Ok(()) } else { Err(rule) }
}

fn header<'a>(call: &'a Call, name: &str) -> &'a str {
    call.headers.get(name).and_then(|value| value.to_str().ok()).unwrap_or_default()
}

fn json_at(call: &Call, method: &str, path: &str) -> Result<Value, &'static str> {
    check(call.method == method && call.path == path, "method and path")?;
    check(header(call, "content-type") == "application/json", "content type")?;
    serde_json::from_str(&call.text).map_err(|_| "JSON")
}

fn text(value: &Value, max: usize) -> Result<Understood, &'static str> {
    let text = value.as_str().ok_or("a text")?.to_owned();
    check((1..=max).contains(&text.encode_utf16().count()), "length")?;
    Ok(Understood { text, incident: None })
}

fn incident(key: &Value, opens: bool, understood: Understood) -> Result<Understood, &'static str> {
    Ok(Understood { incident: Some((text(key, 255)?.text, opens)), ..understood })
}

fn nothing() -> Understood {
    Understood { text: String::new(), incident: None }
}

fn time(value: &Value) -> Result<jiff::Timestamp, &'static str> {
    value.as_str().and_then(|time| time.parse().ok()).ok_or("a time of RFC 3339")
}

fn ntfy(call: &Call) -> Result<Understood, &'static str> {
    check(call.method == "POST" && call.path == "/topic", "method and path")?;
    check(header(call, "authorization") == "Bearer T0ken", "login")?;
    check(
        ["3", "4"].contains(&header(call, "priority")) && !header(call, "title").is_empty(),
        "headers",
    )?;
    check(call.text.len() < 4_096, "a longer one is an attachment")?;
    text(&json!(call.text), 4_096)
}

fn telegram(call: &Call) -> Result<Understood, &'static str> {
    let body = json_at(call, "POST", "/bot1:T0ken/sendMessage")?;
    check(body["chat_id"] == -100 && body["parse_mode"].is_null(), "chat, and plain text")?;
    text(&body["text"], 4_096)
}

fn discord(call: &Call) -> Result<Understood, &'static str> {
    let body = json_at(call, "POST", "/api/webhooks/1/T0ken")?;
    check(call.query == "wait=true", "errors are reported only with wait")?;
    check(body["allowed_mentions"]["parse"] == json!([]), "no mentions")?;
    let understood = text(&body["content"], 2_000)?;
    check(!understood.text.replace("\\*", "").contains('*'), "no formatting")?;
    Ok(understood)
}

fn slack(call: &Call) -> Result<Understood, &'static str> {
    let understood = text(&json_at(call, "POST", "/services/T0ken")?["text"], 4_000)?;
    let rest = understood.text.replace("&amp;", "").replace("&lt;", "").replace("&gt;", "");
    check(!rest.contains(['<', '>', '&']), "escapes")?;
    Ok(understood)
}

fn teams(call: &Call) -> Result<Understood, &'static str> {
    let body = json_at(call, "POST", "/workflows/T0ken")?;
    let attachment = &body["attachments"][0];
    check(body["type"] == "message" && call.text.len() <= 28_000, "a message of 28 KB")?;
    check(attachment["contentType"] == "application/vnd.microsoft.card.adaptive", "a card")?;
    check(attachment["content"]["type"] == "AdaptiveCard", "a card")?;
    let blocks = attachment["content"]["body"].as_array().ok_or("a body")?;
    let lines = blocks.iter().skip(1).filter_map(|block| block["inlines"][0]["text"].as_str());
    text(&json!(lines.collect::<Vec<_>>().join("\n")), 28_000)
}

fn matrix(call: &Call) -> Result<Understood, &'static str> {
    let path = "/_matrix/client/v3/rooms/!room:example.com/send/m.room.message/";
    let id = call.path.strip_prefix(path).filter(|id| !id.is_empty()).ok_or("a transaction")?;
    let body = json_at(call, "PUT", &format!("{path}{id}"))?;
    check(header(call, "authorization") == "Bearer T0ken", "login")?;
    check(body["msgtype"] == "m.text" && call.text.len() < 60_000, "an event of 64 KiB")?;
    text(&body["body"], 60_000)
}

fn gotify(call: &Call) -> Result<Understood, &'static str> {
    let body = json_at(call, "POST", "/gotify/message")?;
    check(header(call, "x-gotify-key") == "T0ken" && body["priority"].is_u64(), "login, priority")?;
    text(&body["message"], usize::MAX)
}

fn pushover(call: &Call) -> Result<Understood, &'static str> {
    let body = json_at(call, "POST", "/1/messages.json")?;
    check(body["token"] == "T0ken" && body["user"] == "Us3r", "login")?;
    check(body["priority"].as_u64() < Some(2), "an emergency needs more fields")?;
    text(&body["title"], 250).and(text(&body["url"], 512)).and(text(&body["message"], 1_024))
}

fn pagerduty(call: &Call) -> Result<Understood, &'static str> {
    let body = json_at(call, "POST", "/v2/enqueue")?;
    check(body["routing_key"] == "T0ken", "login")?;
    if body["event_action"] == "resolve" {
        return incident(&body["dedup_key"], false, nothing());
    }
    let payload = &body["payload"];
    check(body["event_action"] == "trigger" && payload["source"].is_string(), "action, source")?;
    check(
        ["critical", "error", "warning", "info"].iter().any(|it| payload["severity"] == *it),
        "severity",
    )?;
    time(&payload["timestamp"])?;
    incident(&body["dedup_key"], true, text(&payload["summary"], 1_024)?)
}

fn opsgenie(call: &Call) -> Result<Understood, &'static str> {
    check(header(call, "authorization") == "GenieKey T0ken", "login")?;
    if let Some(alias) =
        call.path.strip_prefix("/v2/alerts/").and_then(|it| it.strip_suffix("/close"))
    {
        check(call.query == "identifierType=alias", "an alias is no id")?;
        return json_at(call, "POST", &call.path).and(incident(&json!(alias), false, nothing()));
    }
    let body = json_at(call, "POST", "/v2/alerts")?;
    incident(
        &body["alias"],
        true,
        text(&body["description"], 15_000).and(text(&body["message"], 130))?,
    )
}

fn alertmanager(call: &Call) -> Result<Understood, &'static str> {
    let alert = &json_at(call, "POST", "/api/v2/alerts")?[0];
    let labels = alert["labels"].as_object().ok_or("labels")?;
    check(labels.contains_key("alertname") && labels.values().all(Value::is_string), "labels")?;
    let (starts, ends) = (time(&alert["startsAt"])?, time(&alert["endsAt"])?);
    check(starts <= ends, "an end after the start")?;
    let key =
        format!("{:x}", resources_core::bus::fingerprint(alert["labels"].to_string().as_bytes()));
    incident(
        &json!(key),
        ends > jiff::Timestamp::now(),
        text(&alert["annotations"]["summary"], usize::MAX)?,
    )
}

/// Each type with the path of its URL, its other keys, and the rules of its service.
const SERVICES: [(&str, &str, &str, Rules); 12] = [
    ("ntfy", "/topic", "token = 'T0ken'", ntfy),
    ("telegram", "", "token = '1:T0ken'\nchat = -100", telegram),
    ("discord", "/api/webhooks/1/T0ken", "", discord),
    ("slack", "/services/T0ken", "", slack),
    ("teams", "/workflows/T0ken", "", teams),
    ("matrix", "/", "token = 'T0ken'\nroom = '!room:example.com'", matrix),
    ("gotify", "/gotify/", "token = 'T0ken'", gotify),
    ("pushover", "", "token = 'T0ken'\nuser = 'Us3r'", pushover),
    ("pagerduty", "/v2/enqueue", "key = 'T0ken'", pagerduty),
    ("opsgenie", "", "key = 'T0ken'", opsgenie),
    ("jsm", "/v2/alerts", "key = 'GenieKey T0ken'", opsgenie),
    ("alertmanager", "", "", alertmanager),
];

fn file(web: &Web, name: &str, path: &str, keys: &str) -> String {
    format!(
        "page_url = 'https://monitor.example.com/'\n[reaction.it]\ntype = '{name}'\n\
         url = 'http://{}{path}'\n{keys}\nrate = 'off'\nheaders.CF-Access-Client-Secret = 'Pr0xy'\n\
         [[route]]\nto = ['it']\ngroup = '1s'",
        web.address
    )
}

/// The alerts of a large outage. The first has a name that alone is too long for most services.
fn outage(state: AlertState) -> impl Iterator<Item = Alert> {
    (0..HOSTS).map(move |number| {
        let host = format!("host-{number:02}");
        let resource = ODD_DISK.repeat(if number == 0 { 100 } else { 1 });
        Alert { resource: Some(resource.into()), ..alert(&host, &host, state) }
    })
}

#[tokio::test]
async fn every_service_is_notified_of_a_whole_outage_and_of_its_end_within_its_rules() {
    let each = SERVICES.map(async |(name, path, keys, rules)| {
        // The server accepts everything, so that a broken rule fails the test and no retry hides
        // it.
        let mut web = Web::start().await;
        let running = Running::start(&file(&web, name, path, keys)).await;
        let mut open = BTreeSet::new();
        for state in [Raised, Cleared] {
            for alert in outage(state) {
                running.publish(&alert).await;
            }
            let mut count = 0;
            while count < HOSTS {
                let call = web.next().await;
                let understood =
                    rules(&call).unwrap_or_else(|rule| panic!("{name}: {rule}: {call:?}"));
                count += match understood.incident {
                    Some((key, true)) => usize::from(open.insert(key)),
                    Some((key, false)) => usize::from(open.remove(&key)),
                    None => {
                        understood.text.lines().filter(|line| line.contains(" on host-")).count()
                    }
                };
            }
        }
        assert!(open.is_empty() && web.calls().is_empty(), "{name}");
        running.end().await;
    });
    futures_util::future::join_all(each).await;
}

#[tokio::test]
async fn a_test_says_what_was_sent_and_received_and_leaves_no_incident_open() {
    let bus = Bus::open(BusConfig::in_memory("test"));
    for (name, path, keys, rules) in SERVICES {
        let mut web = Web::start().await;
        let channels = Channels::parse("r.toml", &file(&web, name, path, keys)).expect(name);
        let said = channels.test("it", &bus.publisher()).await.expect(name);
        assert!(
            said.contains("answered 204") && said.contains("CPU on example-host is at 97%"),
            "{said}"
        );
        assert!(!said.contains("T0ken") && !said.contains("Us3r"), "{said}");
        let call = web.calls().pop().expect("a call");
        assert_eq!(call.header("cf-access-client-secret"), "Pr0xy");
        let last = rules(&call).expect(name);
        assert!(last.incident.is_none_or(|(_, opens)| !opens), "{name}");

        let refusal = || (StatusCode::UNAUTHORIZED, "who are you, Pr0xy?").into_response();
        let web = Web::refusing(move |_| Some(refusal())).await;
        let channels = Channels::parse("r.toml", &file(&web, name, path, keys)).expect(name);
        let said = channels.test("it", &bus.publisher()).await.expect_err(name).to_string();
        assert!(
            said.contains("401 Unauthorized: who are you, ***") && !said.contains("T0ken"),
            "{said}"
        );
    }
}

#[tokio::test]
async fn discord_is_not_called_while_it_has_no_requests_left() {
    const PAUSE: Duration = Duration::from_millis(300);
    let (called, mut calls) = tokio::sync::mpsc::channel(2);
    let web = Web::refusing(move |_| {
        called.try_send(Instant::now()).ok();
        let seconds = PAUSE.as_secs_f64().to_string();
        let limit = [("x-ratelimit-remaining", "0"), ("x-ratelimit-reset-after", &seconds)];
        Some((limit, "{}").into_response())
    })
    .await;
    let running = Running::start(&file(&web, "discord", "/hook", "per_alert = true")).await;
    for id in ["a", "b"] {
        running.publish(&alert(id, id, Raised)).await;
    }
    let first = in_time("a call", calls.recv()).await.expect("the server runs");
    let second = in_time("another call", calls.recv()).await.expect("the server runs");
    assert!(second - first >= PAUSE);
    running.end().await;
}
