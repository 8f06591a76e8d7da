//! Concludes what the omitted items of a list can be. [`List::keep_items`] keeps the worst items
//! and puts them first, so no omitted item is worse than the last one that is listed.

use super::{Item, ItemState, List};

/// Whether `list` has every item that has a state or a value. An item that such a list lacks is
/// gone or stopped, so any number of finished containers does not keep an alert open.
///
/// Only items that use a share of the host's resources can be stopped. The order of other lists
/// says nothing, as a script may set `omitted` itself.
#[must_use]
pub fn has_all_running(list: &List) -> bool {
    let can_stop = list.columns.iter().any(|column| column.part_of.is_some());
    let is_stopped = |item: &Item| item.state.is_none() && item.values.is_empty();
    list.is_whole() || (can_stop && list.items.last().is_some_and(is_stopped))
}

/// Whether an item that `list` omits may be failed, unknown or have a warning.
#[must_use]
pub fn may_omit_problems(list: &List) -> bool {
    list.omitted > 0 && list.items.last().is_none_or(|item| item.state > Some(ItemState::Ok))
}
