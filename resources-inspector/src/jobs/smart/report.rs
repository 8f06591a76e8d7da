//! Parses the JSON output of `smartctl`. Any field may be missing or implausible without affecting
//! the others.

use resources_model::contract::MAX_INTEGER;
use serde_json::Value;

use super::devices::SmartDevice;

/// The outcome of querying a device.
#[derive(Debug, Clone, PartialEq)]
pub(super) enum DriveResponse {
    Report(Box<Report>),
    Asleep,
    /// The device is in deep sleep or does not respond. `smartctl` cannot tell these apart.
    DeepSleep,
    /// The device was not queried, as nothing has used it since its last report.
    Idle,
    /// The device does not support SMART, or not with this device type. The text is
    /// `cause; remedy`.
    Unsupported(String),
    /// The device identifies itself, but its SMART commands fail.
    NoData,
    /// The device cannot be queried, which says nothing about its health.
    Unreadable(String),
    /// The query failed or timed out, which may be the device's fault.
    Failed(String),
}

/// The error counts, in this order: reallocated, pending and uncorrectable sectors, and media
/// errors.
pub(super) type Counts = [Option<u64>; 4];

/// A disk's SMART report.
#[derive(Debug, Clone, Default, PartialEq)]
pub(super) struct Report {
    pub(super) model: Option<String>,
    pub(super) serial: Option<String>,
    /// The World Wide Name, in an arbitrary format that is only used for comparison.
    pub(super) wwn: Option<String>,
    pub(super) firmware: Option<String>,
    pub(super) protocol: Option<String>,
    pub(super) passed: Option<bool>,
    /// Why the disk is failing, according to its own thresholds.
    pub(super) failures: Vec<Failure>,
    pub(super) has_failed_self_test: bool,
    pub(super) celsius: Option<f64>,
    /// The used share of the rated endurance, in percent; may exceed 100.
    pub(super) wear: Option<u64>,
    pub(super) spare: Option<u64>,
    pub(super) hours: Option<u64>,
    pub(super) counts: Counts,
}

/// One reason why a disk reports that it is failing.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct Failure {
    pub(super) text: String,
    is_temperature: bool,
}

impl Failure {
    /// A failure that is described by `text`, where `name` is the disk's own term for its cause.
    fn named(name: &str, text: String) -> Self {
        Self { text, is_temperature: name.to_lowercase().contains("temperature") }
    }
}

/// The index of the temperature's bit in [`NVME_WARNINGS`].
const NVME_TEMPERATURE_BIT: usize = 1;

/// The meanings of the bits in NVMe's `critical_warning`, starting with the lowest.
const NVME_WARNINGS: [&str; 6] = [
    "spare blocks are used up",
    "its temperature is beyond its threshold",
    "its reliability is degraded",
    "it has become read-only",
    "the backup of its cache has failed",
    "its persistent memory has become read-only",
];

/// The ATA attributes whose normalised value is the remaining life in percent, most reliable first.
const LIFE_LEFT: [(u64, &str); 7] = [
    (202, "Percent_Lifetime_Remain"),
    (231, "SSD_Life_Left"),
    (169, "Remaining_Lifetime_Perc"),
    (245, "Percent_Life_Remaining"),
    (173, "Media_Wearout_Indicator"),
    (177, "Wear_Leveling_Count"),
    (233, "Media_Wearout_Indicator"),
];

/// The errors of `smartctl` that are not the disk's fault.
const HARMLESS: [&str; 4] =
    ["Permission denied", "Operation not permitted", "Read-only file system", "No medium"];

pub(super) const NO_DATA: &str = "gives no SMART data";

/// The size limit of the JSON of `smartctl`. Parsed, it may take a hundred times as much memory.
const MAX_JSON: usize = 512 << 10;

const OTHER_TYPE: &str = "behind a bridge or controller, name it with --smart-device";

impl DriveResponse {
    /// Whether the device offers no SMART with the device type that was tried.
    pub(super) const fn is_unsupported(&self) -> bool {
        matches!(self, Self::Unsupported(_) | Self::NoData)
    }

    /// Explains why there is no new report.
    pub(super) fn reason(&self) -> String {
        match self {
            Self::Unsupported(reason) | Self::Unreadable(reason) | Self::Failed(reason) => {
                reason.clone()
            }
            Self::NoData => format!("{NO_DATA}; {OTHER_TYPE}"),
            Self::DeepSleep => "in deep sleep, or does not respond".to_owned(),
            Self::Asleep => "asleep".to_owned(),
            Self::Idle | Self::Report(_) => "idle".to_owned(),
        }
    }

    /// Parses the output of `smartctl --json -a -n standby`.
    pub(super) fn parse(output: &str) -> Self {
        let Some(json) = json(output) else {
            return Self::Unreadable(
                "smartctl prints no usable JSON; install version 7 or newer".into(),
            );
        };
        let report = Report::parse(&json);
        if report.passed.is_some() || report.counts.iter().any(Option::is_some) {
            return Self::Report(Box::new(report));
        }
        let messages = entries(&json["smartctl"]["messages"]).filter_map(|it| text(&it["string"]));
        let messages: Vec<String> = messages.collect();
        let with = |part: &str| messages.iter().find(|message| message.contains(part));
        if with("is in SLEEP mode").is_some() {
            return Self::DeepSleep;
        }
        if with("Device is in ").is_some() {
            return Self::Asleep;
        }
        if let Some(message) = with("-d ").or_else(|| with("Unknown USB bridge")) {
            return Self::Unsupported(format!("{message}; {OTHER_TYPE}"));
        }
        if json["smart_support"]["enabled"] == false {
            return Self::Unsupported("SMART is off; turn it on with `smartctl -s on`".into());
        }
        match with("failed").or(messages.first()) {
            Some(message) if report.model.is_none() => {
                let is_harmless = HARMLESS.iter().any(|part| message.contains(part));
                if is_harmless {
                    Self::Unreadable(message.clone())
                } else {
                    Self::Failed(message.clone())
                }
            }
            _ => Self::NoData,
        }
    }
}

impl Report {
    /// Whether the disk's temperature is its only failure.
    pub(super) fn is_hot(&self) -> bool {
        matches!(&self.failures[..], [failure] if failure.is_temperature)
    }

    fn parse(json: &Value) -> Self {
        let nvme = &json["nvme_smart_health_information_log"];
        let uncorrected = ["read", "write", "verify"]
            .iter()
            .filter_map(|it| count(&json["scsi_error_counter_log"][it]["total_uncorrected_errors"]))
            .reduce(|sum, errors| (sum + errors).min(MAX_INTEGER));
        // A logical volume or a bridge without SMART reports "passed" regardless of its disks, so
        // that result is ignored below.
        let has_smart = json["smart_support"]["available"] != false;
        Self {
            model: ["model_name", "scsi_model_name", "scsi_product", "product"]
                .iter()
                .find_map(|key| text(&json[key])),
            serial: text(&json["serial_number"]),
            wwn: json.get("wwn").or_else(|| json.get("logical_unit_id")).map(Value::to_string),
            firmware: ["firmware_version", "scsi_revision", "revision"]
                .iter()
                .find_map(|key| text(&json[key])),
            protocol: text(&json["device"]["protocol"]),
            passed: json["smart_status"]["passed"].as_bool().filter(|passed| has_smart || !passed),
            failures: failures(json),
            has_failed_self_test: has_failed_self_test(json),
            // A device without a sensor reports 0, in Celsius or in Kelvin.
            celsius: json["temperature"]["current"]
                .as_f64()
                .filter(|celsius| *celsius != 0.0 && (-60.0..200.0).contains(celsius)),
            wear: count(&nvme["percentage_used"])
                .or_else(|| count(&json["scsi_percentage_used_endurance_indicator"]))
                .or_else(|| ata_wear(json)),
            spare: count(&nvme["available_spare"]),
            hours: count(&json["power_on_time"]["hours"]),
            counts: [
                raw(json, 5, &["realloc", "retire", "bad"])
                    .or_else(|| count(&json["scsi_grown_defect_list"])),
                raw(json, 197, &["pending_sector"])
                    .or_else(|| count(&json["scsi_pending_defects"]["count"])),
                raw(json, 198, &["uncorr"]),
                raw(json, 187, &["uncorr", "reported_ue"])
                    .or_else(|| count(&nvme["media_errors"]))
                    .or(uncorrected),
            ],
        }
    }
}

/// Derives how far an ATA SSD is worn out, in percent, from its vendor's SMART attributes.
fn ata_wear(json: &Value) -> Option<u64> {
    let stated = count(&json["endurance_used"]["current_percent"]);
    let family = json["model_family"].as_str().unwrap_or_default();
    let counts_in_raw = ["Phison", "Silicon Motion"].iter().any(|maker| family.contains(maker));
    for (id, name) in LIFE_LEFT {
        let mut attributes = entries(&json["ata_smart_attributes"]["table"]);
        let Some(it) = attributes.find(|it| it["id"] == id && it["name"] == name) else { continue };
        match (id, count(&it["value"]), count(&it["raw"]["value"])) {
            (169 | 231, _, Some(left @ 1..=100)) if counts_in_raw => return Some(100 - left),
            // A raw value of 0 means either worn out or not counted, so the wear is unknown.
            (169 | 231, Some(100), Some(0)) if counts_in_raw => return None,
            (169 | 231, Some(100), Some(left @ 2..100)) if !family.contains("SandForce") => {
                return Some(100 - left);
            }
            // These attributes never fall below 1, so 0 means that the drive does not normalise
            // them, and they are skipped.
            (173 | 177 | 233, Some(0), _) if it["when_failed"] != "now" => {}
            (_, Some(left @ 0..=100), _) => return stated.or(Some(100 - left)),
            _ => {}
        }
    }
    stated
}

/// Whether the last self-test failed. Logs list the newest test first, and an interrupted test has
/// no result.
fn has_failed_self_test(json: &Value) -> bool {
    let ata = || entries(&json["ata_smart_self_test_log"]["standard"]["table"]);
    let passed = |test: &Value| test["status"]["passed"].as_bool();
    // Also check the last extended test. A later short test may pass only because it does not read
    // the sector at which the extended test failed.
    let mut extended = ata().filter(|test| matches!(count(&test["type"]["value"]), Some(2 | 130)));
    let nvme = entries(&json["nvme_self_test_log"]["table"])
        .filter_map(|test| count(&test["self_test_result"]["value"]))
        .find(|result| matches!(result, 0 | 5..=7));
    [ata().find_map(passed), extended.find_map(passed)].contains(&Some(false))
        || nvme > Some(0)
        || matches!(count(&json["scsi_self_test_0"]["result"]["value"]), Some(4..=7))
}

fn failures(json: &Value) -> Vec<Failure> {
    let nvme = &json["nvme_smart_health_information_log"];
    let spare = count(&nvme["available_spare"]).zip(count(&nvme["available_spare_threshold"]));
    let lacks_spare = spare.is_some_and(|(spare, threshold)| spare < threshold);
    let bits = count(&nvme["critical_warning"]).unwrap_or(0) | u64::from(lacks_spare);
    let warnings = NVME_WARNINGS.iter().enumerate().filter(|(bit, _)| bits >> bit & 1 == 1);
    let mut failures: Vec<Failure> = warnings
        .map(|(bit, text)| Failure {
            text: (*text).to_owned(),
            is_temperature: bit == NVME_TEMPERATURE_BIT,
        })
        .collect();
    if bits >> NVME_WARNINGS.len() != 0 {
        failures
            .push(Failure { text: format!("critical warning {bits:#x}"), is_temperature: false });
    }
    // Only pre-failure attributes count. The others measure age or the environment.
    let attributes = entries(&json["ata_smart_attributes"]["table"])
        .filter(|it| it["when_failed"] == "now" && it["flags"]["prefailure"] == true);
    let names = attributes.filter_map(|attribute| text(&attribute["name"]));
    failures
        .extend(names.map(|name| Failure::named(&name, format!("{name} is beyond its threshold"))));
    let exception = text(&json["smart_status"]["scsi"]["ie_string"]);
    failures.extend(exception.map(|exception| Failure::named(&exception, exception.clone())));
    failures
}

/// The count in the ATA attribute `id`. Some SSDs use that id for something else, such as the
/// amount of data read, so the attribute's name must contain one of `parts`.
fn raw(json: &Value, id: u64, parts: &[&str]) -> Option<u64> {
    let attribute = entries(&json["ata_smart_attributes"]["table"]).find(|it| it["id"] == id)?;
    let name = text(&attribute["name"]).map(|name| name.to_lowercase());
    if name.is_some_and(|name| !parts.iter().any(|part| name.contains(part))) {
        return None;
    }
    // The raw value may pack several numbers. Its text begins with the count, as in `8 (2000 0)`.
    let shown = attribute["raw"]["string"].as_str().and_then(|text| text.split([' ', '/']).next());
    let shown = shown.and_then(|number| number.parse().ok());
    shown.filter(|count| *count <= MAX_INTEGER).or_else(|| count(&attribute["raw"]["value"]))
}

/// Parses the output of `smartctl --json --scan`.
pub(super) fn scanned(output: &str) -> Option<Vec<SmartDevice>> {
    let device = |entry: &Value| {
        let path = text(&entry["name"]).filter(|path| path.starts_with('/'))?;
        // Drop the types that `smartctl` detects by itself. Passing them on would do harm: the scan
        // gives SATA disks the type `scsi`, and with `-d scsi` they report no attributes.
        let is_detected = |kind: &String| ["scsi", "ata", "nvme"].contains(&kind.as_str());
        Some(SmartDevice { path, kind: text(&entry["type"]).filter(|kind| !is_detected(kind)) })
    };
    Some(entries(&json(output)?["devices"]).filter_map(device).collect())
}

/// Parses the first JSON object, as some versions print a line before or after it.
fn json(output: &str) -> Option<Value> {
    let output = &output[..output.floor_char_boundary(MAX_JSON)];
    serde_json::Deserializer::from_str(&output[output.find('{')?..]).into_iter().next()?.ok()
}

fn entries(array: &Value) -> impl Iterator<Item = &Value> {
    array.as_array().into_iter().flatten()
}

/// Reads a count. Negative and impossibly large numbers give `None`.
fn count(value: &Value) -> Option<u64> {
    value.as_u64().filter(|count| *count <= MAX_INTEGER)
}

/// Reads a string and collapses its whitespace.
fn text(value: &Value) -> Option<String> {
    let words: Vec<&str> = value.as_str()?.split_whitespace().collect();
    (!words.is_empty()).then(|| words.join(" "))
}
