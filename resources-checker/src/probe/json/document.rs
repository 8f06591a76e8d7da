//! Finds and counts values in the text of a JSON document. It builds no tree, which would take 20
//! to 130 times the memory of the text. The results are those that a [`serde_json::Value`] gives:
//! in particular, the last of two equal keys counts.

use std::fmt;
use std::hash::{BuildHasher as _, RandomState};

use serde::de::{Deserialize, Deserializer, MapAccess, SeqAccess, Visitor};
use serde_json::value::RawValue;

/// The functions here need at most this many times the length of their text, for one unescaped
/// string and its copy, or for the hashes of an object's keys.
pub(crate) const MEMORY_FACTOR: usize = 2;

/// Checks that `text` is JSON, at most 127 levels deep. The other functions rely on that.
pub(crate) fn validate(text: &str) -> serde_json::Result<()> {
    serde_json::from_str(text).map(|Valid| ())
}

/// The text of the value that the key or index `step` selects in `json`.
pub(super) fn child<'a>(json: &'a str, step: &str) -> Option<&'a str> {
    let (wanted, mut index, mut found) = (step.parse::<usize>().ok(), 0, None);
    for_each_child(json, |key, value| {
        if key.map_or(wanted == Some(index), |key| key == step) {
            found = Some(value);
        }
        index += 1;
    });
    found
}

/// The text of the first element of the array `json` that `is_wanted`.
pub(super) fn find_element(json: &str, is_wanted: impl Fn(&str) -> bool) -> Option<&str> {
    let mut found = None;
    for_each_child(json, |key, value| {
        if key.is_none() && found.is_none() && is_wanted(value) {
            found = Some(value);
        }
    });
    found
}

/// The number of elements in an array, or of distinct keys in an object.
pub(super) fn length(json: &str) -> usize {
    let (hasher, mut elements, mut keys) = (RandomState::new(), 0, Vec::new());
    for_each_child(json, |key, _| match key {
        Some(key) => keys.push(hasher.hash_one(key)),
        None => elements += 1,
    });
    keys.sort_unstable();
    keys.dedup();
    elements + keys.len()
}

/// Calls `visit` with the text of each value in an array or object, and in an object with its key.
fn for_each_child<'a>(json: &'a str, visit: impl FnMut(Option<&str>, &'a str)) {
    // Test the type first, because serde's error about another type would copy a whole string.
    if json.starts_with(['[', '{']) {
        serde_json::Deserializer::from_str(json).deserialize_any(Children(visit)).ok();
    }
}

struct Children<F>(F);

impl<'a, F: FnMut(Option<&str>, &'a str)> Visitor<'a> for Children<F> {
    type Value = ();

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an array or an object")
    }

    fn visit_seq<A: SeqAccess<'a>>(mut self, mut array: A) -> Result<(), A::Error> {
        while let Some(value) = array.next_element::<&RawValue>()? {
            self.0(None, value.get());
        }
        Ok(())
    }

    fn visit_map<A: MapAccess<'a>>(mut self, mut object: A) -> Result<(), A::Error> {
        while let Some((key, value)) = object.next_entry::<String, &RawValue>()? {
            self.0(Some(&key), value.get());
        }
        Ok(())
    }
}

/// Any value. Unlike serde's `IgnoredAny`, it has its depth, numbers and escapes checked.
struct Valid;

impl<'a> Deserialize<'a> for Valid {
    fn deserialize<D: Deserializer<'a>>(from: D) -> Result<Self, D::Error> {
        from.deserialize_any(Self)
    }
}

macro_rules! accept {
    ($($method:ident($($scalar:ty)?)),*) => {
        $(fn $method<E>(self $(, _: $scalar)?) -> Result<Self, E> { Ok(self) })*
    };
}

impl<'a> Visitor<'a> for Valid {
    type Value = Self;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("any value")
    }

    accept!(visit_unit(), visit_bool(bool), visit_str(&str));
    accept!(visit_i64(i64), visit_u64(u64), visit_f64(f64));

    fn visit_seq<A: SeqAccess<'a>>(self, mut array: A) -> Result<Self, A::Error> {
        while let Some(Self) = array.next_element()? {}
        Ok(self)
    }

    fn visit_map<A: MapAccess<'a>>(self, mut object: A) -> Result<Self, A::Error> {
        while let Some((Self, Self)) = object.next_entry()? {}
        Ok(self)
    }
}
