//! Implements the baseline of a reader of analyses, which only receives and acknowledges them.

use crate::amqp::{Queues, Reader};

pub(super) async fn run(url: &str, exchange: &str) -> anyhow::Result<()> {
    let mut analyses = Reader::open(url, exchange, Queues::Durable).await?;
    loop {
        analyses.next().await?;
    }
}
