//! Parses the key `depends_on`, which names the *parents* of a host or a check: the hosts and
//! checks that it depends on. The observer's `alerts/engine/dependencies` suppresses alerts while a
//! parent is down.

use std::fmt;
use std::sync::Arc;

use resources_model::contract::{HostName, Labels, RuleText};
use serde::Deserialize;
use toml::Value;

use super::values::check_name;

const FORMS: &str = "depends_on is { host = \"NAME\" }, { check = \"NAME\" }, \
                     { labels = { NAME = \"VALUE\" } }, or a list of those";

/// One entry of `depends_on`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Parent {
    pub kind: ParentKind,
    /// Identifies the parent in the observer's stored state. Equal parents have equal keys.
    pub key: Box<str>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ParentKind {
    Host(HostName),
    Check(Box<str>),
    /// The hosts with these labels. They count as down when all of them are.
    Labels(Labels),
}

impl ParentKind {
    /// The text for [`Parent::key`]. The observer's stored state contains it, so it must never
    /// change. Messages use `Display` instead, which may be reworded.
    fn key(&self) -> String {
        match self {
            Self::Host(host) => format!("the host {host}"),
            Self::Check(check) => format!("the check {check}"),
            Self::Labels(labels) => {
                let labels: Vec<_> = labels.iter().map(Labels::written).collect();
                format!("every host with {}", labels.join(" and "))
            }
        }
    }
}

/// The parents of one host or check. While any parent is down, the host or check raises no alert
/// that it is down too.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(try_from = "Value")]
pub struct Parents(pub Arc<[Parent]>);

impl fmt::Display for ParentKind {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Host(host) => write!(out, "the host {host}"),
            Self::Check(check) => write!(out, "the check {check}"),
            Self::Labels(labels) => {
                let labels: Vec<_> = labels.iter().map(Labels::written).collect();
                write!(out, "every host with {}", labels.join(" and "))
            }
        }
    }
}

impl TryFrom<&Value> for Parent {
    type Error = String;

    fn try_from(value: &Value) -> Result<Self, String> {
        let entry =
            value.as_table().filter(|table| table.len() == 1).and_then(|it| it.iter().next());
        let wrong = |reason: &dyn fmt::Display| format!("depends_on: {reason}");
        let kind = match entry.map(|(key, value)| (key.as_str(), value)) {
            Some(("host", Value::String(name))) => {
                ParentKind::Host(HostName::new(name.trim()).map_err(|error| wrong(&error))?)
            }
            Some(("check", Value::String(name))) => {
                check_name(name.trim(), false).map_err(|error| wrong(&error))?;
                ParentKind::Check(name.trim().into())
            }
            Some(("labels", labels @ Value::Table(_))) => {
                let labels: Labels =
                    labels.clone().try_into().map_err(|it| wrong(&it.message()))?;
                if labels.is_empty() {
                    return Err(wrong(&"write at least one label, such as role = \"gateway\""));
                }
                ParentKind::Labels(labels)
            }
            _ => return Err(FORMS.to_owned()),
        };
        Ok(Self { key: kind.key().into(), kind })
    }
}

impl TryFrom<Value> for Parents {
    type Error = String;

    fn try_from(value: Value) -> Result<Self, String> {
        let entries = value.as_array().map_or(std::slice::from_ref(&value), Vec::as_slice);
        entries.iter().map(Parent::try_from).collect::<Result<_, _>>().map(Self)
    }
}

impl Parents {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn line(&self) -> Option<RuleText> {
        let names: Vec<String> = self.0.iter().map(|parent| parent.kind.to_string()).collect();
        let all = match names.split_last()? {
            (only, []) => only.clone(),
            (last, others) => format!("{} or {last}", others.join(", ")),
        };
        Some(RuleText::new("depends_on", format!("no alert that it is down while {all} is down")))
    }
}
