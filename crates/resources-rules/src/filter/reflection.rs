//! Finds out which fields a message type has, by watching what its `Deserialize` asks for.

use std::cell::Cell;
use std::iter::once;

use serde::de::value::{Error, MapDeserializer, SeqDeserializer};
use serde::de::{DeserializeOwned, Error as _, IntoDeserializer, Visitor};
use serde::{Deserializer, forward_to_deserialize_any};

/// Whether messages of type `T` have a field at `path`, such as `disks.mount_point`.
pub(super) fn has_field<T: DeserializeOwned>(path: &str) -> bool {
    search::<T>(path).is_found.get()
}

/// The names of the fields of messages of type `T`.
#[must_use]
pub fn field_names<T: DeserializeOwned>() -> &'static [&'static str] {
    search::<T>("").names.get()
}

fn search<T: DeserializeOwned>(path: &str) -> SearchResult {
    let result = SearchResult::default();
    // This always fails, as there is no value to read. The result is the side effect.
    drop(T::deserialize(FieldSearch { path, result: &result }));
    result
}

#[derive(Default)]
struct SearchResult {
    is_found: Cell<bool>,
    /// The fields of the struct in which the path ends.
    names: Cell<&'static [&'static str]>,
}

/// A deserializer that descends along `path` through the fields that a type asks for. It never
/// produces a value.
#[derive(Clone, Copy)]
struct FieldSearch<'a> {
    path: &'a str,
    result: &'a SearchResult,
}

impl<'de> IntoDeserializer<'de, Error> for FieldSearch<'_> {
    type Deserializer = Self;

    fn into_deserializer(self) -> Self {
        self
    }
}

impl<'de> Deserializer<'de> for FieldSearch<'_> {
    type Error = Error;

    fn deserialize_any<V: Visitor<'de>>(self, _: V) -> Result<V::Value, Error> {
        Err(Error::custom("there is no value"))
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        let (name, path) = self.path.split_once('.').unwrap_or((self.path, ""));
        if fields.contains(&name) && !path.is_empty() {
            let below = Self { path, ..self };
            return visitor.visit_map(MapDeserializer::<_, Error>::new(once((name, below))));
        }
        self.result.is_found.set(fields.contains(&name));
        self.result.names.set(fields);
        self.deserialize_any(visitor)
    }

    /// A map may have any key, so the path counts as found.
    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        self.result.is_found.set(true);
        self.deserialize_any(visitor)
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_some(self)
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_seq(SeqDeserializer::<_, Error>::new(once(self)))
    }

    forward_to_deserialize_any! {
        bool i8 i16 i32 i64 i128 u8 u16 u32 u64 u128 f32 f64 char str string bytes byte_buf unit
        unit_struct newtype_struct tuple tuple_struct enum identifier ignored_any
    }
}
