//! Who may use the page: users with a password, links that only show, and tokens of programs.
//!
//! They are in one SQLite file, which the server reads while `resources user` changes it.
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
pub use error::EditError;
pub use expiry::parse_end;
pub use login_marker::LoginMarker;
pub use password::{HashedPassword, PasswordError};
pub use repair::REPAIR;
pub use secret::{Digest, Secret, digest};
pub use totp::{SecondFactor, SecondFactorCode, TotpKey};
pub use users::{
    AccountChange, ChangeLog, Edit, Editor, Principal, RemovalOutcome, SecondFactors, Sessions,
    SignInProof, SsoAccounts, SsoIdentity, Users,
};

/// Name of the file in the folder of a service's state.
pub const FILE_NAME: &str = "users.sqlite";

/// For fuzzing.
///
/// Reads `text` as a code, a key, a cookie and each answer of a provider. Returns whether it is an
/// ID token that the set of `keys` accepts.
pub fn read_any(keys: &str, text: &str) -> bool {
    let _read = (SecondFactorCode::parse(text), TotpKey::parse(text));
    oidc::read_any(keys, text)
}

#[cfg(test)]
mod tests;
