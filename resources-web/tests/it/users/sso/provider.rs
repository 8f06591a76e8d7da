//! A fixture: an OpenID Connect provider on loopback, whose responses a test can corrupt.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard};

use axum::extract::State;
use axum::http::{HeaderMap, StatusCode, Uri};
use axum::{Json, Router};
use base64::Engine as _;
use base64::engine::general_purpose::{STANDARD, URL_SAFE_NO_PAD};
use resources_core::service::now_ms;
use ring::digest::{SHA256, digest};
use ring::rand::SystemRandom;
use ring::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair, KeyPair as _};
use serde_json::{Value, json};
use tokio::net::TcpListener;
use url::form_urlencoded;

/// The client secret. It has characters that must be URL-encoded.
pub(super) const SECRET: &str = "a+b:c";

pub(super) struct Provider(Arc<Mutex<Responses>>);

pub(super) struct Responses {
    pub(super) issuer: String,
    /// The parameters with which the last browser came.
    pub(super) asked: HashMap<String, String>,
    /// Replace the claims of the ID token.
    pub(super) claims: Value,
    pub(super) userinfo: Value,
    /// How the client must send its secret.
    pub(super) auth_method: &'static str,
    pub(super) is_down: bool,
    /// How often the keys were requested.
    pub(super) key_requests: u32,
    key: EcdsaKeyPair,
}

impl Provider {
    pub(super) async fn start() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let responses = Arc::new(Mutex::new(Responses {
            issuer: format!("http://{}", listener.local_addr().unwrap()),
            asked: HashMap::new(),
            claims: json!({}),
            userinfo: json!({"sub": "7", "preferred_username": "ada", "groups": ["staff"]}),
            auth_method: "client_secret_basic",
            is_down: false,
            key_requests: 0,
            key: new_key(),
        }));
        let router = Router::new().fallback(respond).with_state(Arc::clone(&responses));
        tokio::spawn(async move { axum::serve(listener, router).await.unwrap() });
        Self(responses)
    }

    pub(super) fn responses(&self) -> MutexGuard<'_, Responses> {
        self.0.lock().unwrap()
    }

    pub(super) fn change_key(&self) {
        self.responses().key = new_key();
    }
}

fn new_key() -> EcdsaKeyPair {
    let (algorithm, random) = (&ECDSA_P256_SHA256_FIXED_SIGNING, SystemRandom::new());
    let document = EcdsaKeyPair::generate_pkcs8(algorithm, &random).unwrap();
    EcdsaKeyPair::from_pkcs8(algorithm, document.as_ref(), &random).unwrap()
}

fn encode(bytes: impl AsRef<[u8]>) -> String {
    URL_SAFE_NO_PAD.encode(bytes)
}

async fn respond(
    State(responses): State<Arc<Mutex<Responses>>>,
    uri: Uri,
    headers: HeaderMap,
    body: String,
) -> (StatusCode, Json<Value>) {
    let mut responses = responses.lock().unwrap();
    if responses.is_down {
        return (StatusCode::BAD_GATEWAY, Json(Value::Null));
    }
    let authorization = headers.get("authorization").map_or("", |value| value.to_str().unwrap());
    match responses.respond(uri.path(), authorization, &body) {
        Ok(value) => (StatusCode::OK, Json(value)),
        Err(error) => (StatusCode::BAD_REQUEST, Json(json!({"error": error}))),
    }
}

impl Responses {
    fn respond(
        &mut self,
        path: &str,
        authorization: &str,
        body: &str,
    ) -> Result<Value, &'static str> {
        let endpoint = |name: &str| format!("{}/{name}", self.issuer);
        match path {
            "/.well-known/openid-configuration" => Ok(json!({
                "issuer": self.issuer, "authorization_endpoint": endpoint("auth"),
                "token_endpoint": endpoint("token"), "jwks_uri": endpoint("keys"),
                "userinfo_endpoint": endpoint("me"),
                "token_endpoint_auth_methods_supported": [self.auth_method],
            })),
            "/keys" => {
                self.key_requests += 1;
                let (x, y) = self.key.public_key().as_ref()[1..].split_at(32);
                Ok(
                    json!({"keys": [{"kty": "EC", "kid": self.kid(), "x": encode(x), "y": encode(y)}]}),
                )
            }
            "/token" => self.tokens(authorization, body),
            "/me" if authorization == "Bearer access" => Ok(self.userinfo.clone()),
            _ => Err("invalid_request"),
        }
    }

    fn kid(&self) -> String {
        encode(&self.key.public_key().as_ref()[..9])
    }

    fn tokens(&self, authorization: &str, body: &str) -> Result<Value, &'static str> {
        let form: HashMap<_, _> = form_urlencoded::parse(body.as_bytes()).into_owned().collect();
        let is_client = match self.auth_method {
            "client_secret_post" => form.get("client_secret").is_some_and(|sent| sent == SECRET),
            _ => authorization == format!("Basic {}", STANDARD.encode("page:a%2Bb%3Ac")),
        };
        if !is_client {
            return Err("invalid_client");
        }
        let challenge = encode(digest(&SHA256, form["code_verifier"].as_bytes()));
        if challenge != self.asked["code_challenge"]
            || form["redirect_uri"] != self.asked["redirect_uri"]
        {
            return Err("invalid_grant");
        }
        let mut claims = json!({
            "iss": self.issuer, "aud": "page", "sub": "7", "nonce": self.asked["nonce"],
            "iat": now_ms() / 1_000, "exp": now_ms() / 1_000 + 60,
        });
        claims.as_object_mut().unwrap().extend(self.claims.as_object().unwrap().clone());
        let header = json!({"alg": "ES256", "kid": self.kid()});
        let signed = format!("{}.{}", encode(header.to_string()), encode(claims.to_string()));
        let signature = self.key.sign(&SystemRandom::new(), signed.as_bytes()).unwrap();
        Ok(json!({"id_token": format!("{signed}.{}", encode(signature)), "access_token": "access"}))
    }
}
