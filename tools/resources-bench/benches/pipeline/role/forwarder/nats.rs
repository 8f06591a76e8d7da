//! Implements the bare forwarder for NATS, directly on async-nats.

use std::collections::VecDeque;

use anyhow::{Context as _, ensure};
use async_nats::{Client, Message, Subject};
use futures_util::StreamExt as _;

use super::ForwarderArgs;
use crate::nats::next_measures;

/// More measures are requested once an eighth of the prefetch is free, as in our programs.
const REQUEST_PART: usize = 8;

pub(super) async fn run(args: ForwarderArgs) -> anyhow::Result<()> {
    // Use two connections, as our programs do.
    let (input, output) =
        (async_nats::connect(&args.url).await?, async_nats::connect(&args.url).await?);
    let (next, inbox) =
        (Subject::from(next_measures(&args.exchange)), Subject::from(input.new_inbox()));
    let mut measures = input.subscribe(inbox.clone()).await?;
    let mut analyses = Analyses { inbox: output.new_inbox(), client: output, args: &args, sent: 0 };
    let mut confirms = analyses.client.subscribe(format!("{}.*", analyses.inbox)).await?;

    // For each analysis in flight: the subject of its confirm, and the subject that acknowledges
    // its measure. A queue suffices, as a single server confirms in order.
    let mut in_flight = VecDeque::<(Subject, Subject)>::new();
    let prefetch = usize::from(args.prefetch);
    let mut free_capacity = prefetch;
    loop {
        if free_capacity >= prefetch.div_ceil(REQUEST_PART) {
            let batch = std::mem::take(&mut free_capacity).to_string().into();
            input.publish_with_reply(next.clone(), inbox.clone(), batch).await?;
        }
        tokio::select! {
            biased;
            confirm = confirms.next() => {
                let confirm = confirm.context("the connection ended")?;
                let (expected, acknowledgement) = in_flight.pop_front().context("a second confirm")?;
                let is_stored = confirm.payload.starts_with(br#"{"stream":"#);
                ensure!(is_stored && confirm.subject == expected, "not confirmed: {confirm:?}");
                input.publish(acknowledgement, Vec::new().into()).await?;
                free_capacity += 1;
            }
            measure = measures.next(), if in_flight.len() < args.window => {
                let mut measure = measure.context("the connection ended")?;
                let acknowledgement = measure.reply.take().context("the consumer ended")?;
                in_flight.push_back((analyses.forward(measure).await?, acknowledgement));
            }
        }
    }
}

/// Publishes analyses.
struct Analyses<'a> {
    client: Client,
    /// The confirm of an analysis arrives on this subject, followed by the analysis's number.
    inbox: String,
    args: &'a ForwarderArgs,
    sent: u64,
}

impl Analyses<'_> {
    /// Publishes `measure` as an analysis. Returns the subject on which its confirm will arrive.
    async fn forward(&mut self, measure: Message) -> anyhow::Result<Subject> {
        let ForwarderArgs { exchange, added_bytes, .. } = self.args;
        let Message { subject, headers, mut payload, .. } = measure;
        let host = subject.get(exchange.len()..).and_then(|rest| rest.strip_prefix(".measure."));
        let subject = format!("{exchange}.analysis.{}", host.context("not a measure")?);
        if *added_bytes > 0 {
            let mut body = Vec::with_capacity(payload.len() + added_bytes);
            body.extend_from_slice(&payload);
            body.resize(payload.len() + added_bytes, b' ');
            payload = body.into();
        }
        self.sent += 1;
        let reply = Subject::from(format!("{}.{}", self.inbox, self.sent));
        let headers = headers.context("a measure without headers")?;
        self.client
            .publish_with_reply_and_headers(subject, reply.clone(), headers, payload)
            .await?;
        Ok(reply)
    }
}
