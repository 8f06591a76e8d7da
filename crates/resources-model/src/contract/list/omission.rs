//! Concludes what the omitted items of a list can be. [`List::keep_items`] keeps the worst items
//! and puts them first, so no omitted item is worse than the last one that is listed.

use super::{ItemState, List};

/// Whether `list` has every item that has a state or a value. An item that such a list lacks is
/// gone or stopped, so any number of finished containers does not keep an alert open.
#[must_use]
pub fn has_all_running(list: &List) -> bool {
    let last = list.items.last();
    list.is_whole() || last.is_some_and(|item| item.state.is_none() && item.values.is_empty())
}

/// Whether an item that `list` omits may be failed, unknown or have a warning.
#[must_use]
pub fn may_omit_problems(list: &List) -> bool {
    list.omitted > 0 && list.items.last().is_none_or(|item| item.state > Some(ItemState::Ok))
}
