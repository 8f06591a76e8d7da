//! Measures what simulated fleets cost a hub, and whether it keeps up with a large one.
//!
//! "Spread" and "aligned" fleets are `resources simulate` over one connection without TLS. A hub
//! keeps up when history has every sample of the checked hosts, and history, observer and dashboard
//! lag by at most 5 s more than the time between two messages of a host. The dashboard's lag is the
//! age of each host's newest sample: the p99 over all hosts, at the worst moment.

mod cost;
mod dashboard_age;
mod installation;
mod plan;

use resources_core::test_support::{Nats, RabbitMq};
use tokio::task::spawn_blocking;

use self::cost::Cost;
pub(crate) use self::installation::observed;
pub(crate) use self::plan::Transport;
use self::plan::{Plan, RowSpec, Senders};
use crate::broker::Broker;
use crate::context::Context;
use crate::report::Report;
use crate::statistics::mebibytes;

/// The default rows of the table.
const ROWS: [&str; 4] =
    ["nats-1000-1s", "rabbitmq-1000-1s", "rabbitmq-1000-5s", "rabbitmq-8000-10s"];

/// A larger fleet shows the limit of the hardware, and has an open dashboard.
const SMALL_HOSTS: usize = 1_000;

/// The options of the benchmark `fleet`.
#[derive(Debug, clap::Args)]
#[command(next_help_heading = "Fleet")]
pub(crate) struct FleetArgs {
    /// Broker, hosts and the time between their messages; `-spread` may follow.
    #[arg(long, value_delimiter = ',', default_values = ROWS, conflicts_with = "write")]
    rows: Vec<RowSpec>,

    /// How long each fleet runs before it is measured [default: 5 to 60].
    #[arg(long, value_name = "SECONDS")]
    warm_up: Option<u64>,
}

pub(crate) async fn measure(
    context: &Context,
    args: &FleetArgs,
    report: &mut Report,
) -> anyhow::Result<()> {
    for spec in &args.rows {
        let plan = plan(context, *spec, args.warm_up);
        add_row(&installation::run(&context.at(broker(spec).await?), &plan).await?, report);
    }
    Ok(())
}

fn plan(context: &Context, spec: RowSpec, warm_up_seconds: Option<u64>) -> Plan {
    let is_large = spec.hosts > SMALL_HOSTS;
    let (usual_warm_up_seconds, seconds) = match spec.senders {
        _ if context.quick => (2, 3),
        // The first samples of a host cost more, and with `auto` hosts take 20 s to adapt. The hub
        // then works off the backlog of that time.
        _ if is_large || spec.is_auto => (60, 30),
        Senders::Aligned => (8, 30_u64),
        Senders::Spread => (5, 20),
    };
    Plan {
        spec,
        has_open_dashboard: is_large,
        warm_up_seconds: warm_up_seconds.unwrap_or(usual_warm_up_seconds).max(spec.send_seconds),
        // A whole number of periods, so that each host sends equally often, whenever it begins.
        seconds: seconds.next_multiple_of(spec.send_seconds),
    }
}

/// Starts a new broker, so that its memory does not include that of earlier rows.
async fn broker(spec: &RowSpec) -> anyhow::Result<Broker> {
    Ok(match spec.transport {
        Transport::Nats => Broker::Nats(spawn_blocking(Nats::start).await?),
        Transport::RabbitMq => Broker::RabbitMq(spawn_blocking(RabbitMq::start).await?),
    })
}

/// Reports whether a hub keeps up. If not, its CPU and memory only describe the hardware.
fn add_row(cost: &Cost, report: &mut Report) {
    let label = cost.plan.spec.to_string();
    report.check(&label, Some(("keeps up", cost.keeps_up())));
    let memory = mebibytes(cost.parts.values().map(|part| part.resident_bytes).sum());
    let cells = if cost.keeps_up() {
        [
            label,
            "keeps up".to_owned(),
            format!("{:.2} cores", cost.cores()),
            format!("{memory:.0} MiB"),
        ]
    } else {
        [label, "**falls behind**".to_owned(), String::new(), String::new()]
    };
    report.add_cells("fleet", ["Fleet", "The hub", "CPU", "Resident memory"], cells);
}
