//! Lists, creates and ends silences (`/api/v1/silences`).
//!
//! A silence names exactly one host, and cannot select hosts by label. So silencing a label creates
//! one silence for each host that has the label at that time. `group_silences` copies the silence
//! of a group of checks for each of its members.
//!
//! `plan` validates the times of a new silence, and `subject` what it covers. The model's
//! `contract/silence_message.rs` computes when a recurring silence begins and ends, and the
//! observer's `notifications/triage` suppresses the notifications.

mod plan;
mod subject;

use std::slice;

use axum::Json;
use axum::extract::Path;
use axum::http::StatusCode;
use futures_util::stream::{self, StreamExt as _, TryStreamExt as _};
use resources_core::service::now_ms;
use resources_history::alerts::Filter;
use resources_model::alert_subject::{AlertSubject, silenced_group};
use resources_model::contract::{HostName, Kind, Labels, Silence, SilenceMessage};
use resources_model::zone::Zone;

use super::events;
use super::request::{Body, Context};
use crate::error::{ApiError, ApiResult};
use crate::group_silences::{copies, new_id};
#[cfg(test)]
use crate::operation::{Operation, Parameter};
use crate::protocol::{self, NewLabelSilence, NewSilence, Silences};
use crate::state::AppState;
use crate::status_page_feed::shows_notice;

const END_PARAMETERS: &[&str] = &["by"];

/// The maximum number of a label's silences that wait for the broker's confirm at once.
const MAX_IN_FLIGHT: usize = 128;

pub(super) async fn silences(cx: Context) -> ApiResult<Json<Silences>> {
    cx.require_no_query()?;
    cx.state.live.change_alerts(|board| board.tick(now_ms()));
    Ok(Json(cx.state.live.alerts(|board| Silences {
        silences: board.running_silences(),
        planned: board.planned_silences(),
    })))
}

pub(super) async fn begin(
    cx: Context,
    body: Body<NewSilence>,
) -> ApiResult<(StatusCode, Json<protocol::Silence>)> {
    let silence = new_silence(&cx, body.parse()?)?;
    let copies = match silenced_group(&silence.host, silence.resource.as_deref()) {
        Some(group) => copies_for_members(&cx.state, &silence, group)?,
        None => {
            check_match(&cx.state, &silence, slice::from_ref(&silence.host)).map(|()| vec![])?
        }
    };
    check_capacity(&cx.state, 1 + copies.len())?;
    Ok((StatusCode::CREATED, publish_new(&cx.state, silence, &copies).await?))
}

/// The copies that the `silence` of `group` will get. Fails if there are none, as after a typo.
fn copies_for_members(
    state: &AppState,
    silence: &SilenceMessage,
    group: &str,
) -> ApiResult<Vec<SilenceMessage>> {
    if silence.kind.is_some() {
        return Err(ApiError::bad_request("the silence of a group has no kind; leave it out"));
    }
    let mut members = state.live.locations(now_ms()).checks();
    members.retain(|check| check.group.as_deref() == Some(group));
    if members.is_empty() {
        let message =
            format!("no check is in the group {group:?}; /api/v1/checks lists the groups");
        return Err(ApiError::bad_request(message));
    }
    Ok(members.iter().flat_map(|check| copies(silence, check, silence.timestamp_ms)).collect())
}

/// Creates a silence for each host that has the label now. They all have the same times, which lets
/// the dashboard show them as one.
pub(super) async fn begin_for_label(
    cx: Context,
    body: Body<NewLabelSilence>,
) -> ApiResult<(StatusCode, Json<Silences>)> {
    let NewLabelSilence {
        label,
        resource,
        kind,
        for_ms,
        by,
        reason,
        from_ms,
        repeat,
        maintenance,
        notice,
        status_page,
        batch,
    } = body.parse()?;
    let hosts = hosts_with(&cx.state, &label)?;
    let Some(host) = hosts.first().cloned() else {
        return Err(ApiError::not_found(format!("no host has the label {}", label.trim())));
    };
    let request = NewSilence {
        host,
        resource,
        kind,
        for_ms,
        by,
        reason,
        from_ms,
        repeat,
        maintenance,
        notice,
        status_page,
        batch,
    };
    let first = new_silence(&cx, request)?;
    check_match(&cx.state, &first, &hosts)?;
    check_capacity(&cx.state, hosts.len())?;
    let silences = hosts.into_iter().map(|host| {
        let mut one = first.clone();
        (one.silence.id, one.silence.host) = (new_id(), host);
        one
    });
    let publishing = stream::iter(silences).map(|silence| publish_new(&cx.state, silence, &[]));
    let silences = publishing.buffered(MAX_IN_FLIGHT).map_ok(|Json(one)| one).try_collect().await?;
    Ok((StatusCode::CREATED, Json(Silences { silences, planned: Vec::new() })))
}

fn hosts_with(state: &AppState, label: &str) -> ApiResult<Vec<HostName>> {
    if label == "*" {
        return Ok(state.live.fleet(|fleet| fleet.hosts().map(|it| it.name().clone()).collect()));
    }
    let labels = Labels::parse([label]).map_err(ApiError::bad_request)?;
    let (name, value) = labels.iter().next().ok_or_else(|| {
        ApiError::bad_request("label is empty; write a label such as role=web, or a tag")
    })?;
    Ok(state.live.fleet(|fleet| fleet.labelled(name, value)))
}

fn new_silence(cx: &Context, request: NewSilence) -> ApiResult<SilenceMessage> {
    let by = cx.user_name_or(request.by.clone())?;
    plan::message(request, new_id(), by, now_ms()).map_err(ApiError::bad_request)
}

/// Checks that `silence` can cover an alert of one of `hosts`. The hosts need not have sent any
/// sample yet.
fn check_match(state: &AppState, silence: &Silence, hosts: &[HostName]) -> ApiResult<()> {
    let Silence { host, resource, kind, .. } = silence;
    let checked = subject::check(host.as_str(), resource.as_deref(), *kind);
    let Err(message) = checked.and_then(|()| check_spelling(state, host)) else { return Ok(()) };
    // The checks above know only the alerts that the observer raises, but other programs may
    // publish alerts with other resources. So accept the silence anyway if it covers an active
    // alert.
    let has_alert = |host: &HostName| {
        let filter = Filter { host: Some(host.clone()), ..Filter::default() };
        let active = state.live.alerts(|board| board.active_after(None, &filter, usize::MAX));
        active
            .iter()
            .any(|alert| silence.covers(&silence.host, alert.resource.as_deref(), alert.kind))
    };
    if hosts.iter().any(has_alert) { Ok(()) } else { Err(ApiError::bad_request(message)) }
}

/// Fails if `host` is unknown, but a known host differs from it only in letter case.
fn check_spelling(state: &AppState, host: &HostName) -> Result<(), String> {
    let name = host.as_str();
    let meant = state.live.fleet(|fleet| fleet.in_any_case(name).filter(|_| !fleet.has(name)));
    meant.map_or(Ok(()), |meant| {
        Err(format!("no host is called {host}, and the case of letters counts; write {meant}"))
    })
}

fn check_capacity(state: &AppState, needed: usize) -> ApiResult<()> {
    match state.live.alerts(|board| board.remaining_silence_capacity()) {
        0 => Err(ApiError::unavailable("there are too many silences; end one first")),
        capacity if capacity < needed => Err(ApiError::unavailable(format!(
            "this needs {needed} silences, and there is room for {capacity} more; end some first"
        ))),
        _ => Ok(()),
    }
}

pub(super) async fn end(cx: Context, Path(id): Path<String>) -> ApiResult<Json<protocol::Silence>> {
    let query = cx.query(END_PARAMETERS)?;
    let missing = || ApiError::not_found(format!("there is no silence {id:?} now"));
    let found =
        cx.state.live.alerts(|board| board.open_silences().find(|one| *one.id == id).cloned());
    let message = found.ok_or_else(missing)?;
    if let Some(origin) = &message.copy_of {
        let message = format!(
            "this belongs to the silence {origin} of a group; end that, or take the check out of \
             the group"
        );
        return Err(ApiError::new(StatusCode::CONFLICT, message));
    }
    let by = match cx.user_name()? {
        Some(name) => name,
        None => query.value("by").map_or_else(|| message.by.clone(), Into::into),
    };
    end_now(&cx.state, message, by).await
}

/// Ends the silences of a removed check, which would otherwise mute a new check of that name.
pub(super) async fn end_for_check(state: &AppState, name: &str, by: &str) -> ApiResult<()> {
    let is_of_check = |silence: &&SilenceMessage| {
        // The copy of a group's silence ends if the new check is in another group.
        silence.resource.as_deref().filter(|_| silence.copy_of.is_none()).is_some_and(|resource| {
            AlertSubject::of_silence(silence.host.as_str(), resource).check() == Some(name)
        })
    };
    let silences: Vec<_> =
        state.live.alerts(|board| board.open_silences().filter(is_of_check).cloned().collect());
    for silence in silences {
        end_now(state, silence, by.into()).await.map(drop)?;
    }
    Ok(())
}

async fn end_now(
    state: &AppState,
    mut message: SilenceMessage,
    by: Box<str>,
) -> ApiResult<Json<protocol::Silence>> {
    let now_ms = now_ms();
    message.end_at(now_ms);
    (message.silence.by, message.silence.timestamp_ms) = (by, now_ms);
    publish(state, message).await
}

/// Like [`publish`], with a warning if the silence's notice would show nowhere, nor would that of its
/// `copies`.
async fn publish_new(
    state: &AppState,
    silence: SilenceMessage,
    copies: &[SilenceMessage],
) -> ApiResult<Json<protocol::Silence>> {
    const UNSHOWN: &str = "no status page shows this notice; plan the maintenance in the settings of a \
                           page that has its check or host";
    let is_shown = |one| shows_notice(&state.status_page.settings(), one);
    let is_unshown = silence.notice.is_some() && !copies.iter().chain([&silence]).any(is_shown);
    let mut published = publish(state, silence).await?;
    published.warning = is_unshown.then(|| UNSHOWN.into());
    Ok(published)
}

/// Publishes `silence`, and returns it in the form of the API.
async fn publish(state: &AppState, silence: SilenceMessage) -> ApiResult<Json<protocol::Silence>> {
    silence.validate::<Zone>().map_err(ApiError::bad_request)?;
    let (host, timestamp_ms) = (silence.host.clone(), silence.timestamp_ms);
    events::publish(state, host, Kind::Silence, &silence, timestamp_ms).await?;
    let next = silence.occurrences::<Zone>(timestamp_ms).next();
    Ok(Json(protocol::Silence::new(silence, next, timestamp_ms)))
}

#[cfg(test)]
pub(super) fn describe() -> Operation {
    Operation::new("The current silences and the planned silences.")
        .query(&[], [])
        .json::<Silences>(
            200,
            "The silences. Current ones are sorted by their end, earliest first.",
        )
}

#[cfg(test)]
pub(super) fn describe_begin() -> Operation {
    Operation::new("Begins or plans a silence: a period without notifications about a host.")
        .details(format!(
            "The host need not have sent any sample yet, so a script can silence a host \
             before setting it up. {}",
            events::TAKES_EFFECT
        ))
        .body::<NewSilence>()
        .json::<protocol::Silence>(201, "The silence.")
        .status(
            400,
            "No alert can have this `resource` and `kind`, no check is in the group, `host` differs \
             from a known host only in letter case, `from_ms` is in the past, or `repeat` is wrong.",
        )
        .status(503, "There are already 10,000 silences, or the broker did not confirm within 5 s.")
}

#[cfg(test)]
pub(super) fn describe_for_label() -> Operation {
    Operation::new("Begins a silence for each host that has a label.")
        .details(
            "Only the hosts that have the label now are silenced. All silences have the \
             same times.",
        )
        .body::<NewLabelSilence>()
        .json::<Silences>(201, "The silences, by host.")
        .status(404, "No host has the label.")
        .status(
            503,
            "There are too many silences, or the broker did not confirm. Some of the hosts \
             may have been silenced.",
        )
}

#[cfg(test)]
pub(super) fn describe_end() -> Operation {
    let by = "Who ends the silence, 1–64 characters; by default the user who created it. \
              Ignored if the caller is signed in, or is named by a reverse proxy.";
    Operation::new("Ends a silence early.")
        .details(
            "This also cancels a planned silence, and ends all occurrences of a recurring \
             silence. Past occurrences of maintenance still count as maintenance.",
        )
        .path("id", "The id of the silence.", "20c5f8e6b1a9")
        .query(END_PARAMETERS, [Parameter::text("by", by, "Ada")])
        .json::<protocol::Silence>(200, "The silence with its new end, and who ended it.")
        .status(404, "The silence does not exist.")
        .status(409, "It is the copy of a group's silence, which must be ended instead.")
        .publishes()
}
