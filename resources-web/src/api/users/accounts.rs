//! Adds, changes and removes users, access links and API tokens.
//!
//! A request that carries a password or returns a secret is rejected over plain HTTP.

use axum::Json;
use resources_accounts::{Edit, Role, Secret, parse_expiry};
use serde::Deserialize;

use super::{as_admin, new_password};
use crate::api::query::Query;
use crate::api::request::{Body, Context, NamePath};
use crate::api::session::no_random_bytes;
use crate::error::{ApiError, ApiResult};
#[cfg(test)]
use crate::operation::{Operation, Parameter};
use crate::protocol::AccountEdited;

const PARAMETERS: &[&str] = &["seen"];

const REMOVE_PARAMETERS: &[&str] = &["seen", "keep_tokens"];

/// A user to add.
// No `Debug`, because the password must not be logged.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(in crate::api) struct NewUser {
    /// The name of the account, 1 to 64 characters.
    name: Box<str>,
    /// What the user may do.
    role: Role,
    /// The password, at least 8 characters.
    password: Box<str>,
}

/// An access link to create.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(in crate::api) struct NewLink {
    /// The name of the account, 1 to 64 characters.
    name: Box<str>,
    /// When the link expires: a date such as `2027-01-31` (UTC, that day included), a time, or a
    /// duration such as `30d`.
    until: Box<str>,
}

/// An API token to create.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(in crate::api) struct NewToken {
    /// The name of the account, 1 to 64 characters.
    name: Box<str>,
    /// What the program may do; by default `viewer`.
    role: Option<Role>,
    /// When the token expires: a date, a time or a duration, as for an access link. By default it
    /// is valid until it is revoked.
    until: Option<Box<str>>,
}

/// The new role of a user.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(in crate::api) struct NewRole {
    /// What the user may do.
    role: Role,
}

/// The new password of a user.
// No `Debug`, because the password must not be logged.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(in crate::api) struct NewPassword {
    /// The password, at least 8 characters.
    password: Box<str>,
}

pub(in crate::api) async fn add_user(
    cx: Context,
    body: Body<NewUser>,
) -> ApiResult<Json<AccountEdited>> {
    let fields = "`name`, `password` and `role` (viewer, operator or admin)";
    let NewUser { name, role, password } = body.parse_secret(fields)?;
    let password = new_password(password).await?;
    as_admin(cx, move |users, by| users.edit(by, &name, Edit::AddUser(role, &password), None)).await
}

/// Creates a read-only link (access link) with an expiry, and returns its secret this one time.
pub(in crate::api) async fn add_link(
    cx: Context,
    body: Body<NewLink>,
) -> ApiResult<Json<AccountEdited>> {
    let fields = "`name` and `until`, such as \"2027-01-31\" or \"30d\"";
    let NewLink { name, until } = body.parse_secret(fields)?;
    let (ends_ms, secret) = (parse_until(&until)?, Secret::random().map_err(no_random_bytes)?);
    let text = secret.reveal().to_owned();
    let made =
        as_admin(cx, move |users, by| users.edit(by, &name, Edit::AddLink(&secret, ends_ms), None));
    Ok(Json(AccountEdited { secret: Some(text), ..made.await?.0 }))
}

/// Creates an API token, which is read-only (a viewer) unless the request names another role.
pub(in crate::api) async fn add_token(
    cx: Context,
    body: Body<NewToken>,
) -> ApiResult<Json<AccountEdited>> {
    let fields =
        "`name`, and optionally `role` (viewer, operator or admin) and `until`, such as \"30d\"";
    let NewToken { name, role, until } = body.parse_secret(fields)?;
    let (ends_ms, secret) = (
        until.as_deref().map(parse_until).transpose()?,
        Secret::random().map_err(no_random_bytes)?,
    );
    let (role, text) = (role.unwrap_or(Role::Viewer), secret.reveal().to_owned());
    let made = as_admin(cx, move |users, by| {
        users.edit(by, &name, Edit::AddToken(role, &secret, ends_ms), None)
    });
    Ok(Json(AccountEdited { secret: Some(text), ..made.await?.0 }))
}

pub(in crate::api) async fn set_role(
    cx: Context,
    NamePath(name): NamePath,
    body: Body<NewRole>,
) -> ApiResult<Json<AccountEdited>> {
    let NewRole { role } = body.parse()?;
    edit(cx, name, Edit::SetRole(role), PARAMETERS).await
}

/// Lets an admin reset a user's forgotten password, without knowing the old one.
pub(in crate::api) async fn set_password(
    cx: Context,
    NamePath(name): NamePath,
    body: Body<NewPassword>,
) -> ApiResult<Json<AccountEdited>> {
    let NewPassword { password } = body.parse_secret("`password`")?;
    let seen = seen_revision(&cx.query(PARAMETERS)?)?;
    let password = new_password(password).await?;
    as_admin(cx, move |users, by| users.edit(by, &name, Edit::SetPassword(&password), seen)).await
}

pub(in crate::api) async fn sign_out(
    cx: Context,
    NamePath(name): NamePath,
) -> ApiResult<Json<AccountEdited>> {
    edit(cx, name, Edit::SignOut, PARAMETERS).await
}

pub(in crate::api) async fn reset_second_factor(
    cx: Context,
    NamePath(name): NamePath,
) -> ApiResult<Json<AccountEdited>> {
    edit(cx, name, Edit::ResetSecondFactor, PARAMETERS).await
}

pub(in crate::api) async fn remove(
    cx: Context,
    NamePath(name): NamePath,
) -> ApiResult<Json<AccountEdited>> {
    let query = cx.query(REMOVE_PARAMETERS)?;
    let keep_dependents = query.value("keep_tokens").map_or(Ok(false), str::parse::<bool>);
    let keep_dependents =
        keep_dependents.map_err(|_| ApiError::bad_request("keep_tokens must be true or false"))?;
    edit(cx, name, Edit::Remove { even_last: false, keep_dependents }, REMOVE_PARAMETERS).await
}

/// Applies `edit` to the account `name`. `known` are the parameters of the route.
async fn edit(
    cx: Context,
    name: Box<str>,
    edit: Edit<'static>,
    known: &[&str],
) -> ApiResult<Json<AccountEdited>> {
    let seen = seen_revision(&cx.query(known)?)?;
    as_admin(cx, move |users, by| users.edit(by, &name, edit, seen)).await
}

/// The revision of the account that the admin saw. The change fails if there is a newer one.
fn seen_revision(query: &Query) -> ApiResult<Option<u64>> {
    let seen = query.value("seen").map(str::parse::<u64>).transpose();
    seen.map_err(|_| ApiError::bad_request("seen must be the `revision` of the account, a number"))
}

fn parse_until(until: &str) -> ApiResult<u64> {
    parse_expiry(until).map_err(|message| ApiError::bad_request(message).at_field(["until"]))
}

#[cfg(test)]
const NOT_PLAIN: &str =
    "This request is rejected over plain HTTP from another host, even with an API token.";

#[cfg(test)]
pub(in crate::api) fn describe_user() -> Operation {
    super::describe_edit("Adds a user.").details(NOT_PLAIN).body::<NewUser>()
}

#[cfg(test)]
pub(in crate::api) fn describe_link() -> Operation {
    super::describe_edit("Creates an access link with an expiry date, and returns its secret.")
        .details(format!("The link is also revoked when its creator is removed. {NOT_PLAIN}"))
        .body::<NewLink>()
}

#[cfg(test)]
pub(in crate::api) fn describe_token() -> Operation {
    super::describe_edit("Creates an API token, and returns its secret.")
        .details(format!(
            "The token is revoked when its creator is removed, and never has a higher role \
             than its creator. A token cannot create links or tokens that outlive it. \
             {NOT_PLAIN}"
        ))
        .body::<NewToken>()
}

#[cfg(test)]
fn describe(summary: &'static str) -> Operation {
    super::describe_edit(summary)
        .path("name", "The name of the account.", "anna")
        .status(404, "No account has this name.")
}

#[cfg(test)]
fn seen() -> Parameter {
    let meaning = "The account's `revision` that the caller has read. If the account has changed \
                   since, the request fails.";
    let mut seen = Parameter::count("seen", meaning, u64::from(u32::MAX), 7);
    seen.schema["minimum"] = 0.into();
    seen
}

#[cfg(test)]
pub(in crate::api) fn describe_role() -> Operation {
    describe("Gives a user another role.")
        .details("The last admin with a password cannot be demoted.")
        .query(PARAMETERS, [seen()])
        .body::<NewRole>()
}

#[cfg(test)]
pub(in crate::api) fn describe_password() -> Operation {
    describe("Sets the password of another user, who is then signed out everywhere.")
        .details(NOT_PLAIN)
        .query(PARAMETERS, [seen()])
        .body::<NewPassword>()
}

#[cfg(test)]
pub(in crate::api) fn describe_sign_out() -> Operation {
    describe("Signs a user out in every browser.").query(PARAMETERS, [seen()])
}

#[cfg(test)]
pub(in crate::api) fn describe_second_factor() -> Operation {
    describe(
        "Removes two-factor authentication of another user, who is then signed out everywhere.",
    )
    .query(PARAMETERS, [seen()])
}

#[cfg(test)]
pub(in crate::api) fn describe_remove() -> Operation {
    let keep = "Transfers the account's links and tokens to the caller instead of revoking them.";
    describe("Removes a user, or revokes a link or a token.")
        .details(
            "The links and tokens that the account created are revoked too. The last admin \
             with a password cannot be removed.",
        )
        .query(REMOVE_PARAMETERS, [seen(), Parameter::switch("keep_tokens", keep)])
}
