//! Defines the rows of the uptime and outage tables, in JSON and in CSV.

use std::collections::HashMap;
use std::ops::Range;

use resources_model::contract::HostName;
use serde::Serialize;

use crate::api::spreadsheet::{Format, Sheet, text, utc};
use crate::error::ApiResult;
use crate::protocol::{Outage, Times};
use crate::uptime::{Subject, Timeline};

/// A table of uptime or outages for one period.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "{R}s"))]
pub(super) struct Table<R> {
    /// The requested period or month, such as `30d` or `2026-03`.
    pub(super) period: String,
    /// The start of the period.
    pub(super) from_ms: u64,
    /// The end of the period, which is at most the time of the request.
    pub(super) until_ms: u64,
    /// The rows.
    pub(super) rows: Vec<R>,
}

/// A row of the uptime table or of the outage table.
pub(super) trait Row: Serialize + Send + 'static {
    /// The content of the row, without its check or host.
    type Found: Send + 'static;
    /// The table's name, as used in the name of the CSV file.
    const NAME: &str;
    /// The names of the CSV columns after `kind` and `name`.
    const COLUMNS: &str;

    fn read(timeline: &Timeline, period: Range<u64>) -> Vec<Self::Found>;
    fn new(subject: Named, found: Self::Found) -> Self;
    /// Returns the row's CSV cells. `time` is the period of the table.
    fn cells(&self, time: &Range<u64>) -> Vec<String>;
}

/// The check or host of a row.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(super) struct Named {
    /// `check` or `host`.
    kind: &'static str,
    /// The name of the check or host.
    name: Box<str>,
    /// Its display name, or else its name.
    display_name: Box<str>,
}

impl Named {
    pub(super) fn of(subject: &Subject, titles: &HashMap<Subject, Box<str>>) -> Self {
        let display_name = titles.get(subject).map_or(subject.name(), |title| title).into();
        Self { kind: subject.kind(), name: subject.name().into(), display_name }
    }

    fn cells(&self, more: impl IntoIterator<Item = String>) -> Vec<String> {
        [self.kind.to_owned(), text(&self.name)].into_iter().chain(more).collect()
    }
}

/// The uptime of one check or host.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(super) struct UptimeRow {
    #[serde(flatten)]
    subject: Named,
    #[serde(flatten)]
    times: Times,
    /// The number of outages.
    outages: usize,
    /// Whether more than 1 % of the time is unknown.
    is_incomplete: bool,
}

impl Row for UptimeRow {
    type Found = (Times, usize);
    const NAME: &str = "uptime";
    const COLUMNS: &str = "percent,up_ms,down_ms,unknown_ms,maintenance_ms,from_utc,until_utc,\
                           display_name,up,down,unknown,maintenance,outages,incomplete";

    fn read(timeline: &Timeline, period: Range<u64>) -> Vec<Self::Found> {
        vec![(timeline.times(period.clone()), timeline.outages(period).len())]
    }

    fn new(subject: Named, (times, outages): Self::Found) -> Self {
        Self { subject, times, outages, is_incomplete: times.is_incomplete() }
    }

    fn cells(&self, time: &Range<u64>) -> Vec<String> {
        let Times { up_ms, down_ms, unknown_ms, maintenance_ms, percent } = self.times;
        let percent = percent.map(|percent| percent.to_string()).unwrap_or_default();
        let times = [up_ms, down_ms, unknown_ms, maintenance_ms];
        let mut cells = self.subject.cells([percent]);
        cells.extend(times.map(|ms| ms.to_string()));
        cells.extend([utc(time.start), utc(time.end), text(&self.subject.display_name)]);
        cells.extend(times.map(duration));
        cells.extend([self.outages.to_string(), self.is_incomplete.to_string()]);
        cells
    }
}

/// An outage of one check or host.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(super) struct OutageRow {
    #[serde(flatten)]
    subject: Named,
    #[serde(flatten)]
    outage: Outage,
}

impl Row for OutageRow {
    type Found = Outage;
    const NAME: &str = "outages";
    const COLUMNS: &str =
        "from_ms,until_ms,duration_ms,cause,places,from_utc,until_utc,display_name,duration";

    fn read(timeline: &Timeline, period: Range<u64>) -> Vec<Outage> {
        timeline.outages(period)
    }

    fn new(subject: Named, outage: Outage) -> Self {
        Self { subject, outage }
    }

    fn cells(&self, time: &Range<u64>) -> Vec<String> {
        let Outage { from_ms, until_ms, ref cause, ref places } = self.outage;
        let duration_ms = until_ms.unwrap_or(time.end) - from_ms;
        self.subject.cells([
            from_ms.to_string(),
            until_ms.map(|ms| ms.to_string()).unwrap_or_default(),
            duration_ms.to_string(),
            text(cause),
            text(places.iter().map(HostName::as_str).collect::<Vec<_>>().join(" ")),
            utc(from_ms),
            until_ms.map(utc).unwrap_or_default(),
            text(&self.subject.display_name),
            duration(duration_ms),
        ])
    }
}

/// Formats a duration as `26:03:09`, which people can read and spreadsheets can add up.
fn duration(ms: u64) -> String {
    let seconds = ms.div_ceil(1_000);
    format!("{}:{:02}:{:02}", seconds / 3_600, seconds / 60 % 60, seconds % 60)
}

impl<R: Row> Table<R> {
    pub(super) fn respond(&self, format: Format) -> ApiResult {
        format.respond(&format!("{}-{}", R::NAME, self.period), self, Self::sheet)
    }

    fn sheet(&self) -> Sheet {
        let mut sheet = Sheet::new(format!("kind,name,{}", R::COLUMNS));
        for row in &self.rows {
            sheet.add(row.cells(&(self.from_ms..self.until_ms)));
        }
        sheet
    }
}
