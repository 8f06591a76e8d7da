//! A web server's alert handling without threads, clock and network, for the simulation. It only
//! passes messages to the board and its database, as the server's tasks do.

use std::path::Path;
use std::time::Instant;

use resources_core::bus::{Delivery, Message, Start};
use resources_history::alerts::{Filter, Page, read_cleared};
use resources_history::{Limits, Location, Recorder, Recording, read};
use resources_model::contract::Removal;
use resources_model::jobs::{Ping, PingMessage};
use rusqlite::Connection;

use super::AlertsFeed;
use crate::alerts::{Board, Event};
use crate::pings::Receiving;
use crate::protocol::AlertEntry;

/// A simulated web server. Dropping it simulates a kill.
#[derive(Debug)]
pub struct SimulatedWeb {
    /// The periods whose uptime the observer's last heartbeat has requested.
    pub uptime_requests: Vec<[u64; 2]>,
    board: Board,
    receiving: Receiving,
    has_changes: bool,
    connection: Connection,
    feed: AlertsFeed,
    /// The recorder gets only removals, as samples change no stored alert.
    recorder: Recorder,
}

impl SimulatedWeb {
    /// Starts with its history in `file`.
    pub fn open(file: &Path, now_ms: u64) -> Self {
        let opened = Recording::open(&Location::File(file.to_owned()), Limits::default());
        let (recording, history) = opened.expect("it opens");
        let mut board = Board::default();
        let (feed, reader) = AlertsFeed::open(&history, &mut board, now_ms).expect("it opens");
        let connection = reader.database().open_reader().expect("it opens");
        for (host, until_ms, successor) in read::removed(&connection).expect("it reads") {
            let name = |name: String| name.parse().expect("a host name");
            board.record_removal(name(host), successor.map(name), until_ms);
        }
        let (receiving, recorder) = (Receiving::default(), recording.into_recorder());
        Self {
            uptime_requests: Vec::new(),
            board,
            receiving,
            has_changes: false,
            connection,
            feed,
            recorder,
        }
    }

    /// Where it starts reading the stream of alerts, and the stream of analyses.
    pub fn starts(&self) -> (Start, Start) {
        (self.feed.start, self.recorder.position().map_or(Start::First, Start::After))
    }

    /// Gives it the time by the wall clock and by the monotonic clock.
    pub fn read_clock(&mut self, now_ms: u64, instant: Instant) {
        self.board.read_clock(now_ms, instant);
    }

    /// Receives all messages that the stream of alerts has for it.
    pub fn receive_alerts(&mut self, deliveries: &[Delivery], now_ms: u64) {
        for delivery in deliveries {
            self.board.advance_to(delivery.position());
            let event = Event::decode(delivery).expect("a valid message");
            if let Event::Heartbeat(_, heartbeat) = &event {
                self.uptime_requests.clone_from(&heartbeat.uptime_requests);
            }
            self.board.apply(event, now_ms);
        }
        self.board.finish_catch_up();
        // A new position alone need not be written, just as while the real writer is busy.
        self.has_changes |= self.board.pending_count() > 0;
    }

    /// Receives a removal. Returns whether history has stored it; if not, pass it in again.
    pub fn receive_removal(&mut self, delivery: &Delivery, now_ms: u64) -> bool {
        let Delivery { topic, body, offset, .. } = delivery;
        let removal = Removal::decode(topic, body).expect("a valid removal");
        let until_ms = removal.until_ms(now_ms);
        self.board.record_removal(removal.host, removal.successor, until_ms);
        let received = self.recorder.receive(topic, body, *offset, now_ms);
        received.and_then(|()| self.recorder.commit(now_ms)).is_ok()
    }

    /// Writes the board's changes, if the disk accepts them.
    pub fn write(&mut self) {
        let Self { board, feed, has_changes, .. } = self;
        if *has_changes && feed.store.write(board.pending(), board.position()).is_ok() {
            board.mark_written();
            *has_changes = false;
        }
    }

    /// The messages to publish. They count as confirmed by the broker.
    pub fn publish(&mut self) -> Vec<Message> {
        if self.board.may_have_messages() { self.board.take_messages() } else { Vec::new() }
    }

    /// The message for `ping`, or a heartbeat; `None` when the broker is down.
    pub fn ping(
        &mut self,
        ping: Option<Ping>,
        broker_is_up: bool,
        now_ms: u64,
    ) -> Option<PingMessage> {
        let message = self.receiving.next(now_ms, ping, self.board.maintenance(now_ms));
        if !broker_is_up {
            self.receiving.fail();
        }
        broker_is_up.then_some(message)
    }

    /// The open alerts that the dashboard and the API show.
    pub fn active(&self) -> Vec<AlertEntry> {
        self.board.active_after(None, &Filter::default(), usize::MAX)
    }

    /// The past alerts in its database.
    pub fn cleared(&self) -> Vec<AlertEntry> {
        let page = Page { filter: Filter::default(), after: None, limit: 1_000_000 };
        read_cleared(&self.connection, &page).expect("it reads")
    }
}
