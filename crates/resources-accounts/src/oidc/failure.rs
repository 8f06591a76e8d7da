//! Why a sign-in at the provider failed.

use std::net::IpAddr;

use resources_model::text::plain_line;
use resources_service::SeldomLog;

/// Most characters of a text of the provider that are logged.
const MAX_QUOTED: usize = 200;

/// The text of each is for the log. The page gets only its [`word`](Self::word).
#[derive(Debug, Clone, thiserror::Error)]
pub enum SsoError {
    /// The provider does not answer.
    #[error("{0}")]
    Unreachable(String),
    /// Its answer cannot be used, often for a wrong setting.
    #[error("{0}")]
    Invalid(String),
    #[error("the sign-in took too long, was used before, or began in another browser")]
    Expired,
    #[error("the provider denied it, or the person cancelled it")]
    Denied,
    /// The person has no role.
    #[error("{0}")]
    NoRole(String),
}

impl SsoError {
    /// An error code of OAuth, with the provider's description of it.
    pub fn of_oauth(code: &str, description: &str) -> Self {
        let remedy = match code {
            "access_denied" => return Self::Denied,
            "invalid_grant" => return Self::Expired,
            "invalid_client" | "unauthorized_client" => {
                "check --oidc-client-id and --oidc-client-secret"
            }
            "invalid_scope" => "check --oidc-scopes",
            _ => "check the client's settings at the provider",
        };
        let said = quoted(format!("{code} {description}").trim_end());
        Self::Invalid(format!("the provider answers {said}; {remedy}"))
    }

    /// What the page is told. It has a sentence for each word, so no address can put text on it.
    pub const fn word(&self) -> &'static str {
        match self {
            Self::Unreachable(_) => "unreachable",
            Self::Invalid(_) => "failed",
            Self::Expired => "expired",
            Self::Denied => "denied",
            Self::NoRole(_) => "no_role",
        }
    }
}

/// A text of the provider, for the log.
pub(super) fn quoted(text: &str) -> String {
    format!("{:?}", plain_line(text).chars().take(MAX_QUOTED).collect::<String>())
}

/// Logs failed sign-ins. Anybody can cause them, so each kind is logged seldom.
#[derive(Debug, Default)]
pub struct FailureLog {
    unreachable: SeldomLog,
    invalid: SeldomLog,
    abandoned: SeldomLog,
}

impl FailureLog {
    pub fn warn(&self, client: IpAddr, error: &SsoError) {
        let problem = format!("a sign-in at the provider failed for {client}");
        let log = match error {
            SsoError::Unreachable(_) => &self.unreachable,
            SsoError::Invalid(_) => &self.invalid,
            SsoError::Expired | SsoError::Denied => &self.abandoned,
            // The provider has signed this person in, and the admin needs the groups of each.
            SsoError::NoRole(_) => {
                tracing::warn!("{problem}: {error}");
                return;
            }
        };
        log.warn(&problem, &error.to_string());
    }
}
