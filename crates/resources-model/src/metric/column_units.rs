//! The units of the columns that the tracker's built-in collectors report. A test in
//! `resources-cli` compares this table with the collectors.
//!
//! A collector reports a list of items, such as containers. A column is a number that each of those
//! items has, such as `memory`.

/// Each kind of list, with the name and the unit of each column.
const UNITS: &[(&str, &[(&str, &str)])] = &[
    ("battery", &[("charge", "%"), ("health", "%"), ("power", "W")]),
    ("btrfs", &[("missing", ""), ("errors", ""), ("metadata", "%"), ("unallocated", "B")]),
    (
        "check",
        &[
            ("duration", "ms"),
            ("lookup", "ms"),
            ("connect", "ms"),
            ("tls", "ms"),
            ("answer", "ms"),
            ("transfer", "ms"),
            ("certificate_left", "%"),
            ("certificate_days", "d"),
            ("loss", "%"),
        ],
    ),
    (
        "container",
        &[
            ("cpu", "%"),
            ("memory", "B"),
            ("memory_limit", "B"),
            ("memory_used", "%"),
            ("throttled", "%"),
            ("read_bytes", "B/s"),
            ("written_bytes", "B/s"),
            ("received", "B/s"),
            ("transmitted", "B/s"),
            ("restarts", ""),
            ("oom_kills", ""),
        ],
    ),
    ("fan", &[("speed", "rpm"), ("min", "rpm")]),
    (
        "gpu",
        &[
            ("usage", "%"),
            ("memory", "B"),
            ("memory_used", "%"),
            ("shared_memory", "B"),
            ("temperature", "°C"),
            ("power", "W"),
        ],
    ),
    ("oom", &[("recent", "")]),
    ("pressure", &[("some", "%"), ("full", "%")]),
    ("raid", &[("disks", ""), ("active", ""), ("failed", ""), ("spare", ""), ("progress", "%")]),
    (
        "smart",
        &[
            ("temperature", "°C"),
            ("wear", "%"),
            ("spare", "%"),
            ("hours", ""),
            ("reallocated", ""),
            ("pending", ""),
            ("uncorrectable", ""),
            ("media_errors", ""),
        ],
    ),
    ("traffic", &[("received", "B"), ("transmitted", "B"), ("total", "B"), ("quota_used", "%")]),
    ("ups", &[("charge", "%"), ("runtime", "s"), ("load", "%")]),
    (
        "zpool",
        &[
            ("used", "%"),
            ("size", "B"),
            ("free", "B"),
            ("device_errors", ""),
            ("data_errors", ""),
            ("scrub_age", "s"),
            ("progress", "%"),
        ],
    ),
];

/// The unit of a column. `None` if no built-in collector has that column.
#[must_use]
pub fn unit_of_column(kind: &str, column: &str) -> Option<&'static str> {
    let (_, columns) = UNITS.iter().find(|(known, _)| *known == kind)?;
    columns.iter().find(|(known, _)| *known == column).map(|(_, unit)| *unit)
}
