//! Tests sessions over a socket made of channels, with paused time, so that no wait is real.

mod causes;
mod on_screen;
mod slow_browser;

use std::convert::Infallible;
use std::pin::Pin;
use std::task::{Context, Poll};

use serde_json::{Value, json};
use tokio::sync::mpsc;
use tokio::task::JoinHandle;
use tokio::time::sleep;
use tokio_util::sync::PollSender;

use super::*;

/// The server's end of the socket. It accepts one message more than the browser has read.
struct Socket {
    to_browser: PollSender<Message>,
    from_browser: mpsc::Receiver<Message>,
}

/// The browser's end.
struct Browser {
    from_server: mpsc::Receiver<Message>,
    to_server: mpsc::Sender<Message>,
    session: JoinHandle<End>,
    live: Arc<Live>,
    stop: CancellationToken,
}

impl Stream for Socket {
    type Item = Result<Message, Infallible>;

    fn poll_next(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Option<Self::Item>> {
        self.from_browser.poll_recv(cx).map(|message| message.map(Ok))
    }
}

impl Sink<Message> for Socket {
    type Error = Infallible;

    fn poll_ready(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        // Messages to a browser that is gone are dropped.
        self.to_browser.poll_reserve(cx).map(|_| Ok(()))
    }

    fn start_send(mut self: Pin<&mut Self>, message: Message) -> Result<(), Infallible> {
        let _gone = self.to_browser.send_item(message);
        Ok(())
    }

    fn poll_flush(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        Poll::Ready(Ok(()))
    }

    fn poll_close(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        Poll::Ready(Ok(()))
    }
}

fn connect() -> Browser {
    connect_to(Arc::new(crate::live::tests::live(Duration::ZERO)), None)
}

fn connect_to(live: Arc<Live>, resume: Option<Resume>) -> Browser {
    connect_as(Audience::Admin, live, resume)
}

fn connect_as(audience: Audience, live: Arc<Live>, resume: Option<Resume>) -> Browser {
    let (to_browser, from_server) = mpsc::channel(1);
    let (to_server, from_browser) = mpsc::channel(1);
    let socket = Socket { to_browser: PollSender::new(to_browser), from_browser };
    let stop = CancellationToken::new();
    let signed_in = std::future::pending();
    let session =
        tokio::spawn(serve(socket, Arc::clone(&live), audience, resume, stop.clone(), signed_in));
    Browser { from_server, to_server, session, live, stop }
}

impl Browser {
    /// Reads the snapshot and the alerts that follow it, and returns the snapshot.
    async fn snapshot(&mut self) -> Value {
        let snapshot = self.next().await;
        let Some(Message::Text(alerts)) = self.from_server.recv().await else {
            panic!("nothing follows the snapshot");
        };
        assert!(alerts.starts_with(r#"{"type":"alerts""#), "{alerts}");
        snapshot
    }

    /// The next message other than pings and alerts.
    async fn next(&mut self) -> Value {
        loop {
            match self.from_server.recv().await.expect("a message") {
                Message::Text(text) => {
                    let message: Value = serde_json::from_str(&text).unwrap();
                    if message["type"] != "alerts" {
                        return message;
                    }
                }
                Message::Ping(_) => {}
                other => panic!("not expected: {other:?}"),
            }
        }
    }

    /// Sends a look, which the session reads when it gets to it.
    async fn send_look(&self, rows: &[u32], detail: &[&str]) {
        let look = json!({"type": "look", "rows": rows, "detail": detail});
        self.to_server.send(Message::text(look.to_string())).await.unwrap();
    }

    /// Sends a look, and waits until the session may read another.
    async fn look(&self, rows: &[u32], detail: &[&str]) {
        self.send_look(rows, detail).await;
        // The channel has capacity again once the session has read the look.
        drop(self.to_server.reserve().await.unwrap());
        sleep(Duration::from_millis(200)).await;
    }

    fn change(&self, timestamp_ms: u64) {
        let body = json!({
            "host": "a", "timestamp_ms": timestamp_ms, "cpu_percentage": 1.0,
            "cpu_result": "LOW", "level": "LOW",
        });
        self.live.receive_body("a", body.to_string(), timestamp_ms);
        self.live.push_changes(timestamp_ms);
    }
}

#[tokio::test(start_paused = true)]
async fn a_heartbeat_is_sent_after_five_seconds_without_a_message() {
    let mut browser = connect();
    assert_eq!(browser.next().await["type"], "snapshot");
    let quiet_since = Instant::now();
    assert_eq!(browser.next().await["type"], "heartbeat");
    assert_eq!(quiet_since.elapsed().as_secs(), 5);
    tokio::time::advance(Duration::from_secs(4)).await;
    browser.change(1);
    assert_eq!(browser.next().await["type"], "changes");
    let sent = Instant::now();
    assert_eq!(browser.next().await["type"], "heartbeat");
    assert_eq!(sent.elapsed().as_secs(), 5, "any message puts it off");
}

#[tokio::test(start_paused = true)]
async fn a_browser_that_responds_to_no_ping_is_disconnected() {
    let mut browser = connect();
    let started = Instant::now();
    let mut pings = 0;
    let close = loop {
        match browser.from_server.recv().await.unwrap() {
            Message::Ping(_) => pings += 1,
            Message::Text(_) => {}
            other => break other,
        }
    };
    assert_eq!((pings, started.elapsed().as_secs()), (2, 60));
    assert!(matches!(close, Message::Close(Some(_))), "{close:?}");
    assert_eq!(browser.session.await.unwrap(), End::Unanswered);
}

#[tokio::test(start_paused = true)]
async fn a_browser_that_responds_to_pings_stays_connected() {
    let mut browser = connect();
    let started = Instant::now();
    while started.elapsed() < Duration::from_secs(300) {
        match browser.from_server.recv().await.expect("the session goes on") {
            Message::Ping(payload) => browser.to_server.send(Message::Pong(payload)).await.unwrap(),
            Message::Text(_) => {}
            other => panic!("not expected: {other:?}"),
        }
    }
    assert!(!browser.session.is_finished());
}

#[tokio::test(start_paused = true)]
async fn an_invalid_message_ends_the_connection_with_the_reason() {
    for invalid in [
        Message::text("hello"),
        Message::text(
            r#"{"type":"look","rows":[],"detail":["1","2","3","4","5","6","7","8","9"]}"#,
        ),
        Message::Binary(Vec::new().into()),
    ] {
        let mut browser = connect();
        assert_eq!(browser.snapshot().await["type"], "snapshot");
        browser.to_server.send(invalid.clone()).await.unwrap();
        let close = browser.from_server.recv().await.unwrap();
        let Message::Close(Some(CloseFrame { code: close_code::POLICY, reason })) = close else {
            panic!("{invalid:?} was answered {close:?}");
        };
        assert!(!reason.is_empty() && reason.len() <= MAX_REASON_BYTES, "{reason}");
        drop(browser.to_server);
        assert!(matches!(browser.session.await.unwrap(), End::Invalid { .. }), "{invalid:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_stop_closes_the_connection_and_waits_for_the_response() {
    let mut browser = connect();
    assert_eq!(browser.snapshot().await["type"], "snapshot");
    browser.stop.cancel();
    let close = browser.from_server.recv().await.unwrap();
    assert!(
        matches!(&close, Message::Close(Some(CloseFrame { code: close_code::AWAY, .. }))),
        "{close:?}"
    );
    drop(browser.to_server);
    assert_eq!(browser.session.await.unwrap(), End::Stopped);
}

#[tokio::test(start_paused = true)]
async fn a_stop_does_not_wait_for_a_browser_that_reads_nothing() {
    let browser = connect();
    tokio::task::yield_now().await;
    for timestamp_ms in 1..10 {
        browser.change(timestamp_ms);
        tokio::task::yield_now().await;
    }
    let started = Instant::now();
    browser.stop.cancel();
    browser.session.await.unwrap();
    assert!(started.elapsed() < Duration::from_secs(5), "{:?}", started.elapsed());
}
