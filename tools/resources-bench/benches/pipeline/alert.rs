//! Alerts: the latency from a measure above its limit to the alert and to the web hook, the memory of
//! the observer while a very large fleet is silent, and the speed of its engine alone.
//!
//! For the latency, every tenth host is alternately above and below its limit, without a hold. Bare is the
//! forwarder and two readers that each sync a file. Any other work on the machine raises p99 of both.

mod bare;
mod engine;
mod latency;
mod offline;
mod webhook;

use std::num::NonZeroU16;
use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context as _, bail};
use resources_core::bus::{Bus, Message, Subscription};
use resources_core::contract::{Kind, Measure};
use resources_core::test_support::past_reports;
use tokio::time::timeout;

use self::webhook::Webhook;
use crate::context::{Context, WAIT_TIMEOUT};
use crate::load::{messages_of, publish_at_once};
use crate::process::Program;
use crate::report::Report;

/// Hosts that fall silent and come back.
const FLEET: usize = 40_000;

/// How long the last alerts may take.
const LAST_ALERT_TIMEOUT: Duration = Duration::from_secs(30);

/// Alerts the broker delivers ahead.
const PREFETCH: NonZeroU16 = NonZeroU16::MAX;

/// How long to wait for a notification before another alert is raised.
const WEBHOOK_TIMEOUT: Duration = Duration::from_secs(2);

/// Hosts are silent only after more time than the whole fleet needs to send one sample.
const RULES: &str = "[default]\n\
    cpu = { raise = 90, clear = 80, hold = \"0s\", clear_hold = \"0s\" }\n\
    silent = { at_least = \"30s\" }\nflapping = { enabled = false }\n\
    clock = { enabled = false }\nrestarted = { enabled = false }\n";

pub(crate) async fn measure(context: &Context, report: &mut Report) -> anyhow::Result<()> {
    engine::measure(context, report)?;
    latency::measure(context, report).await?;
    offline::measure(context, report).await
}

/// An observer with its rules and state in `folder`. Its reaction `hook` calls `hook_url` for the
/// alerts of `route`.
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

/// Waits until the observer raises alerts and notifies `hook`. Alerts from before the start of its
/// reactions have no notification, so extra hosts go above their limit until one has.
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
