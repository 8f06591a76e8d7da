//! Decides which events a story can combine.

use std::ops::Range;

use crate::story::{Component, Event, EventKind, HOUR, Host, Job, MINUTE};
use crate::zone::Zone;

const fn overlaps(one: &Range<u64>, other: &Range<u64>, margin: u64) -> bool {
    one.start < other.end + margin && other.start < one.end + margin
}

/// Whether `events` can be combined: people must be able to perform each action, and the guarantees
/// must hold. `docs/internals/guarantees.md` lists the combinations for which they do not.
pub(crate) fn is_supported(events: &[Event], zone: Zone) -> bool {
    events.iter().enumerate().all(|(index, event)| {
        let others = [&events[..index], &events[index + 1..]].concat();
        let span = event.span();
        let any = |margin, is_it: &dyn Fn(EventKind) -> bool| {
            others.iter().any(|other| is_it(other.kind) && overlaps(&other.span(), &span, margin))
        };
        let is_down = |component, span: &Range<u64>| {
            others
                .iter()
                .filter_map(|it| it.downtime(component))
                .any(|down| overlaps(&down, span, 30))
        };
        let sets_state_back = EventKind::sets_state_back;
        let restarts_tracker = |kind: EventKind| {
            let restarts = kind.booting_host().is_some()
                || matches!(
                    kind,
                    EventKind::Sleep(_) | EventKind::Rename(_) | EventKind::Remove(_)
                );
            restarts && kind.host() == event.kind.host()
        };
        let cuts_off = |kind: EventKind| {
            kind == EventKind::SiteGoesDark
                || Some(kind) == event.kind.host().map(EventKind::Dropout)
        };
        let is_planned =
            matches!(event.kind, EventKind::Maintenance | EventKind::NightlyMaintenance);
        let start = event.at - if is_planned { Event::PLANNING } else { 0 };
        let start = start..start;
        let is_near_change = overlaps(&span, &(zone.changes_at()..zone.changes_at()), 2 * HOUR);
        let is_wrong_clock = |kind| matches!(kind, EventKind::ClockIsOff(_));
        match event.kind {
            // These have fixed times, so they follow a wrong clock.
            EventKind::QuietHours(_) | EventKind::RepeatedMaintenance => {
                !any(2 * HOUR, &is_wrong_clock)
                    && !any(2 * Event::PLANNING, &|kind| kind == event.kind)
                    && !is_near_change
            }
            _ if is_planned && (any(2 * HOUR, &is_wrong_clock) || is_near_change) => false,
            kind if kind == EventKind::Acknowledge || kind.is_silence() => {
                // An observer that was down can read the acknowledgement or silence only once the
                // broker is up too.
                let mut downtimes = others.iter().filter_map(|it| it.downtime(Component::Observer));
                let stays_unread = is_down(Component::Observer, &start)
                    && downtimes.any(|down| {
                        (start.start..event.at + 3 * HOUR).contains(&down.end)
                            && is_down(Component::Broker, &(down.end..down.end))
                    });
                !is_down(Component::Web, &start)
                    && !is_down(Component::Broker, &start)
                    && !stays_unread
            }
            kind if kind.booting_host().is_some() => !any(30, &restarts_tracker),
            // The samples that a restarted observer reads again look like a working analyzer.
            EventKind::Kill(Component::Analyzer) => {
                let mut outages = others.iter().filter_map(|it| it.downtime(Component::Broker));
                !outages.any(|down| span.contains(&down.end) && is_down(Component::Observer, &down))
            }
            EventKind::Rename(_) | EventKind::Remove(_) => {
                let is_announced = [Component::Broker, Component::Analyzer]
                    .iter()
                    .all(|component| !is_down(*component, &start));
                // The hub uses the time of a removal to decide which samples were taken before it.
                let has_right_time = !any(MINUTE, &is_wrong_clock);
                // An observer that was down would learn of the rename only after it has read the
                // silence.
                let misses_silence = matches!(event.kind, EventKind::Rename(_))
                    && is_down(Component::Observer, &span)
                    && others.iter().any(|it| {
                        // A second rename moves the silence to a name that is new, too.
                        let is_moved = it.span().contains(&event.at)
                            && any(2 * HOUR, &|kind| kind == event.kind);
                        Some(it.kind) == event.kind.host().map(EventKind::Silence)
                            && (is_moved || (event.at..event.at + 2 * HOUR).contains(&it.at))
                    });
                // The hub knows of a host's return only from a sample.
                let outages = others.iter().filter_map(|it| it.downtime(Component::Broker));
                let heard = outages.filter(|it| it.contains(&span.end)).map(|it| it.end).max();
                let unheard = span.start..heard.unwrap_or(span.end);
                let any = |margin, is_it: &dyn Fn(EventKind) -> bool| {
                    others.iter().any(|it| is_it(it.kind) && overlaps(&it.span(), &unheard, margin))
                };
                is_announced
                    && has_right_time
                    && !misses_silence
                    && !any(MINUTE, &restarts_tracker)
                    && !any(30, &cuts_off)
            }
            // The observer's state and the stream of alerts are two copies, and one must survive.
            EventKind::BrokerLosesData => {
                let is_unread = [Component::Observer, Component::Web]
                    .map(|component| is_down(component, &start));
                let is_announcement =
                    |kind| matches!(kind, EventKind::Rename(_) | EventKind::Remove(_));
                let loses_announcement =
                    is_unread.contains(&true) && any(3 * HOUR, &is_announcement);
                // The web server can publish acknowledgements and silences again only once the
                // broker is back.
                let is_muting =
                    |kind| kind == EventKind::Acknowledge || EventKind::is_silence(kind);
                let mut ends = others
                    .iter()
                    .filter_map(|it| it.downtime(Component::Observer))
                    .map(|down| down.end);
                let loses_muting = is_unread[0]
                    && any(3 * HOUR, &is_muting)
                    && ends.any(|end| span.contains(&end));
                // The exception is a restore onto an empty broker, if little has happened since the
                // backup.
                let is_move = |it: &Event| {
                    it.kind == EventKind::Restore
                        && span.contains(&it.end())
                        && event.end() < it.end() + Event::RESTORING
                        && is_calm_since_backup(it, &others, zone)
                };
                let loses_both = others.iter().any(|it| {
                    it.kind.sets_state_back()
                        && overlaps(&it.span(), &span, 3 * HOUR)
                        && !is_move(it)
                });
                !loses_both && !loses_announcement && !loses_muting
            }
            EventKind::HubDiskIsFull | EventKind::HubDiskIsReadOnly => {
                let loses_both =
                    is_down(Component::Observer, &span) && is_down(Component::Broker, &span);
                // The file stays outdated until the observer starts, even after the disk works again.
                let mut downtimes = others.iter().filter_map(|it| it.downtime(Component::Observer));
                let starts_alone = downtimes.any(|down| {
                    span.contains(&down.start) && is_down(Component::Broker, &(down.end..down.end))
                });
                !any(MINUTE, &sets_state_back) && !loses_both && !starts_alone
            }
            EventKind::Restore => {
                let mut outages = others
                    .iter()
                    .filter(|it| it.kind != EventKind::BrokerLosesData)
                    .filter_map(|it| it.downtime(Component::Broker));
                !any(MINUTE, &sets_state_back)
                    && !outages.any(|down| overlaps(&down, &(span.end..span.end), 30))
            }
            // With a wrong clock, the hub cannot tell which copy of the observer's state is newer.
            EventKind::ClockIsOff(by) => {
                let mut silences = others
                    .iter()
                    .filter(|it| it.kind.is_silence() && overlaps(&it.span(), &span, 2 * HOUR));
                !any(2 * HOUR, &|kind| sets_state_back(kind) || is_wrong_clock(kind))
                    && silences.all(|silence| keeps_its_length(silence, event, by, &others))
            }
            _ => true,
        }
    })
}

/// Whether no alert begins or ends between the backup and the end of the `restore`, apart from
/// those about a short reboot. Such an alert would be in neither the backup nor an empty broker.
fn is_calm_since_backup(restore: &Event, others: &[Event], zone: Zone) -> bool {
    let lost = restore.at - 3 * MINUTE..restore.end() + Event::RESTORING;
    // The run of a job may end an alert from long before.
    let has_run = |job: Job| job.next_run(lost.start - Job::RUN, zone) <= lost.end;
    let is_calm = |it: &Event| {
        let is_short_reboot = matches!(it.kind, EventKind::Reboot(host) if host != Host::Nas)
            && it.length < 40
            && it.at > restore.at;
        let is_steady =
            matches!(it.kind, EventKind::NearlyFullDisk(_) | EventKind::MarkOftenOff(_))
                && it.at + 7 * MINUTE < lost.start + MINUTE
                && lost.end < it.end();
        let is_before = it.kind == EventKind::Acknowledge && it.at < lost.start;
        is_short_reboot || is_steady || is_before || !overlaps(&it.span(), &lost, HOUR)
    };
    !Job::ALL.into_iter().any(has_run) && others.iter().filter(|it| *it != restore).all(is_calm)
}

/// Whether the hub can tell when `silence` ends, although its clock is off `by` seconds during
/// `wrong`. Either the observer runs from the start of the silence on, and sees the clock jump. Or
/// it boots with a clock that is behind, and is corrected in time.
fn keeps_its_length(silence: &Event, wrong: &Event, by: i64, others: &[Event]) -> bool {
    let time = silence.at..silence.end().max(wrong.end());
    let downtimes = others.iter().filter_map(|it| it.downtime(Component::Observer));
    let downtimes: Vec<_> = downtimes.filter(|down| overlaps(down, &time, 30)).collect();
    let is_booted_behind = matches!(&*downtimes, [down] if down.contains(&wrong.at) && silence.at + 30 < down.start)
        && by < 0
        && wrong.end() + 30 < silence.end()
        && !(wrong.at - 30..wrong.end() + 30).contains(&silence.at.saturating_add_signed(-by));
    // The web server publishes a silence again with its own times.
    let is_republished = others
        .iter()
        .any(|it| it.kind == EventKind::BrokerLosesData && overlaps(&it.span(), &time, 30));
    (downtimes.is_empty() || is_booted_behind) && !is_republished
}
