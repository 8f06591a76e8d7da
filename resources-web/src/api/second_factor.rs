//! Lets users turn their own two-factor authentication on and off (`/api/v1/second-factor`).
//!
//! A new key is stored only when the user sends it back with a correct code, so an abandoned setup
//! locks nobody out.

use axum::Json;
use axum::http::StatusCode;
use axum::http::header::HOST;
use resources_accounts::{Digest, SecondFactor, SecondFactorCode, TotpKey};
use resources_core::service::now_ms;
use serde::Deserialize;
use url::form_urlencoded;

use super::request::{Body, Context};
use super::session::{check_password, no_random_bytes, users_of};
use crate::access::Credential;
use crate::error::{ApiError, ApiResult};
#[cfg(test)]
use crate::operation::Operation;
use crate::protocol::{NewTotpKey, RecoveryCodes, SecondFactorStatus};

/// A request to turn on two-factor authentication.
// No `Debug`, because the password and the key must not be logged.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(super) struct NewSecondFactor {
    /// The password of the user.
    password: Box<str>,
    /// The key from `POST /api/v1/second-factor/key`.
    key: Box<str>,
    /// The code that the authenticator app shows for this key now.
    code: Box<str>,
}

/// A request to turn off two-factor authentication.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(super) struct SecondFactorRemoval {
    /// The password of the user.
    password: Box<str>,
}

/// Reports whether the visitor uses two-factor authentication, or could use it.
pub(super) async fn show(cx: Context) -> ApiResult<Json<SecondFactorStatus>> {
    let user = local_user(&cx).await?;
    let is_available = user.is_some();
    let factor = match user {
        Some((name, _)) => {
            users_of(&cx.state)?.with(move |users| users.second_factors().get(&name)).await?
        }
        None => None,
    };
    Ok(Json(SecondFactorStatus {
        is_available,
        is_on: factor.is_some(),
        recovery_codes_left: factor.map_or(0, |factor| factor.recovery_codes_left()),
    }))
}

/// Generates a key for an authenticator app, without storing it.
pub(super) async fn new_key(cx: Context) -> ApiResult<Json<NewTotpKey>> {
    let (name, _) = local_user(&cx).await?.ok_or_else(no_local_user)?;
    let key = TotpKey::random().map_err(no_random_bytes)?.reveal();
    // Include the hub's host name in the account's label. Otherwise the app would replace the entry
    // that the same user name has on another hub.
    let host = cx.headers.get(HOST).and_then(|host| host.to_str().ok()).unwrap_or_default();
    let account = format!("{name}@{host}").replace(':', " ");
    let account: String = form_urlencoded::byte_serialize(account.as_bytes()).collect();
    let account = account.replace('+', "%20");
    let uri = format!("otpauth://totp/Resources:{account}?secret={key}&issuer=Resources");
    Ok(Json(NewTotpKey { key, uri }))
}

/// Turns two-factor authentication on.
pub(super) async fn add(
    cx: Context,
    body: Body<NewSecondFactor>,
) -> ApiResult<Json<RecoveryCodes>> {
    let (name, session) = local_user(&cx).await?.ok_or_else(no_local_user)?;
    let NewSecondFactor { password, key, code } =
        body.parse_secret("`password`, `key` and `code`")?;
    let key = TotpKey::parse(&key).ok_or_else(|| {
        ApiError::bad_request("`key` is not valid; get one from POST /api/v1/second-factor/key")
    })?;
    let users = users_of(&cx.state)?;
    confirm_password(&cx, name.clone(), password).await?;
    let (mut factor, recovery_codes) = SecondFactor::new(key).map_err(no_random_bytes)?;
    if !SecondFactorCode::parse(&code).is_some_and(|code| factor.spend(&code, now_ms())) {
        return Err(ApiError::bad_request(
            "this code is wrong; type the 6 digits that the app shows now. If that fails again, \
             check the clocks of phone and server",
        )
        .at_field(["code"]));
    }
    if !users
        .with(move |users| users.second_factors().add(&name, &factor, &session, now_ms()))
        .await?
    {
        let message = "you already have two-factor authentication; turn it off first";
        return Err(ApiError::new(StatusCode::CONFLICT, message));
    }
    Ok(Json(RecoveryCodes { recovery_codes }))
}

/// Turns two-factor authentication off.
pub(super) async fn remove(cx: Context, body: Body<SecondFactorRemoval>) -> ApiResult<StatusCode> {
    let (name, _) = local_user(&cx).await?.ok_or_else(no_local_user)?;
    let SecondFactorRemoval { password } = body.parse_secret("`password`")?;
    let users = users_of(&cx.state)?;
    confirm_password(&cx, name.clone(), password).await?;
    users.with(move |users| users.second_factors().remove(&name, now_ms())).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Returns the name and the session of a visitor who signed in with a password; `None` for all
/// others.
async fn local_user(cx: &Context) -> ApiResult<Option<(Box<str>, Digest)>> {
    let Context { state, visitor, .. } = cx;
    let (Credential::Session(session), Some(name)) = (&visitor.credential, &visitor.name) else {
        return Ok(None);
    };
    let user = name.clone();
    let password = users_of(state)?.with(move |users| users.password(&user)).await?;
    Ok(password.map(|_| (name.clone(), *session)))
}

/// Checks the password of a user who is signed in.
async fn confirm_password(cx: &Context, name: Box<str>, password: Box<str>) -> ApiResult<()> {
    match check_password(&cx.state, users_of(&cx.state)?, cx.connection, name, password).await {
        Err(error) if error.status() == StatusCode::UNAUTHORIZED => {
            let message = "this is not your password; type the one that you sign in with";
            Err(ApiError::new(StatusCode::FORBIDDEN, message).at_field(["password"]))
        }
        checked => checked.map(drop),
    }
}

fn no_local_user() -> ApiError {
    let message =
        "only a user who signed in with a password can use two-factor authentication here";
    ApiError::new(StatusCode::FORBIDDEN, message)
}

#[cfg(test)]
const NO_LOCAL_USER: &str = "The caller did not sign in with a password.";

#[cfg(test)]
fn with_password(operation: Operation) -> Operation {
    operation
        .status(403, &format!("The password is wrong. Or: {NO_LOCAL_USER}"))
        .status(429, "There were too many attempts; `Retry-After` says how many seconds to wait.")
}

#[cfg(test)]
pub(super) fn describe() -> Operation {
    Operation::new("Whether the caller uses two-factor authentication.").json::<SecondFactorStatus>(
        200,
        "The state, even for a caller who cannot use two-factor authentication.",
    )
}

#[cfg(test)]
pub(super) fn describe_new_key() -> Operation {
    Operation::new("Generates a key for an authenticator app.")
        .json::<NewTotpKey>(200, "The key. Nothing is stored yet.")
        .status(403, NO_LOCAL_USER)
}

#[cfg(test)]
pub(super) fn describe_add() -> Operation {
    with_password(Operation::new("Turns the caller's two-factor authentication on."))
        .body::<NewSecondFactor>()
        .json::<RecoveryCodes>(
            200,
            "Two-factor authentication is on, and the user's other browsers are signed out.",
        )
        .status(400, "The code is wrong.")
        .status(409, "The user already has two-factor authentication.")
}

#[cfg(test)]
pub(super) fn describe_remove() -> Operation {
    with_password(Operation::new("Turns the caller's two-factor authentication off."))
        .body::<SecondFactorRemoval>()
        .status(204, "Two-factor authentication is off.")
}
