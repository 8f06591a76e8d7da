//! Measures the time from the outage of a target to its notification, through checker, tracker,
//! broker, analyzer and observer.

use std::time::{Duration, Instant};

use anyhow::Context as _;
use axum::Router;
use axum::routing::post;
use tokio::net::TcpListener;
use tokio::sync::mpsc;
use tokio::time::{sleep, timeout};
use tokio_util::task::AbortOnDropHandle;

use super::EVERY;
use crate::context::{Context, WAIT_TIMEOUT};
use crate::process::Program;
use crate::report::Row;

const EXCHANGE: &str = "bench-death";

/// The default delay before a failed check is retried.
const RETRY: Duration = Duration::from_secs(3);

/// Stops each target just after an attempt, which is the worst case.
pub(super) async fn measure(context: &Context) -> anyhow::Result<Row> {
    let (sender, mut notifications) = mpsc::channel(64);
    let webhook = TcpListener::bind("127.0.0.1:0").await?;
    let rules = format!(
        "[reaction.hook]\ntype = 'webhook'\nurl = 'http://{}/'\n[[route]]\nto = ['hook']\n",
        webhook.local_addr()?
    );
    let take = async move |body: String| drop(sender.send((Instant::now(), body)).await);
    let serving = axum::serve(webhook, Router::new().route("/", post(take))).into_future();
    let _webhook = AbortOnDropHandle::new(tokio::spawn(serving));

    let (mut targets, mut checks) = (Vec::new(), format!("[default]\nevery = '{EVERY:?}'\n"));
    // There is one more target than outages, so that one check always passes.
    let deaths = context.count(3, 1);
    for number in 0..=deaths {
        let target = TcpListener::bind("127.0.0.1:0").await?;
        checks += &format!("[check.target-{number}]\nurl = 'tcp://{}'\n", target.local_addr()?);
        targets.push(target);
    }
    let dir = tempfile::tempdir()?;
    std::fs::write(dir.path().join("rules.toml"), rules)?;
    std::fs::write(dir.path().join("checks.toml"), checks)?;
    let start = |name: &str, arguments: &[&str]| {
        let mut command = context.program(name, EXCHANGE);
        command.current_dir(dir.path()).args(arguments);
        Program::start(name, command)
    };
    let _programs = [
        start("resources-analyzer", &[])?,
        start("resources-observer", &["--rules", "rules.toml", "--state", "alerts.sqlite"])?,
        start("resources-checker", &["--checks", "checks.toml", "--output-dir", "."])?,
        start("resources-tracker", &["--host", "place", "--checker-dir", "."])?,
    ];
    sleep(2 * EVERY).await;

    let mut times = Vec::new();
    for (number, target) in targets.drain(..deaths).enumerate() {
        while timeout(Duration::from_millis(1), target.accept()).await.is_ok() {}
        timeout(WAIT_TIMEOUT, target.accept()).await.context("the target is not checked")??;
        sleep(Duration::from_millis(10)).await;
        drop(target);
        let died = Instant::now();
        loop {
            let next = timeout(2 * WAIT_TIMEOUT, notifications.recv()).await.ok().flatten();
            let (at, body) = next.context("no notification of a dead target")?;
            if body.contains(&format!("check:target-{number}")) {
                times.push(at - died);
                break;
            }
        }
    }
    let (worst, promised) = (times.into_iter().max().context("no outage")?, EVERY + RETRY);
    let label = "from an outage just after an attempt to its notification, at worst";
    let row = Row::compare(label, [worst, promised].map(|time| time.as_secs_f64()), 1, "s");
    Ok(row.with_target("ratio ≤ 1", worst <= promised))
}
