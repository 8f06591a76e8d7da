//! Lists the data of `resources up` for a backup that a hub can restore.
//!
//! Each entry has the path at which every layout of a hub keeps that file. Such a backup has no
//! certificates, credentials or operator's files, so a restore replaces only the files that it has.

use std::path::Path;

use resources_accounts::{FILE_NAME as USERS_FILE, Users};
use resources_core::service::{Failure, now_ms};
use resources_service::editing::{LOG_FILE, Part};
use resources_status::{CLOSED_PAGES, PAST_SETTINGS};

use super::{Entry, Kind, Manifest};
use crate::hub::paths::{DASHBOARD_SETTINGS_DIR, OBSERVER_STATE_DIR, WEB_STATE_DIR};

/// Describes the data of `resources up --history HISTORY`.
pub(crate) fn manifest(history: &Path) -> Result<Manifest, Failure> {
    if !history.is_file() {
        return Err(settings_failure!(
            "there is no history in {}; name the file that `resources up --history` has written",
            history.display()
        ));
    }
    let (web, observer) = (Path::new(WEB_STATE_DIR), Path::new(OBSERVER_STATE_DIR));
    let beside = |extension| history.with_added_extension(extension);
    let mut files = vec![
        (beside("observer"), observer.join("alerts.sqlite"), 0o600),
        (beside("observer.reactions"), observer.join("alerts.sqlite.reactions"), 0o600),
        (history.to_owned(), web.join("history.sqlite"), 0o600),
    ];
    for extension in ["results.json", PAST_SETTINGS, CLOSED_PAGES]
        .map(str::to_owned)
        .into_iter()
        .chain(page_records(history))
    {
        files.push((
            history.with_extension(&extension),
            web.join(format!("history.{extension}")),
            0o600,
        ));
    }
    // An empty users file would remove the hub's admin.
    let users = history.with_file_name(USERS_FILE);
    files.extend(has_users(&users).then(|| (users, web.join(USERS_FILE), 0o600)));
    let (settings, hub) = (history.with_file_name("settings"), Path::new(DASHBOARD_SETTINGS_DIR));
    for part in Part::ALL {
        for name in [&part.file_name(), LOG_FILE] {
            let file = Path::new(part.name()).join(name);
            files.push((settings.join(&file), hub.join(file), 0o660));
        }
    }
    files.retain(|(source, ..)| source.try_exists().unwrap_or(true));
    let entry = |(from, path, mode)| Entry {
        path,
        source: Some(from),
        kind: Kind::File,
        mode,
        owner: None,
    };
    let entries = files.into_iter().map(entry).collect();
    Ok(Manifest {
        made_ms: now_ms(),
        layout: None,
        broker: None,
        host: None,
        authority: None,
        entries,
    })
}

/// Changes a backup of `resources up`, which is unpacked in `work_dir`, so that it publishes no private
/// status page on the hub whose files are below `root`.
pub(crate) fn keep_pages_closed(
    manifest: &mut Manifest,
    work_dir: &Path,
    root: &Path,
) -> Result<(), Failure> {
    let below = |dir: &str| root.join(dir.trim_start_matches('/'));
    let (history, entries) = (below(WEB_STATE_DIR).join("history.sqlite"), &mut manifest.entries);
    let path = history.with_extension(CLOSED_PAGES);
    if entries.iter().all(|entry| entry.path != path) {
        entries.push(Entry { path, source: None, kind: Kind::File, mode: 0o600, owner: None });
    }
    let unpacked = |path: &Path| {
        let number = entries.iter().position(|entry| entry.path == path);
        work_dir.join(number.unwrap_or(entries.len()).to_string())
    };
    let dir = below(DASHBOARD_SETTINGS_DIR).join(Part::Status.name());
    resources_status::keep_pages_closed(&history, &dir, unpacked).map_err(|it| failure!("{it}"))
}

/// The extensions of the files beside `history` that record what each status page has published.
fn page_records(history: &Path) -> Vec<String> {
    let stem = format!("{}.", history.file_stem().unwrap_or_default().to_string_lossy());
    let beside = history.with_file_name(".").read_dir().into_iter().flatten().flatten();
    let extensions =
        beside.filter_map(|it| Some(it.file_name().to_str()?.strip_prefix(&stem)?.to_owned()));
    extensions
        .filter(|it| it.starts_with("status.") && it.rsplit('.').next() == Some("json"))
        .collect()
}

/// Whether the users file at `path` has users. An unreadable file counts as having some.
pub(crate) fn has_users(path: &Path) -> bool {
    path.exists() && Users::open(path).map_or(true, |users| users.has_user().unwrap_or(true))
}
