//! Hashes and verifies passwords with Argon2id.

use std::fmt;
use std::io;

use argon2::{Argon2, PasswordHash, PasswordHasher as _, PasswordVerifier as _};
use ring::rand::{SecureRandom as _, SystemRandom};

use crate::defaults::MIN_PASSWORD_CHARACTERS;

/// The maximum length of a password. A longer one would add no security, and only take memory.
const MAX_BYTES: usize = 1024;

const SALT_BYTES: usize = 16;

/// A hash that no password matches. It takes as long to verify as any other.
const DUMMY_HASH: &str = "$argon2id$v=19$m=19456,t=2,p=1$AAAAAAAAAAAAAAAAAAAAAA$\
                         AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";

/// The hash of a password, with its salt and cost.
#[derive(Clone, PartialEq, Eq)]
pub struct HashedPassword(Box<str>);

/// Why a password cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum PasswordError {
    #[error("a password has at least {MIN_PASSWORD_CHARACTERS} characters")]
    TooShort,
    #[error("a password has at most {MAX_BYTES} bytes")]
    TooLong,
    /// The system has no random bytes for the salt, or hashing failed.
    #[error("the password cannot be hashed: {0}")]
    Failed(#[from] io::Error),
}

impl HashedPassword {
    /// Hashes a new password with Argon2id. This takes 19 MiB of memory and some tens of
    /// milliseconds.
    ///
    /// # Errors
    /// When the password is too short or too long.
    pub fn new(password: &str) -> Result<Self, PasswordError> {
        if password.chars().count() < MIN_PASSWORD_CHARACTERS {
            return Err(PasswordError::TooShort);
        }
        if password.len() > MAX_BYTES {
            return Err(PasswordError::TooLong);
        }
        let mut salt = [0; SALT_BYTES];
        let no_salt = |_| io::Error::other("the system gives no random bytes");
        SystemRandom::new().fill(&mut salt).map_err(no_salt)?;
        let failed = |error: argon2::password_hash::Error| io::Error::other(error.to_string());
        let hash = Argon2::default()
            .hash_password_with_salt(password.as_bytes(), &salt)
            .map_err(failed)?;
        Ok(Self(hash.to_string().into()))
    }

    /// The hash to verify for an unknown user name, so that timing does not reveal which names
    /// exist. No password matches it.
    pub fn dummy() -> Self {
        Self(DUMMY_HASH.into())
    }

    /// Wraps a hash that was read from the users file.
    pub(super) fn stored(text: Box<str>) -> Self {
        Self(text)
    }

    pub(super) fn as_str(&self) -> &str {
        &self.0
    }

    /// Whether this is the hash of `password`. It takes as long as hashing.
    pub fn matches(&self, password: &str) -> bool {
        password.len() <= MAX_BYTES
            && PasswordHash::new(&self.0).is_ok_and(|hash| {
                Argon2::default().verify_password(password.as_bytes(), &hash).is_ok()
            })
    }
}

/// Omits the hash.
impl fmt::Debug for HashedPassword {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("HashedPassword")
    }
}
