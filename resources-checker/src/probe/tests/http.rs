use std::io::Write as _;

use futures_util::future::join_all;

use super::*;
use crate::protocol::http::Http;

pub(super) fn gzip(text: &str) -> Vec<u8> {
    let mut encoder = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    encoder.write_all(text.as_bytes()).unwrap();
    encoder.finish().unwrap()
}

/// An empty cause means that the check passes.
async fn assert_cause(response: impl Into<Vec<u8>>, keys: &str, cause: &str) {
    let outcome = attempt(&Server::saying(response).await.url("http"), keys).await;
    let status = if cause.is_empty() { Status::Passed } else { failed(cause) };
    assert_eq!(outcome.status, status, "{keys}");
}

#[tokio::test]
async fn a_request_has_the_method_headers_credentials_and_body_and_each_phase_is_timed() {
    let server = Server::saying(ok("fine")).await;
    let port = server.address.port();
    let keys = "address = '127.0.0.1'\nmethod = 'PUT'\nheaders = { x-key = 'k' }\nbody = \"b\\n\"";
    let outcome = attempt(&format!("http://ada:p%40ss@shop.test:{port}/a b?c#d"), keys).await;
    assert_eq!(outcome.status, Status::Passed);
    let request = server.requests().remove(0);
    assert!(request.starts_with("PUT /a%20b?c HTTP/1.1\r\n") && request.ends_with("\r\n\r\nb\n"));
    for line in
        [&format!("Host: shop.test:{port}"), "X-Key: k", "Authorization: Basic YWRhOnBAc3M="]
    {
        assert!(request.contains(&format!("\r\n{line}\r\n")), "{request}");
    }
    let phases = outcome.phases;
    assert_eq!((phases.lookup, phases.tls), (None, None));
    let sum = phases.connect.unwrap() + phases.response.unwrap() + phases.transfer.unwrap();
    assert_eq!(outcome.duration, Some(sum));
}

#[tokio::test]
async fn a_broken_response_has_its_own_cause() {
    let unavailable = "HTTP/1.1 503 Hidden\r\n\r\n";
    let huge = format!("HTTP/1.1 200 OK\r\nA: {}…", "a".repeat(400_000));
    for (response, keys, cause) in [
        (unavailable, "", "status 503, expected 200-299"),
        (unavailable, "status = [200, '500-503']", ""),
        ("HTTP/1.1 302 Found\r\n\r\n", "", "status 302, expected 200-299"),
        ("HTTP/1.1 103 Hints\r\n\r\nHTTP/1.1 204 Fine\r\n\r\n…", "", ""),
        ("HTTP/1.0 200 OK\nOdd : a\nodder\n\nbody", "contains = 'body'", ""),
        ("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n…", "method = 'HEAD'", ""),
        ("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nshort", "", "body incomplete"),
        ("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n", "", "body incomplete"),
        (
            "HTTP/1.1 200 OK\r\nContent-Length: 1, 2\r\n\r\nab",
            "",
            "the response has conflicting Content-Length headers",
        ),
        ("SSH-2.0-OpenSSH\r\n", "", "the response is not HTTP/1"),
        ("", "", "connection closed without a response"),
        (&huge, "", "headers too large"),
        (&format!("HTTP/1.1 200 OK\n{}\n", "server:\n".repeat(38_000)), "", ""),
        (&redirect(302, "/"), "", "too many redirects"),
        (&redirect(302, "/"), "redirects = 0", "status 302, expected 200-299"),
        (&redirect(302, "/"), "status = 302", ""),
        (&redirect(302, "file:///a"), "", "redirect to an invalid URL"),
    ] {
        assert_cause(response, keys, cause).await;
    }
}

#[tokio::test]
async fn a_body_that_ends_with_a_reset_is_incomplete() {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    let crash = async {
        let (mut stream, _) = listener.accept().await.unwrap();
        stream.read_u8().await.unwrap();
        stream.write_all(b"HTTP/1.1 200 OK\r\n\r\nan err").await.unwrap();
        socket2::SockRef::from(&stream).set_linger(Some(std::time::Duration::ZERO)).unwrap();
    };
    let outcome = tokio::join!(crash, attempt(&url, "lacks = 'error'")).1;
    assert_eq!(outcome.status, failed("body incomplete"));
}

#[tokio::test]
async fn twenty_redirects_are_followed_unless_the_check_says_otherwise() {
    let server = Server::start(None, |request| {
        match request.split(['/', ' ']).nth(2).unwrap().parse::<u8>().unwrap() {
            0 => ok(""),
            left => redirect(302, &format!("/{}", left - 1)),
        }
    })
    .await;
    for (length, keys, passes) in [(20, "", true), (21, "", false), (11, "redirects = 10", false)] {
        let status = attempt(&format!("{}/{length}", server.url("http")), keys).await.status;
        assert_eq!(status, if passes { Status::Passed } else { failed("too many redirects") });
    }
}

#[tokio::test]
async fn a_server_that_speaks_first_is_not_http() {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    let greet = async {
        let (mut stream, _) = listener.accept().await.unwrap();
        stream.write_all(b"220 mail ESMTP\r\n").await.unwrap();
        stream
    };
    let (_open, outcome) = tokio::join!(greet, attempt(&url, ""));
    assert_eq!(outcome.status, failed("the response is not HTTP/1"));
}

#[tokio::test]
async fn one_deadline_ends_each_phase() {
    let cases = [
        ("https", "…", "timed out in the TLS handshake"),
        ("http", "HTTP/1.1 200 OK\r\n…", "timed out waiting for the response"),
        (
            "http",
            "HTTP/1.1 200 OK\r\nContent-Length: 99\r\n\r\nbody…",
            "timed out reading the body",
        ),
    ];
    join_all(cases.map(|(scheme, response, cause)| async move {
        let outcome = attempt(&Server::saying(response).await.url(scheme), SHORT).await;
        assert_eq!((outcome.status, outcome.duration), (failed(cause), None));
        assert!(outcome.phases.connect.is_some());
        assert_eq!(outcome.phases.response.is_some(), response.contains("body"));
    }))
    .await;
}

#[tokio::test]
async fn texts_and_fields_of_the_body_are_evaluated() {
    let json =
        ok(r#"{"a": {"items": [{"n": 1.0}], "b.c": null}, "up": true, "id": 9007199254740993}"#);
    for (keys, cause) in [
        ("contains = ['items', 'up']\nlacks = 'down'\nmatches = '(?i)TRUE'", ""),
        ("contains = ['items', 'Up']", "status 200, but the text \"Up\" is missing"),
        ("matches = '^up'", "status 200, but a match of \"^up\" is missing"),
        ("lacks = ['down', 'null']", "status 200, but the forbidden text \"null\" was found"),
        (r#"json = { '$.a.items[0].n' = 1, up = true, 'a["b.c"]' = 'null' }"#, ""),
        ("json = { up = false }", "status 200, but JSON field up differs, expected false"),
        (
            "json = { id = 9007199254740992 }",
            "status 200, but JSON field id differs, expected 9007199254740992",
        ),
        (
            "json = { 'a.items[1].n' = 1 }",
            "status 200, but JSON field a.items[1].n missing, expected 1",
        ),
    ] {
        assert_cause(&*json, keys, cause).await;
    }
    assert_cause(ok("<html>"), "json = { up = true }", "status 200, but the body is not JSON")
        .await;
    assert_cause(ok("\u{feff}[1]"), "json = { '[0]' = 1 }", "").await;
}

#[tokio::test]
async fn no_more_than_the_limit_is_read_of_a_body() {
    let endless = format!("HTTP/1.1 200 OK\r\n\r\nearly{}late…", " ".repeat(20_000));
    for (keys, cause) in [
        ("", ""),
        ("contains = 'early'", ""),
        ("contains = 'late'", "status 200, but the text \"late\" is missing in the first 16.0 KiB"),
        ("lacks = 'late'", "status 200, but the body is larger than 16.0 KiB"),
        ("json = { a = 1 }", "status 200, but the body is larger than 16.0 KiB"),
    ] {
        assert_cause(&*endless, &format!("max_body = '16KiB'\n{keys}"), cause).await;
    }
    assert_cause(ok("1234"), "max_body = 4\nlacks = '5'", "").await;
}

#[tokio::test]
async fn a_stream_passes_with_its_first_bytes_and_another_endless_body_names_the_remedy() {
    let endless =
        |media_type| format!("HTTP/1.0 200 OK\r\nContent-Type: {media_type}\r\n\r\nsound…");
    assert_cause(&*endless("Audio/MPEG"), "", "").await;
    let remedy = "timed out reading the body; if it has no end, lower `max_body`";
    assert_cause(&*endless("text/plain"), "timeout = '300ms'", remedy).await;
}

#[tokio::test]
async fn a_compressed_body_cannot_hide_a_forbidden_text() {
    let response = |encoding: &str, text: &str| {
        let head = format!("HTTP/1.1 200 OK\r\nContent-Encoding: {encoding}\r\n\r\n");
        [head.into_bytes(), gzip(text)].concat()
    };
    let long = "error ".repeat(9000);
    assert_cause(
        response("gzip", &long),
        "lacks = 'error error'",
        "status 200, but the forbidden text \"error error\" was found",
    )
    .await;
    assert_cause(
        response("gzip", &long),
        "lacks = 'x'\nmax_body = '2KiB'",
        "status 200, but the body is larger than 2.0 KiB",
    )
    .await;
    let mut deflated = b"HTTP/1.1 200 OK\r\nContent-Encoding: deflate\r\n\r\n".to_vec();
    deflated.extend(&gzip(&long)[10..30]);
    assert_cause(deflated, "lacks = 'x'", "body is not valid deflate").await;
    let outcome =
        attempt(&Server::saying(response("br", "")).await.url("http"), "lacks = 'x'").await;
    assert!(matches!(outcome.status, Status::Unknown(_)), "{outcome:?}");
}

#[tokio::test]
async fn a_body_is_searched_in_its_charset() {
    let cases: [(&str, &[u8], &str); 10] = [
        ("text/html; charset=ISO-8859-1", b"St\xf6rung", "Störung"),
        ("text/html; charset=ISO-8859-1", "Störung".as_bytes(), "Störung"),
        ("text/plain;Charset=\"GBK\"", b"\xd3\xaa\xd2\xb5", "营业"),
        ("text/plain; charset=utf-8", b"\xff\xfeo\0k\0", "ok"),
        ("text/plain; charset=utf-16be", b"\0o\0k", "ok"),
        ("text/html", b"<!-- <meta charset=gbk> --><META charset='koi8-r'>\xc4\xc1", "да"),
        ("text/html", b"<meta content=\"text/html; charset=shift_jis\">\x82\xa0", "あ"),
        ("text/html", "<meta charset=utf-16>ö".as_bytes(), "ö"),
        ("text/xml", b"<?xml version='1.0' encoding='ISO-8859-2'?>\xb3", "ł"),
        ("text/plain", b"\xf6 \xc3\xa4", "ö ä"),
    ];
    for (content_type, body, text) in cases {
        let response =
            [format!("HTTP/1.1 200 OK\r\nContent-Type: {content_type}\r\n\r\n").as_bytes(), body]
                .concat();
        assert_cause(&*response, &format!("contains = '{text}'"), "").await;
        assert_cause(
            response,
            &format!("lacks = '{text}'"),
            &format!("status 200, but the forbidden text \"{text}\" was found"),
        )
        .await;
    }
}

#[tokio::test]
async fn a_server_may_respond_before_it_has_read_the_request() {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    let mut check = check(&url, "method = 'POST'\ncontains = 'fine'");
    let client = &mut *Arc::get_mut(&mut check.probe).unwrap().client;
    let http: &mut Http = <dyn std::any::Any>::downcast_mut(client).unwrap();
    http.body = vec![0; 32 << 20].into();
    for closes in [false, true] {
        let respond = async {
            let (mut stream, _) = listener.accept().await.unwrap();
            stream.write_all(ok("fine").as_bytes()).await.unwrap();
            (!closes).then_some(stream)
        };
        assert_eq!(tokio::join!(respond, check.attempt()).1.status, Status::Passed);
    }
}

#[tokio::test]
async fn cookies_come_back_within_one_attempt_and_not_in_the_next() {
    let server = Server::start(None, |request| match request.contains("Cookie: own=1; id=7\r\n") {
        true => ok(""),
        false => "HTTP/1.1 302 Found\r\nLocation: /\r\nSet-Cookie: id=7; HttpOnly\r\n\
                  Set-Cookie: a=1; Secure\r\nSet-Cookie: b=1; Path=/b\r\nSet-Cookie: c=; Max-Age=0\r\n\
                  Set-Cookie: d=1; Domain=other.test\r\n\r\n"
            .to_owned(),
    })
    .await;
    let check = check(&server.url("http"), "headers = { Cookie = 'own=1' }");
    for requests in [2, 4] {
        assert_eq!(check.attempt().await.status, Status::Passed);
        assert_eq!(server.requests().len(), requests);
    }
}

#[tokio::test]
async fn another_origin_gets_no_secret_and_no_outcome_has_one() {
    let other = Server::saying(ok("hidden")).await;
    for host in ["127.0.0.1", "localhost"] {
        let to = format!("http://{host}:{}/next?hidden", other.address.port());
        let first = Server::saying(redirect(302, &to)).await;
        let keys = "method = 'POST'\nbody = 'hidden'\nheaders = { Key = 'hidden', User-Agent = 'Own' }\ncontains = 'x'";
        let check = check(&format!("http://u:hidden@{}/hidden", first.address), keys);
        let outcome = check.attempt().await;
        assert_eq!(outcome.status, failed("status 200, but the text \"x\" is missing"));
        assert!(!format!("{outcome:?}{check:?}").contains("hidden"), "{outcome:?}");
        let request = other.requests().pop().unwrap();
        let rest = request.strip_prefix("GET /next?hidden HTTP/1.1").unwrap();
        assert!(!rest.contains("hidden") && !rest.contains("Authorization"), "{request}");
        assert!(rest.contains("User-Agent: Own\r\n"), "{request}");
    }
    let first = Server::saying(redirect(307, &other.url("http"))).await;
    let outcome = attempt(&first.url("http"), "method = 'POST'\nbody = 'hidden'").await;
    assert!(matches!(outcome.status, Status::Unknown(it) if it.as_str().contains("send the body")));
    assert_eq!(other.requests().len(), 2);
}

#[tokio::test]
async fn the_same_origin_gets_the_request_again_at_the_fixed_address() {
    let response =
        |request: &str| if request.contains("/new") { ok("") } else { redirect(308, "new") };
    let server = Server::start(None, response).await;
    let keys = "address = '127.0.0.1'\nmethod = 'POST'\nbody = 'b'\nheaders = { Key = 'k' }";
    let outcome = attempt(&format!("http://shop.test:{}/old", server.address.port()), keys).await;
    assert_eq!(outcome.status, Status::Passed);
    let requests = server.requests();
    assert_eq!(requests[1], requests[0].replace("/old", "/new"));
}

#[tokio::test]
async fn the_fixed_address_is_not_used_for_another_host() {
    let other = Server::saying(ok("")).await;
    let to = format!("http://localhost:{}", other.address.port());
    let first = Server::saying(redirect(301, &to)).await;
    let url = format!("http://shop.test:{}", first.address.port());
    let outcome = attempt(&url, "address = '127.0.0.1'").await;
    assert!(outcome.status == Status::Passed && outcome.phases.lookup.is_some(), "{outcome:?}");
}
