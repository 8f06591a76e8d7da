//! Ranks problems, for the title of a notification and the order in a summary.

use resources_model::alert_subject::{AlertSubject, is_outage};
use resources_model::contract::{AlertKind, AlertMessage};

/// How bad a problem is, from least to worst.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Severity {
    Notice,
    Warning,
    Threshold,
    Failure,
    /// A host, a location or the whole fleet cannot be seen at all.
    Blackout,
}

impl Severity {
    pub(super) fn of(alert: &AlertMessage) -> Self {
        match (AlertSubject::of(alert), alert.kind) {
            (AlertSubject::Pipeline | AlertSubject::CutOff, _)
            | (_, AlertKind::Silent | AlertKind::Stopped) => Self::Blackout,
            (
                AlertSubject::Certificate(_)
                | AlertSubject::Domain(_)
                | AlertSubject::HubCertificate,
                _,
            )
            | (_, AlertKind::Filling) => Self::Warning,
            // Among these kinds, only a warning has a `level`. A real failure has none.
            (_, kind) if is_outage(kind) => alert.level.map_or(Self::Failure, |_| Self::Warning),
            (_, AlertKind::Level) => Self::Threshold,
            _ => Self::Notice,
        }
    }
}
