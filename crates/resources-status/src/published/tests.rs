use resources_model::checks::Verdict;

use super::*;
use crate::file::StatusFile;
use crate::model::tests::{MINUTE, NOW, down, file, maintained, observed};
use crate::model::{Observed, ResultFlow, StatusPage};
use crate::render::feed;

/// A hub that restarts before each rendering.
#[derive(Default)]
struct Hub {
    stored: String,
    /// The settings that follow the two entries.
    settings: String,
    minutes: u64,
}

impl Hub {
    /// Renders the page a minute later. Also returns the dates in its feed: that of the feed, then
    /// two for each entry.
    fn show(&mut self, shop: Observed) -> (StatusPage, String) {
        let mut published: Published = serde_json::from_str(&self.stored).unwrap_or_default();
        let (observed, now_ms) = ([shop, observed(Verdict::Up)], NOW + self.minutes * MINUTE);
        let file = file(&self.settings);
        let page =
            StatusPage::build(&mut published, &file, &observed, ResultFlow::Arriving, now_ms);
        let feed = feed::atom(&page, &mut published);
        let dates: Vec<&str> =
            feed.match_indices(":00Z<").map(|(at, _)| &feed[at - 5..at]).collect();
        (self.stored, self.minutes) =
            (serde_json::to_string(&published).unwrap(), self.minutes + 1);
        (page, dates.join(" "))
    }

    fn ids(&mut self, outages: &[(u64, Option<u64>)]) -> Vec<String> {
        self.show(down(outages)).0.incidents.into_iter().map(|one| one.id).collect()
    }
}

#[test]
fn late_results_correct_an_incident_and_keep_its_id_publication_and_notes() {
    let settings = "[[note]]\nat = 2026-01-31 17:51\ntext = 'a'".to_owned();
    let mut hub = Hub { settings, ..Hub::default() };
    let (first, dates) = hub.show(down(&[(10, None)]));
    assert_eq!(dates, "17:51 17:50 17:51");
    for (outage, expected) in [
        ((10, None), "17:51 17:50 17:51"),
        ((30, None), "18:02 17:50 18:02"),
        ((5, Some(2)), "18:03 17:50 18:03"),
        ((5, Some(2)), "18:03 17:50 18:03"),
    ] {
        let (page, dates) = hub.show(down(&[outage]));
        let [incident] = &*page.incidents else { panic!("{page:?}") };
        assert_eq!((&incident.id, incident.notes.len()), (&first.incidents[0].id, 1));
        assert_eq!((incident.from_ms, &*dates), (NOW - outage.0 * MINUTE, expected));
    }
}

#[test]
fn an_ongoing_incident_keeps_its_id_when_its_start_moves_past_the_last_rendering() {
    let since = |from_ms| Observed { outages: vec![(from_ms, None)], ..down(&[]) };
    for vanishes_first in [false, true] {
        let mut hub = Hub::default();
        let first = hub.ids(&[(1, None)]);
        if vanishes_first {
            assert!(hub.ids(&[]).is_empty());
        }
        let (page, _) = hub.show(since(NOW + MINUTE / 2));
        assert_eq!(page.incidents[0].id, first[0], "vanishes first: {vanishes_first}");
    }
}

#[test]
fn an_outage_while_the_hub_was_stopped_does_not_continue_an_ongoing_incident() {
    for is_withdrawn in [false, true] {
        let mut hub = Hub::default();
        let first = hub.ids(&[(1, None)]);
        if is_withdrawn {
            hub.settings = format!("[[withdrawn]]\nincident = '{}'", first[0]);
        }
        hub.minutes = 1_000;
        let from_ms = NOW + 500 * MINUTE;
        let (page, _) = hub.show(Observed { outages: vec![(from_ms, None)], ..down(&[]) });
        assert_eq!(page.incidents[0].id, format!("incident-{from_ms}"));
    }
}

#[test]
fn ids_stay_distinct_when_incidents_split_merge_and_return() {
    let mut hub = Hub::default();
    let whole = hub.ids(&[(40, Some(10))]);
    let split = hub.ids(&[(40, Some(10)), (90, Some(80))]);
    assert_eq!(split[0], whole[0]);
    assert_eq!(hub.ids(&[(90, Some(10))]), split[1..]);
    assert!(hub.ids(&[]).is_empty());
    assert_eq!(hub.ids(&[(39, Some(10)), (90, Some(80))]), split);
    assert_eq!(hub.ids(&[(50, Some(10))]), whole);
    let parts = hub.ids(&[(40, Some(10)), (50, Some(45))]);
    assert!(parts[1] == whole[0] && parts[0] != whole[0], "{parts:?}");
}

#[test]
fn a_withdrawn_incident_stays_away_with_its_notes_until_it_is_restored() {
    let note = "[[note]]\nat = 2026-01-31 17:45\ntext = 'a'\n";
    let mut hub = Hub { settings: note.to_owned(), ..Hub::default() };
    let ids = hub.ids(&[(40, Some(10))]);
    hub.settings += &format!("[[withdrawn]]\nincident = '{}'", ids[0]);
    let (page, dates) = hub.show(down(&[(40, Some(10))]));
    assert_eq!((page.incidents.len(), page.announcements.len(), &*dates), (0, 0, "18:01"));
    let later = hub.ids(&[(5, None), (20, Some(10)), (45, Some(30))]);
    assert_eq!(later, [format!("incident-{}", NOW - 5 * MINUTE)]);
    hub.settings = note.to_owned();
    assert_eq!(hub.ids(&[(45, Some(10))]), ids);
}

#[test]
fn planned_events_are_dated_when_they_are_announced() {
    let mut hub = Hub::default();
    assert_eq!(hub.show(down(&[])).1, "18:00");
    let planned = || maintained(Verdict::Up, &[NOW + 500 * MINUTE]);
    for _ in 0..2 {
        assert_eq!(hub.show(planned()).1, "18:01 18:01 18:01");
    }
    for (text, expected) in [("a", "18:03 18:03 18:03"), ("b", "18:04 18:03 18:04")] {
        hub.settings = format!("[[note]]\nat = 2026-03-01 12:00\ntext = '{text}'");
        assert_eq!(hub.show(planned()).1, format!("{expected} 18:01 18:01"));
    }
}

#[test]
fn an_outage_that_begins_after_a_withdrawal_is_a_new_incident() {
    let (began_ms, mut published) = (NOW - MINUTE, Published::default());
    let withdrawn = file(&format!("[[withdrawn]]\nincident = 'incident-{began_ms}'"));
    let mut starts = |file: &StatusFile, again: &[(u64, Option<u64>)], minutes: u64| -> Vec<u64> {
        let mail = Observed { outages: [again, &[(began_ms, Some(NOW))]].concat(), ..down(&[]) };
        let (all, now_ms) = ([down(&[(1, None)]), mail], NOW + minutes * MINUTE);
        let page = StatusPage::build(&mut published, file, &all, ResultFlow::Arriving, now_ms);
        page.incidents.iter().map(|one| one.from_ms).collect()
    };
    assert_eq!(starts(&file(""), &[], 0), [began_ms]);
    assert!(starts(&withdrawn, &[], 1).is_empty());
    let soon = (NOW + 2 * MINUTE, Some(NOW + 3 * MINUTE));
    assert_eq!(starts(&withdrawn, &[soon], 1_000), [soon.0]);
    let later = (NOW + 999 * MINUTE, None);
    assert_eq!(starts(&withdrawn, &[later, soon], 1_001), [later.0, soon.0]);
}

#[test]
fn a_new_zone_moves_only_the_times_of_a_note_that_have_not_passed() {
    let mut published = Published::default();
    let times_ms = ["UTC", "+09:00", "+02:00"].map(|zone| {
        let file = crate::model::tests::first_page(&format!(
            "time_zone = '{zone}'\nshow = [{{ name = 'Shop', check = 'a' }}]\n\
             note = [{{ at = 2026-01-31 17:00, until = 2026-01-31 23:00, text = 'a' }}]"
        ));
        let observed = [observed(Verdict::Up)];
        let page = StatusPage::build(&mut published, &file, &observed, ResultFlow::Arriving, NOW);
        (page.announcements[0].at_ms, page.announcements[0].until_ms)
    });
    let expected = [300, 300, 180].map(|minutes| (NOW - 60 * MINUTE, Some(NOW + minutes * MINUTE)));
    assert_eq!(times_ms, expected);
}
