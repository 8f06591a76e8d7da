//! Protects the secrets in settings tables. A secret can be written but is never shown: readers get
//! a placeholder. Each secret has an *address*: the settings that decide where it is sent, such as
//! a server's URL. If the address changes, the secret must be entered again. Otherwise a user could
//! obtain a stored secret by having it sent to their own server.

use std::collections::BTreeSet;
use std::convert::Infallible;

use serde_json::{Value, json};

use super::editable::{Editable, Hint};
use super::messages::{Change, Edit, EditError};
use super::tree::{borrowed, get, set, walk};

/// The key that marks a placeholder, as in `{"hidden": true}`.
const HIDDEN: &str = "hidden";

/// A placeholder may have a *hint*, the part of the secret that may be shown. This key marks a hint
/// in which something is masked. See [`Hint::is_masked`].
const IS_MASKED: &str = "is_masked";

/// The mark by which a masked hint is recognised if it comes from an older service, which does not
/// send [`IS_MASKED`]. It must not change.
const RELEASED_MASK: char = '…';

/// Tables whose keys users choose. In them, `env` and `file` are ordinary keys.
const FREE_NAMES: [&str; 2] = ["labels", "json"];

fn is_placeholder(value: &Value) -> bool {
    value[HIDDEN] == true
}

/// Whether `value` has a placeholder for a stored secret, at any depth.
pub fn has_placeholder(value: &Value) -> bool {
    match value {
        Value::Object(table) => is_placeholder(value) || table.values().any(has_placeholder),
        Value::Array(list) => list.iter().any(has_placeholder),
        _ => false,
    }
}

/// Whether `path` leads to a secret, or into one.
pub(super) fn covers<F: Editable>(path: &[String]) -> bool {
    let path = borrowed(path);
    (1..=path.len()).any(|length| F::is_secret(&path[..length]))
}

/// Copies `whole`, the value at the path `root`, with a placeholder for each secret.
pub(super) fn hide<F: Editable>(whole: &Value, root: &[String]) -> Value {
    let mut hidden = whole.clone();
    let Ok(()) = walk::<Infallible>(&mut hidden, &mut root.to_vec(), &mut |value, path| {
        if value.is_null() || !covers::<F>(path) {
            return Ok(true);
        }
        // A setting next to the secret can decide how much of it the hint shows, as a check's
        // `secret_path` does. Pass the surrounding table to `hint` only if `whole` is a complete
        // file. A fragment from the log of changes may have an outdated value of that setting,
        // which would show more than the current value allows.
        let table = path.split_last().filter(|_| root.is_empty());
        let table = table.map_or(&Value::Null, |(_, table)| get(whole, table));
        *value = match value.as_str().and_then(|secret| F::hint(&borrowed(path), secret, table)) {
            Some(Hint { text, is_masked: false }) => json!({ HIDDEN: true, "hint": text }),
            Some(Hint { text, .. }) => json!({ HIDDEN: true, "hint": text, IS_MASKED: true }),
            None if is_placeholder(value) => json!({ HIDDEN: true, "is_missing": true }),
            None => json!({ HIDDEN: true }),
        };
        Ok(false)
    });
    hidden
}

/// Adds the key `is_masked` to the masked hints in a `table` from an older service, which does not
/// set it.
pub fn upgrade_hints(table: &mut Value) {
    let Ok(()) = walk::<Infallible>(table, &mut Vec::new(), &mut |value, _| {
        let has_mask = value["hint"].as_str().is_some_and(|hint| hint.contains(RELEASED_MASK));
        if is_placeholder(value) && has_mask {
            value[IS_MASKED] = true.into();
        }
        Ok(true)
    });
}

/// Prepares the published `table` of the checks for a download. A hint that is not masked is the
/// complete value, so it replaces its placeholder. The other placeholders stay, but lose the key
/// `is_masked`, which only the dashboard's forms need.
pub fn fill_in_hints(table: &mut Value) {
    let Ok(()) = walk::<Infallible>(table, &mut Vec::new(), &mut |value, _| {
        if is_placeholder(value) && value["hint"].is_string() {
            let flag = value.as_object_mut().and_then(|keys| keys.remove(IS_MASKED));
            if flag.is_none() {
                *value = value["hint"].take();
            }
        }
        Ok(true)
    });
}

/// The paths at which the stored table `dashboard` has a placeholder instead of a secret. That
/// happens when the file was restored from a download, which contains no secrets.
pub(super) fn missing<F: Editable>(dashboard: &Value) -> Vec<Vec<String>> {
    let mut paths = Vec::new();
    let Ok(()) = walk::<Infallible>(&mut dashboard.clone(), &mut Vec::new(), &mut |value, path| {
        paths.extend((is_placeholder(value) && covers::<F>(path)).then(|| path.to_vec()));
        Ok(true)
    });
    paths
}

pub(super) fn hide_in_change<F: Editable>(change: &Change) -> Change {
    let mut change = change.clone();
    for edit in &mut change.edits {
        edit.before = hide::<F>(&edit.before, &edit.path);
        edit.after = hide::<F>(&edit.after, &edit.path);
    }
    change
}

/// Replaces each placeholder in `draft` with the secret at the same path in `stored`. Fails if
/// there is none, or if the secret's address has changed.
pub(super) fn reveal<F: Editable>(draft: &mut Value, stored: &Value) -> Result<(), EditError> {
    let mut kept = Vec::new();
    walk(draft, &mut Vec::new(), &mut |value, path| {
        if !(is_placeholder(value) && covers::<F>(path)) {
            return Ok(true);
        }
        *value = get(stored, path).clone();
        if value.is_null() {
            return Err(EditError::at(path, "no secret is stored here; enter it"));
        }
        kept.push(path.to_vec());
        Ok(false)
    })?;
    // Compare each table once, although it may contain thousands of secrets.
    let mut compared = BTreeSet::new();
    for secret in &kept {
        let tables = (0..secret.len()).map(|length| &secret[..length]);
        let mut tables = tables.filter(|table| compared.insert(*table));
        if let Some(key) = tables.find_map(|table| changed_address::<F>(table, stored, draft)) {
            let reason =
                format!("enter this again: a stored secret is not used after {key} changed");
            return Err(EditError::at(secret, reason));
        }
    }
    Ok(())
}

/// Checks that an undo does not restore a secret whose address has changed since. `edits` are the
/// undo's edits, `dashboard` is the table after the undo, and `then` is the table before the change
/// that is undone.
pub(super) fn check_restored<F: Editable>(
    dashboard: &Value,
    edits: &[Edit],
    then: &Value,
) -> Result<(), EditError> {
    let mut draft = dashboard.clone();
    for Edit { path, value, .. } in edits {
        set(&mut draft, path, hide::<F>(value, path));
    }
    reveal::<F>(&mut draft, then)
}

/// Finds an address key in the table at `path` whose value differs between `before` and `after`.
fn changed_address<F: Editable>(path: &[String], before: &Value, after: &Value) -> Option<String> {
    let [before, after] = [before, after].map(|tree| get(tree, path));
    let keys = [before, after].into_iter().filter_map(Value::as_object).flat_map(|it| it.keys());
    let is_address = |key: &str| F::is_address(&[borrowed(path), vec![key]].concat());
    keys.filter(|key| is_address(key)).find(|key| before[*key] != after[*key]).cloned()
}

/// Rejects `{ env = … }` and `{ file = … }`. With them, a dashboard user could send anything that
/// the service can read to any address.
pub(super) fn reject_external_references<F: Editable>(dashboard: &Value) -> Result<(), EditError> {
    walk(&mut dashboard.clone(), &mut Vec::new(), &mut |value, path| {
        let has_free_names = path.last().is_some_and(|key| FREE_NAMES.contains(&key.as_str()));
        let names_one = value["env"].is_string() || value["file"].is_string();
        if names_one && (covers::<F>(path) || !has_free_names) {
            return Err(EditError::at(
                path,
                "the dashboard cannot refer to an environment variable or a file; enter the value \
                 itself",
            ));
        }
        Ok(true)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn unflagged(hint: &str) -> Value {
        json!({"hidden": true, "hint": hint})
    }

    fn masked(hint: &str) -> Value {
        json!({"hidden": true, "hint": hint, "is_masked": true})
    }

    #[test]
    fn a_masked_hint_is_not_filled_in_whatever_its_mark_is() {
        let mut table = json!({"a": masked("https://a/***"), "b": unflagged("https://b")});
        upgrade_hints(&mut table);
        fill_in_hints(&mut table);
        assert_eq!(table, json!({"a": unflagged("https://a/***"), "b": "https://b"}));
    }

    #[test]
    fn a_masked_hint_of_an_older_service_is_recognised_by_its_ellipsis() {
        let mut table = json!({"a": unflagged("https://a/…"), "b": unflagged("https://b")});
        upgrade_hints(&mut table);
        assert_eq!(table, json!({"a": masked("https://a/…"), "b": unflagged("https://b")}));
    }
}
