//! Tests each parser and matcher with a hundred times its limit.

use hickory_proto::op::Message;

use super::http::gzip;
use super::*;
use crate::probe::tls::certificate::Fields;
use crate::protocol::dns::{Reply, read_reply};

const PATIENT: &str = "timeout = '2m'";

fn parse(keys: &str) -> Result<Vec<Check>, String> {
    let text = format!("[check.a]\nurl = 'http://127.0.0.1'\n{keys}");
    ChecksFile
        .parse("checks.toml", &text)
        .map(|it| it.enabled)
        .map_err(|failure| failure.to_string())
}

#[test]
fn a_setting_that_is_too_deep_or_too_long_is_rejected() {
    let nested =
        |open: &str, close: &str| format!("{}1{}", open.repeat(5_000), close.repeat(5_000));
    for (keys, words) in [
        (format!("matches = '{}'", nested("(", ")")), "too much nesting"),
        (format!("matches = 'a{}'", "{2}".repeat(5_000)), "too much nesting"),
        (format!("json = {{ '{}' = 1 }}", "a.".repeat(10_000)), "at most 200 bytes"),
        ("json = { a = [[1]] }".to_owned(), "compare with text"),
        (format!("json = {{ a = {} }}", nested("[", "]")), "line 3"),
        (format!("json = {}", nested("{ a = ", " }")), "line 3"),
        (format!("{} = 1", "a".repeat(100_000)), "unknown key"),
    ] {
        let error = parse(&keys).expect_err(words);
        assert!(error.contains(words), "{words}: {error:.200}");
    }
}

#[tokio::test]
async fn a_check_with_too_large_a_pattern_or_too_many_headers_is_unknown_in_a_valid_file() {
    let url = Server::saying(ok("\"a\"")).await.url("http");
    let headers: String = (0..100_000).map(|n| format!("h{n} = 'a'\n")).collect();
    for (keys, words) in [
        (format!("matches = '{}'", "(".repeat(1_638_400)), "is too large"),
        ("matches = '(?:a{2000}){2000}'".to_owned(), "is too large"),
        (format!("matches = '{}a{{20000}}'", "()".repeat(1_300)), "is too large"),
        ("json = [{ path = '$', matches = 'a{3500000}' }]".to_owned(), "is too large"),
        (format!("[check.test.headers]\n{headers}"), "more than 1000 `headers`"),
    ] {
        let status = attempt(&url, &format!("{PATIENT}\n{keys}")).await.status;
        assert!(matches!(&status, Status::Unknown(it) if it.as_str().contains(words)), "{status}");
    }
    // An import from Gatus can have this pattern.
    let status = attempt(&url, &format!("{PATIENT}\nmatches = '(?s)^.{{20001}}'")).await.status;
    assert_eq!(status, failed("status 200, but a match of \"(?s)^.{20001}\" is missing"));
}

#[tokio::test]
async fn a_response_that_is_too_deep_or_too_long_fails_its_check() {
    let with = |head: &str, body: &[u8]| {
        [format!("HTTP/1.1 200 OK\r\n{head}\r\n\r\n").as_bytes(), body].concat()
    };
    let deep = format!("{}{}", "[".repeat(12_800), "]".repeat(12_800));
    let bomb = gzip(&" ".repeat(1 << 20)).repeat(100);
    for (response, cause) in [
        (with("A: b", deep.as_bytes()), "status 200, but the body is not JSON"),
        (with("Content-Encoding: gzip", &bomb), "status 200, but the body is larger than 1.0 MiB"),
        (with(&format!("A: {}", "a".repeat(30_720_000)), b""), "headers too large"),
        (with("Transfer-Encoding: chunked", &vec![b'0'; 1_638_400]), "body incomplete"),
        (redirect(302, &"a".repeat(100_000)).into(), "redirect to an invalid URL"),
    ] {
        let url = Server::saying(response).await.url("http");
        let outcome = attempt(&url, &format!("{PATIENT}\njson = {{ a = 1 }}")).await;
        assert_eq!(outcome.status, failed(cause));
    }
    let layers = format!("Content-Encoding: {}", "gzip,".repeat(300));
    let url = Server::saying(with(&layers, &bomb)).await.url("http");
    assert_ne!(attempt(&url, &format!("{PATIENT}\nlacks = 'a'")).await.status, Status::Passed);
}

#[test]
fn a_deep_certificate_is_not_parsed() {
    let levels = (0..100_000_u32).rev();
    let der: Vec<_> =
        levels.flat_map(|rest| [&[0x30, 0x83], &(rest * 5).to_be_bytes()[1..]].concat()).collect();
    assert!(Fields::parse(&der).is_none());
}

#[test]
fn a_dns_name_that_is_too_long_or_a_loop_is_invalid() {
    let question = Message::query();
    let header = [&question.metadata.id.to_be_bytes()[..], &[0x80, 0, 0, 1], &[0; 6]].concat();
    for name in [b"\x01a".repeat(12_750), vec![0xc0, 12]] {
        let reply = [&header[..], &name, &[0, 0, 1, 0, 1]].concat();
        assert!(matches!(read_reply(&reply, &question), Some(Reply::Invalid)));
    }
}
