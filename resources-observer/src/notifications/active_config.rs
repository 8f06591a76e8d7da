//! What the last good rules file says.

use resources_rules::Rules;

use super::Channels;

/// The rules and reactions in force.
#[derive(Debug, Clone)]
pub(crate) struct ActiveConfig {
    pub(crate) rules: Rules,
    /// `None` while they cannot be used. Alerts and notifications wait until then.
    pub(crate) channels: Option<Channels>,
}
