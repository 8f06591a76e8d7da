//! Works on settings tables: gets and sets values by path, and compares tables.
//!
//! While it is edited, a table is always a JSON value, which is also what the dashboard gets. A
//! table is converted to and from TOML only to read or write a file, and to pass it to the methods
//! of `Editable`.

use std::collections::BTreeSet;

use serde_json::{Map, Value};

use super::messages::{Changed, EditError};

pub(super) fn empty() -> Value {
    Value::Object(Map::new())
}

pub(super) fn borrowed(path: &[String]) -> Vec<&str> {
    path.iter().map(String::as_str).collect()
}

/// The value at `path`, or `null` if there is none.
pub(super) fn get<'a>(tree: &'a Value, path: &[String]) -> &'a Value {
    path.iter().fold(tree, |value, key| match (value, key.parse::<usize>()) {
        (Value::Array(_), Ok(index)) => &value[index],
        _ => &value[key],
    })
}

/// The values of a table, or the entries of a list.
pub(super) fn children(value: &Value) -> impl Iterator<Item = &Value> {
    let values = value.as_object().into_iter().flat_map(Map::values);
    values.chain(value.as_array().into_iter().flatten())
}

/// The number of values in `value` at any depth, including itself.
pub(super) fn size(value: &Value) -> usize {
    1 + children(value).map(size).sum::<usize>()
}

/// Sets the key at `path`. A `null` value removes the key, and any tables that become empty.
/// Returns `None` if the path leads through a value that is not a table.
pub(super) fn set(tree: &mut Value, path: &[String], value: Value) -> Option<()> {
    let table = tree.as_object_mut()?;
    let (key, rest) = path.split_first()?;
    let is_removal = value.is_null();
    if rest.is_empty() {
        table.insert(key.clone(), value);
    } else {
        set(table.entry(key).or_insert_with(empty), rest, value)?;
    }
    if is_removal && (rest.is_empty() || table[key] == empty()) {
        table.remove(key);
    }
    Some(())
}

/// Calls `visit` with `value` and its path, and then with its children if `visit` returned `true`.
pub(super) fn walk<E>(
    value: &mut Value,
    path: &mut Vec<String>,
    visit: &mut impl FnMut(&mut Value, &[String]) -> Result<bool, E>,
) -> Result<(), E> {
    if !visit(value, path)? {
        return Ok(());
    }
    let children: Vec<(String, &mut Value)> = match value {
        Value::Object(table) => table.iter_mut().map(|(key, one)| (key.clone(), one)).collect(),
        Value::Array(list) => {
            list.iter_mut().zip(0..).map(|(one, i)| (i.to_string(), one)).collect()
        }
        _ => Vec::new(),
    };
    for (key, child) in children {
        path.push(key);
        walk(child, path, visit)?;
        path.pop();
    }
    Ok(())
}

/// How far [`diff`] descends into tables. It never descends into a list.
#[derive(Clone, Copy)]
pub(super) enum Depth {
    /// Into tables that both sides have, but only down to entries such as `host.web-1`.
    Entries,
    /// Into all tables that both sides have. An added or removed table is one difference.
    SharedTables,
    /// Also into removed tables, so that each removed value is a difference.
    RemovedTables,
}

/// The differences between two tables, ordered by their paths.
pub(super) fn diff(before: &Value, after: &Value, depth: Depth) -> Vec<Changed> {
    diff_at(Vec::new(), before, after, depth)
}

fn diff_at(path: Vec<String>, before: &Value, after: &Value, depth: Depth) -> Vec<Changed> {
    if before == after {
        return Vec::new();
    }
    let are_tables = before.is_object() && after.is_object();
    let descends = match depth {
        Depth::Entries => are_tables && path.len() < 2,
        Depth::SharedTables => are_tables,
        Depth::RemovedTables => before.as_object().is_some_and(|table| !table.is_empty()),
    };
    if !descends {
        return vec![Changed { path, before: before.clone(), after: after.clone() }];
    }
    let tables = [before, after].into_iter().filter_map(Value::as_object);
    let keys: BTreeSet<&String> = tables.flat_map(|table| table.keys()).collect();
    let below = |key: &String| {
        let path = [path.as_slice(), std::slice::from_ref(key)].concat();
        diff_at(path, &before[key], &after[key], depth)
    };
    keys.into_iter().flat_map(below).collect()
}

/// Whether one path is a prefix of the other.
pub(super) fn overlap(one: &[String], other: &[String]) -> bool {
    one.starts_with(other) || other.starts_with(one)
}

/// Converts TOML to JSON. A date or time becomes a string.
pub(super) fn from_toml(value: toml::Value) -> Value {
    match value {
        toml::Value::String(text) => text.into(),
        toml::Value::Integer(number) => number.into(),
        toml::Value::Float(number) => number.into(),
        toml::Value::Boolean(switch) => switch.into(),
        toml::Value::Datetime(time) => time.to_string().into(),
        toml::Value::Array(list) => list.into_iter().map(from_toml).collect(),
        toml::Value::Table(table) => {
            Value::Object(table.into_iter().map(|(key, one)| (key, from_toml(one))).collect())
        }
    }
}

/// Converts JSON to TOML. Fails at a value that TOML cannot represent.
pub(super) fn to_toml(tree: &Value) -> Result<toml::Table, EditError> {
    let mut tree = tree.clone();
    walk(&mut tree, &mut Vec::new(), &mut |value, path| match value {
        Value::Null => Err(EditError::at(path, "a value is missing; leave the key out instead")),
        Value::Number(number) if number.is_u64() && !number.is_i64() => {
            Err(EditError::at(path, "the number is too large"))
        }
        _ => Ok(true),
    })?;
    toml::Table::try_from(tree).map_err(|_| EditError::at(&[""; 0], "the settings are not a table"))
}

/// Compares two values, and treats 1 and 1.0 as equal because a browser cannot tell them apart.
pub(super) fn is_same(one: &Value, other: &Value) -> bool {
    match (one, other) {
        (Value::Number(a), Value::Number(b)) => a.as_f64() == b.as_f64(),
        (Value::Array(a), Value::Array(b)) => {
            a.len() == b.len() && a.iter().zip(b).all(|(a, b)| is_same(a, b))
        }
        (Value::Object(a), Value::Object(b)) => {
            a.len() == b.len() && a.iter().all(|(key, a)| is_same(a, &other[key]))
        }
        _ => one == other,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_depth_decides_at_which_paths_tables_differ() {
        let before = json!({"host": {"a": {"x": 1, "y": 2}, "b": {"x": 1}}, "route": [1], "z": 1});
        let after = json!({"host": {"a": {"x": 3, "y": 2}}, "route": [1, 2], "z": 1});
        for (depth, expected) in [
            (Depth::Entries, ["host.a", "host.b", "route"]),
            (Depth::SharedTables, ["host.a.x", "host.b", "route"]),
            (Depth::RemovedTables, ["host.a.x", "host.b.x", "route"]),
        ] {
            let changes = diff(&before, &after, depth);
            let paths: Vec<String> = changes.iter().map(|it| it.path.join(".")).collect();
            assert_eq!(paths, expected);
            assert!(changes[1].after.is_null() && changes[2].before == json!([1]));
            assert!(diff(&before, &before, depth).is_empty());
        }
    }
}
