//! Opens history, and watches the server's disk and history file. Their problems appear in the
//! dashboard and the log.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use resources_core::service::{Failure, now_ms};
use resources_history::{History, Limits, Reader, Recording};
use resources_model::remedy;
use resources_store::{Disk, Location, OpenError, broker_limit};
use tokio::task::spawn_blocking;
use tokio::time::sleep;

use super::cannot_open;
use crate::alerts::Board;
use crate::alerts_feed::AlertsFeed;
use crate::config::Settings;
use crate::protocol::StorageProblem;
use crate::protocol::StorageProblemKind::{Damaged, DiskFull, DiskLow};
use crate::state::AppState;

/// The disk is polled, because no event reports that it is filling up.
const POLL_INTERVAL: Duration = Duration::from_secs(2);

/// Why the history file could not be opened.
#[derive(Debug)]
pub(super) enum Unopened {
    DiskFull,
    /// The file is damaged. The fields are the error message, which names the file and the remedy,
    /// and the file's modification time. When that time changes, the file may have been repaired,
    /// so it is opened again.
    Damaged(String, Option<SystemTime>),
}

fn limits(settings: &Settings) -> Limits {
    Limits {
        retention: settings.retention,
        max_hosts: settings.args.max_hosts as usize,
        max_bytes: settings.args.history.history_max_size,
    }
}

fn history_file(settings: &Settings) -> Option<&Path> {
    match &settings.history {
        Some(Location::File(path)) => Some(path),
        _ => None,
    }
}

fn changed_at(settings: &Settings) -> Option<SystemTime> {
    history_file(settings)?.metadata().ok()?.modified().ok()
}

/// History, and the alerts that are stored in it.
pub(super) struct Opened {
    /// `None` when history is off or unopened.
    pub(super) recording: Option<Recording>,
    pub(super) history: History,
    pub(super) unopened: Option<Unopened>,
    pub(super) board: Board,
    pub(super) alerts: (AlertsFeed, Reader),
}

impl Opened {
    fn new(recording: Option<Recording>, history: History) -> Result<Self, OpenError> {
        let mut board = Board::default();
        let alerts = AlertsFeed::open(&history, &mut board, now_ms())?;
        Ok(Self { recording, history, unopened: None, board, alerts })
    }

    fn at(location: &Location, settings: &Settings) -> Result<Self, OpenError> {
        let (recording, history) = Recording::open(location, limits(settings))?;
        Self::new(Some(recording), history)
    }
}

/// Opens history. With a full disk or a damaged file the server starts without it, so that the live
/// view works.
pub(super) fn open_history(settings: &Settings) -> Result<Opened, Failure> {
    let Some(location) = &settings.history else {
        return Opened::new(None, History::off()).map_err(cannot_open);
    };
    let (reason, unopened) = match Opened::at(location, settings) {
        Ok(opened) => {
            tracing::info!("storing history in {location}");
            return Ok(opened);
        }
        Err(error) if error.is_out_of_space() => {
            tracing::error!(
                "the disk is full, so history in {location} is opened once there is free space"
            );
            ("the disk is full", Unopened::DiskFull)
        }
        Err(damage @ OpenError::Damaged { .. }) => {
            tracing::error!("{damage}. Until then there is no history");
            (
                "its file is damaged; run `resources repair`",
                Unopened::Damaged(damage.to_string(), changed_at(settings)),
            )
        }
        Err(error) => return Err(cannot_open(error)),
    };
    let without = Opened::new(None, History::unavailable(reason)).map_err(cannot_open)?;
    Ok(Opened { unopened: Some(unopened), ..without })
}

/// Reports problems of the disk and the files, and retries the writes to the users file that failed
/// on a full disk. Returns only if history could not be opened at startup (`unopened`) and can be
/// opened now.
pub(super) async fn watch(state: &Arc<AppState>, unopened: Option<Unopened>) {
    let AppState { settings, history, live, access, bus, .. } = &**state;
    let files = history_file(settings).into_iter().chain(settings.users.as_deref());
    let files: Vec<PathBuf> = files.map(Path::to_owned).collect();
    if files.is_empty() {
        return std::future::pending().await;
    }
    let (limit, mut last_kind) = (broker_limit(bus), None);
    loop {
        let disks = files.iter().filter_map(|file| Some((file, Disk::of(file, limit)?)));
        let low = disks.filter(|(_, disk)| disk.is_low()).min_by_key(|(_, disk)| disk.free_bytes);
        let problem = low.map(|(file, disk)| disk_problem(file, disk, history.deleted()));
        let before = std::mem::replace(&mut last_kind, problem.as_ref().map(|found| found.kind));
        if before != last_kind {
            log_disk_state(problem.as_ref());
        }
        let damage = match &unopened {
            Some(Unopened::Damaged(damage, _)) => Some(damage.as_str()),
            _ => history.reader().and_then(|reader| reader.database().damage()),
        };
        let damage = damage.map(|text| StorageProblem { kind: Damaged, text: text.into() });
        live.change_alerts(|board| board.set_storage(problem.into_iter().chain(damage).collect()));
        sleep(POLL_INTERVAL).await;

        if let Some(users) = &access.users {
            users.flush_pending_writes().await;
        }
        let may_open = match &unopened {
            Some(Unopened::DiskFull) => Disk::of(&files[0], 0).is_none_or(|disk| !disk.is_full()),
            Some(Unopened::Damaged(_, seen_at)) => changed_at(settings) != *seen_at,
            None => false,
        };
        if may_open && can_open(Arc::clone(state)).await {
            return;
        }
    }
}

fn log_disk_state(problem: Option<&StorageProblem>) {
    match problem {
        Some(StorageProblem { kind: DiskFull, text }) => {
            tracing::error!("the disk is full: {text}");
        }
        Some(StorageProblem { text, .. }) => tracing::warn!("the disk is nearly full: {text}"),
        None => tracing::info!("the disk has free space again"),
    }
}

/// Whether a restart would get further with history: it opens, or it turns out to be damaged, which
/// the restart then reports.
async fn can_open(state: Arc<AppState>) -> bool {
    let open = move || {
        let opened = Opened::at(state.settings.history.as_ref()?, &state.settings);
        Some(matches!(opened, Ok(_) | Err(OpenError::Damaged { .. })))
    };
    matches!(spawn_blocking(open).await, Ok(Some(true)))
}

fn disk_problem(file: &Path, disk: Disk, deleted: Option<String>) -> StorageProblem {
    let deleted = deleted.map(|deleted| format!(". Deleted from history to make room: {deleted}"));
    let cause = format!("{}: {disk}{}", file.display(), deleted.unwrap_or_default());
    let text = remedy::join(&cause, "make room there");
    StorageProblem { kind: if disk.is_full() { DiskFull } else { DiskLow }, text: text.into() }
}
