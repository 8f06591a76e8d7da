//! Keeps existing log filters working after a module is renamed or moved.
//!
//! A filter such as `--log resources_web::history=debug` is part of an operator's settings, and the
//! target of a log line is the path of its module. So a module that logs gets a row here when it is
//! renamed or moved.
//!
//! A module that is merged into a larger one gets no row. A filter for its former path would then
//! apply to the whole larger module, and could hide lines that it never named.

use tracing_subscriber::filter::Targets;

/// Pairs of a module's former path, which a filter may still name, and its current path.
const ALIASES: &[(&str, &str)] = &[
    // Code that lives in an internal crate.
    ("resources_service::editing", "resources_service::editing"),
    ("resources_core::service", "resources_service"),
    ("resources_observer::filter", "resources_rules::filter"),
    ("resources_web::handover", "resources_history::handover"),
    ("resources_web::history", "resources_history"),
    ("resources_web::oidc", "resources_accounts::oidc"),
    ("resources_web::status_page", "resources_status"),
    ("resources_web::users", "resources_accounts"),
    // Modules that were renamed.
    ("resources::commands::host::add::machine", "resources::commands::host::add::handshake"),
    ("resources::commands::host::add::relay", "resources::commands::host::provisioner"),
    ("resources::commands::host::add::upgrade", "resources::commands::host::upgrade"),
    ("resources::commands::host::serve::answers", "resources::commands::host::serve::handler"),
    ("resources::hub::all_in_one::supervisor", "resources::hub::supervisor"),
    ("resources::hub::backup::placing", "resources::hub::backup::staging"),
    ("resources::hub::logins", "resources::hub::credentials"),
    ("resources::hub::offer", "resources::hub::install_command"),
    ("resources_accounts::marks", "resources_accounts::login_marker"),
    ("resources_checker::folder", "resources_checker::output_dir"),
    ("resources_history::room", "resources_history::eviction"),
    ("resources_history::rows", "resources_history::legacy"),
    ("resources_inspector::machine", "resources_inspector::host"),
    ("resources_observer::alerts::judge", "resources_observer::alerts::persistent_engine"),
    ("resources_observer::alerts::raised", "resources_observer::alerts::past_alerts"),
    ("resources_observer::reactions", "resources_observer::notifications"),
    (
        "resources_observer::reactions::heartbeat",
        "resources_observer::notifications::heartbeat_url",
    ),
    (
        "resources_observer::reactions::notifier::own_alerts",
        "resources_observer::notifications::notifier::hub_alerts",
    ),
    ("resources_observer::sign_of_life", "resources_observer::heartbeat"),
    ("resources_status::file::format", "resources_status::settings_format"),
    ("resources_status::file::page", "resources_status::settings_format"),
    ("resources_tracker::spool::folder", "resources_tracker::spool::directory"),
    ("resources_web::alerts_feed::removals", "resources_web::alerts_feed::publisher"),
    ("resources_web::alerts_feed::signs", "resources_web::alerts_feed::heartbeats"),
    ("resources_web::api::machines", "resources_web::api::host_management"),
    ("resources_web::api::machines::carried", "resources_web::api::host_management::moves"),
    ("resources_web::api::people", "resources_web::api::users"),
    ("resources_web::history::room", "resources_history::eviction"),
    ("resources_web::history::rows", "resources_history::legacy"),
    ("resources_web::status_page::file::page", "resources_status::settings_format"),
    ("resources_web::users::marks", "resources_accounts::login_marker"),
    ("resources_web::seldom_log", "resources_web::throttled_log"),
];

/// Extends each target of `filter` to the modules in [`ALIASES`]. A more specific target wins.
pub(super) fn expand(filter: Targets) -> Targets {
    let mut named: Vec<_> = filter.iter().collect();
    named.sort_by_key(|(target, _)| target.len());
    let implied = named.iter().flat_map(|&(target, level)| {
        ALIASES
            .iter()
            .filter_map(move |(alias, module)| Some((current_path(target, alias, module)?, level)))
    });
    filter.clone().with_targets(implied).with_targets(&filter)
}

/// The path that `target` also means, given that `alias` stands for `module`.
fn current_path(target: &str, alias: &str, module: &str) -> Option<String> {
    if let Some(below) = target.strip_prefix(alias) {
        return Some(format!("{module}{below}"));
    }
    // If `target` is a parent of the former path, it must cover the current module too. If it is
    // also a parent of the current module, it already does. Add nothing then, because the added
    // path would be more specific than `target` and could override another directive.
    (alias.starts_with(target) && !module.starts_with(target)).then(|| module.to_owned())
}
