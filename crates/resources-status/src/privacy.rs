//! Keeps the entries of a private page from becoming public when a settings file is lost, broken or
//! mistyped.
//!
//! A page may be defined in both the operator's file and the dashboard's. It is safe if each file that
//! has entries of it also makes it private.

use std::collections::BTreeMap;

use resources_service::editing::{Edit, EditError};
use resources_service::settings_file::SpannedError;
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::Value;
use toml::{Spanned, Table};

use crate::defaults::MAIN_PAGE;

/// The file whose entries of a private page would be public without the other file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum AtRisk {
    Operator,
    Dashboard,
}

pub(crate) fn page<'a>(file: &'a Value, name: &str) -> &'a Value {
    if name == MAIN_PAGE { file } else { &file["page"][name] }
}

pub(crate) fn page_names(file: &Value) -> impl Iterator<Item = &str> {
    let further = file["page"].as_object().into_iter().flat_map(|pages| pages.keys());
    [MAIN_PAGE].into_iter().chain(further.map(String::as_str))
}

/// Calls `each` with the name and the table of every page in `file`.
pub(crate) fn each_page(file: &mut Table, mut each: impl FnMut(&str, &mut Table)) {
    each(MAIN_PAGE, file);
    for (name, page) in
        file.get_mut("page").and_then(toml::Value::as_table_mut).into_iter().flatten()
    {
        if let toml::Value::Table(page) = page {
            each(name, page);
        }
    }
}

pub(crate) fn is_private(page: &Value) -> bool {
    page["private"] == true || !page["secret"].is_null()
}

pub(crate) fn has_entries(page: &Value) -> bool {
    page["show"].as_array().is_some_and(|it| !it.is_empty())
}

fn path(name: &str, key: &str) -> Vec<String> {
    let keys: &[&str] = if name == MAIN_PAGE { &[key] } else { &["page", name, key] };
    keys.iter().map(|&key| key.to_owned()).collect()
}

/// The pages of `dashboard` that are at risk, by name.
fn pages_at_risk<'a>(operator: &Value, dashboard: &'a Value) -> BTreeMap<&'a str, AtRisk> {
    let risk = |name| {
        let (operator, dashboard) = (page(operator, name), page(dashboard, name));
        let is_overridden = dashboard["private"] == false && operator["secret"].is_null();
        match (is_private(operator), is_private(dashboard)) {
            (false, true) if has_entries(operator) => Some((name, AtRisk::Operator)),
            (true, false) if has_entries(dashboard) && !is_overridden => {
                Some((name, AtRisk::Dashboard))
            }
            _ => None,
        }
    };
    page_names(dashboard).filter_map(risk).collect()
}

/// The edits that keep the dashboard's table `after` from putting a page at risk.
pub(crate) fn complete(
    operator: &Value,
    before: &Value,
    after: &Value,
) -> Result<Vec<Edit>, EditError> {
    let (known, mut edits) = (pages_at_risk(operator, before), Vec::new());
    for (name, risk) in pages_at_risk(operator, after) {
        if risk == AtRisk::Dashboard {
            edits.push(Edit { path: path(name, "private"), entry: None, value: true.into() });
        } else if known.get(name) != Some(&risk) {
            let reason = "the status page's file has entries of this page, and would publish them if \
                          the dashboard's settings were lost; first add `private = true` to the page \
                          in that file";
            return Err(EditError::at(&path(name, "private"), reason));
        }
    }
    Ok(edits)
}

/// The pages that are at risk through the operator's file. Only a person edits that file, so these
/// pages are refused until then.
pub(crate) fn refused_pages<'a>(operator: &Value, dashboard: &'a Value) -> Vec<&'a str> {
    let pages = pages_at_risk(operator, dashboard).into_iter();
    pages.filter(|(_, risk)| *risk == AtRisk::Operator).map(|(name, _)| name).collect()
}

/// What decides where TOML puts a page's entries.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Outline {
    private: bool,
    secret: Option<IgnoredAny>,
    show: Vec<Spanned<IgnoredAny>>,
    page: BTreeMap<Spanned<String>, Self>,
}

/// Refuses an entry of a public page that stands below a private page's table in the operator's
/// file `text`. That entry's heading probably lacks the page's name, or has a typo in it. A page
/// without entries in this file counts as private, because the dashboard may make it so.
pub(crate) fn check_entries(text: &str) -> Result<(), SpannedError> {
    let main: Outline = toml::from_str(text).unwrap_or_default();
    let line_start = |at: usize| text[..at].rsplit('\n').next().unwrap_or_default().trim();
    let is_private = |page: &Outline| page.private || page.secret.is_some();
    let has_heading = |name: &Spanned<String>| {
        let start = line_start(name.span().start);
        start.starts_with('[') && !start.starts_with("[[")
    };
    let headed = main.page.iter().filter(|(name, _)| has_heading(name));
    let mut sections: BTreeMap<_, _> = headed.map(|it| (it.0.span().start, it)).collect();
    for named @ (_, page) in main.page.iter().filter(|(_, page)| is_private(page)) {
        sections.extend(page.show.iter().map(|entry| (entry.span().start, named)));
    }
    let may_be_private = |page: &Outline| is_private(page) || page.show.is_empty();
    let further = main.page.iter().map(|(name, page)| (&**name.get_ref(), page));
    for (public, page) in further.chain([(MAIN_PAGE, &main)]).filter(|(_, it)| !is_private(it)) {
        let starts = page.show.iter().map(|entry| entry.span().start);
        for start in starts.filter(|start| text[*start..].starts_with("[[")) {
            let above = sections.range(..start).next_back().filter(|(_, it)| may_be_private(it.1));
            let Some(name) = above.map(|(_, it)| it.0.get_ref()) else { continue };
            let reason = format!(
                "this entry stands below the page {name:?}, but would be public on the page \
                 {public:?}; write [[page.{name}.show]], or move the entry above that page"
            );
            return Err(SpannedError::at(start, reason));
        }
    }
    Ok(())
}

/// Whether the rest of the settings may be used without the invalid value at `path`. They may not if
/// that could be a page's `secret` or `private`, mistyped or in the wrong table, or its `domains`.
pub(crate) fn may_leave_out(path: &[&str]) -> bool {
    let keys = match path {
        ["page", _] => return true,
        ["page", _, keys @ ..] | keys => keys,
    };
    matches!(
        keys,
        [
            "title"
                | "description"
                | "logo"
                | "url"
                | "time_zone"
                | "frame_sites"
                | "language"
                | "target",
            ..
        ] | ["show" | "note" | "withdrawn", _]
            | ["show", _, "check" | "checks" | "needed" | "host" | "name" | "group"]
            | ["note" | "withdrawn", _, "at" | "until" | "text" | "about" | "incident"]
    )
}

#[cfg(test)]
mod tests;
