//! Responds to a request for a list with JSON, or with CSV that is safe to open in a spreadsheet.
//!
//! No cell has a line break, so a client can filter and sort the lines by their first cell.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::net::Ipv4Addr;

use axum::Json;
use axum::http::header::{CONTENT_DISPOSITION, CONTENT_TYPE};
use axum::response::IntoResponse as _;
use resources_model::text::escape_direction_marks;
use resources_model::time_text::in_table;
use serde::Serialize;

use super::query::Query;
use crate::error::{ApiError, ApiResult};
use crate::protocol::MetricValue;

pub(super) const CSV_CONTENT_TYPE: &str = "text/csv; charset=utf-8; header=present";

/// The maximum number of columns whose names come from hosts, such as labels. The values of any
/// further names are put together into one column, `more`.
const MAX_NAMED_COLUMNS: usize = 100;

/// The parameter `format` of a list.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Format {
    Json,
    Csv,
}

impl Format {
    pub(super) fn from_query(query: &Query) -> ApiResult<Self> {
        match query.value("format") {
            None | Some("json") => Ok(Self::Json),
            Some("csv") => Ok(Self::Csv),
            Some(other) => {
                Err(ApiError::bad_request(format!("format must be json or csv, not {other:?}")))
            }
        }
    }

    /// Responds with `value` as JSON, or with its `sheet` as the file `resources-NAME.csv`.
    pub(super) fn respond<T: Serialize>(
        self,
        name: &str,
        value: &T,
        sheet: impl FnOnce(&T) -> Sheet,
    ) -> ApiResult {
        match self {
            Self::Json => Ok(Json(value).into_response()),
            Self::Csv => sheet(value).into_response(name),
        }
    }

    #[cfg(test)]
    pub(super) fn describe() -> crate::operation::Parameter {
        let meaning = "[CSV](dashboard.md#csv-export) is made for spreadsheets.";
        crate::operation::Parameter::word("format", meaning, &["json", "csv"], "csv")
            .default("json")
    }
}

/// Cells by the names of their columns.
pub(super) type NamedCells = BTreeMap<String, String>;

/// The rows of one CSV file.
#[derive(Debug)]
pub(super) struct Sheet {
    /// The columns that every row has, with commas between them.
    columns: String,
    rows: Vec<(Vec<String>, NamedCells)>,
}

impl Sheet {
    pub(super) fn new(columns: impl Into<String>) -> Self {
        Self { columns: columns.into(), rows: Vec::new() }
    }

    pub(super) fn add(&mut self, cells: impl Into<Vec<String>>) {
        self.add_with(cells, NamedCells::new());
    }

    /// Adds a row with further cells, whose columns other rows may lack.
    pub(super) fn add_with(&mut self, cells: impl Into<Vec<String>>, named: NamedCells) {
        self.rows.push((cells.into(), named));
    }

    /// Responds with the download `resources-NAME.csv`.
    pub(super) fn into_response(self, name: &str) -> ApiResult {
        let Some(body) = self.into_csv() else {
            tracing::error!("cannot write the table of {name} as CSV");
            return Err(ApiError::internal());
        };
        let file = format!("attachment; filename=\"resources-{name}.csv\"");
        let kind = CSV_CONTENT_TYPE.to_owned();
        Ok(([(CONTENT_TYPE, kind), (CONTENT_DISPOSITION, file)], body).into_response())
    }

    fn into_csv(self) -> Option<Vec<u8>> {
        let names: BTreeSet<_> = self.rows.iter().flat_map(|(_, named)| named.keys()).collect();
        let has_more = names.len() > MAX_NAMED_COLUMNS;
        let names: Vec<String> = names.into_iter().take(MAX_NAMED_COLUMNS).cloned().collect();
        let mut csv = csv_writer("\u{feff}".into());
        let head = self.columns.split(',').map(String::from).chain(names.iter().map(text));
        csv.write_record(head.chain(has_more.then(|| "more".to_owned()))).ok()?;
        for (mut cells, mut named) in self.rows {
            cells.extend(names.iter().map(|name| named.remove(name).unwrap_or_default()));
            if has_more {
                let more: Vec<_> =
                    named.iter().map(|(name, cell)| format!("{name}={cell}")).collect();
                cells.push(text(more.join(" ")));
            }
            csv.write_record(cells).ok()?;
        }
        csv.into_inner().ok()
    }
}

/// A cell with one line of text, which a spreadsheet will not convert or compute.
pub(super) fn text(text: impl AsRef<str>) -> String {
    let line = text.as_ref().replace(char::is_control, " ");
    let line = escape_direction_marks(line.trim_start());
    if line.is_empty() { String::new() } else { as_text(&line).into_owned() }
}

/// Like [`text`], with an empty cell for `None`.
pub(super) fn optional(value: Option<&str>) -> String {
    value.map(text).unwrap_or_default()
}

/// A cell with a number; empty if the number is unknown.
pub(super) fn number(value: Option<impl ToString>) -> String {
    value.map(|value| value.to_string()).unwrap_or_default()
}

/// A cell with the name that an enum variant has in JSON.
pub(super) fn variant_name(variant: impl Serialize) -> String {
    let json = serde_json::to_value(variant).unwrap_or_default();
    optional(json.as_str())
}

pub(super) fn utc(time_ms: u64) -> String {
    in_table(time_ms / 1_000)
}

/// Returns the column name and the cell of a metric. Values in different units get different
/// columns.
pub(super) fn metric(name: &str, MetricValue { value, unit }: &MetricValue) -> (String, String) {
    let column = if unit.is_empty() { name.to_owned() } else { format!("{name} ({unit})") };
    (column, value.to_string())
}

const MONTHS: [&str; 12] = [
    "january",
    "february",
    "march",
    "april",
    "may",
    "june",
    "july",
    "august",
    "september",
    "october",
    "november",
    "december",
];

/// Protects a name that a spreadsheet would convert: `007` would become 7, `mar-1` a date, and `-a`
/// a formula.
pub(super) fn as_text(name: &str) -> Cow<'_, str> {
    let letters: String = name.chars().filter(char::is_ascii_alphabetic).collect();
    let letters = letters.to_ascii_lowercase();
    let is_digit = |c: char| c.is_ascii_digit();
    // Decide by the letters in the name. Without letters it looks like a number or a date, unless
    // it is an IPv4 address. A lone `e` makes a number such as `1e5`, and a month with a digit
    // makes a date.
    let is_converted = match letters.as_str() {
        "" => name.parse::<Ipv4Addr>().is_err(),
        "e" => name.starts_with(is_digit),
        "true" | "false" => name.len() == letters.len(),
        word => {
            let is_month = |month: &&str| word.len() > 2 && month.starts_with(word);
            name.contains(is_digit) && MONTHS.iter().any(is_month)
        }
    };
    if is_converted || name.starts_with(['-', '=', '+', '@']) {
        format!("=\"{}\"", name.replace('"', "\"\"")).into()
    } else {
        name.into()
    }
}

/// Like [`as_text`], for a unit. `%` needs no protection, although it has no letter.
pub(super) fn unit_as_text(unit: &str) -> Cow<'_, str> {
    if matches!(unit, "" | "%") { unit.into() } else { as_text(unit) }
}

/// Returns a writer that appends CSV rows to `text`.
pub(super) fn csv_writer(text: Vec<u8>) -> csv::Writer<Vec<u8>> {
    csv::WriterBuilder::new().has_headers(false).terminator(csv::Terminator::CRLF).from_writer(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lines(sheet: Sheet) -> Vec<String> {
        String::from_utf8(sheet.into_csv().unwrap()).unwrap().lines().map(String::from).collect()
    }

    #[test]
    fn no_text_becomes_a_formula_or_a_second_line() {
        for formula in ["=1+1", " =1+1", "\t=1+1", "\r\n=1+1"] {
            assert_eq!(text(formula), "=\"=1+1\"", "{formula:?}");
        }
        assert_eq!(text("@a\"&b"), "=\"@a\"\"&b\"");
        assert_eq!(text("a\r\n=b"), "a  =b");
    }

    #[test]
    fn names_stay_texts_in_a_spreadsheet() {
        for host in ["007", "1e5", "10.1", "mar-1", "1-2", "TRUE", "-web", "June5"] {
            assert_eq!(as_text(host), format!("=\"{host}\""));
        }
        for host in
            ["web-1", "may", "db1.example.com", "e2e", "marc-us1", "10.0.0.7", "e1", "true-1"]
        {
            assert_eq!(as_text(host), host);
        }
        for resource in ["cpu", "load_1m", "disk:/", "disk:/mnt/may-1", "temperature:Core 0"] {
            assert_eq!(as_text(resource), resource);
        }
        assert_eq!(as_text("=A1&\"b\""), "=\"=A1&\"\"b\"\"\"", "a resource of another sender");
        assert_eq!(["%", "B/s", "=1"].map(unit_as_text), ["%", "B/s", "=\"=1\""]);
    }

    #[test]
    fn rows_share_the_columns_of_their_names() {
        let mut sheet = Sheet::new("host");
        sheet.add_with([text("a")], [("role".into(), text("db"))].into());
        sheet.add_with([text("b")], [("=x".into(), text("y"))].into());
        assert_eq!(lines(sheet), ["\u{feff}host,\"=\"\"=x\"\"\",role", "a,,db", "b,y,"]);
    }

    #[test]
    fn names_beyond_the_limit_share_one_column() {
        let mut sheet = Sheet::new("host");
        let named = (0..MAX_NAMED_COLUMNS + 2).map(|at| (format!("x{at:03}"), "v".to_owned()));
        sheet.add_with([text("a")], named.collect());
        let lines = lines(sheet);
        assert!(lines[0].ends_with(",x099,more"), "{}", lines[0]);
        assert!(lines[1].ends_with(",v,x100=v x101=v"), "{}", lines[1]);
    }
}
