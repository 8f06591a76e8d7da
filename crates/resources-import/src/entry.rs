//! Defines [`Entry`], the public form of one converted check or job.

/// What an entry of the source is converted to.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Kind {
    /// A check, which is a table in the checks file.
    #[default]
    Check,
    /// A job, which is a table in the rules file.
    Job,
}

impl Kind {
    /// The TOML key of such tables, as in `[check.NAME]`.
    pub const fn key(self) -> &'static str {
        match self {
            Self::Check => "check",
            Self::Job => "job",
        }
    }
}

/// One converted check or job.
#[derive(Debug)]
pub struct Entry {
    /// Whether this is a check or a job.
    pub kind: Kind,
    /// The name, which is unique among all entries.
    pub name: String,
    /// The name in the source.
    pub title: String,
    /// The entry's keys, including secrets; `None` if one of them names a file or an environment
    /// variable.
    pub table: Option<serde_json::Value>,
    /// Whether the entry has `enabled = false`.
    pub is_disabled: bool,
    /// Notes on what was lost in the conversion.
    pub notes: Vec<String>,
}
