//! Implements a minimal HTTP client for the servers that the benchmarks start.

use std::net::{Ipv4Addr, SocketAddr, TcpListener};
use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use serde::de::DeserializeOwned;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use tokio::time::{sleep, timeout};

use crate::context::WAIT_TIMEOUT;

/// How often a starting server is polled, as it sends no event when it is ready.
const POLL_EVERY: Duration = Duration::from_millis(50);

/// Returns an address that was free a moment ago. With port 0, a server would reveal its address
/// only in its log.
pub(crate) fn free_address() -> anyhow::Result<SocketAddr> {
    Ok(TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?.local_addr()?)
}

/// Returns the body of the response. Fails unless the status is 200.
pub(crate) async fn get(address: SocketAddr, path: &str) -> anyhow::Result<String> {
    Ok(String::from_utf8(request(address, path, "identity").await?)?)
}

/// Returns the body compressed with gzip, as a browser receives it.
pub(crate) async fn get_compressed(address: SocketAddr, path: &str) -> anyhow::Result<Vec<u8>> {
    request(address, path, "gzip").await
}

async fn request(address: SocketAddr, path: &str, encoding: &str) -> anyhow::Result<Vec<u8>> {
    const END_OF_HEAD: &[u8] = b"\r\n\r\n";
    let request = async {
        let mut tcp = TcpStream::connect(address).await?;
        // An HTTP/1.0 response is never chunked.
        let head = format!(
            "GET {path} HTTP/1.0\r\nHost: {address}\r\nAccept-Encoding: {encoding}\r\n\r\n"
        );
        tcp.write_all(head.as_bytes()).await?;
        let mut response = Vec::new();
        tcp.read_to_end(&mut response).await?;
        let is_ok = response.split(|byte| *byte == b' ').nth(1) == Some(b"200");
        ensure!(is_ok, "the answer is {}", String::from_utf8_lossy(&response));
        let head = response.windows(END_OF_HEAD.len()).position(|bytes| bytes == END_OF_HEAD);
        Ok(response.split_off(head.context("the answer has no head")? + END_OF_HEAD.len()))
    };
    let response = async { timeout(WAIT_TIMEOUT, request).await? };
    response.await.with_context(|| format!("cannot get http://{address}{path}"))
}

pub(crate) async fn json<T: DeserializeOwned>(
    address: SocketAddr,
    path: &str,
) -> anyhow::Result<T> {
    let body = get(address, path).await?;
    serde_json::from_str(&body).with_context(|| format!("cannot read the answer to {path}"))
}

/// Waits until `path` is served.
pub(crate) async fn ready(address: SocketAddr, path: &str) -> anyhow::Result<()> {
    let begun = Instant::now();
    while let Err(error) = get(address, path).await {
        if begun.elapsed() > WAIT_TIMEOUT {
            return Err(error.context(format!("not ready after {WAIT_TIMEOUT:?}")));
        }
        sleep(POLL_EVERY).await;
    }
    Ok(())
}
