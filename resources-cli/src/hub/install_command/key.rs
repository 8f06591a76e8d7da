//! Holds the install command's secret key, and derives proofs and passwords from it. The scripts
//! derive the same values with `sha256sum`.

use std::fmt::Write as _;

use resources_accounts::Secret;
use resources_core::service::Failure;
use ring::digest::{SHA256, digest};

#[derive(Debug)]
pub(crate) struct Key(Secret);

impl Key {
    pub(super) fn random() -> Result<Self, Failure> {
        Secret::random().map(Self).map_err(Failure::failed)
    }

    pub(crate) fn reveal(&self) -> &str {
        self.0.reveal()
    }

    /// Derives a value that only holders of the key can compute, and that does not reveal the key.
    ///
    /// `data` must be printable. From one SHA-256 hash, an attacker can compute the hash of the
    /// same text with a suffix (a length-extension attack). That suffix always contains unprintable
    /// padding bytes, so the longer text is never valid `data`.
    pub(crate) fn derive(&self, purpose: &str, data: &str) -> String {
        checksum(&format!("{}:{purpose}:{data}", self.reveal()))
    }
}

/// SHA-256 in hexadecimal digits.
pub(super) fn checksum(text: &str) -> String {
    let mut digits = String::new();
    for byte in digest(&SHA256, text.as_bytes()).as_ref() {
        // Writing to a string does not fail.
        let _written = write!(digits, "{byte:02x}");
    }
    digits
}

/// Compares two secrets by their hashes, so that the timing reveals nothing about the secret.
pub(super) fn is_same_secret(one: &str, other: &str) -> bool {
    checksum(one) == checksum(other)
}
