//! The response that says who is viewing the dashboard, and who may.

use resources_accounts::Role;
use serde::{Deserialize, Serialize};

/// `GET /api/v1/session`: who is viewing the dashboard, and what they may do.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct Login {
    /// Whether the visitor has to sign in.
    pub state: LoginState,
    /// Whether this browser signed in, and can sign out.
    pub can_sign_out: bool,
    /// Whether this browser can also sign out all other browsers of the user. With an access link
    /// it cannot, because other people may use the same link.
    pub can_sign_out_everywhere: bool,
    /// The name of the user, or of the access link.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<Box<str>>,
    /// The visitor's role; absent while the visitor has to sign in.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub role: Option<Role>,
    /// When the visitor's session or token expires.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ends_ms: Option<u64>,
    /// The text of the button that leads to the OpenID Connect provider. Present only if the server
    /// has a provider and the visitor has to sign in.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sso_label: Option<String>,
    /// How to enable HTTPS. Present only if the request used plain HTTP, so that others could read
    /// a password.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub https_remedy: Option<Remedy>,
    /// `true` if the visitor has to sign in, and got a certificate of the hub's own CA. The CA's
    /// certificate is at `/resources-ca.crt`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub has_own_ca: Option<bool>,
    /// The features that this server runs without, so that the dashboard does not offer them;
    /// absent while the visitor has to sign in.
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
    /// The command to run, which is shown after the text.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub command: Option<String>,
}

/// Something that a server such as `resources up` may run without.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub enum Lack {
    /// The server has no broker, so other hosts cannot send to it.
    Broker,
    /// The dashboard's settings are lost when the server stops.
    LastingSettings,
    /// The server has no users file, so it cannot have users.
    UsersFile,
}

/// Whether the visitor has to sign in.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub enum LoginState {
    /// There is no user, and this visitor is served without one.
    Off,
    /// This visitor is authenticated.
    On,
    /// This visitor has to sign in.
    Needed,
    /// This visitor has to switch to HTTPS, and then sign in.
    NeedsHttps,
    /// There is no user, and this visitor is not served without one.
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
            sso_label: None,
            https_remedy: None,
            has_own_ca: None,
            lacks: Vec::new(),
        }
    }
}
