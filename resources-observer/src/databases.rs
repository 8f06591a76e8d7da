//! The files of the observer, for `resources repair`.

use resources_store::repair::Kind;

/// How the state of alerts and that of reactions are repaired.
pub const DATABASES: [&Kind; 2] = [&crate::alerts::REPAIR, &crate::notifications::REPAIR];
