//! Lists active and cleared alerts, acknowledges them, and reports the state of alerting
//! (`/api/v1/alerts` and `/api/v1/alerting`).

use std::collections::HashSet;

use axum::Json;
use axum::extract::Path;
use resources_core::service::now_ms;
use resources_history::alerts::{Filter, Page, read_cleared, read_entry};
use resources_model::contract::{
    Acknowledgement, AcknowledgementMessage, AlertKind, Kind, MAX_TIME_MS,
};
use resources_model::serde_error;

use super::events::publish;
use super::host_name;
use super::query::Query;
use super::request::{Body, Context};
use super::spreadsheet::{Format, Sheet, number, optional, text, utc, variant_name};
use crate::defaults::{DEFAULT_ALERTS_IN_RESPONSE, MAX_ALERTS_IN_RESPONSE};
use crate::error::{ApiError, ApiResult};
#[cfg(test)]
use crate::operation::{Operation, Parameter};
use crate::protocol::{Acknowledged, AlertEntry, AlertList, Alerting, NewAcknowledgement};
use crate::state::AppState;

const PARAMETERS: &[&str] =
    &["state", "host", "resource", "kind", "from", "to", "limit", "before", "format"];

pub(super) async fn alerts(cx: Context) -> ApiResult {
    let query = cx.query(PARAMETERS)?;
    let format = Format::from_query(&query)?;
    let search = AlertQuery::read(&query)?;
    // Read the status before the alerts. Otherwise the server could finish catching up in between,
    // and an incomplete list would be reported as complete.
    let status = cx.state.live.alerts(|board| board.status());
    let (mut alerts, next) = find_page(&cx.state, search).await?;
    if !cx.visitor.sees_causes() {
        alerts.iter_mut().for_each(|entry| entry.hide_cause(cx.visitor.is_link));
    }
    let list = AlertList { status, alerting: alerting_for_visitor(&cx), alerts, next };
    format.respond("alerts", &list, |list| sheet(&list.alerts))
}

/// Returns one page of alerts, the active ones first, and the cursor of the next page if any.
async fn find_page(
    state: &AppState,
    search: AlertQuery,
) -> ApiResult<(Vec<AlertEntry>, Option<Box<str>>)> {
    let AlertQuery { active, cleared, filter, limit, before } = search;
    let (after_active, after_cleared) = match before {
        Some(Cursor { is_cleared: true, last }) => (None, Some(last)),
        before => (before.map(|before| before.last), None),
    };
    // One extra alert shows whether there is a next page.
    let wanted = limit + 1;
    let mut found: Vec<AlertEntry> = Vec::new();
    if active && after_cleared.is_none() {
        let after = after_active.as_ref().map(|(since_ms, id)| (*since_ms, &**id));
        found = state.live.alerts(|board| board.active_after(after, &filter, wanted));
    }
    if cleared && found.len() < wanted {
        let page = Page { filter, after: after_cleared, limit: wanted - found.len() };
        found.extend(cleared_alerts(state, page).await?);
    }
    let has_more = found.len() > limit;
    let mut found = without_duplicates(found);
    found.truncate(limit);
    let next = found.last().filter(|_| has_more).map(Cursor::after);
    Ok((found, next))
}

fn sheet(alerts: &[AlertEntry]) -> Sheet {
    let mut sheet = Sheet::new(
        "id,host,resource,kind,level,percent,value,unit,cause,since_utc,cleared_utc,reason,\
         acknowledged_by,silenced_until_utc",
    );
    let time = |time_ms: Option<u64>| time_ms.map(utc).unwrap_or_default();
    for alert in alerts {
        let details = alert.details.as_deref();
        let unit = details.and_then(|details| details.unit.as_deref());
        sheet.add([
            text(&alert.id),
            text(alert.host.as_str()),
            optional(alert.resource.as_deref()),
            variant_name(alert.kind),
            variant_name(alert.level),
            number(alert.percentage),
            number(details.and_then(|details| details.value)),
            if unit == Some("%") { "%".to_owned() } else { optional(unit) },
            optional(alert.note.as_deref()),
            utc(alert.since_ms),
            time(alert.cleared_ms),
            variant_name(alert.reason),
            optional(alert.acknowledged.as_ref().map(|acknowledged| &*acknowledged.by)),
            time(alert.silenced_until_ms),
        ]);
    }
    sheet
}

/// Removes duplicates. An alert that clears between the search for active alerts and the search for
/// cleared alerts is found by both; only its cleared entry is kept.
fn without_duplicates(mut found: Vec<AlertEntry>) -> Vec<AlertEntry> {
    let cleared = found.iter().filter(|entry| entry.cleared_ms.is_some());
    let cleared: HashSet<Box<str>> = cleared.map(|entry| entry.id.clone()).collect();
    found.retain(|entry| entry.cleared_ms.is_some() || !cleared.contains(&entry.id));
    found
}

/// Returns a page of cleared alerts, both from the database and from the alerts in memory that are
/// not written yet.
async fn cleared_alerts(state: &AppState, page: Page) -> ApiResult<Vec<AlertEntry>> {
    let is_in_page = |entry: &&AlertEntry| {
        let position = (entry.cleared_ms.unwrap_or(0), &entry.id);
        let is_behind = |(cleared_ms, id): &(u64, Box<str>)| position < (*cleared_ms, id);
        page.filter.matches(entry) && page.after.as_ref().is_none_or(is_behind)
    };
    // Read the unwritten alerts before the database. An alert that is written in between is then
    // found twice, instead of not at all.
    let mut found: Vec<AlertEntry> =
        state.live.alerts(|board| board.pending_cleared().filter(is_in_page).cloned().collect());
    let limit = page.limit;
    let stored = state.alerts.read(move |connection| read_cleared(connection, &page)).await?;
    for entry in stored {
        if !found.iter().any(|pending| pending.id == entry.id) {
            found.push(entry);
        }
    }
    found.sort_by(|a, b| (b.cleared_ms, &b.id).cmp(&(a.cleared_ms, &a.id)));
    found.truncate(limit);
    Ok(found)
}

/// Returns the alert `id`, without the details that the visitor may not see.
pub(super) async fn find(cx: &Context, id: String) -> ApiResult<AlertEntry> {
    let Context { state, visitor, .. } = cx;
    let entry = match state.live.alerts(|board| board.entry(&id).cloned()) {
        Some(entry) => Some(entry),
        None => {
            let id = id.clone();
            state.alerts.read(move |connection| read_entry(connection, &id)).await?
        }
    };
    let mut entry =
        entry.ok_or_else(|| ApiError::not_found(format!("there is no alert {id:?}")))?;
    if !visitor.sees_causes() {
        entry.hide_cause(visitor.is_link);
    }
    Ok(entry)
}

pub(super) async fn acknowledge(
    cx: Context,
    Path(id): Path<String>,
    body: Body<NewAcknowledgement>,
) -> ApiResult<Json<AlertEntry>> {
    let NewAcknowledgement { by, note } = body.parse()?;
    let entry = find(&cx, id).await?;
    let event = Acknowledgement {
        id: entry.id.clone(),
        host: entry.host.clone(),
        by: cx.user_name_or(by)?,
        note,
        timestamp_ms: now_ms(),
    };
    event.validate().map_err(ApiError::bad_request)?;
    let host = event.host.clone();
    publish(&cx.state, host, Kind::Acknowledgement, &event, event.timestamp_ms).await?;
    let Acknowledgement { by, note, timestamp_ms, .. } = event;
    let acknowledged = Some(Acknowledged { by, at_ms: timestamp_ms, note });
    Ok(Json(AlertEntry { acknowledged, ..entry }))
}

/// Takes back the acknowledgement of an active alert. Any other alert stays as it is.
pub(super) async fn unacknowledge(
    cx: Context,
    Path(id): Path<String>,
) -> ApiResult<Json<AlertEntry>> {
    cx.require_no_query()?;
    let mut entry = find(&cx, id).await?;
    if let Some(known) = entry.acknowledged.take_if(|_| entry.cleared_ms.is_none()) {
        let acknowledgement = Acknowledgement {
            id: entry.id.clone(),
            host: entry.host.clone(),
            by: cx.user_name()?.unwrap_or_else(|| "anonymous".into()),
            note: None,
            // The acknowledgement may come from a clock that was ahead.
            timestamp_ms: now_ms().max(known.at_ms),
        };
        let message = AcknowledgementMessage { acknowledgement, withdrawn: true };
        publish(&cx.state, entry.host.clone(), Kind::Acknowledgement, &message, now_ms()).await?;
    }
    Ok(Json(entry))
}

/// Reports whether the observer runs, and which notification channels are failing.
pub(super) async fn alerting(cx: Context) -> ApiResult<Json<Alerting>> {
    cx.require_no_query()?;
    Ok(Json(alerting_for_visitor(&cx)))
}

/// Returns the state of alerting, without the failure causes that the visitor may not see.
fn alerting_for_visitor(cx: &Context) -> Alerting {
    let mut alerting = cx.state.live.alerts(|board| board.alerting().clone());
    if !cx.visitor.sees_causes() {
        alerting.hide_causes();
    }
    alerting
}

/// The parameters of a request for alerts.
#[derive(Debug)]
struct AlertQuery {
    /// Whether active alerts are included.
    active: bool,
    /// Whether cleared alerts are included.
    cleared: bool,
    filter: Filter,
    limit: usize,
    before: Option<Cursor>,
}

impl AlertQuery {
    fn read(query: &Query) -> ApiResult<Self> {
        let (active, cleared) = match query.value("state") {
            None | Some("active") => (true, false),
            Some("cleared") => (false, true),
            Some("all") => (true, true),
            Some(other) => {
                return Err(ApiError::bad_request(format!(
                    "state must be active, cleared or all, not {other:?}"
                )));
            }
        };
        let filter = Filter {
            host: query.value("host").map(host_name).transpose()?,
            resource: query.value("resource").map(Into::into),
            kind: query.value("kind").map(alert_kind).transpose()?,
            from_ms: query.time("from")?,
            to_ms: query.time("to")?,
        };
        let limit = query.number("limit", 1..=MAX_ALERTS_IN_RESPONSE)?;
        let limit = limit
            .and_then(|limit| usize::try_from(limit).ok())
            .unwrap_or(DEFAULT_ALERTS_IN_RESPONSE);
        let before = query.value("before").map(Cursor::read).transpose()?;
        Ok(Self { active, cleared, filter, limit, before })
    }
}

fn alert_kind(word: &str) -> ApiResult<AlertKind> {
    serde_json::from_value(word.into()).map_err(|error| {
        // Take the list of kinds from serde's error, so that it includes kinds that are added
        // later.
        let error = error.to_string().replace('`', "");
        let kinds = serde_error::expected(&error).unwrap_or(&error);
        ApiError::bad_request(format!("kind must be {kinds}, not {word:?}"))
    })
}

/// The last alert of a page. The next page begins after it.
#[derive(Debug)]
struct Cursor {
    is_cleared: bool,
    /// The time at which the alert cleared (or began, if it is active), and its id.
    last: (u64, Box<str>),
}

impl Cursor {
    /// Returns the cursor for the page after `last`, in the form that [`read`](Self::read) parses.
    fn after(last: &AlertEntry) -> Box<str> {
        let AlertEntry { id, since_ms, cleared_ms, .. } = last;
        match cleared_ms {
            Some(cleared_ms) => format!("cleared.{cleared_ms}.{id}").into(),
            None => format!("active.{since_ms}.{id}").into(),
        }
    }

    fn read(text: &str) -> ApiResult<Self> {
        let parts = text.split_once('.').and_then(|(state, last)| {
            let is_cleared = state == "cleared";
            let (ms, id) = last.split_once('.').filter(|_| is_cleared || state == "active")?;
            let ms = ms.parse().ok().filter(|ms| *ms <= MAX_TIME_MS)?;
            Some(Self { is_cleared, last: (ms, id.into()) })
        });
        parts.ok_or_else(|| {
            ApiError::bad_request(format!("before must be `next` of a response, not {text:?}"))
        })
    }
}

#[cfg(test)]
pub(super) fn describe() -> Operation {
    let parameters = [
        Parameter::word("state", "Which alerts to return.", &["active", "cleared", "all"], "all")
            .default("active"),
        Parameter::text("host", "Only alerts of this host.", "web-1"),
        Parameter::text("resource", "Only alerts of this resource.", "cpu"),
        Parameter::of::<AlertKind>("kind", "Only alerts of this kind.", "level"),
        Parameter::from("Only alerts that were active at this time or later."),
        Parameter::time("to", "Only alerts that began before this time.", 4_102_444_800_000),
        Parameter::count(
            "limit",
            "The maximum number of alerts to return.",
            MAX_ALERTS_IN_RESPONSE,
            50,
        )
        .default(DEFAULT_ALERTS_IN_RESPONSE),
        Parameter::text(
            "before",
            "For the next page: the value of `next` in the previous response.",
            "active.4102444800000.ffff",
        ),
        Format::describe(),
    ];
    Operation::new("Active and cleared alerts.")
        .details(
            "An empty list means that there are no problems only if `status` and `alerting` \
             are both `on`.",
        )
        .query(PARAMETERS, parameters)
        .json::<AlertList>(200, "Active alerts, then cleared ones; both newest first.")
        .content::<String>(200, "text/csv")
        .status(503, "The database is damaged, or too many requests are waiting for it.")
}

#[cfg(test)]
pub(super) fn describe_acknowledge() -> Operation {
    Operation::new("Acknowledges an alert.")
        .details(super::events::TAKES_EFFECT)
        .path("id", "The id of the alert.", "c1d8a04e92b7")
        .body::<NewAcknowledgement>()
        .json::<AlertEntry>(200, "The alert, with the acknowledgement.")
        .status(404, "The alert does not exist.")
        .publishes()
}

#[cfg(test)]
pub(super) fn describe_unacknowledge() -> Operation {
    Operation::new("Takes back the acknowledgement of an active alert.")
        .details(super::events::TAKES_EFFECT)
        .query(&[], [])
        .path("id", "The id of the alert.", "c1d8a04e92b7")
        .json::<AlertEntry>(200, "The alert.")
        .status(404, "The alert does not exist.")
        .publishes()
}

#[cfg(test)]
pub(super) fn describe_alerting() -> Operation {
    Operation::new("Whether the observer is running, and which notification channels are failing.")
        .query(&[], [])
        .json::<Alerting>(200, "The state of alerting.")
}

#[cfg(test)]
mod tests {
    use resources_model::contract::HostName;

    use super::*;

    fn entry(id: &str, cleared_ms: Option<u64>) -> AlertEntry {
        AlertEntry {
            id: id.into(),
            host: HostName::new("web").unwrap(),
            resource: None,
            kind: AlertKind::Silent,
            level: None,
            percentage: None,
            since_ms: 1,
            timestamp_ms: 1,
            cleared_ms,
            details: None,
            note: None,
            reason: None,
            repeat: None,
            acknowledged: None,
            silenced_until_ms: None,
            item: None,
            progress: None,
            log_lines: resources_model::contract::LogLines::default(),
            text: None,
        }
        .worded()
    }

    #[test]
    fn a_cursor_names_the_last_alert_of_a_page() {
        for (last, is_cleared, at_ms) in
            [(entry("a.b", None), false, 1), (entry("a.b", Some(2)), true, 2)]
        {
            let cursor = Cursor::read(&Cursor::after(&last)).unwrap();
            assert_eq!((cursor.is_cleared, cursor.last), (is_cleared, (at_ms, last.id)));
        }
        for text in ["", "active.1", "active.x.a", "gone.1.a", "cleared.18446744073709551615.a"] {
            assert!(Cursor::read(text).is_err(), "{text}");
        }
    }

    #[test]
    fn an_alert_that_clears_during_the_search_is_listed_once_as_cleared() {
        let (active, cleared) = (entry("b", None), entry("a", Some(2)));
        let found = vec![entry("a", None), active.clone(), cleared.clone()];
        assert_eq!(without_duplicates(found), [active, cleared]);
    }

    #[test]
    fn a_wrong_kind_is_rejected_with_all_kinds() {
        let error = format!("{:?}", alert_kind("event").unwrap_err());
        assert!(
            error.contains("one of level, silent, ") && error.contains("missing, failed"),
            "{error}"
        );
    }
}
