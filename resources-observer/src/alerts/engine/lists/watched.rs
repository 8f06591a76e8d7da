//! Notices items that were monitored and have become unknown.
//!
//! They share the alert of their list: when an engine hangs, a hundred containers are one problem. An item
//! that was never readable, such as a virtual drive without SMART, is none.

use resources_core::contract::{AlertItem, Item, ItemState, List};
use resources_model::fingerprint;
use resources_rules::HostRules;
use serde::{Deserialize, Serialize};
use thin_vec::ThinVec;

use crate::alerts::engine::checks::notes::listing;
use crate::alerts::engine::problems::{Explanation, News};
use crate::alerts::engine::unreadable;

/// Most characters of the names of further items in a note.
const NAMES_ROOM: usize = 200;

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Watched {
    /// Whether the list has ever been readable.
    pub(super) has_worked: bool,
    /// The fingerprints of the listed items that have had a known state.
    items: ThinVec<u32>,
    /// Those that are unknown now, or were when they left the list.
    unknown: ThinVec<u32>,
    /// What the list's alert says about them.
    news: Option<Box<News>>,
}

impl Watched {
    pub(super) fn has_unknown_items(&self) -> bool {
        matches!(self.news.as_deref(), Some(News::State { .. }))
    }

    pub(super) fn news(&self) -> News {
        self.news.as_deref().cloned().unwrap_or_else(News::ok)
    }

    pub(super) fn follow(&mut self, list: &List, rules: &HostRules) {
        if list.ended {
            *self = Self::default();
            return;
        }
        self.has_worked |= list.error.is_none() || unreadable::is_kind(&list.kind);
        if list.error.is_some() {
            self.unknown.clear();
            return;
        }
        let is_unknown = |item: &Item| item.state == Some(ItemState::Unknown);
        // Somebody has asked for a check, so it counts from its first attempt on.
        let is_attempted = |item: &Item| &*list.kind == List::CHECKS && item.read_ms.is_some();
        let is_watched = |item: &&Item| {
            !is_unknown(item) || is_attempted(item) || self.items.contains(&key(item))
        };
        let watched = list.items.iter().filter(is_watched);
        let unknown: Vec<&Item> = watched
            .clone()
            .filter(|item| is_unknown(item) && rules.watches_item(&list.kind, &item.name))
            .collect();
        let known =
            watched.filter(|item| !is_unknown(item) || rules.watches_item(&list.kind, &item.name));
        self.items = known.map(key).collect();
        if let Some((first, others)) = unknown.split_first() {
            self.unknown = unknown.iter().copied().map(key).collect();
            self.news = Some(describe(list, first, others).into());
        } else {
            // An unknown item that disappears has not recovered.
            self.unknown.retain(|key| !self.items.contains(key));
            self.news = (!self.unknown.is_empty()).then(|| News::Gone.into());
        }
    }
}

#[expect(clippy::cast_possible_truncation, reason = "a list has few items")]
fn key(item: &Item) -> u32 {
    fingerprint(item.name.as_bytes()) as u32
}

fn describe(list: &List, first: &Item, others: &[&Item]) -> News {
    let mut item = AlertItem::titled(&format!(
        "{} {}",
        list.item_title.as_ref().unwrap_or(&list.kind),
        first.name
    ));
    item.problem = (&*list.kind == List::CHECKS).then(|| "cannot run".into());
    let mut text = first.text.as_deref().unwrap_or("its state is unknown").to_owned();
    if !others.is_empty() {
        let names: Vec<&str> = others.iter().map(|other| &*other.name).collect();
        text = format!("{text}; also unknown: {}", listing(&names, ", ", NAMES_ROOM));
    }
    let severity = others.len().try_into().unwrap_or_default();
    let explanation = Explanation { item: Some(item.into()), severity, ..Explanation::default() };
    News::State { state: ItemState::Failed, text: Some(text.into()), since_ms: None, explanation }
}
