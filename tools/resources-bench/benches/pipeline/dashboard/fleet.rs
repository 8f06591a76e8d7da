//! Starts `resources up` with simulated hosts that sample once a second. Hosts, bus and web server
//! then share one process.

use std::net::SocketAddr;
use std::time::Duration;

use anyhow::Context as _;
use tokio::io::{AsyncBufReadExt as _, BufReader};
use tokio::time::{sleep, timeout};

use crate::context::{Context, WAIT_TIMEOUT};
use crate::process::Program;

/// After this time each host has sent at least one sample.
pub(super) const WARM_UP: Duration = Duration::from_secs(10);

/// A running `resources up --simulate-hosts`.
pub(super) struct Fleet {
    pub(super) program: Program,
    pub(super) address: SocketAddr,
}

impl Fleet {
    /// Starts the process, and waits until all hosts have sent a sample.
    pub(super) async fn start(context: &Context, hosts: &str) -> anyhow::Result<Self> {
        // The exchange is inside the process.
        let mut command = context.program("resources", "resources");
        command.args(["up", "--simulate-hosts", hosts, "--listen", "127.0.0.1:0"]);
        command.args(["--history", "off"]);
        let mut program = Program::start("resources up", command)?;
        let mut line = String::new();
        let mut output = BufReader::new(program.output()?);
        timeout(WAIT_TIMEOUT, output.read_line(&mut line)).await.context("no address")??;
        let address = line.trim().trim_start_matches("Open http://").trim_end_matches('/');
        let address = address.parse().context("the server's address")?;
        sleep(WARM_UP).await;
        Ok(Self { program, address })
    }

    pub(super) fn url(&self, route: &str) -> String {
        format!("http://{}/{route}", self.address)
    }
}
