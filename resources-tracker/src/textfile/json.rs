//! Parses a script's `.json` file. The format is the same as for a list in a sample, but most
//! fields are optional, and unknown fields are rejected to catch typos.

use std::collections::BTreeMap;

use resources_model::contract::{
    Column, Item, ItemState, List, classified_object, unreadable_item,
};
use resources_model::serde_error::SerdeErrorKind;
use serde::Deserialize;
use serde_json::value::RawValue;

use crate::exposition::value_column;

/// A list as a script writes it.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Written {
    kind: Option<String>,
    title: Option<String>,
    item_title: Option<Box<str>>,
    /// The script's period, such as `5m`.
    every: Option<String>,
    every_ms: Option<u64>,
    #[serde(default)]
    columns: Vec<Column>,
    items: Option<Vec<Box<RawValue>>>,
    error: Option<String>,
    #[serde(default)]
    omitted: u32,
    hint: Option<Box<str>>,
    group_by: Option<Box<str>>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct WrittenItem {
    name: String,
    state: Option<String>,
    text: Option<String>,
    problem: Option<Box<str>>,
    #[serde(default)]
    severity: u32,
    investigate: Option<Box<str>>,
    #[serde(default)]
    missing: bool,
    since_ms: Option<u64>,
    /// Short for `values` with one number.
    value: Option<f64>,
    #[serde(default)]
    values: Vec<Option<f64>>,
    unit: Option<String>,
    #[serde(default)]
    facts: BTreeMap<String, String>,
}

/// The name of an item that is otherwise invalid.
#[derive(Default, Deserialize)]
struct Named {
    name: String,
}

/// Fills `list` from `text`. Returns the script's period as the file states it. An invalid item is
/// unknown, and the first such error is left in `item_error`.
pub(super) fn read(
    text: &str,
    list: &mut List,
    item_error: &mut Option<String>,
) -> Result<Option<String>, String> {
    let written: Written = classified_object(text.as_bytes()).map_err(|error| {
        // The items are only skipped here, and a number that is cut off then counts as invalid.
        let ends_in_number = text.starts_with('{') && text.ends_with(['-', '+', '.', 'e', 'E']);
        if ends_in_number || matches!(error.kind, SerdeErrorKind::UnexpectedEnd) {
            "it is half-written: the JSON does not end; write a temporary file and rename it".into()
        } else {
            error.reason
        }
    })?;
    if written.kind.is_some_and(|kind| *kind != *list.kind) {
        return Err("`kind` is not the name of the file; leave it out, or rename the file".into());
    }
    if let Some(error) = written.error {
        return Err(format!("its script reports: {error}"));
    }
    let items = written.items.ok_or("`items` is missing; write \"items\": [] for an empty list")?;
    (list.omitted, list.hint, list.group_by) = (written.omitted, written.hint, written.group_by);
    for (i, json) in items.iter().map(|json| json.get()).enumerate() {
        let read = classified_object(json.as_bytes()).map_err(|error| error.reason);
        list.items.push(read.and_then(|it| Ok(item(it)?)).unwrap_or_else(|error| {
            item_error.get_or_insert_with(|| format!("items[{i}]: {error}"));
            unreadable_item(&serde_json::from_str::<Named>(json).unwrap_or_default().name, &error)
        }));
        // Trim the list early, as an item takes many times the memory of its JSON.
        if list.items.len() >= 2 * List::MAX_ITEMS {
            list.keep_items(List::MAX_ITEMS);
        }
    }
    list.title = written.title.map(Into::into);
    list.item_title = written.item_title;
    list.columns = written.columns;
    if list.columns.is_empty() && list.items.iter().any(|item| !item.values.is_empty()) {
        list.columns.push(value_column());
    }
    Ok(written.every.or(written.every_ms.map(|ms| format!("{ms}ms"))))
}

fn item(written: WrittenItem) -> Result<Item, &'static str> {
    let mut item = Item::new(&written.name);
    if let Some(word) = written.state {
        item.state = Some(state(&word).ok_or("state: write ok, warning, failed or unknown")?);
    }
    if let Some(text) = written.text {
        item = item.with_text(&text);
    }
    for (name, text) in written.facts {
        item = item.with_fact(&name, &text);
    }
    item.values = match written.value {
        None => written.values,
        value if written.values.is_empty() => vec![value],
        Some(_) => return Err("value: write either `value` or `values`"),
    };
    (item.problem, item.severity) = (written.problem, written.severity);
    (item.investigate, item.missing) = (written.investigate, written.missing);
    item.since_ms = written.since_ms;
    item.unit = written.unit.map(Into::into);
    Ok(item)
}

/// Parses a state; `None` for an unrecognised word. Messages tolerate such a word, because it may
/// come from a newer version. In a script's file it is an error.
pub(super) fn state(word: &str) -> Option<ItemState> {
    let states = [ItemState::Ok, ItemState::Warning, ItemState::Failed, ItemState::Unknown];
    states.into_iter().find(|state| state.as_str().eq_ignore_ascii_case(word))
}
