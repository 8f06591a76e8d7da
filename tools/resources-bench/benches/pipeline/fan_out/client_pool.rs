//! A thousand clients in one process. All receive the same texts, so each text is parsed once.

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

/// Clients that connect at a time.
const CONNECTING: usize = 50;

/// The beginning of a text, which has the time of the server, and its length identify it.
const BEGINNING_BYTES: usize = 256;

/// The numbers of the updates in one text.
type Updates = Arc<[usize]>;

/// The texts seen so far.
pub(super) struct Frames {
    /// `None` when no text holds an update.
    numbers: Option<Numbers>,
    hasher: RandomState,
    parsed: Mutex<ParsedTexts>,
    /// Texts that all clients received together, and their bytes.
    count: AtomicUsize,
    bytes: AtomicUsize,
}

/// Each text builds on the one before. Clients receive them in order, so the text before a new one is
/// parsed already.
#[derive(Default)]
struct ParsedTexts {
    view: View,
    updates: HashMap<(u64, usize), Updates>,
}

/// Texts that one client, or all of them, received.
#[derive(Default)]
pub(super) struct Seen {
    pub(super) updates: usize,
    /// How often a client got a new snapshot because it was behind.
    pub(super) resyncs: usize,
    pub(super) frames: Vec<(Instant, Updates)>,
}

/// Clients that are connected and read.
pub(super) struct ClientPool {
    clients: JoinSet<anyhow::Result<Seen>>,
    /// When the clients stop waiting, once that is known.
    end: tokio::sync::watch::Sender<Option<Deadline>>,
}

impl Frames {
    /// Texts of messages with these numbers.
    pub(super) fn of(numbers: Numbers) -> Self {
        Self { numbers: Some(numbers), ..Self::without_updates() }
    }

    /// Texts of anything else.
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
        // Texts up to the first snapshot have no update of the bench.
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

    /// Texts that all clients received together, without snapshots.
    pub(super) fn count(&self) -> usize {
        self.count.load(Ordering::Relaxed)
    }

    /// Their mean length, in bytes.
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

    /// The texts of all clients, once each has its updates or `limit` is over.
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

/// The number of a message; 0 for one that has none.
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
