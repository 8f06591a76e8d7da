//! Checks an ID token: its signature by the provider's keys, then its claims. Pure.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use ring::signature::{
    ECDSA_P256_SHA256_FIXED, RSA_PKCS1_2048_8192_SHA256, RsaPublicKeyComponents, UnparsedPublicKey,
};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

use super::claims::Claims;
use super::failure::quoted;

/// How far the clocks of provider and server may differ.
const LEEWAY_S: f64 = 60.0;

/// The longest subject that OpenID Connect allows.
const MAX_SUBJECT_BYTES: usize = 255;

/// The provider's public keys. Those of other kinds are never used.
#[derive(Debug, Deserialize)]
pub(super) struct Keys {
    keys: Vec<Value>,
}

/// What the token of this sign-in must say.
pub(super) struct Expected<'a> {
    pub(super) issuer: &'a str,
    pub(super) client_id: &'a str,
    pub(super) nonce: &'a str,
    pub(super) now_ms: u64,
}

/// Each text follows the words "the ID token".
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub(super) enum TokenError {
    #[error("is not a signed JWT; turn off its encryption at the provider")]
    Malformed,
    #[error("is signed with {0}; choose RS256 or ES256 at the provider")]
    Algorithm(String),
    #[error("is not signed by a key of the provider; an RSA key needs at least 2048 bits")]
    Signature,
    #[error("has a wrong `{0}`")]
    Claim(&'static str),
    #[error("is not valid now; check the clocks of this machine and of the provider")]
    Time,
}

#[derive(Deserialize)]
struct Header {
    alg: String,
    kid: Option<String>,
    /// Extensions that a reader must understand. We know none.
    crit: Option<Value>,
}

impl Keys {
    /// The claims of `token`, if it is signed by one of these keys and says what is `expected`.
    pub(super) fn verify(
        &self,
        token: &str,
        expected: &Expected<'_>,
    ) -> Result<Claims, TokenError> {
        let (signed, signature) = token.rsplit_once('.').ok_or(TokenError::Malformed)?;
        let (header, claims) = signed.split_once('.').ok_or(TokenError::Malformed)?;
        let (header, claims): (Header, Claims) = (json(header)?, json(claims)?);
        let signature = decode(signature).filter(|_| header.crit.is_none());
        let signature = signature.ok_or(TokenError::Malformed)?;
        // Never `none`, and never HS256, which would take a public key for a shared secret.
        let verify = match header.alg.as_str() {
            "RS256" => verify_rs256,
            "ES256" => verify_es256,
            other => return Err(TokenError::Algorithm(quoted(other))),
        };
        let mut keys = self.keys.iter().filter(|key| {
            header.kid.as_deref().is_none_or(|kid| key["kid"] == kid)
                && key["use"].as_str().is_none_or(|purpose| purpose == "sig")
                && key["alg"].as_str().is_none_or(|alg| alg == header.alg)
        });
        keys.find_map(|key| verify(key, signed.as_bytes(), &signature))
            .ok_or(TokenError::Signature)?;
        expected.check(&claims)?;
        Ok(claims)
    }
}

impl Expected<'_> {
    fn check(&self, claims: &Claims) -> Result<(), TokenError> {
        let is_client = |value: &Value| value.as_str() == Some(self.client_id);
        let audience = match claims.get("aud") {
            Some(Value::Array(all)) => all.as_slice(),
            Some(one) => std::slice::from_ref(one),
            None => &[],
        };
        let checks = [
            ("iss", claims.text("iss") == self.issuer),
            ("aud", audience.iter().any(is_client)),
            ("azp", claims.get("azp").is_none_or(is_client)),
            ("nonce", claims.text("nonce") == self.nonce),
            ("sub", (1..=MAX_SUBJECT_BYTES).contains(&claims.subject().len())),
        ];
        if let Some((name, _)) = checks.into_iter().find(|(_, is_right)| !is_right) {
            return Err(TokenError::Claim(name));
        }
        let now_s = (self.now_ms / 1_000) as f64;
        let time_s = |name| claims.get(name).and_then(Value::as_f64);
        let has_ended = time_s("exp").ok_or(TokenError::Claim("exp"))? + LEEWAY_S <= now_s;
        let is_early = time_s("nbf").is_some_and(|begin_s| begin_s - LEEWAY_S > now_s);
        if has_ended || is_early { Err(TokenError::Time) } else { Ok(()) }
    }
}

fn verify_rs256(key: &Value, signed: &[u8], signature: &[u8]) -> Option<()> {
    // Some providers write a zero before a number, which `ring` refuses.
    let number = |name: &str| -> Option<Vec<u8>> {
        Some(decode(key[name].as_str()?)?.into_iter().skip_while(|byte| *byte == 0).collect())
    };
    let key = RsaPublicKeyComponents { n: number("n")?, e: number("e")? };
    key.verify(&RSA_PKCS1_2048_8192_SHA256, signed, signature).ok()
}

fn verify_es256(key: &Value, signed: &[u8], signature: &[u8]) -> Option<()> {
    const UNCOMPRESSED: u8 = 4;
    let (x, y) = (decode(key["x"].as_str()?)?, decode(key["y"].as_str()?)?);
    let point = [vec![UNCOMPRESSED], x, y].concat();
    UnparsedPublicKey::new(&ECDSA_P256_SHA256_FIXED, point).verify(signed, signature).ok()
}

fn decode(text: &str) -> Option<Vec<u8>> {
    URL_SAFE_NO_PAD.decode(text.trim_end_matches('=')).ok()
}

fn json<T: DeserializeOwned>(part: &str) -> Result<T, TokenError> {
    decode(part).and_then(|bytes| serde_json::from_slice(&bytes).ok()).ok_or(TokenError::Malformed)
}

#[cfg(test)]
mod tests;
