//! Describes a key for the parser, the dashboard's form and the reference.
//!
//! Each [`Group`] has `#[rustfmt::skip]`, as rustfmt would spread one key over eight lines.

/// The sections of the dashboard's form.
pub(crate) const TOP: &str = "top";
pub(crate) const FIRST: &str = "first";
pub(crate) const OPTIONS: &str = "options";
pub(crate) const REQUEST: &str = "request";

/// Keys that a protocol takes together. In the reference, groups with one heading share a table.
#[cfg_attr(not(test), expect(dead_code, reason = "the tests write the reference"))]
pub(crate) struct Group {
    pub(crate) heading: &'static str,
    pub(crate) keys: &'static [Key],
}

#[derive(Clone, Copy)]
#[cfg_attr(not(test), expect(dead_code, reason = "the tests write the form and the reference"))]
pub(crate) struct Key {
    pub(crate) name: &'static str,
    pub(crate) holds: Holds,
    /// Whether `[default]` can set the key.
    pub(crate) is_inherited: bool,
    /// Whether the key decides where secrets are sent, or who can read them. The dashboard asks for
    /// a check's secrets again when such a key changes.
    pub(crate) is_address: bool,
    /// The default, in Markdown. If this text starts with a value in backticks, the dashboard's
    /// form uses that value as the field's placeholder.
    pub(crate) default: &'static str,
    pub(crate) meaning: &'static str,
    pub(crate) field: Option<Field>,
}

/// The type of a key's value, as far as code other than the key's parser needs to know it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Holds {
    Plain,
    Secret,
    /// A table of secrets.
    Secrets,
    /// A file path, which the dashboard may not set.
    File,
}

/// A field of the dashboard's form. `static/src/lib/checks/fields.ts` explains sections and inputs.
#[derive(Clone, Copy)]
#[cfg_attr(not(test), expect(dead_code, reason = "the tests write the form"))]
pub(crate) struct Field {
    pub(crate) section: &'static str,
    pub(crate) input: &'static str,
    pub(crate) label: &'static str,
    pub(crate) hint: &'static str,
}

pub(crate) const fn key(name: &'static str, default: &'static str, meaning: &'static str) -> Key {
    let (holds, is_inherited, is_address) = (Holds::Plain, false, false);
    Key { name, holds, is_inherited, is_address, default, meaning, field: None }
}

impl Key {
    pub(crate) const fn holds(self, holds: Holds) -> Self {
        Self { holds, ..self }
    }

    pub(crate) const fn inherited(self) -> Self {
        Self { is_inherited: true, ..self }
    }

    pub(crate) const fn address(self) -> Self {
        Self { is_address: true, ..self }
    }

    pub(crate) const fn field(
        self,
        section: &'static str,
        [input, label, hint]: [&'static str; 3],
    ) -> Self {
        Self { field: Some(Field { section, input, label, hint }), ..self }
    }

    pub(crate) const fn is_secret(&self) -> bool {
        matches!(self.holds, Holds::Secret | Holds::Secrets)
    }
}
