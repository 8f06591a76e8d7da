use std::sync::Arc;

use super::StatusState::{Degraded, Down, Maintenance, Unknown, Up};
use super::*;

pub(crate) const MINUTE: u64 = 60_000;
const DAY: u64 = 24 * 60 * MINUTE;

/// 2026-01-31 18:00 UTC.
pub(crate) const NOW: u64 = 1_769_882_400_000;

/// Settings with the entries Shop and Mail, followed by `notes`.
pub(crate) fn file(notes: &str) -> Arc<StatusFile> {
    let entries = "[[show]]\ncheck = 'a'\nname = 'Shop'\n[[show]]\nhost = 'b'\nname = 'Mail'\n";
    first_page(&format!("{entries}{notes}"))
}

pub(crate) fn first_page(settings: &str) -> Arc<StatusFile> {
    Arc::clone(&crate::Pages::parse("s.toml", settings).unwrap().all()[0])
}

/// An entry with one day of 99.999 % uptime, in one bar.
pub(crate) fn observed(verdict: Verdict) -> Observed {
    let total = Times { up_ms: DAY - 1, down_ms: 1, percent: Some(99.999), ..Times::default() };
    let bars = vec![total];
    let day = PeriodUptime { period: Period::Day, from_ms: NOW - DAY, step_ms: DAY, total, bars };
    Observed { verdict, periods: vec![day], ..Observed::UNKNOWN }
}

/// An entry with these outages, whose times are in minutes before now.
pub(crate) fn down(outages: &[(u64, Option<u64>)]) -> Observed {
    let ago = |minutes| NOW - minutes * MINUTE;
    let outages = outages.iter().map(|&(from, until)| (ago(from), until.map(ago))).collect();
    Observed { outages, ..observed(Verdict::Up) }
}

pub(crate) fn maintained(verdict: Verdict, starts_ms: &[u64]) -> Observed {
    let window = |&from_ms: &u64| MaintenanceWindow {
        from_ms,
        until_ms: from_ms + MINUTE,
        notice: None,
        repeats: true,
    };
    Observed { maintenance: starts_ms.iter().map(window).collect(), ..observed(verdict) }
}

fn page(notes: &str, observed: &[Observed]) -> StatusPage {
    StatusPage::new(&file(notes), observed, ResultFlow::Arriving, NOW)
}

#[test]
fn nothing_is_up_without_current_results() {
    let [up, down, unknown] = [Verdict::Up, Verdict::Down, Verdict::Unknown].map(observed);
    let paused = maintained(Verdict::Down, &[NOW]);
    let switched_off = maintained(Verdict::Unknown, &[NOW]);
    for (one, other, flow, expected) in [
        (&up, &up, ResultFlow::Arriving, (true, Up, [Up, Up])),
        (&up, &unknown, ResultFlow::Arriving, (true, Unknown, [Up, Unknown])),
        (&down, &unknown, ResultFlow::Arriving, (true, Down, [Down, Unknown])),
        (&up, &paused, ResultFlow::Arriving, (true, Maintenance, [Up, Maintenance])),
        (&switched_off, &switched_off, ResultFlow::Arriving, (true, Maintenance, [Maintenance; 2])),
        (&unknown, &unknown, ResultFlow::Arriving, (false, Unknown, [Unknown; 2])),
        (&up, &paused, ResultFlow::Interrupted, (false, Unknown, [Unknown; 2])),
    ] {
        let page = StatusPage::new(&file(""), &[one.clone(), other.clone()], flow, NOW);
        let states = [page.entries[0].state, page.entries[1].state];
        assert_eq!((page.has_results, page.state, states), expected, "{flow:?} {one:?} {other:?}");
    }
}

#[test]
fn a_failure_within_its_hold_is_neither_up_nor_down() {
    for (outages, expected) in [(&[(9, Some(8))], Unknown), (&[(9, None)], Down)] {
        let held = Observed { verdict: Verdict::Down, is_within_hold: true, ..down(outages) };
        let page = page("", &[held, Observed::UNKNOWN]);
        assert_eq!((page.has_results, page.entries[0].state), (true, expected));
    }
}

#[test]
fn outages_that_begin_together_are_one_incident() {
    let page = page("", &[down(&[(100, None)]), down(&[(30, Some(20)), (98, Some(90))])]);
    let found = page.incidents.iter().map(|one| (one.about.join("+"), one.until_ms));
    let expected = [("Mail".to_owned(), Some(NOW - 20 * MINUTE)), ("Shop+Mail".to_owned(), None)];
    assert_eq!(found.collect::<Vec<_>>(), expected);
}

#[test]
fn an_incident_keeps_its_id_as_it_spreads_and_ends() {
    let begun = page("", &[down(&[(9, None)]), down(&[])]);
    let ended = page("", &[down(&[(9, Some(2))]), down(&[(8, Some(1))])]);
    assert_eq!(begun.incidents[0].id, ended.incidents[0].id);
    assert_eq!(ended.incidents[0].until_ms, Some(NOW - MINUTE));
}

#[test]
fn a_note_joins_the_incident_of_its_minute_and_its_names() {
    let shop =
        Observed { outages: vec![(NOW - 600_000 + 30_000, Some(NOW - 300_000))], ..down(&[]) };
    for (time, about, joins) in [
        ("17:50", "[]", true),
        ("17:55", "['Shop', 'Mail']", true),
        ("17:52", "['Mail']", false),
        ("17:49", "[]", false),
        ("17:56", "[]", false),
    ] {
        let note = format!("[[note]]\nat = 2026-01-31 {time}\nabout = {about}\ntext = 'a'");
        let page = page(&note, &[shop.clone(), down(&[])]);
        let counts = (page.incidents[0].notes.len(), page.announcements.len());
        assert_eq!(counts, if joins { (1, 0) } else { (0, 1) }, "{time} {about}");
    }
}

#[test]
fn an_announcement_is_current_until_its_end_or_for_a_week() {
    let notes = [
        "at = 2026-01-25 00:00",
        "at = 2026-01-24 00:00",
        "at = 2025-01-01 00:00\nuntil = 2026-02-01 00:00",
        "at = 2025-01-01 00:00\nuntil = 2026-01-01 00:00",
        "at = 2025-01-01 00:00",
    ];
    let notes = notes.map(|times| format!("[[note]]\ntext = 'a'\n{times}\n")).concat();
    let notes = page(&notes, &[down(&[]), down(&[])]).announcements;
    let current: Vec<bool> = notes.iter().map(|note| note.is_current(NOW)).collect();
    assert_eq!(current, [true, false, false, true]);
    assert_ne!(notes[2].id, notes[3].id);
}

#[test]
fn many_past_incidents_do_not_hide_one_that_lasts() {
    let short: Vec<_> = (1..=60).map(|n| (n * 10, Some(n * 10 - 1))).collect();
    let incidents = page("", &[down(&short), down(&[(200_000, None)])]).incidents;
    assert_eq!((incidents.len(), incidents[50].until_ms), (51, None));
    assert!(page("", &[down(&[(200_000, Some(190_000))]), down(&[])]).incidents.is_empty());
}

#[test]
fn maintenance_is_shown_once_for_all_entries_and_repeats() {
    let daily = maintained(Verdict::Up, &[NOW - DAY, NOW + DAY, NOW + 2 * DAY]);
    let page = page("", &[daily.clone(), daily]);
    let found: Vec<_> = page.maintenance.iter().map(|one| (one.from_ms, one.about.len())).collect();
    assert_eq!((found, page.state), (vec![(NOW + DAY, 2)], Up));
}

#[test]
fn an_entry_that_joins_a_running_maintenance_is_announced_with_it() {
    let first = maintained(Verdict::Up, &[NOW - 30_000]);
    let mut joined = maintained(Verdict::Up, &[NOW - 29_900]);
    joined.maintenance[0].from_ms = NOW - 1;
    let page = page("", &[joined, first]);
    let found: Vec<_> = page.maintenance.iter().map(|one| (one.from_ms, one.about.len())).collect();
    assert_eq!(found, [(NOW - 30_000, 2)]);
}

#[test]
fn an_entry_of_several_checks_is_degraded_while_enough_are_up() {
    let held = Observed { is_within_hold: true, ..observed(Verdict::Down) };
    for (other, expected) in [
        (observed(Verdict::Up), [Up, Up]),
        (observed(Verdict::Down), [Degraded, Down]),
        (Observed::UNKNOWN, [Degraded, Unknown]),
        (held, [Degraded, Unknown]),
        (maintained(Verdict::Down, &[NOW]), [Degraded, Maintenance]),
    ] {
        let needing = |it| Observed::combine(vec![observed(Verdict::Up), other.clone()], it, NOW);
        let entries = page("", &[1, 2].map(needing)).entries;
        assert_eq!([entries[0].state, entries[1].state], expected);
        assert_eq!(serde_json::json!(entries[0])["state"], "up");
    }
}

#[test]
fn a_pinned_note_stays_on_top_and_joins_no_incident() {
    let note = "[[note]]\nat = 2025-01-01 00:00\npinned = true\ntext = 'a'";
    assert!(page(note, &[down(&[(900_000, None)]), down(&[])]).announcements[0].is_current(NOW));
}

#[test]
fn a_note_that_names_its_incident_joins_that_one_among_several_in_its_minute() {
    let outages = vec![(NOW - 20_000, Some(NOW - 10_000)), (NOW - 90_000, Some(NOW - 50_000))];
    for (id_ms, counts) in [(NOW - 90_000, [0, 1]), (1, [1, 0])] {
        let note =
            format!("[[note]]\nat = 2026-01-31 17:59\nincident = 'incident-{id_ms}'\ntext = 'a'");
        let page = page(&note, &[Observed { outages: outages.clone(), ..down(&[]) }, down(&[])]);
        assert_eq!([0, 1].map(|at| page.incidents[at].notes.len()), counts);
    }
}
