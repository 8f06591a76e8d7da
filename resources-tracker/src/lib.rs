//! The tracker samples one host, and publishes each sample as `<host>.measure`.
//!
//! At each tick of the wall clock, the sampler reads the built-in metrics through [`HostReader`]
//! and adds the collectors' lists, such as containers and drives. The [`Outbox`] keeps each sample
//! until the broker confirms it, so a broken connection or a broker restart loses none. When the
//! outbox is full, the oldest samples are dropped and counted. With a spool, which is a directory
//! on disk, samples also survive a restart of the tracker or its host.

mod collect;
mod collectors;
mod command_line;
mod config;
mod exposition;
mod filter;
mod host_name;
mod inspection;
mod lists;
mod loopback;
#[cfg(test)]
mod manual;
mod nut;
mod outbox;
mod regular_file;
mod sample;
mod sampler;
mod scrape;
mod send_schedule;
mod sources;
mod spool;
mod textfile;
#[cfg(any(windows, test))]
mod windows;

use resources_core::bus::Bus;
use resources_core::service::Failure;
use resources_model::contract::List;
use resources_model::quantity::size;
use tokio_util::sync::CancellationToken;

use self::sampler::Sampler;

pub use self::collect::{BackendKind, CollectSettings, CollectorArgs, HostReader, ProcessSettings};
pub use self::collectors::{collector_descriptions, collector_outlines};
pub use self::command_line::CommandLine;
pub use self::config::{Settings, TrackerArgs};
pub use self::filter::NameFilter;
pub use self::lists::{ColumnDescription, Description};
pub use self::outbox::{BusClosed, Outbox, OutboxCounts, OutboxSettings};
pub use self::sample::Sample;
pub use self::sampler::{SystemSchedule, measure_once, message_once};
pub use self::scrape::Exporter;
pub use self::send_schedule::{SendEvery, SendSchedule};
pub use self::spool::{SpoolError, SpoolSettings};
#[cfg(windows)]
#[doc(hidden)]
pub use self::windows::service::{run_service, stop_with_service};

/// Entry points for the fuzz targets. They may change at any time.
#[doc(hidden)]
pub mod fuzz {
    use resources_model::contract::List;

    use crate::textfile::{Content, Format};

    /// Parses arbitrary bytes as a script's file in each format, and returns the lists.
    pub fn textfile(bytes: &[u8]) -> Vec<List> {
        let read = |format| Some(Content::parse("script", format, bytes.to_vec()).ok()?.list);
        [Format::Json, Format::Lines, Format::Prometheus].into_iter().filter_map(read).collect()
    }

    /// Parses `setting` as a value of `--scrape`, and `response` as that exporter's response to two
    /// scrapes.
    pub fn scrape(setting: &str, response: &[u8]) -> Option<List> {
        let exporter = crate::Exporter::parse(setting).ok()?;
        let reading = crate::scrape::parse_response(&exporter, response).ok()?.ok()?;
        let mut list = List::new(&exporter.name, 1000);
        reading.fill(&mut list, Some((&reading, std::time::Duration::from_secs(1))));
        Some(list)
    }

    /// Parses arbitrary bytes as the responses of a NUT server, and returns the list of its
    /// devices.
    pub fn nut(responses: &[u8]) -> Option<List> {
        let mut list = List::new("ups", 1000);
        let devices = crate::nut::converse(responses, std::io::sink()).ok()?;
        list.items =
            devices.iter().map(|it| resources_model::contract::Item::new(&it.name)).collect();
        resources_model::contract::repair_items(&mut list).ok()?;
        Some(list)
    }

    /// Parses arbitrary text as `/proc/mdstat`.
    pub fn mdstat(text: &str) -> List {
        crate::collectors::fuzz_mdstat(text)
    }

    /// Parses arbitrary bytes as a spool segment, and returns the number of samples in it.
    pub fn spool_segment(bytes: &[u8]) -> usize {
        crate::spool::count_samples(bytes)
    }
}

/// Samples and publishes until `stop`, then publishes the remaining samples within
/// [`GRACE`](resources_core::service::GRACE). Does not close the bus.
///
/// # Errors
/// When the spool directory cannot be used, or the bus is closed before `stop`.
pub async fn run(settings: Settings, bus: Bus, stop: CancellationToken) -> Result<(), Failure> {
    let outbox = Outbox::open(&bus, settings.outbox.clone())?;
    let mut outbox = outbox.for_host(settings.host.clone());
    let mut sampler = Sampler::new(&settings, bus.link());
    let mut capacity_logged = false;
    let outcome = loop {
        tokio::select! {
            biased;
            () = stop.cancelled() => {
                if let Some(last) = sampler.last_sample(outbox.unreported_drops()) {
                    outbox.push(last);
                }
                break Ok(());
            }
            () = sampler.tick() => {
                sampler.adapt(outbox.confirm_delay());
                let Some(sample) = sampler.sample(outbox.unreported_drops()) else { continue };
                if !std::mem::replace(&mut capacity_logged, true) {
                    log_capacity(&settings, &sample);
                }
                outbox.push(sample);
            }
            closed = outbox.drive() => break Err(Failure::failed(closed)),
        }
    };
    outbox.finish().await;
    sampler.stop();
    outcome
}

/// Logs how many samples can be buffered during an outage, and estimates their size from `sample`.
fn log_capacity(settings: &Settings, sample: &Sample) {
    let samples = settings.outbox.capacity;
    // The first sample carries the lists of all collectors, but most later samples carry none, as
    // collectors are read less often than samples are taken. So leave the lists out of the
    // estimate.
    let body = &sample.message.body;
    let lists_bytes = serde_json::to_vec(&List::all_of_body(body)).map_or(0, |json| json.len());
    let sample_bytes = body.len().saturating_sub(lists_bytes) as u64 + outbox::OVERHEAD_BYTES;
    let buffer_bytes = sample_bytes * samples as u64;
    let memory = size(buffer_bytes);
    match &settings.outbox.spool {
        None => tracing::info!(
            samples,
            buffer_bytes,
            "holds up to {samples} samples, about {memory}, while the broker is unreachable"
        ),
        Some(spool) => tracing::info!(
            samples,
            buffer_bytes,
            spool_bytes = spool.limit_bytes,
            "holds up to {samples} samples, about {memory}, in memory while the broker is \
             unreachable, and about {} samples, up to {}, in {}",
            spool.limit_bytes / sample_bytes,
            size(spool.limit_bytes),
            spool.dir.display()
        ),
    }
}
