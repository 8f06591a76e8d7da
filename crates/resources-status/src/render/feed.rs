//! Renders the Atom feed, which has an entry for each incident, maintenance and announcement.

use std::cmp::Reverse;

use super::{Escaped, describe};
use crate::model::{StatusIncident, StatusMaintenance, StatusNote, StatusPage};
use crate::published::{Draft, Published};

struct Item<'a> {
    id: &'a str,
    title: String,
    /// When the item's event began, and when it last changed.
    times_ms: (u64, u64),
    paragraphs: Vec<String>,
}

/// Renders the feed. It does not contain the time of rendering, so its bytes and its entity tag
/// stay the same until something happens, and feed readers get a 304.
pub(crate) fn atom(page: &StatusPage, published: &mut Published) -> String {
    let mut items: Vec<Item<'_>> = page.incidents.iter().map(|one| incident(page, one)).collect();
    items.extend(page.maintenance.iter().map(|one| maintenance(page, one)));
    items.extend(page.announcements.iter().map(|one| announcement(page, one)));
    let drafts = items.iter().map(|Item { id, title, times_ms, paragraphs }| Draft {
        id,
        text: title.clone() + &paragraphs.concat(),
        times_ms: *times_ms,
    });
    let head = [Some(&page.title), page.description.as_ref(), page.url.as_ref()];
    let head: String = head.into_iter().flatten().map(String::as_str).collect();
    let (dates, updated_ms) = published.date(&head, &drafts.collect::<Vec<_>>(), page.made_ms);
    let mut items: Vec<_> = items.into_iter().zip(dates).collect();
    items.sort_by_key(|(_, dates)| Reverse(dates.updated_ms));
    let updated = describe::timestamp(updated_ms);
    // Without a public URL the links are relative, and a feed reader resolves them against the
    // feed's URL.
    let (id, url) = (Escaped(&page.feed_id), Escaped(page.url.as_deref().unwrap_or("./")));
    let title = Escaped(&page.title);
    let mut feed = format!(
        r#"<?xml version="1.0" encoding="utf-8"?>
<feed xmlns="http://www.w3.org/2005/Atom">
<id>{id}</id>
<title>{title}</title>
<updated>{updated}</updated>
<author><name>{title}</name></author>
<link rel="alternate" type="text/html" href="{url}"/>
<link rel="self" type="application/atom+xml" href="{url}feed.atom"/>
"#
    );
    if let Some(description) = &page.description {
        feed += &format!("<subtitle>{}</subtitle>\n", Escaped(description));
    }
    for (item, dates) in items {
        feed += &format!(
            r#"<entry>
<id>{id}#{anchor}</id>
<title>{}</title>
<published>{}</published>
<updated>{}</updated>
<link rel="alternate" type="text/html" href="{url}#{anchor}"/>
<content type="text">{}</content>
</entry>
"#,
            Escaped(&item.title),
            describe::timestamp(dates.published_ms),
            describe::timestamp(dates.updated_ms),
            Escaped(&item.paragraphs.join("\n\n")),
            anchor = item.id,
        );
    }
    feed + "</feed>\n"
}

fn incident<'a>(page: &StatusPage, incident: &'a StatusIncident) -> Item<'a> {
    let kind = if incident.until_ms.is_some() { "past_outage_of" } else { "outage_of" };
    let mut paragraphs = vec![page.incident_time(incident)];
    paragraphs.extend(page.all_names(&incident.about));
    let dated = |note: &StatusNote| format!("{}: {}", page.time(note.at_ms), note.text);
    paragraphs.extend(incident.notes.iter().map(dated));
    let changes = incident.notes.iter().map(|note| note.at_ms).chain(incident.until_ms);
    Item {
        id: &incident.id,
        title: page.heading(kind, &incident.about),
        times_ms: (incident.from_ms, changes.fold(incident.from_ms, u64::max)),
        paragraphs,
    }
}

fn maintenance<'a>(page: &StatusPage, maintenance: &'a StatusMaintenance) -> Item<'a> {
    let StatusMaintenance { id, from_ms, until_ms, notice, about } = maintenance;
    let time = page.span(*from_ms, *until_ms);
    Item {
        id,
        title: page.heading("maintenance_of", about),
        times_ms: (*from_ms, *from_ms),
        paragraphs: [time].into_iter().chain(page.all_names(about)).chain(notice.clone()).collect(),
    }
}

fn announcement<'a>(page: &StatusPage, note: &'a StatusNote) -> Item<'a> {
    Item {
        id: &note.id,
        title: page.announcement_title(&note.about),
        times_ms: (note.at_ms, note.at_ms),
        paragraphs: page.all_names(&note.about).into_iter().chain([note.text.clone()]).collect(),
    }
}
