//! Defines the messages that services exchange, with their routing keys and their validation.
//!
//! Nothing here does I/O or reads a clock. `docs/reference/messages.md` is the reference for users,
//! and the files in `resources-core/tests/golden` fix the exact bytes.
//!
//! Types that are already part of a released API, such as [`Alert`], cannot gain fields, because
//! other programs construct them with struct literals. Newer fields are in wrapper types such as
//! [`AlertMessage`], which are decoded from the same JSON.

mod acknowledgement;
mod alert;
mod alert_item;
mod alert_message;
mod alert_progress;
mod alert_resource;
mod analysis;
mod analysis_message;
mod coverage;
mod custom_metric;
mod decode;
mod display_name;
mod earlier;
mod fields;
mod heartbeat;
mod host;
mod join;
mod labels;
mod level;
mod list;
mod log_lines;
mod measure;
mod parts;
mod range;
mod received;
mod rejection;
mod removal;
mod report;
mod report_message;
mod resource_levels;
mod routing_key;
mod sample;
mod silence;
mod silence_message;
mod trace;

use std::num::NonZeroU16;

pub use crate::clock::MAX_TIME_MS;
pub use acknowledgement::{Acknowledgement, AcknowledgementMessage};
pub use alert::{Alert, AlertDetails, AlertKind, AlertState};
pub use alert_item::AlertItem;
pub use alert_message::{AlertMessage, EndReason};
pub use alert_progress::{AlertDelivery, AlertEdit, AlertProgress, Recurrence};
pub use alert_resource::{AlertResource, ResourceScope};
pub use analysis_message::{AnalysedSample, AnalysisMessage};
pub use coverage::{Coverage, Unreadable, UnreadableCode};
pub use custom_metric::CustomMetric;
pub use decode::object as parse_object;
#[doc(hidden)]
pub use decode::{JsonError, classified_object};
pub use display_name::{DisplayName, DisplayNameError};
pub use earlier::{Earlier, Skipped};
pub use heartbeat::{ChannelStatus, CheckRule, ConfigError, Heartbeat, Instance, PendingAlert};
pub use host::{HostName, HostNameError, MAX_HOST_BYTES};
pub use labels::{LabelError, Labels};
pub use level::{Level, Thresholds, ThresholdsError};
pub use list::{
    Column, Item, ItemState, List, has_all_running, may_omit_problems, repair_items,
    unreadable_item,
};
pub use log_lines::LogLines;
pub use measure::MeasureMessage;
pub use parts::{
    BlockDevice, CpuModes, Disk, FailedService, Inodes, Memory, Network, Process, System,
    Temperature, Usage,
};
pub use range::is_in_seconds;
pub use received::ReceivedMeasure;
pub use rejection::Rejection;
pub use removal::Removal;
pub use report::{Report, RuleText, RuleThreshold};
pub(crate) use report_message::OtherFields;
pub use report_message::{HostSettings, ReportMessage};
pub use resource_levels::{Levels, NoLevels, ResourceLevel, ResourceThresholds};
#[doc(hidden)]
pub use routing_key::last_word;
pub use routing_key::{Kind, RoutingKey, Topic, TopicError};
pub use sample::{Analysis, Measure};
pub use silence::Silence;
pub use silence_message::{Repeat, SilenceMessage};
pub use trace::{TRACE_HEADER, TraceIdText, TraceParent, TraceParentError};

// The former names, which programs of earlier versions use.
pub use self::{
    ChannelStatus as TargetStatus, ConfigError as FileMistake, CustomMetric as Figure,
    Heartbeat as SignOfLife, RuleThreshold as RuleLimit,
};

/// Implements `as_str`, `FromStr` and `Display` for a string newtype whose `new` validates the
/// text.
#[doc(hidden)]
#[macro_export]
macro_rules! checked_text {
    ($name:ident, $error:ident) => {
        impl $name {
            /// The text itself.
            #[must_use]
            pub fn as_str(&self) -> &str {
                &self.0
            }
        }

        impl std::str::FromStr for $name {
            type Err = $error;

            fn from_str(text: &str) -> Result<Self, $error> {
                Self::new(text)
            }
        }

        impl std::fmt::Display for $name {
            fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                f.pad(&self.0)
            }
        }
    };
}
pub(crate) use checked_text;

/// The largest message body that any service accepts, in bytes (256 KiB).
pub const MAX_BODY_BYTES: usize = 256 * 1024;

/// The size limit of the brokers that Resources sets up, and the most that a reader holds of one
/// body (272 KiB). It leaves room for the headers, which NATS counts too.
pub const MAX_MESSAGE_BYTES: usize = MAX_BODY_BYTES + 16 * 1024;

/// How many messages a stream may send ahead to a service. Their bodies take at most 68 MiB.
pub const STREAM_PREFETCH: NonZeroU16 = NonZeroU16::new(256).expect("not zero");

/// The largest integer in a message: 2^53 − 1, which every JSON reader represents exactly.
pub const MAX_INTEGER: u64 = (1 << 53) - 1;
