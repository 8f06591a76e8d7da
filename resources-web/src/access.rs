//! Authenticates the visitor of each request. `server/middleware` calls [`Access`] for every
//! request and WebSocket, and then compares the visitor's role with the route's.
//!
//! - `connection` finds the client's address and whether the transport is private; `forwarded`
//!   reads the headers of reverse proxies for it.
//! - `rules` looks up the role that a route requires.
//! - `users_file` keeps the database of accounts open.
//! - `gate` decides whom a server without users serves, `owner` recognises the person who runs the
//!   server, and `first_admin` has the one-time code for adding the first admin.
//! - `attempts` rate-limits password guesses, and `hashing` limits concurrent password hashes.

mod attempts;
mod connection;
mod first_admin;
pub(crate) mod forwarded;
mod gate;
mod hashing;
mod owner;
mod rules;
mod users_file;

use std::net::IpAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use axum::http::header::{AUTHORIZATION, COOKIE, HOST};
use axum::http::uri::Authority;
use axum::http::{HeaderMap, HeaderName, HeaderValue, StatusCode};
use resources_accounts::{Digest, Principal, Role, Secret, Users, digest};
use resources_core::service::now_ms;
use tokio::time::sleep;

use crate::error::{ApiError, ApiErrorCode, ApiResult};
use crate::security::single_header;
use attempts::{Attempts, Counted};
pub(crate) use connection::{ConnectionInfo, Peer, Transport, client_network};
use first_admin::FirstAdminCode;
pub use first_admin::first_admin_code_in_log;
pub(crate) use gate::{Admission, LoginGate};
pub(crate) use hashing::run_hashing;
pub(crate) use owner::is_from_owner;
pub(crate) use rules::{AccessRules, Requirement, is_read};
pub(crate) use users_file::UsersFile;

/// The longest single sleep. A later expiry is awaited in several steps.
const MAX_SLEEP: Duration = Duration::from_secs(24 * 3_600);

/// How long open WebSockets stay connected while the users file cannot be read, as happens when
/// another process writes to it.
const UNREADABLE_TIMEOUT: Duration = Duration::from_secs(30);

/// How soon an unreadable users file is tried again.
const READ_AGAIN_AFTER: Duration = Duration::from_secs(1);

/// The authenticated sender of a request.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Visitor {
    /// `None` when the server has no users and no proxy names the visitor.
    pub(crate) name: Option<Box<str>>,
    pub(crate) role: Role,
    /// When the session or the token expires.
    pub(crate) ends_ms: Option<u64>,
    /// Whether the server has no users, and serves this visitor without a sign-in.
    pub(crate) is_open: bool,
    /// Whether the visitor used an access link, which others may share.
    pub(crate) is_link: bool,
    pub(crate) credential: Credential,
}

/// Marks a request on the Unix socket, which only root and the server's own user can send.
#[derive(Debug, Clone, Copy)]
pub(crate) struct LocalSocketOwner;

/// What a request presents to prove who sends it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Credential {
    None,
    /// The user name that a reverse proxy sends in `--user-header`.
    Proxy(Box<str>),
    Session(Digest),
    Token(Digest),
}

/// Why a request could not be authenticated.
#[derive(Debug)]
pub(crate) enum AuthError {
    /// The visitor has to sign in, or to sign in again.
    SignIn,
    /// The request, which came from this address, used plain HTTP, so others could read a password
    /// or a session.
    NeedsHttps(IpAddr),
    /// The server should have users but has none, so it serves nobody.
    NoUsers,
    /// The server has no users yet, and does not serve this visitor without one.
    NotOwner,
    /// The users file cannot be read.
    Unknown(ApiError),
}

/// Authenticates visitors against the users file, and rate-limits sign-in attempts.
#[derive(Debug)]
pub(crate) struct Access {
    /// `None` for a server without a users file.
    pub(crate) users: Option<Arc<UsersFile>>,
    gate: Arc<LoginGate>,
    /// Who was admitted when the server started. A server without a users file keeps admitting the
    /// same visitors for as long as it runs.
    pub(crate) audience_at_start: Admission,
    attempts: Mutex<Attempts>,
}

impl Credential {
    /// Extracts the credential of a request. A reverse proxy's header takes precedence, then a
    /// token, then the session cookie. A token that cannot be ours comes last, as a login proxy may
    /// add its own to each request of a browser.
    pub(crate) fn of(headers: &HeaderMap, user_header: Option<&HeaderName>) -> Self {
        if let Some(name) = user_header.and_then(|header| proxy_user(headers, header)) {
            return Self::Proxy(name.into());
        }
        match (bearer_token(headers), session_cookie(headers)) {
            (Some(token), None) => Self::Token(digest(token)),
            (Some(token), _) if Secret::has_form(token) => Self::Token(digest(token)),
            (_, Some(secret)) => Self::Session(digest(secret)),
            (None, None) => Self::None,
        }
    }
}

/// Returns the user name that an authenticating reverse proxy sends in `--user-header`.
fn proxy_user<'a>(headers: &'a HeaderMap, header: &HeaderName) -> Option<&'a str> {
    let value = single_header(headers, header)?;
    let name = std::str::from_utf8(value.as_bytes()).ok()?.trim();
    (!name.is_empty()).then_some(name)
}

/// The bearer token of a request. Of several, one that could be ours is preferred.
pub(crate) fn bearer_token(headers: &HeaderMap) -> Option<&str> {
    let all = list(headers, &AUTHORIZATION, b',').filter_map(|it| it.trim().split_once(' '));
    let tokens = all.filter(|(scheme, _)| scheme.eq_ignore_ascii_case("bearer"));
    tokens.map(|(_, token)| token.trim()).min_by_key(|token| !Secret::has_form(token))
}

/// The elements of all lines of a header. Each is decoded alone, as others may come from other
/// applications, in any encoding.
fn list<'a>(
    headers: &'a HeaderMap,
    name: &HeaderName,
    separator: u8,
) -> impl Iterator<Item = &'a str> + use<'a> {
    let lines = headers.get_all(name).into_iter().map(HeaderValue::as_bytes);
    let elements = lines.flat_map(move |line| line.split(move |byte| *byte == separator));
    elements.filter_map(|it| str::from_utf8(it).ok())
}

/// The name of the session cookie. It includes the server's port, because browsers send cookies to
/// all ports of a host.
pub(crate) fn cookie_name(headers: &HeaderMap) -> String {
    let host =
        single_header(headers, &HOST).and_then(|host| Authority::try_from(host.as_bytes()).ok());
    match host.and_then(|host| host.port_u16()) {
        Some(port) => format!("resources_session_{port}"),
        None => "resources_session".to_owned(),
    }
}

fn session_cookie(headers: &HeaderMap) -> Option<&str> {
    cookie_value(headers, &cookie_name(headers))
}

/// Returns the value of the cookie named `wanted`.
pub(crate) fn cookie_value<'a>(headers: &'a HeaderMap, wanted: &str) -> Option<&'a str> {
    let mut pairs = list(headers, &COOKIE, b';').filter_map(|one| one.split_once('='));
    pairs.find_map(|(name, value)| (name.trim() == wanted).then(|| value.trim()))
}

impl Visitor {
    /// Whether the visitor may read why a notification or a settings file failed. Others are told
    /// only that it failed, because the cause may quote private addresses and the responses of
    /// other servers.
    pub(crate) fn sees_causes(&self) -> bool {
        let is_viewer_of_proxy = self.name.is_some() && self.role == Role::Viewer;
        (self.is_open && !is_viewer_of_proxy) || self.role >= Role::Admin
    }

    /// A visitor of a server without users.
    fn without_login(credential: Credential, role: Role) -> Self {
        let name = match &credential {
            Credential::Proxy(name) => Some(name.clone()),
            _ => None,
        };
        Self { name, role, ends_ms: None, is_open: true, is_link: false, credential }
    }

    /// The visitor of a request that is marked as [`LocalSocketOwner`]. It is a viewer, because
    /// `resources doctor` only reads.
    pub(crate) fn owner() -> Self {
        let name = Some("root".into());
        Self { name, is_open: false, ..Self::without_login(Credential::None, Role::Viewer) }
    }

    /// The 403 for a request that needs `role`, which this visitor does not have.
    pub(crate) fn missing_role(&self, role: Role) -> ApiError {
        if self.is_open {
            let message = "this server has no user yet, and this needs one; add the first admin in \
                           Settings > Users, or with `resources user add NAME --role admin`";
            let error = ApiError::new(StatusCode::FORBIDDEN, message);
            return error.with_code(ApiErrorCode::NeedsFirstAdmin);
        }
        let name = self.name.as_deref().unwrap_or_default();
        let message =
            format!("{name} is {}; this needs the role {}", self.role.name(), role.name());
        ApiError::new(StatusCode::FORBIDDEN, message)
    }

    /// The visitor of a server that has no users, and need not have any.
    fn guest(
        gate: &LoginGate,
        credential: Credential,
        connection: ConnectionInfo,
    ) -> Result<Self, AuthError> {
        let role = gate.guest_role(&credential, connection).ok_or(AuthError::NotOwner)?;
        Ok(Self::without_login(credential, role))
    }

    /// Looks up who presents `credential`.
    fn find(
        users: &mut Users,
        gate: &LoginGate,
        credential: Credential,
        connection: ConnectionInfo,
        now_ms: u64,
    ) -> rusqlite::Result<Result<Self, AuthError>> {
        match gate.admission(users.has_user()?) {
            Admission::Users => {}
            Admission::Guests => return Ok(Self::guest(gate, credential, connection)),
            Admission::Nobody => return Ok(Err(AuthError::NoUsers)),
        }
        let principal = match &credential {
            // Only a trusted proxy may name a user. Otherwise anybody could claim to be an admin.
            Credential::Proxy(name) if connection.is_trusted => {
                let role = users.role_by_proxy(name)?;
                Some(Principal { name: name.clone(), role, ends_ms: None, is_link: false })
            }
            // A token is accepted over plain HTTP too. Its owner decides where to send it, such as
            // within a private network.
            Credential::Token(secret) => users.token(secret, now_ms)?,
            _ if connection.transport == Transport::Plain => {
                return Ok(Err(AuthError::NeedsHttps(connection.peer)));
            }
            Credential::Session(id) => users.sessions().find(id, now_ms)?,
            Credential::None | Credential::Proxy(_) => None,
        };
        Ok(match principal {
            Some(Principal { name, role, ends_ms, is_link }) => {
                Ok(Self { name: Some(name), role, ends_ms, is_open: false, is_link, credential })
            }
            None => Err(AuthError::SignIn),
        })
    }
}

impl Access {
    pub(crate) async fn new(users: Option<UsersFile>, gate: LoginGate) -> Self {
        let (users, gate) = (users.map(Arc::new), Arc::new(gate));
        let has_user = match &users {
            // If the file cannot be read, assume that it has users: every request then fails until
            // it can be read.
            Some(users) => {
                let gate = Arc::clone(&gate);
                let read = users.with(move |users| {
                    gate.warn_if_no_local_admin(users)?;
                    users.has_user()
                });
                read.await.unwrap_or(true)
            }
            None => false,
        };
        let audience_at_start = gate.admission(has_user);
        Self { users, gate, audience_at_start, attempts: Mutex::default() }
    }

    /// Authenticates a request by its headers. `user_header` is the header in which a reverse proxy
    /// names the user.
    pub(crate) async fn authenticate(
        &self,
        headers: &HeaderMap,
        user_header: Option<&HeaderName>,
        connection: ConnectionInfo,
    ) -> Result<Visitor, AuthError> {
        let found = self.visitor(Credential::of(headers, user_header), connection).await;
        match found {
            // Once there are users, the header of an untrusted proxy is ignored, so try the token
            // or the cookie instead.
            Err(AuthError::SignIn | AuthError::NeedsHttps(_))
                if user_header.is_some() && !connection.is_trusted =>
            {
                self.visitor(Credential::of(headers, None), connection).await
            }
            found => found,
        }
    }

    /// Authenticates one credential.
    pub(crate) async fn visitor(
        &self,
        credential: Credential,
        connection: ConnectionInfo,
    ) -> Result<Visitor, AuthError> {
        let Some(users) = &self.users else {
            return match self.audience_at_start {
                Admission::Guests => Visitor::guest(&self.gate, credential, connection),
                Admission::Users | Admission::Nobody => Err(AuthError::NoUsers),
            };
        };
        let gate = Arc::clone(&self.gate);
        let found =
            users.with(move |users| Visitor::find(users, &gate, credential, connection, now_ms()));
        found.await.unwrap_or_else(|error| Err(AuthError::Unknown(error)))
    }

    /// Waits until `visitor` is signed out or gets another role. An open WebSocket is closed then.
    pub(crate) async fn wait_for_change(&self, visitor: &Visitor, connection: ConnectionInfo) {
        let Some(users) = &self.users else { return std::future::pending().await };
        let mut changes = users.changes();
        // When the current series of attempts to read the users file began.
        let mut known = Instant::now();
        loop {
            match self.visitor(visitor.credential.clone(), connection).await {
                Ok(now) if now == *visitor => {}
                Err(AuthError::Unknown(_)) if known.elapsed() < UNREADABLE_TIMEOUT => {
                    sleep(READ_AGAIN_AFTER).await;
                    continue;
                }
                _ => return,
            }
            let left_ms = visitor.ends_ms.map(|ends_ms| ends_ms.saturating_sub(now_ms()));
            let left = left_ms.map_or(MAX_SLEEP, Duration::from_millis).min(MAX_SLEEP);
            tokio::select! {
                changed = changes.changed() => if changed.is_err() { return },
                () = sleep(left) => {}
            }
            known = Instant::now();
        }
    }

    /// The code that adds the first admin; `None` if no admin can be added with a code now.
    pub(crate) async fn first_admin_code(&self) -> ApiResult<Option<FirstAdminCode>> {
        let Some(users) = &self.users else { return Ok(None) };
        let gate = Arc::clone(&self.gate);
        users.with(move |users| Ok(gate.first_admin_code(users.has_user()?))).await
    }

    /// Counts an attempt to sign in as `name`. The error says how long to wait before the next one.
    pub(crate) fn begin_attempt(
        &self,
        connection: ConnectionInfo,
        name: &str,
    ) -> Result<Counted, Duration> {
        self.attempts().begin(connection.peer, connection.client, name, Instant::now())
    }

    pub(crate) fn attempts(&self) -> MutexGuard<'_, Attempts> {
        self.attempts.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl From<AuthError> for ApiError {
    fn from(reason: AuthError) -> Self {
        match reason {
            AuthError::SignIn => Self::new(
                StatusCode::UNAUTHORIZED,
                "sign in to the dashboard first; a program sends a token that is valid, as \
                 `Authorization: Bearer TOKEN`",
            ),
            AuthError::NeedsHttps(peer) => Self::new(
                StatusCode::FORBIDDEN,
                format_args!(
                    "others could read a password or session over plain HTTP, which this request \
                     from {peer} used: use https, with --tls-certificate or behind a reverse proxy \
                     that is trusted (--trusted-proxy) and sends X-Forwarded-Proto; only a token may \
                     come without it"
                ),
            ),
            AuthError::NoUsers => Self::new(
                StatusCode::UNAUTHORIZED,
                "this server needs a login, but finds no user, so it serves nobody; its log says \
                 why and what to do",
            ),
            AuthError::NotOwner => Self::new(
                StatusCode::UNAUTHORIZED,
                "this server has no user yet, and does not serve this visitor without one; create \
                 the first admin in the dashboard, or open it to everybody with --login optional \
                 (RESOURCES_LOGIN)",
            ),
            AuthError::Unknown(error) => error,
        }
    }
}

#[cfg(test)]
mod tests;
