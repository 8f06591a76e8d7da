//! Shows and changes the settings that are made in the dashboard (`/api/v1/settings`).
//!
//! The settings are divided into parts, such as `rules` and `checks`. The service that applies a
//! part also validates and stores it. The web server only checks the visitor's permissions, and
//! passes the request on through the part's shared directory.

#[cfg(test)]
pub(super) mod describe;
pub(super) mod operations;
mod permissions;
mod references;

use std::time::Duration;

use axum::Json;
use axum::extract::Path;
use axum::http::StatusCode;
use axum::http::header::{CONTENT_DISPOSITION, CONTENT_TYPE};
use axum::response::IntoResponse;
use resources_accounts::Role;
use resources_core::service::now_ms;
use resources_history::alerts::time_zones;
use resources_model::checks::Verdict;
use resources_model::dated::Dated;
use resources_model::zone::Zone;
use resources_service::editing::exchange::{self, ExchangeError};
use resources_service::editing::{
    self, Change, Edit, EditError, EditErrorKind, EditResponse, Part, Request,
};
use serde_json::json;
use tokio::sync::Semaphore;

pub(super) use self::references::Moved;
use super::request::{Body, Context};
use crate::error::{ApiError, ApiResult};
use crate::protocol::{
    Editing, NewChange, NewTrial, PartSettings, SettingsChanges, SettingsOverview, TrialResult,
};
use crate::state::AppState;

/// How long a service may take to respond to a change, and to a test notification. Both are shorter
/// than the 15 s after which the dashboard gives up.
const CHANGE_TIMEOUT: Duration = Duration::from_secs(10);
const TRIAL_TIMEOUT: Duration = Duration::from_secs(14);

/// Limits the requests that wait for a service; further ones get 503. Each needs a file watch, and
/// the system's limit on file watches is shared by all processes of a user.
static WAITING: Semaphore = Semaphore::const_new(16);

fn editing(state: &AppState) -> Editing {
    let args = &state.settings.args.edit;
    match (args.editing, &args.dir.settings_dir) {
        (false, _) => Editing::Locked,
        (true, None) => Editing::Off,
        (true, Some(_)) => Editing::On,
    }
}

fn part_dir(state: &AppState, part: Part) -> Option<std::path::PathBuf> {
    state.settings.args.edit.dir.of(part.name())
}

/// Whether the service of `part` is running, and shares the settings directory.
fn is_present(state: &AppState, part: Part) -> bool {
    part_dir(state, part).is_some_and(|dir| exchange::is_accepting_requests(&dir))
}

fn parse_part(name: &str) -> ApiResult<Part> {
    Part::ALL.into_iter().find(|part| part.name() == name).ok_or_else(|| {
        let known = Part::ALL.map(Part::name).join(", ");
        ApiError::not_found(format!("there are no settings called {name:?}; there are {known}"))
    })
}

/// Reads the state that the service of `part` last published; it is empty if the service never did.
pub(super) async fn published(state: &AppState, part: Part) -> ApiResult<editing::State> {
    let Some(dir) = part_dir(state, part) else { return Ok(editing::State::default()) };
    let read = tokio::task::spawn_blocking(move || exchange::state(&dir)).await;
    let read = read.map_err(|_| ApiError::internal())?.map_err(|error| {
        ApiError::unavailable(format!(
            "the directory of the {} cannot be read: {error}",
            part.name()
        ))
    });
    let mut found: editing::State = read?.unwrap_or_default();
    // A service publishes each secret as a placeholder, with a *hint* that the dashboard displays
    // in its place, such as a URL whose token is masked. Older services do not set `is_masked` on
    // such hints, so add that flag here.
    editing::upgrade_hints(&mut found.operator);
    editing::upgrade_hints(&mut found.dashboard);
    Ok(found)
}

/// The hub's time zones, which are those of the observer's rules. There is at least one.
pub(super) async fn hub_zones(state: &AppState) -> ApiResult<Dated<Zone>> {
    let names = state.alerts.read(time_zones).await?;
    let mut zones = names.map(|name| Zone::try_from(name.to_string()).unwrap_or_default());
    // The settings have a new zone some seconds before the observer's heartbeat.
    let rules = published(state, Part::Rules).await.unwrap_or_default();
    let of = |file: &serde_json::Value| file["time_zone"].as_str()?.to_owned().try_into().ok();
    let newest = of(&rules.dashboard).or_else(|| of(&rules.operator));
    zones.set(newest.or_else(|| zones.last().cloned()).unwrap_or_default(), now_ms());
    Ok(zones)
}

pub(super) async fn overview(cx: Context) -> Json<SettingsOverview> {
    let present = Part::ALL.into_iter().filter(|part| is_present(&cx.state, *part)).collect();
    Json(SettingsOverview { editing: editing(&cx.state), present })
}

pub(super) async fn show(cx: Context, Path(part): Path<String>) -> ApiResult<Json<PartSettings>> {
    let part = parse_part(&part)?;
    let found = published(&cx.state, part).await?;
    let error = found.error.clone().map(|cause| {
        let without_cause = || {
            "The dashboard's settings file has an error; admins can see the details here".to_owned()
        };
        if cx.visitor.role >= Role::Admin { cause } else { without_cause() }
    });
    let revision = found.revision();
    let [own, page] =
        [found.operator, found.dashboard].map(|it| permissions::visible(cx.visitor.role, part, it));
    let addresses =
        (part == Part::Status).then(|| cx.state.status_page.settings().addresses([&page, &own]));
    Ok(Json(PartSettings {
        editing: editing(&cx.state),
        service: part.service().to_owned(),
        is_present: is_present(&cx.state, part),
        revision,
        addresses,
        own,
        own_file: found.operator_file,
        page,
        page_file: Some(found.dashboard_file).filter(|path| !path.is_empty()),
        mistake: error,
        warnings: if cx.visitor.role >= Role::Operator { found.warnings } else { Vec::new() },
    }))
}

/// Downloads the dashboard's settings of a part as a TOML file, without their secrets.
pub(super) async fn text(cx: Context, Path(part): Path<String>) -> ApiResult {
    let part = parse_part(&part)?;
    let mut table =
        permissions::visible(cx.visitor.role, part, published(&cx.state, part).await?.dashboard);
    // A check's URL counts as a secret, so it is published as a placeholder with a hint to display.
    // If nothing in the hint is masked, the hint is the complete value, and the download gets that
    // value instead of the placeholder.
    if part == Part::Checks {
        editing::fill_in_hints(&mut table);
    } else if part == Part::Status {
        permissions::remove_secrets(&mut table);
    }
    let headers = [
        (CONTENT_TYPE, "text/plain; charset=utf-8".to_owned()),
        (CONTENT_DISPOSITION, format!("attachment; filename=\"{}\"", part.file_name())),
    ];
    Ok((headers, editing::text_of(part, &table).map_err(edit_error)?).into_response())
}

/// Returns the change log of a part, newest first, with only the edits that the visitor may see.
pub(super) async fn changes(
    cx: Context,
    Path(part): Path<String>,
) -> ApiResult<Json<SettingsChanges>> {
    let part = parse_part(&part)?;
    let mut changes = published(&cx.state, part).await?.changes;
    changes.retain_mut(|Change { edits, .. }| {
        edits.retain(|edit| {
            edit.path.first().is_some_and(|key| permissions::may_see(cx.visitor.role, part, key))
        });
        if part == Part::Status {
            edits.iter_mut().for_each(permissions::hide_secrets);
        }
        !edits.is_empty()
    });
    changes.reverse();
    Ok(Json(SettingsChanges { changes }))
}

pub(super) async fn change(
    cx: Context,
    Path(part): Path<String>,
    body: Body<NewChange>,
) -> ApiResult<Json<Change>> {
    let part = parse_part(&part)?;
    apply(cx, part, body.parse()?).await.map(Json)
}

/// Checks the visitor's permissions for a change, and passes it to the service of `part`.
pub(super) async fn apply(
    cx: Context,
    part: Part,
    NewChange { seen, edits, belongs_to }: NewChange,
) -> ApiResult<Change> {
    if edits.is_empty() {
        return Err(ApiError::bad_request("edits is empty; it has what to change"));
    }
    permissions::check(cx.visitor.role, part, edits.iter().map(|edit| &edit.path))?;
    cx.require_editing()?;
    if !is_present(&cx.state, part) {
        return Err(service_unavailable_with_toml(part, edits));
    }
    let (by, mut part_of) = (cx.author()?, None);
    if let Some((other, id)) = belongs_to {
        part_of = Some(operations::begun_by(&cx.state, other, id, &by).await?);
    }
    let request = Request::Change { by, seen, edits, part_of };
    operations::change_with_dependents(cx.state, part, request, Vec::new()).await
}

/// The error for a change whose service is not available. It carries the change as TOML, which the
/// user can copy into the service's file.
fn service_unavailable_with_toml(part: Part, edits: Vec<Edit>) -> ApiError {
    let mut table = json!({});
    let applied = edits.into_iter().try_for_each(|edit| {
        // The edits are applied to an empty table, which has no list entry to replace. So turn an
        // edit that replaces an entry into one that appends it, which `{}` means.
        Edit { entry: edit.entry.map(|_| json!({})), ..edit }.apply(&mut table)
    });
    match applied.and_then(|()| editing::text_of(part, &table)) {
        Err(error) => edit_error(error),
        // Offer no text if the change refers to a stored secret. Only the service knows the secret,
        // so the text would be incomplete.
        Ok(_) if editing::has_placeholder(&table) => service_unavailable(part),
        Ok(text) => service_unavailable(part).with_text(text),
    }
}

/// Undoes a change, together with the changes in other parts that belong to the same operation.
pub(super) async fn undo(
    cx: Context,
    Path((part, id)): Path<(String, String)>,
) -> ApiResult<Json<Change>> {
    let part = parse_part(&part)?;
    let changes = published(&cx.state, part).await?.changes;
    let change = changes.iter().find(|change| change.id.to_string() == id).ok_or_else(|| {
        ApiError::not_found(format!("the log of the {} has no change {id:?}", part.name()))
    })?;
    permissions::check(cx.visitor.role, part, change.edits.iter().map(|edit| &edit.path))?;
    cx.require_editing()?;
    if change.part_of.as_ref().is_some_and(|operation| operation.is_rename) {
        let message = "this is a part of a rename; undo that under /api/v1/machines/changes";
        return Err(ApiError::new(StatusCode::CONFLICT, message));
    }
    // A change can cause changes in other parts, as when removing a check also removes its entry on
    // the status page. Together they are one operation, and are undone together.
    let to_undo = operations::siblings(&cx.state, part, change).await?;
    for (other, change) in &to_undo {
        permissions::check(cx.visitor.role, *other, change.edits.iter().map(|edit| &edit.path))?;
    }
    let request = Request::Undo { by: cx.author()?, id: change.id, part_of: None };
    operations::change_with_dependents(cx.state, part, request, to_undo).await.map(Json)
}

/// Sends a test notification or runs a check once, optionally with edits that are not saved yet.
pub(super) async fn trial(
    cx: Context,
    Path(part): Path<String>,
    body: Body<NewTrial>,
) -> ApiResult<Json<TrialResult>> {
    let part = parse_part(&part)?;
    let NewTrial { name, edits } = body.parse()?;
    // With edits, a test can make the hub connect to any address, so it counts as editing.
    if !edits.is_empty() {
        cx.require_editing()?;
    }
    match call_service(&cx.state, part, &Request::Trial { name, edits }, TRIAL_TIMEOUT).await? {
        EditResponse::Tried(result) => Ok(Json(TrialResult {
            ok: result.is_ok(),
            text: result.unwrap_or_else(|text| text),
            check: None,
        })),
        EditResponse::Checked(check) => {
            let (ok, text) =
                (check.verdict == Verdict::Up, check.cause.clone().unwrap_or_default());
            Ok(Json(TrialResult { ok, text, check: Some(check) }))
        }
        EditResponse::Refused(error) => Err(edit_error(error)),
        EditResponse::Changed(_) => Err(ApiError::internal()),
    }
}

async fn call_service(
    state: &AppState,
    part: Part,
    request: &Request,
    timeout: Duration,
) -> ApiResult<EditResponse> {
    let dir = part_dir(state, part).ok_or_else(|| service_unavailable(part))?;
    let busy = |_| ApiError::unavailable("too many changes are in progress; try again");
    let _waiting = WAITING.try_acquire().map_err(busy)?;
    exchange::send_request(&dir, request, timeout).await.map_err(|error| match error {
        ExchangeError::NotAccepted => service_unavailable(part),
        ExchangeError::TimedOut => ApiError::new(
            StatusCode::GATEWAY_TIMEOUT,
            format!(
                "{} did not respond in time; check whether the change was made",
                part.service()
            ),
        ),
        ExchangeError::Directory(error) => ApiError::unavailable(format!(
            "nothing was changed, as the web server cannot use {}: {error}",
            dir.display()
        )),
    })
}

fn into_change(response: EditResponse) -> ApiResult<Change> {
    match response {
        EditResponse::Changed(change) => Ok(change),
        EditResponse::Refused(error) => Err(edit_error(error)),
        EditResponse::Tried(_) | EditResponse::Checked(_) => Err(ApiError::internal()),
    }
}

fn service_unavailable(part: Part) -> ApiError {
    ApiError::unavailable(format!(
        "nothing was changed: {} does not run, or shares no --settings-dir with the web server",
        part.service()
    ))
}

pub(super) fn edit_error(EditError { kind, field, reason, detail }: EditError) -> ApiError {
    let status = match kind {
        EditErrorKind::Invalid => StatusCode::BAD_REQUEST,
        EditErrorKind::Conflict => StatusCode::CONFLICT,
        EditErrorKind::Failed => StatusCode::SERVICE_UNAVAILABLE,
    };
    ApiError::new(status, reason).at_field(field).with_detail(detail)
}
