//! The kinds and roles of accounts, and the rules for their names.

use clap::ValueEnum;
use resources_model::contract::Acknowledgement;
use rusqlite::ToSql;
use rusqlite::types::{FromSql, FromSqlError, FromSqlResult, ToSqlOutput, ValueRef};
use serde::{Deserialize, Serialize};

/// How the name of each account of the kind [`AccountKind::Sso`] ends, and no other new name.
pub(crate) const SSO_SUFFIX: &str = "(SSO)";

/// What somebody may do. Each role may do what those before it may.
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

/// How somebody proves who they are.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema))]
pub enum AccountKind {
    /// A person with a password.
    User,
    /// An address that shows the page without a password, until its end.
    Link,
    /// A program.
    Token,
    /// A person who signs in at the OpenID Connect provider, whose groups decide the role.
    Sso,
}

/// A user, a link or a token.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Account {
    /// Its name, which no other account has.
    pub name: Box<str>,
    /// How somebody proves to be it.
    pub kind: AccountKind,
    /// What it may do.
    pub role: Role,
    /// When it was made.
    pub created_ms: u64,
    /// From when on it is not valid; absent when it has no end.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ends_ms: Option<u64>,
    /// How many browsers are signed in as it.
    pub browsers: u64,
    /// Whether the user also needs a code to sign in.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub has_second_factor: bool,
}

impl Role {
    const ALL: [Self; 3] = [Self::Viewer, Self::Operator, Self::Admin];

    /// Its word, in the command line and the file.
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

    /// Its word, in the command line and the file.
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
    fn to_sql(&self) -> rusqlite::Result<ToSqlOutput<'_>> {
        Ok(self.name().into())
    }
}

impl FromSql for Role {
    fn column_result(value: ValueRef<'_>) -> FromSqlResult<Self> {
        let name = value.as_str()?;
        Self::ALL.into_iter().find(|role| role.name() == name).ok_or(FromSqlError::InvalidType)
    }
}

impl ToSql for AccountKind {
    fn to_sql(&self) -> rusqlite::Result<ToSqlOutput<'_>> {
        Ok(self.name().into())
    }
}

impl FromSql for AccountKind {
    fn column_result(value: ValueRef<'_>) -> FromSqlResult<Self> {
        let name = value.as_str()?;
        Self::ALL.into_iter().find(|kind| kind.name() == name).ok_or(FromSqlError::InvalidType)
    }
}

/// Checks the name of a new account. Others see it with acknowledgements, so it follows their rules.
///
/// # Errors
/// Says what a name is.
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

/// The same for names that differ only in case.
pub fn folded_name(name: &str) -> String {
    // Through upper case, so that `ß` is `ss`. A Turkish `İ` leaves a combining dot behind.
    name.to_lowercase().to_uppercase().replace('\u{307}', "")
}
