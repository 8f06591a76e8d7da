//! Kills, disconnects and stops every part at random. At the end no sample may be missing, and each
//! episode of a host must have exactly one alert, both in the stream and at a webhook. `make chaos`
//! runs this for minutes; see `docs/internals/guarantees.md`.
//!
//! The expected CPU alerts are computed independently from the stream. A busy period must raise its
//! alert if it contains 20 s without a fault, and an outage if that alert is due in a calm period. A
//! stall of the test host of over 2 s counts as a fault. A host may be reported offline only during
//! its outage or while it shared a slow connection, and the `pipeline` alert may be raised only after
//! a fault. The rejected queue must be empty, and no program may have exited by itself.

mod aftermath;
mod alerts;
mod broker;
mod cluster;
mod disk;
mod faults;
mod hook;
mod ledger;
mod links;
mod power_cut;
mod present;
mod processes;
mod settings;
mod stage;
mod stalls;

use std::time::Duration;

use resources_tracker::SendEvery;
use tokio::sync::Mutex;

use self::faults::Faults;
use self::settings::{BrokerKind, Settings};
use self::stage::Stage;

/// Locked by each test that needs the test host to itself.
static ALONE: Mutex<()> = Mutex::const_new(());

#[tokio::test(flavor = "multi_thread")]
async fn faults_lose_no_sample_and_each_episode_has_one_alert() {
    let _alone = ALONE.lock().await;
    let settings = Settings::from_environment().with_episodes();
    let mut stage = Stage::start(&settings).await;
    Faults::new(&settings).run(&mut stage).await;
    stage.finish().await;
}

/// This is the run in `make test`. It also covers NATS and `--send-every`. It has no planned
/// episodes, which would double its duration.
#[tokio::test(flavor = "multi_thread")]
async fn a_short_run_over_nats_loses_no_sample_and_raises_no_false_alert() {
    let _alone = ALONE.lock().await;
    let (duration, send_every) =
        (Duration::from_secs(25), SendEvery::Fixed(Duration::from_secs(2)));
    let settings = Settings { broker: BrokerKind::Nats, duration, send_every, ..Settings::short() };
    let mut stage = Stage::start(&settings).await;
    Faults::new(&settings).run(&mut stage).await;
    stage.finish().await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "takes as long as the outage; `make chaos` runs it"]
async fn a_long_outage_of_the_broker_loses_no_sample_and_raises_one_alert() {
    let _alone = ALONE.lock().await;
    let settings = Settings::from_environment();
    let mut stage = Stage::start(&settings).await;
    stage.stop_broker_for(settings.outage).await;
    assert_eq!(stage.finish().await.pipeline, 1);
}

/// A plain sleep, because faults and load last for a fixed time rather than until a condition
/// holds.
async fn pass(time: Duration) {
    tokio::time::sleep(time).await;
}
