//! Lets admins list and change users, access links and API tokens, and undo changes
//! (`/api/v1/people`).
//!
//! `resources-accounts` enforces the rules for a change. This module has what the handlers share:
//! running a change as the visitor, and mapping its errors to status codes.

pub(super) mod accounts;
pub(super) mod first_admin;
pub(super) mod own_password;

use std::sync::Arc;

use axum::Json;
use axum::extract::Path;
use axum::extract::rejection::PathRejection;
use axum::http::StatusCode;
use resources_accounts::{
    Account, AccountChange, Editor, HashedPassword, PasswordError, UserEditError, Users,
};
use resources_core::service::now_ms;

use super::request::Context;
use crate::access::{UsersFile, run_hashing};
use crate::error::{ApiError, ApiResult};
#[cfg(test)]
use crate::operation::Operation;
use crate::protocol::{AccountChanges, AccountEdited, People, Person};

/// Lists every user, link and token.
pub(super) async fn list(cx: Context) -> ApiResult<Json<People>> {
    cx.require_no_query()?;
    let Some(file) = &cx.state.access.users else {
        return Ok(Json(People { accounts: Vec::new() }));
    };
    // Read in one transaction, so that each account is returned with the revision that belongs to
    // it.
    let read = file.with(|users| users.consistently(list_accounts));
    Ok(Json(People { accounts: read.await? }))
}

fn list_accounts(users: &Users) -> rusqlite::Result<Vec<Person>> {
    let revisions = users.change_log().revisions()?;
    let person = |account: Account| -> rusqlite::Result<Person> {
        Ok(Person {
            made_by: users.creator(&account.name)?,
            revision: revisions.get(&account.name).copied().unwrap_or(0),
            name: account.name,
            kind: account.kind,
            role: account.role,
            created_ms: account.created_ms,
            ends_ms: account.ends_ms,
            browsers: account.browsers,
            has_second_factor: account.has_second_factor,
        })
    };
    users.accounts(now_ms())?.into_iter().map(person).collect()
}

pub(super) async fn changes(cx: Context) -> ApiResult<Json<AccountChanges>> {
    cx.require_no_query()?;
    let changes = match &cx.state.access.users {
        Some(file) => file.with(|users| users.change_log().list(now_ms())).await?,
        None => Vec::new(),
    };
    Ok(Json(AccountChanges { changes }))
}

pub(super) async fn undo(
    cx: Context,
    id: Result<Path<u64>, PathRejection>,
) -> ApiResult<Json<AccountEdited>> {
    let Path(id) = id.map_err(|_| ApiError::bad_request("the id of a change is a number"))?;
    as_admin(cx, move |users, by| users.undo(by, id)).await
}

/// Runs `work`, a change to an account, in the visitor's name. Fails if editing is locked.
async fn as_admin(
    cx: Context,
    work: impl FnOnce(&mut Users, &Editor) -> Result<AccountChange, UserEditError> + Send + 'static,
) -> ApiResult<Json<AccountEdited>> {
    cx.require_editing()?;
    // On a server without users, only `first_admin` can add an account.
    let (Some(file), Some(name), false) =
        (&cx.state.access.users, cx.visitor.name, cx.visitor.is_open)
    else {
        return Err(to_api_error(&UserEditError::NoUserYet));
    };
    write(file, move |users| work(users, &Editor::account(name, now_ms()))).await
}

/// Runs `work` on the users file, and logs the change.
async fn write(
    file: &Arc<UsersFile>,
    work: impl FnOnce(&mut Users) -> Result<AccountChange, UserEditError> + Send + 'static,
) -> ApiResult<Json<AccountEdited>> {
    let done = file.with(move |users| match work(users) {
        Err(UserEditError::File(error)) => Err(error),
        done => Ok(done),
    });
    let change = done.await?.map_err(|error| to_api_error(&error))?;
    tracing::info!(by = change.by, "{}", change.summary);
    Ok(Json(AccountEdited { change, secret: None }))
}

fn to_api_error(error: &UserEditError) -> ApiError {
    match error {
        UserEditError::BadName(_) => ApiError::bad_request(error).at_field(["name"]),
        UserEditError::OutlivesCreator(..) => ApiError::bad_request(error).at_field(["until"]),
        UserEditError::Taken { .. } => {
            ApiError::new(StatusCode::CONFLICT, error).at_field(["name"])
        }
        UserEditError::Missing(_) => ApiError::not_found(error),
        UserEditError::EditorChanged | UserEditError::OwnAccount => {
            ApiError::new(StatusCode::FORBIDDEN, error)
        }
        _ => ApiError::new(StatusCode::CONFLICT, error),
    }
}

/// Hashes the `password` of a request.
async fn new_password(password: Box<str>) -> ApiResult<HashedPassword> {
    run_hashing(move || HashedPassword::new(&password)).await?.map_err(|error| match error {
        PasswordError::TooShort | PasswordError::TooLong => {
            ApiError::bad_request(error).at_field(["password"])
        }
        PasswordError::Failed(_) => {
            tracing::error!("{error}");
            ApiError::internal()
        }
    })
}

#[cfg(test)]
pub(super) fn describe() -> Operation {
    Operation::new("Every user, access link and API token.")
        .query(&[], [])
        .json::<People>(200, "The accounts, without passwords and secrets.")
        .status(503, "The users file cannot be used.")
}

#[cfg(test)]
pub(super) fn describe_changes() -> Operation {
    let max = resources_accounts::defaults::MAX_ACCOUNT_CHANGES;
    Operation::new("Who changed which user, link or token, and when.")
        .details(format!("The last {max} changes, including changes made with `resources user`."))
        .query(&[], [])
        .json::<AccountChanges>(200, "Newest first.")
        .status(503, "The users file cannot be used.")
}

#[cfg(test)]
pub(super) fn describe_undo() -> Operation {
    let days = resources_accounts::defaults::UNDO_ACCOUNT_CHANGE_MS / 86_400_000;
    describe_edit("Undoes a change of role, the creation of an account, or the removal of a user.")
        .details(format!("Only the last change to an account can be undone, for {days} days."))
        .path("id", "The `id` of the change.", "7")
}

/// The responses that all routes for changing an account share.
#[cfg(test)]
fn describe_edit(summary: &'static str) -> Operation {
    Operation::new(summary)
        .json::<AccountEdited>(200, "The change is saved and logged.")
        .status(423, "Editing is locked (`--editing off`).")
        .status(409, "A rule forbids the change, or somebody else changed the account meanwhile.")
        .status(503, "The users file cannot be used.")
}
