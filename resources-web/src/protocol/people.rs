//! The responses about users, access links and API tokens, as admins see them.

use resources_accounts::{AccountChange, AccountKind, Role};
use serde::Serialize;

/// `GET /api/v1/people`: every user, link and token.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub struct People {
    /// By name.
    pub accounts: Vec<Person>,
}

/// A user, a link or a token.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct Person {
    /// Its name, which no other account has.
    pub name: Box<str>,
    /// How its holder authenticates.
    pub kind: AccountKind,
    /// What it may do now. A token never has a higher role than its maker.
    pub role: Role,
    /// When it was made.
    pub created_ms: u64,
    /// When a link or a token ends.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ends_ms: Option<u64>,
    /// The account that made this link or token, and with which it ends. Absent for those from
    /// `resources user`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub made_by: Option<Box<str>>,
    /// How many browsers are signed in as it.
    pub browsers: u64,
    /// Whether the user also needs a code to sign in.
    pub has_second_factor: bool,
    /// Rises with each change. Send it as `seen`, and a change of somebody else is not overwritten.
    pub revision: u64,
}

/// A change to an account that was made.
#[derive(Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct AccountEdited {
    /// Its entry in the log.
    pub change: AccountChange,
    /// The secret of a new token or link. It is never shown again. The address of a link is that of
    /// the dashboard with `#/link/SECRET`, or `#/link/SECRET/wall` for a wall display.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub secret: Option<String>,
}

/// Without the secret.
impl std::fmt::Debug for AccountEdited {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("AccountEdited").field("change", &self.change).finish_non_exhaustive()
    }
}

/// `GET /api/v1/people/changes`: the log of changes to accounts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub struct AccountChanges {
    /// Newest first.
    pub changes: Vec<AccountChange>,
}

/// `GET /api/v1/first-admin`: whether the first admin can be added in the dashboard.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub struct FirstAdmin {
    /// Whether that is possible, or why not.
    pub state: FirstAdminState,
}

/// Whether the first admin can be added in the dashboard.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub enum FirstAdminState {
    /// Yes, with the code from the server's log.
    Possible,
    /// Only over HTTPS or on the server's host, as others could read the password.
    NeedsHttps,
    /// No: there is a user.
    HasUser,
    /// No: the server has no file for users (`--users`).
    NoFile,
    /// No: editing in the dashboard is locked (`--editing off`).
    Locked,
    /// No: the server had users, and stays closed until somebody acts on its host.
    UsersLost,
}
