//! Generates the pages of `docs/reference/` that cover several crates, as only this crate depends
//! on all of them.
//!
//! `resources-web` generates the page of routes, and `tests/it/observability` generates
//! `telemetry.md`.

mod commands;
mod compose;
mod metrics;
mod rules;
mod variables;

use clap::{Command, CommandFactory as _};

/// The command-line definition of every program.
fn programs() -> [Command; 7] {
    [
        resources_tracker::CommandLine::command(),
        resources_inspector::CommandLine::command(),
        resources_checker::CommandLine::command(),
        resources_analyzer::CommandLine::command(),
        resources_observer::CommandLine::command(),
        resources_web::CommandLine::command(),
        crate::Arguments::command(),
    ]
}

#[test]
fn generated_commands_are_current() {
    commands::page(&commands::with_subcommands(programs())).keep_current("commands.md");
}

#[test]
fn generated_variables_are_current() {
    variables::page(&commands::with_subcommands(programs())).keep_current("variables.md");
}

#[test]
fn every_variable_in_the_sources_is_in_the_reference() {
    let missing = variables::undescribed(&commands::with_subcommands(programs()));
    assert!(missing.is_empty(), "describe {missing:?} in src/reference/other_variables.md");
}

#[test]
fn generated_metrics_are_current() {
    metrics::host_page().keep_current("metrics.md");
}

#[test]
fn generated_collectors_are_current() {
    metrics::collector_page().keep_current("collectors.md");
}

#[test]
fn generated_rules_are_current() {
    rules::page().keep_current("rules.md");
}
