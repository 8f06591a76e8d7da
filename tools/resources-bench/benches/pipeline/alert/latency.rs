//! Measures the time from publishing a measure above its threshold until the alert is in its
//! stream, and until the webhook has received the notification.

use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use resources_core::bus::{Message, Source, Start, Subscription};
use resources_core::test_support::{past_reports, unique_exchange};
use resources_model::contract::{Alert, AlertKind, AlertState, Kind};
use tokio::time::timeout;

use super::webhook::Webhook;
use super::{LAST_ALERT_TIMEOUT, PREFETCH, bare, observer, wait_for_observer};
use crate::amqp;
use crate::analyzer::{Worker, bytes_an_analysis_adds};
use crate::context::Context;
use crate::load::{HOST_PREFIX, Numbers, messages_of, publish_evenly};
use crate::report::{Report, Row, say};
use crate::statistics::{median, percentile_ms};

pub(super) const HOSTS: usize = 1_000;
const PER_SECOND: u32 = 1_000;

/// One host in this many is above its threshold, every other second.
const BUSY_EVERY: usize = 10;

/// A route that sends each alert immediately, without grouping.
const ROUTE: &str = "[[route]]\nto = [\"hook\"]\ngroup = \"0s\"\n";

/// When each alert arrived, and the number of its measure.
pub(super) type Arrivals = Vec<(Instant, usize)>;

/// p50 and p99 in milliseconds.
type Percentiles = (f64, f64);

pub(super) async fn measure(context: &Context, report: &mut Report) -> anyhow::Result<()> {
    let (mut to_webhook, mut to_bare) = (Vec::new(), Vec::new());
    for _ in 0..context.count(3, 1) {
        let (stream, webhook) = round(context).await?;
        let bare = bare_round(context).await?;
        for (destination, (p50, p99)) in
            [("stream", stream), ("webhook", webhook), ("bare reader", bare)]
        {
            say(&format!("  to the {destination}: p50 {p50:.2} ms, p99 {p99:.2} ms"));
        }
        to_webhook.push(webhook);
        to_bare.push(bare);
    }
    let ((p50, p99), (bare_p50, bare_p99)) = (medians(to_webhook), medians(to_bare));
    let row = |name, times| {
        Row::compare(format!("from a measure to the webhook, {name}"), times, 1, "ms")
    };
    report.add(row("p50", [p50, bare_p50]));
    report.add(row("p99", [p99, bare_p99]).with_target("≤ 20 ms", p99 <= 20.0));
    Ok(())
}

fn medians(rounds: Vec<Percentiles>) -> Percentiles {
    let (p50, p99): (Vec<_>, Vec<_>) = rounds.into_iter().unzip();
    (median(&p50), median(&p99))
}

pub(super) fn is_busy(number: usize) -> bool {
    let (host, second) = (number % HOSTS, number / HOSTS);
    // In each second, half of the busy hosts are above their threshold.
    host.is_multiple_of(BUSY_EVERY) && (second + host / BUSY_EVERY) % 2 == 1
}

/// The measures of a round, and how many of them raise an alert.
fn measures(context: &Context) -> anyhow::Result<(Vec<Message>, usize)> {
    let count = usize::try_from(context.seconds(30, 4))? * HOSTS;
    let messages = messages_of(Kind::Measure, HOSTS, count, |number, measure| {
        measure.cpu_percentage = if is_busy(number) { 99.0 } else { 10.0 };
    })?;
    Ok((messages, (0..count).filter(|number| is_busy(*number)).count()))
}

/// Runs one round of the baseline, which uses the same queues but runs none of our programs.
async fn bare_round(context: &Context) -> anyhow::Result<Percentiles> {
    let (messages, wanted) = measures(context)?;
    let (url, exchange) = (context.broker.url(), unique_exchange());
    let bus = context.bus(&exchange).await?;
    let added_bytes = bytes_an_analysis_adds()?;
    let forwarder = Worker::BareForwarder { added_bytes }.start(context, &exchange)?;
    amqp::wait_for_consumer(&url, &amqp::names(&exchange)?.measures()).await?;
    let reader = context.bus(&exchange).await?;
    let arrivals = bare::start(&reader, wanted).await?;
    let sent = publish_evenly(&bus.publisher(), &messages, PER_SECOND).await?;
    let arrivals = arrivals.await??;
    drop(forwarder);
    tokio::join!(bus.close(), reader.close());
    amqp::remove(&url, &exchange).await?;
    percentiles(arrivals, wanted, &sent)
}

/// Runs one round with our programs. Returns the latencies to the stream and to the webhook.
async fn round(context: &Context) -> anyhow::Result<(Percentiles, Percentiles)> {
    let (messages, wanted) = measures(context)?;
    let (url, exchange) = (context.broker.url(), unique_exchange());
    let dir = tempfile::tempdir()?;
    let bus = context.bus(&exchange).await?;
    let mut webhook = Webhook::listen().await?;
    let analyzer = Worker::Analyzer.start(context, &exchange)?;
    let observer = observer(context, &exchange, dir.path(), &webhook.url, ROUTE)?;
    amqp::wait_for_consumer(&url, &amqp::names(&exchange)?.measures()).await?;
    let mut alerts = bus.subscribe(Source::Alerts(Start::First), PREFETCH);
    wait_for_observer(&bus, &mut alerts, Some(&mut webhook)).await?;

    let numbers = Numbers::of(&messages, HOSTS)?;
    let from_stream = tokio::spawn(from_stream(alerts, numbers, wanted));
    let from_webhook = tokio::spawn(from_webhook(webhook, numbers, wanted));
    let sent = publish_evenly(&bus.publisher(), &messages, PER_SECOND).await?;
    let (stream, webhook) = (from_stream.await??, from_webhook.await??);
    observer.end().await?;
    analyzer.end().await?;
    bus.close().await;
    amqp::remove(&url, &exchange).await?;
    Ok((percentiles(stream, wanted, &sent)?, percentiles(webhook, wanted, &sent)?))
}

/// The number of the measure that raised `alert`; `None` if no measure of this benchmark did.
fn raised_by(alert: Alert, numbers: Numbers) -> anyhow::Result<Option<usize>> {
    let is_wanted = (alert.kind, alert.state) == (AlertKind::Level, AlertState::Raised)
        && alert.host.as_str().starts_with(HOST_PREFIX);
    is_wanted.then(|| numbers.number(&(alert.host, alert.since_ms))).transpose()
}

async fn from_stream(
    mut alerts: Subscription,
    numbers: Numbers,
    wanted: usize,
) -> anyhow::Result<Arrivals> {
    let mut arrivals = Vec::with_capacity(wanted);
    while arrivals.len() < wanted {
        let next = timeout(LAST_ALERT_TIMEOUT, past_reports(&mut alerts)).await;
        let delivery = next.context("alerts are missing")?.context("the bus was closed")?;
        let at = Instant::now();
        alerts.acknowledge_through(delivery.receipt).await;
        let alert = Alert::decode(&delivery.topic, &delivery.body)?;
        arrivals.extend(raised_by(alert, numbers)?.map(|number| (at, number)));
    }
    Ok(arrivals)
}

async fn from_webhook(
    mut webhook: Webhook,
    numbers: Numbers,
    wanted: usize,
) -> anyhow::Result<Arrivals> {
    let mut arrivals = Vec::with_capacity(wanted);
    while arrivals.len() < wanted {
        let (at, notification) = webhook.next(LAST_ALERT_TIMEOUT).await?;
        for alert in notification.alerts {
            arrivals.extend(raised_by(alert, numbers)?.map(|number| (at, number)));
        }
    }
    Ok(arrivals)
}

fn percentiles(arrivals: Arrivals, wanted: usize, sent: &[Instant]) -> anyhow::Result<Percentiles> {
    ensure!(arrivals.len() == wanted, "{} of {wanted} alerts arrived", arrivals.len());
    let mut seen = vec![false; sent.len()];
    let mut times: Vec<Duration> = Vec::with_capacity(wanted);
    for (at, number) in arrivals {
        ensure!(is_busy(number), "measure {number} was not above its limit");
        ensure!(
            !std::mem::replace(&mut seen[number], true),
            "the alert of measure {number} came twice"
        );
        times.push(at.saturating_duration_since(sent[number]));
    }
    times.sort_unstable();
    Ok((percentile_ms(&times, 50), percentile_ms(&times, 99)))
}
