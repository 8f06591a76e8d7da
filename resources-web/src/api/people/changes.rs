//! `/api/v1/people/changes`: the log of changes to accounts, and undoing one.

use axum::Json;
use axum::extract::Path;
use axum::extract::rejection::PathRejection;
use resources_core::service::now_ms;

use super::as_admin;
use crate::api::request::Context;
use crate::error::{ApiError, ApiResult};
#[cfg(test)]
use crate::operation::Operation;
use crate::protocol::{AccountChanges, AccountEdited};

pub(in crate::api) async fn list(cx: Context) -> ApiResult<Json<AccountChanges>> {
    cx.require_no_query()?;
    let changes = match &cx.state.access.users {
        Some(file) => file.with(|users| users.changes(now_ms())).await?,
        None => Vec::new(),
    };
    Ok(Json(AccountChanges { changes }))
}

pub(in crate::api) async fn undo(
    cx: Context,
    id: Result<Path<u64>, PathRejection>,
) -> ApiResult<Json<AccountEdited>> {
    let Path(id) = id.map_err(|_| ApiError::bad_request("the id of a change is a number"))?;
    as_admin(cx, move |users, by| users.undo(by, id)).await
}

#[cfg(test)]
pub(in crate::api) fn describe() -> Operation {
    let most = resources_accounts::defaults::MAX_ACCOUNT_CHANGES;
    Operation::new("Who changed which user, link or token, and when.")
        .details(format!("The last {most} changes, also those of `resources user`."))
        .query(&[], [])
        .json::<AccountChanges>(200, "Newest first.")
        .status(503, "The users file cannot be used.")
}

#[cfg(test)]
pub(in crate::api) fn describe_undo() -> Operation {
    let days = resources_accounts::defaults::UNDO_ACCOUNT_CHANGE_MS / 86_400_000;
    super::describe_edit("Undoes a new role, a new account or the removal of a user.")
        .details(format!("Only the last change to an account can be undone, for {days} days."))
        .path("id", "The `id` of the change.", "7")
}
