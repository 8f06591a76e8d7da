//! Parses a sample together with its extra fields, in one pass over the bytes. The extra fields
//! were added to the message after the types `Measure` and `Analysis` were released, so those types
//! lack them.

use std::borrow::Cow;
use std::fmt;
use std::marker::PhantomData;

use serde::de::value::MapAccessDeserializer;
use serde::de::{DeserializeSeed, IntoDeserializer as _, MapAccess, Visitor};
use serde::{Deserialize, Deserializer};
use serde_json::value::RawValue;

/// A measure or an analysis `T`, and the extra fields of the same JSON object.
pub(super) struct WithFields<'a, T>(pub(super) T, pub(super) Fields<'a>);

/// The extra fields. They stay raw JSON, so that an invalid one does not reject the sample.
#[derive(Default)]
pub(super) struct Fields<'a> {
    pub(super) coverage: Field<'a>,
    pub(super) earlier: Field<'a>,
    pub(super) lists: Field<'a>,
    pub(super) sample_interval_ms: Field<'a>,
}

/// The raw JSON of one extra field. `null` counts as absent.
#[derive(Clone, Copy, Default)]
pub(super) enum Field<'a> {
    #[default]
    Absent,
    Once(&'a str),
    /// The field occurs twice, or its object cannot be parsed.
    Invalid,
}

impl<'a> Field<'a> {
    /// Parses the field; `None` if it is absent or invalid.
    pub(super) fn value<T: Deserialize<'a>>(self) -> Option<T> {
        let Self::Once(json) = self else { return None };
        serde_json::from_str(json).ok()
    }
}

impl<'de, T: Deserialize<'de>> Deserialize<'de> for WithFields<'de, T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_map(ObjectVisitor(PhantomData))
    }
}

struct ObjectVisitor<T>(PhantomData<T>);

impl<'de, T: Deserialize<'de>> Visitor<'de> for ObjectVisitor<T> {
    type Value = WithFields<'de, T>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object")
    }

    fn visit_map<A: MapAccess<'de>>(self, object: A) -> Result<Self::Value, A::Error> {
        let mut fields = Fields::default();
        let rest = MapAccessDeserializer::new(Rest { object, fields: &mut fields });
        Ok(WithFields(T::deserialize(rest)?, fields))
    }
}

/// A view of a JSON object that diverts the extra fields into `fields`, and yields all others.
struct Rest<'f, 'de, A> {
    object: A,
    fields: &'f mut Fields<'de>,
}

/// A field name. It is borrowed unless it contains an escape sequence.
#[derive(Deserialize)]
struct Name<'a>(#[serde(borrow)] Cow<'a, str>);

impl<'de, A: MapAccess<'de>> MapAccess<'de> for Rest<'_, 'de, A> {
    type Error = A::Error;

    fn next_key_seed<K: DeserializeSeed<'de>>(
        &mut self,
        seed: K,
    ) -> Result<Option<K::Value>, A::Error> {
        while let Some(Name(name)) = self.object.next_key()? {
            let field = match &*name {
                "coverage" => &mut self.fields.coverage,
                "earlier" => &mut self.fields.earlier,
                "lists" => &mut self.fields.lists,
                "sample_interval_ms" => &mut self.fields.sample_interval_ms,
                other => return seed.deserialize(other.into_deserializer()).map(Some),
            };
            if let Some(json) = self.object.next_value::<Option<&RawValue>>()? {
                let is_first = matches!(field, Field::Absent);
                *field = if is_first { Field::Once(json.get()) } else { Field::Invalid };
            }
        }
        Ok(None)
    }

    fn next_value_seed<V: DeserializeSeed<'de>>(&mut self, seed: V) -> Result<V::Value, A::Error> {
        self.object.next_value_seed(seed)
    }
}
