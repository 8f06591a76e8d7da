//! Describes why a single sign-on failed, and logs failures without flooding the log.

use std::net::IpAddr;

use resources_model::text::plain_line;
use resources_service::lock;
use std::sync::Mutex;
use std::time::{Duration, Instant};

/// A text from the provider is cut to this many characters in the log.
const MAX_QUOTED: usize = 200;

/// Why a single sign-on failed. The message is for the log; the dashboard gets only the
/// [`code`](Self::code).
#[derive(Debug, Clone, thiserror::Error)]
pub enum SsoError {
    /// The provider does not respond.
    #[error("{0}")]
    Unreachable(String),
    /// The provider's response cannot be used, often because of a wrong setting.
    #[error("{0}")]
    Invalid(String),
    /// The provider rejects the request for `userinfo`.
    #[error("{0}")]
    Refused(String),
    #[error("the sign-in took too long, was used before, or began in another browser")]
    Expired,
    /// The provider does not accept the code that the browser has brought.
    #[error("{0}")]
    InvalidCode(String),
    #[error("{0}")]
    Denied(String),
    /// The person has no role.
    #[error("{0}")]
    NoRole(String),
}

impl SsoError {
    /// Converts an OAuth error code and the provider's description of it.
    pub fn from_oauth(code: &str, description: &str) -> Self {
        let (kind, remedy): (fn(String) -> Self, _) = match code {
            "access_denied" => (Self::Denied, "it denied the sign-in, or the person cancelled it"),
            "invalid_grant" => {
                (Self::InvalidCode, "the sign-in may have taken too long, or was used before")
            }
            "invalid_client" | "unauthorized_client" => {
                (Self::Invalid, "check --oidc-client-id and --oidc-client-secret")
            }
            "invalid_scope" => (Self::Invalid, "check --oidc-scopes"),
            _ => (Self::Invalid, "check the client's settings at the provider"),
        };
        let said = quoted(format!("{code} {description}").trim_end());
        kind(format!("the provider responds with {said}; {remedy}"))
    }

    /// The code that the dashboard gets in its URL. The dashboard has its own message for each
    /// code, so a crafted URL cannot make it show arbitrary text.
    pub const fn code(&self) -> &'static str {
        match self {
            Self::Unreachable(_) => "unreachable",
            Self::Invalid(_) | Self::Refused(_) => "failed",
            Self::Expired | Self::InvalidCode(_) => "expired",
            Self::Denied(_) => "denied",
            Self::NoRole(_) => "no_role",
        }
    }
}

/// Quotes and shortens a text from the provider, for the log.
pub(super) fn quoted(text: &str) -> String {
    format!("{:?}", plain_line(text).chars().take(MAX_QUOTED).collect::<String>())
}

/// Anybody can cause failed sign-ins, and must not be able to flood the log. So within this window
/// each cause is logged once, and at most `MAX_CAUSES` causes are logged.
const DEDUPLICATION_WINDOW: Duration = Duration::from_secs(60);
const MAX_CAUSES: usize = 20;

/// Logs failed sign-ins.
#[derive(Debug, Default)]
pub struct FailureLog(Mutex<Vec<(Instant, String)>>);

impl FailureLog {
    pub fn warn(&self, client: IpAddr, error: &SsoError) {
        // Always log a missing role: the provider has authenticated that person, and the admin
        // needs to see their groups.
        if matches!(error, SsoError::NoRole(_)) || self.is_new(error.to_string()) {
            tracing::warn!("a sign-in at the provider failed for {client}: {error}");
        }
    }

    fn is_new(&self, cause: String) -> bool {
        let mut logged = lock(&self.0);
        logged.retain(|(at, _)| at.elapsed() < DEDUPLICATION_WINDOW);
        let is_new = logged.len() < MAX_CAUSES && logged.iter().all(|(_, known)| *known != cause);
        logged.extend(is_new.then(|| (Instant::now(), cause)));
        is_new
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_cause_does_not_hide_another() {
        let log = FailureLog::default();
        assert_eq!(["a", "b", "a"].map(|cause| log.is_new(cause.to_owned())), [true, true, false]);
        assert_eq!((0..100).filter(|cause| log.is_new(cause.to_string())).count(), MAX_CAUSES - 2);
    }
}
