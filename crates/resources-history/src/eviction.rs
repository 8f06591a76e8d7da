//! Evicts history that has not expired yet, when the disk is full or history exceeds its size
//! limit.
//!
//! The oldest blocks of the finest tier are deleted first, as the coarser tiers still cover their
//! time. Each tier has a floor: its newest part, which is never evicted. So another program that
//! fills the disk cannot make history delete everything.
//!
//! A *block* holds the compressed values of one series for a fixed span of time. Blocks are evicted
//! by *partition*. Each tier is a partition, and so are the raw samples that are kept for alerts.

use std::time::{Duration, SystemTime};

use humantime::format_rfc3339_seconds;
use resources_store::begin_write;
use rusqlite::Connection;

use super::encoding::OnDamage;
use super::partition::Partition;
use super::retention;
use super::tier::{Retention, Tier};

/// The newest part of each tier, which is never evicted.
const FLOOR: Retention = Retention([
    Duration::from_hours(1),
    Duration::from_hours(1),
    Duration::from_hours(24),
    Duration::from_hours(90 * 24),
]);

/// Why space is needed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum EvictionReason {
    /// The disk is nearly full. The hourly tier and the raw samples that are kept for alerts are
    /// spared.
    DiskLow,
    /// History exceeds `--history-max-size`.
    SizeLimit,
    /// The disk is full, so history cannot be written. Freed pages stay in the file, where no other
    /// program can take them.
    DiskFull,
}

/// The times before which each tier has no data, even though its retention may reach further back.
/// They are in seconds since the Unix epoch, and 0 for a tier that lacks nothing.
#[derive(Debug, Default, Clone, Copy, PartialEq, Eq)]
pub(super) struct Cutoffs {
    /// The data before these times was evicted, in the order of [`Partition::ALL`].
    before_s: [u64; 5],
    /// Before this time the file had an older format, which stored no raw samples.
    raw_since_s: u64,
}

impl Cutoffs {
    fn read(connection: &Connection) -> rusqlite::Result<Self> {
        let raw_since = "SELECT coalesce(max(since_s), 0) FROM raw_since";
        let raw_since_s = connection.query_row(raw_since, [], |row| row.get(0))?;
        let mut cutoffs = Self { raw_since_s, ..Self::default() };
        let mut before = connection
            .prepare("SELECT coalesce(max(before_s), 0) FROM deleted WHERE width_s = ?1")?;
        for (partition, before_s) in Partition::ALL.into_iter().zip(&mut cutoffs.before_s) {
            *before_s = before.query_row([partition.key()], |row| row.get(0))?;
        }
        Ok(cutoffs)
    }

    /// The effective retention: `configured`, shortened to the cutoffs.
    pub(super) fn shorten(self, configured: Retention, now_ms: u64) -> Retention {
        let mut limited = configured;
        let cutoffs = Partition::ALL.into_iter().zip(self.before_s);
        for (partition, before_s) in cutoffs.chain([(Partition::Tier(Tier::Raw), self.raw_since_s)])
        {
            if let Partition::Tier(tier) = partition
                && before_s > 0
            {
                let since = Duration::from_secs((now_ms / 1_000).saturating_sub(before_s));
                limited.0[tier as usize] = limited.of(tier).min(since);
            }
        }
        limited
    }

    /// Describes the evicted data that the `configured` retention would have kept; `None` if there
    /// is none.
    pub(super) fn describe(self, configured: Retention, now_ms: u64) -> Option<String> {
        let eviction =
            Partition::ALL.into_iter().zip(self.before_s).filter(|(partition, before_s)| {
                let tier = if let Partition::Tier(tier) = partition { *tier } else { Tier::Hour };
                *before_s > configured.oldest_s(tier, now_ms)
            });
        let parts: Vec<_> =
            eviction.map(|(partition, before_s)| describe_cutoff(partition, before_s)).collect();
        (!parts.is_empty()).then(|| parts.join(", "))
    }
}

fn describe_cutoff(partition: Partition, before_s: u64) -> String {
    let time = SystemTime::UNIX_EPOCH + Duration::from_secs(before_s);
    format!("{} before {}", partition.describe(), format_rfc3339_seconds(time))
}

/// Evicts history in small steps.
#[derive(Debug)]
pub(super) struct Evictor {
    pub(super) cutoffs: Cutoffs,
    eviction: Option<Eviction>,
}

/// An ongoing eviction of the oldest blocks of one partition.
#[derive(Debug, Clone, Copy)]
struct Eviction {
    /// The index in [`Partition::ALL`].
    partition: usize,
    before_s: u64,
    /// The stored top processes are evicted together with the minute tier, host by host. This is
    /// the id of the last host that is done; `None` if no host is left.
    processes: Option<i64>,
}

impl Evictor {
    pub(super) fn open(connection: &Connection) -> rusqlite::Result<Self> {
        Ok(Self { cutoffs: Cutoffs::read(connection)?, eviction: None })
    }

    /// Whether an eviction is half done, so that some series of a tier have lost their oldest
    /// blocks and others have not.
    pub(super) const fn is_evicting(&self) -> bool {
        self.eviction.is_some()
    }

    /// Evicts a few blocks. Returns `false` if all remaining blocks are protected by the floor.
    pub(super) fn step(
        &mut self,
        connection: &mut Connection,
        reason: EvictionReason,
        now_ms: u64,
        on_damage: OnDamage<'_>,
    ) -> rusqlite::Result<bool> {
        if self.eviction.is_none() {
            self.eviction = next_eviction(connection, reason, now_ms)?;
        }
        let Some(mut eviction) = self.eviction else { return Ok(false) };
        let partition = Partition::ALL[eviction.partition];
        // Late samples may have created blocks before the stored cutoff. Evicting those blocks must
        // not move the cutoff back, as the other data before it is still gone.
        let before_s = eviction.before_s.max(self.cutoffs.before_s[eviction.partition]);
        let transaction = begin_write(connection)?;
        transaction.execute("REPLACE INTO deleted VALUES (?1, ?2)", (partition.key(), before_s))?;
        let has_more = retention::blocks(&transaction, partition, eviction.before_s, on_damage)?;
        if let Some(after) = eviction.processes {
            eviction.processes = retention::processes(&transaction, after, eviction.before_s)?;
        }
        transaction.commit()?;
        self.eviction = (has_more || eviction.processes.is_some()).then_some(eviction);
        if std::mem::replace(&mut self.cutoffs.before_s[eviction.partition], before_s) != before_s {
            let what = describe_cutoff(partition, before_s);
            if reason == EvictionReason::SizeLimit {
                tracing::info!("history has reached --history-max-size: deleting the {what}");
            } else {
                tracing::warn!("the disk is nearly full: deleting the {what} from history");
            }
        }
        Ok(true)
    }
}

/// Chooses what to evict next: the oldest blocks of the first partition that has blocks older than
/// its floor.
fn next_eviction(
    connection: &Connection,
    reason: EvictionReason,
    now_ms: u64,
) -> rusqlite::Result<Option<Eviction>> {
    for (index, partition) in Partition::ALL.into_iter().enumerate() {
        if reason == EvictionReason::DiskLow && partition == Partition::AlertMinutes {
            break;
        }
        let Some(oldest_s) = partition.next_start_s(connection, 0)? else { continue };
        let before_s = oldest_s + partition.tier().span_s();
        if before_s <= FLOOR.oldest_s(partition.tier(), now_ms) {
            let processes = (partition == Partition::Tier(Tier::Minute)).then_some(i64::MIN);
            return Ok(Some(Eviction { partition: index, before_s, processes }));
        }
    }
    Ok(None)
}
