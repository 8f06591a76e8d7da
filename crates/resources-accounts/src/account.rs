//! The kinds and roles of accounts, and the rules for their names.

use clap::ValueEnum;
use resources_model::contract::Acknowledgement;
use rusqlite::ToSql;
use rusqlite::types::{Assign, FromSql, FromSqlError, FromSqlResult, ValueRef};
use serde::{Deserialize, Serialize};

/// The suffix of the name of every [`AccountKind::Sso`] account. No other new account may have it.
pub(crate) const SSO_SUFFIX: &str = "(SSO)";

/// What an account may do. Each role includes the permissions of the roles before it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ValueEnum)]
#[serde(rename_all = "lowercase")]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema))]
pub enum Role {
    /// Can see hosts, history and alerts.
    Viewer,
    /// Can also acknowledge alerts, create silences and change thresholds.
    Operator,
    /// Can also manage notifications, checks, hosts and users.
    Admin,
}

/// How an account authenticates.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema))]
pub enum AccountKind {
    /// A user who signs in with a password.
    User,
    /// An access link: a URL that opens the dashboard read-only without a password, until it
    /// expires.
    Link,
    /// An API token, for a script or another program.
    Token,
    /// A user who signs in through the OpenID Connect provider. The user's groups at the provider
    /// decide the role.
    Sso,
}

/// A user, an access link or an API token.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Account {
    /// The unique name.
    pub name: Box<str>,
    /// How the account authenticates.
    pub kind: AccountKind,
    /// The effective role, which for a link or a token is never higher than its creator's.
    pub role: Role,
    pub created_ms: u64,
    /// When the account expires; `None` if it never does.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ends_ms: Option<u64>,
    /// The number of browsers that are signed in with this account.
    pub browsers: u64,
    /// Whether the user has turned on two-factor authentication.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub has_second_factor: bool,
}

impl Role {
    const ALL: [Self; 3] = [Self::Viewer, Self::Operator, Self::Admin];

    /// The name that the command line and the users file use.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Viewer => "viewer",
            Self::Operator => "operator",
            Self::Admin => "admin",
        }
    }
}

impl AccountKind {
    const ALL: [Self; 4] = [Self::User, Self::Link, Self::Token, Self::Sso];

    /// The name that the command line and the users file use.
    pub const fn name(self) -> &'static str {
        match self {
            Self::User => "user",
            Self::Link => "link",
            Self::Token => "token",
            Self::Sso => "sso",
        }
    }
}

impl ToSql for Role {
    fn to_sql(&self, target: Assign) -> rusqlite::Result<()> {
        self.name().to_sql(target)
    }
}

impl FromSql for Role {
    fn column_result(value: ValueRef<'_>) -> FromSqlResult<Self> {
        let name = value.as_str()?;
        Self::ALL.into_iter().find(|role| role.name() == name).ok_or(FromSqlError::InvalidType)
    }
}

impl ToSql for AccountKind {
    fn to_sql(&self, target: Assign) -> rusqlite::Result<()> {
        self.name().to_sql(target)
    }
}

impl FromSql for AccountKind {
    fn column_result(value: ValueRef<'_>) -> FromSqlResult<Self> {
        let name = value.as_str()?;
        Self::ALL.into_iter().find(|kind| kind.name() == name).ok_or(FromSqlError::InvalidType)
    }
}

/// Checks the name of a new account. The name is recorded when the account acknowledges an alert,
/// so it must follow the rules for names in acknowledgements.
///
/// # Errors
/// Says what a valid name looks like.
pub fn check_name(name: &str) -> Result<(), &'static str> {
    if name.to_uppercase().ends_with(SSO_SUFFIX) {
        return Err("only accounts of the sign-in provider end with (SSO); choose another name");
    }
    let is_name = !name.is_empty()
        && name.trim() == name
        && name.chars().count() <= Acknowledgement::MAX_BY_CHARACTERS
        && !name.contains(char::is_control);
    if is_name {
        Ok(())
    } else {
        Err("a name has 1–64 characters, without control characters and without spaces at its ends")
    }
}

/// Whether two names differ at most in the case of their letters.
pub(crate) fn is_same_name(one: &str, other: &str) -> bool {
    folded_name(one) == folded_name(other)
}

/// Folds the case of a name, so that names that differ only in case become equal.
pub fn folded_name(name: &str) -> String {
    // Convert to upper case last, so that `ß` equals `ss`. Lowercasing a Turkish `İ` leaves a
    // combining dot, which is removed.
    name.to_lowercase().to_uppercase().replace('\u{307}', "")
}
