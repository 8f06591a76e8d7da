//! Provides receivers of notifications for tests: a web server that can fail, and a mail server.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::body::{Body, Bytes};
use axum::extract::State;
use axum::http::{HeaderMap, Method, StatusCode, Uri};
use axum::response::{IntoResponse as _, Redirect, Response};
use futures_util::stream;
use serde_json::Value;
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::mpsc;

/// The most requests that are kept for a test. Further ones are dropped.
const MAX_KEPT: usize = 10_000;

/// One request to the web server.
#[derive(Debug, Clone)]
pub(crate) struct Call {
    pub(crate) method: Method,
    pub(crate) path: String,
    pub(crate) query: String,
    pub(crate) headers: HeaderMap,
    pub(crate) text: String,
}

impl Call {
    pub(crate) fn body(&self) -> Value {
        serde_json::from_str(&self.text).expect("JSON")
    }

    pub(crate) fn header(&self, name: &str) -> &str {
        self.headers.get(name).expect(name).to_str().expect("text")
    }
}

/// A web server. The paths `/error`, `/redirect`, `/endless` and `/hang` fail in these ways, and
/// `/echo/` repeats the request in its response.
#[derive(Debug)]
pub(crate) struct Web {
    pub(crate) address: SocketAddr,
    calls: mpsc::Receiver<Call>,
}

impl Web {
    pub(crate) async fn start() -> Self {
        Self::refusing(|_| None).await
    }

    /// Starts a server that accepts only the requests for which `refusal` returns no response.
    pub(crate) async fn refusing(
        refusal: impl Fn(&Call) -> Option<Response> + Send + Sync + 'static,
    ) -> Self {
        let (received, calls) = mpsc::channel(MAX_KEPT);
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let address = listener.local_addr().expect("bound");
        let router =
            Router::new().fallback(response).with_state((received, Arc::new(refusal) as Refusal));
        tokio::spawn(async move { axum::serve(listener, router).await });
        Self { address, calls }
    }

    pub(crate) async fn next(&mut self) -> Call {
        let call = tokio::time::timeout(Duration::from_secs(60), self.calls.recv()).await;
        call.expect("a call").expect("the server runs")
    }

    /// The requests that have already arrived.
    pub(crate) fn calls(&mut self) -> Vec<Call> {
        std::iter::from_fn(|| self.calls.try_recv().ok()).collect()
    }
}

type Refusal = Arc<dyn Fn(&Call) -> Option<Response> + Send + Sync>;

async fn response(
    State((received, refusal)): State<(mpsc::Sender<Call>, Refusal)>,
    method: Method,
    uri: Uri,
    headers: HeaderMap,
    body: Bytes,
) -> Response {
    let text = String::from_utf8(body.to_vec()).expect("UTF-8");
    let path = uri.path().to_owned();
    let query = uri.query().unwrap_or_default().to_owned();
    let call = Call { method, path: path.clone(), query, headers, text };
    if let Some(refusal) = refusal(&call) {
        return refusal;
    }
    received.try_send(call.clone()).ok();
    match path.as_str() {
        "/error" => (StatusCode::INTERNAL_SERVER_ERROR, "no room\nat all").into_response(),
        "/unwanted" => (StatusCode::UNPROCESSABLE_ENTITY, "not like this").into_response(),
        "/redirect" => Redirect::temporary("/elsewhere").into_response(),
        "/endless" => {
            let more =
                stream::repeat_with(|| Ok::<_, std::io::Error>(Bytes::from(vec![b'x'; 65_536])));
            (StatusCode::INTERNAL_SERVER_ERROR, Body::from_stream(more)).into_response()
        }
        path if path.starts_with("/echo/") => {
            let authorization = call.header("authorization");
            let text = format!("there is nothing at {uri} for {authorization}");
            (StatusCode::NOT_FOUND, text).into_response()
        }
        "/hang" => std::future::pending().await,
        _ => StatusCode::NO_CONTENT.into_response(),
    }
}

/// A mail server without TLS. It refuses receivers whose address begins with `unknown` or `full`.
#[derive(Debug)]
pub(crate) struct Mail {
    pub(crate) address: SocketAddr,
    mails: mpsc::Receiver<String>,
}

impl Mail {
    pub(crate) async fn start() -> Self {
        let (taken, mails) = mpsc::channel(MAX_KEPT);
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let address = listener.local_addr().expect("bound");
        tokio::spawn(async move {
            while let Ok((socket, _)) = listener.accept().await {
                let taken = taken.clone();
                tokio::spawn(async move {
                    if let Some(mail) = take_mail(socket).await {
                        taken.try_send(mail).ok();
                    }
                });
            }
        });
        Self { address, mails }
    }

    pub(crate) async fn next(&mut self) -> String {
        let mail = tokio::time::timeout(Duration::from_secs(60), self.mails.recv()).await;
        mail.expect("an e-mail").expect("the server runs")
    }

    pub(crate) fn is_empty(&mut self) -> bool {
        self.mails.try_recv().is_err()
    }
}

/// Speaks just enough SMTP to receive one email.
async fn take_mail(socket: TcpStream) -> Option<String> {
    let mut stream = BufReader::new(socket);
    stream.write_all(b"220 sink ESMTP\r\n").await.ok()?;
    let (mut mail, mut in_data) = (String::new(), false);
    loop {
        let mut line = String::new();
        if stream.read_line(&mut line).await.ok()? == 0 {
            return None;
        }
        if in_data {
            if line == ".\r\n" && mail.contains("spam-host") {
                stream.write_all(b"554 5.7.1 this looks like spam\r\n").await.ok()?;
                return None;
            }
            if line == ".\r\n" {
                stream.write_all(b"250 taken\r\n").await.ok()?;
                return Some(mail);
            }
            mail.push_str(&line);
            continue;
        }
        mail.push_str(&line);
        let response: &[u8] = match line.get(..4) {
            Some("EHLO") => b"250-sink\r\n250 8BITMIME\r\n",
            Some("DATA") => {
                in_data = true;
                b"354 go on\r\n"
            }
            Some("QUIT") => return None,
            _ if line.starts_with("MAIL FROM:<blocked") => b"550 not from you\r\n",
            _ if line.starts_with("RCPT TO:<unknown") => b"550 5.1.1 not in the relay table\r\n",
            _ if line.starts_with("RCPT TO:<full") => b"452 the mailbox is full\r\n",
            _ => b"250 fine\r\n",
        };
        stream.write_all(response).await.ok()?;
    }
}
