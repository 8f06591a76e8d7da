//! Keeps an invalid item from invalidating the other items of its list.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use serde::Deserialize as _;
use serde_json::Value;

use super::{Item, ItemState, List};
use crate::contract::Rejection;

/// Makes the items of `list` valid, and returns the first error that it found in them.
///
/// An invalid item loses its values and facts, its text describes the error, and it is unknown
/// unless its state is worse. Among items with one name, the worst keeps the name and the others
/// get a number, as in `db (2)`.
///
/// # Errors
/// If a field of the list itself is invalid.
pub fn repair_items(list: &mut List) -> Result<Option<Rejection>, Rejection> {
    list.keep_items(list.max_items());
    list.validate().err().map(|error| repair(list).map(|()| error)).transpose()
}

#[cold]
fn repair(list: &mut List) -> Result<(), Rejection> {
    let mut items = std::mem::take(&mut list.items);
    list.validate()?;
    for (i, item) in items.iter_mut().enumerate() {
        if let Err(reason) = item.validate(list.columns.len(), i) {
            let mut valid = unreadable_item(&item.name, &reason.to_string());
            (valid.state, valid.missing) = (valid.state.max(item.state), item.missing);
            (valid.severity, valid.log_lines) = (item.severity, item.log_lines.clone());
            valid.problem = item.problem.as_deref().map(|text| super::line(text, Item::MAX_TEXT));
            *item = valid;
        }
    }
    let mut worst_first: Vec<&mut Item> = items.iter_mut().collect();
    worst_first.sort_by_key(|item| Reverse((item.state, item.severity)));
    let mut names = BTreeSet::new();
    worst_first.retain(|item| !names.insert(item.name.clone()));
    worst_first.sort_by(|one, other| one.name.cmp(&other.name));
    let (mut stem, mut number) = (Box::default(), 1);
    for item in worst_first {
        let own = super::line(&item.name, Item::MAX_TEXT - 8);
        if own != stem {
            (stem, number) = (own, 1);
        }
        while !names.insert(item.name.clone()) {
            number += 1;
            item.name = format!("{stem} ({number})").into();
        }
    }
    list.items = items;
    Ok(())
}

/// The unknown item that stands for the item `name`, which cannot be read for `reason`.
#[must_use]
pub fn unreadable_item(name: &str, reason: &str) -> Item {
    let name = if name.is_empty() { "unnamed" } else { name };
    Item::new(name).with_state(ItemState::Unknown).with_text(reason)
}

/// Reads a list in which some items have fields of the wrong type.
#[cold]
pub(super) fn read_by_item(json: &str) -> Option<List> {
    let mut fields: Value = serde_json::from_str(json).ok()?;
    let items = fields.as_object_mut()?.remove("items")?;
    let mut list = List::deserialize(&fields).ok()?;
    for written in items.as_array()? {
        list.items.push(Item::deserialize(written).unwrap_or_else(|_| {
            let name = written["name"].as_str().unwrap_or_default();
            let mut item = unreadable_item(name, "a field is missing or has the wrong type");
            item.state = item.state.max(ItemState::deserialize(&written["state"]).ok());
            item
        }));
        if list.items.len() >= 2 * list.max_items() {
            list.keep_items(list.max_items());
        }
    }
    Some(list)
}
