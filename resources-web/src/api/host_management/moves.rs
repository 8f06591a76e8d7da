//! Updates the dashboard's settings after a "move", which is the rename or removal of a host. The
//! operator's files are never changed.
//!
//! `resources hub serve` ("the hub") makes the move itself, but leaves the settings to the web
//! server, because the hub must not see the secrets in them. The hub lists a move as *open* until
//! the web server reports it as done, so no move is lost in a restart.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use axum::http::StatusCode;
use resources_core::service::now_ms;
use resources_model::contract::HostName;
use resources_service::editing::exchange::{self, Changes};
use resources_service::editing::{Part, SettingsOperation};
use tokio::time::{Instant, sleep_until};

use super::hub::call_hub;
use crate::api::settings::{Moved, operations};
use crate::error::{ApiError, ApiResult};
use crate::protocol::{HostMove, HostRequest};
use crate::state::AppState;

/// The settings are divided into parts, each of which one service stores and applies. These parts
/// can name a host.
const PARTS: [Part; 4] = [Part::Rules, Part::Levels, Part::Hosts, Part::Status];

/// The delay after a failure starts at this value, and doubles up to `MAX_RETRY_DELAY`.
const FIRST_RETRY_DELAY: Duration = Duration::from_secs(1);
const MAX_RETRY_DELAY: Duration = Duration::from_secs(60);

/// This long after a move, the former name has certainly disappeared from the live state. If a host
/// has that name later, it is a different host.
const GONE_AFTER_MS: u64 = 600_000;

/// Applies the moves that the hub publishes, until the server stops.
pub(crate) async fn run_host_moves(state: Arc<AppState>) {
    if let Some(dir) = state.settings.args.edit.dir.of(HostRequest::DIR) {
        state.closing.run_until_cancelled(watch_open_moves(&state, &dir)).await;
    }
    state.closing.cancelled().await;
}

/// Watches the hub's list of open moves in `dir`, applies new ones, and retries those that fail.
async fn watch_open_moves(state: &AppState, dir: &Path) {
    // The hub may create the directory later, so watch its nearest ancestor that exists.
    let nearest = || dir.ancestors().find(|path| path.is_dir()).unwrap_or(Path::new("."));
    let mut seen: Vec<HostMove> = Vec::new();
    let (mut retry_at, mut wait) = (None, FIRST_RETRY_DELAY);
    loop {
        let watched = nearest();
        let changes = Changes::new(watched).ok();
        while nearest() == watched {
            let open: Vec<HostMove> = exchange::state(dir).ok().flatten().unwrap_or_default();
            if open != seen || retry_at.is_some_and(|at| at <= Instant::now()) {
                if open.is_empty() || catch_up(state).await.is_none() {
                    state.moves.problem.send_replace(None);
                    (retry_at, wait) = (None, FIRST_RETRY_DELAY);
                } else {
                    (retry_at, wait) = (Some(Instant::now() + wait), MAX_RETRY_DELAY.min(wait * 2));
                }
                seen = open;
            }
            match (&changes, retry_at) {
                (Some(changes), None) => changes.next().await,
                (Some(changes), Some(at)) => {
                    tokio::time::timeout_at(at, changes.next()).await.ok();
                }
                // The system's limit of file watches is reached, so poll instead.
                (None, _) => {
                    sleep_until(retry_at.unwrap_or(Instant::now() + MAX_RETRY_DELAY)).await;
                }
            }
        }
    }
}

/// Applies the open moves in the hub's log. If one stays open, returns the reason.
pub(super) async fn catch_up(state: &AppState) -> Option<String> {
    let mut done = state.moves.done.lock().await;
    let outcome = move_open(state, &mut done).await;
    let problem = outcome.unwrap_or_else(|error| Some(error.message().to_owned()));
    let before = state.moves.problem.send_replace(problem.clone());
    if let Some(problem) = problem.as_ref().filter(|_| before != problem) {
        tracing::warn!("settings of a renamed or removed host are left; will retry: {problem}");
    }
    problem
}

/// Applies each open move to each part, and reports the finished moves to the hub. Returns the
/// first failure.
async fn move_open(
    state: &AppState,
    done: &mut BTreeMap<u64, Vec<Part>>,
) -> ApiResult<Option<String>> {
    let open: Vec<HostMove> = call_hub(state, &HostRequest::Moves { done: Vec::new() }).await?;
    done.retain(|id, _| open.iter().any(|one| one.id == *id));
    let mut problem = None;
    for part in PARTS {
        let part_problem = move_in_part(state, part, &open, done).await;
        problem = problem.or(part_problem);
    }
    let finished = done.iter().filter(|(_, parts)| parts.len() == PARTS.len());
    let finished: Vec<u64> = finished.map(|(id, _)| *id).collect();
    if !finished.is_empty() {
        call_hub::<Vec<HostMove>>(state, &HostRequest::Moves { done: finished }).await?;
    }
    Ok(problem)
}

/// Applies the `open` moves to one part in order, and records each success in `done`. Returns the
/// first failure.
async fn move_in_part(
    state: &AppState,
    part: Part,
    open: &[HostMove],
    done: &mut BTreeMap<u64, Vec<Part>>,
) -> Option<String> {
    let mut problem = None;
    // The host names in moves that have failed or are waiting. A later move of such a name must
    // wait too.
    let mut blocked: Vec<&HostName> = Vec::new();
    for host_move @ HostMove { id, from, to, .. } in open {
        if done.get(id).is_some_and(|parts| parts.contains(&part)) {
            continue;
        }
        let names = || std::iter::once(from).chain(to);
        if names().any(|name| blocked.contains(&name)) {
            blocked.extend(names());
            continue;
        }
        let Err(error) = apply_move(state, part, host_move).await else {
            done.entry(*id).or_default().push(part);
            continue;
        };
        problem.get_or_insert_with(|| describe_failure(part, from, &error));
        blocked.extend(names());
        // If the part's service rejected the move as invalid, the move may fail forever, so go on
        // with the moves of other hosts. After any other failure, such as a service that is down,
        // stop until the next retry.
        if error.status() != StatusCode::BAD_REQUEST {
            break;
        }
    }
    problem
}

async fn apply_move(state: &AppState, part: Part, host_move: &HostMove) -> ApiResult<()> {
    if is_name_reused(state, host_move) {
        return Ok(());
    }
    let HostMove { id, at_ms, by, from, to } = host_move;
    let operation =
        SettingsOperation { id: format!("machines/{id}/{at_ms}"), is_rename: to.is_some() };
    let moved = Moved { kind: "host", from: from.as_str(), to: to.as_ref().map(HostName::as_str) };
    operations::update_references(state, part, by, &operation, moved).await
}

/// Whether the former name now belongs to another host, whose settings must stay.
fn is_name_reused(state: &AppState, HostMove { at_ms, from, .. }: &HostMove) -> bool {
    now_ms().saturating_sub(*at_ms) > GONE_AFTER_MS
        && state.live.fleet(|fleet| fleet.has(from.as_str()))
}

/// Removes the dashboard's settings for `host` when there is no hub to log the removal. If some
/// remain, returns the reason.
pub(super) async fn drop_settings(state: &AppState, by: &str, host: &HostName) -> Option<String> {
    let mut problem = None;
    let operation =
        SettingsOperation { id: format!("machines/{host}/{}", now_ms()), is_rename: false };
    let moved = Moved { kind: "host", from: host.as_str(), to: None };
    for part in PARTS {
        if let Err(error) = operations::update_references(state, part, by, &operation, moved).await
        {
            problem = Some(describe_failure(part, host, &error));
        }
    }
    problem
}

fn describe_failure(part: Part, host: &HostName, error: &ApiError) -> String {
    format!("{host} in {}: {}", part.file_name(), error.message())
}
