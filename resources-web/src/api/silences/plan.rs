//! Validates a request for a silence, and turns it into the message that is published. It does no
//! I/O.

use resources_model::alert_subject::{AlertOwner, GROUP_RESOURCE};
use resources_model::calendar::{TimeZone as _, time_of_day_ms};
use resources_model::contract::{AlertKind, AlertMessage, Silence, SilenceMessage, is_in_seconds};
use resources_model::zone::Zone;

use crate::defaults::{MAX_PLANNED_AHEAD_MS, SILENCE_CLOCK_SLACK_MS};
use crate::protocol::NewSilence;

/// Builds the message for a request that the user `by` sent at `now_ms`.
///
/// # Errors
/// Says what is wrong with the request, and what to send instead.
pub(super) fn message(
    request: NewSilence,
    id: Box<str>,
    by: Box<str>,
    now_ms: u64,
) -> Result<SilenceMessage, String> {
    check_maintenance(&request)?;
    let NewSilence { host, resource, kind, for_ms, reason, from_ms, .. } = request;
    if !(1..=Silence::MAX_LENGTH_MS).contains(&for_ms) {
        return Err(format!(
            "for_ms must be from 1 to {} (30 days), not {for_ms}",
            Silence::MAX_LENGTH_MS
        ));
    }
    let requested_ms = from_ms.unwrap_or(now_ms);
    check_begin(requested_ms, now_ms)?;
    let (from_ms, until_ms, timestamp_ms) = (requested_ms, requested_ms + for_ms, now_ms);
    let silence = Silence { id, host, resource, kind, from_ms, until_ms, by, reason, timestamp_ms };
    let mut message = SilenceMessage::from(silence);
    message.repeat = request.repeat;
    message.maintenance = request.maintenance;
    message.status_page = request.status_page;
    message.batch = request.batch;
    message.notice = request.notice.filter(|notice| !notice.trim().is_empty());
    message.validate::<Zone>().map_err(|rejection| rejection.to_string())?;
    message.move_to_first_day::<Zone>();
    if message.from_ms < now_ms {
        begin_now(&mut message, now_ms);
    }
    match message.end_ms().filter(|end_ms| *end_ms < message.until_ms) {
        None => Ok(message),
        Some(end_ms) => Err(format!(
            "the series ends ({end_ms}) before its first occurrence does ({}); choose a later end \
             in repeat.until_ms",
            message.until_ms
        )),
    }
}

/// Moves a silence that would begin in the past to now, so that no outage becomes maintenance after
/// the fact. Later occurrences keep the requested time of day.
fn begin_now(message: &mut SilenceMessage, now_ms: u64) {
    let Silence { from_ms, until_ms, .. } = message.silence;
    if let Some(repeat) = &mut message.repeat {
        let requested = || Zone::named(&repeat.zone).map(|zone| time_of_day_ms(&zone, from_ms));
        repeat.time_of_day_ms = repeat.time_of_day_ms.or_else(requested);
    }
    (message.silence.from_ms, message.silence.until_ms) = (now_ms, now_ms + until_ms - from_ms);
}

fn check_begin(from_ms: u64, now_ms: u64) -> Result<(), String> {
    let problem = if is_in_seconds(from_ms) {
        "looks like seconds; multiply it by 1000"
    } else if from_ms < now_ms.saturating_sub(SILENCE_CLOCK_SLACK_MS) {
        "is in the past, and a silence cannot begin there; choose a later time, or begin now"
    } else if from_ms > now_ms + MAX_PLANNED_AHEAD_MS {
        "is more than two years ahead; choose an earlier time, in milliseconds since 1970"
    } else {
        return Ok(());
    };
    Err(format!("from_ms ({from_ms}) {problem}"))
}

fn check_maintenance(request: &NewSilence) -> Result<(), String> {
    if request.notice.is_some() && !request.maintenance {
        return Err("a notice is shown only for maintenance; set maintenance to true, or write \
                    the text as reason"
            .to_owned());
    }
    let is_about_checks = AlertOwner::of(request.host.as_str()) == AlertOwner::Checks;
    let is_partial = |kind| !(is_about_checks && kind == AlertKind::Failed);
    if request.maintenance && request.kind.is_some_and(is_partial) {
        return Err(
            "maintenance covers every kind of alert; leave out kind or maintenance".to_owned()
        );
    }
    let is_check = |resource: &&str| {
        is_about_checks
            && [AlertMessage::CHECK, GROUP_RESOURCE].iter().any(|it| resource.starts_with(it))
    };
    match request.resource.as_deref().filter(|resource| request.maintenance && !is_check(resource))
    {
        None => Ok(()),
        Some(resource) => Err(format!(
            "only hosts and checks have uptime, so {resource:?} cannot be under maintenance; leave \
             out the resource or maintenance"
        )),
    }
}
