//! Stores who may use the dashboard and the API: users with a password, single sign-on users,
//! read-only access links, and API tokens.
//!
//! They are in one SQLite file, the users file, which the web server reads while `resources user`
//! may change it. Begin with [`Users`]. [`oidc`] implements single sign-on.
//!
//! Internal to Resources: this interface may change in any release.

#![expect(missing_docs, reason = "an internal crate documents only what a name does not say")]

mod account;
pub mod defaults;
mod error;
mod expiry;
mod login_marker;
pub mod oidc;
mod password;
mod repair;
mod secret;
mod totp;
mod users;

pub use account::{Account, AccountKind, Role, check_name, folded_name};
pub use error::UserEditError;
pub use expiry::parse_expiry;
pub use login_marker::LoginMarker;
pub use password::{HashedPassword, PasswordError};
pub use repair::REPAIR;
pub use secret::{Digest, Secret, digest};
pub use totp::{SecondFactor, SecondFactorCode, TotpKey};
pub use users::{
    AccountChange, ChangeLog, Edit, Editor, Principal, RemovalOutcome, SecondFactors, Sessions,
    SignInProof, SsoAccounts, SsoIdentity, Users,
};

/// The name of the users file in a service's state directory.
pub const FILE_NAME: &str = "users.sqlite";

/// The entry point for fuzzing.
///
/// Parses `text` as a 2FA code, a TOTP key, a cookie and each response of a provider. Returns
/// whether it is an ID token that the key set `keys` accepts.
pub fn read_any(keys: &str, text: &str) -> bool {
    let _read = (SecondFactorCode::parse(text), TotpKey::parse(text));
    oidc::read_any(keys, text)
}

#[cfg(test)]
mod tests;
