//! Builds the CSV exports of hosts: all hosts with the columns of the dashboard's table, and the
//! metrics of one host.

use resources_core::service::now_ms;
use resources_history::lateness::lateness_allowance_ms;

use crate::api::spreadsheet::{
    NamedCells, Sheet, metric, number, optional, text, unit_as_text, utc, variant_name,
};
use crate::fleet::HostSnapshot;
use crate::live::{Live, column_values};
use crate::protocol::{Detail, Field, RawAnalysis};

/// The column `usage_level` is the analyzer's level. It differs from the level in the dashboard's
/// table, which also reflects alerts and pauses.
const COLUMNS: &str = "host,state,usage_level,cpu_percent,memory_percent,swap_percent,disk_percent,\
                       load_1m,received_bytes_per_second,sent_bytes_per_second,\
                       temperature_celsius,uptime_seconds,last_sample_utc,display_name";

/// The numeric fields in the order of [`COLUMNS`], each with the divisor that converts its stored
/// integer to the column's unit.
const FIELDS: [(Field, f64); 8] = [
    (Field::Cpu, 10.0),
    (Field::Memory, 10.0),
    (Field::Swap, 10.0),
    (Field::Disk, 10.0),
    (Field::Load, 100.0),
    (Field::ReceivedBytesPerSecond, 1.0),
    (Field::TransmittedBytesPerSecond, 1.0),
    (Field::Temperature, 1.0),
];

/// Builds a row for each host, sorted by name, with a column for each of `metrics` and each label.
pub(super) async fn sheet(live: &Live, metrics: Vec<Box<str>>) -> Sheet {
    let _permit = live.search_permit().await;
    let (values_of, now_ms) = (column_values(metrics.clone()), now_ms());
    let mut sheet = Sheet::new(COLUMNS);
    live.each_host(|host| {
        let mut named = NamedCells::new();
        for (name, value) in host.labels.iter().flat_map(|labels| labels.iter()) {
            // A tag has no value, but an empty cell would mean that the host lacks the tag.
            named.insert(
                format!("label:{name}"),
                text(if value.is_empty() { "yes" } else { value }),
            );
        }
        if !metrics.is_empty() {
            let values = metrics.iter().zip(values_of(&host));
            named.extend(values.filter_map(|(name, value)| Some(metric(name, &value?))));
        }
        let mut cells = cells(&host, now_ms);
        cells.push(live.fleet(|fleet| optional(fleet.display_name(&host.host))));
        sheet.add_with(cells, named);
    })
    .await;
    sheet
}

/// Builds a row for each metric of a host, except the metrics of its containers, services and other
/// items. A custom metric (`figure:NAME`) has its own timestamp.
pub(super) fn metrics_sheet(detail: &Detail<RawAnalysis>) -> Sheet {
    let mut sheet = Sheet::new("metric,value,unit,time_utc");
    for (name, found) in detail.metrics.iter().flatten() {
        let custom_name = name.strip_prefix("figure:");
        let custom_metric =
            detail.figures.iter().flatten().find(|one| Some(&*one.name) == custom_name);
        let time_ms =
            custom_metric.map(|custom_metric| custom_metric.timestamp_ms).or(detail.received_ms);
        sheet.add([
            text(name),
            found.value.to_string(),
            unit_as_text(&found.unit).replace(char::is_control, " "),
            time_ms.map(utc).unwrap_or_default(),
        ]);
    }
    sheet
}

fn cells(host: &HostSnapshot, now_ms: u64) -> Vec<String> {
    let is_late = now_ms.saturating_sub(host.received_ms) > lateness_allowance_ms(host.interval_ms);
    let (state, level) = match (host.is_offline, is_late) {
        (true, _) => ("offline", None),
        _ if host.is_off => ("off", None),
        (false, true) => ("late", None),
        (false, false) => ("fresh", host.level),
    };
    let fields = host.fields();
    let metrics = fields.as_ref().map(|fields| fields.row_metrics(host.received_ms));
    let mut cells = vec![text(host.host.as_str()), state.to_owned(), variant_name(level)];
    cells.extend(FIELDS.map(|(field, units)| {
        number(metrics.as_ref().and_then(|all| all.get(field)).map(|value| value as f64 / units))
    }));
    cells.push(number(fields.and_then(|fields| fields.uptime_seconds())));
    cells.push(utc(host.received_ms));
    cells
}
