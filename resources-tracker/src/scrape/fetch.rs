//! Fetches the series of one exporter. The response is parsed as it arrives, so only one line is in
//! memory at a time.

use std::io::{self, BufRead as _, BufReader, Read};
use std::time::{Duration, Instant};

use ureq::Agent;

use super::target::Exporter;
use crate::exposition::{Parser, SeriesSet};

const MAX_REDIRECTS: usize = 3;
const MAX_BYTES: u64 = 16 << 20;
const MAX_LINE_BYTES: u64 = 64 << 10;

/// Fetches the wanted series of `exporter`. An error has the cause and the remedy.
pub(super) fn fetch(exporter: &Exporter, timeout: Duration) -> Result<SeriesSet, String> {
    // Disable proxies and automatic redirects, which could lead away from this host.
    let agent = Agent::config_builder()
        .proxy(None)
        .max_redirects(0)
        .http_status_as_error(false)
        .input_buffer_size(32 << 10)
        .output_buffer_size(16 << 10)
        .max_response_header_size(16 << 10)
        .accept("text/plain; version=0.0.4")
        .user_agent("resources-tracker")
        .build()
        .new_agent();
    let failed = |error| match error {
        ureq::Error::Timeout(_) => {
            format!("it takes more than {timeout:?}; turn off its slow collectors")
        }
        ureq::Error::Io(error) if error.kind() == io::ErrorKind::ConnectionRefused => {
            "nothing listens there; start the exporter, or correct its port".to_owned()
        }
        other => format!("the request failed ({other}); check that an exporter has this port"),
    };
    let (origin, begun) = (format!("http://{}", exporter.address), Instant::now());
    let get = |path: &str| {
        // This header tells the exporter our timeout. An exporter that probes other targets, such
        // as blackbox_exporter, then gives up on an unresponsive target in time to report it.
        let request = ureq::http::Request::get(format!("{origin}{path}"))
            .header("X-Prometheus-Scrape-Timeout-Seconds", timeout.as_secs());
        let request = agent.configure_request(request.body(&[][..])?);
        agent.run(request.timeout_global(Some(timeout.saturating_sub(begun.elapsed()))).build())
    };
    let mut response = get(&exporter.path).map_err(failed)?;
    // Follow redirects within the same origin, because many frameworks redirect `/metrics` to
    // `/metrics/`.
    for _ in 0..MAX_REDIRECTS {
        let location =
            response.headers().get("location").and_then(|it| it.to_str().ok()).unwrap_or_default();
        let path = location.strip_prefix(&origin).unwrap_or(location);
        if !response.status().is_redirection() || !path.starts_with('/') || path.starts_with("//") {
            break;
        }
        response = get(path).map_err(failed)?;
    }
    let status = response.status();
    let remedy = match status.as_u16() {
        200 => {
            let body = response.into_body().into_reader();
            return parse_response(exporter, body)
                .unwrap_or_else(|error| Err(failed(error.into())));
        }
        300..=399 => "redirects are not followed to another address, so give the final path",
        401 | 403 => "let it serve on loopback without authentication",
        404 => "correct the path",
        _ => "see its log, and check that it speaks plain HTTP",
    };
    Err(format!("it responds with {status}; {remedy}"))
}

/// Parses a response body. The outer error is a read failure, and the inner one is invalid content.
pub(crate) fn parse_response(
    exporter: &Exporter,
    body: impl Read,
) -> io::Result<Result<SeriesSet, String>> {
    let mut body = BufReader::new(body.take(MAX_BYTES + 1));
    let (mut parser, mut line) = (Parser::new(&exporter.wanted), Vec::new());
    loop {
        line.clear();
        let length = body.by_ref().take(MAX_LINE_BYTES).read_until(b'\n', &mut line)?;
        if body.get_ref().limit() == 0 {
            return Ok(Err(
                "its response is larger than 16 MiB; turn off some of its collectors".to_owned()
            ));
        } else if length == 0 {
            let remedy = "check that this path has the text format of Prometheus";
            return Ok(parser.finish().map_err(|error| format!("{error}; {remedy}")));
        } else if length as u64 == MAX_LINE_BYTES && !line.ends_with(b"\n") {
            body.skip_until(b'\n')?;
            parser.skip("is longer than 64 KiB");
        } else {
            parser.line(&String::from_utf8_lossy(&line));
        }
    }
}
