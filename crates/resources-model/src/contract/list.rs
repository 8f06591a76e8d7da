//! Lists that describe themselves: things of one kind on a host, with their states and numbers.

mod item;

use std::collections::BTreeSet;
use std::fmt::Display;

use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;

pub use self::item::{Item, ItemState};
use super::decode::{is_false, object, or_false};
use super::fields::{Field, WithFields};
use super::figure::validate_unit;
use super::range::check;
use super::{Figure, Rejection};

/// Things of one kind on a host, such as its containers. An entry of the field `lists` of a measure.
///
/// A sample without a list of some kind says nothing about that kind.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(optional_fields))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct List {
    /// The first part of the names of its metrics, such as `container`: 1–64 ASCII letters, digits, `_`,
    /// `-` and `.`.
    pub kind: Box<str>,
    /// Its heading, such as `Containers`; at most 64 characters. Without one the kind is shown.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub title: Option<Box<str>>,
    /// The longest time until the next list of this kind, in milliseconds.
    pub every_ms: u64,
    /// The numbers that its items have; at most 16.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(feature = "typescript", ts(as = "Option<_>", optional))]
    pub columns: Vec<Column>,
    /// At most 256, or 1,000 checks. An item that a whole list lacks is gone.
    #[serde(default)]
    pub items: Vec<Item>,
    /// Why it cannot be read, in the words of its host. Its items are then unknown.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub error: Option<Box<str>>,
    /// How many items were left out for lack of room. They are unknown, not gone.
    #[serde(default, skip_serializing_if = "is_zero")]
    #[cfg_attr(feature = "typescript", ts(as = "Option<_>", optional))]
    pub omitted: u32,
    /// Whether no further list of this kind will follow, as its source was removed.
    #[serde(default, deserialize_with = "or_false", skip_serializing_if = "is_false")]
    #[cfg_attr(feature = "typescript", ts(as = "Option<_>", optional))]
    pub ended: bool,
    /// What a person can do to see more, such as to start the inspector; at most 512 characters.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hint: Option<Box<str>>,
    /// The name of the fact by which its items belong together, such as `project`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub group_by: Option<Box<str>>,
    /// What alerts call one of its items, such as `Drive`; at most 64 characters. By default the kind.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub item_title: Option<Box<str>>,
}

/// One number of the items of a list.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(optional_fields))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct Column {
    /// The last part of the names of its metrics; written as a kind is, and not `state`.
    pub name: Box<str>,
    /// Such as `%`, `B`, `B/s`, `s` or `rpm`; at most 16 characters.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unit: Option<Box<str>>,
    /// The resource of the host that the items share, `cpu` or `memory`, if this is their use of it. The
    /// page stacks such values, and an alert about the resource names the item that uses most.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub part_of: Option<Box<str>>,
}

impl List {
    /// Most lists in one measure, and of one host.
    pub const MOST: usize = 48;

    /// Most items in one list.
    pub const MOST_ITEMS: usize = 256;

    /// The kind of the list of [checks](crate::checks).
    pub const CHECKS: &str = "check";

    /// Most items in that list.
    pub const MOST_CHECKS: usize = 1_000;

    /// Most columns of one list.
    pub const MOST_COLUMNS: usize = 16;

    /// The longest period: 31 days.
    pub const LONGEST_PERIOD_MS: u64 = 31 * 24 * 3_600_000;

    /// The kind that stands for received lists whose own kind cannot be used.
    pub const INVALID: &str = "invalid";

    /// Kinds that no list may have, as other metrics and alerts have names that begin so.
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
        }
    }

    /// The same description without items, as they cannot be read for `reason`.
    #[must_use]
    pub fn with_error(self, reason: &str) -> Self {
        Self { items: Vec::new(), omitted: 0, error: Some(line(reason, MAX_ERROR)), ..self }
    }

    /// The same with a hint, which is cut to its limit and made one line.
    #[must_use]
    pub fn with_hint(self, hint: &str) -> Self {
        Self { hint: Some(line(hint, MAX_ERROR)), ..self }
    }

    /// Most items that it may have.
    #[must_use]
    pub fn room(&self) -> usize {
        if &*self.kind == Self::CHECKS { Self::MOST_CHECKS } else { Self::MOST_ITEMS }
    }

    /// The value of its `item` in the column `name`.
    #[must_use]
    pub fn value(&self, item: &Item, name: &str) -> Option<f64> {
        *item.values.get(self.columns.iter().position(|column| &*column.name == name)?)?
    }

    /// Whether an item that it lacks is gone.
    #[must_use]
    pub const fn is_whole(&self) -> bool {
        self.error.is_none() && self.omitted == 0
    }

    /// The age from which it is unknown: three periods.
    #[must_use]
    pub const fn stale_after_ms(&self) -> u64 {
        self.every_ms.saturating_mul(3)
    }

    /// Reads the lists of the newest sample in a measure or an analysis. Each of them is valid: a wrong list
    /// becomes one with an `error`, so it never costs its sample and never looks healthy.
    #[must_use]
    pub fn all_of_body(body: &[u8]) -> Vec<Self> {
        // Most samples have none, and are not parsed a second time.
        let text = std::str::from_utf8(body).ok().filter(|text| text.contains("\"lists\""));
        Self::all_of_field(match text.map(serde_json::from_str) {
            Some(Ok(WithFields(IgnoredAny, fields))) => fields.lists,
            Some(Err(_)) => Field::Wrong,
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
        for entry in entries.iter().take(Self::MOST) {
            let list = Self::received(entry.get());
            match lists.iter_mut().find(|other| other.kind == list.kind) {
                Some(other) if other.error.is_some() => {}
                Some(other) => *other = list.with_error("the measure has two lists of this kind"),
                None => lists.push(list),
            }
        }
        if entries.len() > Self::MOST {
            lists.retain(|list| &*list.kind != Self::INVALID);
            lists.truncate(Self::MOST - 1);
            lists.push(Self::invalid("the measure has more than 48 lists"));
        }
        lists
    }

    fn received(json: &str) -> Self {
        #[derive(Deserialize)]
        struct Outline {
            kind: Box<str>,
        }
        let read = object::<Self>(json.as_bytes()).and_then(|mut list| {
            list.keep_items(list.room());
            list.validate()?;
            // Nothing is known of the items of a list with an error.
            list.items.retain(|_| list.error.is_none());
            Ok(list)
        });
        read.unwrap_or_else(|reason| match object(json.as_bytes()) {
            Ok(Outline { kind }) if Self::validate_kind(&kind).is_ok() => {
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
        let is_period = (1..=Self::LONGEST_PERIOD_MS).contains(&self.every_ms);
        check(is_period, "every_ms", self.every_ms, "from 1 ms to 31 days")?;
        let (columns, items) = (self.columns.len(), self.items.len());
        check(columns <= Self::MOST_COLUMNS, "columns", columns, "a count of at most 16")?;
        check(items <= self.room(), "items", items, "a count of at most 256, or 1,000 checks")?;
        for (i, Column { name, unit, part_of }) in self.columns.iter().enumerate() {
            let field = format_args!("columns[{i}].name");
            word(name, field)?;
            let is_own = self.columns[..i].iter().all(|other| other.name != *name);
            let allowed = "a name of its own, other than `state`";
            check(is_own && &**name != Column::STATE, field, name, allowed)?;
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

    /// Leaves out all items but `count`, and counts them in `omitted`. The worst ones stay.
    pub fn keep_items(&mut self, count: usize) {
        let Some(excess @ 1..) = self.items.len().checked_sub(count) else { return };
        let mut rest = std::mem::take(&mut self.items);
        for state in [ItemState::Failed, ItemState::Warning, ItemState::Unknown] {
            self.items.extend(rest.extract_if(.., |item| item.state == Some(state)));
        }
        self.items.append(&mut rest);
        self.items.truncate(count);
        self.omitted = self.omitted.saturating_add(excess.try_into().unwrap_or(u32::MAX));
    }

    /// Halves the list with the most items, for a message that is too large. Returns whether any had one.
    pub fn shorten_longest(lists: &mut [Self]) -> bool {
        let longest = lists.iter_mut().max_by_key(|list| list.items.len());
        let Some(list) = longest.filter(|list| !list.items.is_empty()) else { return false };
        list.keep_items(list.items.len() / 2);
        true
    }
}

impl Column {
    /// Stands for the column in the name of an item's state, as in `container:db:state`.
    pub const STATE: &str = "state";

    /// The column `name`; `unit` may be empty.
    #[must_use]
    pub fn new(name: &str, unit: &str) -> Self {
        Self { name: name.into(), unit: (!unit.is_empty()).then(|| unit.into()), part_of: None }
    }
}

/// Longest error, in characters.
const MAX_ERROR: usize = 512;

/// The period of a list whose own cannot be read.
const INVALID_PERIOD_MS: u64 = 60_000;

/// At most `most` characters of `text`, in one line.
fn line(text: &str, most: usize) -> Box<str> {
    let characters = text.chars().take(most).map(|c| if c.is_control() { ' ' } else { c });
    characters.collect::<String>().into()
}

fn word(text: &str, field: impl Display) -> Result<(), Rejection> {
    check(Figure::is_name(text), field, format_args!("\"{text:.70}\""), Figure::NAMES)
}

fn one_line(
    text: Option<&str>,
    most: usize,
    field: impl Display,
    allowed: &'static str,
) -> Result<(), Rejection> {
    let is_line = |text: &str| text.chars().count() <= most && !text.contains(char::is_control);
    check(text.is_none_or(is_line), field, "this text", allowed)
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde asks with a reference")]
const fn is_zero(count: &u32) -> bool {
    *count == 0
}

#[cfg(test)]
mod tests;
