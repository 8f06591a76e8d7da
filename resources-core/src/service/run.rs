//! Runs a service. This is the part of `main` that all services share.

use std::path::Path;

use clap::Args;
use tokio_util::sync::CancellationToken;

use super::health::{check_health, keep_file};
use super::{Failure, GRACE, HealthArgs, LogArgs, stop_on_signal, within};
use crate::bus::{Bus, BusArgs, BusConfig};
use crate::telemetry::TelemetryArgs;

/// The settings that every service has.
#[derive(Debug, Clone, Args)]
pub struct ServiceArgs {
    /// How to reach the broker.
    #[command(flatten)]
    pub bus: BusArgs,
    /// What to log and how.
    #[command(flatten)]
    pub log: LogArgs,
    /// Health file and health check.
    #[command(flatten)]
    pub health: HealthArgs,
    /// Metrics and spans.
    #[command(flatten)]
    pub telemetry: TelemetryArgs,
}

impl ServiceArgs {
    /// Runs `program` until its work ends, the process is asked to stop or the broker refuses the
    /// login. With `--health-check` it checks a running service instead.
    ///
    /// `prepare` checks the program's own settings, before anything starts, and returns the work.
    ///
    /// # Errors
    /// The error of `prepare` or of the work, an invalid setting, or the broker's refusal.
    pub fn run<Work>(
        &self,
        program: &'static str,
        prepare: impl FnOnce() -> Result<Work, Failure>,
    ) -> Result<(), Failure>
    where
        Work: AsyncFnOnce(Bus, CancellationToken) -> Result<(), Failure>,
    {
        let health_file = self.health.health_file.as_deref();
        if let (true, Some(file)) = (self.health.health_check, health_file) {
            return check_health(file);
        }
        self.log.init()?;
        // One thread keeps up with the broker, and needs the least memory.
        let runtime = tokio::runtime::Builder::new_current_thread()
            .enable_all()
            .build()
            .map_err(Failure::failed)?;
        runtime.block_on(async {
            // Install the signal handler before the first log line, because whoever sees that line
            // may immediately ask the process to stop.
            let stop = stop_on_signal().map_err(Failure::failed)?;
            let config =
                self.bus.config(program).map_err(|error| Failure::caused_by(&error, &error))?;
            let work = prepare()?;
            tracing::info!(
                version = env!("CARGO_PKG_VERSION"),
                broker = %config.url,
                exchange = config.names.exchange(),
                "{program} starts on exchange `{}` at {}",
                config.names.exchange(),
                config.url,
            );
            let telemetry = self.telemetry.start(program, &config)?;
            let outcome = run_over_bus(config, health_file, stop, work).await;
            telemetry.finish().await;
            outcome
        })
    }
}

/// Opens the bus, does `work` over it until that ends or the broker refuses the login, and closes
/// the bus. Keeps `health_file` up to date meanwhile.
async fn run_over_bus(
    config: BusConfig,
    health_file: Option<&Path>,
    stop: CancellationToken,
    work: impl AsyncFnOnce(Bus, CancellationToken) -> Result<(), Failure>,
) -> Result<(), Failure> {
    let bus = Bus::open(config);
    let keep_file = |path| keep_file(path, bus.link(), stop.clone());
    let health = health_file.map(keep_file).transpose()?;
    let outcome = tokio::select! {
        outcome = work(bus.clone(), stop.clone()) => outcome,
        reason = bus.refused() => {
            Err(Failure::failed(format_args!("the broker refused the connection: {reason}")))
        }
    };
    stop.cancel();
    within(GRACE, "closing the links to the broker", bus.close()).await;
    if let Some(health) = health {
        // The task ends with `stop`, after it removed the file.
        within(GRACE, "removing the health file", async {
            if let Err(error) = health.await {
                tracing::warn!(%error, "the task that writes the health file failed");
            }
        })
        .await;
    }
    outcome
}
