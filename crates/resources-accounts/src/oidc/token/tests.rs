use std::sync::LazyLock;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use jsonwebtoken::get_current_timestamp as now_s;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use ring::hmac;
use ring::rand::SystemRandom;
use ring::signature::{
    ECDSA_P256_SHA256_FIXED_SIGNING, ECDSA_P384_SHA384_FIXED_SIGNING, EcdsaKeyPair, Ed25519KeyPair,
    KeyPair as _,
};
use serde_json::json;

use super::*;

const EXPECTED: Expected<'static> =
    Expected { issuer: "https://id.example.com", client_id: "page", nonce: "n" };

static PAIR: LazyLock<EcdsaKeyPair> = LazyLock::new(|| {
    let (algorithm, random) = (&ECDSA_P256_SHA256_FIXED_SIGNING, SystemRandom::new());
    let document = EcdsaKeyPair::generate_pkcs8(algorithm, &random).unwrap();
    EcdsaKeyPair::from_pkcs8(algorithm, document.as_ref(), &random).unwrap()
});

fn encode(bytes: impl AsRef<[u8]>) -> String {
    URL_SAFE_NO_PAD.encode(bytes)
}

fn keys() -> Keys {
    let point = PAIR.public_key().as_ref();
    let key =
        json!({"kty": "EC", "kid": "1", "x": encode(&point[1..33]), "y": encode(&point[33..])});
    Keys { keys: vec![json!("no key"), json!({"kty": "OKP", "kid": "1"}), key] }
}

fn claims() -> Value {
    json!({"iss": EXPECTED.issuer, "aud": "page", "nonce": "n", "sub": "7", "iat": 1, "exp": now_s() + 300})
}

fn unsigned(header: &Value, claims: &Value) -> String {
    format!("{}.{}", encode(header.to_string()), encode(claims.to_string()))
}

fn signed(header: &Value, claims: &Value) -> String {
    let text = unsigned(header, claims);
    format!("{text}.{}", encode(PAIR.sign(&SystemRandom::new(), text.as_bytes()).unwrap()))
}

fn problem(token: &str) -> Option<TokenError> {
    keys().verify(token, &EXPECTED).err()
}

#[test]
fn each_claim_is_checked() {
    let wrong = |name: &str| Some(TokenError::Claim(name.to_owned()));
    for (name, value, expected) in [
        ("aud", json!(["other", "page"]), wrong("azp")),
        ("aud", json!(["page"]), None),
        ("iat", Value::Null, wrong("iat")),
        ("aud", json!(["other"]), wrong("aud")),
        ("aud", Value::Null, wrong("aud")),
        ("azp", json!("page"), None),
        ("azp", json!("other"), wrong("azp")),
        ("iss", json!("https://id.example.com/"), wrong("iss")),
        ("nonce", json!("m"), wrong("nonce")),
        ("nonce", Value::Null, wrong("nonce")),
        ("sub", json!(""), wrong("sub")),
        ("exp", json!(now_s() - 5), None),
        ("exp", json!(now_s() - 61), Some(TokenError::Time)),
        ("exp", Value::Null, wrong("exp")),
        ("nbf", json!(now_s() + 60), None),
        ("nbf", json!(now_s() + 120), Some(TokenError::Time)),
    ] {
        let mut claims = claims();
        claims[name] = value;
        assert_eq!(problem(&signed(&json!({"alg": "ES256"}), &claims)), expected, "{claims}");
    }
}

#[test]
fn tokens_without_a_signature_or_with_a_shared_secret_are_rejected() {
    let none = unsigned(&json!({"alg": "none"}), &claims());
    assert!(matches!(problem(&format!("{none}.")), Some(TokenError::Malformed)));
    let shared = unsigned(&json!({"alg": "HS256", "kid": "1"}), &claims());
    let key = hmac::Key::new(hmac::HMAC_SHA256, PAIR.public_key().as_ref());
    let token = format!("{shared}.{}", encode(hmac::sign(&key, shared.as_bytes())));
    assert!(matches!(problem(&token), Some(TokenError::Algorithm(_))));
}

#[test]
fn the_header_must_fit_the_key() {
    for (header, expected) in [
        (json!({"alg": "ES256", "kid": "1"}), None),
        (json!({"alg": "ES256", "kid": "2"}), Some(TokenError::Signature)),
        (json!({"alg": "RS256", "kid": "1"}), Some(TokenError::Signature)),
        (json!({"alg": "ES256", "crit": ["b64"]}), Some(TokenError::Malformed)),
    ] {
        assert_eq!(problem(&signed(&header, &claims())), expected, "{header}");
    }
}

#[test]
fn es384_and_eddsa_are_verified() {
    let (curve, random) = (&ECDSA_P384_SHA384_FIXED_SIGNING, SystemRandom::new());
    let document = EcdsaKeyPair::generate_pkcs8(curve, &random).unwrap();
    let p384 = EcdsaKeyPair::from_pkcs8(curve, document.as_ref(), &random).unwrap();
    let edwards = Ed25519KeyPair::from_seed_unchecked(&[7; 32]).unwrap();
    let (x, y) = p384.public_key().as_ref()[1..].split_at(48);
    let own = Keys {
        keys: vec![
            json!({"kty": "EC", "x": encode(x), "y": encode(y)}),
            json!({"kty": "OKP", "x": encode(edwards.public_key())}),
        ],
    };
    let [one, other] = ["ES384", "EdDSA"].map(|alg| unsigned(&json!({"alg": alg}), &claims()));
    for (text, signature) in [
        (&one, p384.sign(&random, one.as_bytes()).unwrap()),
        (&other, edwards.sign(other.as_bytes())),
    ] {
        let token = format!("{text}.{}", encode(signature));
        assert_eq!(own.verify(&token, &EXPECTED).unwrap().subject(), "7");
        assert_eq!(problem(&token), Some(TokenError::Signature));
    }
}

/// `ring` cannot generate RSA keys, so the tokens in `rsa.json` were signed with OpenSSL.
#[test]
fn each_rsa_scheme_is_verified() {
    let signed: Value = serde_json::from_str(include_str!("rsa.json")).unwrap();
    let own = Keys::deserialize(&signed).unwrap();
    for algorithm in ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512"] {
        let verified = own.verify(signed[algorithm].as_str().unwrap(), &EXPECTED);
        assert_eq!(verified.expect(algorithm).subject(), "7");
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 64, rng_seed: RngSeed::Fixed(30), ..ProptestConfig::default() })]

    #[test]
    fn a_changed_token_is_rejected(at in any::<prop::sample::Index>(), text in "\\PC{0,3}") {
        let token = signed(&json!({"alg": "ES256"}), &claims());
        let at = at.index(token.len());
        let changed = format!("{}{text}{}", &token[..at], &token[at + 1..]);
        prop_assert_eq!(problem(&changed).is_none(), changed.trim_end_matches('=') == token);
    }
}
