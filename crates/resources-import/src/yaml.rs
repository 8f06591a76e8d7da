//! Parses YAML into a tree in which every scalar is a string.
//!
//! A generic YAML parser reads the unquoted password `1.10` as the number 1.1. The tools whose
//! files are imported do not, because they know the type of each key. To preserve such values here
//! too, a first pass finds the file's structure, and a second reads each scalar as it is written.

use std::fmt;

use serde::de::{
    Deserialize as _, DeserializeSeed, Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor,
};
use serde_json::{Map, Value};
use serde_saphyr::{Error, NonFiniteFloatPolicy, Options};

/// The size limit of a file's text once its anchors are resolved.
pub(crate) const MAX_BYTES: usize = 8 << 20;

/// The maximum number of scalars, lists and tables in a document.
const MAX_NODES: usize = 250_000;

pub(crate) const TOO_LARGE: &str = "the YAML is too large or too deep; divide the file";

/// Parses one document, and resolves anchors and merge keys.
///
/// # Errors
/// Names only the line, because the parser's own message may quote a secret.
pub(crate) fn parse(text: &str) -> Result<Value, String> {
    parse_after(0, text)
}

/// Parses the documents in `text` one at a time.
pub(crate) fn documents(text: &str) -> impl Iterator<Item = Result<Value, String>> {
    let (mut starts, mut offset, mut has_content) = (vec![(0, 0)], 0, false);
    for (index, line) in text.split_inclusive('\n').enumerate() {
        // A line with `---` always starts a document, even inside a block scalar.
        if has_content && line.starts_with("---") && line.split_whitespace().next() == Some("---") {
            starts.push((index, offset));
        }
        has_content |= !line.trim().is_empty() && !line.trim().starts_with(['#', '%']);
        offset += line.len();
    }
    let ends: Vec<_> = starts.iter().skip(1).map(|start| start.1).chain([text.len()]).collect();
    starts.into_iter().zip(ends).map(|((lines, start), end)| parse_after(lines, &text[start..end]))
}

/// Parses `text`, which is preceded by `lines` lines in its file.
fn parse_after(lines: usize, text: &str) -> Result<Value, String> {
    let explain = |error| explain(&error, lines as u64);
    let shape: Value = serde_saphyr::from_str_with_options(text, options()).map_err(explain)?;
    serde_saphyr::with_deserializer_from_str_with_options(text, options(), |yaml| {
        Texts(&shape).deserialize(yaml)
    })
    .map_err(explain)
}

fn options() -> Options {
    let mut options = Options::default();
    options.with_snippet = false;
    options.non_finite_float_policy = NonFiniteFloatPolicy::AsString;
    if let Some(budget) = &mut options.budget {
        // Hundreds of endpoints may share one anchor. The other limits still bound the expansion.
        budget.enforce_alias_anchor_ratio = false;
        budget.max_total_scalar_bytes = MAX_BYTES;
        budget.max_nodes = MAX_NODES;
    }
    options
}

fn explain(error: &Error, lines: u64) -> String {
    let position =
        error.location().map(|at| format!("line {}: ", lines + at.line())).unwrap_or_default();
    if error.budget_breach().is_some() {
        return format!("{position}{TOO_LARGE}");
    }
    format!(
        "{position}this is not valid YAML; check indentation, quotes, anchors and repeated keys"
    )
}

/// Deserializes a node with the given structure, reading its scalars as strings.
struct Texts<'a>(&'a Value);

impl<'de> DeserializeSeed<'de> for Texts<'_> {
    type Value = Value;

    fn deserialize<D: Deserializer<'de>>(self, node: D) -> Result<Value, D::Error> {
        match self.0 {
            Value::Null => IgnoredAny::deserialize(node).map(|_| Value::Null),
            Value::Array(_) => node.deserialize_seq(self),
            Value::Object(_) => node.deserialize_map(self),
            _ => String::deserialize(node).map(Value::String),
        }
    }
}

impl<'de> Visitor<'de> for Texts<'_> {
    type Value = Value;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the shape of the first pass")
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<Value, A::Error> {
        let mut items = Vec::new();
        while let Some(item) = list.next_element_seed(Texts(&self.0[items.len()]))? {
            items.push(item);
        }
        Ok(items.into())
    }

    fn visit_map<A: MapAccess<'de>>(self, mut table: A) -> Result<Value, A::Error> {
        let mut entries = Map::new();
        while let Some(key) = table.next_key::<String>()? {
            let value = table.next_value_seed(Texts(&self.0[&key]))?;
            entries.insert(key, value);
        }
        Ok(entries.into())
    }
}
