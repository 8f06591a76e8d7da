//! What a whole installation costs as its fleet grows, on one broker and on a cluster.
//!
//! "Spread" and "aligned" are `resources simulate` over one connection. Real trackers have a connection
//! each, without TLS and processes. The rate counts analyses in the stream; whether history and observer
//! keep up is not checked. "Behind" is the age of a host's newest sample: p99 of the hosts at the worst
//! moment. Bare is the forwarder with three consumers that drop each message. It does not batch, so the
//! ratio can be below 1. A partition is an exchange with its own services, on another node.

mod installation;
mod page_age;

use std::slice;
use std::time::Duration;

use resources_core::test_support::RabbitMq;

use self::installation::{Cost, Pipeline, Plan, Senders};
use crate::context::Context;
use crate::report::{Report, Row};
use crate::statistics::{mebibytes, number};

/// One broker, and hosts that sample every second.
pub(crate) async fn measure(context: &Context, report: &mut Report) -> anyhow::Result<()> {
    let nodes = slice::from_ref(context.broker.node()?);
    for (hosts, senders) in [
        (1_000, Senders::Spread),
        (3_000, Senders::Spread),
        (6_500, Senders::Spread),
        (1_000, Senders::Aligned),
        (6_500, Senders::Aligned),
        (1_000, Senders::Trackers),
    ] {
        let (row, cost) = compare(context, nodes, &plan(context, hosts, senders)).await?;
        let is_live = cost.page_age.is_some_and(|age| age <= Duration::from_millis(1_500));
        let keeps_up = is_live && cost.per_second >= number(hosts) * 0.97;
        let target = match (hosts, senders) {
            (1_000, Senders::Spread) => Some(("≤ 0.6 cores", keeps_up && cost.cores() <= 0.6)),
            (6_500, Senders::Spread) => Some(("page ≤ 1.5 s behind", keeps_up)),
            _ => None,
        };
        report.add(Row { target, ..row });
    }
    memory(context, report).await
}

/// Three nodes, and the same 50,000 hosts in one queue and stream, and in three.
pub(crate) async fn measure_cluster(context: &Context, report: &mut Report) -> anyhow::Result<()> {
    let nodes = tokio::task::spawn_blocking(|| RabbitMq::start_cluster(3)).await?;
    // Always 1,000 measures per second: the nodes share this machine.
    for (hosts, interval_seconds, partitions) in [(1_000, 1, 1), (50_000, 50, 1), (50_000, 50, 3)] {
        let mut plan =
            Plan { interval_seconds, partitions, ..plan(context, hosts, Senders::Spread) };
        // The first sample of a host costs more than the others.
        plan.warm_up_seconds += context.seconds(interval_seconds, 0);
        report.add(compare(context, &nodes, &plan).await?.0);
    }
    Ok(())
}

fn plan(context: &Context, hosts: usize, senders: Senders) -> Plan {
    let warm_up_seconds = context.seconds(15, 2);
    Plan { hosts, senders, interval_seconds: 1, partitions: 1, warm_up_seconds }
}

/// The row of the programs beside the bare pipeline, and the cost of the programs.
async fn compare(
    context: &Context,
    nodes: &[RabbitMq],
    plan: &Plan,
) -> anyhow::Result<(Row, Cost)> {
    let ours = installation::run(context, nodes, plan, Pipeline::Programs).await?;
    let bare = installation::run(context, nodes, plan, Pipeline::Bare).await?;
    let row = Row {
        figure: describe_plan(plan),
        ours: describe_cost(&ours),
        bare: describe_cost(&bare),
        ratio: Some((ours.cores() / ours.per_second) / (bare.cores() / bare.per_second)),
        target: None,
    };
    Ok((row, ours))
}

async fn memory(context: &Context, report: &mut Report) -> anyhow::Result<()> {
    // The web server keeps the samples of the last five minutes.
    let warm_up_seconds = context.seconds(300, 2);
    let plan = Plan { warm_up_seconds, ..plan(context, 5_000, Senders::Spread) };
    // A new one, without the memory of the runs before.
    let nodes = [tokio::task::spawn_blocking(RabbitMq::start).await?];
    let cost = installation::run(context, &nodes, &plan, Pipeline::Programs).await?;
    let figure = format!("{}, after {warm_up_seconds} s", describe_plan(&plan));
    report.add(Row { figure, ours: describe_cost(&cost), ..Row::default() });
    for (name, part) in &cost.parts {
        let resident = mebibytes(part.resident_bytes);
        report.add(Row {
            figure: format!("the same: resident memory of {name}"),
            ours: format!("{resident:.0} MiB"),
            target: match *name {
                "analyzer" => Some(("≤ 25 MiB", resident <= 25.0)),
                "observer" => Some(("≤ 40 MiB", resident <= 40.0)),
                "web" => Some(("≤ 100 MiB", resident <= 100.0)),
                _ => None,
            },
            ..Row::default()
        });
    }
    Ok(())
}

fn describe_plan(Plan { hosts, senders, interval_seconds, partitions, .. }: &Plan) -> String {
    let senders = match senders {
        Senders::Spread => "spread",
        Senders::Aligned => "aligned",
        Senders::Trackers => "real trackers",
    };
    let fleet = format!("{hosts} hosts every {interval_seconds} s, {senders}");
    if *partitions > 1 { format!("{fleet}, in {partitions} partitions") } else { fleet }
}

fn describe_cost(cost: &Cost) -> String {
    let Cost { per_second, parts, page_age } = cost;
    let each =
        parts.iter().map(|(name, part)| format!("{name} {:.0}", part.cores * 1e6 / per_second));
    let each = each.collect::<Vec<_>>().join(", ");
    let page = page_age.map(|age| format!("; page {:.1} s behind", age.as_secs_f64()));
    let (cores, page) = (cost.cores(), page.unwrap_or_default());
    format!("{cores:.2} cores for {per_second:.0} per second; µs each: {each}{page}")
}
