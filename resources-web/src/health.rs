//! Implements `--health-check`, which requests `/readyz` from a running web server.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::time::Duration;

use resources_core::service::Failure;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use tokio::time::timeout;

use crate::config::Settings;

/// The timeout of the whole check.
const TIMEOUT: Duration = Duration::from_secs(3);

/// The maximum number of bytes that are read from the response.
const MAX_RESPONSE_BYTES: u64 = 64 * 1024;

/// Checks that the web server with these settings can receive analyses.
///
/// # Errors
/// If no web server responds, or it is not connected to the broker.
pub async fn check(settings: &Settings) -> Result<(), Failure> {
    let address = reachable(settings.args.listen);
    if address.port() == 0 {
        return Err(Failure::settings(
            "--health-check needs the port the dashboard listens on, not port 0",
        ));
    }
    let response = match timeout(TIMEOUT, request_readiness(address)).await {
        Ok(response) => response.map_err(|error| format!("http://{address}/readyz: {error}")),
        Err(_) => Err(format!("http://{address}/readyz: no response within {TIMEOUT:?}")),
    };
    response.and_then(|response| evaluate(&response)).map_err(Failure::failed)
}

/// The address at which this host reaches a server that listens on `listen`.
fn reachable(listen: SocketAddr) -> SocketAddr {
    let ip = match listen.ip() {
        IpAddr::V4(ip) if ip.is_unspecified() => Ipv4Addr::LOCALHOST.into(),
        IpAddr::V6(ip) if ip.is_unspecified() => Ipv6Addr::LOCALHOST.into(),
        ip => ip,
    };
    SocketAddr::new(ip, listen.port())
}

async fn request_readiness(address: SocketAddr) -> std::io::Result<Vec<u8>> {
    let mut stream = TcpStream::connect(address).await?;
    // The server always accepts the name `localhost`, whatever address it listens on.
    let request = "GET /readyz HTTP/1.1\r\nhost: localhost\r\nconnection: close\r\n\r\n";
    stream.write_all(request.as_bytes()).await?;
    let mut response = Vec::new();
    stream.take(MAX_RESPONSE_BYTES).read_to_end(&mut response).await?;
    Ok(response)
}

/// Checks that `response` comes from a web server of ours that is ready.
fn evaluate(response: &[u8]) -> Result<(), String> {
    let response = String::from_utf8_lossy(response);
    let foreign = || "another program responds there, not a dashboard".to_owned();
    let (head, body) = response.split_once("\r\n\r\n").ok_or_else(foreign)?;
    let status = head.split(' ').nth(1).ok_or_else(foreign)?;
    let body: serde_json::Value = serde_json::from_str(body).map_err(|_| foreign())?;
    match (status, body["status"].as_str(), body["reason"].as_str()) {
        ("200", Some("ready"), _) => Ok(()),
        (_, _, Some(reason)) => Err(format!("not ready: {reason}")),
        _ => Err(foreign()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_server_on_every_address_is_asked_over_loopback() {
        for (listen, requested) in [
            ("127.0.0.1:8888", "127.0.0.1:8888"),
            ("0.0.0.0:80", "127.0.0.1:80"),
            ("[::]:80", "[::1]:80"),
            ("192.0.2.7:80", "192.0.2.7:80"),
        ] {
            assert_eq!(reachable(listen.parse().unwrap()), requested.parse().unwrap());
        }
    }

    #[test]
    fn only_ready_is_healthy() {
        let response =
            |status: &str, body: &str| format!("HTTP/1.1 {status}\r\na: b\r\n\r\n{body}");
        assert_eq!(evaluate(response("200 OK", r#"{"status":"ready"}"#).as_bytes()), Ok(()));
        let not_ready = response("503 x", r#"{"status":"not ready","reason":"it is down"}"#);
        assert!(evaluate(not_ready.as_bytes()).unwrap_err().contains("it is down"));
        for foreign in
            ["", "HTTP/1.1 200 OK", &response("200 OK", "hello"), &response("200 OK", "{}")]
        {
            assert!(evaluate(foreign.as_bytes()).unwrap_err().contains("not a dashboard"));
        }
    }
}
