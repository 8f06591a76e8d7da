//! Works on settings tables as JSON values, the form in which the dashboard has them: gets and sets
//! values by path, compares tables, and converts them to and from TOML.

use serde_json::{Map, Value};

use super::messages::EditError;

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

/// The keys and list entries that are in `whole`, the value at `path`, but not in `rest`.
pub(super) fn lacking(whole: &Value, rest: &Value, path: &[String]) -> Vec<(Vec<String>, Value)> {
    match whole {
        _ if whole == rest => Vec::new(),
        Value::Object(table) if !table.is_empty() => table
            .iter()
            .flat_map(|(key, one)| {
                lacking(one, &rest[key], &[path, std::slice::from_ref(key)].concat())
            })
            .collect(),
        Value::Array(list) => list
            .iter()
            .filter(|item| rest.as_array().is_none_or(|rest| !rest.contains(item)))
            .map(|item| (path.to_vec(), item.clone()))
            .collect(),
        _ => vec![(path.to_vec(), whole.clone())],
    }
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
