//! Lets users change their own password, even while editing is locked (`/api/v1/account/password`).

use axum::Json;
use axum::http::StatusCode;
use resources_core::service::now_ms;
use serde::Deserialize;

use super::{new_password, write};
use crate::access::Credential;
use crate::api::request::{Body, Context};
use crate::api::session::check_password;
use crate::error::{ApiError, ApiResult};
#[cfg(test)]
use crate::operation::Operation;
use crate::protocol::AccountEdited;

/// The old and the new password of the caller.
// No `Debug`, because the passwords must not be logged.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(in crate::api) struct OwnPassword {
    /// The current password.
    old_password: Box<str>,
    /// The new password, at least 8 characters.
    password: Box<str>,
}

pub(in crate::api) async fn set(
    cx: Context,
    body: Body<OwnPassword>,
) -> ApiResult<Json<AccountEdited>> {
    let OwnPassword { old_password, password } =
        body.parse_secret("`old_password` and `password`")?;
    let no_password = || {
        let message = "only a user who signed in with a password can change it";
        ApiError::new(StatusCode::FORBIDDEN, message)
    };
    let (Some(file), Credential::Session(session), Some(name)) =
        (&cx.state.access.users, cx.visitor.credential, cx.visitor.name)
    else {
        return Err(no_password());
    };
    let user = name.clone();
    file.with(move |users| users.password(&user)).await?.ok_or_else(no_password)?;
    check_password(&cx.state, file, cx.connection, name, old_password).await.map_err(|error| {
        // Respond with 403, because 401 would mean that the session has ended.
        match error.status() {
            StatusCode::UNAUTHORIZED => {
                ApiError::new(StatusCode::FORBIDDEN, "this is not your current password")
                    .at_field(["old_password"])
            }
            _ => error,
        }
    })?;
    let password = new_password(password).await?;
    write(file, move |users| users.set_own_password(&session, &password, now_ms())).await
}

#[cfg(test)]
pub(in crate::api) fn describe() -> Operation {
    Operation::new("Changes the caller's password, and signs out the caller's other browsers.")
        .details(
            "Works even with `--editing off`. A wrong password counts as an attempt to sign in.",
        )
        .body::<OwnPassword>()
        .json::<AccountEdited>(200, "The password was changed.")
        .status(403, "The old password is wrong, or the caller did not sign in with a password.")
        .status(429, "There were too many attempts; `Retry-After` says how many seconds to wait.")
        .status(503, "The users file cannot be used, or too many sign-ins are in progress.")
}
