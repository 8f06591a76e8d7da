//! YAML as a tree whose scalars are texts.
//!
//! The other tools know the type of each key, so the password `1.10` is no number to them. The first pass
//! finds the shape of the file, and the second reads each scalar as it is written.

use std::fmt;

use serde::de::{
    Deserialize as _, DeserializeSeed, Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor,
};
use serde_json::{Map, Value};
use serde_saphyr::{Error, NonFiniteFloatPolicy, Options};

/// Resolves anchors and merge keys.
///
/// # Errors
/// Names only the line: the parser's own words may quote a secret.
pub(crate) fn parse(text: &str) -> Result<Value, String> {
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
    }
    options
}

fn explain(error: Error) -> String {
    let place = error.location().map(|at| format!("line {}: ", at.line())).unwrap_or_default();
    if error.budget_breach().is_some() {
        return format!("{place}the YAML is too large or too deep; divide the file");
    }
    format!(
        "{place}this is no single, valid document of YAML; check indentation, quotes, anchors and repeated keys"
    )
}

/// Reads a node that has this shape.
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
