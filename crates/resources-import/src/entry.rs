//! One converted check or job.

/// What an entry of the source becomes.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Kind {
    /// A table of the checks file.
    #[default]
    Check,
    /// A table of the rules file.
    Job,
}

impl Kind {
    /// The key of its tables.
    #[must_use]
    pub const fn key(self) -> &'static str {
        match self {
            Self::Check => "check",
            Self::Job => "job",
        }
    }
}

/// One check or job.
#[derive(Debug)]
pub struct Entry {
    /// Which of the two it is.
    pub kind: Kind,
    /// No other entry has it.
    pub name: String,
    /// Its name in the source.
    pub title: String,
    /// Its keys, with their secrets; `None` if one names a file or an environment variable.
    pub table: Option<serde_json::Value>,
    /// Whether it has `enabled = false`.
    pub is_disabled: bool,
    /// What it lost.
    pub notes: Vec<String>,
}
