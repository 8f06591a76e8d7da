//! Implements the codes of two-factor authentication: time-based one-time passwords (TOTP, RFC
//! 6238) and recovery codes. It reads no clock, and its only I/O is getting random bytes.

use std::{fmt, io};

use ring::hmac;

use super::secret::{Digest, digest, random_bytes};
use crate::defaults::RECOVERY_CODES;

/// The time step of a code. Many authenticator apps support only SHA-1, six digits and a step of
/// 30 s.
const STEP_MS: u64 = 30_000;
const DIGITS: usize = 6;
const KEY_BYTES: usize = 20;

/// The length of a recovery code. It has too many bits to be guessed, so a fast hash is enough to
/// store it.
const RECOVERY_BYTES: usize = 10;

/// Base 32 of RFC 4648.
const ALPHABET: &[u8; 32] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";

/// The key that the server and the user's app share.
#[derive(Clone, PartialEq, Eq)]
pub struct TotpKey(pub(super) [u8; KEY_BYTES]);

/// The code that a user enters after the password.
#[derive(PartialEq, Eq)]
#[expect(missing_debug_implementations, reason = "it is secret")]
pub enum SecondFactorCode {
    /// The six digits from the app.
    Totp(u32),
    /// A recovery code.
    Recovery(Digest),
}

/// The second factor of one user.
#[derive(Debug, Clone)]
pub struct SecondFactor {
    pub(super) key: TotpKey,
    /// The time step of the last code that was used.
    pub(super) used_step: u64,
    /// The unused recovery codes.
    pub(super) recovery_codes: Vec<Digest>,
}

impl TotpKey {
    pub fn random() -> io::Result<Self> {
        random_bytes().map(Self)
    }

    /// Parses a key that [`reveal`](Self::reveal) returned.
    pub fn parse(text: &str) -> Option<Self> {
        from_base32(text).map(Self)
    }

    /// The key in base 32, as authenticator apps expect it.
    pub fn reveal(&self) -> String {
        to_base32(&self.0)
    }

    fn code(&self, step: u64) -> u32 {
        let key = hmac::Key::new(hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY, &self.0);
        let tag = hmac::sign(&key, &step.to_be_bytes());
        let tag = tag.as_ref();
        let at = usize::from(tag[tag.len() - 1] & 0xf);
        u32::from_be_bytes([tag[at] & 0x7f, tag[at + 1], tag[at + 2], tag[at + 3]]) % 1_000_000
    }
}

/// Omits the key.
impl fmt::Debug for TotpKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("TotpKey")
    }
}

impl SecondFactorCode {
    /// Reads either kind of code, in any case, with or without blanks and dashes.
    pub fn parse(text: &str) -> Option<Self> {
        let text = text.replace(|c: char| c.is_whitespace() || c == '-', "");
        if text.len() == DIGITS && text.bytes().all(|byte| byte.is_ascii_digit()) {
            return text.parse().ok().map(Self::Totp);
        }
        from_base32::<RECOVERY_BYTES>(&text).map(|bytes| Self::Recovery(digest(bytes)))
    }
}

impl SecondFactor {
    /// Creates a second factor with `key`. Also returns its recovery codes, formatted for the user.
    pub fn new(key: TotpKey) -> io::Result<(Self, Vec<String>)> {
        let codes = (0..RECOVERY_CODES).map(|_| random_bytes::<RECOVERY_BYTES>());
        let codes = codes.collect::<io::Result<Vec<_>>>()?;
        let texts = codes.iter().map(|code| {
            let text = to_base32(code).to_lowercase();
            [&text[..4], &text[4..8], &text[8..12], &text[12..]].join("-")
        });
        let recovery_codes = codes.iter().map(digest).collect();
        Ok((Self { key, used_step: 0, recovery_codes }, texts.collect()))
    }

    pub fn recovery_codes_left(&self) -> usize {
        self.recovery_codes.len()
    }

    /// Returns whether `code` is correct and unused, and if so marks it as used.
    pub fn spend(&mut self, code: &SecondFactorCode, now_ms: u64) -> bool {
        match code {
            SecondFactorCode::Totp(code) => {
                // Accept one step to either side, for slow typing and for clocks that differ.
                let now = now_ms / STEP_MS;
                let mut steps = (now.saturating_sub(1)..=now + 1).rev();
                let step =
                    steps.find(|&step| step > self.used_step && self.key.code(step) == *code);
                self.used_step = step.unwrap_or(self.used_step);
                step.is_some()
            }
            SecondFactorCode::Recovery(code) => {
                let before = self.recovery_codes.len();
                self.recovery_codes.retain(|unused| unused != code);
                self.recovery_codes.len() < before
            }
        }
    }
}

/// Encodes `bytes`, whose length must be a multiple of five, so that no padding is needed.
fn to_base32(bytes: &[u8]) -> String {
    let groups = bytes.chunks(5).flat_map(|group| {
        let bits = group.iter().fold(0_u64, |bits, &byte| (bits << 8) | u64::from(byte));
        (0..8)
            .rev()
            .map(move |position| char::from(ALPHABET[((bits >> (5 * position)) & 31) as usize]))
    });
    groups.collect()
}

fn from_base32<const N: usize>(text: &str) -> Option<[u8; N]> {
    if text.len() != N / 5 * 8 {
        return None;
    }
    let mut bytes = Vec::with_capacity(N);
    for group in text.as_bytes().chunks(8) {
        let bits = group.iter().try_fold(0_u64, |bits, letter| {
            let value = ALPHABET.iter().position(|known| known.eq_ignore_ascii_case(letter))?;
            Some((bits << 5) | value as u64)
        })?;
        bytes.extend_from_slice(&bits.to_be_bytes()[3..]);
    }
    bytes.try_into().ok()
}

#[cfg(test)]
mod tests;
