//! Tells `resources repair` how to salvage a damaged users file.

use resources_store::Format;
use resources_store::repair::{DatabaseKind, SalvagedTable};
use rusqlite::Connection;

use super::users::FORMAT;

/// How the users file is repaired. Sessions are not salvaged, because the damaged file may still
/// hold a session that was ended, which must not become valid again.
pub const REPAIR: DatabaseKind = DatabaseKind {
    name: "users",
    format: &Format {
        program: "server",
        application_id: FORMAT.application_id,
        versions: FORMAT.versions,
        page_bytes: 4_096,
        cache_bytes: 0,
        log_bytes: 0,
    },
    tables: Some(&["account", "change"]),
    read: |_| Ok(()),
    finish,
};

/// Makes the salvaged rows safe to use, and returns the lines of the report.
fn finish(
    new: &Connection,
    _: &Connection,
    saved: &[SalvagedTable],
) -> rusqlite::Result<Vec<String>> {
    // Disable undo for all changes. A later change may be missing from the salvaged log, and an
    // undo would then overwrite it.
    new.execute("UPDATE change SET undo = NULL", [])?;
    // A link or token refers to its creator by name. If the creator's account was lost, clear that
    // reference, or a new user of that name would become the creator. Also lower the role to
    // viewer: a link or token never has a higher role than its creator, and the creator's role is
    // now unknown.
    let mut orphans = new.prepare(
        "UPDATE account SET made_by = NULL, role = 'viewer'
         WHERE made_by NOT IN (SELECT name FROM account) RETURNING name",
    )?;
    let orphans: Vec<String> =
        orphans.query_map([], |row| row.get(0))?.collect::<Result<_, _>>()?;
    let mut names = new.prepare("SELECT name FROM account ORDER BY name")?;
    let names: Vec<String> = names.query_map([], |row| row.get(0))?.collect::<Result<_, _>>()?;
    let mut report =
        vec![format!("saved {} users, links and tokens: {}", names.len(), names.join(", "))];
    if saved.iter().any(|one| one.table == "account" && !one.gaps.is_empty()) {
        report.push(
            "lost all others; add them again, such as with `resources user add NAME --role admin`"
                .to_owned(),
        );
    }
    if !orphans.is_empty() {
        report.push(format!(
            "lost the makers of these links and tokens, which are viewers now: {}",
            orphans.join(", ")
        ));
    }
    report.push("lost all sessions: everybody signs in again".to_owned());
    Ok(report)
}
