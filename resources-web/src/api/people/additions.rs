//! Adds users, links and tokens. Each request or its answer has a secret, so plain HTTP is refused.

use axum::Json;
use serde::Deserialize;

use super::{as_admin, new_password};
use crate::api::request::{Body, Context};
use crate::error::{ApiError, ApiResult};
#[cfg(test)]
use crate::operation::Operation;
use crate::protocol::AccountEdited;
use resources_accounts::{Edit, Role, Secret, parse_end};

/// A user to add.
// No `Debug`, as it must not be logged.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(in crate::api) struct NewUser {
    /// 1 to 64 characters.
    name: Box<str>,
    /// What the user may do.
    role: Role,
    /// At least 8 characters.
    password: Box<str>,
}

/// A link to make.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(in crate::api) struct NewLink {
    /// 1 to 64 characters.
    name: Box<str>,
    /// A date such as `2027-01-31` (UTC, that day included), a time, or a duration such as `30d`.
    until: Box<str>,
}

/// A token to make.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(in crate::api) struct NewToken {
    /// 1 to 64 characters.
    name: Box<str>,
    /// What the program may do; by default `viewer`.
    role: Option<Role>,
    /// When it ends, as for a link; by default when it is removed.
    until: Option<Box<str>>,
}

pub(in crate::api) async fn user(
    cx: Context,
    body: Body<NewUser>,
) -> ApiResult<Json<AccountEdited>> {
    let fields = "`name`, `password` and `role` (viewer, operator or admin)";
    let NewUser { name, role, password } = body.parse_secret(fields)?;
    let password = new_password(password).await?;
    as_admin(cx, move |users, by| users.edit(by, &name, Edit::AddUser(role, &password), None)).await
}

pub(in crate::api) async fn link(
    cx: Context,
    body: Body<NewLink>,
) -> ApiResult<Json<AccountEdited>> {
    let fields = "`name` and `until`, such as \"2027-01-31\" or \"30d\"";
    let NewLink { name, until } = body.parse_secret(fields)?;
    let (ends_ms, secret) = (end(&until)?, new_secret()?);
    let text = secret.reveal().to_owned();
    let made =
        as_admin(cx, move |users, by| users.edit(by, &name, Edit::AddLink(&secret, ends_ms), None));
    Ok(Json(AccountEdited { secret: Some(text), ..made.await?.0 }))
}

pub(in crate::api) async fn token(
    cx: Context,
    body: Body<NewToken>,
) -> ApiResult<Json<AccountEdited>> {
    let fields =
        "`name`, and optionally `role` (viewer, operator or admin) and `until`, such as \"30d\"";
    let NewToken { name, role, until } = body.parse_secret(fields)?;
    let (ends_ms, secret) = (until.as_deref().map(end).transpose()?, new_secret()?);
    let (role, text) = (role.unwrap_or(Role::Viewer), secret.reveal().to_owned());
    let made = as_admin(cx, move |users, by| {
        users.edit(by, &name, Edit::AddToken(role, &secret, ends_ms), None)
    });
    Ok(Json(AccountEdited { secret: Some(text), ..made.await?.0 }))
}

fn end(until: &str) -> ApiResult<u64> {
    parse_end(until).map_err(|sentence| ApiError::bad_request(sentence).at_field(["until"]))
}

fn new_secret() -> ApiResult<Secret> {
    Secret::random().map_err(|error| {
        tracing::error!(%error, "cannot make a secret");
        ApiError::internal()
    })
}

#[cfg(test)]
const NOT_PLAIN: &str = "Refused over plain HTTP from another host, also with a token.";

#[cfg(test)]
pub(in crate::api) fn describe_user() -> Operation {
    super::describe_edit("Adds a user.").details(NOT_PLAIN).body::<NewUser>()
}

#[cfg(test)]
pub(in crate::api) fn describe_link() -> Operation {
    super::describe_edit(
        "Makes a link that shows the dashboard until a date, and returns its secret.",
    )
    .details(format!("The link is also revoked when its maker is removed. {NOT_PLAIN}"))
    .body::<NewLink>()
}

#[cfg(test)]
pub(in crate::api) fn describe_token() -> Operation {
    super::describe_edit("Makes a token, and returns its secret.")
        .details(format!(
            "The token is revoked when its maker is removed, and never has a higher role than its maker. \
             A token cannot create links or tokens that outlive it. {NOT_PLAIN}"
        ))
        .body::<NewToken>()
}
