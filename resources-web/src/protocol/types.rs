//! Generates the dashboard's TypeScript types, for `make reference`.

use std::collections::BTreeMap;
use std::fs;

use resources_model::alert_subject::GROUP_RESOURCE;
use resources_model::alert_text::QUANTITY_NAMES;
use resources_model::contract::{
    Acknowledgement, Analysis, DisplayName, MAX_HOST_BYTES, MAX_TIME_MS, Silence,
};
use resources_model::metric::Family;
use resources_model::text::OFF_WORDS;
use resources_service::test_support::generated::{NOTICE, keep_directory_current};
use resources_status::defaults::{MAIN_PAGE, MAX_LOGO_BYTES};
use serde_json::json;
use ts_rs::{Config, TS};

use super::{
    AlertList, CLOSEST_MS, Checks, DashboardMessage, Field, FleetItems, FleetMetrics,
    HistoryExtent, HostRules, HostSeries, Login, MAX_ACTIVE, Message, NewAcknowledgement,
    NewLabelSilence, NewSilence, POINTS_KEPT, PROTOCOL, Silences, Uptime, look,
};
use crate::defaults::{MAX_CHECK_RESULTS, MAX_HISTORY_VALUES, MAX_NAMES};

/// The constants that the server and the dashboard share.
fn constants() -> String {
    let mut text = String::new();
    for (name, value, comment) in [
        ("PROTOCOL", u64::from(PROTOCOL), "Version of the protocol."),
        ("MAX_TIME_MS", MAX_TIME_MS, "The latest time in a message or a request."),
        ("MAX_HOST_BYTES", MAX_HOST_BYTES as u64, "The maximum length of a host name."),
        ("MAX_ACTIVE", MAX_ACTIVE as u64, "The maximum number of active alerts sent."),
        ("MAX_LOOK_ROWS", look::MAX_ROWS as u64, "The maximum number of rows in one `look`."),
        (
            "MAX_LOOK_DETAILS",
            look::MAX_DETAILS as u64,
            "The maximum number of detailed hosts in one `look`.",
        ),
        (
            "MAX_LOOK_METRICS",
            look::MAX_METRICS as u64,
            "The maximum number of metrics in one `look`.",
        ),
        ("POINTS_KEPT", POINTS_KEPT as u64, "The number of sparkline points kept for each host."),
        (
            "CLOSEST_POINTS_MS",
            CLOSEST_MS,
            "A point is dropped when its neighbours are less than this apart.",
        ),
        (
            "MAX_STORED_SERIES",
            resources_history::defaults::MAX_METRIC_NAMES_IN_RESPONSE as u64,
            "The maximum number of a host's stored series in a response.",
        ),
        (
            "MAX_HISTORY_NAMES",
            MAX_NAMES as u64,
            "The maximum number of metrics in a history request.",
        ),
        (
            "MAX_HISTORY_VALUES",
            MAX_HISTORY_VALUES as u64,
            "The maximum of points multiplied by metrics in a history request.",
        ),
        ("MAX_DISPLAY_NAME", DisplayName::MAX_CHARACTERS as u64, "Longest display name or group."),
        ("MAX_CHECK_RESULTS", MAX_CHECK_RESULTS as u64, "Latest results kept for each check."),
        ("MAX_LOGO_BYTES", MAX_LOGO_BYTES as u64, "Largest logo of the status page."),
        ("MAX_SILENCE_MS", Silence::MAX_LENGTH_MS, "Longest silence."),
        (
            "MAX_BY_CHARACTERS",
            Acknowledgement::MAX_BY_CHARACTERS as u64,
            "Longest name of a user who acknowledges or silences.",
        ),
        (
            "MAX_NOTE_CHARACTERS",
            Acknowledgement::MAX_NOTE_CHARACTERS.min(Silence::MAX_REASON_CHARACTERS) as u64,
            "Longest note to an alert, and longest reason of a silence.",
        ),
        (
            "LATE_INTERVALS",
            resources_history::lateness::LATE_INTERVALS,
            "A host is late after this many intervals without a sample.",
        ),
        (
            "DEVIATION_HOURS",
            resources_model::usual::daily::OUTSIDE_HOURS,
            "A metric differs from earlier days for this many hours before its alert begins.",
        ),
        (
            "ALERT_MINUTES_MS",
            resources_history::defaults::ALERT_MINUTES_MS,
            "History keeps every sample from this long before an alert begins until this \
             long after it begins.",
        ),
    ] {
        text += &format!("\n/** {comment} */\nexport const {name} = {value};\n");
    }
    for (name, value, comment) in [
        ("MAIN_PAGE", json!(MAIN_PAGE), "The name of the main status page."),
        (
            "PAGE_PATHS",
            json!([MAIN_PAGE, "NAME"].map(resources_status::page_path)),
            "The path of the main status page, and of a further one.",
        ),
        ("LANGUAGES", json!(resources_status::language_codes()), "The languages of status pages."),
        ("OFF_WORDS", json!(OFF_WORDS), "The words that turn a switch off."),
        ("GROUP_RESOURCE", json!(GROUP_RESOURCE), "A silence of a group has this before its name."),
        (
            "QUANTITY_NAMES",
            json!(QUANTITY_NAMES),
            "A metric's kind, column and noun. An empty text stands for any; the first match counts.",
        ),
    ] {
        text += &format!("\n/** {comment} */\nexport const {name} = {value} as const;\n");
    }
    text += "\n/** The metrics of a row, in the order of their bits in the mask. */\n";
    text += "export const ROW_FIELDS = [\n";
    for field in Field::ALL {
        let name = serde_json::to_value(field).unwrap();
        text += &format!("  '{}',\n", name.as_str().unwrap());
    }
    text += "] as const;\n\nexport type RowField = (typeof ROW_FIELDS)[number];\n";
    text
}

/// Generates the table of metric families, which describe the metrics in the fields of a sample.
fn families() -> String {
    let mut text = String::new();
    text += "
/** One metric of a host, or the same metric of each of its disks, interfaces or sensors. */
export type Family = {
  kind: string;
  /** What the second part of its names is; absent for a metric of the whole host. */
  item?: string;
  column?: string;
  unit: string;
  help: string;
  has_history: boolean;
};

export const FAMILIES: readonly Family[] = [
";
    for Family { kind, item, column, unit, help, has_history, .. } in Family::ALL {
        let item = item.map(|item| format!(" item: {item:?},")).unwrap_or_default();
        let column = column.map(|column| format!(" column: {column:?},")).unwrap_or_default();
        text += &format!(
            "  {{ kind: {kind:?},{item}{column} unit: {unit:?}, help: {help:?}, has_history: {has_history} }},\n"
        );
    }
    text + "];\n"
}

/// Generates the content of every file, by file name. The first line that `ts_rs` writes, its own
/// notice, is removed.
fn files() -> BTreeMap<String, String> {
    let written = tempfile::tempdir().unwrap();
    let config = Config::new().with_large_int("number").with_out_dir(written.path());
    Message::<Analysis>::export_all(&config).unwrap();
    DashboardMessage::export_all(&config).unwrap();
    super::ApiErrorCode::export_all(&config).unwrap();
    super::AlertReport::export_all(&config).unwrap();
    super::HostChanges::export_all(&config).unwrap();
    super::Forecasts::export_all(&config).unwrap();
    AlertList::export_all(&config).unwrap();
    NewAcknowledgement::export_all(&config).unwrap();
    NewLabelSilence::export_all(&config).unwrap();
    NewSilence::export_all(&config).unwrap();
    Silences::export_all(&config).unwrap();
    HostRules::export_all(&config).unwrap();
    FleetItems::export_all(&config).unwrap();
    FleetMetrics::export_all(&config).unwrap();
    HostSeries::export_all(&config).unwrap();
    HistoryExtent::export_all(&config).unwrap();
    Checks::export_all(&config).unwrap();
    super::JobRuns::export_all(&config).unwrap();
    super::NextRuns::export_all(&config).unwrap();
    super::EnrolledHosts::export_all(&config).unwrap();
    super::RemovedHost::export_all(&config).unwrap();
    super::ThresholdReplay::export_all(&config).unwrap();
    Uptime::export_all(&config).unwrap();
    Login::export_all(&config).unwrap();
    super::NewTotpKey::export_all(&config).unwrap();
    super::RecoveryCodes::export_all(&config).unwrap();
    super::SecondFactorStatus::export_all(&config).unwrap();
    super::People::export_all(&config).unwrap();
    super::AccountEdited::export_all(&config).unwrap();
    super::FirstAdmin::export_all(&config).unwrap();
    super::SettingsOverview::export_all(&config).unwrap();
    resources_rules::resolver::ThresholdDetail::export_all(&config).unwrap();
    resources_rules::resolver::OfflineAlerts::export_all(&config).unwrap();
    super::Matches::export_all(&config).unwrap();
    super::CheckChannels::export_all(&config).unwrap();
    super::PartSettings::export_all(&config).unwrap();
    super::NewChange::export_all(&config).unwrap();
    super::TrialResult::export_all(&config).unwrap();
    super::CheckImport::export_all(&config).unwrap();
    super::SettingsChanges::export_all(&config).unwrap();
    let mut files = BTreeMap::new();
    for file in fs::read_dir(written.path()).unwrap() {
        let file = file.unwrap();
        let text = fs::read_to_string(file.path()).unwrap();
        let text = text.split_once('\n').unwrap().1.trim_start();
        files.insert(file.file_name().into_string().unwrap(), text.to_owned());
    }
    let types = files.keys().map(|file| file.trim_end_matches(".ts"));
    let index =
        types.map(|name| format!("export type {{ {name} }} from \"./{name}\";\n")).collect();
    files.insert("index.ts".to_owned(), index);
    files.insert("constants.ts".to_owned(), constants());
    files.insert("families.ts".to_owned(), families());
    files
}

#[test]
fn generated_types_of_the_dashboard_are_current() {
    let files = files().into_iter().map(|(name, text)| (name, format!("// {NOTICE}\n{text}")));
    keep_directory_current("static/src/lib/generated", &files.collect());
}
