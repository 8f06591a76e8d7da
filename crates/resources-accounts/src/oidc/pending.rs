//! Holds the state of a sign-in while the browser is at the provider.
//!
//! The server stores nothing, so strangers cannot use up its memory by beginning sign-ins, and a
//! restart loses no sign-in. Instead the browser keeps a random secret in a cookie. `state`,
//! `nonce` and the PKCE verifier are hashes of that secret, so an authorization code is useful only
//! to the browser that began the sign-in.

use std::io;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;

use crate::{Secret, digest};

/// The maximum length of the dashboard view to return to. A longer one is dropped, as it would not
/// fit into the cookie.
const MAX_VIEW_BYTES: usize = 2_000;

/// The length of a [`Secret`] as text.
const SECRET_CHARACTERS: usize = 64;

// No `Debug`, because the secret must not be logged.
#[expect(missing_debug_implementations, reason = "it is secret")]
pub struct PendingSignIn {
    secret: String,
    /// The dashboard view to return to: the fragment of the URL that the person had opened.
    view: String,
}

impl PendingSignIn {
    pub fn new(view: &str) -> io::Result<Self> {
        let view = if view.len() <= MAX_VIEW_BYTES { view } else { "" };
        Ok(Self { secret: Secret::random()?.reveal().to_owned(), view: view.to_owned() })
    }

    /// Parses a value that [`cookie`](Self::cookie) returned.
    pub fn from_cookie(value: &str) -> Option<Self> {
        let (secret, view) = value.split_once('.')?;
        let view = String::from_utf8(URL_SAFE_NO_PAD.decode(view).ok()?).ok()?;
        (secret.len() == SECRET_CHARACTERS).then(|| Self { secret: secret.to_owned(), view })
    }

    /// The value of the cookie.
    pub fn cookie(&self) -> String {
        format!("{}.{}", self.secret, URL_SAFE_NO_PAD.encode(&self.view))
    }

    pub fn view(&self) -> Option<&str> {
        Some(self.view.as_str()).filter(|view| !view.is_empty())
    }

    pub fn state(&self) -> String {
        self.derived("state")
    }

    pub(super) fn nonce(&self) -> String {
        self.derived("nonce")
    }

    pub(super) fn verifier(&self) -> String {
        self.derived("verifier")
    }

    pub(super) fn challenge(&self) -> String {
        URL_SAFE_NO_PAD.encode(digest(self.verifier()))
    }

    fn derived(&self, purpose: &str) -> String {
        URL_SAFE_NO_PAD.encode(digest(format!("{purpose} {}", self.secret)))
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(30), ..ProptestConfig::default() })]

        #[test]
        fn a_cookie_keeps_any_view_and_has_only_harmless_characters(view in "(?s).{1,40}") {
            let pending = PendingSignIn::new(&view).unwrap();
            let cookie = pending.cookie();
            let is_harmless = |c: char| c.is_ascii_alphanumeric() || "-_.".contains(c);
            prop_assert!(cookie.chars().all(is_harmless));
            let read = PendingSignIn::from_cookie(&cookie).unwrap();
            prop_assert_eq!((read.view(), read.state()), (Some(&*view), pending.state()));
            prop_assert!(read.verifier() != read.state() && read.verifier() != read.nonce());
            prop_assert!(PendingSignIn::from_cookie(&view).is_none());
        }
    }
}
