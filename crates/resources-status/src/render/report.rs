//! Renders uptime by calendar month as HTML, for the screen and for paper.

use std::cmp::Reverse;

use resources_model::month::Month;
use resources_model::uptime::{MonthUptime, Times};

use super::Escaped;
use super::html::{self, phrase};
use crate::defaults::MAX_STATUS_EVENTS;
use crate::model::{StatusEntry, StatusPage};

/// A target is not met if unknown time could hide a miss. This much of it, about 45 minutes, is
/// tolerated anyway, so that a reboot of the hub does not leave a month without a rating.
const TOLERATED_UNKNOWN_PERCENT: f64 = 0.1;

/// A row's heading as HTML, and its uptime.
type Row<'a> = (String, Option<&'a MonthUptime>);

/// Renders the report of all entries for `month`. The default is the last whole month, or the
/// running one while there are no earlier results.
pub(crate) fn of_month(page: &StatusPage, month: Option<Month>) -> String {
    let running = Month::at(page.made_ms, &page.zone);
    let month = month.unwrap_or(if recorded(page).iter().any(|it| !it.is_running) {
        running.previous()
    } else {
        running
    });
    let time = month.time(&page.zone);
    let entries = page.groups().into_iter().flat_map(|(_, members)| members);
    let rows = entries.map(|StatusEntry { slug, name, months, .. }| {
        let link =
            format!(r#"<a href="?entry={}" dir="auto">{}</a>"#, Escaped(slug), Escaped(name));
        (link, months.iter().find(|it| it.from_ms == time.start))
    });
    let mut incidents: Vec<_> = page.incidents.iter().chain(&page.older_incidents).collect();
    incidents.retain(|it| it.from_ms < time.end && it.until_ms.is_none_or(|ms| ms > time.start));
    incidents.sort_by_key(|it| Reverse(it.length_ms()));
    incidents.truncate(MAX_STATUS_EVENTS);
    incidents.sort_by_key(|it| it.from_ms);
    let incidents: String = incidents.into_iter().map(|it| html::incident(page, it)).collect();
    let content =
        table(page, "service", rows) + &html::section(&phrase(page, "incidents"), &incidents);
    document(
        page,
        &page.language.fill("report_for", &[("month", &page.month(time.start))]),
        &content,
    )
}

/// Renders all months of one entry.
pub(crate) fn of_entry(page: &StatusPage, entry: &StatusEntry) -> String {
    let rows = entry.months.iter().map(|month| (link(page, month), Some(month)));
    let heading = page.language.fill("months_of", &[("name", &entry.name)]);
    document(page, &heading, &table(page, "month", rows))
}

/// The months of the oldest entry.
fn recorded(page: &StatusPage) -> &[MonthUptime] {
    page.entries.iter().map(|entry| &*entry.months).max_by_key(|it| it.len()).unwrap_or_default()
}

fn link(page: &StatusPage, month: &MonthUptime) -> String {
    format!(r#"<a href="?month={}">{}</a>"#, month.month, Escaped(&page.month(month.from_ms)))
}

fn document(page: &StatusPage, heading: &str, content: &str) -> String {
    let made = page
        .language
        .fill("made", &[("time", &page.time(page.made_ms)), ("zone", &page.zone.name)]);
    let months: String = recorded(page).iter().map(|month| link(page, month)).collect();
    let main = format!(
        r#"<section><h2>{}</h2><p class="time">{}</p><p class="months">{months}</p></section>{content}"#,
        Escaped(heading),
        Escaped(&made),
    );
    html::document(page, heading, &main, &format!(r#"<a href="./">{}</a>"#, phrase(page, "back")))
}

fn table<'a>(
    page: &StatusPage,
    first: &'static str,
    rows: impl Iterator<Item = Row<'a>>,
) -> String {
    let keys = ["uptime", "downtime", "outages", "maintenance", "unknown"];
    let mut columns = keys.map(|key| page.language.phrase(key).to_owned()).to_vec();
    columns.extend(
        page.target
            .map(|_| page.language.fill("target", &[("percent", &page.percent(page.target))])),
    );
    let mut html = format!(r#"<table><thead><tr><th scope="col">{}</th>"#, phrase(page, first));
    html.extend(columns.iter().map(|it| format!(r#"<th scope="col">{}</th>"#, Escaped(it))));
    html += "</tr></thead><tbody>\n";
    for (heading, month) in rows {
        let remarks = [
            month.is_none().then_some("no_data"),
            month.is_some_and(|it| it.is_running).then_some("running"),
            month.is_some_and(|it| it.is_incomplete).then_some("incomplete"),
        ];
        let remark = |key| format!(" <small>{}</small>", phrase(page, key));
        let remarks: String = remarks.into_iter().flatten().map(remark).collect();
        let rating =
            month.zip(page.target).map_or("undecided", |(month, target)| rating(month, target));
        html += &format!(r#"<tr class="{rating}"><th scope="row">{heading}{remarks}</th>"#);
        let cells = month.map_or_else(|| ["–"; 5].map(str::to_owned), |month| cells(page, month));
        let cells = cells.iter().map(String::as_str).chain([page.language.phrase(rating)]);
        for (column, cell) in columns.iter().zip(cells) {
            html += &format!(r#"<td data-label="{}">{}</td>"#, Escaped(column), Escaped(cell));
        }
        html += "</tr>\n";
    }
    let [legend, listed] = ["legend", "not_all_listed"].map(|key| phrase(page, key));
    html + &format!(r#"</tbody></table><p class="legend">{legend} {listed}</p>"#)
}

fn cells(page: &StatusPage, month: &MonthUptime) -> [String; 5] {
    let Times { down_ms, maintenance_ms, unknown_ms, .. } = month.total;
    let [down, maintenance, unknown] = [down_ms, maintenance_ms, unknown_ms]
        .map(|ms| if ms == 0 { "0".to_owned() } else { page.duration(ms) });
    [
        page.percent(month.total.rounded_percent()),
        down,
        month.outages.to_string(),
        maintenance,
        unknown,
    ]
}

/// The key of the phrase that says whether `month` has reached `target`.
fn rating(month: &MonthUptime, target: f64) -> &'static str {
    let unknown = month.total.unknown_ms as f64 * 100.0 / (month.until_ms - month.from_ms) as f64;
    match month.total.percent.filter(|_| !month.is_running && !month.is_incomplete) {
        Some(percent) if percent < target => "missed",
        Some(percent) if unknown <= (percent - target).max(TOLERATED_UNKNOWN_PERCENT) => "met",
        _ => "undecided",
    }
}
