//! Decides which role may see and change each top-level key of the settings. A key that is not
//! named here needs an admin.

use axum::http::StatusCode;
use resources_accounts::Role;
use resources_service::editing::{Changed, Part};
use serde_json::{Map, Value, json};

use crate::error::{ApiError, ApiResult};

/// The lowest role that may change the top-level `key`.
fn role_to_change(part: Part, key: &str) -> Role {
    match (part, key) {
        (Part::Rules, "default" | "group" | "host" | "check")
        | (Part::Levels | Part::Hosts, _)
        | (Part::Status, "note" | "withdrawn") => Role::Operator,
        _ => Role::Admin,
    }
}

/// Whether `role` may see `key`. Keys that only admins may change are hidden from others, because
/// they contain the addresses that the hub connects to, such as webhook URLs. The status page's
/// settings contain no such addresses, so everybody may see them.
pub(super) fn may_see(role: Role, part: Part, key: &str) -> bool {
    role >= Role::Admin || part == Part::Status || role_to_change(part, key) < Role::Admin
}

/// Returns `table` with only the keys that `role` may see.
pub(super) fn visible(role: Role, part: Part, table: Value) -> Value {
    let mut table = if let Value::Object(table) = table { table } else { Map::new() };
    table.retain(|key, _| may_see(role, part, key));
    let mut table = table.into();
    if part == Part::Status && role < Role::Operator {
        remove_secrets(&mut table);
    }
    table
}

/// Removes the secrets of private status pages, at any depth. The pages stay private, also if the
/// result is used as settings. Unlike other secrets, operators may read these, to pass a link on.
pub(super) fn remove_secrets(settings: &mut Value) {
    let Value::Object(table) = settings else { return };
    if table.get("secret").is_some_and(Value::is_string) {
        table.remove("secret");
        table.insert("private".to_owned(), true.into());
    }
    table.values_mut().for_each(remove_secrets);
}

/// Hides those secrets in an edit of the change log.
pub(super) fn hide_secrets(Changed { path, before, after }: &mut Changed) {
    for value in [before, after] {
        if value.is_string() && path.last().is_some_and(|key| key == "secret") {
            *value = json!({"hidden": true});
        }
        remove_secrets(value);
    }
}

/// Fails with 403 unless `role` may change the value at each of `paths`.
pub(super) fn check<'a>(
    role: Role,
    part: Part,
    paths: impl IntoIterator<Item = &'a Vec<String>>,
) -> ApiResult<()> {
    let mut keys = paths.into_iter().map(|path| match &**path {
        // A further status page has the same keys as the top level.
        [first, _, key, ..] if part == Part::Status && first == "page" => key,
        path => path.first().map_or("", String::as_str),
    });
    keys.find(|key| role < role_to_change(part, key)).map_or(Ok(()), |key| {
        let message = format!("only an admin may change {key:?} in the {}", part.name());
        Err(ApiError::new(StatusCode::FORBIDDEN, message))
    })
}
