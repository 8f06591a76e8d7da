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

const NO_RESULTS: &str =
    "Monitoring has no current results, so the state of all services is unknown.";

/// Renders the page with the bars of `period`.
pub(crate) fn page(page: &StatusPage, period: Period) -> String {
    let (title, headline) = (Escaped(&page.title), describe::headline(page));
    let headline = Escaped(&headline);
    let description = page.description.as_deref().map(paragraph).unwrap_or_default();
    let logo = page.logo.as_ref().map(|url| format!(r#"<img src="{url}" alt="">"#));
    let logo = logo.unwrap_or_default();
    let no_results = if page.has_results { String::new() } else { format!("<p>{NO_RESULTS}</p>") };
    let made = describe::formatted(page.made_ms, &page.zone, "%-d %b %Y, %H:%M:%S %Z");
    let in_address = period.name();
    format!(
        r#"<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>{title}: {headline}</title>
<link rel="icon" href="data:image/svg+xml,%3Csvg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 2 2'%3E%3Ccircle cx='1' cy='1' r='1' fill='%23{icon_colour}'/%3E%3C/svg%3E">
<link rel="alternate" type="application/atom+xml" title="{title}" href="feed.atom">
<style>{STYLE}</style>
</head>
<body>
<header>{logo}<h1>{title}</h1>{description}</header>
<main>
<section class="overall {class}">{icon}<div><h2>{headline}</h2>{no_results}<p class="time">As of <time datetime="{timestamp}">{made}</time></p></div></section>
{current}{planned}{entries}{past}</main>
<footer><p><a href="feed.atom">Atom feed</a> <a href="status.json">JSON</a></p><p>This page reloads every minute, unless you <a href="?period={in_address}&amp;reload=off">turn that off</a>.</p></footer>
</body>
</html>
"#,
        icon_colour = icon_colour(page.state),
        class = class(page.state),
        icon = icon(page.state),
        timestamp = describe::timestamp(page.made_ms),
        current = current(page),
        entries = entries(page, period),
        planned = planned(page),
        past = past(page),
    )
}

const fn class(state: StatusState) -> &'static str {
    match state {
        StatusState::Up => "up",
        StatusState::Maintenance => "maintenance",
        StatusState::Unknown => "unknown",
        StatusState::Down => "down",
    }
}

const fn icon_colour(state: StatusState) -> &'static str {
    match state {
        StatusState::Up => "2f9e5b",
        StatusState::Maintenance => "b37a0c",
        StatusState::Unknown => "868f95",
        StatusState::Down => "c1362c",
    }
}

fn icon(state: StatusState) -> String {
    let path = match state {
        StatusState::Up => "M6 10.3l2.7 2.7L14 7.5",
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
fn section(heading: &str, content: &str) -> String {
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
    section("Now", &all.collect::<String>())
}

fn planned(page: &StatusPage) -> String {
    let planned = page.maintenance.iter().filter(|one| one.from_ms > page.made_ms);
    section("Planned maintenance", &planned.map(|one| maintenance(page, one)).collect::<String>())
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
        content = format!(r#"<p class="none">None in the last {}.</p>"#, describe::length(ms));
    }
    section("Past incidents", &content)
}

/// Renders an incident, maintenance or an announcement. `body` is HTML.
fn event(id: &str, class: &str, title: &str, time: &str, about: &[String], body: &str) -> String {
    let names = describe::all_names(about).as_deref().map(paragraph).unwrap_or_default();
    let title = Escaped(title);
    format!(
        "<article id=\"{id}\" class=\"{class}\"><h3>{title}</h3><p class=\"time\">{time}</p>{names}{body}</article>\n"
    )
}

fn incident(page: &StatusPage, incident: &StatusIncident) -> String {
    let note = |note: &StatusNote| {
        let time = describe::time(note.at_ms, &page.zone);
        format!(r#"<div class="note"><p class="time">{time}</p>{}</div>"#, paragraph(&note.text))
    };
    let notes: String = incident.notes.iter().map(note).collect();
    let class = if incident.until_ms.is_none() { "down" } else { "plain" };
    let title = format!("Outage of {}", describe::names(&incident.about));
    let time = describe::incident_time(incident, &page.zone);
    event(&incident.id, class, &title, &time, &incident.about, &notes)
}

fn maintenance(page: &StatusPage, maintenance: &StatusMaintenance) -> String {
    let StatusMaintenance { id, from_ms, until_ms, notice, about } = maintenance;
    let class = if *from_ms <= page.made_ms { "maintenance" } else { "plain" };
    let title = format!("Maintenance of {}", describe::names(about));
    let notice = notice.as_deref().map(paragraph).unwrap_or_default();
    event(id, class, &title, &describe::span(*from_ms, *until_ms, &page.zone), about, &notice)
}

fn announcement(page: &StatusPage, note: &StatusNote) -> String {
    let time = match note.until_ms {
        Some(until_ms) => describe::span(note.at_ms, until_ms, &page.zone),
        None => describe::time(note.at_ms, &page.zone),
    };
    let title = describe::announcement_title(&note.about);
    event(&note.id, "plain", &title, &time, &note.about, &paragraph(&note.text))
}

/// Renders the entries without a group, and then each group in the order of the settings.
fn entries(page: &StatusPage, period: Period) -> String {
    let has_uptime = page.entries.iter().any(|entry| entry.recorded_in(period).is_some());
    let periods = periods(page, period);
    let mut html = format!("<section><div class=\"head\"><h2>Services</h2>{periods}</div>\n");
    let mut groups = vec![None];
    for entry in &page.entries {
        if !groups.contains(&entry.group.as_deref()) {
            groups.push(entry.group.as_deref());
        }
    }
    for group in groups {
        let members = page.entries.iter().filter(|entry| entry.group.as_deref() == group);
        let rows: String = members.map(|one| entry(page, one, period)).collect();
        if let Some(group) = group {
            html += &format!(r#"<h3 class="group">{}</h3>"#, Escaped(group));
        }
        if !rows.is_empty() {
            html += &format!("<ul class=\"card\">\n{rows}</ul>\n");
        }
    }
    if has_uptime {
        html += r#"<p class="legend"><span class="up">Up</span> <span class="down">Down</span> <span class="maintenance">Maintenance</span> <span class="unknown">Unknown</span> Maintenance and unknown time count as neither up nor down.</p>"#;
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
    let mut periods =
        Period::ALL.map(|period| (period, describe::length(length_ms(period)))).to_vec();
    periods.dedup_by(|one, other| one.1 == other.1);
    if periods.len() < 2 {
        return String::new();
    }
    let chosen = describe::length(length_ms(chosen));
    let link = |(period, length): &(Period, String)| {
        let current = if *length == chosen { r#" aria-current="page""# } else { "" };
        format!(r#"<a href="?period={}"{current}>{length}</a>"#, period.name())
    };
    format!(r#"<nav aria-label="Period">{}</nav>"#, periods.iter().map(link).collect::<String>())
}

fn entry(page: &StatusPage, entry: &StatusEntry, period: Period) -> String {
    let state = match entry.state {
        _ if entry.is_paused => "Paused",
        StatusState::Down if entry.is_host => "Offline",
        state => describe::state(state),
    };
    let mut html = format!(
        r#"<li><p class="row"><b dir="auto">{}</b> <span class="state {}">{}{state}</span></p>"#,
        Escaped(&entry.name),
        class(entry.state),
        icon(entry.state),
    );
    if let Some(uptime) = entry.recorded_in(period) {
        let mut all: Vec<_> = Period::ALL.iter().filter_map(|it| entry.recorded_in(*it)).collect();
        all.dedup_by_key(|uptime| describe::length(uptime.length_ms));
        html += &bars::drawing(uptime, &page.zone);
        html += &format!(
            r#"<p class="axis"><span>{} ago</span> <span>{}</span> <span>now</span></p><dl>{}</dl>"#,
            describe::length(uptime.length_ms),
            describe::parts(&Times { up_ms: 0, ..uptime.total }),
            all.iter().map(|uptime| percentage(uptime, all.len() == 1)).collect::<String>(),
        );
    }
    html + "</li>\n"
}

fn percentage(uptime: &StatusUptime, is_alone: bool) -> String {
    let Times { up_ms, down_ms, unknown_ms, maintenance_ms, .. } = uptime.total;
    let counted_ms = up_ms + down_ms;
    // If much of the period is unknown or maintenance, also show how much time the percentage is
    // based on. 100 % of a year means little if only one day was measured.
    let has_gaps = counted_ms > 0 && (unknown_ms + maintenance_ms) * 20 > counted_ms;
    let basis = has_gaps.then(|| format!(" <small>of {}</small>", describe::duration(counted_ms)));
    format!(
        "<div><dt>{}</dt><dd>{}{}</dd></div>",
        if is_alone {
            "Uptime".into()
        } else {
            format!("Last {}", describe::length(uptime.length_ms))
        },
        describe::percent(&uptime.total).as_deref().unwrap_or("unknown"),
        basis.unwrap_or_default(),
    )
}
