//! Streams rows of history as CSV or JSON lines, as fast as the client reads them
//! (`/api/v1/export`).

mod format;

use std::io;

use axum::body::{Body, Bytes};
use axum::http::header::{CONTENT_DISPOSITION, CONTENT_TYPE};
use axum::response::IntoResponse;
use futures_util::stream;
use resources_history::read::{self, Exporter, Hosts, Range, Wanted};
use resources_history::{Reader, Tier};

use super::request::Context;
use super::{host_name, unknown_host};
use crate::error::{ApiResult, history_reader};
#[cfg(test)]
use crate::operation::{Operation, Parameter};
use format::ExportFormat;

const PARAMETERS: &[&str] = &["host", "resource", "metric", "from", "to", "tier", "format"];

/// The number of rows that are read and sent at a time: about 100 KB of text, which takes a few
/// milliseconds to read.
const PAGE_ROWS: usize = 2_000;

pub(super) async fn export(cx: Context) -> ApiResult<impl IntoResponse> {
    let reader = history_reader(&cx.state.history)?;
    let query = cx.query(PARAMETERS)?;
    let tier = query.tier()?.unwrap_or(Tier::Minute);
    let format = ExportFormat::from_name(query.value("format"))?;
    let range = query.range(Range::ALL.to_ms, |_| Range::ALL.from_ms)?;
    let hosts = hosts(reader, query.names("host")?).await?;
    let wanted = Wanted { tier, range, hosts, resources: query.resources()? };
    let file = format!("attachment; filename=\"resources-{}.{}\"", tier.name(), format.extension());
    let headers = [(CONTENT_TYPE, format.content_type().to_owned()), (CONTENT_DISPOSITION, file)];
    Ok((headers, Body::from_stream(pages(reader.clone(), wanted, format))))
}

/// Looks up the hosts with these names. No names means all hosts.
async fn hosts(reader: &Reader, names: Vec<Box<str>>) -> ApiResult<Hosts> {
    if names.is_empty() {
        return Ok(Hosts::After(0));
    }
    for name in &names {
        host_name(name)?;
    }
    let found = reader.read(move |connection| {
        let mut found = Vec::with_capacity(names.len());
        for name in names {
            match read::host_id(connection, &name)? {
                Some(id) => found.push((id, name)),
                None => return Ok(Err(name)),
            }
        }
        Ok(Ok(found))
    });
    match found.await? {
        Ok(found) => Ok(Hosts::These(found.into_iter())),
        Err(unknown) => Err(unknown_host(&unknown)),
    }
}

/// Returns the response body as a stream of pages. A page is read only when the client has received
/// the previous one, so a slow client occupies neither a database connection nor a thread.
fn pages(
    reader: Reader,
    wanted: Wanted,
    format: ExportFormat,
) -> impl stream::Stream<Item = io::Result<Bytes>> {
    let begin = Some((reader, Exporter::new(wanted), Vec::from(format.head())));
    stream::try_unfold(begin, move |step| async move {
        let Some((reader, mut exporter, text)) = step else { return Ok(None) };
        let page = reader.read_values(move |view| {
            let mut rows = format.writer(text);
            let mut written = Ok(());
            exporter.page(view, PAGE_ROWS, |row| {
                if written.is_ok() {
                    written = rows.write(&row);
                }
            })?;
            Ok(written.and_then(|()| rows.into_text()).map(|text| (exporter, text)))
        });
        let page = page.await.map_err(io::Error::other).flatten();
        let (exporter, text) = page.inspect_err(|error| {
            tracing::error!(%error, "an export was cut off");
        })?;
        let rest = (!exporter.is_done()).then(|| (reader, exporter, Vec::new()));
        Ok(Some((Bytes::from(text), rest)))
    })
}

#[cfg(test)]
pub(super) fn describe() -> Operation {
    let parameters = [
        Parameter::names("host", "hosts", "web-1"),
        Parameter::names("resource", "metrics", "cpu"),
        Parameter::metric(),
        Parameter::from("Only buckets that start at this time or later."),
        Parameter::to("Only buckets that start before this time."),
        Parameter::word(
            "tier",
            "The resolution, which is the width of each bucket. `raw` returns every sample, \
             with its time truncated to a tenth of a second.",
            &Tier::ALL.map(Tier::name),
            "10s",
        )
        .default("1m"),
        Parameter::word(
            "format",
            "CSV as in RFC 4180, or one JSON object per line.",
            &["csv", "jsonl"],
            "jsonl",
        )
        .default("csv"),
    ];
    Operation::new("Exports history as rows. Without parameters it exports all hosts and metrics.")
        .details(
            "- CSV is made for spreadsheets. It begins with a byte-order mark and the names \
             of the fields. A name that a spreadsheet would convert to a number, a date or \
             a formula is written like `=\"007\"`. Programs should use `jsonl`.\n\
             - The rows of one host and metric are in order of time; hosts and metrics come \
             in any order. Rows that are stored during the export may be missing. No row \
             appears twice.\n\
             - A connection lasts at most 2 minutes, and clients get an error if a response \
             is cut off at that limit. Request a large export in several ranges or by host.",
        )
        .query(PARAMETERS, parameters)
        .status(200, "The rows, as a file to save.")
        .content::<String>(200, "text/csv")
        .content::<format::Line<'_>>(200, "application/jsonl")
        .status(404, "One of the hosts has no history.")
        .reads_history()
}
