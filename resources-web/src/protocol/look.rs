//! Defines `look`, the message in which a dashboard tells the server which hosts it shows.

use serde::{Deserialize, Serialize};

/// The maximum size of a message from the dashboard.
pub const MAX_LOOK_BYTES: usize = 16 * 1024;

/// The maximum number of rows in one `look`.
pub(super) const MAX_ROWS: usize = 256;

/// The maximum number of hosts in detail in one `look`.
pub(super) const MAX_DETAILS: usize = 8;

/// The maximum number of metrics in one `look`.
pub(super) const MAX_METRICS: usize = 16;

/// One text frame from the dashboard.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "lowercase")]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
#[cfg_attr(test, schemars(rename = "PageMessage"))]
pub enum DashboardMessage {
    /// The hosts that the dashboard shows now.
    Look(Look),
}

/// The hosts that the dashboard shows. Each `look` replaces the one before.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub struct Look {
    /// The indices of the hosts whose rows are visible in the host table; at most 256.
    #[cfg_attr(test, schemars(length(max = MAX_ROWS)))]
    pub rows: Vec<u32>,
    /// The names of the hosts that are shown in detail; at most 8.
    #[cfg_attr(test, schemars(length(max = MAX_DETAILS)))]
    pub detail: Vec<Box<str>>,
    /// The metrics that are shown for all hosts. Each is a name, or a pattern such as
    /// `container:*:memory`; at most 16.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(test, ts(as = "Option<Vec<Box<str>>>", optional))]
    pub metrics: Vec<Box<str>>,
}

/// Why a message from the dashboard was not accepted.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum LookError {
    /// It is not a [`Look`].
    #[error("not a look: {0}")]
    Unreadable(String),
    /// It names too many hosts or metrics.
    #[error(
        "a look has at most {MAX_ROWS} rows and {MAX_DETAILS} hosts in detail, and at most \
         {MAX_METRICS} metrics"
    )]
    TooMuch,
}

impl Look {
    /// Parses a message from the dashboard.
    ///
    /// # Errors
    /// When it is not a `look`, or names too many hosts or metrics.
    pub fn read(text: &str) -> Result<Self, LookError> {
        let DashboardMessage::Look(look) =
            serde_json::from_str(text).map_err(|error| LookError::Unreadable(error.to_string()))?;
        if look.rows.len() > MAX_ROWS
            || look.detail.len() > MAX_DETAILS
            || look.metrics.len() > MAX_METRICS
        {
            return Err(LookError::TooMuch);
        }
        Ok(look)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_look_names_rows_and_hosts() {
        let look = Look::read(r#"{"type":"look","rows":[3,1],"detail":["web-1"],"new":1}"#);
        assert_eq!(
            look,
            Ok(Look { rows: vec![3, 1], detail: vec!["web-1".into()], metrics: vec![] })
        );
    }

    fn read(look: &Look) -> Result<Look, LookError> {
        Look::read(&serde_json::to_string(&DashboardMessage::Look(look.clone())).unwrap())
    }

    #[test]
    fn an_invalid_look_is_an_error_with_its_reason() {
        for bad in [
            "",
            "look",
            "[]",
            r#"{"rows":[],"detail":[]}"#,
            r#"{"type":"glance","rows":[],"detail":[]}"#,
            r#"{"type":"look","rows":[-1],"detail":[]}"#,
            r#"{"type":"look","rows":[]}"#,
            r#"{"type":"look","rows":[],"detail":[1]}"#,
        ] {
            assert!(matches!(Look::read(bad), Err(LookError::Unreadable(_))), "{bad}");
        }
        let rows = |count: u32| Look { rows: (0..count).collect(), ..Look::default() };
        assert!(read(&rows(256)).is_ok());
        assert_eq!(read(&rows(257)), Err(LookError::TooMuch));
        let detail = |count: usize| Look { detail: vec!["a".into(); count], ..Look::default() };
        assert!(read(&detail(8)).is_ok());
        assert_eq!(read(&detail(9)), Err(LookError::TooMuch));
        let metrics = |count: usize| Look { metrics: vec!["a".into(); count], ..Look::default() };
        assert!(read(&metrics(16)).is_ok());
        assert_eq!(read(&metrics(17)), Err(LookError::TooMuch));
    }
}
