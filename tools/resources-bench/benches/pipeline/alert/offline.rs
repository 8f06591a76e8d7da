//! Takes a very large fleet offline and back online several times. It checks the alerts and
//! notifications, and measures the observer's memory.

use std::collections::HashSet;
use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use resources_core::bus::{Bus, Message, Source, Start, Subscription};
use resources_core::service::now_ms;
use resources_core::test_support::{past_reports, unique_exchange};
use resources_model::contract::{Alert, AlertKind, AlertState, Kind};
use tokio::time::{sleep, timeout};

use super::webhook::{Counts, Webhook};
use super::{FLEET, LAST_ALERT_TIMEOUT, PREFETCH, observer, rename, wait_for_observer};
use crate::amqp;
use crate::context::Context;
use crate::load::{HOST_PREFIX, messages, publish_at_once};
use crate::report::{Report, Row, say};
use crate::statistics::mebibytes;

/// The maximum number of notifications for one outage of the fleet. There can be several, as alerts
/// that are raised while one notification is sent go into the next.
const MAX_NOTIFICATIONS: usize = 10;

/// Counts the notifications that the webhook has received.
#[derive(Debug, Default)]
struct Notifications {
    alerts: Counts,
    /// The largest number of notifications for one outage or one recovery of the fleet.
    max_per_change: usize,
}

impl Notifications {
    /// Receives notifications until the total of their alerts reaches `wanted`.
    async fn receive_until(&mut self, webhook: &mut Webhook, wanted: Counts) -> anyhow::Result<()> {
        let mut count = 0;
        while self.alerts.raised < wanted.raised || self.alerts.cleared < wanted.cleared {
            let got = self.alerts;
            let next = webhook.next(LAST_ALERT_TIMEOUT * 2).await;
            let (_, notification) = next.with_context(|| format!("{got:?} of {wanted:?} came"))?;
            count += 1;
            self.alerts.raised += notification.group.raised;
            self.alerts.cleared += notification.group.cleared;
        }
        let got = self.alerts;
        ensure!(got == wanted, "{got:?} came instead of {wanted:?}");
        self.max_per_change = self.max_per_change.max(count);
        Ok(())
    }
}

/// Checks over several rounds that alerts are raised and cleared, that notifications are grouped,
/// and that memory stays flat.
pub(crate) async fn measure(context: &Context, report: &mut Report) -> anyhow::Result<()> {
    let (fleet, rounds) = (context.count(FLEET, FLEET / 10), context.count(4, 1));
    let group = context.seconds(10, 2);
    let route = format!(
        "[[route]]\nwhere = \"host={HOST_PREFIX}* kind=silent\"\nto = [\"hook\"]\ngroup = \"{group}s\"\n"
    );
    let (url, exchange) = (context.broker.url(), unique_exchange());
    let dir = tempfile::tempdir()?;
    let bus = context.bus(&exchange).await?;
    let mut webhook = Webhook::listen().await?;
    let mut observer = observer(context, &exchange, dir.path(), &webhook.url, &route)?;
    let mut alerts = bus.subscribe(Source::Alerts(Start::First), PREFETCH);
    wait_for_observer(&bus, &mut alerts, None).await?;
    let samples = messages(Kind::Analysis, fleet, fleet * (rounds + 1))?;
    let mut resident = Vec::new();
    let mut notifications = Notifications::default();
    for (round, samples) in samples.chunks(fleet).enumerate() {
        publish_at_once(&bus.publisher(), &taken_now(samples)?).await?;
        // Hosts that come back clear their alerts; in the first round there are none.
        count(&mut alerts, AlertState::Cleared, if round == 0 { 0 } else { fleet }).await?;
        let all = fleet * round;
        notifications.receive_until(&mut webhook, Counts { raised: all, cleared: all }).await?;
        resident.push(mebibytes(observer.memory()?.resident_bytes));
        if round == rounds {
            break;
        }
        // One host keeps sending. Otherwise the observer would report a stalled pipeline instead of
        // offline hosts.
        let witness = tokio::spawn(witness(bus.clone()));
        let begun = Instant::now();
        count(&mut alerts, AlertState::Raised, fleet).await?;
        let in_stream = begun.elapsed().as_secs_f64();
        notifications
            .receive_until(&mut webhook, Counts { raised: all + fleet, cleared: all })
            .await?;
        witness.abort();
        say(&format!(
            "  {fleet} hosts silent, in the stream within {in_stream:.1} s, at the web hook within \
             {:.1} s",
            begun.elapsed().as_secs_f64()
        ));
    }
    let peak = mebibytes(observer.memory()?.peak_bytes);
    observer.end().await?;
    bus.close().await;
    amqp::remove(&url, &exchange).await?;
    let (first, last) = (resident[1], resident[resident.len() - 1]);
    let label = "the observer's memory after the last outage, beside that after the first";
    report
        .add(Row::compare(label, [last, first], 0, "MiB").with_target("flat", last <= first * 1.1));
    report.add(Row::of("the observer's memory, at most", format!("{peak:.0} MiB")));
    let most = notifications.max_per_change;
    let row = Row::of(format!("notifications about {fleet} hosts, at most"), most.to_string());
    report.add(row.with_target("≤ 10", most <= MAX_NOTIFICATIONS));
    Ok(())
}

/// Receives `wanted` alerts about offline hosts. Each must be in `state`, and about a different
/// host.
async fn count(alerts: &mut Subscription, state: AlertState, wanted: usize) -> anyhow::Result<()> {
    let mut hosts = HashSet::new();
    while hosts.len() < wanted {
        let next = timeout(LAST_ALERT_TIMEOUT * 2, past_reports(alerts)).await;
        let got = hosts.len();
        let delivery = next.with_context(|| format!("{got} of {wanted} alerts came"))?;
        let delivery = delivery.context("the bus was closed")?;
        alerts.acknowledge_through(delivery.receipt).await;
        let alert = Alert::decode(&delivery.topic, &delivery.body)?;
        if alert.kind != AlertKind::Silent || !alert.host.as_str().starts_with(HOST_PREFIX) {
            continue;
        }
        ensure!(alert.state == state, "{alert:?} is not {state:?}");
        ensure!(hosts.insert(alert.host.clone()), "{alert:?} came twice");
    }
    Ok(())
}

/// Gives `samples` the current time, because a sample from before an outage does not end it.
fn taken_now(samples: &[Message]) -> anyhow::Result<Vec<Message>> {
    let taken_now = |sample: &Message| {
        let mut body: serde_json::Value = serde_json::from_slice(&sample.body)?;
        body["timestamp_ms"] = now_ms().into();
        Ok(Message { body: body.to_string().into(), ..sample.clone() })
    };
    samples.iter().map(taken_now).collect()
}

/// Sends the analyses of one additional host until the task is aborted.
async fn witness(bus: Bus) -> anyhow::Result<()> {
    let publisher = bus.publisher();
    loop {
        let mut message = messages(Kind::Analysis, 1, 1)?.remove(0);
        rename(&mut message, "witness", now_ms())?;
        publisher.publish_until_confirmed(&message).await?;
        sleep(Duration::from_millis(500)).await;
    }
}
