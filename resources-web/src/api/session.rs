//! Signs browsers in and out, and tells the dashboard who its visitor is (`/api/v1/session`).
//!
//! The length of a session is set in `defaults`. `access` authenticates the later requests, and
//! `access/attempts` rate-limits guesses. Single sign-on is in `api/sso`.

use std::sync::Arc;
use std::time::{Duration, Instant};

use axum::Json;
use axum::http::StatusCode;
use axum::http::header::{HOST, SET_COOKIE};
use axum::http::uri::Authority;
use axum::response::IntoResponse;
use resources_accounts::{
    HashedPassword, Principal, SecondFactorCode, Secret, SignInProof, digest, folded_name,
};
use resources_core::service::now_ms;
use serde::Deserialize;

use super::ca_certificate;
use super::request::{Body, PublicContext};
use crate::access::{
    AuthError, ConnectionInfo, Credential, Transport, UsersFile, bearer_token, cookie_name,
    run_hashing,
};
use crate::defaults::SESSION_LENGTH;
use crate::error::{ApiError, ApiResult};
#[cfg(test)]
use crate::operation::{Operation, Parameter};
use crate::protocol::{Lack, Login, LoginState, Remedy};
use crate::remedies::RejectedRequest;
use crate::security::single_header;
use crate::state::AppState;

const END_PARAMETERS: &[&str] = &["everywhere"];

/// Either a user's name and password, or the secret of an access link.
// No `Debug`, because the password must not be logged.
#[derive(Deserialize)]
#[serde(untagged, deny_unknown_fields)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(super) enum SignIn {
    Password {
        /// The name of the user.
        name: Box<str>,
        /// The password of that user.
        password: Box<str>,
        /// For a user with two-factor authentication: the code from the authenticator app, or a
        /// recovery code.
        code: Option<Box<str>>,
    },
    Link {
        /// The text after `#/link/` in the URL of the access link.
        link: Box<str>,
    },
}

/// Reports who the visitor is, or what they have to do to sign in.
pub(super) async fn show(cx: PublicContext) -> ApiResult<Json<Login>> {
    cx.require_no_query()?;
    let user_header = cx.state.settings.args.user_header.as_ref();
    let login = match cx.state.access.authenticate(&cx.headers, user_header, cx.connection).await {
        Ok(visitor) => {
            let can_sign_out =
                matches!(visitor.credential, Credential::Session(_)) && !visitor.is_open;
            Login {
                state: if visitor.is_open { LoginState::Off } else { LoginState::On },
                can_sign_out,
                can_sign_out_everywhere: can_sign_out && !visitor.is_link,
                name: visitor.name,
                role: Some(visitor.role),
                ends_ms: visitor.ends_ms,
                lacks: lacks(&cx.state),
                ..Login::without_visitor(LoginState::On)
            }
        }
        Err(AuthError::SignIn) => Login {
            sso_label: cx.state.settings.oidc.as_ref().map(|oidc| oidc.args.oidc_label.clone()),
            ..Login::without_visitor(LoginState::Needed)
        },
        Err(AuthError::NeedsHttps(_)) => Login::without_visitor(LoginState::NeedsHttps),
        Err(AuthError::NoUsers | AuthError::NotOwner) => {
            Login::without_visitor(LoginState::NoUsers)
        }
        Err(AuthError::Unknown(error)) => return Err(error),
    };
    let has_own_ca = (login.role.is_none() && ca_certificate::is_needed(&cx)).then_some(true);
    Ok(Json(Login { https_remedy: https_remedy(&cx), has_own_ca, ..login }))
}

/// Explains how to get HTTPS, if the request came over plain HTTP.
fn https_remedy(cx: &PublicContext) -> Option<Remedy> {
    let host = single_header(&cx.headers, &HOST);
    let host = host.and_then(|value| Authority::try_from(value.as_bytes()).ok());
    let request = RejectedRequest {
        hub_layout: cx.state.settings.hub_layout,
        host: host.as_ref().map_or("ADDRESS", Authority::host),
        connection: cx.connection,
    };
    (cx.connection.transport == Transport::Plain).then(|| request.plain_http())
}

/// Lists the features that this server runs without, so that the dashboard does not offer them.
fn lacks(state: &AppState) -> Vec<Lack> {
    let all = [
        (Lack::Broker, state.bus.inspectable().is_none()),
        (Lack::LastingSettings, state.settings.has_temporary_settings),
        (Lack::UsersFile, state.access.users.is_none()),
    ];
    all.into_iter().filter_map(|(lack, applies)| applies.then_some(lack)).collect()
}

/// Signs a browser in. The response sets the session cookie.
pub(super) async fn begin(cx: PublicContext, body: Body<SignIn>) -> ApiResult {
    let fields = "`name` and `password`, or `link`";
    let sign_in = body.parse_secret(fields)?;
    let users = users_of(&cx.state)?;
    let proof = match sign_in {
        SignIn::Password { name, password, code } => {
            let name = users.with(move |users| users.spelling_of(&name)).await?;
            let proof =
                check_password(&cx.state, users, cx.connection, name.clone(), password).await?;
            check_code(&cx.state, users, cx.connection, name, code.as_deref()).await?;
            proof
        }
        SignIn::Link { link } => SignInProof::Link(digest(&*link)),
    };
    let (cookie, principal) = start(&cx, proof, SESSION_LENGTH).await?;
    let login = Login {
        can_sign_out: true,
        can_sign_out_everywhere: !principal.is_link,
        name: Some(principal.name),
        role: Some(principal.role),
        ends_ms: principal.ends_ms,
        lacks: lacks(&cx.state),
        ..Login::without_visitor(LoginState::On)
    };
    Ok(([(SET_COOKIE, cookie)], Json(login)).into_response())
}

/// Starts a session that lasts for `length`, or until its access link expires. Returns its cookie.
pub(super) async fn start(
    cx: &PublicContext,
    proof: SignInProof,
    length: Duration,
) -> ApiResult<(String, Principal)> {
    // Such a token would take precedence over the new session in each later request.
    if let Some(token) = bearer_token(&cx.headers).filter(|it| Secret::has_form(it))
        && cx.state.access.visitor(Credential::Token(digest(token)), cx.connection).await.is_err()
    {
        return Err(ApiError::bad_request(
            "this request has an invalid token in the header Authorization; if a reverse proxy adds \
             it, let the proxy leave that header out",
        ));
    }
    let secret = Secret::random().map_err(no_random_bytes)?;
    let session = secret.digest();
    let before = Credential::of(&cx.headers, None);
    let principal = users_of(&cx.state)?.with(move |users| {
        let now_ms = now_ms();
        let ends_ms = now_ms + u64::try_from(length.as_millis()).unwrap_or(u64::MAX);
        let principal = users.sessions().start(&proof, &session, now_ms, ends_ms)?;
        // The new cookie overwrites the browser's previous cookie, so end the previous session.
        if principal.is_some()
            && let Credential::Session(before) = before
        {
            users.sessions().end(&before)?;
        }
        Ok(principal)
    });
    let principal =
        principal.await?.ok_or_else(|| unauthorized("this session has expired, or was revoked"))?;
    tracing::info!(client = %cx.connection.client, "{} signed in", principal.name);
    let length_ms = principal.ends_ms.unwrap_or_default().saturating_sub(now_ms());
    Ok((cookie(cx, secret.reveal(), length_ms / 1_000), principal))
}

/// The users file, or 503 on a server without one.
pub(super) fn users_of(state: &AppState) -> ApiResult<&Arc<UsersFile>> {
    let no_users = || ApiError::unavailable("this server has no users (--users)");
    state.access.users.as_ref().ok_or_else(no_users)
}

pub(super) fn no_random_bytes(error: std::io::Error) -> ApiError {
    tracing::error!(%error, "cannot make a secret");
    ApiError::internal()
}

/// Signs this browser out, or all browsers of the same user.
pub(super) async fn end(cx: PublicContext) -> ApiResult {
    let query = cx.query(END_PARAMETERS)?;
    let everywhere = match query.value("everywhere") {
        None | Some("false") => false,
        Some("true") => true,
        Some(other) => {
            let message = format!("everywhere must be true or false, not {other:?}");
            return Err(ApiError::bad_request(message));
        }
    };
    let visitor = cx.state.access.visitor(Credential::of(&cx.headers, None), cx.connection).await?;
    let (Some(users), Credential::Session(id), Some(name)) =
        (&cx.state.access.users, visitor.credential, visitor.name)
    else {
        return Err(ApiError::bad_request("only a browser that signed in can sign out"));
    };
    if everywhere && visitor.is_link {
        let message = "others may use the same link, so only this browser can sign out; leave out \
                       `everywhere`";
        return Err(ApiError::new(StatusCode::FORBIDDEN, message));
    }
    if everywhere {
        users.with(move |users| users.sessions().end_all(&name)).await?;
    } else {
        users.with(move |users| users.sessions().end(&id)).await?;
    }
    let cookie = cookie(&cx, "", 0);
    Ok((StatusCode::NO_CONTENT, [(SET_COOKIE, cookie)]).into_response())
}

/// Checks a password, subject to the rate limit. An unknown name takes as long as a wrong password,
/// so timing reveals no names.
pub(super) async fn check_password(
    state: &AppState,
    users: &Arc<UsersFile>,
    connection: ConnectionInfo,
    name: Box<str>,
    password: Box<str>,
) -> ApiResult<SignInProof> {
    let counted = state.access.begin_attempt(connection, &folded_name(&name));
    let counted = counted.map_err(ApiError::too_many_attempts)?;
    let compared = compare(users, name.clone(), password).await;
    // Only a wrong password counts against the rate limit.
    if !matches!(compared, Ok((false, _))) {
        state.access.attempts().refund(counted);
    }
    let (is_right, hashed) = compared?;
    if !is_right {
        // Do not log the name, as somebody may have typed the password into that field.
        tracing::warn!(client = %connection.client, "somebody could not sign in");
        return Err(unauthorized("name or password is wrong"));
    }
    Ok(SignInProof::Password(name, hashed))
}

/// Checks the 2FA code of a user whose password is correct, if the user has turned on 2FA.
async fn check_code(
    state: &AppState,
    users: &Arc<UsersFile>,
    connection: ConnectionInfo,
    name: Box<str>,
    code: Option<&str>,
) -> ApiResult<()> {
    let user = name.clone();
    if users.with(move |users| users.second_factors().get(&user)).await?.is_none() {
        return Ok(());
    }
    let code = code.ok_or_else(|| {
        let message = "this user uses two-factor authentication; also send `code`, from the app";
        ApiError::new(StatusCode::PRECONDITION_REQUIRED, message)
    })?;
    let code = SecondFactorCode::parse(code).ok_or_else(|| {
        unauthorized("type the 6 digits from the app, or the 16 characters of a recovery code")
    })?;
    // Nobody can guess a recovery code, so it is not rate-limited, and works even after too many
    // wrong codes.
    let counted = matches!(code, SecondFactorCode::Totp(_))
        .then(|| state.access.attempts().begin_code(&name, Instant::now()));
    let counted = counted.transpose().map_err(ApiError::too_many_attempts)?;
    let user = name.clone();
    let spent =
        users.with(move |users| users.second_factors().spend_code(&user, &code, now_ms())).await;
    if matches!(spent, Ok(false)) {
        tracing::warn!(client = %connection.client, "somebody has the password of {name}, but sent a wrong code");
        return Err(unauthorized("this code is wrong or was used; try the next one"));
    }
    if let Some(counted) = counted {
        state.access.attempts().refund(counted);
    }
    spent.map(drop)
}

/// Returns whether `password` is the user's, and the stored hash.
async fn compare(
    users: &Arc<UsersFile>,
    name: Box<str>,
    password: Box<str>,
) -> ApiResult<(bool, HashedPassword)> {
    let hashed = users.with(move |users| users.password(&name)).await?;
    // An unknown user is compared with a dummy hash, so that the response takes equally long.
    let hashed = hashed.unwrap_or_else(HashedPassword::dummy);
    run_hashing(move || (hashed.matches(&password), hashed)).await
}

fn unauthorized(message: &str) -> ApiError {
    ApiError::new(StatusCode::UNAUTHORIZED, message)
}

/// The session cookie. It is `Strict`, so browsers send it only with requests from this server's
/// own pages.
fn cookie(cx: &PublicContext, secret: &str, max_age_s: u64) -> String {
    set_cookie(cx, &cookie_name(&cx.headers), secret, max_age_s, "Strict")
}

/// The value of a `Set-Cookie` header for a cookie that scripts cannot read.
pub(super) fn set_cookie(
    cx: &PublicContext,
    name: &str,
    value: &str,
    max_age_s: u64,
    same_site: &str,
) -> String {
    let path = &cx.state.settings.args.base_path;
    let secure = if cx.connection.transport == Transport::Https { "; Secure" } else { "" };
    format!(
        "{name}={value}; Path={path}; Max-Age={max_age_s}; HttpOnly; SameSite={same_site}{secure}"
    )
}

#[cfg(test)]
pub(super) fn describe() -> Operation {
    Operation::new("Who the caller is, and what they may do.")
        .query(&[], [])
        .json::<Login>(
            200,
            "The caller's state. The request also succeeds if the caller is not signed in.",
        )
        .status(503, "The users file cannot be used.")
}

#[cfg(test)]
pub(super) fn describe_begin() -> Operation {
    let days = SESSION_LENGTH.as_secs() / (24 * 3_600);
    Operation::new("Signs a browser in: the response sets its cookie.")
        .details(format!("After signing in with a password, the session lasts {days} days."))
        .body::<SignIn>()
        .json::<Login>(200, "The browser is signed in.")
        .status(401, "The name, the password or the code is wrong, or the link has expired.")
        .status(403, "The request used plain HTTP from another host, which exposes the password.")
        .status(
            428,
            "The password is right, and the user uses two-factor authentication: also send `code`.",
        )
        .status(429, "There were too many attempts; `Retry-After` says how many seconds to wait.")
        .status(503, "The users file cannot be used, or too many sign-ins are in progress.")
}

#[cfg(test)]
pub(super) fn describe_end() -> Operation {
    let everywhere =
        Parameter::switch("everywhere", "Whether all browsers of the user are signed out.");
    Operation {
        needs_session: true,
        ..Operation::new("Signs a browser out, and closes its WebSockets.")
    }
    .query(END_PARAMETERS, [everywhere])
    .status(204, "The browser is signed out.")
    .status(400, "The request has no session.")
    .status(401, "The session has expired.")
    .status(403, "`everywhere` is not allowed with an access link, which other people may share.")
    .status(503, "The users file cannot be used.")
}
