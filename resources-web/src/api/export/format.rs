//! Writes the rows of an export as CSV or as JSON lines.

use std::borrow::Cow;
use std::io;

use resources_history::read::Row;
use resources_model::text::escape_direction_marks;
use resources_model::time_text::in_table;
use serde::Serialize;

use crate::api::spreadsheet::{CSV_CONTENT_TYPE, as_text, csv_writer, unit_as_text};
use crate::error::{ApiError, ApiResult};

/// The format of an export.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum ExportFormat {
    /// CSV by RFC 4180 with a header line. It begins with a byte-order mark, because spreadsheets
    /// otherwise assume a legacy encoding.
    Csv,
    /// One JSON object per line.
    JsonLines,
}

/// A row of an export.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "ExportRow"))]
pub(super) struct Line<'a> {
    /// The name of the host.
    host: Cow<'a, str>,
    /// The name of the metric.
    resource: Cow<'a, str>,
    /// The start of the bucket, which is the span of time that this row summarizes.
    timestamp_ms: u64,
    /// The lowest value in the bucket.
    minimum: f64,
    /// The average of its values.
    average: f64,
    /// The highest value.
    maximum: f64,
    /// The number of samples in the bucket.
    #[cfg_attr(test, schemars(range(min = 1)))]
    samples: u64,
    /// The start of the bucket in human-readable form. Only in CSV.
    #[serde(skip_serializing_if = "Option::is_none")]
    time_utc: Option<String>,
    /// The unit; empty for a plain number. If the unit is unknown, the field is absent in JSON and
    /// empty in CSV.
    #[serde(skip_serializing_if = "Option::is_none")]
    unit: Option<Cow<'a, str>>,
}

impl ExportFormat {
    /// Parses the parameter `format`, which defaults to CSV.
    pub(super) fn from_name(name: Option<&str>) -> ApiResult<Self> {
        match name {
            None | Some("csv") => Ok(Self::Csv),
            Some("jsonl") => Ok(Self::JsonLines),
            Some(other) => {
                Err(ApiError::bad_request(format!("format must be csv or jsonl, not {other:?}")))
            }
        }
    }

    pub(super) const fn content_type(self) -> &'static str {
        match self {
            Self::Csv => CSV_CONTENT_TYPE,
            Self::JsonLines => "application/jsonl",
        }
    }

    pub(super) const fn extension(self) -> &'static str {
        match self {
            Self::Csv => "csv",
            Self::JsonLines => "jsonl",
        }
    }

    /// The text before the first row.
    pub(super) const fn head(self) -> &'static [u8] {
        match self {
            Self::Csv => {
                b"\xef\xbb\xbfhost,resource,timestamp_ms,minimum,average,maximum,samples,time_utc,unit\r\n"
            }
            Self::JsonLines => b"",
        }
    }

    /// Returns a writer that appends rows to `text`.
    pub(super) fn writer(self, text: Vec<u8>) -> RowWriter {
        match self {
            Self::Csv => RowWriter::Csv(Box::new(csv_writer(text))),
            Self::JsonLines => RowWriter::JsonLines(text),
        }
    }
}

/// Appends rows to a buffer, in one of the formats.
pub(super) enum RowWriter {
    Csv(Box<csv::Writer<Vec<u8>>>),
    JsonLines(Vec<u8>),
}

impl RowWriter {
    pub(super) fn write(&mut self, row: &Row<'_>) -> io::Result<()> {
        let is_csv = matches!(self, Self::Csv(_));
        let name = |name| if is_csv { as_text(name) } else { Cow::Borrowed(name) };
        let resource =
            if is_csv { escape_direction_marks(row.resource) } else { row.resource.into() };
        let unit = escape_direction_marks(row.unit.unwrap_or_default());
        let line = Line {
            host: name(row.host),
            resource: name(&resource),
            timestamp_ms: row.time_ms,
            minimum: row.cell.minimum.to_f64(),
            average: row.cell.average(),
            maximum: row.cell.maximum.to_f64(),
            samples: row.cell.samples,
            time_utc: is_csv.then(|| in_table(row.time_ms / 1_000)),
            unit: if is_csv { Some(unit_as_text(&unit)) } else { row.unit.map(Cow::Borrowed) },
        };
        match self {
            Self::Csv(csv) => csv.serialize(line).map_err(io::Error::other),
            Self::JsonLines(text) => {
                text.extend(escape_direction_marks(&serde_json::to_string(&line)?).as_bytes());
                text.push(b'\n');
                Ok(())
            }
        }
    }

    pub(super) fn into_text(self) -> io::Result<Vec<u8>> {
        match self {
            Self::Csv(csv) => csv.into_inner().map_err(|error| io::Error::other(error.to_string())),
            Self::JsonLines(text) => Ok(text),
        }
    }
}

#[cfg(test)]
mod tests {
    use resources_history::read::{Decimal, Rollup};

    use super::*;

    fn written(format: ExportFormat, resource: &str) -> String {
        let [minimum, maximum, total] = [0, 10_000, 12_345].map(Decimal::hundredths);
        let cell = Rollup { minimum, maximum, total, samples: 2 };
        let row = Row { host: "web-1", resource, unit: Some("%"), time_ms: 60_000, cell };
        let mut rows = format.writer(format.head().to_vec());
        rows.write(&row).unwrap();
        String::from_utf8(rows.into_text().unwrap()).unwrap()
    }

    #[test]
    fn a_row_of_csv_has_the_fields_of_the_first_line() {
        let expected = "\u{feff}host,resource,timestamp_ms,minimum,average,maximum,samples,time_utc,unit\r\n\
                        web-1,cpu,60000,0.0,61.73,100.0,2,1970-01-01 00:01:00,%\r\n";
        assert_eq!(written(ExportFormat::Csv, "cpu"), expected);
    }

    #[test]
    fn names_with_separators_are_quoted() {
        assert!(
            written(ExportFormat::Csv, "disk:/a,\"b\"\n")
                .contains(",\"disk:/a,\"\"b\"\"\n\",60000,")
        );
        assert!(written(ExportFormat::JsonLines, "disk:/a,\"b\"\n").ends_with("}\n"));
    }

    #[test]
    fn a_row_of_json_is_one_line() {
        let expected = "{\"host\":\"web-1\",\"resource\":\"cpu\",\"timestamp_ms\":60000,\
                        \"minimum\":0.0,\"average\":61.73,\"maximum\":100.0,\"samples\":2,\"unit\":\"%\"}\n";
        assert_eq!(written(ExportFormat::JsonLines, "cpu"), expected);
    }

    #[test]
    fn a_name_cannot_change_the_direction_of_its_row() {
        for format in [ExportFormat::Csv, ExportFormat::JsonLines] {
            assert!(written(format, "disk:/a\u{202e}b").contains("disk:/a\\u202eb"));
        }
    }
}
