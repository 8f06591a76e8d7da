//! Changes single entries of lists. An entry is identified by its content rather than its index, so
//! concurrent changes of other entries do not conflict.

use serde_json::Value;

use super::tree::{empty, is_same};

fn entries(list: &Value) -> Option<Vec<Value>> {
    if list.is_null() { Some(Vec::new()) } else { list.as_array().cloned() }
}

fn list_of(entries: Vec<Value>) -> Value {
    if entries.is_empty() { Value::Null } else { entries.into() }
}

fn position(entries: &[Value], entry: &Value) -> Option<usize> {
    entries.iter().rposition(|one| is_same(one, entry))
}

pub(super) fn has(list: &Value, entry: &Value) -> bool {
    list.as_array().is_some_and(|entries| position(entries, entry).is_some())
}

/// Replaces `entry` in `list` with `value`, or removes it if `value` is `null`. An empty table as
/// `entry` appends. Returns `None` if the list lacks the entry.
pub(super) fn replaced(list: &Value, entry: &Value, value: &Value) -> Option<Value> {
    let mut entries = entries(list)?;
    let range = if *entry == empty() {
        entries.len()..entries.len()
    } else {
        position(&entries, entry).map(|at| at..at + 1)?
    };
    entries.splice(range, (!value.is_null()).then(|| value.clone()));
    Some(list_of(entries))
}

/// Reverts the change from `before` to `after` in the list `now`. Returns `None` if the same
/// entries have changed again.
pub(super) fn undone(now: &Value, before: &Value, after: &Value) -> Option<Value> {
    let (mut now, mut added) = (entries(now)?, entries(after)?);
    let mut removed = Vec::new();
    for (index, entry) in entries(before)?.into_iter().enumerate() {
        match position(&added, &entry) {
            Some(at) => drop(added.remove(at)),
            None if position(&now, &entry).is_some() => return None,
            None => removed.push((index, entry)),
        }
    }
    // The change only reordered the entries. That cannot be undone now that the list has changed
    // again.
    if added.is_empty() && removed.is_empty() {
        return None;
    }
    let mut removed = removed.into_iter();
    for entry in added {
        let at = position(&now, &entry)?;
        now.splice(at..=at, removed.next().map(|(_, former)| former));
    }
    removed.for_each(|(index, former)| now.insert(index.min(now.len()), former));
    Some(list_of(now))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn an_entry_is_found_by_its_content() {
        let list = json!([{"a": 1.0}, 2]);
        assert_eq!(replaced(&list, &json!({"a": 1}), &json!(3)), Some(json!([3, 2])));
        assert_eq!(replaced(&list, &json!(4), &json!(3)), None);
        assert_eq!(replaced(&Value::Null, &json!({}), &json!(3)), Some(json!([3])));
        assert_eq!(replaced(&json!([3]), &json!(3), &Value::Null), Some(Value::Null));
    }

    #[test]
    fn undoing_keeps_later_changes_of_other_entries() {
        // Each case is: before, after, now, and the expected result.
        for case in [
            json!([null, [1], [1, 2], [2]]),
            json!([[1, 2], [1, 3], [3, 4], [2, 4]]),
            json!([[1, 2], [2], [2, 3], [1, 2, 3]]),
            json!([[1], [2], [3], "conflict"]),
            json!([[1, 2], [2], [1, 2], "conflict"]),
            json!([[1, 2], [2, 1], [2, 1, 3], "conflict"]),
        ] {
            assert_eq!(
                undone(&case[2], &case[0], &case[1]).unwrap_or(json!("conflict")),
                case[3],
                "{case}"
            );
        }
    }
}
