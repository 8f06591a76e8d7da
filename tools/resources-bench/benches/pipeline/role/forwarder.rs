//! Implements the baseline of the analyzer. It receives measures, publishes each unchanged as an
//! analysis, and acknowledges the measure after the broker's confirm.

mod amqp;
mod nats;

use clap::Args;

#[derive(Debug, Args)]
pub(crate) struct ForwarderArgs {
    #[arg(long)]
    url: String,
    #[arg(long)]
    exchange: String,
    #[arg(long)]
    prefetch: u16,
    #[arg(long)]
    window: usize,
    /// Spaces added to each body.
    #[arg(long, default_value_t = 0)]
    added_bytes: usize,
}

pub(super) async fn run(args: ForwarderArgs) -> anyhow::Result<()> {
    if args.url.starts_with("nats:") { nats::run(args).await } else { amqp::run(args).await }
}
