//! Checks the parts of a hub in one container, which has no systemd to ask.

use resources_core::checks;
use resources_core::service::read_mistakes;
use resources_web::BasePath;

use super::finding::Findings;
use super::{list_writers, settings_files};
use crate::http::ApiClient;
use crate::hub::all_in_one::{self, PARTS};
use crate::hub::layout::is_all_in_one;
use crate::hub::paths::CHECKER;

/// Checks the parts of the all-in-one container, which has no systemd to ask, and returns a client
/// for its web server. Does nothing on other hosts.
pub(super) async fn check(findings: &mut Findings) -> Option<ApiClient> {
    if !is_all_in_one() {
        return None;
    }
    for part in PARTS {
        match all_in_one::check(part).await {
            Ok(()) => findings.ok("service", format!("{} runs", part.name)),
            Err(why) => {
                findings.wrong(
                    "service",
                    format!("{}: {why}", part.name),
                    "see the container's log",
                );
            }
        }
        if let Some(file) = part.health_file() {
            settings_files::report(&read_mistakes(&file), findings);
        }
        if part.name == CHECKER
            && let Ok(list) = std::fs::read(part.runtime_directory().join(checks::FILE))
        {
            list_writers::judge_checks(&list, findings);
        }
    }
    let base_path = std::env::var("RESOURCES_BASE_PATH").ok();
    let base_path = base_path.and_then(|path| BasePath::parse(&path).ok());
    all_in_one::web_client(&base_path.map_or_else(|| "/".to_owned(), |path| path.to_string()))
}
