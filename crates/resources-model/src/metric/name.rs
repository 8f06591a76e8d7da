//! The names of metrics, and patterns of them.

use std::fmt;

use crate::glob::{Glob, GlobError};

/// The name of a metric in its parts, so that a walk builds no text. It is written `cpu`, `disk:/var` or
/// `container:db:memory`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub struct MetricName<'a> {
    /// The first part.
    pub kind: &'a str,
    /// The thing that is measured, where a host may have several. It may contain colons.
    pub item: Option<&'a str>,
    /// Which number of the item it is, where an item has several.
    pub column: Option<&'a str>,
}

impl<'a> MetricName<'a> {
    /// The name with these parts.
    #[must_use]
    pub const fn new(kind: &'a str, item: Option<&'a str>, column: Option<&'a str>) -> Self {
        Self { kind, item, column }
    }

    /// Whether it is written `text`.
    #[must_use]
    pub fn is(&self, text: &str) -> bool {
        let mut parts = self.item.into_iter().chain(self.column);
        let rest = text.strip_prefix(self.kind).and_then(|rest| {
            parts.try_fold(rest, |rest, part| rest.strip_prefix(':')?.strip_prefix(part))
        });
        rest == Some("")
    }
}

impl fmt::Display for MetricName<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.kind)?;
        self.item.into_iter().chain(self.column).try_for_each(|part| write!(f, ":{part}"))
    }
}

/// A pattern of names such as `container:*:memory`. Each part matches one part of a name, so
/// `network:*` does not match `network:eth0:received`.
#[derive(Debug, Clone)]
pub struct MetricPattern {
    text: Box<str>,
    kind: Glob,
    /// All after the first colon, for names without a column.
    item: Option<Glob>,
    /// The same, split at its last colon.
    item_and_column: Option<(Glob, Glob)>,
}

impl MetricPattern {
    /// Reads a pattern.
    ///
    /// # Errors
    /// Names the part that is no pattern.
    pub fn new(text: &str) -> Result<Self, GlobError> {
        let (kind, rest) = text.split_once(':').map_or((text, None), |(a, b)| (a, Some(b)));
        // The last colon may be inside the braces of an item.
        let split = |(item, column)| Glob::new(item).ok().zip(Glob::new(column).ok());
        Ok(Self {
            text: text.into(),
            kind: Glob::new(kind)?,
            item: rest.map(Glob::new).transpose()?,
            item_and_column: rest.and_then(|rest| rest.rsplit_once(':')).and_then(split),
        })
    }

    /// Whether it matches `name`. A name with brackets or braces is also matched by its own text.
    #[must_use]
    pub fn matches(&self, name: MetricName<'_>) -> bool {
        let matches_rest = || match (name.item, name.column) {
            (None, _) => self.item.is_none(),
            (Some(item), None) => self.item.as_ref().is_some_and(|glob| glob.matches(item)),
            (Some(item), Some(column)) => (self.item_and_column.as_ref())
                .is_some_and(|(items, columns)| columns.matches(column) && items.matches(item)),
        };
        self.matches_kind(name.kind) && (matches_rest() || name.is(&self.text))
    }

    /// Whether it can match names of this kind.
    #[must_use]
    pub fn matches_kind(&self, kind: &str) -> bool {
        self.kind.matches(kind)
    }

    /// The pattern as it was written.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.text
    }
}
