//! Makes room on a full disk by deleting old history.
//!
//! The oldest rows of the finest tier go first, as the coarser tiers still have their time. Each tier
//! has a floor, so that another program that fills the disk does not cost all of history.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use humantime::format_rfc3339_seconds;
use resources_store::{Disk, begin_write};
use rusqlite::Connection;

use super::retention::{Cut, oldest_s, return_pages};
use super::tier::{Retention, Tier};

/// What is never deleted to make room.
const FLOOR: Retention = Retention {
    ten_seconds: Duration::from_hours(1),
    minute: Duration::from_hours(24),
    hour: Duration::from_hours(90 * 24),
};

/// Size of the reserve, on a disk that is at least 20 times as large.
const RESERVE_BYTES: u64 = 16 << 20;

/// How long it waits after it found nothing more to delete, in milliseconds: looking reads every series.
const REST_MS: u64 = 60_000;

/// Why room is needed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Need {
    /// The disk is nearly full. Finer tiers are deleted, and their pages returned to the system.
    Scarce,
    /// History cannot be written. Hours are deleted too, and the pages stay in the file, where no
    /// other program can take them.
    Full,
}

/// The time before which each tier was deleted to make room, in seconds; 0 when it never was.
#[derive(Debug, Default, Clone, Copy, PartialEq, Eq)]
pub(super) struct Cuts([u64; 3]);

impl Cuts {
    fn read(connection: &Connection) -> rusqlite::Result<Self> {
        let mut cuts = Self::default();
        let mut before = connection
            .prepare("SELECT coalesce(max(before_s), 0) FROM deleted WHERE width_s = ?1")?;
        for tier in Tier::ALL {
            cuts.0[tier as usize] = before.query_row([tier.width_s()], |row| row.get(0))?;
        }
        Ok(cuts)
    }

    /// How far back each tier reaches that is `configured` so.
    pub(super) fn limit(self, configured: Retention, now_ms: u64) -> Retention {
        let [ten_seconds, minute, hour] = Tier::ALL.map(|tier| match self.0[tier as usize] {
            0 => configured.of(tier),
            before_s => configured
                .of(tier)
                .min(Duration::from_secs((now_ms / 1_000).saturating_sub(before_s))),
        });
        Retention { ten_seconds, minute, hour }
    }

    /// What is missing of what is `configured`, for people; `None` when nothing is.
    pub(super) fn describe(self, configured: Retention, now_ms: u64) -> Option<String> {
        let cut = Tier::ALL.into_iter().zip(self.0);
        let cut = cut.filter(|(tier, before_s)| *before_s > configured.oldest_s(*tier, now_ms));
        let parts: Vec<_> = cut.map(|(tier, before_s)| words(tier, before_s)).collect();
        (!parts.is_empty()).then(|| parts.join(", "))
    }
}

fn words(tier: Tier, before_s: u64) -> String {
    let time = SystemTime::UNIX_EPOCH + Duration::from_secs(before_s);
    format!("{} before {}", tier.name(), format_rfc3339_seconds(time))
}

/// Deletes history in steps.
#[derive(Debug)]
pub(super) struct Room {
    pub(super) cuts: Cuts,
    cut: Option<Cut>,
    /// For which need nothing was left to delete, and when.
    at_floor: Option<(Need, u64)>,
}

impl Room {
    pub(super) fn open(connection: &Connection) -> rusqlite::Result<Self> {
        Ok(Self { cuts: Cuts::read(connection)?, cut: None, at_floor: None })
    }

    /// Whether some series lack rows that others of the same tier still have.
    pub(super) const fn is_cutting(&self) -> bool {
        self.cut.is_some()
    }

    /// Deletes a few rows, or returns a few pages. Says whether there was anything to do.
    pub(super) fn step(
        &mut self,
        connection: &mut Connection,
        need: Need,
        now_ms: u64,
    ) -> rusqlite::Result<bool> {
        // The log is then written from its beginning, and needs no more room.
        connection.query_row("PRAGMA wal_checkpoint(PASSIVE)", [], |_| Ok(())).ok();
        if need == Need::Scarce && return_pages(connection)? {
            return Ok(true);
        }
        if self.cut.is_none() {
            let rests = |(rested, at_ms): (Need, u64)| {
                (rested == need || rested == Need::Full) && now_ms.abs_diff(at_ms) < REST_MS
            };
            if self.at_floor.is_some_and(rests) {
                return Ok(false);
            }
            self.cut = next_cut(connection, need, now_ms)?;
        }
        let Some(cut) = self.cut else {
            self.at_floor = Some((need, now_ms));
            return Ok(false);
        };
        let transaction = begin_write(connection)?;
        transaction
            .execute("REPLACE INTO deleted VALUES (?1, ?2)", (cut.tier.width_s(), cut.before_s))?;
        let rest = cut.step(&transaction)?;
        transaction.commit()?;
        self.cut = rest;
        if std::mem::replace(&mut self.cuts.0[cut.tier as usize], cut.before_s) != cut.before_s {
            tracing::warn!(
                "the disk is nearly full: deleting the {} from history",
                words(cut.tier, cut.before_s)
            );
        }
        Ok(true)
    }
}

/// The oldest quarter of the finest tier that is above its floor.
fn next_cut(connection: &Connection, need: Need, now_ms: u64) -> rusqlite::Result<Option<Cut>> {
    for tier in Tier::ALL.into_iter().filter(|tier| *tier != Tier::Hour || need == Need::Full) {
        let Some(oldest_s) = oldest_s(connection, tier)? else { continue };
        let quarter_s = (now_ms / 1_000).saturating_sub(oldest_s) / 4;
        let before_s = tier.bucket_s(oldest_s + quarter_s).min(FLOOR.oldest_s(tier, now_ms));
        // The floor moves with the time. A few rows behind it are not worth a walk.
        if before_s > oldest_s + FLOOR.of(tier).as_secs() / 10 {
            return Ok(Some(Cut::new(tier, before_s)));
        }
    }
    Ok(None)
}

/// A file that holds room for the day when the disk is full: deleting rows needs some, too.
#[derive(Debug)]
pub(super) struct Reserve(PathBuf);

impl Reserve {
    pub(super) fn of(history: &Path) -> Self {
        Self(history.with_added_extension("reserve"))
    }

    /// Gives its room back. Returns whether it had any.
    pub(super) fn release(&self) -> bool {
        fs::remove_file(&self.0).is_ok()
    }

    /// Takes its room, if `disk` can spare it.
    pub(super) fn keep(&self, disk: Disk) {
        let bytes = RESERVE_BYTES.min(disk.total_bytes / 20);
        if disk.free_bytes > disk.scarce_bytes() + bytes
            && let Ok(file) = fs::File::create_new(&self.0)
        {
            #[cfg(target_os = "linux")]
            if let Err(error) =
                rustix::fs::fallocate(&file, rustix::fs::FallocateFlags::empty(), 0, bytes)
            {
                tracing::debug!(%error, "this file system reserves no room");
            }
            drop(file);
        }
    }
}
