//! Defines the names of metrics, and the patterns that match them.

use std::fmt;

use crate::glob::{Glob, GlobError};

/// The name of a metric, such as `cpu`, `disk:/var` or `container:db:memory`. It is stored in
/// parts, so that iterating over a sample allocates no strings.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub struct MetricName<'a> {
    /// The first part.
    pub kind: &'a str,
    /// The measured thing, if a host may have several. It may contain colons.
    pub item: Option<&'a str>,
    /// Which of the item's metrics this is, if an item has several.
    pub column: Option<&'a str>,
}

impl<'a> MetricName<'a> {
    /// The name with these parts.
    #[must_use]
    pub const fn new(kind: &'a str, item: Option<&'a str>, column: Option<&'a str>) -> Self {
        Self { kind, item, column }
    }

    /// Whether the name, written out, equals `text`.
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
    /// The pattern after the first colon, for names without a column.
    item: Option<Glob>,
    /// The pattern after the first colon, split at its last colon, for names with a column.
    item_and_column: Option<(Glob, Glob)>,
}

impl MetricPattern {
    /// Reads a pattern.
    ///
    /// # Errors
    /// Names the part that is not a valid pattern.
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

    /// Whether the pattern matches `name`. A name with brackets or braces is also matched by its
    /// own text.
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

    /// Whether the pattern can match names of this kind.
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
