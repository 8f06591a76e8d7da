//! Decides which role may see and change each top-level key of the settings. A key that is not
//! named here needs an admin.

use axum::http::StatusCode;
use resources_accounts::Role;
use resources_service::editing::Part;
use serde_json::{Map, Value};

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
    table.into()
}

/// Fails with 403 unless `role` may change the value at each of `paths`.
pub(super) fn check<'a>(
    role: Role,
    part: Part,
    paths: impl IntoIterator<Item = &'a Vec<String>>,
) -> ApiResult<()> {
    let mut keys = paths.into_iter().map(|path| path.first().map_or("", String::as_str));
    keys.find(|key| role < role_to_change(part, key)).map_or(Ok(()), |key| {
        let message = format!("only an admin may change {key:?} in the {}", part.name());
        Err(ApiError::new(StatusCode::FORBIDDEN, message))
    })
}
