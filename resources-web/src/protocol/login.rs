//! The response that says who is viewing the dashboard, and who may.

use resources_accounts::Role;
use serde::{Deserialize, Serialize};

/// `GET /api/v1/session`: who looks at the dashboard, and what they may do.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct Login {
    /// Whether somebody has to sign in.
    pub state: LoginState,
    /// Whether this browser signed in, and can sign out.
    pub can_sign_out: bool,
    /// Whether it can also sign out all other browsers of the user. With a link it cannot, as
    /// others may have the same one.
    pub can_sign_out_everywhere: bool,
    /// The name of the user, or of the link.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<Box<str>>,
    /// What they may do; absent while they have to sign in.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub role: Option<Role>,
    /// When they have to sign in again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ends_ms: Option<u64>,
    /// `true` when other hosts are served without a login, and no setting says that this is
    /// intended.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub open_to_others: Option<bool>,
    /// The text of the button that leads to the OpenID Connect provider; only while they have to
    /// sign in, at a server that has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sso_label: Option<String>,
    /// How to get HTTPS; only while others could read a password on its way to this server.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub https_remedy: Option<Remedy>,
    /// What this server lacks, so that the dashboard offers nothing that cannot work; absent while
    /// they have to sign in.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(test, ts(as = "Option<Vec<Lack>>", optional))]
    pub lacks: Vec<Lack>,
}

/// What the hub's operator can do about a rejected request.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct Remedy {
    /// The cause, and what to do.
    pub text: String,
    /// The command that the text ends with.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub command: Option<String>,
}

/// Something that a server such as `resources up` may run without.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub enum Lack {
    /// Other hosts cannot send to it.
    Broker,
    /// Its settings are lost when it stops.
    LastingSettings,
    /// It cannot have users.
    UsersFile,
}

/// Whether somebody has to sign in.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub enum LoginState {
    /// There is no user, so nobody has to.
    Off,
    /// This visitor is known.
    On,
    /// This visitor has to sign in.
    Needed,
    /// This visitor has to use HTTPS, and to sign in there.
    NeedsHttps,
    /// There is no user, and there should be one, so nobody is served.
    NoUsers,
}

impl Login {
    /// The response for a visitor who is not signed in.
    pub(crate) const fn without_visitor(state: LoginState) -> Self {
        Self {
            state,
            can_sign_out: false,
            can_sign_out_everywhere: false,
            name: None,
            role: None,
            ends_ms: None,
            open_to_others: None,
            sso_label: None,
            https_remedy: None,
            lacks: Vec::new(),
        }
    }
}
