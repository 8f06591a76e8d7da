//! Runs the benchmark `alert`, which has two parts: the speed of the alert engine alone (`engine`),
//! and the time from a measure above its threshold to the alert and the webhook (`latency`). The
//! benchmark `offline` shares their observer.
//!
//! For the latency, every tenth host is alternately above and below its threshold, with no hold
//! time. The baseline is the bare forwarder and two readers that each sync a file. Any other load
//! on the hardware raises the p99 of both.

mod bare;
mod engine;
mod latency;
pub(crate) mod offline;
mod webhook;

use std::num::NonZeroU16;
use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context as _, bail};
use resources_core::bus::{Bus, Message, Subscription};
use resources_core::test_support::past_reports;
use resources_model::contract::{Kind, Measure};
use tokio::time::timeout;

use self::webhook::Webhook;
use crate::context::{Context, WAIT_TIMEOUT};
use crate::load::{messages_of, publish_at_once};
use crate::process::Program;
use crate::report::Report;

/// The number of hosts in the very large fleet.
const FLEET: usize = 40_000;

/// How long the last alerts may take.
const LAST_ALERT_TIMEOUT: Duration = Duration::from_secs(30);

/// How many unacknowledged alerts the broker may deliver.
const PREFETCH: NonZeroU16 = NonZeroU16::MAX;

/// How long to wait for a notification before another alert is raised.
const WEBHOOK_TIMEOUT: Duration = Duration::from_secs(2);

/// The observer's rules. A host counts as offline only after 30 s, which is longer than the whole
/// fleet needs to send one sample each.
const RULES: &str = "[default]\n\
    cpu = { raise = 90, clear = 80, hold = \"0s\", clear_hold = \"0s\" }\n\
    silent = { at_least = \"30s\" }\nflapping = { enabled = false }\n\
    clock = { enabled = false }\nrestarted = { enabled = false }\n";

pub(crate) async fn measure(context: &Context, report: &mut Report) -> anyhow::Result<()> {
    engine::measure(context, report)?;
    latency::measure(context, report).await
}

/// Starts an observer with its rules and state in `dir`. Its channel `hook` calls `webhook_url` for
/// the alerts that `route` selects.
fn observer(
    context: &Context,
    exchange: &str,
    dir: &Path,
    webhook_url: &str,
    route: &str,
) -> anyhow::Result<Program> {
    let rules = dir.join("rules.toml");
    let channel = format!(
        "[reaction.hook]\ntype = \"webhook\"\nurl = \"{webhook_url}\"\nrate = \"off\"\nlist = 1000\n"
    );
    std::fs::write(&rules, [RULES, &channel, route].concat())?;
    let mut command = context.program("resources-observer", exchange);
    command.arg("--rules").arg(rules).arg("--state").arg(dir.join("alerts.sqlite"));
    Program::start("resources-observer", command)
}

/// Waits until the observer raises alerts and notifies `webhook`. An alert that is raised before
/// the notifier has started causes no notification, so this pushes one extra host after another
/// above its threshold until a notification arrives.
async fn wait_for_observer(
    bus: &Bus,
    alerts: &mut Subscription,
    mut webhook: Option<&mut Webhook>,
) -> anyhow::Result<()> {
    let busy = |_, measure: &mut Measure| measure.cpu_percentage = 99.0;
    let begun = Instant::now();
    for number in 0.. {
        let mut first = messages_of(Kind::Analysis, 1, 1, busy)?;
        rename(&mut first[0], &format!("first-{number}"), 0)?;
        publish_at_once(&bus.publisher(), &first).await?;
        let alert = timeout(WAIT_TIMEOUT, past_reports(alerts))
            .await
            .context("the observer raises no alert")?;
        alert.context("the bus was closed")?;
        let Some(webhook) = &mut webhook else { return Ok(()) };
        if webhook.next(WEBHOOK_TIMEOUT).await.is_ok() {
            return Ok(());
        }
        if begun.elapsed() > WAIT_TIMEOUT {
            break;
        }
    }
    bail!("no notification came")
}

fn rename(message: &mut Message, host: &str, sequence: u64) -> anyhow::Result<()> {
    let mut body: serde_json::Value = serde_json::from_slice(&message.body)?;
    (body["host"], body["sequence"]) = (host.into(), sequence.into());
    message.topic = format!("{host}.analysis").parse()?;
    message.body = body.to_string().into();
    Ok(())
}
