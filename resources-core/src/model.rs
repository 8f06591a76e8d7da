//! Lists the items of `resources-model` that are public. An item that is added here is frozen at
//! the next release, so the crates of this workspace import `resources-model` directly.

/// Tracks which alerts are active, from the messages in their stream.
pub mod alerts {
    pub use resources_model::alerts::{
        ActiveAlert, ActiveAlerts, AlertKey, Cleared, MAX_ACTIVE, MAX_ENDED, Raised,
    };
}

/// Computes when a local time of day recurs.
pub mod calendar {
    pub use resources_model::calendar::{
        DAY_MS, Days, TimeZone, Weekday, is_same_day, time_of_day_ms, times,
    };
}

/// Combines the votes of locations into the verdict of a check.
pub mod checks {
    pub use resources_model::checks::{
        CERTIFICATE_LEFT_PERCENT, CauseCode, DEFAULT_DIR, DEFAULT_FOLDER, DISCONNECTED,
        DISPLAY_NAME, Expiry, FAILURES, FILE, GROUP, HOLD_MS, Number, Quorums, REFUSED, RENEW_DAYS,
        Reach, TARGET, Verdict, Vote, agree, host_of_target, is_disconnected, outline,
    };
}

/// Defines the messages that services exchange, with their routing keys and their validation.
///
/// Structs such as [`Alert`](contract::Alert) cannot gain fields, because other programs construct
/// them. Newer fields are in types such as [`AlertMessage`](contract::AlertMessage), which are
/// decoded from the same JSON.
pub mod contract {
    pub use resources_model::contract::{
        Acknowledgement, Alert, AlertDelivery, AlertDetails, AlertEdit, AlertItem, AlertKind,
        AlertMessage, AlertProgress, AlertResource, AlertState, AnalysedSample, Analysis,
        AnalysisMessage, BlockDevice, ChannelStatus, CheckRule, Column, ConfigError, Coverage,
        CpuModes, CustomMetric, Disk, DisplayName, DisplayNameError, Earlier, EndReason,
        FailedService, Figure, FileMistake, Heartbeat, HostName, HostNameError, HostSettings,
        Inodes, Item, ItemState, Kind, LabelError, Labels, Level, Levels, List, LogLines,
        MAX_BODY_BYTES, MAX_HOST_BYTES, MAX_INTEGER, MAX_TIME_MS, Measure, MeasureMessage, Memory,
        Network, NoLevels, Process, ReceivedMeasure, Recurrence, Rejection, Removal, Repeat,
        Report, ReportMessage, ResourceLevel, ResourceScope, ResourceThresholds, RoutingKey,
        RuleLimit, RuleText, RuleThreshold, SignOfLife, Silence, SilenceMessage, Skipped, System,
        TRACE_HEADER, TargetStatus, Temperature, Thresholds, ThresholdsError, Topic, TopicError,
        TraceIdText, TraceParent, TraceParentError, Unreadable, UnreadableCode, Usage,
        is_in_seconds, parse_object,
    };
}

/// Matches names against glob patterns with `*`, `?`, `[0-3]` and `{a,b}`.
pub mod glob {
    pub use resources_model::glob::{Glob, GlobError};
}

/// Presents a sample as named numbers with units.
pub mod metric {
    pub use resources_model::metric::{
        Family, Metric, MetricName, MetricPattern, Sample, unit_of_column,
    };
}

/// Parses and formats the texts that people type and read.
pub mod text {
    pub use resources_model::text::{
        EncodingError, Word, clean, decode, escape_direction_marks, is_direction_mark, is_utf16,
        line_at, list, number, parse_duration, parse_listen_address, parse_percentage, parse_size,
        parse_switch, parse_traffic, plain_line, without_direction_marks, without_mark,
        without_types,
    };
}

/// Computes the usual range of a metric.
pub mod usual {
    pub use resources_model::usual::{
        HOUR_MS, HOURS_BACK, Timescale, band, is_learned, learned_hours,
    };
}
