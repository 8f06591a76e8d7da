//! Defines the rows of the uptime and outage tables, in JSON and in CSV.

use std::ops::Range;

use resources_model::contract::HostName;
use serde::Serialize;

use crate::api::spreadsheet::{Format, Sheet, text, utc};
use crate::error::ApiResult;
use crate::protocol::{Outage, Period, Times};
use crate::uptime::{Subject, Timeline};

/// A table of uptime or outages for one period.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "{R}s"))]
pub(super) struct Table<R> {
    /// The requested period.
    pub(super) period: Period,
    /// The start of the period.
    pub(super) from_ms: u64,
    /// The end of the period, which is the time of the request.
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

    fn read(timeline: &Timeline, period: Period) -> Vec<Self::Found>;
    fn new(subject: &Subject, found: Self::Found) -> Self;
    /// Returns the row's CSV cells. `time` is the period of the table.
    fn cells(&self, time: &Range<u64>) -> Vec<String>;
}

/// The check or host of a row.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct Named {
    /// `check` or `host`.
    kind: &'static str,
    /// The name of the check or host.
    name: Box<str>,
}

impl Named {
    fn of(subject: &Subject) -> Self {
        let kind = if matches!(subject, Subject::Check(_)) { "check" } else { "host" };
        Self { kind, name: subject.name().into() }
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
}

impl Row for UptimeRow {
    type Found = Times;
    const NAME: &str = "uptime";
    const COLUMNS: &str = "percent,up_ms,down_ms,unknown_ms,maintenance_ms,from_utc,until_utc";

    fn read(timeline: &Timeline, period: Period) -> Vec<Times> {
        vec![timeline.total(period)]
    }

    fn new(subject: &Subject, times: Times) -> Self {
        Self { subject: Named::of(subject), times }
    }

    fn cells(&self, time: &Range<u64>) -> Vec<String> {
        let Times { up_ms, down_ms, unknown_ms, maintenance_ms, percent } = self.times;
        let percent = percent.map(|percent| percent.to_string()).unwrap_or_default();
        let times = [up_ms, down_ms, unknown_ms, maintenance_ms].map(|ms| ms.to_string());
        self.subject
            .cells([percent].into_iter().chain(times).chain([time.start, time.end].map(utc)))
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
    const COLUMNS: &str = "from_ms,until_ms,duration_ms,cause,places,from_utc,until_utc";

    fn read(timeline: &Timeline, period: Period) -> Vec<Outage> {
        timeline.outages(period)
    }

    fn new(subject: &Subject, outage: Outage) -> Self {
        Self { subject: Named::of(subject), outage }
    }

    fn cells(&self, time: &Range<u64>) -> Vec<String> {
        let Outage { from_ms, until_ms, ref cause, ref places } = self.outage;
        self.subject.cells([
            from_ms.to_string(),
            until_ms.map(|ms| ms.to_string()).unwrap_or_default(),
            (until_ms.unwrap_or(time.end) - from_ms).to_string(),
            text(cause),
            text(places.iter().map(HostName::as_str).collect::<Vec<_>>().join(" ")),
            utc(from_ms),
            until_ms.map(utc).unwrap_or_default(),
        ])
    }
}

impl<R: Row> Table<R> {
    pub(super) fn respond(&self, format: Format) -> ApiResult {
        format.respond(&format!("{}-{}", R::NAME, self.period.name()), self, Self::sheet)
    }

    fn sheet(&self) -> Sheet {
        let mut sheet = Sheet::new(format!("kind,name,{}", R::COLUMNS));
        for row in &self.rows {
            sheet.add(row.cells(&(self.from_ms..self.until_ms)));
        }
        sheet
    }
}
