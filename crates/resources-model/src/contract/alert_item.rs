//! Carries a collector's description of the container, service or device that an alert is about.

use serde::{Deserialize, Serialize};

use super::decode::is_false;
use super::{Item, List};
use crate::text::plain_line;

/// A collector's description of an item, such as a container or a drive, and of its problem.
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(optional_fields))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct AlertItem {
    /// The item's kind and name, such as `Drive Example A1`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub title: Option<Box<str>>,
    /// What is wrong, such as `is on battery`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub problem: Option<Box<str>>,
    /// A command that a person can run on the host to see more.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub investigate: Option<Box<str>>,
    /// Whether the item has disappeared from its host. An operator may dismiss such an alert.
    #[serde(default, skip_serializing_if = "is_false")]
    #[cfg_attr(feature = "typescript", ts(as = "Option<_>", optional))]
    pub missing: bool,
}

impl AlertItem {
    /// The maximum length of a text: the longest `item_title`, a space, and the longest item name.
    const MAX_TEXT: usize = 65 + Item::MAX_TEXT;

    /// The description of `item` of `list`; `None` if the collector gives none.
    #[must_use]
    pub fn of(list: &List, item: &Item) -> Option<Box<Self>> {
        let described = Self {
            title: list.item_title.as_ref().map(|title| format!("{title} {}", item.name).into()),
            problem: item.problem.clone(),
            investigate: item.investigate.clone(),
            missing: item.missing,
        };
        (described != Self::default()).then(|| Box::new(described.sanitized()))
    }

    /// A description with only a title.
    #[must_use]
    pub fn titled(title: &str) -> Self {
        Self { title: Some(title.into()), ..Self::default() }.sanitized()
    }

    /// Turns each text into one plain line, and drops texts that are blank or too long.
    pub(super) fn sanitized(mut self) -> Self {
        for text in [&mut self.title, &mut self.problem, &mut self.investigate] {
            let fits =
                |line: &String| !line.trim().is_empty() && line.chars().count() <= Self::MAX_TEXT;
            *text = text.as_deref().map(plain_line).filter(fits).map(Into::into);
        }
        self
    }
}
