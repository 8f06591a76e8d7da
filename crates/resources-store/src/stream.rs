//! Reads a stream and passes its messages to a worker on a thread of its own, where SQLite may
//! block.

use std::future::Future;
use std::time::Duration;

use resources_core::bus::{Bus, Delivery, Source, Subscription};
use resources_core::service::{Failure, within};
use resources_model::contract::STREAM_PREFETCH;
use tokio::sync::{mpsc, oneshot};
use tokio_util::sync::CancellationToken;

/// How many chunks may wait for the worker. When the queue is full the stream is not read, and the
/// broker keeps the messages.
const MAX_CHUNKS: usize = 4;

/// How long the last acknowledgements may take.
const FLUSH_TIMEOUT: Duration = Duration::from_secs(3);

/// The messages that a worker receives at one time.
#[derive(Debug)]
pub struct Chunk {
    /// The next messages of the stream. This is empty when the chunk only reports that the
    /// connection to the broker went up or down.
    pub deliveries: Vec<Delivery>,
    /// Whether the connection to the broker was up when the messages were read.
    pub link_is_up: bool,
}

/// Reads a stream for a worker that stores the results.
///
/// On a stream, an acknowledgement only asks the broker for more messages. The worker must store
/// the position to continue from, in one transaction with the data of the same messages.
#[derive(Debug)]
pub struct StreamReader {
    subscription: Subscription,
}

impl StreamReader {
    /// Subscribes to `source`.
    pub fn new(bus: &Bus, source: Source) -> Self {
        Self { subscription: bus.subscribe(source, STREAM_PREFETCH) }
    }

    /// Passes the stream to `work` until `stop`; see [`run_worker`].
    ///
    /// # Errors
    /// When the bus is closed before `stop`, or when the worker panics.
    pub async fn run_worker<F: Future<Output = ()>>(
        self,
        name: &'static str,
        work: impl FnOnce(mpsc::Receiver<Chunk>) -> F + Send + 'static,
        stop: CancellationToken,
    ) -> Result<(), Failure> {
        run_worker(name, work, |chunks| self.read(name, chunks, &stop), &stop).await
    }

    /// Reads until `stop`, or until the worker ended.
    async fn read(
        mut self,
        name: &str,
        chunks: mpsc::Sender<Chunk>,
        stop: &CancellationToken,
    ) -> Result<(), Failure> {
        // Watch the state of the subscription's own connection (its link), not the state of the
        // whole bus: a publisher that is disconnected says nothing about this stream.
        let mut link = self.subscription.link();
        link.mark_changed();
        loop {
            let deliveries = tokio::select! {
                () = stop.cancelled() => break,
                () = chunks.closed() => break,
                Ok(()) = link.changed() => Vec::new(),
                deliveries = self.subscription.next_chunk() => deliveries.ok_or_else(|| {
                    Failure::failed(format_args!("the bus was closed while `{name}` read from it"))
                })?,
            };
            let last = deliveries.last().map(|delivery| delivery.receipt);
            let link_is_up = link.borrow_and_update().state.is_up();
            tokio::select! {
                // On a stop the chunk is dropped. Its messages are read again at the next start.
                () = stop.cancelled() => break,
                sent = chunks.send(Chunk { deliveries, link_is_up }) => if sent.is_err() { break },
            }
            if let Some(last) = last {
                self.subscription.acknowledge_through(last).await;
            }
        }
        within(FLUSH_TIMEOUT, "acknowledging", self.subscription.flush()).await;
        Ok(())
    }
}

/// Runs `work` on a thread called `name`, where it may block, and runs `read` to send it chunks.
/// When `read` ends, the channel closes, and this function returns once the worker has stored the
/// rest and ended.
///
/// Cancels `stop` when `read` ends. Otherwise a worker that keeps retrying a write, as on a full
/// disk, would never end.
///
/// # Errors
/// The error of `read`, or a failure when the worker panics.
pub async fn run_worker<T, W, R>(
    name: &'static str,
    work: impl FnOnce(mpsc::Receiver<T>) -> W + Send + 'static,
    read: impl FnOnce(mpsc::Sender<T>) -> R,
    stop: &CancellationToken,
) -> Result<(), Failure>
where
    T: Send + 'static,
    W: Future<Output = ()>,
    R: Future<Output = Result<(), Failure>>,
{
    let (chunks, received) = mpsc::channel(MAX_CHUNKS);
    let ended = spawn(name, move || work(received))?;
    let outcome = read(chunks).await;
    stop.cancel();
    if ended.await.is_err() {
        return Err(Failure::failed(format_args!("the thread `{name}` ended by itself")));
    }
    outcome
}

/// Runs `work` on a new thread. The receiver resolves when the work has ended, with an error if it
/// panicked.
fn spawn<F: Future<Output = ()>>(
    name: &str,
    work: impl FnOnce() -> F + Send + 'static,
) -> Result<oneshot::Receiver<()>, Failure> {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_time()
        .build()
        .map_err(Failure::failed)?;
    let (done, ended) = oneshot::channel();
    std::thread::Builder::new()
        .name(name.to_owned())
        .spawn(move || {
            runtime.block_on(async { work().await });
            // The receiver is gone when the service was dropped instead of stopped.
            done.send(()).ok();
        })
        .map_err(Failure::failed)?;
    Ok(ended)
}

#[cfg(test)]
mod tests {
    use resources_core::bus::{BusConfig, Message, Start};
    use resources_core::test_support::in_time;
    use resources_model::contract::{Topic, TraceParent};

    use super::*;

    fn analyses(bus: &Bus) -> StreamReader {
        StreamReader::new(bus, Source::Analyses(Start::First))
    }

    #[tokio::test]
    async fn a_worker_gets_the_state_of_the_link_and_every_message_until_the_stop() {
        let bus = Bus::open(BusConfig::in_memory("test"));
        for number in 0..1_000 {
            let topic = Topic::new("web.analysis").unwrap();
            let message = Message::json(topic, &number, 1, TraceParent::begin()).unwrap();
            bus.publisher().publish(&message).await.unwrap();
        }
        let stop = CancellationToken::new();
        let (stop_it, (done, received)) = (stop.clone(), oneshot::channel());
        let work = async move |mut chunks: mpsc::Receiver<Chunk>| {
            let mut offsets = Vec::new();
            while let Some(chunk) = chunks.recv().await {
                assert!(chunk.link_is_up);
                offsets.extend(chunk.deliveries.iter().filter_map(|delivery| delivery.offset));
                if offsets.len() == 1_000 {
                    stop_it.cancel();
                }
            }
            done.send(offsets).unwrap();
        };
        in_time("it stops", analyses(&bus).run_worker("test", work, stop)).await.unwrap();
        assert!(received.await.unwrap().into_iter().eq(0..1_000));
        bus.close().await;
    }

    #[tokio::test]
    async fn a_worker_that_panics_is_a_failure_although_no_message_arrives() {
        let bus = Bus::open(BusConfig::in_memory("test"));
        let stop = CancellationToken::new();
        let work = async |_| panic!("as a library may");
        let ended = in_time("it ends", analyses(&bus).run_worker("test", work, stop.clone())).await;
        assert!(ended.unwrap_err().to_string().contains("ended by itself"));
        assert!(stop.is_cancelled());
        bus.close().await;
    }

    #[tokio::test]
    async fn a_closed_bus_is_a_failure_and_ends_a_worker_that_waits_for_the_disk() {
        let bus = Bus::open(BusConfig::in_memory("test"));
        let stop = CancellationToken::new();
        let stopped = stop.clone();
        let work = async move |_chunks| stopped.cancelled().await;
        bus.close().await;
        let ended = in_time("it ends", analyses(&bus).run_worker("test", work, stop)).await;
        assert!(ended.unwrap_err().to_string().contains("bus was closed"));
    }
}
