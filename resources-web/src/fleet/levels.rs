//! Decides which levels of an analysis are really known. The message format requires both
//! `cpu_result` and `level`, so a sender writes LOW even if it has measured nothing.

use resources_model::contract::{Analysis, Level};

/// The level of the CPU.
pub(super) fn cpu_level(analysis: &Analysis) -> Option<Level> {
    let is_known = !analysis.cpu_percentage.is_nan()
        || analysis.cpu_result != Level::Low
        || is_level_alone(analysis);
    is_known.then_some(analysis.cpu_result)
}

/// The highest level of all resources.
pub(super) fn host_level(analysis: &Analysis) -> Option<Level> {
    let is_known = !analysis.resources.is_empty()
        || analysis.level != Level::Low
        || cpu_level(analysis).is_some();
    is_known.then_some(analysis.level)
}

/// Whether this is the smallest analysis that docs/reference/messages.md allows, in which a client
/// reports only a level.
fn is_level_alone(analysis: &Analysis) -> bool {
    analysis.resources.is_empty()
        && analysis.figures.is_empty()
        && analysis.run.is_none()
        && analysis.load_average.is_none()
        && analysis.networks.is_empty()
        && analysis.temperatures.is_empty()
}
