//! Entry points for the fuzz targets. They may change at any time. Each function panics if a
//! property does not hold.

use std::time::Duration;

use futures_util::FutureExt as _;
use hickory_proto::op::{Message, ResponseCode};
use hyper::header::{HeaderValue, SET_COOKIE};
use hyper::{HeaderMap, Method};
use resources_model::checks::host_of_target;
use resources_service::reload::Format as _;
use url::Url;

use crate::probe::budget::Lease;
use crate::probe::content::Content;
use crate::probe::expectation::Pattern;
use crate::probe::http1::{Body, Head};
use crate::probe::json::{Condition, Field, document};
use crate::probe::tls::certificate::Fields;
use crate::probe::tls::survey;
use crate::probe::trace::Trace;
use crate::protocol::dns::{self, Dns, Reply};
use crate::protocol::domain::rdap;
use crate::protocol::domain::record::Record;
use crate::protocol::http::body::unpack;
use crate::protocol::http::charset::to_utf8;
use crate::protocol::http::cookies::Cookies;
use crate::protocol::mysql::Mysql;
use crate::protocol::ping::sequence_of_reply;
use crate::protocol::postgres::Postgres;
use crate::protocol::redis::Redis;
use crate::{Check, ChecksFile};

/// Parses `text` as a checks file, and as a URL.
pub fn file(text: &str) {
    // Skip a text that names files, because such a file could be a device that never ends.
    if !ChecksFile.named_files(text).is_empty() {
        return;
    }
    let checks = ChecksFile.parse("checks.toml", text).unwrap_or_default();
    for check in checks.enabled.into_iter().chain(Check::from_url(text)) {
        assert!((1..=64).contains(&check.name.len()) && !check.describe().is_empty());
        assert!(!check.target.contains(['@', '?', '#', ' ']), "{}", check.target);
        assert_eq!(host_of_target(&check.target), check.probe.route.host.to_string());
        assert_eq!(Check::from_url(&check.target).map(|again| again.target), Ok(check.target));
    }
}

/// Parses `bytes` as each kind of response.
pub fn any_response(bytes: &[u8]) {
    let content = Content {
        contains: [].into(),
        lacks: ["error".into()].into(),
        matches: Pattern::new(r"\w|\W").into_iter().collect(),
        fields: Field::new("a[0].b", Condition::OneOf([true.into()].into())).into_iter().collect(),
        max_bytes: 64,
    };
    let lease = &Lease::detached();
    let of_part = content.mismatch(bytes, true, lease);
    assert_ne!(of_part, Ok(None), "a part of a body cannot prove `lacks`");
    content.mismatch(bytes, false, lease).ok();
    for is_gzip in [false, true] {
        let unpacked = unpack(bytes, is_gzip, false, 64, lease).ok().flatten();
        assert!(unpacked.is_none_or(|(body, _)| body.len() <= 64));
    }
    for content_type in [b"text/html", bytes] {
        let text = to_utf8(bytes.to_vec(), content_type, false, lease).unwrap_or_default();
        assert!(str::from_utf8(&text).is_ok());
    }
    let name = "a.shop.test".try_into().expect("the name is valid");
    let is_for_name = Fields::parse(bytes).is_some_and(|it| it.is_for(&name));
    assert!(!is_for_name || bytes.to_ascii_lowercase().windows(9).any(|it| it == b"shop.test"));
    assert!(
        Fields::parse(bytes).and_then(|it| it.end_point_hash()).is_none_or(|it| it.len() >= 32)
    );
    survey::choice(&mut { bytes }).now_or_never().expect("a slice never blocks");
    response(bytes, lease).now_or_never().expect("a slice never blocks");
    for is_v6 in [false, true] {
        assert!(sequence_of_reply(bytes, is_v6, &[7; 16]).is_none() || bytes.ends_with(&[7; 16]));
    }
    json(bytes, lease);
    cookies(bytes);
    records(bytes);
    if let Some(ms) = Record::parse(bytes).and_then(|it| it.registry_ms) {
        let time = humantime::format_rfc3339(std::time::UNIX_EPOCH + Duration::from_millis(ms));
        assert_eq!(time.to_string().len(), 20);
    }
    let url =
        serde_json::from_slice::<rdap::ServerList>(bytes).ok().and_then(|it| it.url_for("a.test"));
    assert!(url.is_none_or(|url| url.has_host()));
}

/// Plays `bytes` as all that each kind of database sends.
pub fn database_response(bytes: &[u8]) {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_time().build();
    let sessions = async {
        for scheme in ["postgres", "mysql", "redis"] {
            let probe = Check::from_url(&format!("{scheme}://u:hunter2@h")).expect("a URL").probe;
            let trace = &mut Trace::new(Duration::from_secs(60), Lease::detached().into());
            let server = &mut tokio::io::join(bytes, Vec::new());
            let result = if let Some(postgres) = probe.client_as::<Postgres>() {
                postgres.session(server, None, true, trace).await
            } else if let Some(mysql) = probe.client_as::<Mysql>() {
                let Ok(handshake) = mysql.read_greeting(server, trace).await else { continue };
                mysql.session(server, handshake, None, trace).await
            } else {
                probe
                    .client_as::<Redis>()
                    .expect("Redis is left")
                    .session(server, true, trace)
                    .await
            };
            let cause = result.err().map(|it| it.to_string()).unwrap_or_default();
            assert!(cause.len() < 200 && cause.is_ascii() && !cause.contains("hunter2"), "{cause}");
        }
    };
    runtime.expect("a runtime starts").block_on(sessions);
}

async fn response(mut bytes: &[u8], lease: &Lease) {
    let Ok(head) = Head::read(&mut bytes, lease).await else { return };
    let (rest, mut body) = (bytes.len(), Body { limit: 64, kept: Some(Vec::new()), count: 0 });
    head.read_body(&Method::GET, &mut bytes, &mut body, lease).await.ok();
    assert!((101..=999).contains(&head.status) && body.count <= rest);
    assert_eq!(body.kept.map(|it| it.len()), Some(body.count.min(64)));
}

/// Asserts that a condition and its opposite never both hold, and that the cause of a mismatch
/// stays short, however large the body is.
fn json(bytes: &[u8], lease: &Lease) {
    let Some(json) = str::from_utf8(bytes).ok().filter(|it| document::validate(it).is_ok()) else {
        return;
    };
    for path in ["$", "a", "[0]", "[a=1]"] {
        let holds = |condition| {
            let field = Field::new(path, condition).expect("the path is valid");
            let mismatch = field.mismatch(json.trim(), lease).expect("only `matches` can fail");
            assert!(mismatch.as_ref().is_none_or(|it| it.cause.len() <= 70), "{mismatch:?}");
            mismatch.is_none()
        };
        let (one, length) = (|| [1.into()].into(), |it| Condition::Length(Box::new(it)));
        let exists = holds(Condition::Exists(true));
        assert_ne!(exists, holds(Condition::Exists(false)));
        let (is_one, is_other) = (holds(Condition::OneOf(one())), holds(Condition::NoneOf(one())));
        assert!(!(is_one && is_other) && (exists || !(is_one || is_other)));
        assert!(!holds(Condition::Above(1.into())) || !holds(Condition::AtMost(1.into())));
        assert!(!holds(length(Condition::Below(0.into()))));
    }
}

fn cookies(bytes: &[u8]) {
    let lines = bytes.split(|byte| *byte == b'\n').flat_map(HeaderValue::from_bytes);
    let headers: HeaderMap = lines.take(100).map(|line| (SET_COOKIE, line)).collect();
    let url = |text| Url::parse(text).expect("the URL is valid");
    let (own, mut cookies) = (url("https://a.shop.test/x/y"), Cookies::default());
    cookies.store(&own, &headers);
    cookies.header(&own, None);
    assert_eq!(cookies.header(&url("https://other.test/x/y"), None), None);
}

fn records(bytes: &[u8]) {
    let question = Message::from_vec(bytes).unwrap_or_else(|_| Message::query());
    let Some(Reply::Whole(reply)) = dns::read_reply(bytes, &question) else { return };
    for (_, record_type) in dns::TYPES {
        let (name, code) = (hickory_proto::rr::Name::root(), ResponseCode::NoError);
        let records =
            Dns { name, record_type, code, answers: None, includes: [].into(), matches: [].into() }
                .records(&reply);
        assert!(records.len() <= reply.answers.len());
    }
}
