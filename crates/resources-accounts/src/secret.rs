//! Generates the random secrets of sessions, access links and API tokens. Only their digests are
//! stored.

use std::fmt::{self, Write as _};
use std::io;

use ring::digest::SHA256;
use ring::rand::{SecureRandom as _, SystemRandom};

const BYTES: usize = 32;

/// The SHA-256 of a secret. A secret has too many bits to be guessed, so a fast hash is enough.
pub type Digest = [u8; 32];

/// A new secret, as text of hexadecimal digits.
pub struct Secret(String);

impl Secret {
    /// Generates a secret.
    ///
    /// # Errors
    /// When the system gives no random bytes.
    pub fn random() -> io::Result<Self> {
        let bytes = random_bytes::<BYTES>()?;
        let mut text = String::with_capacity(2 * BYTES);
        for byte in bytes {
            // Writing to a string does not fail.
            let _written = write!(text, "{byte:02x}");
        }
        Ok(Self(text))
    }

    /// Whether `text` could be a secret that was generated here.
    pub fn has_form(text: &str) -> bool {
        text.len() == 2 * BYTES && text.bytes().all(|byte| byte.is_ascii_hexdigit())
    }

    /// The secret itself, for its owner alone.
    pub fn reveal(&self) -> &str {
        &self.0
    }

    pub fn digest(&self) -> Digest {
        digest(&self.0)
    }
}

/// Omits the secret.
impl fmt::Debug for Secret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Secret")
    }
}

pub(super) fn random_bytes<const N: usize>() -> io::Result<[u8; N]> {
    let mut bytes = [0; N];
    let no_bytes = |_| io::Error::other("the system gives no random bytes");
    SystemRandom::new().fill(&mut bytes).map_err(no_bytes)?;
    Ok(bytes)
}

/// The digest of a secret that somebody presents.
pub fn digest(secret: impl AsRef<[u8]>) -> Digest {
    let mut digest = Digest::default();
    digest.copy_from_slice(ring::digest::digest(&SHA256, secret.as_ref()).as_ref());
    digest
}
