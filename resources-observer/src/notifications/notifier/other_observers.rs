//! Detects a second observer on the same exchange, by its heartbeats in the stream of alerts.
//!
//! Two observers share the pings of jobs and replace each other's alerts. A predecessor's heartbeats
//! come before our first one, so only the later ones count, and no clocks are compared.

use resources_model::contract::{Heartbeat, Instance};
use resources_model::remedy;

/// How long another observer must keep sending. Its last heartbeats may arrive after our first.
const OVERLAP_MS: u64 = 10_000;

/// How long it must have sent nothing, while our own heartbeats arrive, to count as stopped.
const STOPPED_AFTER_MS: u64 = 3 * Heartbeat::EVERY_MS;

#[derive(Debug)]
pub(super) struct OtherObservers {
    pub(super) own: Instance,
    /// When our last heartbeat was read back; `None` before the first.
    own_read_ms: Option<u64>,
    /// When another observer's heartbeat was first read.
    other_since_ms: Option<u64>,
    /// How long only our own heartbeats have arrived. An outage of the broker does not count.
    alone_ms: u64,
}

/// What a heartbeat has shown.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum ObserverCount {
    One,
    /// Contains the cause and the remedy.
    Several(String),
}

impl OtherObservers {
    pub(super) fn new(started_ms: u64) -> Self {
        let own = Instance { host: hostname().into(), pid: std::process::id(), started_ms };
        Self { own, own_read_ms: None, other_since_ms: None, alone_ms: 0 }
    }

    /// Starts over, as the stream is read from its beginning.
    pub(super) const fn reset(&mut self) {
        (self.own_read_ms, self.other_since_ms, self.alone_ms) = (None, None, 0);
    }

    /// Records a heartbeat from `sender`. Returns `None` while the count is uncertain.
    pub(super) fn receive(
        &mut self,
        sender: Option<&Instance>,
        now_ms: u64,
    ) -> Option<ObserverCount> {
        if sender == Some(&self.own) {
            let before_ms = self.own_read_ms.replace(now_ms)?;
            self.alone_ms += now_ms.saturating_sub(before_ms).min(Heartbeat::EVERY_MS);
            let is_alone = self.alone_ms > STOPPED_AFTER_MS;
            self.other_since_ms.take_if(|_| is_alone);
            return is_alone.then_some(ObserverCount::One);
        }
        self.own_read_ms?;
        self.alone_ms = 0;
        let since_ms = *self.other_since_ms.get_or_insert(now_ms);
        (now_ms.abs_diff(since_ms) >= OVERLAP_MS).then(|| ObserverCount::Several(self.note(sender)))
    }

    fn note(&self, other: Option<&Instance>) -> String {
        let describe =
            |Instance { host, pid, .. }: &Instance| format!("process {pid} on {host:.64}");
        let (own, other) = (describe(&self.own), other.map_or("another one".to_owned(), describe));
        remedy::join(
            &format!("{own} and {other} repeat alerts, and each misses pings of jobs"),
            "stop one of them, or add --no-observer if it is `resources up`",
        )
    }
}

#[cfg(unix)]
fn hostname() -> String {
    rustix::system::uname().nodename().to_string_lossy().into_owned()
}

#[cfg(not(unix))]
fn hostname() -> String {
    std::env::var("COMPUTERNAME").unwrap_or_default()
}
