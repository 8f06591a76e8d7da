use resources_model::checks::Verdict;
use resources_model::month::Month;
use resources_model::uptime::{MonthUptime, PeriodUptime, Times};
use resources_model::zone::Zone;

use super::*;
use crate::model::tests::{MINUTE, NOW, down, file, first_page, maintained, observed};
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

fn page_with(settings: &str, shop: Observed) -> StatusPage {
    let file = first_page(&format!("{settings}\nshow = [{{ check = 'a', name = 'Shop' }}]"));
    StatusPage::new(&file, &[shop], ResultFlow::Arriving, NOW)
}

fn report_of(page: &StatusPage, month: Option<Month>) -> String {
    report::of_month(page, report::chosen(page, month).unwrap())
}

/// The running month and December 2025, both with this uptime.
fn months(percent: f64, is_incomplete: bool) -> Vec<MonthUptime> {
    let total = Times { up_ms: 40_000 * MINUTE, percent: Some(percent), ..Times::default() };
    let month = |month: Month| {
        let std::ops::Range { start: from_ms, end: until_ms } = month.time(&Zone::default());
        let (month, is_running) = (month.to_string(), NOW < until_ms);
        MonthUptime { month, from_ms, until_ms, total, outages: 1, is_running, is_incomplete }
    };
    let running = Month::at(NOW, &Zone::default());
    [running, running.previous()].map(month).into()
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
    let file = first_page(&file);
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
    let mut page = StatusPage::new(&file, &[observed], ResultFlow::Arriving, NOW);
    (page.target, page.entries[0].months) = (Some(99.9), months(99.0, true));
    for (key, phrase) in include_str!("../language/en.toml").parse::<toml::Table>().unwrap() {
        page.language.replace(&key, format!("<x{}<x", phrase.as_str().unwrap())).unwrap();
    }
    let reports = [report_of(&page, None), report::of_entry(&page, &page.entries[0])];
    for document in documents(&page).into_iter().chain(reports) {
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
    let page = page_with("time_zone = 'Europe/Berlin'", Observed::UNKNOWN);
    let span = |from_ms| page.span(from_ms, from_ms + 60 * MINUTE).replace('\u{a0}', " ");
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
        assert_eq!(page.headline(), headline);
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

#[test]
fn a_language_has_its_own_dates_numbers_and_plurals() {
    for (code, expected) in [
        ("de", "31. Jan. 2026, 18:00 UTC|99,9 %|1 Minute|3 Tage|3 Tagen|Januar 2026"),
        ("fr", "31 janv. 2026, 18:00 UTC|99,9 %|1 minute|3 jours|3 jours|janvier 2026"),
        ("es", "31 ene 2026, 18:00 UTC|99,9 %|1 minuto|3 días|3 días|enero de 2026"),
    ] {
        let (page, days) = (page_with(&format!("language = '{code}'"), down(&[])), 4_320 * MINUTE);
        let found = [
            page.time(NOW),
            page.percent(Some(99.9)),
            page.length(MINUTE),
            page.length(days),
            page.length_in_sentence(days),
            page.month(NOW),
        ];
        assert_eq!(found.join("|").replace('\u{a0}', " "), expected);
        assert!(html::page(&page, Period::Day).contains(&format!(r#"lang="{code}""#)));
    }
}

#[test]
fn only_a_whole_month_with_complete_data_meets_or_misses_its_target() {
    for (percent, is_incomplete, rating) in
        [(99.9, false, ">Met<"), (99.899, false, ">Missed<"), (100.0, true, ">Not rated<")]
    {
        let shop = Observed { months: months(percent, is_incomplete), ..down(&[]) };
        let page = page_with("target = '99,9 %'", shop);
        let report = report_of(&page, None);
        assert!(report.contains("Uptime in December 2025") && report.contains(rating), "{report}");
        assert_eq!(report.contains("Incomplete data"), is_incomplete);
        assert!(report_of(&page, "2026-01".parse().ok()).contains(">Not rated<"));
    }
}

#[test]
fn an_old_report_lists_its_incidents_unless_they_are_withdrawn() {
    let withdrawn = format!("withdrawn = [{{ incident = 'incident-{}' }}]", NOW - 200_000 * MINUTE);
    for (settings, count) in [("", 1), (&*withdrawn, 0)] {
        let page = page_with(settings, down(&[(9, Some(8)), (200_000, Some(199_990))]));
        let report = report_of(&page, "2025-09".parse().ok());
        assert_eq!(report.matches("Outage of Shop").count(), count);
    }
}

#[test]
fn a_target_is_not_met_if_hours_of_unknown_time_could_hide_a_miss() {
    for (target, minutes, is_met) in [(99.99, 10, true), (99.9, 360, false), (99.0, 360, true)] {
        let mut shop = Observed { months: months(100.0, false), ..down(&[]) };
        shop.months[1].total.unknown_ms = minutes * MINUTE;
        let report = report_of(&page_with(&format!("target = {target}"), shop), None);
        assert_eq!(report.contains(">Met<"), is_met, "{target}");
    }
}

#[test]
fn a_target_that_unknown_time_cannot_save_is_missed() {
    for (down, rating) in [(40, ">Not rated<"), (41, ">Missed<")] {
        let mut months = months(99.0, true);
        let [up_ms, down_ms, unknown_ms] = [10_000, down, 30_000 - down].map(|it| it * MINUTE);
        months[1].total = Times { up_ms, down_ms, unknown_ms, ..months[1].total };
        let page = page_with("target = 99.9", Observed { months, ..Observed::UNKNOWN });
        assert!(report_of(&page, None).contains(rating), "{down}");
    }
}

#[test]
fn each_month_is_rated_by_its_own_target() {
    let mut page =
        page_with("target = 99.9", Observed { months: months(99.5, false), ..down(&[]) });
    page.months[1].target = Some(99.0);
    let december = report_of(&page, None);
    assert!(december.contains(">Target 99%<") && december.contains(">Met<"), "{december}");
    let all = report::of_entry(&page, &page.entries[0]);
    for cell in [">Target<", ">Not rated (99.9%)<", ">Met (99%)<"] {
        assert!(all.contains(cell), "{cell}: {all}");
    }
}
