//! Converts the status pages of Uptime Kuma.

use std::collections::{HashMap, HashSet};
use std::sync::LazyLock;

use regex_lite::Regex;
use resources_model::text::plain_line;
use serde_json::{Value, json};

use super::database::{Database, Row, parse_json};
use crate::page::{Page, PageEntry};
use crate::report::MAX_ENTRIES;

/// The limits of our status pages. A name leaves space for a number that makes it unique.
const MAX_PAGES: usize = 100;
const MAX_PAGE_ENTRIES: usize = 200;
const MAX_ENTRY_CHECKS: usize = 50;
const MAX_NAME: usize = 95;
const MAX_TEXT: usize = 4_000;

/// The columns that our pages have no equivalent for, each with its default and its meaning.
const LEFT_OUT: [(&str, &str, &str); 10] = [
    ("icon", "/icon.svg", "its logo, which you can upload again"),
    ("footer_text", "", "its footer"),
    ("custom_css", "body {\n  \n}", "its CSS"),
    ("theme", "auto", "its theme"),
    ("show_tags", "0", "tags"),
    ("show_certificate_expiry", "0", "the expiry of certificates"),
    ("search_engine_index", "1", "the request not to be indexed"),
    ("google_analytics_tag_id", "", "analytics"),
    ("analytics_id", "", "analytics"),
    ("rss_title", "", "the title of its feed"),
];

/// The rows of a table by the ID that they refer to, in the order of their `weight`.
type ByOwner = HashMap<String, Vec<Row>>;

struct Tables<'a> {
    domains: ByOwner,
    groups: ByOwner,
    shown: ByOwner,
    incidents: ByOwner,
    monitors: HashMap<&'a str, &'a Row>,
    /// The monitors in each monitor group. Kuma ignores those that are paused.
    children: HashMap<&'a str, Vec<&'a Row>>,
}

pub(super) fn convert(
    database: &Database,
    monitors: &[Row],
    settings: &[Row],
) -> Result<Vec<Page>, String> {
    let by_owner = |table, owner| {
        let (mut rows, mut all) = (database.rows(table)?, ByOwner::new());
        if rows.len() > MAX_ENTRIES {
            return Err(format!("the table {table} has more than {MAX_ENTRIES} rows"));
        }
        rows.sort_by_key(|row| text(row, "weight").parse::<i64>().ok());
        for row in rows {
            all.entry(text(&row, owner).to_owned()).or_default().push(row);
        }
        Ok(all)
    };
    let mut tables = Tables {
        domains: by_owner("status_page_cname", "status_page_id")?,
        groups: by_owner("group", "status_page_id")?,
        shown: by_owner("monitor_group", "group_id")?,
        incidents: by_owner("incident", "status_page_id")?,
        monitors: monitors.iter().map(|row| (text(row, "id"), row)).collect(),
        children: HashMap::new(),
    };
    for row in monitors.iter().filter(|row| text(row, "active") != "0") {
        tables.children.entry(text(row, "parent")).or_default().push(row);
    }
    let rows = database.rows("status_page")?;
    if rows.len() > MAX_PAGES {
        return Err(format!("there are more than {MAX_PAGES}"));
    }
    let zone = settings.iter().find(|row| text(row, "key") == "serverTimezone");
    let zone = zone.and_then(|row| parse_json::<String>(text(row, "value")));
    Ok(rows.iter().map(|row| tables.page(row, zone.as_deref())).collect())
}

impl Tables<'_> {
    fn page(&mut self, row: &Row, zone: Option<&str>) -> Page {
        let (id, mut notes) = (text(row, "id"), Vec::new());
        let [domains, incidents, groups] =
            [&mut self.domains, &mut self.incidents, &mut self.groups]
                .map(|table| table.remove(id).unwrap_or_default());
        let pinned =
            incidents.iter().filter(|it| text(it, "pin") == "1" && text(it, "active") != "0");
        let pinned: Vec<Value> = pinned
            .map(|incident| {
                let both = format!("{}\n{}", text(incident, "title"), text(incident, "content"));
                let at = format!("{}Z", text(incident, "created_date").replace(' ', "T"));
                json!({"at": at, "pinned": true, "text": plain(&both, &mut notes)})
            })
            .collect();
        let is_set = |(column, default, _): &&(&str, &str, &str)| {
            !["", default].contains(&text(row, column))
        };
        let mut left_out: Vec<_> = LEFT_OUT.iter().filter(is_set).map(|it| it.2).collect();
        left_out
            .extend((pinned.len() < incidents.len()).then_some("incidents that are not pinned"));
        notes.extend(left_out.iter().map(|what| format!("not imported: {what}")));
        let is_private = text(row, "published") == "0" || !text(row, "password").is_empty();
        notes.extend(
            is_private.then(|| "it was not public, so it is private; create its link".into()),
        );
        let keys = [
            ("title", json!(name(text(row, "title")))),
            ("description", json!(plain(text(row, "description"), &mut notes))),
            ("time_zone", json!(zone)),
            ("private", json!(is_private.then_some(true))),
            ("domains", domains.iter().map(|it| text(it, "domain")).collect()),
            ("note", pinned.into()),
        ];
        let table = keys
            .into_iter()
            .filter(|(_, value)| ![json!(null), json!(""), json!([])].contains(value));
        let entries = self.entries(&groups, &mut notes);
        notes.sort();
        notes.dedup();
        Page {
            name: name(text(row, "slug")).to_lowercase(),
            table: table.collect(),
            notes,
            entries,
        }
    }

    fn entries(&mut self, groups: &[Row], notes: &mut Vec<String>) -> Vec<PageEntry> {
        let (mut entries, mut taken) = (Vec::new(), HashSet::from([String::new()]));
        for group in groups.iter().filter(|group| text(group, "public") != "0") {
            for shown in self.shown.remove(text(group, "id")).unwrap_or_default() {
                let Some(monitor) = self.monitors.get(text(&shown, "monitor_id")) else { continue };
                let title = name(&super::without_secrets(text(monitor, "name")));
                let Some(ids) = self.checks(monitor).filter(|_| entries.len() < MAX_PAGE_ENTRIES)
                else {
                    notes.push(format!("{title} is left out: a page has at most {MAX_PAGE_ENTRIES} entries of {MAX_ENTRY_CHECKS} checks"));
                    continue;
                };
                notes.extend(
                    (text(&shown, "send_url") == "1")
                        .then(|| "not imported: links to monitors".into()),
                );
                // Names must differ in their letters and digits.
                let (mut unique, mut number) = (title.clone(), 1);
                while !taken
                    .insert(unique.to_lowercase().replace(|it: char| !it.is_alphanumeric(), ""))
                {
                    number += 1;
                    unique = format!("{title} {number}");
                }
                let group = Some(name(text(group, "name"))).filter(|it| !it.is_empty());
                entries.push(PageEntry { name: unique, group, ids });
            }
        }
        entries
    }

    /// The IDs of a monitor, or of all monitors in and below a group; `None` if there are too many.
    fn checks(&self, monitor: &Row) -> Option<Vec<String>> {
        // Groups may form a cycle, so their number is limited too.
        const MAX_VISITED: usize = 4 * MAX_ENTRY_CHECKS;
        let (mut found, mut ids) = (vec![monitor], Vec::new());
        for at in 0..MAX_VISITED {
            let Some(row) = found.get(at) else {
                return (ids.len() <= MAX_ENTRY_CHECKS).then_some(ids);
            };
            match text(row, "type") {
                "group" => found.extend(
                    self.children.get(text(row, "id")).into_iter().flatten().take(MAX_VISITED),
                ),
                _ => ids.push(text(row, "id").to_owned()),
            }
        }
        None
    }
}

fn text<'a>(row: &'a Row, column: &str) -> &'a str {
    row.get(column).and_then(Value::as_str).unwrap_or_default().trim()
}

fn name(text: &str) -> String {
    plain_line(&text.chars().take(MAX_NAME).collect::<String>())
}

/// Removes the most common Markdown, as our pages show plain text.
fn plain(markdown: &str, notes: &mut Vec<String>) -> String {
    static MARKUP: LazyLock<[Regex; 2]> = LazyLock::new(|| {
        [r"!?\[([^\[\]]*)\]\(", r"(?m)^#+ |\*\*|`"].map(|it| Regex::new(it).expect("it is valid"))
    });
    let short: String = markdown.chars().take(MAX_TEXT).collect();
    let text = MARKUP[1].replace_all(&MARKUP[0].replace_all(&short, "$1 ("), "").into_owned();
    notes.extend((short != markdown).then(|| format!("a text is cut at {MAX_TEXT} characters")));
    notes.extend((text != short).then(|| "Markdown became plain text".into()));
    text
}
