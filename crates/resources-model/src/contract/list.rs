//! Defines the *list*, in which a collector reports all things of one kind on a host, such as its
//! containers. Each thing is an *item*, with a state and metrics. A list names its own metrics, its
//! *columns*, so the hub needs no code for a new kind.

mod item;
mod omission;
mod repair;

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::fmt::Display;

use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;

pub use self::item::{Item, ItemState};
pub use self::omission::{has_all_running, may_omit_problems};
pub use self::repair::{repair_items, unreadable_item};
use super::custom_metric::validate_unit;
use super::decode::{is_false, object, or_false};
use super::fields::{Field, WithFields};
use super::range::check;
use super::{CustomMetric, Rejection};

/// Things of one kind on a host, such as its containers. An entry of the field `lists` of a
/// measure.
///
/// A sample without a list of some kind says nothing about that kind.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(optional_fields))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct List {
    /// The kind of the items, such as `container`. It is the first part of their metric names, and
    /// has 1–64 ASCII letters, digits, `_`, `-` and `.`.
    pub kind: Box<str>,
    /// The heading, such as `Containers`; at most 64 characters. Without one the kind is shown.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub title: Option<Box<str>>,
    /// The longest time until the next list of this kind, in milliseconds.
    pub every_ms: u64,
    /// The metrics that each item has; at most 16.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(feature = "typescript", ts(as = "Option<_>", optional))]
    pub columns: Vec<Column>,
    /// The items: at most 256, or 1,000 in the list of checks. An item that is not listed counts as
    /// gone, unless the list has `error` or `omitted`.
    #[serde(default)]
    pub items: Vec<Item>,
    /// The host's explanation of why the list cannot be read. The items are then unknown.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub error: Option<Box<str>>,
    /// How many items were omitted because of a size limit. They are unknown, not gone, unless only
    /// stopped containers are omitted.
    #[serde(default, skip_serializing_if = "is_zero")]
    #[cfg_attr(feature = "typescript", ts(as = "Option<_>", optional))]
    pub omitted: u32,
    /// Whether this is the last list of its kind, because its source was removed.
    #[serde(default, deserialize_with = "or_false", skip_serializing_if = "is_false")]
    #[cfg_attr(feature = "typescript", ts(as = "Option<_>", optional))]
    pub ended: bool,
    /// What a person can do to see more, such as starting the inspector; at most 512 characters.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hint: Option<Box<str>>,
    /// The key in the items' `facts` by which they are grouped, such as `project`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub group_by: Option<Box<str>>,
    /// What alerts call an item, such as `Drive`; at most 64 characters. The default is the kind.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub item_title: Option<Box<str>>,
    /// In the list of checks: the names of all paused checks, which have no item; at most 100.
    /// Absent if they are not known, or are more.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub paused: Option<Vec<Box<str>>>,
}

/// A metric that each item of a list has.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(optional_fields))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct Column {
    /// The last part of the metric's name: 1–64 ASCII letters, digits, `_`, `-` and `.`. The name
    /// `state` is reserved.
    pub name: Box<str>,
    /// The unit, such as `%`, `B`, `B/s`, `s` or `rpm`; at most 16 characters.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unit: Option<Box<str>>,
    /// `cpu` or `memory`, if the column is each item's share of that resource of the host. The
    /// dashboard stacks such values, and an alert about the resource names the item that uses most.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub part_of: Option<Box<str>>,
}

impl List {
    /// The maximum number of lists in one measure. One host may not have more kinds of list either.
    pub const MAX_LISTS: usize = 48;
    /// The former name of [`MAX_LISTS`](Self::MAX_LISTS).
    pub const MOST: usize = Self::MAX_LISTS;

    /// The maximum number of items in one list.
    pub const MAX_ITEMS: usize = 256;
    /// The former name of [`MAX_ITEMS`](Self::MAX_ITEMS).
    pub const MOST_ITEMS: usize = Self::MAX_ITEMS;

    /// The kind of the list of [checks](crate::checks).
    pub const CHECKS: &str = "check";

    /// The maximum number of items in the list of checks.
    pub const MAX_CHECKS: usize = 1_000;
    /// The most names in [`paused`](Self::paused).
    pub const MAX_PAUSED: usize = 100;
    /// The former name of [`MAX_CHECKS`](Self::MAX_CHECKS).
    pub const MOST_CHECKS: usize = Self::MAX_CHECKS;

    /// The maximum number of columns in one list.
    pub const MAX_COLUMNS: usize = 16;
    /// The former name of [`MAX_COLUMNS`](Self::MAX_COLUMNS).
    pub const MOST_COLUMNS: usize = Self::MAX_COLUMNS;

    /// The maximum of [`every_ms`](Self::every_ms): 31 days.
    pub const MAX_PERIOD_MS: u64 = 31 * 24 * 3_600_000;
    /// The former name of [`MAX_PERIOD_MS`](Self::MAX_PERIOD_MS).
    pub const LONGEST_PERIOD_MS: u64 = Self::MAX_PERIOD_MS;

    /// The kind that replaces the missing or invalid kind of a received list.
    pub const INVALID: &str = "invalid";

    /// Kinds that no list may have, because built-in metrics and alerts use these prefixes.
    pub const RESERVED_KINDS: &[&str] = &[
        "busy",
        "core",
        "device",
        "disk",
        "disk_free",
        "disk_total",
        "disk_used",
        "event",
        "failed",
        "figure",
        "inodes",
        "inodes_total",
        "inodes_used",
        "list",
        "network",
        "notification",
        "process",
        "temperature",
    ];

    /// A list without columns and items.
    #[must_use]
    pub fn new(kind: &str, every_ms: u64) -> Self {
        Self {
            kind: kind.into(),
            title: None,
            every_ms,
            columns: Vec::new(),
            items: Vec::new(),
            error: None,
            omitted: 0,
            ended: false,
            hint: None,
            group_by: None,
            item_title: None,
            paused: None,
        }
    }

    /// Removes the items, and sets `reason` as the error that explains why they cannot be read.
    #[must_use]
    pub fn with_error(self, reason: &str) -> Self {
        Self { items: Vec::new(), omitted: 0, error: Some(line(reason, MAX_ERROR)), ..self }
    }

    /// Sets the hint, as one line that is truncated to the maximum length.
    #[must_use]
    pub fn with_hint(self, hint: &str) -> Self {
        Self { hint: Some(line(hint, MAX_ERROR)), ..self }
    }

    /// The maximum number of items in a list of this kind.
    #[must_use]
    pub fn max_items(&self) -> usize {
        if &*self.kind == Self::CHECKS { Self::MAX_CHECKS } else { Self::MAX_ITEMS }
    }

    /// The former name of [`max_items`](Self::max_items).
    pub fn room(&self) -> usize {
        self.max_items()
    }

    /// The value of `item` in the column `name`.
    #[must_use]
    pub fn value(&self, item: &Item, name: &str) -> Option<f64> {
        *item.values.get(self.columns.iter().position(|column| &*column.name == name)?)?
    }

    /// Whether the list is complete, so that an item which it lacks is gone.
    #[must_use]
    pub const fn is_whole(&self) -> bool {
        self.error.is_none() && self.omitted == 0
    }

    /// The age at which the list is stale, so that its items count as unknown: three times
    /// `every_ms`.
    #[must_use]
    pub const fn stale_after_ms(&self) -> u64 {
        self.every_ms.saturating_mul(3)
    }

    /// Reads the lists of the newest sample in the body of a measure or an analysis. An invalid
    /// item is unknown at best, and a list that is invalid itself is replaced by one with an
    /// `error`. So neither rejects its sample or looks healthy.
    #[must_use]
    pub fn all_of_body(body: &[u8]) -> Vec<Self> {
        // Search for the field's name first, to avoid parsing the many samples that lack it.
        let text = std::str::from_utf8(body).ok().filter(|text| text.contains("\"lists\""));
        Self::all_of_field(match text.map(serde_json::from_str) {
            Some(Ok(WithFields(IgnoredAny, fields))) => fields.lists,
            Some(Err(_)) => Field::Invalid,
            None => Field::Absent,
        })
    }

    pub(super) fn all_of_field(field: Field<'_>) -> Vec<Self> {
        if matches!(field, Field::Absent) {
            return Vec::new();
        }
        let Some(entries) = field.value::<Vec<&RawValue>>() else {
            return vec![Self::invalid("`lists` is not one array")];
        };
        let mut lists: Vec<Self> = Vec::new();
        for entry in entries.iter().take(Self::MAX_LISTS) {
            let list = Self::received(entry.get());
            match lists.iter_mut().find(|other| other.kind == list.kind) {
                Some(other) if other.error.is_some() => {}
                Some(other) => *other = list.with_error("the measure has two lists of this kind"),
                None => lists.push(list),
            }
        }
        if entries.len() > Self::MAX_LISTS {
            lists.retain(|list| &*list.kind != Self::INVALID);
            lists.truncate(Self::MAX_LISTS - 1);
            lists.push(Self::invalid("the measure has more than 48 lists"));
        }
        lists
    }

    fn received(json: &str) -> Self {
        #[derive(Deserialize)]
        struct KindOnly {
            kind: Box<str>,
        }
        let read = object::<Self>(json.as_bytes());
        let read = read.or_else(|reason| repair::read_by_item(json).ok_or(reason));
        let read = read.and_then(|mut list| {
            repair_items(&mut list)?;
            // The items of a list with an error are unknown, whatever the host sent.
            list.items.retain(|_| list.error.is_none());
            Ok(list)
        });
        read.unwrap_or_else(|reason| match object(json.as_bytes()) {
            Ok(KindOnly { kind }) if Self::validate_kind(&kind).is_ok() => {
                Self::new(&kind, INVALID_PERIOD_MS).with_error(&reason.to_string())
            }
            _ => Self::invalid(&reason.to_string()),
        })
    }

    fn invalid(reason: &str) -> Self {
        Self::new(Self::INVALID, INVALID_PERIOD_MS).with_error(reason)
    }

    /// Checks the kind of a list.
    ///
    /// # Errors
    /// Says what is allowed.
    pub fn validate_kind(kind: &str) -> Result<(), Rejection> {
        word(kind, "kind")?;
        let is_free = !Self::RESERVED_KINDS.contains(&kind);
        check(is_free, "kind", kind, "free: built-in metrics have that name")
    }

    /// Checks every field against its limit.
    ///
    /// # Errors
    /// Names the first field that is out of its range.
    pub fn validate(&self) -> Result<(), Rejection> {
        Self::validate_kind(&self.kind)?;
        one_line(self.title.as_deref(), 64, "title", "a line of at most 64 characters")?;
        one_line(self.item_title.as_deref(), 64, "item_title", "a line of at most 64 characters")?;
        one_line(self.error.as_deref(), MAX_ERROR, "error", "a line of at most 512 characters")?;
        one_line(self.hint.as_deref(), MAX_ERROR, "hint", "a line of at most 512 characters")?;
        self.group_by.as_deref().map_or(Ok(()), |name| word(name, "group_by"))?;
        let paused = self.paused.as_deref().unwrap_or_default();
        check(paused.len() <= Self::MAX_PAUSED, "paused", paused.len(), "a count of at most 100")?;
        paused.iter().try_for_each(|name| word(name, "paused"))?;
        let is_period = (1..=Self::MAX_PERIOD_MS).contains(&self.every_ms);
        check(is_period, "every_ms", self.every_ms, "from 1 ms to 31 days")?;
        let (columns, items) = (self.columns.len(), self.items.len());
        check(columns <= Self::MAX_COLUMNS, "columns", columns, "a count of at most 16")?;
        check(
            items <= self.max_items(),
            "items",
            items,
            "a count of at most 256, or 1,000 checks",
        )?;
        for (i, Column { name, unit, part_of }) in self.columns.iter().enumerate() {
            let field = format_args!("columns[{i}].name");
            word(name, field)?;
            let is_unique = self.columns[..i].iter().all(|other| other.name != *name);
            let allowed = "a name of its own, other than `state`";
            check(is_unique && &**name != Column::STATE, field, name, allowed)?;
            validate_unit(unit.as_deref().unwrap_or_default(), format_args!("columns[{i}].unit"))?;
            let field = format_args!("columns[{i}].part_of");
            part_of.as_deref().map_or(Ok(()), |name| word(name, field))?;
        }
        let mut names = BTreeSet::new();
        self.items.iter().enumerate().try_for_each(|(i, item)| {
            item.validate(columns, i)?;
            let field = format_args!("items[{i}].name");
            check(names.insert(&item.name), field, &item.name, "a name of its own")
        })
    }

    /// Keeps `count` items, and adds the number of the others to `omitted`. The worst states come
    /// first, then the items that work, then those that only have values, and last those that have
    /// neither, such as stopped containers. Equal items keep their order.
    pub fn keep_items(&mut self, count: usize) {
        let Some(excess @ 1..) = self.items.len().checked_sub(count) else { return };
        self.items.sort_by_cached_key(|item| Reverse((item.state, !item.values.is_empty())));
        self.items.truncate(count);
        self.items.shrink_to_fit();
        self.omitted = self.omitted.saturating_add(excess.try_into().unwrap_or(u32::MAX));
    }

    /// Shortens one list, to shrink a message that is too large. The list with the most items that
    /// have no problem loses half of them. If only problems are left, the longest list is halved.
    /// Returns `false` if all lists are empty.
    pub fn shorten_longest(lists: &mut [Self]) -> bool {
        let spare = |list: &Self| {
            list.items.iter().filter(|item| item.state <= Some(ItemState::Ok)).count()
        };
        let longest = lists.iter_mut().max_by_key(|list| (spare(list), list.items.len()));
        let Some(list) = longest.filter(|list| !list.items.is_empty()) else { return false };
        let count = Some(spare(list)).filter(|count| *count > 0).unwrap_or(list.items.len());
        list.keep_items(list.items.len() - count.div_ceil(2));
        true
    }
}

impl Column {
    /// The column name under which an item's state is a metric, as in `container:db:state`.
    pub const STATE: &str = "state";

    /// The column `name`; `unit` may be empty.
    #[must_use]
    pub fn new(name: &str, unit: &str) -> Self {
        Self { name: name.into(), unit: (!unit.is_empty()).then(|| unit.into()), part_of: None }
    }
}

/// The maximum length of a list's error and hint, in characters.
const MAX_ERROR: usize = 512;

/// The `every_ms` of the list that replaces an invalid one.
const INVALID_PERIOD_MS: u64 = 60_000;

/// Truncates `text` to `max_chars` characters, and replaces control characters with spaces.
fn line(text: &str, max_chars: usize) -> Box<str> {
    let characters = text.chars().take(max_chars).map(|c| if c.is_control() { ' ' } else { c });
    characters.collect::<String>().into()
}

fn word(text: &str, field: impl Display) -> Result<(), Rejection> {
    check(CustomMetric::is_name(text), field, format_args!("\"{text:.70}\""), CustomMetric::NAMES)
}

fn one_line(
    text: Option<&str>,
    max_chars: usize,
    field: impl Display,
    allowed: &'static str,
) -> Result<(), Rejection> {
    let is_line =
        |text: &str| text.chars().count() <= max_chars && !text.contains(char::is_control);
    check(text.is_none_or(is_line), field, "this text", allowed)
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde asks with a reference")]
const fn is_zero(count: &u32) -> bool {
    *count == 0
}

#[cfg(test)]
mod tests;
