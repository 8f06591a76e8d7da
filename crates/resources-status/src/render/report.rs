//! Renders uptime by calendar month as HTML, for the screen and for paper.

use std::cmp::Reverse;

use resources_model::millis::DAY_MS;
use resources_model::month::Month;
use resources_model::uptime::{MonthUptime, Times};

use super::Escaped;
use super::html::{self, phrase};
use crate::defaults::MAX_STATUS_EVENTS;
use crate::model::{StatusEntry, StatusPage};
use crate::past_settings::ReportMonth;

/// A target is not met if unknown time could hide a miss. This much of it, about 45 minutes, is
/// tolerated anyway, so that a reboot of the hub does not leave a month without a rating.
const TOLERATED_UNKNOWN_PERCENT: f64 = 0.1;

/// A row of a report.
struct Row<'a> {
    heading: String,
    /// The query to which the heading links.
    link: String,
    uptime: Option<&'a MonthUptime>,
    target: Option<f64>,
}

/// The month of a report; `None` if it is not kept. The default is the last whole month, or the
/// running one while there are no earlier results.
pub(crate) fn chosen(page: &StatusPage, month: Option<Month>) -> Option<&ReportMonth> {
    match month {
        Some(month) => page.months.iter().find(|it| it.month == month),
        None => page.months.get(usize::from(recorded(page).iter().any(|it| !it.is_running))),
    }
}

/// Renders the report of all entries for `month`.
pub(crate) fn of_month(page: &StatusPage, month: &ReportMonth) -> String {
    let (page, time) = (&StatusPage { zone: month.zone.clone(), ..page.clone() }, &month.time);
    let entries = page.groups().into_iter().flat_map(|(_, members)| members);
    let rows = entries.map(|entry| Row {
        heading: entry.name.clone(),
        link: format!("entry={}", entry.slug),
        uptime: entry.uptime_of(month),
        target: month.target,
    });
    let mut incidents: Vec<_> = page.incidents.iter().chain(&page.older_incidents).collect();
    incidents.retain(|it| it.from_ms < time.end && it.until_ms.is_none_or(|ms| ms > time.start));
    incidents.sort_by_key(|it| Reverse(it.length_ms()));
    incidents.truncate(MAX_STATUS_EVENTS);
    incidents.sort_by_key(|it| it.from_ms);
    let incidents: String = incidents.into_iter().map(|it| html::incident(page, it)).collect();
    let content = table(page, "service", &rows.collect::<Vec<_>>())
        + &html::section(&phrase(page, "incidents"), &incidents);
    document(
        page,
        &page.language.fill("report_for", &[("month", &title(page, time.start))]),
        &content,
    )
}

/// Renders all months of one entry.
pub(crate) fn of_entry(page: &StatusPage, entry: &StatusEntry) -> String {
    let row = |month: &ReportMonth| {
        let uptime = Some(entry.uptime_of(month)?);
        let (heading, link) = (title(page, month.time.start), format!("month={}", month.month));
        Some(Row { heading, link, uptime, target: month.target })
    };
    let rows: Vec<_> = page.months.iter().filter_map(row).collect();
    let heading = page.language.fill("months_of", &[("name", &entry.name)]);
    document(page, &heading, &table(page, "month", &rows))
}

/// The months of the oldest entry.
fn recorded(page: &StatusPage) -> &[MonthUptime] {
    page.entries.iter().map(|entry| &*entry.months).max_by_key(|it| it.len()).unwrap_or_default()
}

/// Names the month that began at `from_ms`, perhaps in another zone than the page has now.
fn title(page: &StatusPage, from_ms: u64) -> String {
    page.month(from_ms + 2 * DAY_MS)
}

fn link(page: &StatusPage, month: &MonthUptime) -> String {
    format!(r#"<a href="?month={}">{}</a>"#, month.month, Escaped(&title(page, month.from_ms)))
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

fn table(page: &StatusPage, first: &'static str, rows: &[Row<'_>]) -> String {
    let keys = ["uptime", "downtime", "outages", "maintenance", "unknown"];
    let mut columns = keys.map(|key| page.language.phrase(key).to_owned()).to_vec();
    // If the target has changed, each row names its own.
    let is_shared = rows.iter().all(|row| row.target == rows[0].target);
    if let Some(target) = rows.iter().find_map(|row| row.target) {
        let percent = if is_shared { page.percent(Some(target)) } else { String::new() };
        columns.push(page.language.fill("target", &[("percent", &percent)]).trim().to_owned());
    }
    let mut html = format!(r#"<table><thead><tr><th scope="col">{}</th>"#, phrase(page, first));
    html.extend(columns.iter().map(|it| format!(r#"<th scope="col">{}</th>"#, Escaped(it))));
    html += "</tr></thead><tbody>\n";
    for &Row { ref heading, ref link, uptime: month, target } in rows {
        let remarks = [
            month.is_none().then_some("no_data"),
            month.is_some_and(|it| it.is_running).then_some("running"),
            month.is_some_and(|it| it.is_incomplete).then_some("incomplete"),
        ];
        let remark = |key| format!(" <small>{}</small>", phrase(page, key));
        let remarks: String = remarks.into_iter().flatten().map(remark).collect();
        let rating = month.zip(target).map_or("undecided", |(month, target)| rating(month, target));
        // On paper `data-name` stands for the link, with which a PDF would have a private page's secret.
        let (heading, link) = (Escaped(heading), Escaped(link));
        html += &format!(
            r#"<tr class="{rating}"><th scope="row" data-name="{heading}"><a href="?{link}" dir="auto">{heading}</a>{remarks}</th>"#
        );
        let mut verdict = page.language.phrase(rating).to_owned();
        verdict.extend(
            target.filter(|_| !is_shared).map(|it| format!(" ({})", page.percent(Some(it)))),
        );
        let cells = month.map_or_else(|| ["–"; 5].map(str::to_owned), |month| cells(page, month));
        let cells = cells.iter().map(String::as_str).chain([&*verdict]);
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
    let Times { up_ms, down_ms, unknown_ms, .. } = month.total;
    let at_best = (up_ms + unknown_ms) as f64 * 100.0 / (up_ms + unknown_ms + down_ms) as f64;
    match month.total.percent.filter(|_| !month.is_incomplete) {
        _ if month.is_running => "undecided",
        None if at_best < target => "missed",
        Some(percent) if percent < target => "missed",
        Some(percent) if unknown <= (percent - target).max(TOLERATED_UNKNOWN_PERCENT) => "met",
        _ => "undecided",
    }
}
