//! Tests that every browser ends with the right state, whatever happens on the way.

use proptest::prelude::*;

use super::*;
use crate::client::View;

/// What happens between a server and one browser.
#[derive(Debug, Clone)]
enum Step {
    /// A sample of this host arrives.
    Receive(u8, u64),
    /// Hosts that sent nothing for this long are forgotten.
    Forget(u64),
    Push,
    /// The browser reads this many messages, or a snapshot when the next message is lost.
    Read(usize),
    /// The browser reconnects and asks to resume.
    Reconnect,
}

fn step() -> impl Strategy<Value = Step> {
    prop_oneof![
        6 => (0_u8..6, 0_u64..1_000).prop_map(|(host, time)| Step::Receive(host, time)),
        1 => (0_u64..50).prop_map(Step::Forget),
        4 => Just(Step::Push),
        2 => (0_usize..5).prop_map(Step::Read),
        1 => Just(Step::Reconnect),
    ]
}

struct Reader {
    view: View,
    cursor: u64,
}

impl Reader {
    fn open(&mut self, opening: &Opening) {
        self.cursor = opening.cursor;
        self.view.read(&opening.text).unwrap();
    }

    /// Reads at most `limit` messages; returns whether there may be more.
    fn read(&mut self, live: &Live, limit: usize) -> bool {
        for _ in 0..limit {
            match live.next(self.cursor, None) {
                Next::Message(message) => {
                    self.view.read(&message.text_for(Audience::Admin)).unwrap();
                    self.cursor += 1;
                }
                Next::NotYet => return false,
                Next::Lost => self.open(&live.snapshot()),
            }
        }
        true
    }
}

proptest! {
    /// This holds however a browser is delayed, skips messages, or leaves and resumes.
    #[test]
    fn every_browser_ends_with_the_state_that_a_new_one_is_sent(
        steps in prop::collection::vec(step(), 1..120),
        kept in 1_usize..20,
    ) {
        let runtime = tokio::runtime::Builder::new_current_thread()
            .enable_time()
            .start_paused(true)
            .build()
            .unwrap();
        let _entered = runtime.enter();
        let live = live(Duration::ZERO);
        live.state().journal.keep(kept);
        let mut reader = Reader { view: View::default(), cursor: 0 };
        reader.open(&live.snapshot());
        for (now_ms, step) in (1_000..).zip(&steps) {
            match step {
                Step::Receive(host, timestamp_ms) => {
                    live.receive(analysis(&format!("h{host}"), *timestamp_ms), now_ms);
                }
                Step::Forget(quiet_ms) => live.forget_unseen_since(now_ms - quiet_ms),
                Step::Push => live.push_changes(now_ms),
                Step::Read(limit) => {
                    reader.read(&live, *limit);
                }
                Step::Reconnect => {
                    let last = reader.view.resume().parse().unwrap();
                    let opening = live.resume(&last).unwrap_or_else(|| live.snapshot());
                    reader.open(&opening);
                }
            }
        }
        live.push_changes(2_000);
        while reader.read(&live, 1) {}

        live.state().snapshot = None;
        let mut newcomer = Reader { view: View::default(), cursor: 0 };
        newcomer.open(&live.snapshot());
        prop_assert_eq!(live.fleet(Fleet::len), newcomer.view.hosts().len());
        prop_assert_eq!(newcomer.view.number(), reader.view.number());
        let hosts = [reader, newcomer].map(|reader| {
            let figures = |host: &crate::client::Host| host.metrics.map(|figures| {
                (figures.timestamp_ms(), figures.get(crate::protocol::Field::Cpu))
            });
            let hosts = reader.view.hosts().iter();
            hosts.map(|(index, host)| (*index, host.info.clone(), figures(host))).collect::<Vec<_>>()
        });
        prop_assert_eq!(&hosts[0], &hosts[1]);
    }
}
