//! `/api/v1/session`: who looks at the page, signing in and signing out.

use std::sync::Arc;
use std::time::{Duration, Instant};

use axum::body::Bytes;
use axum::extract::rejection::BytesRejection;
use axum::extract::{RawQuery, State};
use axum::http::header::{HOST, SET_COOKIE};
use axum::http::uri::Authority;
use axum::http::{HeaderMap, StatusCode};
use axum::response::{IntoResponse, Response};
use axum::{Extension, Json};
use resources_accounts::folded_name;
use resources_core::service::now_ms;
use serde::Deserialize;

use super::events::read_secret_body;
use super::query::Query;
use crate::access::{Arrival, Credential, NoVisitor, UsersFile, Way, cookie_name, hash};
use crate::defaults::LOGIN_LENGTH;
use crate::error::ApiError;
#[cfg(test)]
use crate::operation::{Operation, Parameter};
use crate::protocol::{Lack, Login, LoginState};
use crate::remedies::Refused;
use crate::security::single;
use crate::state::AppState;
use resources_accounts::{Code, HashedPassword, Holder, Proof, Secret, digest};

const END_PARAMETERS: &[&str] = &["everywhere"];

/// Either name and password of a user, or the secret of a link.
// No `Debug`, as it must not be logged.
#[derive(Deserialize)]
#[serde(untagged, deny_unknown_fields)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
enum SignIn {
    Password {
        /// The name of the user.
        name: Box<str>,
        /// The password of that user.
        password: Box<str>,
        /// For a user with a second factor: the code from the app, or a recovery code.
        code: Option<Box<str>>,
    },
    Link {
        /// The text behind `#/link/` in the address of the link.
        link: Box<str>,
    },
}

/// Who looks at the page, and whether they have to sign in.
pub(super) async fn show(
    State(state): State<Arc<AppState>>,
    Extension(arrival): Extension<Arrival>,
    headers: HeaderMap,
    RawQuery(sent): RawQuery,
) -> Result<Json<Login>, ApiError> {
    Query::parse(sent.as_deref(), &[])?;
    let user_header = state.settings.args.user_header.as_ref();
    let login = match state.access.sender(&headers, user_header, arrival).await {
        Ok(visitor) => {
            let can_sign_out =
                matches!(visitor.credential, Credential::Session(_)) && !visitor.is_open;
            Login {
                state: if visitor.is_open { LoginState::Off } else { LoginState::On },
                can_sign_out,
                can_sign_out_everywhere: can_sign_out && !visitor.is_link,
                open_to_others: state.access.is_open_to_others(&visitor, arrival).then_some(true),
                name: visitor.name,
                role: Some(visitor.role),
                ends_ms: visitor.ends_ms,
                lacks: lacks(&state),
                ..Login::without_visitor(LoginState::On)
            }
        }
        Err(NoVisitor::SignIn) => Login {
            sso_label: state.settings.oidc.as_ref().map(|oidc| oidc.args.oidc_label.clone()),
            ..Login::without_visitor(LoginState::Needed)
        },
        Err(NoVisitor::NeedsHttps(_)) => Login::without_visitor(LoginState::NeedsHttps),
        Err(NoVisitor::NoUsers) => Login::without_visitor(LoginState::NoUsers),
        Err(NoVisitor::Unknown(error)) => return Err(error),
    };
    let https_remedy = (arrival.way == Way::Plain).then(|| {
        let host = single(&headers, &HOST).and_then(|it| Authority::try_from(it.as_bytes()).ok());
        let host = host.as_ref().map_or("ADDRESS", Authority::host);
        Refused { place: state.settings.place, host, arrival }.plain_http()
    });
    Ok(Json(Login { https_remedy, ..login }))
}

fn lacks(state: &AppState) -> Vec<Lack> {
    let all = [
        (Lack::Broker, state.bus.inspectable().is_none()),
        (Lack::LastingSettings, state.settings.has_temporary_settings),
        (Lack::UsersFile, state.access.users.is_none()),
    ];
    all.into_iter().filter_map(|(lack, applies)| applies.then_some(lack)).collect()
}

/// Signs a browser in. The answer has the cookie of its session.
pub(super) async fn begin(
    State(state): State<Arc<AppState>>,
    Extension(arrival): Extension<Arrival>,
    headers: HeaderMap,
    body: Result<Bytes, BytesRejection>,
) -> Result<Response, ApiError> {
    let fields = "`name` and `password`, or `link`";
    let sign_in: SignIn = read_secret_body(body, arrival, fields)?;
    let users = users_of(&state)?;
    let proof = match sign_in {
        SignIn::Password { name, password, code } => {
            let name = users.with(move |users| users.spelling_of(&name)).await?;
            let proof = check_password(&state, users, arrival, name.clone(), password).await?;
            check_code(&state, users, arrival, name, code.as_deref()).await?;
            proof
        }
        SignIn::Link { link } => Proof::Link(digest(&*link)),
    };
    let (cookie, holder) = start(&state, arrival, &headers, proof, LOGIN_LENGTH).await?;
    let login = Login {
        can_sign_out: true,
        can_sign_out_everywhere: !holder.is_link,
        name: Some(holder.name),
        role: Some(holder.role),
        ends_ms: holder.ends_ms,
        lacks: lacks(&state),
        ..Login::without_visitor(LoginState::On)
    };
    Ok(([(SET_COOKIE, cookie)], Json(login)).into_response())
}

/// Starts a session of this `length`, or until the end of its link. Returns its cookie.
pub(super) async fn start(
    state: &AppState,
    Arrival { way, client, .. }: Arrival,
    headers: &HeaderMap,
    proof: Proof,
    length: Duration,
) -> Result<(String, Holder), ApiError> {
    let secret = Secret::random().map_err(no_random_bytes)?;
    let session = secret.digest();
    let before = Credential::of(headers, None);
    let holder = users_of(state)?.with(move |users| {
        let now_ms = now_ms();
        let ends_ms = now_ms + u64::try_from(length.as_millis()).unwrap_or(u64::MAX);
        let holder = users.sign_in(&proof, &session, now_ms, ends_ms)?;
        // The new cookie replaces that of the session before.
        if holder.is_some()
            && let Credential::Session(before) = before
        {
            users.end_session(&before)?;
        }
        Ok(holder)
    });
    let holder =
        holder.await?.ok_or_else(|| refused("this session has expired, or was revoked"))?;
    tracing::info!(%client, "{} signed in", holder.name);
    let length_ms = holder.ends_ms.unwrap_or_default().saturating_sub(now_ms());
    Ok((cookie(state, headers, secret.reveal(), length_ms / 1_000, way), holder))
}

pub(super) fn users_of(state: &AppState) -> Result<&Arc<UsersFile>, ApiError> {
    let no_users = || ApiError::unavailable("this server has no users (--users)");
    state.access.users.as_ref().ok_or_else(no_users)
}

pub(super) fn no_random_bytes(error: std::io::Error) -> ApiError {
    tracing::error!(%error, "cannot make a secret");
    ApiError::internal()
}

/// Signs this browser out, or all browsers of the same user.
pub(super) async fn end(
    State(state): State<Arc<AppState>>,
    Extension(arrival): Extension<Arrival>,
    headers: HeaderMap,
    RawQuery(sent): RawQuery,
) -> Result<Response, ApiError> {
    let query = Query::parse(sent.as_deref(), END_PARAMETERS)?;
    let everywhere = match query.value("everywhere") {
        None | Some("false") => false,
        Some("true") => true,
        Some(other) => {
            let sentence = format!("everywhere must be true or false, not {other:?}");
            return Err(ApiError::bad_request(sentence));
        }
    };
    let visitor = state.access.visitor(Credential::of(&headers, None), arrival).await?;
    let (Some(users), Credential::Session(id), Some(name)) =
        (&state.access.users, visitor.credential, visitor.name)
    else {
        return Err(ApiError::bad_request("only a browser that signed in can sign out"));
    };
    if everywhere && visitor.is_link {
        let sentence = "others may use the same link, so only this browser can sign out; leave out \
                        `everywhere`";
        return Err(ApiError::new(StatusCode::FORBIDDEN, sentence));
    }
    let ended =
        users.with(
            move |users| {
                if everywhere { users.end_sessions(&name) } else { users.end_session(&id) }
            },
        );
    ended.await?;
    let cookie = cookie(&state, &headers, "", 0, arrival.way);
    Ok((StatusCode::NO_CONTENT, [(SET_COOKIE, cookie)]).into_response())
}

/// Checks a password. An unknown name takes as long as a wrong password.
pub(super) async fn check_password(
    state: &AppState,
    users: &Arc<UsersFile>,
    Arrival { peer, client, .. }: Arrival,
    name: Box<str>,
    password: Box<str>,
) -> Result<Proof, ApiError> {
    let counted = state.access.attempts().begin(peer, client, &folded_name(&name), Instant::now());
    let counted = counted.map_err(ApiError::too_many_attempts)?;
    let compared = compare(users, name.clone(), password).await;
    // Only a wrong password counts.
    if !matches!(compared, Ok((false, _))) {
        state.access.attempts().take_back(counted);
    }
    let (is_right, hashed) = compared?;
    if !is_right {
        // Without the name: somebody may have typed the password there.
        tracing::warn!(%client, "somebody could not sign in");
        return Err(refused("name or password is wrong"));
    }
    Ok(Proof::Password(name, hashed))
}

/// Checks the second factor of a user whose password is right, if the user has one.
async fn check_code(
    state: &AppState,
    users: &Arc<UsersFile>,
    Arrival { client, .. }: Arrival,
    name: Box<str>,
    code: Option<&str>,
) -> Result<(), ApiError> {
    let user = name.clone();
    if users.with(move |users| users.second_factor(&user)).await?.is_none() {
        return Ok(());
    }
    let code = code.ok_or_else(|| {
        let sentence = "this user uses two-factor authentication; also send `code`, from the app";
        ApiError::new(StatusCode::PRECONDITION_REQUIRED, sentence)
    })?;
    let code = Code::parse(code).ok_or_else(|| {
        refused("type the 6 digits from the app, or the 16 characters of a recovery code")
    })?;
    // Nobody can guess a recovery code, so it works even after too many wrong codes.
    let counted = matches!(code, Code::Totp(_))
        .then(|| state.access.attempts().begin_code(&name, Instant::now()));
    let counted = counted.transpose().map_err(ApiError::too_many_attempts)?;
    let user = name.clone();
    let spent = users.with(move |users| users.spend_code(&user, &code, now_ms())).await;
    if matches!(spent, Ok(false)) {
        tracing::warn!(%client, "somebody has the password of {name}, but sent a wrong code");
        return Err(refused("this code is wrong or was used; try the next one"));
    }
    if let Some(counted) = counted {
        state.access.attempts().take_back(counted);
    }
    spent.map(drop)
}

/// Whether `password` is that of the user, and the hash of the user's.
async fn compare(
    users: &Arc<UsersFile>,
    name: Box<str>,
    password: Box<str>,
) -> Result<(bool, HashedPassword), ApiError> {
    let hashed = users.with(move |users| users.password(&name)).await?;
    let hashed = hashed.unwrap_or_else(HashedPassword::of_nobody);
    hash(move || (hashed.matches(&password), hashed)).await
}

fn refused(sentence: &str) -> ApiError {
    ApiError::new(StatusCode::UNAUTHORIZED, sentence)
}

/// Scripts cannot read it, and browsers send it only with requests of pages of this server.
fn cookie(state: &AppState, headers: &HeaderMap, secret: &str, max_age_s: u64, way: Way) -> String {
    let (name, path) = (cookie_name(headers), &state.settings.args.base_path);
    let secure = if way == Way::Https { "; Secure" } else { "" };
    format!("{name}={secret}; Path={path}; Max-Age={max_age_s}; HttpOnly; SameSite=Strict{secure}")
}

#[cfg(test)]
pub(super) fn describe() -> Operation {
    Operation::new("Who sends the request, and what they may do.")
        .query(&[], [])
        .json::<Login>(200, "Also for a sender who has to sign in.")
        .status(503, "The users file cannot be used.")
}

#[cfg(test)]
pub(super) fn describe_begin() -> Operation {
    let days = LOGIN_LENGTH.as_secs() / (24 * 3_600);
    Operation::new("Signs a browser in: the response sets its cookie.")
        .details(format!("A login with a password lasts {days} days."))
        .body::<SignIn>()
        .json::<Login>(200, "The browser is signed in.")
        .status(401, "The name, the password or the code is wrong, or the link has expired.")
        .status(403, "Others could read the password on its way.")
        .status(
            428,
            "The password is right, and the user uses two-factor authentication: also send `code`.",
        )
        .status(429, "There were too many attempts; `Retry-After` says how many seconds to wait.")
        .status(503, "The users file cannot be used, or too many others sign in.")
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
    .status(
        403,
        "`everywhere` comes from a browser that signed in with a link, which others may share.",
    )
    .status(503, "The users file cannot be used.")
}
