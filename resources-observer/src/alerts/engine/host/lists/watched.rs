//! Notices items of a list, such as containers or drives, that used to be readable and have become
//! unknown.
//!
//! An item is *watched* once it has had a known state. Watched items that become unknown share the
//! alert of their list: when a container engine hangs, a hundred containers are one problem. An
//! item that has never been readable, such as a virtual drive without SMART, raises no alert.

use resources_model::alert_text::item_name;
use resources_model::checks::is_disconnected;
use resources_model::contract::{AlertItem, Analysis, Item, ItemState, List, may_omit_problems};
use resources_model::fingerprint;
use resources_rules::HostRules;
use serde::{Deserialize, Serialize};
use thin_vec::ThinVec;

use crate::alerts::engine::host::problems::{Cause, Explanation, Observation};
use crate::alerts::engine::name_list::join_names;
use crate::alerts::engine::unreadable;

/// The most characters that the names of further items take in a note.
const MAX_NAMES_CHARS: usize = 200;

/// What is known about the readable and unknown items of one list.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Watched {
    /// Whether the list has ever been readable.
    pub(super) has_worked: bool,
    /// The hashed names of the watched items.
    items: ThinVec<u32>,
    /// The hashed names of the items that have become unknown since the last time when all were
    /// known, in that order. Each further item raises the severity, so that the alert notifies
    /// again.
    unknown: ThinVec<u32>,
    /// The observation for the list's alert, which describes the unknown items.
    #[serde(rename = "news")]
    observation: Option<Box<Observation>>,
    /// The text of the unknown items, if they all have the same.
    cause: Option<Box<str>>,
    /// The cause code of the unknown items, if they all have the same.
    #[serde(skip_serializing_if = "Option::is_none")]
    cause_code: Option<Box<str>>,
}

impl Watched {
    /// The state for a `list` whose alert was taken over from an earlier process. Any of its items
    /// may have worked before, so all are watched.
    pub(super) fn for_adopted_alert(list: &List) -> Self {
        Self { has_worked: true, items: list.items.iter().map(key).collect(), ..Self::default() }
    }

    /// Continues to monitor what has worked under the host's `former` name.
    pub(super) fn inherit(&mut self, former: &Self) {
        self.has_worked |= former.has_worked;
        self.items.extend_from_slice(&former.items);
    }

    pub(super) fn has_unknown_items(&self) -> bool {
        matches!(self.observation.as_deref(), Some(Observation::State { .. }))
    }

    /// Handles that the tracker no longer reports any file system or sensor of this `kind` as
    /// unreadable. That is a recovery, unless `sample` lacks one of those file systems. In that
    /// case the file system was unmounted, and counts as gone.
    pub(super) fn end_unreadable(&mut self, kind: &str, sample: &Analysis) {
        let is_read = |key: &u32| sample.disks.iter().any(|disk| key_of(&disk.mount_point) == *key);
        let is_gone = kind == unreadable::DISKS && !self.items.iter().all(is_read);
        self.observation = is_gone.then(|| Observation::Gone.into());
    }

    /// The cause that all unknown items share.
    pub(super) fn cause(&self) -> Cause<'_> {
        Cause { code: self.cause_code.as_deref(), text: self.cause.as_deref() }
    }

    pub(super) fn observation(&self) -> Observation {
        self.observation.as_deref().cloned().unwrap_or_else(Observation::ok)
    }

    /// Finds the items of `list` that have become unknown.
    pub(super) fn record(&mut self, list: &List, rules: &HostRules) {
        if list.ended {
            *self = Self::default();
            return;
        }
        self.has_worked |= list.error.is_none();
        if list.error.is_some() {
            self.unknown.clear();
            return;
        }
        let is_unknown = |item: &Item| item.state == Some(ItemState::Unknown);
        // Unlike other items, a check is watched from its first attempt on, even if it has never
        // worked, as somebody configured it on purpose.
        let is_attempted = |item: &Item| {
            (&*list.kind == List::CHECKS && item.read_ms.is_some())
                || unreadable::is_kind(&list.kind)
        };
        let is_watched = |item: &&Item| {
            !is_unknown(item) || is_attempted(item) || self.items.contains(&key(item))
        };
        let watched = list.items.iter().filter(is_watched);
        let mut unknown: Vec<&Item> = watched
            .clone()
            // Skip checks that cannot run because the location has no network connection, as the
            // location has its own alert for that.
            .filter(|item| !(&*list.kind == List::CHECKS && is_disconnected(item)))
            .filter(|item| is_unknown(item) && rules.watches_item(&list.kind, &item.name))
            .collect();
        let known =
            watched.filter(|item| !is_unknown(item) || rules.watches_item(&list.kind, &item.name));
        let mut known: ThinVec<u32> = known.map(key).collect();
        if may_omit_problems(list) && self.has_unknown_items() {
            // An unknown item that the list has no room for is still unknown, and still watched.
            let listed: Vec<u32> = list.items.iter().map(key).collect();
            let count = known.len();
            known.extend(self.unknown.iter().filter(|key| !listed.contains(key)).copied());
            if unknown.is_empty() && known.len() > count {
                self.items = known;
                return;
            }
        }
        self.items = known;
        if !unknown.is_empty() && !self.has_unknown_items() {
            self.unknown.clear();
        }
        for key in unknown.iter().copied().map(key) {
            if self.unknown.len() < list.max_items() && !self.unknown.contains(&key) {
                self.unknown.push(key);
            }
        }
        let rank = |item: &Item| {
            let item_key = key(item);
            (0..).zip(&self.unknown).find(|(_, key)| **key == item_key).map_or(0, |(rank, _)| rank)
        };
        unknown.sort_by_cached_key(|item| rank(item));
        self.cause = shared(unknown.iter().map(|item| item.text.as_deref()));
        self.cause_code = shared(unknown.iter().map(|item| item.cause_code()));
        if let Some((newest, others)) = unknown.split_last() {
            self.observation = Some(describe(list, newest, others, rank(newest)).into());
        } else {
            // An unknown item that disappears has not recovered.
            self.unknown.retain(|key| !self.items.contains(key));
            self.observation = (!self.unknown.is_empty()).then(|| Observation::Gone.into());
        }
    }
}

/// The value that all `values` have, if they agree.
fn shared<'a>(mut values: impl Iterator<Item = Option<&'a str>>) -> Option<Box<str>> {
    let first = values.next()??;
    values.all(|value| value == Some(first)).then(|| first.into())
}

fn key(item: &Item) -> u32 {
    key_of(&item.name)
}

#[expect(clippy::cast_possible_truncation, reason = "a list has few items")]
fn key_of(name: &str) -> u32 {
    fingerprint(name.as_bytes()) as u32
}

fn describe(list: &List, first: &Item, others: &[&Item], severity: u32) -> Observation {
    let title = list.item_title.as_ref().map(|title| format!("{title} {}", first.name));
    let mut item = AlertItem::titled(&title.unwrap_or_else(|| item_name(&list.kind, &first.name)));
    item.problem = (&*list.kind == List::CHECKS).then(|| "cannot run".into());
    let mut text = first.text.as_deref().unwrap_or("its state is unknown").to_owned();
    if !others.is_empty() {
        let names: Vec<&str> = others.iter().map(|other| &*other.name).collect();
        text = format!("{text}; also unknown: {}", join_names(&names, ", ", MAX_NAMES_CHARS));
    }

    let explanation = Explanation { item: Some(item.into()), severity, ..Explanation::default() };
    Observation::State {
        state: ItemState::Failed,
        text: Some(text.into()),
        since_ms: None,
        explanation,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_more_unknown_items_are_remembered_than_a_list_can_have() {
        let (mut watched, mut list) = (Watched::default(), List::new("disk", 1));
        let rules = resources_rules::Rules::default()
            .for_host(&"web".parse().unwrap(), &Default::default());
        for number in 0..=list.max_items() {
            list.items.clear();
            list.items.push(Item::new(&format!("/{number}")).with_state(ItemState::Unknown));
            watched.record(&list, &rules);
        }
        assert_eq!(watched.unknown.len(), list.max_items());
    }
}
