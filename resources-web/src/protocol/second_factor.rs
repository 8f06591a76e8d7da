//! The responses about a user's two-factor authentication.

use serde::Serialize;

/// `GET /api/v1/second-factor`: two-factor authentication of the sender.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub(crate) struct SecondFactorStatus {
    /// Whether the sender signed in with a password, and so can have one.
    pub(crate) is_available: bool,
    /// Whether signing in needs a code.
    pub(crate) is_on: bool,
    /// How many recovery codes are unused.
    pub(crate) recovery_codes_left: usize,
}

/// A key for an authenticator app.
// No `Debug`, as it must not be logged.
#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub(crate) struct NewTotpKey {
    /// The key in base 32, to type into the app.
    pub(crate) key: String,
    /// The same as the text of a QR code.
    pub(crate) uri: String,
}

/// The recovery codes for two-factor authentication.
#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub(crate) struct RecoveryCodes {
    /// Each replaces a code of the app once. They are not shown again.
    pub(crate) recovery_codes: Vec<String>,
}
