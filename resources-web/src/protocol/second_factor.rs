//! The responses about a user's two-factor authentication.

use serde::Serialize;

/// `GET /api/v1/second-factor`: the state of the caller's two-factor authentication.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub(crate) struct SecondFactorStatus {
    /// Whether the caller can use two-factor authentication, which requires signing in with a
    /// password.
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
    /// The key as an `otpauth://` URI, to show as a QR code.
    pub(crate) uri: String,
}

/// The recovery codes for two-factor authentication.
#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub(crate) struct RecoveryCodes {
    /// Each of these can be used once instead of a code from the authenticator app. They are not
    /// shown again.
    pub(crate) recovery_codes: Vec<String>,
}
