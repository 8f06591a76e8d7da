//! Adds hosts that have been offline since before startup to the fleet (the live state of all
//! hosts), with their last values from history. All other hosts have sent a sample in the last five
//! minutes, which `feed` reads from the broker's stream. This module never changes their values.

use std::sync::Arc;
use std::time::Duration;

use resources_core::service::now_ms;
use resources_history::read::{Latest, LatestList};
use resources_history::{History, ReadError, Reader, read};
use resources_model::contract::{AnalysisMessage, HostName, Kind, MAX_TIME_MS};
use tokio_util::sync::CancellationToken;

use crate::defaults::UNKNOWN_LIST_KEPT_MS;
use crate::fleet::RECENT_MS;
use crate::live::Live;
use crate::protocol::LatestCustomMetric;

/// How many hosts are read at a time.
const HOSTS_READ: usize = 200;

/// How many hosts' lists (of containers, services and so on) are read at a time.
const LISTED_HOSTS_READ: usize = 16;

/// The minimum time between two searches for hosts that have an alert but are not in the fleet.
const SEARCH_PAUSE: Duration = Duration::from_secs(1);

/// Restores the hosts that sent something in the last `forget_after`. Then, until `stop`, restores
/// any host that gets an active alert or is marked as often switched off.
pub(crate) async fn run(
    history: History,
    live: Arc<Live>,
    forget_after: Duration,
    stop: CancellationToken,
) {
    let shown = async {
        let Some(reader) = history.reader() else { return };
        // An alert may arrive after its host was forgotten, or for a host that was too old to be
        // restored.
        let alerted = async {
            loop {
                live.until_host_is_missing().await;
                show_alerted(reader, &live, forget_after).await;
                tokio::time::sleep(SEARCH_PAUSE).await;
            }
        };
        tokio::join!(show_after_start(&history, reader, &live, forget_after), alerted);
    };
    if stop.run_until_cancelled(shown).await.is_some() {
        stop.cancelled().await;
    }
}

async fn show_after_start(history: &History, reader: &Reader, live: &Live, forget_after: Duration) {
    let started_ms = now_ms();
    let mut written_ms = None;
    loop {
        // A host may have sent its last sample while no server ran. That sample is only in the
        // broker's stream until history has caught up and stored it. So repeat the pass until
        // history has stored a sample from after this server's start.
        let is_last = written_ms >= Some(started_ms);
        if let Err(error) = restore(reader, live, forget_after, is_last).await {
            tracing::warn!(%error, "hosts that were offline before the start may be missing");
        }
        show_alerted(reader, live, forget_after).await;
        if written_ms.is_none() || is_last {
            let restored = restore_custom_metrics(reader, live, forget_after).await;
            restored.unwrap_or_else(
                |error| tracing::warn!(%error, "custom metrics of scripts may be missing"),
            );
            if let Err(error) = restore_lists(reader, live).await {
                tracing::warn!(%error, "lists may be missing until their hosts send them again");
            }
        }
        if is_last {
            return;
        }
        written_ms = history.written_after(written_ms).await;
        if written_ms.is_none() {
            return;
        }
    }
}

async fn show_alerted(reader: &Reader, live: &Live, forget_after: Duration) {
    if let Err(error) = restore_alerted(reader, live, forget_after).await {
        tracing::warn!(%error, "hosts that have an alert and send nothing may be missing");
    }
}

/// Restores the hosts that sent nothing for `forget_after`, but have an active alert or are often
/// switched off.
async fn restore_alerted(
    reader: &Reader,
    live: &Live,
    forget_after: Duration,
) -> Result<(), ReadError> {
    let forget_after_ms = u64::try_from(forget_after.as_millis()).unwrap_or(u64::MAX);
    let until_ms = now_ms().saturating_sub(forget_after_ms);
    let missing = live.missing_hosts();
    for hosts in missing.chunks(HOSTS_READ).map(<[_]>::to_vec) {
        let found = reader.read(move |connection| read::latest_of(connection, &hosts, until_ms));
        found.await?.into_iter().for_each(|latest| show(live, latest));
    }
    if missing.is_empty() {
        Ok(())
    } else {
        restore_custom_metrics(reader, live, forget_after).await
    }
}

/// One pass over the hosts in history. `is_last` means that history has caught up.
async fn restore(
    reader: &Reader,
    live: &Live,
    forget_after: Duration,
    is_last: bool,
) -> Result<(), ReadError> {
    let now_ms = now_ms();
    let forget_after_ms = u64::try_from(forget_after.as_millis()).unwrap_or(u64::MAX);
    let recent_ms = now_ms.saturating_sub(RECENT_MS);
    // Skip hosts whose last sample is from the last minutes, because `feed` reads those from the
    // stream. Only the last pass includes them: if a host's clock was ahead, its last sample looks
    // recent, but may have been published too long ago for `feed` to read it.
    let until_ms = if is_last { MAX_TIME_MS } else { recent_ms };
    let sampled_ms = now_ms.saturating_sub(forget_after_ms)..until_ms;
    // Apply the removals that history has stored. An earlier pass may have restored a host before
    // history had read that it was removed.
    for (host, until_ms, successor) in reader.read(read::removed).await? {
        if let Ok(host) = HostName::new(&host) {
            live.remove(&host, None, until_ms);
            let successor = successor.and_then(|name| HostName::new(&name).ok());
            live.change_alerts(|board| board.record_removal(host, successor, until_ms));
        }
    }
    let mut after = 0;
    loop {
        let sampled_ms = sampled_ms.clone();
        let page = reader
            .read(move |connection| read::latest(connection, after, &sampled_ms, HOSTS_READ))
            .await?;
        let Some(last) = page.last() else { return Ok(()) };
        after = last.host_id;
        for latest in page {
            if !live.fleet(|fleet| fleet.has_received_since(&latest.host, recent_ms)) {
                show(live, latest);
            }
        }
    }
}

fn show(live: &Live, Latest { host, body, facts, .. }: Latest) {
    let now_ms = now_ms();
    let key = format!("{host}.{}", Kind::Analysis.as_str());
    // First apply `facts`, the last analysis that had the host's labels and system facts, and then
    // `body`, its very last analysis. `body` seldom has labels and system facts, and applying it
    // keeps those from `facts`.
    for body in facts.into_iter().chain([body]) {
        if let Ok(AnalysisMessage { newest, .. }) = AnalysisMessage::decode(&key, &body) {
            // A timestamp in the future must not make the host look alive.
            let sampled_ms = newest.analysis.timestamp_ms;
            let received_ms =
                if sampled_ms > now_ms { now_ms.saturating_sub(RECENT_MS) } else { sampled_ms };
            live.restore(&newest, &body, received_ms);
        }
    }
}

/// Restores the last values of custom metrics. A script may run only once a day, so its metric
/// would otherwise be missing for that long after a restart.
async fn restore_custom_metrics(
    reader: &Reader,
    live: &Live,
    forget_after: Duration,
) -> Result<(), ReadError> {
    let mut after = 0;
    loop {
        let page = reader
            .read(move |connection| read::custom_metrics(connection, after, HOSTS_READ))
            .await?;
        let Some((last_id, ..)) = page.last() else { return Ok(()) };
        after = *last_id;
        for (_, host, metric) in page {
            let age = Duration::from_millis(now_ms().saturating_sub(metric.timestamp_ms));
            let has_alert = |host| live.alerts(|board| board.has_alert(&host));
            let is_shown = age < forget_after || HostName::new(&host).is_ok_and(has_alert);
            if is_shown && !live.fleet(|fleet| fleet.has(&host)) {
                restore_without_tracker(live, &host, &metric);
            }
            live.restore_custom_metric(&host, metric);
        }
    }
}

/// Restores the last lists (of containers, services and so on). Some are sent only once a day, and
/// would otherwise be missing for that long after a restart.
async fn restore_lists(reader: &Reader, live: &Live) -> Result<(), ReadError> {
    let since_ms = now_ms().saturating_sub(UNKNOWN_LIST_KEPT_MS);
    let mut after = 0;
    loop {
        let read =
            move |connection: &_| read::lists(connection, after, since_ms, LISTED_HOSTS_READ);
        let page = reader.read(read).await?;
        let Some(last) = page.last() else { return Ok(()) };
        after = last.host_id;
        for LatestList { host, timestamp_ms, list, .. } in page {
            if let (Ok(host), Some(list)) = (HostName::new(&host), list) {
                live.restore_list(&host, list, timestamp_ms);
            }
        }
    }
}

/// Adds a host that sends only custom metrics. The fleet can add a host only from an analysis, and
/// history stores none for such a host, so this makes one up.
fn restore_without_tracker(live: &Live, host: &str, metric: &LatestCustomMetric) {
    let body = serde_json::json!({
        "host": host, "timestamp_ms": metric.timestamp_ms, "cpu_result": "LOW", "level": "LOW",
        "figures": [{"name": metric.name, "value": metric.value, "unit": metric.unit}],
    });
    let (key, body) = (format!("{host}.{}", Kind::Analysis.as_str()), body.to_string());
    if let Ok(AnalysisMessage { newest, .. }) = AnalysisMessage::decode(&key, body.as_bytes()) {
        let received_ms = metric.timestamp_ms.min(now_ms().saturating_sub(RECENT_MS));
        live.restore(&newest, &body.into(), received_ms);
    }
}

#[cfg(test)]
mod tests;
