//! Serves the WebSocket of one browser, from its first message to the end of its connection.
//!
//! `slow_browser` decides what happens when the browser falls behind. `protocol` describes the
//! messages.

use std::convert::Infallible;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use axum::body::Bytes;
use axum::extract::ws::{CloseCode, CloseFrame, Message, Utf8Bytes, close_code};
use futures_util::future::OptionFuture;
use futures_util::{Sink, SinkExt as _, Stream, StreamExt as _};
use resources_core::service::now_ms;
use tokio::time::{Instant, MissedTickBehavior, interval_at, sleep_until, timeout};
use tokio_util::sync::CancellationToken;

use super::Live;
use super::columns::Columns;
use super::message::{Audience, ServerMessage, text};
use super::on_screen::OnScreen;
use super::resume::Resume;
use super::slow_browser::{CLOSE_TIMEOUT, JournalReader, too_slow};
use crate::protocol::Look;

/// A heartbeat is sent when nothing else was for this long.
const HEARTBEAT_AFTER: Duration = Duration::from_secs(5);

/// How often the browser is pinged.
const PING_EVERY: Duration = Duration::from_secs(20);

/// After this many pings in a row without any response, the browser counts as gone.
const UNANSWERED_PINGS: u32 = 2;

/// The close code after which the dashboard shows the sign-in form. Codes from 4000 are free for
/// applications.
const SIGN_IN_CODE: CloseCode = 4401;

/// The maximum length of the reason in a close frame.
const MAX_REASON_BYTES: usize = 123;

/// Why a session ended.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum End {
    /// The server is stopping.
    Stopped,
    /// The visitor was signed out, or their permissions changed.
    SignedOut,
    /// The browser closed the connection.
    Closed,
    /// The connection broke.
    Broken,
    /// The browser sent a frame that is too large, malformed or truncated.
    Unreadable,
    /// The browser sent a message that the protocol does not have.
    Invalid {
        /// What is wrong with the message.
        reason: String,
    },
    /// The browser did not respond to pings.
    Unanswered,
    /// A message could not be sent in time.
    TooSlow,
}

impl End {
    /// The close frame to send, if the browser can still receive one.
    fn close_frame(&self) -> Option<CloseFrame> {
        let (code, reason): (CloseCode, &str) = match self {
            Self::Stopped => (close_code::AWAY, "the server stops"),
            Self::SignedOut => (SIGN_IN_CODE, "sign in again"),
            Self::Unreadable => (close_code::POLICY, "only messages of up to 16 KiB are read"),
            Self::Invalid { reason } => {
                let end = reason.floor_char_boundary(MAX_REASON_BYTES);
                (close_code::POLICY, &reason[..end])
            }
            Self::Unanswered => (close_code::POLICY, "no response to pings"),
            Self::Closed | Self::Broken | Self::TooSlow => return None,
        };
        Some(CloseFrame { code, reason: reason.into() })
    }
}

/// Serves one browser until either side ends the connection, or `signed_out` completes. It
/// continues after `resume` if it can.
pub(crate) async fn serve<S, E>(
    mut socket: S,
    live: Arc<Live>,
    audience: Audience,
    resume: Option<Resume>,
    stop: CancellationToken,
    signed_out: impl Future<Output = ()>,
) -> End
where
    S: Stream<Item = Result<Message, E>> + Sink<Message, Error = E> + Unpin,
{
    let Err(end) = Session::new(&mut socket, live, audience, stop).run(resume, signed_out).await;
    close(&mut socket, &end).await;
    end
}

/// Closes the connection with the reason of its end.
pub(crate) async fn close<S, E>(socket: &mut S, end: &End)
where
    S: Stream<Item = Result<Message, E>> + Sink<Message, Error = E> + Unpin,
{
    // The close frame may no longer arrive, and nothing depends on it.
    let _in_time = timeout(CLOSE_TIMEOUT, async {
        if let Some(frame) = end.close_frame()
            && socket.send(Message::Close(Some(frame))).await.is_err()
        {
            return;
        }
        if !matches!(end, End::Broken | End::TooSlow) {
            // Keep reading to complete the closing handshake. This sends the reply to the browser's
            // close frame, or waits for the browser's reply to ours.
            while let Some(Ok(_)) = socket.next().await {}
        }
    })
    .await;
}

struct Session<'a, S> {
    socket: &'a mut S,
    live: Arc<Live>,
    audience: Audience,
    stop: CancellationToken,
    journal: JournalReader,
    on_screen: OnScreen,
    columns: Columns,
    sent_at: Instant,
    unanswered_pings: u32,
}

impl<'a, S, E> Session<'a, S>
where
    S: Stream<Item = Result<Message, E>> + Sink<Message, Error = E> + Unpin,
{
    fn new(
        socket: &'a mut S,
        live: Arc<Live>,
        audience: Audience,
        stop: CancellationToken,
    ) -> Self {
        Self {
            socket,
            journal: JournalReader::new(Arc::clone(&live)),
            live,
            audience,
            stop,
            on_screen: OnScreen::new(),
            columns: Columns::default(),
            sent_at: Instant::now(),
            unanswered_pings: 0,
        }
    }

    async fn run(
        mut self,
        resume: Option<Resume>,
        signed_out: impl Future<Output = ()>,
    ) -> Result<Infallible, End> {
        match resume.and_then(|last| self.live.resume(&last)) {
            Some(opening) => {
                self.journal.resume(&opening);
                self.send_text(opening.text).await?;
            }
            None => self.send_snapshot().await?,
        }
        // These futures are created once, because a new timer or waiter for each message would cost
        // more than the message.
        let stop = self.stop.clone();
        let mut stopped = pin!(stop.cancelled());
        let mut signed_out = pin!(signed_out);
        let mut ping = interval_at(Instant::now() + PING_EVERY, PING_EVERY);
        ping.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let mut quiet = pin!(sleep_until(self.sent_at + HEARTBEAT_AFTER));
        loop {
            if let Some(metrics) = self.on_screen.apply_pending() {
                self.columns.set_names(&self.live, metrics);
            }
            self.send_details(self.journal.is_at_end()).await?;
            // Not `biased`, so that neither incoming messages nor changes starve the other.
            tokio::select! {
                () = &mut stopped => return Err(End::Stopped),
                () = &mut signed_out => return Err(End::SignedOut),
                frame = self.socket.next() => self.receive(frame)?,
                _ = ping.tick() => self.ping().await?,
                Some(()) = OptionFuture::from(self.on_screen.apply_at().map(sleep_until)) => {}
                Some(text) = self.columns.next() => self.send_text(text).await?,
                () = &mut quiet => {
                    // Any message since the timer was set postpones the heartbeat.
                    if self.sent_at.elapsed() >= HEARTBEAT_AFTER {
                        let heartbeat = ServerMessage::Heartbeat { server_time_ms: now_ms() };
                        self.send_text(text(&heartbeat)).await?;
                    }
                    quiet.as_mut().reset(self.sent_at + HEARTBEAT_AFTER);
                }
                next = self.journal.next() => match next {
                    Some(message) => self.send_text(message.text_for(self.audience)).await?,
                    None => self.send_snapshot().await?,
                },
            }
        }
    }

    /// Sends the whole state, and then continues with the broadcast messages (the journal) that
    /// follow it.
    async fn send_snapshot(&mut self) -> Result<(), End> {
        let began_at = Instant::now();
        let snapshot = self.live.snapshot();
        self.send_text(snapshot.text.clone()).await?;
        if let Some(alerts) = &snapshot.alerts {
            self.send_text(alerts.text_for(self.audience)).await?;
        }
        self.journal.skip_to(&snapshot, began_at);
        self.on_screen.reset();
        self.columns.restart(&self.live);
        self.send_details(true).await
    }

    /// Sends the messages that are due for this dashboard alone.
    async fn send_details(&mut self, is_at_end: bool) -> Result<(), End> {
        for text in self.on_screen.messages(&self.live, self.journal.cursor(), is_at_end) {
            self.send_text(text).await?;
        }
        Ok(())
    }

    fn receive(&mut self, frame: Option<Result<Message, E>>) -> Result<(), End> {
        let message = match frame {
            None => return Err(End::Broken),
            Some(Err(_)) => return Err(End::Unreadable),
            Some(Ok(message)) => message,
        };
        self.unanswered_pings = 0;
        let invalid = |reason: String| End::Invalid { reason };
        match message {
            Message::Close(_) => return Err(End::Closed),
            Message::Binary(_) => return Err(invalid("only text is read".to_owned())),
            Message::Text(text) => {
                let look = Look::read(&text).map_err(|error| invalid(error.to_string()))?;
                self.on_screen.receive(look);
            }
            Message::Ping(_) | Message::Pong(_) => {}
        }
        Ok(())
    }

    async fn ping(&mut self) -> Result<(), End> {
        if self.unanswered_pings >= UNANSWERED_PINGS {
            return Err(End::Unanswered);
        }
        self.unanswered_pings += 1;
        self.send(Message::Ping(Bytes::new())).await
    }

    async fn send_text(&mut self, text: Utf8Bytes) -> Result<(), End> {
        self.send(Message::Text(text)).await?;
        self.sent_at = Instant::now();
        Ok(())
    }

    async fn send(&mut self, message: Message) -> Result<(), End> {
        tokio::select! {
            // Try sending first. The socket nearly always has capacity, and then no timer is
            // started.
            biased;
            sent = self.socket.send(message) => sent.map_err(|_| End::Broken),
            () = too_slow(&self.stop) => Err(End::TooSlow),
        }
    }
}

#[cfg(test)]
mod tests;
