use resources_core::bus::{Bus, BusConfig, Publisher};
use resources_core::test_support::in_time;
use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;

use super::*;
use crate::notifications::Mode;
use crate::notifications::notification::Notification;
use crate::notifications::sender::{SendError, Sender, Sent};

/// Accepts every notification, and reports to which server it went.
impl Transport for mpsc::Sender<String> {
    fn now_ms(&self) -> u64 {
        0
    }

    async fn send(
        &self,
        sender: &Sender,
        _: &Notification,
        _: usize,
        _: &Publisher,
    ) -> Result<Sent, SendError> {
        self.try_send(sender.target()).unwrap();
        Ok(String::new().into())
    }
}

fn hook(server: &str) -> Channels {
    let channel = format!("[reaction.one]\ntype = 'webhook'\nurl = 'http://{server}/'");
    Channels::parse("r.toml", &format!("{channel}\n[[route]]\nto = ['one']\ngroup = '0s'")).unwrap()
}

#[tokio::test]
async fn a_delivery_that_is_reported_after_an_edit_counts_only_for_the_same_destination() {
    for servers in [&["old.test", "new.test"][..], &["old.test"]] {
        let (transport, mut requests) = mpsc::channel(9);
        let (to_dispatcher, mut events) = mpsc::channel(9);
        let (bus, stop) = (Bus::open(BusConfig::in_memory("test")), CancellationToken::new());
        let pool =
            DeliveryPool::new(transport, Mode::Act, bus, to_dispatcher, mpsc::channel(1).0, stop);
        let (config, start) = ((Rules::default(), hook(servers[0]).0), Now::read());
        let mut dispatcher =
            Dispatcher::open(config, &Location::Memory, pool, false, start).unwrap();
        let now = Now { ms: start.ms + 60_000, instant: start.instant + Duration::from_secs(60) };
        let alert = Notification::example("one", now.ms, None, false).alerts.remove(0).alert;
        dispatcher.notifier.receive_direct((alert, None), now.ms);
        let work = |dispatcher: &mut Dispatcher<_>| {
            let (broker, heartbeat) = (BrokerState::Works, Calls::Undecided);
            dispatcher.tick(HubHealth { broker, disk: None, certificates: None, heartbeat }, now);
            dispatcher.store(now).unwrap();
        };
        work(&mut dispatcher);

        let mut settled = in_time("it is delivered", events.recv()).await;
        let channels = servers.last().copied().map(hook);
        dispatcher.reload(ActiveConfig { rules: Rules::default(), channels }, now);
        dispatcher.close();
        for _ in 1..servers.len() {
            dispatcher.receive_delivery_event(settled.unwrap(), now);
            work(&mut dispatcher);
            settled = in_time("it is delivered again", events.recv()).await;
        }
        dispatcher.receive_delivery_event(settled.unwrap(), now);
        work(&mut dispatcher);
        drop(dispatcher);
        assert!(in_time("the worker ends", events.recv()).await.is_none());

        let requests: Vec<_> = std::iter::from_fn(|| requests.try_recv().ok()).collect();
        assert_eq!(requests.len(), servers.len(), "{requests:?}");
        assert!(requests.iter().zip(servers).all(|(to, it)| to.contains(it)), "{requests:?}");
    }
}
