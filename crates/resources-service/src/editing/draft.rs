//! Reads and formats the dashboard's settings file, which stores the changes made in the dashboard,
//! and applies edits to the file's content (its *table*).

use std::path::Path;

use resources_model::limit;
use serde_json::Value;

use super::editable::Editable;
use super::files::read_shared;
use super::messages::{Changed, Edit, EditError, EditErrorKind, Part};
use super::tree::{self, Depth};
use super::{lists, secrets};
use crate::settings_file;

/// The maximum number of keys in the path of an edit.
const MAX_DEPTH: usize = 16;

/// The maximum size of the file after an edit. That of the status pages also holds their logos.
const MAX_BYTES: usize = 1 << 20;
const MAX_STATUS_BYTES: usize = 4 << 20;

/// The maximum number of entries after an edit, such as hosts, groups and checks, and of values at
/// any depth. A service needs a thousand times the memory of an entry's shortest text, so the size
/// of the file alone does not keep it within its limit.
const MAX_ENTRIES: usize = 10_000;
const MAX_VALUES: usize = 100_000;

/// Reads the dashboard's file. A missing file is an empty table. The error names the file.
pub(super) fn read(file: &Path) -> Result<Value, String> {
    let name = file.display().to_string();
    let bytes = read_shared(file).map_err(|error| format!("{name}: {error}"))?.unwrap_or_default();
    let text = resources_model::text::decode(bytes).map_err(|error| format!("{name}: {error}"))?;
    let table = settings_file::parse(&name, &text, |text| Ok(text.parse::<toml::Table>()?));
    Ok(tree::from_toml(table.map_err(|error| error.to_string())?.into()))
}

/// The content of the dashboard's file for `part`, with the table `dashboard`.
pub(super) fn file_text(part: Part, dashboard: &Value) -> Result<String, EditError> {
    let (name, service, table) = (part.name(), part.service(), text_of(part, dashboard)?);
    let max = if part == Part::Status { MAX_STATUS_BYTES } else { MAX_BYTES };
    if table.len() > max {
        let reason = format!("the dashboard's {name} are limited to {max} bytes; remove some");
        return Err(EditError::of(EditErrorKind::Invalid, reason));
    }
    Ok(format!(
        "# Edited in the dashboard. {service} rewrites this file at each change.\n\n{table}"
    ))
}

/// Formats a table of `part` as TOML. Private and empty status pages come last, because an
/// operator's file must have no public entry below them.
///
/// # Errors
/// If the table has a value that TOML cannot represent, such as `null`.
pub fn text_of(part: Part, table: &Value) -> Result<String, EditError> {
    let text = |table: &toml::Table| {
        toml::to_string(table).map_err(|error| EditError::of(EditErrorKind::Invalid, error))
    };
    let (mut table, mut last) = (tree::to_toml(table)?, toml::Table::new());
    if let (Part::Status, Some(toml::Value::Table(pages))) = (part, table.get_mut("page")) {
        let is_last = |(_, page): &(String, toml::Value)| {
            page.get("show").and_then(toml::Value::as_array).is_none_or(Vec::is_empty)
                || page.get("secret").is_some()
                || page.get("private") == Some(&true.into())
        };
        (last, *pages) = std::mem::take(pages).into_iter().partition(is_last);
    }
    if last.is_empty() {
        return text(&table);
    }
    table.retain(|key, value| key != "page" || value.as_table().is_some_and(|it| !it.is_empty()));
    let last = text(&toml::Table::from_iter([("page".to_owned(), last.into())]))?;
    Ok(format!("{}\n{last}", text(&table)?).trim_start().to_owned())
}

impl Edit {
    /// The edits that turn the table `before` into `after`. A list that has become empty is
    /// removed.
    pub fn between(before: &Value, after: &Value) -> Vec<Self> {
        let edit = |Changed { path, after, .. }| {
            let value =
                if after.as_array().is_some_and(Vec::is_empty) { Value::Null } else { after };
            Self { path, entry: None, value }
        };
        tree::diff(before, after, Depth::SharedTables).into_iter().map(edit).collect()
    }

    /// Applies this edit to `table`.
    ///
    /// # Errors
    /// If the path does not lead to a key of a table, or the list entry no longer exists.
    pub fn apply(&self, table: &mut Value) -> Result<(), EditError> {
        let value = match &self.entry {
            None => self.value.clone(),
            Some(entry) => lists::replaced(tree::get(table, &self.path), entry, &self.value)
                .ok_or_else(|| EditError {
                    kind: EditErrorKind::Conflict,
                    ..EditError::at(
                        &self.path,
                        "this entry was changed or removed in the meantime; reload it and try \
                         again",
                    )
                })?,
        };
        let done = (self.path.len() <= MAX_DEPTH).then(|| tree::set(table, &self.path, value));
        done.flatten().ok_or_else(|| {
            EditError::at(
                &self.path,
                "the path must lead through tables; name the `entry` of a list",
            )
        })
    }
}

/// The table `dashboard` after applying `edits`.
pub(super) fn edited<F: Editable>(dashboard: &Value, edits: &[Edit]) -> Result<Value, EditError> {
    // People edit the table with its secrets hidden. So apply the edits to that view, and then
    // restore each secret that is still a placeholder.
    let mut draft = secrets::hide::<F>(dashboard, &[]);
    for edit in edits {
        if edit.path.split_last().is_some_and(|(_, table)| secrets::covers::<F>(table)) {
            return Err(EditError::at(&edit.path, "a secret is replaced as a whole"));
        }
        edit.apply(&mut draft)?;
    }
    check_growth(dashboard, &draft)?;
    secrets::reveal::<F>(&mut draft, dashboard)?;
    Ok(draft)
}

/// Refuses a table that grows beyond a limit. One that is beyond it already may still be edited.
fn check_growth(before: &Value, after: &Value) -> Result<(), EditError> {
    let entries: fn(&Value) -> usize =
        |table| tree::children(table).flat_map(tree::children).count();
    for (count, max, unit) in
        [(entries, MAX_ENTRIES, "entries"), (tree::size, MAX_VALUES, "values")]
    {
        if count(after) > max.max(count(before)) {
            let reason = limit::exceeded("the dashboard's file", max, unit, "remove some");
            return Err(EditError::of(EditErrorKind::Invalid, reason));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_table_may_not_grow_beyond_its_limits_but_may_shrink_towards_them() {
        let entries = |count| json!({"group": vec![json!({}); count]});
        let values = |count| json!({"a": {"b": vec![0; count]}});
        assert_eq!(check_growth(&json!({}), &entries(MAX_ENTRIES)), Ok(()));
        assert_eq!(check_growth(&entries(MAX_ENTRIES + 2), &entries(MAX_ENTRIES + 1)), Ok(()));
        for (after, expected) in
            [(entries(MAX_ENTRIES + 1), "10000 entries"), (values(MAX_VALUES), "100000 values")]
        {
            let error = check_growth(&json!({}), &after).unwrap_err();
            assert!(error.reason.contains(expected), "{error:?}");
        }
    }
}
