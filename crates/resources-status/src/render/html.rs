//! Renders the status page as HTML.
//!
//! The style and the images are inline, so the page takes one request. Its links are relative, so
//! the same bytes work under every path.

use std::cmp::Reverse;

use resources_model::uptime::{Period, Times};

use super::{Escaped, bars, describe};
use crate::defaults::STATUS_PAST_MS;
use crate::model::{
    StatusEntry, StatusIncident, StatusMaintenance, StatusNote, StatusPage, StatusState,
    StatusUptime,
};

/// The content security policy allows this style by its hash.
pub(crate) const STYLE: &str = include_str!("page.css");

/// Wraps `main` and `footer`, which are HTML, into a document with the page's header.
pub(super) fn document(page: &StatusPage, subtitle: &str, main: &str, footer: &str) -> String {
    let (title, subtitle) = (Escaped(&page.title), Escaped(subtitle));
    let description = page.description.as_deref().map(paragraph).unwrap_or_default();
    let logo = page.logo.as_ref().map(|url| format!(r#"<img src="{url}" alt="">"#));
    let logo = logo.unwrap_or_default();
    format!(
        r#"<!doctype html>
<html lang="{language}">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>{title}: {subtitle}</title>
<link rel="icon" href="data:image/svg+xml,%3Csvg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 2 2'%3E%3Ccircle cx='1' cy='1' r='1' fill='%23{icon_colour}'/%3E%3C/svg%3E">
<link rel="alternate" type="application/atom+xml" title="{title}" href="feed.atom">
<style>{STYLE}</style>
</head>
<body>
<header>{logo}<h1>{title}</h1>{description}</header>
<main>
{main}</main>
<footer>{footer}</footer>
</body>
</html>
"#,
        language = page.language.code,
        icon_colour = icon_colour(page.state),
    )
}

pub(super) fn phrase<'a>(page: &'a StatusPage, key: &'static str) -> Escaped<'a> {
    Escaped(page.language.phrase(key))
}

/// Renders the page with the bars of `period`.
pub(crate) fn page(page: &StatusPage, period: Period) -> String {
    let headline = page.headline();
    let no_results = (!page.has_results).then(|| format!("<p>{}</p>", phrase(page, "no_results")));
    let overall = format!(
        r#"<section class="overall {}">{}<div><h2>{}</h2>{}<p class="time">{} <time datetime="{}">{}</time></p></div></section>"#,
        describe::state(page.state),
        icon(page.state),
        Escaped(&headline),
        no_results.unwrap_or_default(),
        phrase(page, "as_of"),
        describe::timestamp(page.made_ms),
        Escaped(&page.formatted(page.made_ms, "date", "%H:%M:%S %Z")),
    );
    let [report, feed, reloads, stop] =
        ["report", "feed", "reloads", "stop_reloading"].map(|key| phrase(page, key));
    let footer = format!(
        r#"<p><a href="report.html">{report}</a> <a href="feed.atom">{feed}</a> <a href="status.json">JSON</a></p><p>{reloads} <a href="?period={}&amp;reload=off">{stop}</a>.</p>"#,
        period.name(),
    );
    let main = [overall, current(page), planned(page), entries(page, period), past(page)];
    document(page, &headline, &main.concat(), &footer)
}

const fn icon_colour(state: StatusState) -> &'static str {
    match state {
        StatusState::Up => "2f9e5b",
        StatusState::Degraded | StatusState::Maintenance => "b37a0c",
        StatusState::Unknown => "868f95",
        StatusState::Down => "c1362c",
    }
}

fn icon(state: StatusState) -> String {
    let path = match state {
        StatusState::Up => "M6 10.3l2.7 2.7L14 7.5",
        StatusState::Degraded => "M10 5.5V11M10 14.3v.1",
        StatusState::Maintenance => "M10 5.5V10l3 2",
        StatusState::Unknown => "M7.7 7.8a2.3 2.3 0 1 1 3.4 2c-.7.4-1.1.8-1.1 1.5M10 14.3v.1",
        StatusState::Down => "M7 7l6 6M13 7l-6 6",
    };
    format!(
        r#"<svg class="icon" aria-hidden="true" viewBox="0 0 20 20"><circle cx="10" cy="10" r="10"/><path d="{path}"/></svg>"#
    )
}

fn paragraph(text: &str) -> String {
    format!(r#"<p class="text" dir="auto">{}</p>"#, Escaped(text))
}

/// Renders a section, or nothing if `content` is empty.
pub(super) fn section(heading: &Escaped<'_>, content: &str) -> String {
    if content.is_empty() {
        return String::new();
    }
    format!("<section><h2>{heading}</h2><div class=\"card\">\n{content}</div></section>\n")
}

fn current(page: &StatusPage) -> String {
    let incidents = page.incidents.iter().filter(|one| one.until_ms.is_none());
    let running = page.maintenance.iter().filter(|one| one.from_ms <= page.made_ms);
    let notes = page.announcements.iter().filter(|note| note.is_current(page.made_ms));
    let all = incidents
        .map(|one| incident(page, one))
        .chain(running.map(|one| maintenance(page, one)))
        .chain(notes.map(|note| announcement(page, note)));
    section(&phrase(page, "current"), &all.collect::<String>())
}

fn planned(page: &StatusPage) -> String {
    let planned = page.maintenance.iter().filter(|one| one.from_ms > page.made_ms);
    section(
        &phrase(page, "planned"),
        &planned.map(|one| maintenance(page, one)).collect::<String>(),
    )
}

fn past(page: &StatusPage) -> String {
    let incidents = page.incidents.iter().filter(|one| one.until_ms.is_some());
    let notes = page.announcements.iter().filter(|note| !note.is_current(page.made_ms));
    let mut all: Vec<(u64, String)> = incidents
        .map(|one| (one.from_ms, incident(page, one)))
        .chain(notes.map(|note| (note.at_ms, announcement(page, note))))
        .collect();
    all.sort_by_key(|(time_ms, _)| Reverse(*time_ms));
    let mut content: String = all.into_iter().map(|(_, html)| html).collect();
    let recorded = page.entries.iter().filter_map(|entry| entry.recorded_in(Period::Year));
    let recorded_ms = recorded.map(|uptime| uptime.length_ms.min(STATUS_PAST_MS)).max();
    // Claim that there were no incidents only after a day of results. The first hours say nothing
    // about reliability.
    if let Some(ms) = recorded_ms.filter(|ms| content.is_empty() && *ms >= Period::Day.length_ms())
    {
        let none = page.language.fill("none_in", &[("length", &page.length_in_sentence(ms))]);
        content = format!(r#"<p class="none">{}</p>"#, Escaped(&none));
    }
    section(&phrase(page, "past"), &content)
}

/// Renders an incident, maintenance or an announcement. `body` is HTML.
fn event(
    id: &str,
    class: &str,
    title: &str,
    time: &str,
    names: Option<String>,
    body: &str,
) -> String {
    let names = names.as_deref().map(paragraph).unwrap_or_default();
    let (title, time) = (Escaped(title), Escaped(time));
    format!(
        "<article id=\"{id}\" class=\"{class}\"><h3>{title}</h3><p class=\"time\">{time}</p>{names}{body}</article>\n"
    )
}

pub(super) fn incident(page: &StatusPage, incident: &StatusIncident) -> String {
    let note = |note: &StatusNote| {
        let time = Escaped(&page.time(note.at_ms));
        format!(r#"<div class="note"><p class="time">{time}</p>{}</div>"#, paragraph(&note.text))
    };
    let notes: String = incident.notes.iter().map(note).collect();
    let class = if incident.until_ms.is_none() { "down" } else { "plain" };
    let title = page.heading("outage_of", &incident.about);
    let time = page.incident_time(incident);
    event(&incident.id, class, &title, &time, page.all_names(&incident.about), &notes)
}

fn maintenance(page: &StatusPage, maintenance: &StatusMaintenance) -> String {
    let StatusMaintenance { id, from_ms, until_ms, notice, about } = maintenance;
    let class = if *from_ms <= page.made_ms { "maintenance" } else { "plain" };
    let title = page.heading("maintenance_of", about);
    let notice = notice.as_deref().map(paragraph).unwrap_or_default();
    event(id, class, &title, &page.span(*from_ms, *until_ms), page.all_names(about), &notice)
}

fn announcement(page: &StatusPage, note: &StatusNote) -> String {
    let time = match note.until_ms {
        Some(until_ms) => page.span(note.at_ms, until_ms),
        None => page.time(note.at_ms),
    };
    let title = page.announcement_title(&note.about);
    event(&note.id, "plain", &title, &time, page.all_names(&note.about), &paragraph(&note.text))
}

fn entries(page: &StatusPage, period: Period) -> String {
    let has_uptime = page.entries.iter().any(|entry| entry.recorded_in(period).is_some());
    let (heading, periods) = (phrase(page, "services"), periods(page, period));
    let mut html = format!("<section><div class=\"head\"><h2>{heading}</h2>{periods}</div>\n");
    for (group, members) in page.groups() {
        let rows: String = members.into_iter().map(|one| entry(page, one, period)).collect();
        html.extend(group.map(|group| format!(r#"<h3 class="group">{}</h3>"#, Escaped(group))));
        html += &format!("<ul class=\"card\">\n{rows}</ul>\n");
    }
    if has_uptime {
        let key = |state| format!(r#"<span class="{state}">{}</span> "#, phrase(page, state));
        let keys = ["up", "down", "maintenance", "unknown"].map(key).concat();
        html += &format!(r#"<p class="legend">{keys}{}</p>"#, phrase(page, "legend"));
    }
    html + "</section>\n"
}

/// Renders the links that select a period. If a period is longer than the recorded time, its link
/// is labelled with that time instead. Periods that would then have the same label as a shorter one
/// are left out.
fn periods(page: &StatusPage, chosen: Period) -> String {
    let length_ms = |period| {
        let recorded = page.entries.iter().filter_map(|entry| entry.recorded_in(period));
        recorded.map(|uptime| uptime.length_ms).max().unwrap_or(0)
    };
    let mut periods = Period::ALL.map(|period| (period, page.length(length_ms(period)))).to_vec();
    periods.dedup_by(|one, other| one.1 == other.1);
    if periods.len() < 2 {
        return String::new();
    }
    let chosen = page.length(length_ms(chosen));
    let link = |(period, length): &(Period, String)| {
        let current = if *length == chosen { r#" aria-current="page""# } else { "" };
        format!(r#"<a href="?period={}"{current}>{}</a>"#, period.name(), Escaped(length))
    };
    format!(
        r#"<nav aria-label="{}">{}</nav>"#,
        phrase(page, "period"),
        periods.iter().map(link).collect::<String>()
    )
}

fn entry(page: &StatusPage, entry: &StatusEntry, period: Period) -> String {
    let state = match entry.state {
        _ if entry.is_paused => "paused",
        StatusState::Down if entry.is_host => "offline",
        state => describe::state(state),
    };
    let state = phrase(page, state);
    let mut html = format!(
        r#"<li><p class="row"><b dir="auto">{}</b> <span class="state {}">{}{state}</span></p>"#,
        Escaped(&entry.name),
        describe::state(entry.state),
        icon(entry.state),
    );
    if let Some(uptime) = entry.recorded_in(period) {
        let mut all: Vec<_> = Period::ALL.iter().filter_map(|it| entry.recorded_in(*it)).collect();
        all.dedup_by_key(|uptime| page.length(uptime.length_ms));
        html += &bars::drawing(page, uptime);
        let length = page.length_in_sentence(uptime.length_ms);
        html += &format!(
            r#"<p class="axis"><span>{}</span> <span>{}</span> <span>{}</span></p><dl>{}</dl>"#,
            Escaped(&page.language.fill("ago", &[("length", &length)])),
            Escaped(&page.parts(&Times { up_ms: 0, ..uptime.total })),
            phrase(page, "now"),
            all.iter().map(|uptime| percentage(page, uptime, all.len() == 1)).collect::<String>(),
        );
    }
    html + "</li>\n"
}

fn percentage(page: &StatusPage, uptime: &StatusUptime, is_alone: bool) -> String {
    let Times { up_ms, down_ms, unknown_ms, maintenance_ms, .. } = uptime.total;
    let counted_ms = up_ms + down_ms;
    // If much of the period is unknown or maintenance, also show how much time the percentage is
    // based on. 100 % of a year means little if only one day was measured.
    let has_gaps = counted_ms > 0 && (unknown_ms + maintenance_ms) * 20 > counted_ms;
    let basis = page.language.fill("of", &[("length", &page.duration(counted_ms))]);
    let basis = has_gaps.then(|| format!(" <small>{}</small>", Escaped(&basis)));
    let key = if is_alone { "uptime" } else { "last" };
    format!(
        "<div><dt>{}</dt><dd>{}{}</dd></div>",
        Escaped(&page.language.fill(key, &[("length", &page.length(uptime.length_ms))])),
        Escaped(&page.percent(uptime.total.rounded_percent())),
        basis.unwrap_or_default()
    )
}
