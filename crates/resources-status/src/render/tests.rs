use resources_model::checks::Verdict;
use resources_model::uptime::{PeriodUptime, Times};

use super::*;
use crate::file::StatusFile;
use crate::model::tests::{MINUTE, NOW, file, maintained, observed};
use crate::model::{MaintenanceWindow, Observed, ResultFlow, StatusPage};
use crate::published::Published;

/// The page, the feed and all badges of the first entry.
fn documents(page: &StatusPage) -> [String; 5] {
    [
        html::page(page, Period::Day),
        feed::atom(page, &mut Published::default()),
        badge::overall(page),
        badge::state(page, &page.entries[0]),
        badge::uptime(page, &page.entries[0], Period::Day),
    ]
}

#[test]
fn hostile_texts_stay_text() {
    let text = r#""<x y='z'>\"&]]>\u0000\u001b\uffff\u202e""#;
    let file = format!(
        "title = {text}\ndescription = {text}\nurl = \"https://a.example/'&<x>\"\n\
         [[show]]\ncheck = 'a'\nname = {text}\ngroup = {text}\n\
         [[note]]\nat = 2026-01-31 18:00\ntext = {text}\n\
         [[note]]\nat = 2026-01-30 18:00\ntext = {text}\nabout = {text}"
    );
    let file = StatusFile::parse("s.toml", &file).unwrap().unwrap();
    let notice = Some("<x y='z'>\"&]]>\0\u{202e}".to_owned());
    let observed = Observed {
        maintenance: vec![MaintenanceWindow {
            from_ms: NOW + 1,
            until_ms: NOW + MINUTE,
            notice,
            repeats: false,
        }],
        outages: vec![(NOW - MINUTE, None)],
        ..observed(Verdict::Down)
    };
    for document in documents(&StatusPage::new(&file, &[observed], ResultFlow::Arriving, NOW)) {
        assert!(document.contains("&lt;x y=&#39;z&#39;&gt;&quot;&amp;]]&gt;"), "{document}");
        for raw in ["<x", "'z'", "]]>", "'&", "\0", "\u{1b}", "\u{ffff}", "\u{202e}"] {
            assert!(!document.contains(raw), "{raw:?} in {document}");
        }
    }
}

#[test]
fn page_and_badges_say_that_there_are_no_current_results() {
    let all = [observed(Verdict::Up), observed(Verdict::Up)];
    let [page, _, badges @ ..] =
        documents(&StatusPage::new(&file(""), &all, ResultFlow::Interrupted, NOW));
    assert!(page.contains("No current information") && page.contains("31 Jan 2026, 18:00:00 UTC"));
    assert!(!page.contains("state up") && !page.contains("are up"));
    assert!(badges.iter().all(|badge| badge.contains(">no news<")), "{badges:?}");
}

#[test]
fn a_millisecond_of_outage_shows_in_percentage_and_bar() {
    let all = [observed(Verdict::Up), observed(Verdict::Up)];
    let [page, .., badge] = documents(&StatusPage::new(&file(""), &all, ResultFlow::Arriving, NOW));
    assert!(page.contains("<dd>99.99%</dd>") && badge.contains(">99.99%<"));
    assert!(page.contains(r#"<path class="down" d="M1 25h8v7H1"/>"#), "{page}");
}

#[test]
fn a_percentage_says_how_little_of_its_period_it_counts() {
    let mut young = observed(Verdict::Up);
    let (up_ms, unknown_ms) = (60 * MINUTE, 1_380 * MINUTE);
    young.periods[0].total = Times { up_ms, unknown_ms, percent: Some(100.0), ..Times::default() };
    let page = StatusPage::new(&file(""), &[young.clone(), young], ResultFlow::Arriving, NOW);
    let page = html::page(&page, Period::Day).replace('\u{a0}', " ");
    assert!(page.contains("100% <small>of 1 h</small>") && page.contains(">unknown 23 h<"));
}

#[test]
fn a_new_entry_shows_only_the_time_since_its_first_result() {
    let mut new = observed(Verdict::Down);
    let (up_ms, unknown_ms) = (10 * MINUTE, 2 * MINUTE);
    let total = Times { up_ms, unknown_ms, percent: Some(100.0), ..Times::default() };
    let (from_ms, step_ms, bars) = (NOW - 12 * MINUTE, 12 * MINUTE, vec![total]);
    new.since_first = Some(PeriodUptime { from_ms, step_ms, total, bars, period: Period::Month });
    let page = StatusPage::new(&file(""), &[Observed::UNKNOWN, new], ResultFlow::Arriving, NOW);
    let page = html::page(&page, Period::Day).replace('\u{a0}', " ");
    assert!(page.contains("<span>12 minutes ago</span> <span>unknown 2 min</span>"), "{page}");
    assert_eq!(page.matches("class=\"bars\"").count(), 1);
    assert!(page.contains("</svg>Offline") && !page.contains("Past incidents"));
    assert!(!page.contains("24 hours"), "{page}");
}

#[test]
fn the_periods_end_with_the_time_that_has_data() {
    let day = observed(Verdict::Up).periods.remove(0);
    let lasting = |period, step_ms| PeriodUptime { period, step_ms, ..day.clone() };
    let three_days = Observed {
        periods: Period::ALL.map(|period| lasting(period, period.length_ms())).into(),
        since_first: Some(lasting(Period::Month, 3 * day.step_ms)),
        ..observed(Verdict::Up)
    };
    let page =
        StatusPage::new(&file(""), &[three_days, Observed::UNKNOWN], ResultFlow::Arriving, NOW);
    let page = html::page(&page, DEFAULT_PERIOD);
    let links = r#"24h">24 hours</a><a href="?period=7d" aria-current="page">3 days</a></nav>"#;
    assert!(page.contains(links) && page.contains("None in the last 3 days"), "{page}");
}

#[test]
fn a_bar_is_full_and_has_exactly_the_parts_that_are_not_zero() {
    for case in 1..81 {
        let ms = [1, 3, 9, 27].map(|position| [0, 1, 1_000_000][case / position % 3]);
        let [unknown_ms, maintenance_ms, up_ms, down_ms] = ms;
        let times = Times { up_ms, down_ms, unknown_ms, maintenance_ms, percent: None };
        let heights = bars::heights(&times).map(|(_, height)| height);
        assert_eq!(heights.iter().sum::<u64>(), 32);
        assert_eq!(heights.map(|height| height > 0), ms.map(|ms| ms > 0), "{ms:?}");
    }
    assert_eq!(bars::heights(&Times::default())[0], ("unknown", 32));
}

#[test]
fn the_feed_changes_only_when_something_happens() {
    let feed = |until_ms, now_ms| {
        let shop = Observed { outages: vec![(NOW - MINUTE, until_ms)], ..observed(Verdict::Down) };
        let page = StatusPage::new(
            &file(""),
            &[shop, observed(Verdict::Up)],
            ResultFlow::Arriving,
            now_ms,
        );
        feed::atom(&page, &mut Published::default())
    };
    assert_eq!(feed(None, NOW), feed(None, NOW + 2_000 * MINUTE));
    let id = "<id>urn:resources:status:status#incident-1769882340000</id>";
    let (running, ended) = (feed(None, NOW), feed(Some(NOW), NOW));
    assert!(running.contains(&format!("{id}\n<title>Outage of Shop</title>")), "{running}");
    assert!(ended.contains(&format!("{id}\n<title>Past outage of Shop</title>")), "{ended}");
    assert_eq!(ended.matches("<updated>2026-01-31T18:00:00Z</updated>").count(), 2);
}

#[test]
fn a_span_names_both_zones_when_the_clocks_change() {
    let zone = resources_model::zone::Zone::try_from("Europe/Berlin".to_owned()).unwrap();
    let span =
        |from_ms| describe::span(from_ms, from_ms + 60 * MINUTE, &zone).replace('\u{a0}', " ");
    assert_eq!(span(NOW), "31 Jan 2026, 19:00 to 20:00 CET (1 h)");
    assert_eq!(span(1_792_888_200_000), "25 Oct 2026, 02:30 CEST to 25 Oct 2026, 02:30 CET (1 h)");
}

#[test]
fn a_paused_check_does_not_decide_the_headline() {
    let paused = Observed { is_paused: true, ..Observed::UNKNOWN };
    for (other, headline) in [
        (observed(Verdict::Up), "All monitored services are up"),
        (observed(Verdict::Down), "Mail is down"),
        (Observed::UNKNOWN, "No current information"),
        (paused.clone(), "Monitoring is paused"),
    ] {
        let page = StatusPage::new(&file(""), &[paused.clone(), other], ResultFlow::Arriving, NOW);
        assert_eq!(describe::headline(&page), headline);
        let [html, _, _, badge, _] = documents(&page);
        assert!(html.contains(">Paused<") && badge.contains(">paused<"));
    }
}

#[test]
fn planned_maintenance_stands_above_the_services() {
    let all = [maintained(Verdict::Up, &[NOW + MINUTE]), observed(Verdict::Up)];
    let [html, ..] = documents(&StatusPage::new(&file(""), &all, ResultFlow::Arriving, NOW));
    assert!(html.find("Planned maintenance").unwrap() < html.find("<h2>Services").unwrap());
}
