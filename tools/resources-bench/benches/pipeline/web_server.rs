//! Starts the web server under measurement, and connects WebSocket clients to it.

use std::net::SocketAddr;
use std::time::Instant;

use anyhow::Context as _;
use futures_util::StreamExt as _;
use tokio::net::TcpStream;
use tokio_tungstenite::tungstenite::{Message, Utf8Bytes};
use tokio_tungstenite::{WebSocketStream, client_async};

use crate::context::Context;
use crate::http;
use crate::process::Program;

/// A running web server.
pub(crate) struct WebServer {
    pub(crate) program: Program,
    pub(crate) address: SocketAddr,
}

impl WebServer {
    /// Starts a web server with `arguments`, and waits until it is ready.
    pub(crate) async fn start(
        context: &Context,
        exchange: &str,
        arguments: &[&str],
    ) -> anyhow::Result<Self> {
        let address = http::free_address()?;
        let mut command = context.program("resources-web", exchange);
        // Only the live view is measured, and no file is written.
        command.env("RESOURCES_HISTORY", "off");
        command.args(["--listen", &address.to_string()]).args(arguments);
        let program = Program::start("resources-web", command)?;
        http::ready(address, "/readyz").await.context("resources-web")?;
        Ok(Self { program, address })
    }
}

/// A WebSocket client that stands in for one browser.
pub(crate) struct Client(WebSocketStream<TcpStream>);

impl Client {
    pub(crate) async fn connect(address: SocketAddr) -> anyhow::Result<Self> {
        let tcp = TcpStream::connect(address).await?;
        tcp.set_nodelay(true)?;
        let (socket, _) = client_async(format!("ws://{address}/ws"), tcp).await?;
        Ok(Self(socket))
    }

    /// Returns the next text message, and when it arrived.
    pub(crate) async fn next(&mut self) -> anyhow::Result<(Instant, Utf8Bytes)> {
        loop {
            let message = self.0.next().await.context("the server closed a WebSocket")??;
            if let Message::Text(text) = message {
                return Ok((Instant::now(), text));
            }
        }
    }
}
