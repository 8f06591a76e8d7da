//! The flags for changing things on the page.

use clap::Args;
use resources_core::editing::SettingsDir;
use resources_core::text::parse_switch;

/// Settings of editing on the page.
#[derive(Debug, Clone, Args)]
#[command(next_help_heading = "Editing on the page")]
pub struct EditingArgs {
    /// Where the page's settings are.
    #[command(flatten)]
    pub folder: SettingsDir,

    /// `off` locks the page: nobody changes settings, machines or people there, or by the API. What was
    /// set stays in force.
    #[arg(
        long,
        value_name = "on|off",
        env = "RESOURCES_EDITING",
        default_value = "on",
        action = clap::ArgAction::Set,
        value_parser = parse_switch
    )]
    pub editing: bool,
}
