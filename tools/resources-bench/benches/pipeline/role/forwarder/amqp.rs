//! Implements the bare forwarder for RabbitMQ, directly on lapin.

use anyhow::{Context as _, bail};
use futures_util::StreamExt as _;
use futures_util::stream::FuturesOrdered;
use lapin::message::Delivery;
use lapin::options::{
    BasicAckOptions, BasicConsumeOptions, BasicPublishOptions, BasicQosOptions,
    ConfirmSelectOptions,
};
use lapin::types::{FieldTable, ShortString};
use lapin::{Channel, Confirmation};

use super::ForwarderArgs;
use crate::amqp::{connect, names};

/// The maximum number of deliveries that one acknowledgement covers, as in our programs.
const BATCH: u64 = 64;

pub(super) async fn run(args: ForwarderArgs) -> anyhow::Result<()> {
    // Use two connections, as our programs do: a broker alarm blocks connections that publish.
    let (receiving, publishing) = (connect(&args.url).await?, connect(&args.url).await?);
    let input = receiving.create_channel().await?;
    input.basic_qos(args.prefetch, BasicQosOptions::default()).await?;
    let output = publishing.create_channel().await?;
    output.confirm_select(ConfirmSelectOptions::default()).await?;
    let queue = names(&args.exchange)?.measures();
    let (queue, tag) = (queue.as_str().into(), ShortString::default());
    let consume =
        input.basic_consume(queue, tag, BasicConsumeOptions::default(), FieldTable::default());
    let mut deliveries = consume.await?;
    let exchange = ShortString::from(args.exchange.as_str());

    let mut in_flight = FuturesOrdered::new();
    let (mut due, mut acknowledged) = (0, 0);
    loop {
        tokio::select! {
            biased;
            Some(confirmed) = in_flight.next(), if !in_flight.is_empty() => {
                due = confirmed?;
                if due - acknowledged >= BATCH {
                    acknowledged = acknowledge(&input, due).await?;
                }
            }
            delivery = deliveries.next(), if in_flight.len() < args.window => {
                let delivery = delivery.context("the queue of measures ended")??;
                in_flight.push_back(forward(&output, exchange.clone(), delivery, args.added_bytes));
            }
            // Acknowledge a smaller batch when nothing else is ready.
            () = std::future::ready(()), if due > acknowledged => {
                acknowledged = acknowledge(&input, due).await?;
            }
        }
    }
}

async fn forward(
    output: &Channel,
    exchange: ShortString,
    delivery: Delivery,
    added_bytes: usize,
) -> anyhow::Result<u64> {
    let key = delivery.routing_key.as_str();
    let host = key.strip_suffix("measure").context("not the key of a measure")?;
    let key = ShortString::from(format!("{host}analysis").as_str());
    let options = BasicPublishOptions { mandatory: true, ..Default::default() };
    let Delivery { mut data, properties, delivery_tag, .. } = delivery;
    data.resize(data.len() + added_bytes, b' ');
    let publish = output.basic_publish(exchange, key, options, &data, properties);
    match publish.await?.await? {
        Confirmation::Ack(None) => Ok(delivery_tag),
        other => bail!("not confirmed: {other:?}"),
    }
}

async fn acknowledge(input: &Channel, tag: u64) -> anyhow::Result<u64> {
    input.basic_ack(tag, BasicAckOptions { multiple: true }).await?;
    Ok(tag)
}
