//! Implements single sign-on with OpenID Connect: the authorization code flow, with discovery and
//! PKCE.
//!
//! [`Provider::begin`] returns the URL to send the browser to, and [`Provider::finish`] identifies
//! the person when the browser returns. In between, a cookie holds the [`PendingSignIn`]. `client`
//! makes the requests, `discovery` finds the endpoints, `token` verifies the ID token, and `claims`
//! extracts the name and the groups.
//!
//! The provider is not contacted until somebody signs in, so an outage of the provider delays
//! nothing else.

mod claims;
mod client;
mod discovery;
mod failure;
mod pending;
mod settings;
mod signatures;
mod token;

use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use resources_service::{Failure, Hidden};
use serde::Deserialize;
use url::Url;

use self::claims::Claims;
use self::client::{Client, Endpoint};
use self::discovery::Discovery;
use self::failure::FailureLog;
pub use self::failure::SsoError;
pub use self::pending::PendingSignIn;
pub use self::settings::{OidcArgs, OidcSettings};
use self::token::{Expected, Keys, TokenError};
use crate::defaults::{PROVIDER_CACHE, PROVIDER_FAILURE_CACHE};
use crate::{Role, SsoIdentity};

/// The path to which the provider sends the browser back.
pub const CALLBACK_PATH: &str = "/api/v1/session/sso/callback";

/// The client for this server's OpenID Connect provider.
#[derive(Debug)]
pub struct Provider {
    pub settings: OidcSettings,
    pub failures: FailureLog,
    secret: Option<Hidden>,
    client: Client,
    discovery: Cache<Discovery>,
    failed_discovery: Cache<SsoError>,
    keys: Cache<Keys>,
}

/// A person whom the provider has signed in.
#[derive(Debug)]
pub struct SsoUser {
    pub identity: SsoIdentity,
    /// The person's groups, or why the groups claim cannot be used and how to fix that.
    pub groups: Result<Vec<String>, &'static str>,
    /// The highest role of these groups; `None` when none has a role.
    pub role: Option<Role>,
}

// No `Debug`, because the tokens must not be logged.
#[derive(Deserialize)]
struct Tokens {
    id_token: String,
    access_token: String,
}

impl Provider {
    /// Reads the client secret and the CA file. Does not call the provider.
    pub fn new(settings: &OidcSettings) -> Result<Self, Failure> {
        let provider = Self {
            secret: settings.client_secret()?,
            client: Client::new(settings.args.oidc_ca_file.as_deref())?,
            settings: settings.clone(),
            failures: FailureLog::default(),
            discovery: Cache::new(PROVIDER_CACHE),
            failed_discovery: Cache::new(PROVIDER_FAILURE_CACHE),
            keys: Cache::new(PROVIDER_CACHE),
        };
        tracing::info!(
            "people can sign in at {}; the redirect URI to register there is {}",
            settings.issuer,
            provider.redirect_uri()
        );
        Ok(provider)
    }

    /// Builds the redirect URI from the settings. It is not derived from the request, whose `Host`
    /// header can name any host.
    fn redirect_uri(&self) -> String {
        format!("{}{}", self.settings.page_url, &CALLBACK_PATH[1..])
    }

    /// Returns the URL at the provider where the browser signs in.
    pub async fn begin(&self, pending: &PendingSignIn) -> Result<Url, SsoError> {
        let discovery = self.discovery().await?;
        let mut address = discovery.authorization.clone();
        address.query_pairs_mut().extend_pairs([
            ("response_type", "code"),
            ("client_id", self.settings.client_id.as_str()),
            ("redirect_uri", self.redirect_uri().as_str()),
            ("scope", discovery.scope(&self.settings.args.oidc_scopes).as_str()),
            ("state", pending.state().as_str()),
            ("nonce", pending.nonce().as_str()),
            ("code_challenge", pending.challenge().as_str()),
            ("code_challenge_method", "S256"),
        ]);
        Ok(address)
    }

    /// Identifies the person who signed in. The browser returned with `code`, and perhaps with the
    /// `issuer` of that code. A single sign-on (SSO) user gets the highest role of their groups.
    pub async fn finish(
        &self,
        pending: &PendingSignIn,
        code: &str,
        issuer: Option<&str>,
    ) -> Result<SsoUser, SsoError> {
        let discovery = self.discovery().await?;
        if issuer.is_some_and(|issuer| issuer != discovery.issuer) {
            return Err(SsoError::Invalid("the code is from another issuer".to_owned()));
        }
        let tokens = self.redeem(&discovery, pending, code).await?;
        let mut claims = self.verify(&discovery, pending, &tokens.id_token).await?;
        let claim = &self.settings.args.oidc_groups_claim;
        // Also request the claims at the `userinfo` endpoint, because many providers leave the
        // groups and the email address out of the ID token.
        if let Some(userinfo) = &discovery.userinfo {
            let request = self.client.get(userinfo).bearer_auth(&tokens.access_token);
            match self.client.json(Endpoint::Userinfo, request).await {
                Ok(more) => claims.add_userinfo(more)?,
                // AD FS rejects its own access token at this endpoint, so use the groups in the ID
                // token.
                Err(SsoError::Refused(_)) if claims.groups(claim).is_some() => {}
                Err(error) => return Err(error),
            }
        }
        let groups = claims.groups(claim).ok_or_else(|| claims.why_no_groups(claim));
        let known = groups.as_deref().unwrap_or_default();
        let roles = self.settings.roles.iter().filter(|(group, _)| known.contains(group));
        let role = roles.map(|(_, role)| *role).max();
        let identity = SsoIdentity {
            issuer: discovery.issuer.clone(),
            subject: claims.subject().to_owned(),
            name: claims.name().to_owned(),
        };
        Ok(SsoUser { identity, groups, role })
    }

    async fn discovery(&self) -> Result<Arc<Discovery>, SsoError> {
        if let Some(discovery) = self.discovery.fresh() {
            return Ok(discovery);
        }
        if let Some(error) = self.failed_discovery.fresh() {
            return Err(SsoError::clone(&error));
        }
        let issuer = &self.settings.issuer;
        let request = self.client.get(&discovery::address(issuer));
        let document = self.client.json(Endpoint::Discovery, request).await;
        document
            .and_then(|document| Discovery::check(document, issuer).map_err(SsoError::Invalid))
            .map(|discovery| self.discovery.store(discovery))
            .inspect_err(|error| drop(self.failed_discovery.store(error.clone())))
    }

    /// Exchanges the code for tokens.
    async fn redeem(
        &self,
        discovery: &Discovery,
        pending: &PendingSignIn,
        code: &str,
    ) -> Result<Tokens, SsoError> {
        let (redirect_uri, verifier) = (self.redirect_uri(), pending.verifier());
        let mut form = vec![
            ("grant_type", "authorization_code"),
            ("code", code),
            ("redirect_uri", redirect_uri.as_str()),
            ("code_verifier", verifier.as_str()),
        ];
        let id = self.settings.client_id.as_str();
        let secret = self.secret.as_ref().map(Hidden::reveal);
        let credentials = secret.filter(|_| discovery.takes_basic_auth).map(|secret| (id, secret));
        if credentials.is_none() {
            form.push(("client_id", id));
            form.extend(secret.map(|secret| ("client_secret", secret)));
        }
        self.client
            .json(Endpoint::Token, self.client.post(&discovery.token, &form, credentials))
            .await
    }

    async fn verify(
        &self,
        discovery: &Discovery,
        pending: &PendingSignIn,
        id_token: &str,
    ) -> Result<Claims, SsoError> {
        let nonce = pending.nonce();
        let expected = Expected {
            issuer: &discovery.issuer,
            client_id: &self.settings.client_id,
            nonce: &nonce,
        };
        let verified = match self.keys.fresh().map(|keys| keys.verify(id_token, &expected)) {
            // No keys are cached, or none of them fits, as after the provider has rotated its keys.
            // Fetch them. A stranger cannot cause such requests with forged tokens, because this
            // token came directly from the provider.
            None | Some(Err(TokenError::Signature)) => {
                let keys =
                    self.client.json(Endpoint::Keys, self.client.get(&discovery.keys)).await?;
                self.keys.store(keys).verify(id_token, &expected)
            }
            Some(verified) => verified,
        };
        verified.map_err(|error| SsoError::Invalid(format!("the ID token {error}")))
    }
}

/// Caches one response of the provider for `lifetime`.
#[derive(Debug)]
struct Cache<T> {
    lifetime: Duration,
    entry: Mutex<Option<(Instant, Arc<T>)>>,
}

impl<T> Cache<T> {
    const fn new(lifetime: Duration) -> Self {
        Self { lifetime, entry: Mutex::new(None) }
    }

    fn fresh(&self) -> Option<Arc<T>> {
        let entry = self.entry.lock().unwrap_or_else(PoisonError::into_inner);
        let (since, value) = entry.as_ref()?;
        (since.elapsed() < self.lifetime).then(|| Arc::clone(value))
    }

    fn store(&self, value: T) -> Arc<T> {
        let value = Arc::new(value);
        let mut entry = self.entry.lock().unwrap_or_else(PoisonError::into_inner);
        *entry = Some((Instant::now(), Arc::clone(&value)));
        value
    }
}

/// The entry point for fuzzing. Parses `text` as everything that a provider or a browser sends, and
/// returns whether it is an ID token that the key set `keys` accepts.
pub fn read_any(keys: &str, text: &str) -> bool {
    let issuer = "https://id.example.com";
    if let (Ok(document), Ok(issuer)) = (serde_json::from_str(text), Url::parse(issuer)) {
        drop(Discovery::check(document, &issuer));
    }
    drop(serde_json::from_str::<Claims>(text).map(|claims| claims.groups("a.b")));
    drop(PendingSignIn::from_cookie(text));
    let expected = Expected { issuer, client_id: "resources", nonce: "nonce" };
    serde_json::from_str::<Keys>(keys).is_ok_and(|keys| keys.verify(text, &expected).is_ok())
}
