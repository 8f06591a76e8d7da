use std::net::Ipv4Addr;
use std::sync::Barrier;
use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering::SeqCst;

use futures_util::FutureExt as _;
use resources_service::test_support::in_time;

use super::*;

#[tokio::test]
async fn names_that_hang_hold_one_thread_each_and_delay_no_other() {
    const HANGING: usize = 20;
    let (release, calls) = (Arc::new(Barrier::new(HANGING + 1)), Arc::new(AtomicUsize::new(0)));
    let (barrier, counter) = (Arc::clone(&release), Arc::clone(&calls));
    let resolver = Resolver::new(move |name| {
        if name != "fast" {
            counter.fetch_add(1, SeqCst);
            barrier.wait();
        }
        Ok(vec![Ipv4Addr::LOCALHOST.into()])
    });
    for name in (0..HANGING).cycle().take(10 * HANGING) {
        assert!(resolver.look_up(&name.to_string()).now_or_never().is_none());
    }
    assert_eq!(resolver.state().in_flight["0"].len(), 1, "attempts that ended are forgotten");
    in_time("the fast name", resolver.look_up("fast")).await.unwrap();
    let mut joined = Box::pin(resolver.look_up("0"));
    assert!((&mut joined).now_or_never().is_none());
    release.wait();
    in_time("the slow name", joined).await.unwrap();
    assert_eq!(calls.load(SeqCst), HANGING);
}

#[tokio::test]
async fn no_lookup_is_cached() {
    let calls = AtomicUsize::new(0);
    let resolver = Resolver::new(move |_| Err(failed(calls.fetch_add(1, SeqCst).to_string())));
    for call in ["0", "1"] {
        assert_eq!(resolver.look_up("name").await, Err(failed(call)));
    }
}

#[tokio::test]
async fn a_lookup_beyond_the_limit_is_unknown() {
    let resolver = Resolver::new(|_| Ok(Vec::new()));
    resolver.state().in_flight.extend((0..MAX_NAMES).map(|name| (name.to_string(), Vec::new())));
    assert!(matches!(resolver.look_up("another").await, Err(Status::Unknown(_))));
}
