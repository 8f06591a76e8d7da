//! Provides the [`Context`] that every benchmark needs: its broker, the programs to measure, and
//! whether this is a quick run.

use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context as _, ensure};
use resources_core::bus::{Bus, LinkState};
use resources_core::test_support::open_bus;
use tokio::process::Command;
use tokio::time::timeout;

use crate::broker::Broker;

/// The measured programs.
const PROGRAMS: [&str; 5] =
    ["resources-tracker", "resources-analyzer", "resources-observer", "resources-web", "resources"];

/// How long to wait for a condition that should hold almost immediately.
pub(crate) const WAIT_TIMEOUT: Duration = Duration::from_secs(30);

pub(crate) struct Context {
    pub(crate) broker: Broker,
    pub(crate) quick: bool,
    pub(crate) programs: PathBuf,
}

impl Context {
    /// Finds the programs in `dir`, or else in the build that contains this benchmark.
    pub(crate) fn new(broker: Broker, dir: Option<&Path>, quick: bool) -> anyhow::Result<Self> {
        // This executable is in <profile>/build/<package>/<hash>/out, the programs in <profile>.
        let own = std::env::current_exe()?;
        let programs =
            dir.or(own.ancestors().nth(5)).context("this program has no folder")?.to_owned();
        for program in PROGRAMS {
            ensure!(
                programs.join(program).is_file(),
                "no `{program}` in {}: run `make build` first",
                programs.display()
            );
        }
        Ok(Self { broker, quick, programs })
    }

    /// A copy of this context with another broker.
    pub(crate) fn at(&self, broker: Broker) -> Self {
        Self { broker, quick: self.quick, programs: self.programs.clone() }
    }

    /// A command that starts the program `name` with this context's broker, and logs only warnings.
    pub(crate) fn program(&self, name: &str, exchange: &str) -> Command {
        let mut command = Command::new(self.programs.join(name));
        self.configure(&mut command, exchange);
        command
    }

    /// Sets the environment of `command`, and removes the caller's `RESOURCES_` variables from it.
    fn configure(&self, command: &mut Command, exchange: &str) {
        for (name, _) in std::env::vars_os() {
            if name.to_string_lossy().starts_with("RESOURCES_") {
                command.env_remove(name);
            }
        }
        command
            .env("RESOURCES_BROKER_URL", self.broker.url())
            .env("RESOURCES_EXCHANGE", exchange)
            .env("RESOURCES_LOG", "warn");
    }

    /// A command that starts this executable again as a baseline; see [`crate::role`].
    pub(crate) fn role(&self, arguments: &[&str]) -> anyhow::Result<Command> {
        let mut command = Command::new(std::env::current_exe()?);
        command.args(arguments);
        Ok(command)
    }

    /// How many seconds to measure.
    pub(crate) fn seconds(&self, full: u64, quick: u64) -> u64 {
        if self.quick { quick } else { full }
    }

    /// How many items or rounds to measure.
    pub(crate) fn count(&self, full: usize, quick: usize) -> usize {
        if self.quick { quick } else { full }
    }

    /// Opens a bus on `exchange`, and waits until it is connected and has declared its topology.
    pub(crate) async fn bus(&self, exchange: &str) -> anyhow::Result<Bus> {
        let bus = open_bus(&self.broker.url(), exchange);
        let _publisher = bus.publisher();
        let mut link = bus.link();
        timeout(WAIT_TIMEOUT, link.wait_for(|link| link.state == LinkState::Up))
            .await
            .context("the link to the broker is not up")??;
        Ok(bus)
    }
}
