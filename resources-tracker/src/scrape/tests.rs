use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::TcpListener;

use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::*;

/// Starts a server that sends one of `responses` on each connection, and returns its port.
fn serve(responses: Vec<String>) -> u16 {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let port = listener.local_addr().unwrap().port();
    std::thread::spawn(move || {
        for response in responses {
            let (mut stream, _) = listener.accept().unwrap();
            BufReader::new(&stream).lines().map_while(Result::ok).find(String::is_empty);
            stream.write_all(response.as_bytes()).ok();
        }
    });
    port
}

fn ok(body: &str) -> String {
    format!("HTTP/1.1 200 OK\r\nContent-Length: {}\r\n\r\n{body}", body.len())
}

/// The exporter's list and its item in the list `exporter`, for each response.
fn scrapes(wanted: &str, responses: Vec<String>) -> Vec<(List, Item)> {
    let count = responses.len();
    let setting = format!("node {}/metrics?key=secret {wanted}", serve(responses));
    let mut sources = sources(&[Exporter::parse(&setting).unwrap()], Duration::from_secs(15));
    let scrape = |_| (sources[0].read().remove(0), sources[1].read().remove(0).items.remove(0));
    let scrapes: Vec<_> = (0..count).map(scrape).collect();
    assert!(!format!("{scrapes:?}").contains("secret"));
    scrapes
}

#[test]
fn a_counter_has_a_rate_from_the_second_scrape_in_a_row() {
    let total = |value| ok(&format!("# TYPE sent counter\nsent {value}\nother 1\n"));
    let scrapes = scrapes("sent(B)", vec![total(1), total(5), String::new(), total(9)]);
    let rates = scrapes.iter().map(|(list, _)| list.items.first().and_then(|item| item.values[0]));
    let is_rising: Vec<_> = rates.map(|rate| rate.map(|rate| rate > 0.0)).collect();
    assert_eq!(is_rising, [None, Some(true), None, None]);
    let (list, item) = &scrapes[1];
    assert_eq!((&*list.kind, list.every_ms, list.items.len()), ("node", 15_000, 1));
    assert_eq!((list.items[0].unit.as_deref(), item.state), (Some("B/s"), Some(ItemState::Ok)));
}

#[test]
fn missing_series_and_too_many_are_a_warning() {
    let many = (0..300).fold("b 1\n".to_owned(), |text, n| format!("{text}a{n} 1\n"));
    let scrapes = scrapes("a* b", vec![ok("a 1\n"), ok(&many)]);
    for ((list, item), words) in scrapes.iter().zip(["no series matches b;", "more than 256"]) {
        assert_eq!((item.state, &list.error), (Some(ItemState::Warning), &None));
        assert!(item.text.as_deref().unwrap().contains(words), "{item:?}");
    }
}

#[test]
fn an_invalid_response_fails_the_exporter_and_makes_its_list_unknown() {
    let status =
        |line| format!("HTTP/1.1 {line}\r\nLocation: ftp:other\r\nContent-Length: 0\r\n\r\n");
    let cases = [
        (status("302 Found"), "redirects are not followed"),
        (status("404 Not Found"), "404 Not Found; correct the path"),
        (ok("<html>\n"), "line 1 does not begin with a name"),
        (ok("a 1\nb 2\n").replace("b 2\n", ""), "the request failed"),
        (ok(&format!("#{}\n", "x".repeat(70_000))), "longer than 64 KiB"),
    ];
    let scrapes = scrapes("a", cases.iter().map(|(response, _)| response.clone()).collect());
    for ((list, item), (_, words)) in scrapes.iter().zip(cases) {
        let error = list.error.as_deref().unwrap();
        assert!(error.starts_with("http://127.0.0.1:") && error.contains(words), "{error}");
        assert_eq!((list.items.len(), item.state), (0, Some(ItemState::Failed)));
    }
}

#[test]
fn an_invalid_or_endless_line_fails_the_exporter_and_leaves_the_other_series() {
    let lines = ["a{ 1".to_owned(), "a".repeat(100 * (64 << 10))];
    let scrapes = scrapes("a*", lines.map(|line| ok(&format!("a1 1\n{line}\na2 2\n"))).into());
    for ((list, item), words) in scrapes.iter().zip(["line 2 has labels", "line 2 is longer"]) {
        assert_eq!((list.items.len(), list.omitted, item.state), (2, 1, Some(ItemState::Failed)));
        assert!(item.text.as_deref().unwrap().starts_with(words), "{item:?}");
    }
}

#[test]
fn a_redirect_within_the_exporter_and_a_missing_final_newline_are_accepted() {
    let redirect = "HTTP/1.1 307 Moved\r\nLocation: /metrics/\r\nConnection: close\r\n\r\n";
    let port = serve(vec![redirect.into(), ok("a 1")]);
    let exporter = Exporter::parse(&format!("node {port} a")).unwrap();
    assert_eq!(fetch(&exporter, Duration::from_secs(60)).unwrap().found, [true]);
}

#[test]
fn a_response_is_bounded_in_time_and_size() {
    let silent = TcpListener::bind("127.0.0.1:0").unwrap();
    let exporter = Exporter::parse(&format!("node {} a", silent.local_addr().unwrap())).unwrap();
    let error = fetch(&exporter, Duration::from_millis(50)).unwrap_err();
    assert!(error.contains("takes more than 50ms"), "{error}");

    let comment = format!("{:60000}\n", "#").repeat(280);
    let endless = comment.as_bytes().chain(std::io::repeat(b'\n'));
    assert!(parse_response(&exporter, endless).unwrap().unwrap_err().contains("16 MiB"));
}

#[test]
fn the_list_of_exporters_waits_for_all_of_them_and_is_updated_when_a_state_changes() {
    let exporter = |name| {
        Exporter::parse(&format!("{name} {} a", serve(vec![ok("a 1\n"), ok("a 2\n")]))).unwrap()
    };
    let mut sources = sources(&[exporter("one"), exporter("two")], Duration::from_secs(1));
    sources[0].read();
    assert!(sources[2].read().is_empty());
    sources[1].read();
    assert!(sources[2].has_update());
    assert_eq!(sources[2].read()[0].items.len(), 2);
    sources[1].read();
    assert!(!sources[2].has_update());
}

#[test]
fn an_address_must_be_on_loopback() {
    let url = |address| Exporter::parse(&format!("node {address} a")).map(|it| it.to_string());
    for (address, expected) in [
        ("9100", "http://127.0.0.1:9100/metrics"),
        ("localhost:9100/", "http://127.0.0.1:9100/"),
        ("http://[::1]:9100/probe?key=secret", "http://[::1]:9100/probe"),
    ] {
        assert_eq!(url(address).as_deref(), Ok(expected));
    }
    for address in [
        "192.0.2.1:9100",
        "0.0.0.0:9100",
        "localhost.example:9100",
        "https://localhost:9100",
        "http://me:secret@localhost:9100",
        "localhost",
    ] {
        let error = url(address).unwrap_err();
        assert!(error.contains("only its own host") && !error.contains("secret"), "{error}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn the_url_of_any_accepted_address_has_a_host_of_loopback(
        address in r"(http://)?(localhost:|127\.0\.0\.1:|\[::1\]:|192\.0\.2\.1:)?[0-9]{1,5}([/@#?\\:]|example|ü){0,4}",
    ) {
        if let Ok(exporter) = Exporter::parse(&format!("node {address} a")) {
            let url: ureq::http::Uri = exporter.to_string().parse().unwrap();
            prop_assert!(matches!(url.host(), Some("127.0.0.1" | "[::1]")), "{}", url);
        }
    }
}
