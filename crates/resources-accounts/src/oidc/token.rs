//! Verifies an ID token. `jsonwebtoken` verifies it as a JWT, and this module adds the checks that
//! OpenID Connect requires.

use jsonwebtoken::errors::{Error, ErrorKind};
use jsonwebtoken::{DecodingKey, Validation};
use serde::Deserialize;
use serde_json::Value;

use super::claims::Claims;
use super::signatures::{PROVIDER, Scheme};

/// The longest subject that OpenID Connect allows.
const MAX_SUBJECT_BYTES: usize = 255;

/// The provider's key set. Keys of an unsupported type are ignored.
#[derive(Debug, Deserialize)]
pub(super) struct Keys {
    #[serde(default)]
    keys: Vec<Value>,
}

/// The claims that the ID token of this sign-in must have.
pub(super) struct Expected<'a> {
    pub(super) issuer: &'a str,
    pub(super) client_id: &'a str,
    pub(super) nonce: &'a str,
}

/// Why an ID token is invalid. Each message continues the words "the ID token".
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub(super) enum TokenError {
    #[error(
        "is not a JWT with a known kind of signature; at the provider, choose RS256 and turn off encryption"
    )]
    Malformed,
    #[error(
        "is signed with {0}; give the client a signing key at the provider, such as one for RS256"
    )]
    Algorithm(String),
    #[error("is not signed by a key of the provider; an RSA key needs at least 2048 bits")]
    Signature,
    #[error(
        "has a wrong `{0}`; check --oidc-issuer, --oidc-client-id, and the claims that the provider maps"
    )]
    Claim(String),
    #[error("is not valid now; check the clocks of this host and of the provider")]
    Time,
}

impl From<Error> for TokenError {
    fn from(error: Error) -> Self {
        match error.into_kind() {
            ErrorKind::InvalidSignature => Self::Signature,
            ErrorKind::ExpiredSignature | ErrorKind::ImmatureSignature => Self::Time,
            ErrorKind::InvalidAudience => Self::Claim("aud".to_owned()),
            ErrorKind::MissingRequiredClaim(name) | ErrorKind::InvalidClaimFormat(name) => {
                Self::Claim(name)
            }
            _ => Self::Malformed,
        }
    }
}

impl Keys {
    /// Returns the claims of `token`, if one of these keys has signed it and it has the `expected`
    /// claims.
    pub(super) fn verify(
        &self,
        token: &str,
        expected: &Expected<'_>,
    ) -> Result<Claims, TokenError> {
        // This fails only if the crypto provider is already installed.
        PROVIDER.install_default().ok();
        let header = jsonwebtoken::decode_header(token)?;
        let algorithm = format!("{:?}", header.alg);
        if Scheme::of(header.alg).is_none() {
            return Err(TokenError::Algorithm(algorithm));
        }
        // `crit` lists extensions that a verifier must understand, and this one supports none.
        if header.crit.is_some() {
            return Err(TokenError::Malformed);
        }
        let mut validation = Validation::new(header.alg);
        validation.validate_nbf = true;
        validation.set_audience(&[expected.client_id]);
        validation.set_required_spec_claims(&["exp", "aud"]);
        let keys = self.keys.iter().filter(|key| {
            header.kid.as_deref().is_none_or(|kid| key["kid"] == kid)
                && key["use"].as_str().is_none_or(|purpose| purpose == "sig")
                && key["alg"].as_str().is_none_or(|alg| alg == algorithm)
        });
        for key in keys.filter_map(public_key) {
            match jsonwebtoken::decode(token.trim_end_matches('='), &key, &validation)
                .map_err(TokenError::from)
            {
                Err(TokenError::Signature) => {}
                verified => return expected.check(verified?.claims),
            }
        }
        Err(TokenError::Signature)
    }
}

impl Expected<'_> {
    fn check(&self, claims: Claims) -> Result<Claims, TokenError> {
        let audiences = claims.get("aud").and_then(Value::as_array).map_or(1, Vec::len);
        let checks = [
            ("iss", claims.text("iss") == self.issuer),
            ("azp", claims.get("azp").map_or(audiences == 1, |party| party == self.client_id)),
            ("iat", claims.get("iat").is_some_and(Value::is_number)),
            ("nonce", claims.text("nonce") == self.nonce),
            ("sub", (1..=MAX_SUBJECT_BYTES).contains(&claims.subject().len())),
        ];
        let wrong = checks.into_iter().find(|(_, is_right)| !is_right);
        wrong.map_or(Ok(claims), |(name, _)| Err(TokenError::Claim(name.to_owned())))
    }
}

/// Builds a key from its components. The library's JWK parser is not used, because it rejects the
/// base64 padding that some providers add.
fn public_key(key: &Value) -> Option<DecodingKey> {
    let part = |name: &str| Some(key[name].as_str()?.trim_end_matches('='));
    match key["kty"].as_str()? {
        "RSA" => DecodingKey::from_rsa_components(part("n")?, part("e")?).ok(),
        "EC" => DecodingKey::from_ec_components(part("x")?, part("y")?).ok(),
        "OKP" => DecodingKey::from_ed_components(part("x")?).ok(),
        _ => None,
    }
}

#[cfg(test)]
mod tests;
