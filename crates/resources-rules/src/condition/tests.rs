mod timing;

use proptest::prelude::*;
use resources_model::contract::{AlertMessage, AlertState, HostName, Labels};

use super::*;
use crate::Rules;
use crate::defaults::MINUTE_MS;

const STEP_MS: u64 = 30_000;

/// The start of a stretch of time, and the messages in it.
type Stretch = (u64, Vec<AlertMessage>);

/// Simulates episodes of so many minutes, each followed by a pause. The state is stored and
/// restored between them.
fn play(rules: &str, kind: AlertKind, minutes: &[[u64; 2]]) -> Vec<[Stretch; 2]> {
    let host = HostName::new("web").unwrap();
    let host_rules = Rules::parse("r.toml", rules).unwrap().for_host(&host, &Labels::default());
    let rule = ConditionRule {
        hold_ms: STEP_MS,
        clear_hold_ms: STEP_MS,
        ..ConditionRule::at_once(kind, &host_rules)
    };
    let (mut condition, mut now_ms) = (Condition::default(), 1_800_000_000_000);
    let mut stretch = |is_met, minutes| {
        let (began_ms, mut alerts) = (now_ms, Vec::new());
        condition = serde_json::from_value(serde_json::json!(condition)).unwrap();
        while now_ms < began_ms + minutes * MINUTE_MS {
            condition.evaluate(
                is_met,
                now_ms,
                &rule,
                &mut AlertContext::new(&host, now_ms, &mut alerts),
            );
            now_ms += STEP_MS;
        }
        (began_ms, alerts)
    };
    minutes.iter().map(|[down, up]| [stretch(true, *down), stretch(false, *up)]).collect()
}

fn notifies((_, messages): &Stretch, state: AlertState) -> bool {
    messages.iter().any(|message| message.state == state && !message.is_update)
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: proptest::test_runner::RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn grouping_episodes_never_hides_an_outage(
        rules in prop::sample::select(&["", "default.flapping = { window = '1h', calm = '3h' }"][..]),
        kind in prop::sample::select(&[AlertKind::Silent, AlertKind::Failed][..]),
        minutes in prop::collection::vec((1..14_u64, prop_oneof![9 => 1..20_u64, 1 => 1..2_000_u64]), 1..30),
    ) {
        let minutes: Vec<[u64; 2]> = minutes.into_iter().map(Into::into).collect();
        for (number, [down, up]) in play(rules, kind, &minutes).iter().enumerate() {
            // History and uptime get the start and the end of every episode.
            let (start, end) = (&down.1[0], &up.1[0]);
            prop_assert_eq!([start.episode_ms(), end.episode_ms()], [down.0; 2]);
            prop_assert!(start.state == AlertState::Raised && !start.progress().is_dormant());
            prop_assert!(end.state == AlertState::Cleared || end.progress().is_dormant());
            prop_assert_eq!(end.timestamp_ms, up.0 + STEP_MS);
            if number < 3 {
                prop_assert!(!start.is_update && start.timestamp_ms == down.0 + STEP_MS);
            }
            if minutes[number][0] >= 10 {
                prop_assert!(notifies(down, AlertState::Raised));
                prop_assert_eq!(end.end_reason(), Some(EndReason::Recovered));
            }
        }
    }
}

fn notified(rules: &str, minutes: &[[u64; 2]]) -> Vec<usize> {
    let episodes = play(rules, AlertKind::Level, minutes).into_iter().enumerate();
    episodes
        .filter(|(_, [down, _])| notifies(down, AlertState::Raised))
        .map(|(number, _)| number)
        .collect()
}

#[test]
fn a_nightly_peak_notifies_three_times_and_when_it_lasts_twice_as_long() {
    let nights = [20, 20, 20, 20, 35, 60, 130].map(|minutes| [minutes, 24 * 60 - minutes]);
    assert_eq!(notified("", &nights), [0, 1, 2, 6]);
}

#[test]
fn a_written_flapping_rule_groups_only_what_it_says() {
    for (keys, count) in
        [("enabled = false", 8), ("changes = 6", 8), ("changes = 6, memory = '1h'", 3)]
    {
        assert_eq!(
            notified(&format!("default.flapping = {{ {keys} }}"), &[[1, 14]; 8]).len(),
            count,
            "{keys}"
        );
    }
}
