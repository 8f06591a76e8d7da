//! Carries out *operations*, which are changes that span several parts of the settings (such as
//! `rules` and `checks`): renaming or removing a host or check, and undoing that.
//!
//! Each service stores its own part, so an operation is not a transaction. A step that fails is
//! reported in a warning.

use std::sync::Arc;

use resources_core::service::now_ms;
use resources_model::jobs::PREFIX;
use resources_service::editing::{Change, Part, Request, SettingsOperation};
use serde_json::Map;

use super::references::Moved;
use super::{CHANGE_TIMEOUT, call_service, into_change, published};
use crate::api::silences;
use crate::checks::Locations;
use crate::error::{ApiError, ApiResult};
use crate::state::AppState;

/// Checks come first, so that an undo restores a check before the settings that refer to it.
const ORDER: [Part; 5] = [Part::Checks, Part::Rules, Part::Levels, Part::Hosts, Part::Status];

/// Returns the operation that `change` belongs to, or else the operation that it starts.
fn operation_of(part: Part, change: &Change) -> SettingsOperation {
    change.part_of.clone().unwrap_or_else(|| SettingsOperation {
        id: format!("{}/{}/{}", part.name(), change.id, change.at_ms),
        is_rename: false,
    })
}

/// Returns the operation that the user `by` started with the change `id` of `part`.
pub(super) async fn begun_by(
    state: &AppState,
    part: Part,
    id: u64,
    by: &str,
) -> ApiResult<SettingsOperation> {
    let log = published(state, part).await?.changes;
    let first = log.iter().find(|it| it.id == id && it.by == by && it.part_of.is_none());
    first.map(|first| operation_of(part, first)).ok_or_else(|| {
        ApiError::bad_request(format!("belongs_to: you made no change {id} of the {}", part.name()))
    })
}

/// Returns the changes in other parts that belong to the same operation as `change`, and are not
/// undone yet.
pub(super) async fn siblings(
    state: &AppState,
    part: Part,
    change: &Change,
) -> ApiResult<Vec<(Part, Change)>> {
    let (operation, mut found) = (operation_of(part, change), Vec::new());
    // Skip the search if the change cannot have siblings. A change that neither belongs to an
    // operation nor undoes one has siblings only if it removed a check or a job. Checks are in the
    // part `checks`, and jobs in the part `rules`.
    if change.part_of.is_none()
        && change.undoes.is_none()
        && !matches!(part, Part::Checks | Part::Rules)
    {
        return Ok(found);
    }
    for other in ORDER.into_iter().filter(|other| *other != part) {
        let log = published(state, other).await?.changes;
        let is_open = |it: &&Change| {
            operation_of(other, it) == operation
                && log.iter().all(|later| later.undoes != Some(it.id))
        };
        found.extend(log.iter().rev().filter(is_open).map(|it| (other, it.clone())));
    }
    Ok(found)
}

/// Makes a change, and undoes the changes in `to_undo`. If that removes a check or a job, also
/// removes the settings and silences that refer to it.
pub(super) async fn change_with_dependents(
    state: Arc<AppState>,
    part: Part,
    request: Request,
    to_undo: Vec<(Part, Change)>,
) -> ApiResult<Change> {
    // Run the steps in a separate task, so that they are not cancelled halfway when the browser
    // disconnects.
    let task = tokio::spawn(async move { change_all_parts(&state, part, &request, to_undo).await });
    task.await.map_err(|_| ApiError::internal())?
}

async fn change_all_parts(
    state: &AppState,
    part: Part,
    request: &Request,
    to_undo: Vec<(Part, Change)>,
) -> ApiResult<Change> {
    let locations_before = state.live.locations(now_ms());
    let mut change = into_change(call_service(state, part, request, CHANGE_TIMEOUT).await?)?;
    let operation = operation_of(part, &change);
    let mut failures = Vec::new();
    for (other, Change { id, .. }) in to_undo {
        let undo = Request::Undo { by: change.by.clone(), id, part_of: Some(operation.clone()) };
        let undone = call_service(state, other, &undo, CHANGE_TIMEOUT).await.and_then(into_change);
        failures.extend(undone.err().map(|error| (other, error)));
    }
    let gone = match part {
        Part::Checks => gone_checks(state, &change, &locations_before).await?,
        Part::Rules => gone_jobs(&change),
        _ => Vec::new(),
    };
    let mut lost_entries = Vec::new();
    for check in &gone {
        let moved = Moved { kind: "check", from: check, to: None };
        let pages = published(state, Part::Status).await.unwrap_or_default();
        lost_entries.extend(moved.lost_entries(&pages.dashboard));
        for other in [Part::Rules, Part::Status] {
            let updated = update_references(state, other, &change.by, &operation, moved).await;
            failures.extend(updated.err().map(|error| (other, error)));
        }
        if let Err(error) = silences::end_for_check(state, check, &change.by).await {
            change.warnings.push(format!("{check} is still silenced: {}", error.message()));
        }
    }
    for (other, error) in failures {
        change.warnings.push(format!("{} did not follow: {}", other.file_name(), error.message()));
    }
    if !lost_entries.is_empty() {
        change.warnings.push(format!(
            "status pages and their past reports no longer show {}, nor its incidents and notes; \
             undo this to get them back",
            lost_entries.join(", ")
        ));
    }
    Ok(change)
}

/// Returns the check names (`job:NAME`) of the jobs that `change` removed.
fn gone_jobs(change: &Change) -> Vec<String> {
    let gone = change.edits.iter().flat_map(|edit| match (&*edit.path, edit.before.as_object()) {
        ([key], Some(jobs)) if key == "job" => {
            jobs.keys().filter(|name| edit.after[name].is_null()).collect()
        }
        ([key, name], Some(_)) if key == "job" && edit.after.is_null() => vec![name],
        _ => Vec::new(),
    });
    gone.map(|name| [PREFIX, name].concat()).collect()
}

/// Returns the checks that `change` removed, except those that still exist in the operator's file
/// or at another location. `locations` is the state before the change.
async fn gone_checks(
    state: &AppState,
    change: &Change,
    locations: &Locations,
) -> ApiResult<Vec<String>> {
    let now = published(state, Part::Checks).await?;
    let before =
        change.edits.iter().flat_map(|edit| match (&*edit.path, edit.before.as_object()) {
            ([_], Some(checks)) => checks.iter().collect(),
            ([_, name], Some(_)) => vec![(name, &edit.before)],
            _ => Vec::new(),
        });
    let gone = before.filter(|(name, table)| {
        // `locations` still includes the hub as a location of the check, unless the check was
        // disabled there. Any location beyond that one still runs the check.
        let on_hub = usize::from(table["enabled"] != false);
        [&now.dashboard, &now.operator].iter().all(|file| file["check"][name].is_null())
            && locations.check(name).is_none_or(|check| check.places.len() <= on_hub)
    });
    Ok(gone.map(|(name, _)| name.clone()).collect())
}

/// Updates the references in one part after a rename or a removal.
pub(in crate::api) async fn update_references(
    state: &AppState,
    part: Part,
    by: &str,
    operation: &SettingsOperation,
    moved: Moved<'_>,
) -> ApiResult<()> {
    let found = published(state, part).await?;
    let file = state.settings.args.edit.dir.of(part.name()).map(|it| it.join(part.file_name()));
    // If the file exists but the service has not loaded it, its references are unknown. Fail
    // instead of reporting that there was nothing to update.
    let is_empty = found.dashboard.as_object().is_none_or(Map::is_empty);
    let is_unread = found.error.is_some() || found.dashboard.is_null();
    if is_empty && is_unread && file.is_some_and(|file| file.exists()) {
        return Err(ApiError::unavailable(format!("{} has not read that file", part.service())));
    }
    let edits = moved.edits(&found.dashboard);
    if edits.is_empty() {
        return Ok(());
    }
    let request = Request::Change {
        by: by.to_owned(),
        seen: Some(found.revision()),
        edits,
        part_of: Some(operation.clone()),
    };
    into_change(call_service(state, part, &request, CHANGE_TIMEOUT).await?).map(drop)
}
