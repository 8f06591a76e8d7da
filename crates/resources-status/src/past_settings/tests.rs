use resources_model::millis::DAY_MS;

use super::*;
use crate::model::tests::NOW;

/// A hub that reads its record again before each edit. Edits are a day apart, from 1 February 2026 at 18:00 UTC on.
#[derive(Default)]
struct Hub {
    past: PastSettings,
    days: u64,
    paused: &'static str,
    /// Whether the next settings are the first that the hub reads after its start.
    is_starting: bool,
}

impl Hub {
    fn edit(&mut self, text: &str) -> &mut Self {
        self.past = serde_json::from_value(serde_json::json!(self.past)).unwrap();
        self.past.has_recorded = !std::mem::take(&mut self.is_starting);
        self.days += 1;
        let settings_of = |check: &str| CheckSettings {
            hold_ms: None,
            is_paused: Some(self.paused.contains(check)),
        };
        let (pages, now_ms) = (Pages::parse("s.toml", text).unwrap(), NOW + self.days * DAY_MS);
        self.past.record(&pages, true, settings_of, now_ms);
        assert!(!self.past.record(&pages, true, settings_of, now_ms + 1));
        self
    }

    /// Gives the page `a` these entries, such as `Shop:ab` for one of the checks `a` and `b`. Returns
    /// the members that each has had, such as `ab>a`.
    fn show(&mut self, entries: &str) -> String {
        let entry = |(name, checks): (&str, &str)| {
            format!("{{ name = '{name}', checks = {:?} }},", Vec::from_iter(checks.chars()))
        };
        let entries: String =
            entries.split(' ').filter_map(|it| it.split_once(':')).map(entry).collect();
        self.edit(&format!("page.a.show = [{entries}]")).members()
    }

    fn members(&self) -> String {
        let name = |source: &EntrySource| match source {
            EntrySource::Check(name) => name.to_string(),
            EntrySource::Host(host) => host.to_string(),
        };
        let past = |dated: &Dated<Members>| {
            let all = dated.all().iter().map(|(_, it)| it.sources.iter().map(name).collect());
            all.collect::<Vec<String>>().join(">")
        };
        self.past.page("a").unwrap().members().map(past).collect::<Vec<_>>().join(" ")
    }
}

#[test]
fn an_entry_keeps_its_past_through_renames_and_an_undo_and_a_new_one_has_none() {
    let mut hub = Hub::default();
    for (entries, expected) in [
        ("Shop:ab Mail:c", "ab c"),
        ("Mail:d Shop:a", "c>d ab>a"),
        ("Post:d Store:ae", "c>d ab>a>ae"),
        ("Post:d", "c>d"),
        ("", ""),
        ("Post:d Store:ae Other:a", "c>d ab>a>ae a"),
        ("Other:a", "a"),
        ("Other:a Post:x", "a x"),
        ("Other:x Post:a", "a>x x>a"),
        ("Old:x Other:y Post:a", "a>x y x>a"),
        ("Both:xy Post:a", "xy x>a"),
    ] {
        assert_eq!(hub.show(entries), expected, "{entries}");
    }
}

#[test]
fn a_paused_member_is_left_out_from_then_on_unless_all_are() {
    let mut hub = Hub::default();
    for (paused, expected) in
        [("b", "ab>a a"), ("ab", "ab>a>ab a"), ("a", "ab>a>ab>b a"), ("", "ab>a>ab>b>ab a")]
    {
        hub.paused = paused;
        assert_eq!(hub.show("Both:ab One:a"), expected);
    }
}

#[test]
fn a_removed_page_returns_with_its_past_and_another_of_its_name_gets_none() {
    let page = |keys: &str, check: &str| {
        format!("[page.a]\n{keys}\nshow = [{{ name = 'Shop', checks = ['a', '{check}'] }}]")
    };
    for (keys, expected, is_new) in [
        ("target = 99", "ab>ac", false),
        ("title = 'Other'", "ac", true),
        ("secret = '0123456789abcdefghij'", "ac", true),
    ] {
        let mut hub = Hub::default();
        hub.edit(&page("domains = 'a.example'", "b")).edit(&page("", "c")).edit("");
        assert_eq!(hub.edit(&page(keys, "c")).members(), expected);
        assert_eq!(hub.past.page("a").unwrap().replaced_ms > 0, is_new);
        assert_eq!(Vec::from_iter(hub.past.domains()), ["a.example"]);
        assert!(hub.edit("domains = 'a.example'").past.domains().is_empty());
    }
}

#[test]
fn a_page_is_new_if_it_is_added_again_or_given_to_somebody_else_but_not_if_it_is_renamed() {
    let page = |name: &str, title: &str, check: &str| {
        format!(
            "page.{name} = {{ title = '{title}', show = [{{ name = 'Shop', check = '{check}' }}] }}"
        )
    };
    let given_away = page("a", "Other", "c").replace("Shop", "Mail");
    let added = [String::new(), "page.a.title = 'A'".to_owned(), page("a", "A", "b")];
    for (edits, expected) in [
        (&added[..], "b"),
        (&[page("a", "Other", "c")], "a>b>c"),
        (std::slice::from_ref(&given_away), "c"),
        (&[given_away.clone(), page("a", "A", "b")], "a>b"),
        (&[page("a", "Other", "b")], "a>b"),
        (&[page("z", "A", "b"), page("z", "A", "c"), page("a", "A", "c")], "a>b>c"),
    ] {
        let mut hub = Hub::default();
        for text in [page("a", "A", "a"), page("a", "A", "b")].iter().chain(edits) {
            hub.edit(text);
        }
        assert_eq!(hub.members(), expected, "{edits:?}");
        assert_eq!(hub.past.page("a").unwrap().file_stem == "a", expected.starts_with('a'));
    }
}

#[test]
fn a_page_whose_file_was_broken_at_a_start_may_return_with_another_title() {
    let mut hub = Hub::default();
    hub.show("Shop:a");
    hub.show("Shop:b");
    hub.is_starting = true;
    hub.edit("").edit("page.a.title = 'New'");
    hub.edit("page.a = { title = 'New', show = [{ name = 'Shop', check = 'b' }] }");
    assert_eq!(hub.members(), "a>b");
}

#[test]
fn a_host_is_followed_up_to_its_move_and_its_name_is_then_that_of_the_next_host() {
    let mut hub = Hub::default();
    for host in ["a", "b", "c"] {
        hub.edit(&format!("page.a.show = [{{ name = 'Server', host = '{host}' }}]"));
    }
    let (hosts, moved_ms) = (hub.past.hosts(), NOW + 4 * DAY_MS);
    assert_eq!(Vec::from_iter(hosts.iter().map(|it| it.is_interim)), [false, true, false]);
    let moves = ["x", "y", "z"].map(|name| to(name, moved_ms));
    hub.past.move_hosts(&hosts.into_iter().zip(moves).collect());
    assert_eq!(hub.members(), "x>y>z>c");
    assert_eq!(hub.past.hosts().first().map(|it| it.at_ms), Some(moved_ms + 1));
}

fn to(name: &str, moved_ms: u64) -> HostMove {
    HostMove { named_ms: None, to: Some((name.parse().unwrap(), moved_ms..=moved_ms)) }
}

#[test]
fn an_entry_with_the_former_name_of_its_host_keeps_its_past_when_it_returns_or_is_corrected() {
    let page =
        |name: &str, host: &str| format!("page.a.show = [{{ name = '{name}', host = '{host}' }}]");
    for (edits, expected) in [
        (vec![String::new(), page("Server", "b")], "a>c>b"),
        (vec!["page.a.show = []".to_owned(), page("Server", "c")], "a>c>b>c"),
        (vec![page("Other", "c")], "a>c>b>c"),
        (vec![page("Server", "d"), page("Other", "b")], "b"),
    ] {
        let mut hub = Hub::default();
        hub.edit(&page("Server", "a")).edit(&page("Server", "b"));
        let renamed = hub.past.hosts().pop_last().unwrap();
        hub.past.move_hosts(&[(renamed, to("c", NOW + 2 * DAY_MS + 1))].into());
        for text in &edits {
            hub.edit(text);
        }
        assert_eq!(hub.members(), expected, "{edits:?}");
    }
}

#[test]
fn a_month_keeps_its_target_and_its_ends() {
    const HOUR_MS: u64 = DAY_MS / 24;
    let february_ms = NOW + 6 * HOUR_MS;
    let (mut hub, show) = (Hub::default(), "show = [{ name = 'Shop', check = 'a' }]");
    hub.edit(&format!("target = 99\n{show}"));
    hub.edit(&format!("target = 99.9\ntime_zone = '+02:00'\n{show}"));
    let months = hub.past.page(MAIN_PAGE).unwrap().months(NOW + 3 * DAY_MS);
    let found = [0, 1].map(|at| (months[at].time.clone(), months[at].target));
    let expected = [
        (february_ms..february_ms + 28 * DAY_MS - 2 * HOUR_MS, Some(99.9)),
        (february_ms - 31 * DAY_MS..february_ms, Some(99.0)),
    ];
    assert_eq!((months.len(), found), (14, expected));
}
