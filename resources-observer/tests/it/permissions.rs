//! Tests the broker permissions that an observer needs, as `docs/internals/brokers.md` lists them.

use std::num::NonZeroU16;

use resources_core::bus::{PublishError, Source};
use resources_core::test_support::{VirtualHost, in_time, open_bus};
use resources_observer::{Event, Observer, Reject, SendError};
use tokio::sync::{mpsc, oneshot};
use tokio::task::JoinHandle;

/// Starts an observer named `pager` that listens as `user`. Also returns the bodies that it gets.
async fn listen(broker: &VirtualHost, user: &str) -> (JoinHandle<()>, mpsc::Receiver<String>) {
    let (sender, bodies) = mpsc::channel(10);
    let (ready, is_ready) = oneshot::channel();
    let observer = Observer::over(open_bus(&broker.url_of(user, "secret"), "resources"))
        .named("pager")
        .when_ready(|| ready.send(()).expect("the test waits"))
        .on("ring", move |event: Event| {
            sender.try_send(event.body().to_string()).expect("room");
            // Every event goes to the rejected queue.
            std::future::ready(Err::<(), _>(Reject("no one is in".into())))
        });
    let task = tokio::spawn(async move {
        observer.run_until(std::future::pending()).await.expect("it never ends");
    });
    in_time("the observer listens", is_ready).await.expect("it runs");
    (task, bodies)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_listener_needs_permissions_to_its_own_queue_only() {
    let broker = VirtualHost::new();
    let guest = open_bus(&broker.url(), "resources");
    let sender = Observer::over(guest.clone()).sender();
    // Sending declares the exchange and the queues that all services share.
    drop(sender.send("web.measure", "{}").await);
    let configure = "^resources\\.on\\.pager$";
    let write = "^resources(\\.on\\.pager|\\.rejected)?$";
    let read = "^resources(\\.on\\.pager)?$";
    let user = &broker.add_user([configure, write, read]);
    let (task, mut bodies) = listen(&broker, user).await;
    in_time("it is sent", sender.send("ring", "the bell")).await.expect("a queue");
    assert_eq!(in_time("it comes", bodies.recv()).await.expect("it runs"), "\"the bell\"");
    let mut rejected = guest.subscribe(Source::Rejected, NonZeroU16::MIN);
    let delivery = in_time("it is rejected", rejected.next()).await.expect("the bus is open");
    assert_eq!(delivery.rejection.as_deref(), Some("no one is in"));
    assert!(rejected.acknowledge_one(delivery.receipt).await);
    task.abort();
    assert!(in_time("it is gone", task).await.expect_err("aborted").is_cancelled());

    // A forbidden message fails with an error, and holds up no permitted message.
    broker.ctl(&["set_topic_permissions", user, "resources", "^ring$", "^ring$"]);
    let pager = open_bus(&broker.url_of(user, "secret"), "resources");
    let observer = Observer::over(pager.clone()).named("other").on("ring", async |_| {});
    for _ in 0..3 {
        let refused = in_time("it is refused", observer.send("forbidden", "")).await;
        assert!(
            matches!(refused, Err(SendError::Publish(PublishError::Refused(_)))),
            "{refused:?}"
        );
        in_time("it is sent", observer.send("ring", "again")).await.expect("a queue");
    }
    pager.close().await;

    // Without the permission for its queue, the observer ends with an error.
    broker.ctl(&["set_permissions", user, "^$", write, read]);
    let bus = open_bus(&broker.url_of(user, "secret"), "resources");
    let observer = Observer::over(bus).named("pager").on("ring", async |_| {});
    let ended = in_time("it ends", observer.run_until(std::future::pending())).await;
    let error = ended.expect_err("it is refused").to_string();
    assert!(error.contains("refused: ACCESS_REFUSED") && error.contains("on.pager"), "{error}");
    guest.close().await;
}
