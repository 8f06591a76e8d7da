//! Runs up to a thousand WebSocket clients in one process. All receive the same text messages, so
//! each text is parsed only once.

use std::collections::HashMap;
use std::hash::{BuildHasher as _, RandomState};
use std::net::SocketAddr;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use anyhow::Context as _;
use resources_web::client::View;
use serde::Deserialize;
use tokio::task::JoinSet;
use tokio::time::{Instant as Deadline, timeout};

use crate::context::WAIT_TIMEOUT;
use crate::load::Numbers;
use crate::web_server::Client;

/// How many clients connect at the same time.
const CONNECTING: usize = 50;

/// A text is identified by its length and this many leading bytes, which include the server's time.
const BEGINNING_BYTES: usize = 256;

/// The numbers of the updates in one text.
type Updates = Arc<[usize]>;

/// Parses and counts the texts that the clients receive.
pub(super) struct Frames {
    /// `None` for the baseline, whose texts contain no updates.
    numbers: Option<Numbers>,
    hasher: RandomState,
    parsed: Mutex<ParsedTexts>,
    /// The number of texts that all clients have received in total, and their bytes.
    count: AtomicUsize,
    bytes: AtomicUsize,
}

/// The texts that were parsed so far. Each builds on the previous one. Clients receive them in
/// order, so the predecessor of a new text has always been parsed.
#[derive(Default)]
struct ParsedTexts {
    view: View,
    updates: HashMap<(u64, usize), Updates>,
}

/// The updates that one client, or all clients, received.
#[derive(Default)]
pub(super) struct Seen {
    pub(super) updates: usize,
    /// How often a client got a new snapshot because it was behind.
    pub(super) resyncs: usize,
    pub(super) frames: Vec<(Instant, Updates)>,
}

/// Connected clients, each of which reads in its own task.
pub(super) struct ClientPool {
    clients: JoinSet<anyhow::Result<Seen>>,
    /// When the clients stop waiting, once that is known.
    end: tokio::sync::watch::Sender<Option<Deadline>>,
}

impl Frames {
    /// For texts whose updates come from the messages that `numbers` identifies.
    pub(super) fn of(numbers: Numbers) -> Self {
        Self { numbers: Some(numbers), ..Self::without_updates() }
    }

    /// For the baseline's texts, which are only counted.
    pub(super) fn without_updates() -> Self {
        Self {
            numbers: None,
            hasher: RandomState::new(),
            parsed: Mutex::default(),
            count: AtomicUsize::new(0),
            bytes: AtomicUsize::new(0),
        }
    }

    fn updates(&self, text: &str) -> anyhow::Result<Updates> {
        self.count.fetch_add(1, Ordering::Relaxed);
        self.bytes.fetch_add(text.len(), Ordering::Relaxed);
        let Some(numbers) = &self.numbers else { return Ok(Arc::default()) };
        let beginning = &text.as_bytes()[..text.len().min(BEGINNING_BYTES)];
        let key = (self.hasher.hash_one(beginning), text.len());
        let mut parsed = self.parsed.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(updates) = parsed.updates.get(&key) {
            return Ok(Arc::clone(updates));
        }
        // Texts from before the first snapshot contain no update of this benchmark.
        let updates: Updates = if number_of(text)? > parsed.view.number() {
            let samples = parsed.view.read(text)?.samples;
            samples.iter().map(|sample| numbers.number(sample)).collect::<Result<_, _>>()?
        } else {
            Arc::default()
        };
        parsed.updates.insert(key, Arc::clone(&updates));
        Ok(updates)
    }

    /// Parses a snapshot, which a client gets first, and again when it is behind.
    fn snapshot(&self, text: &str) -> anyhow::Result<()> {
        let mut parsed = self.parsed.lock().unwrap_or_else(PoisonError::into_inner);
        if parsed.view == View::default() || number_of(text)? > parsed.view.number() {
            parsed.view.read(text)?;
        }
        Ok(())
    }

    /// The number of texts that all clients have received in total, without snapshots.
    pub(super) fn count(&self) -> usize {
        self.count.load(Ordering::Relaxed)
    }

    /// The mean length of the counted texts, in bytes.
    pub(super) fn mean_bytes(&self) -> usize {
        self.bytes.load(Ordering::Relaxed) / self.count().max(1)
    }
}

impl ClientPool {
    /// Connects `clients`. Each reads until it has `wanted` updates.
    pub(super) async fn connect(
        address: SocketAddr,
        clients: usize,
        wanted: usize,
        frames: &Arc<Frames>,
    ) -> anyhow::Result<Self> {
        let (end, ended) = tokio::sync::watch::channel(None);
        let mut reading = JoinSet::new();
        let mut left = clients;
        while left > 0 {
            let connect = (0..left.min(CONNECTING)).map(|_| Client::connect(address));
            let connected = timeout(WAIT_TIMEOUT, futures_util::future::try_join_all(connect));
            for client in connected.await.context("clients could not connect in time")?? {
                left -= 1;
                reading.spawn(read_updates(client, wanted, Arc::clone(frames), ended.clone()));
            }
        }
        Ok(Self { clients: reading, end })
    }

    /// Returns what all clients received, once each has its updates or `max_wait` has passed.
    pub(super) async fn seen(mut self, max_wait: Duration) -> anyhow::Result<Seen> {
        self.end.send_replace(Some(Deadline::now() + max_wait));
        let mut all = Seen::default();
        while let Some(seen) = self.clients.join_next().await {
            let seen = seen??;
            all.updates += seen.updates;
            all.resyncs += seen.resyncs;
            all.frames.extend(seen.frames);
        }
        Ok(all)
    }
}

/// The sequence number of a WebSocket message; 0 if it has none.
fn number_of(text: &str) -> anyhow::Result<u64> {
    #[derive(Deserialize)]
    struct Numbered {
        #[serde(default)]
        number: u64,
    }
    Ok(serde_json::from_str::<Numbered>(text)?.number)
}

async fn read_updates(
    mut client: Client,
    wanted: usize,
    frames: Arc<Frames>,
    mut ended: tokio::sync::watch::Receiver<Option<Deadline>>,
) -> anyhow::Result<Seen> {
    let mut seen = Seen::default();
    let mut snapshots = 0;
    let mut end: Option<Deadline> = None;
    while seen.updates < wanted {
        let text = tokio::select! {
            text = client.next() => Some(text?),
            Ok(()) = ended.changed(), if end.is_none() => {
                end = *ended.borrow_and_update();
                continue;
            }
            () = over(end) => None,
        };
        let Some((at, text)) = text else { break };
        if text.starts_with(r#"{"type":"snapshot""#) {
            snapshots += 1;
            frames.snapshot(&text)?;
            continue;
        }
        let updates = frames.updates(&text)?;
        if !updates.is_empty() {
            seen.updates += updates.len();
            seen.frames.push((at, updates));
        }
    }
    seen.resyncs = usize::max(snapshots, 1) - 1;
    Ok(seen)
}

async fn over(end: Option<Deadline>) {
    match end {
        Some(end) => tokio::time::sleep_until(end).await,
        None => std::future::pending().await,
    }
}
