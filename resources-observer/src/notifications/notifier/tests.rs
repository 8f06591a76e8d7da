mod catch_up;
mod edits;
mod follow_ups;
mod heartbeat;
mod observers;
mod refused_ends;
mod related;
mod resend;
mod stream;
mod undelivered;
mod updates;
mod warnings;

use std::path::Path;

use resources_core::bus::{Bus, BusConfig, Message, Source};
use resources_model::contract::{Alert, AlertState, HostName, Topic};

use super::*;
use crate::notifications::Channels;
use crate::notifications::notification::Notification;

const RULES: &str = "[reaction.one]\ntype = \"log\"\n[reaction.other]\ntype = \"log\"\n\
    [[route]]\nto = [\"one\", \"other\"]\ngroup = \"0s\"";

fn config(text: &str) -> Arc<Config> {
    Channels::parse("r.toml", text).unwrap().0
}

fn open(path: &Path, rules: &str) -> Notifier {
    Notifier::open(config(rules), &Location::File(path.to_owned()), 0).unwrap()
}

/// Messages that raise and clear one alert after another.
async fn stream(episodes: u64) -> Vec<Delivery> {
    let bus = Bus::open(BusConfig::in_memory("test"));
    let prefetch = 10_000.try_into().unwrap();
    let mut alerts = bus.subscribe(Source::Alerts(Start::First), prefetch);
    let example = Notification::example("x", 0, None, false).alerts.remove(0).alert.alert;
    let count = usize::try_from(episodes * 2).unwrap();
    for number in 0..episodes * 2 {
        let state = if number.is_multiple_of(2) { AlertState::Raised } else { AlertState::Cleared };
        let alert = Alert {
            id: format!("episode-{}", number / 2).into(),
            host: HostName::new("web").unwrap(),
            state,
            timestamp_ms: number,
            ..example.clone()
        };
        let topic = Topic::new("web.alert").unwrap();
        let message = Message::json(topic, &alert, number, TraceParent::begin()).unwrap();
        bus.publisher().publish(&message).await.unwrap();
    }
    let mut deliveries = Vec::new();
    while deliveries.len() < count {
        deliveries.push(alerts.next().await.unwrap());
    }
    deliveries
}

/// The moment at which a process is killed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Kill {
    BeforeStoring,
    BeforeSending,
    BeforeSettling,
    BeforeStoringThat,
    Never,
}

#[tokio::test]
async fn a_kill_at_any_moment_loses_no_notification_and_repeats_keep_their_id() {
    let deliveries = stream(30).await;
    for kill in [
        Kill::BeforeStoring,
        Kill::BeforeSending,
        Kill::BeforeSettling,
        Kill::BeforeStoringThat,
        Kill::Never,
    ] {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("reactions.sqlite");
        let mut sent: Vec<(usize, Notification)> = Vec::new();
        let (mut notifier, mut next, mut round) = (open(&path, RULES), 0, 0_usize);
        for _ in 0..200 {
            let end = (next + 5).min(deliveries.len());
            for delivery in &deliveries[next..end] {
                notifier.receive(delivery, 100);
            }
            notifier.tick(100);
            round += 1;
            let dies = |at: Kill| round.is_multiple_of(2) && kill == at;
            let survived = 'round: {
                if dies(Kill::BeforeStoring) {
                    break 'round false;
                }
                notifier.store().unwrap();
                if dies(Kill::BeforeSending) {
                    break 'round false;
                }
                let outgoing = notifier.take_notifications();
                sent.extend(
                    outgoing.iter().map(|(channel, one)| (*channel, one.notification.clone())),
                );
                if dies(Kill::BeforeSettling) {
                    break 'round false;
                }
                for (channel, one) in outgoing {
                    notifier.record_settled(channel, &one.notification.id, None, 0);
                }
                if dies(Kill::BeforeStoringThat) {
                    break 'round false;
                }
                notifier.store().unwrap();
                true
            };
            if !survived {
                drop(notifier);
                notifier = open(&path, RULES);
            }
            next = match notifier.start() {
                Start::After(position) => usize::try_from(position.offset).unwrap() + 1,
                _ => 0,
            };
        }
        assert_eq!(next, deliveries.len());
        for channel in [0, 1] {
            let mut by_id = std::collections::BTreeMap::new();
            let mut states = Vec::new();
            for (_, notification) in sent.iter().filter(|(of, _)| *of == channel) {
                match by_id.insert(notification.id.clone(), notification.clone()) {
                    Some(before) => assert_eq!(before, *notification, "{kill:?}"),
                    None => states.extend(
                        notification
                            .alerts
                            .iter()
                            .map(|one| (one.alert.id.clone(), one.alert.state)),
                    ),
                }
            }
            let expected: Vec<_> = (0..30)
                .flat_map(|episode| {
                    let id: Box<str> = format!("episode-{episode}").into();
                    [(id.clone(), AlertState::Raised), (id, AlertState::Cleared)]
                })
                .collect();
            assert_eq!(states, expected, "{kill:?}");
        }
    }
}

#[tokio::test]
async fn the_outbox_of_a_removed_channel_is_deleted() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("reactions.sqlite");
    let mut notifier = open(&path, RULES);
    for delivery in stream(3).await {
        notifier.receive(&delivery, 100);
    }
    notifier.tick(100);
    notifier.store().unwrap();
    drop(notifier);
    let one = "[reaction.one]\ntype = \"log\"\n[[route]]\nto = [\"one\"]";
    assert_eq!(open(&path, one).take_notifications().len(), 1);
    assert_eq!(open(&path, RULES).take_notifications().len(), 1, "the other one starts empty");
}

#[tokio::test]
async fn forty_thousand_offline_hosts_that_return_make_a_few_small_notifications() {
    let rules = "[reaction.one]\ntype = \"log\"\n[[route]]\nto = [\"one\"]\ngroup = \"30s\"";
    let mut notifier = Notifier::open(config(rules), &Location::Memory, 0).unwrap();
    let mut deliveries = stream(1).await;
    let mut delivery = deliveries.remove(0);
    let alert = Alert::decode(&delivery.topic, &delivery.body).unwrap();
    let mut messages = Vec::new();
    for state in [AlertState::Raised, AlertState::Cleared] {
        for number in 0..40_000_u64 {
            let host = HostName::new(&format!("host-{number}")).unwrap();
            let id = format!("episode-{number}").into();
            let at_ms = 1_000 + number;
            let alert = Alert { id, state, timestamp_ms: at_ms, host, ..alert.clone() };
            delivery.topic = format!("{}.alert", alert.host).into();
            delivery.body = serde_json::to_vec(&alert).unwrap().into();
            delivery.offset = delivery.offset.map(|offset| offset + 1);
            notifier.receive(&delivery, at_ms);
            if number.is_multiple_of(256) {
                notifier.tick(at_ms);
                notifier.store().unwrap();
            }
            for (channel, outgoing) in notifier.take_notifications() {
                notifier.record_settled(channel, &outgoing.notification.id, None, 0);
                messages.push(outgoing.notification);
            }
        }
        notifier.tick(1_000_000);
        for (channel, outgoing) in notifier.take_notifications() {
            notifier.record_settled(channel, &outgoing.notification.id, None, 0);
            messages.push(outgoing.notification);
        }
    }
    assert!(messages.len() <= 4, "{} messages", messages.len());
    assert_eq!(messages.iter().map(|one| one.group.count).sum::<u64>(), 80_000);
    for message in messages {
        let bytes = serde_json::to_vec(&message).unwrap().len();
        assert!(message.alerts.len() <= 100 && bytes < 40_000, "{bytes} bytes");
    }
}

/// The channels that are notified of `alert`, each with the state that it is sent.
fn notified(
    notifier: &mut Notifier,
    delivery: &Delivery,
    alert: &Alert,
) -> Vec<(String, AlertState)> {
    let delivery = Delivery {
        topic: format!("{}.alert", alert.host).into(),
        body: serde_json::to_vec(alert).unwrap().into(),
        ..delivery.clone()
    };
    notifier.receive(&delivery, alert.timestamp_ms);
    notifier.tick(alert.timestamp_ms);
    notifier.store().unwrap();
    let mut sent = Vec::new();
    for (channel, outgoing) in notifier.take_notifications() {
        let notification = outgoing.notification;
        notifier.record_settled(channel, &notification.id, None, 0);
        let name = notification.channel.to_string();
        sent.extend(notification.alerts.iter().map(|one| (name.clone(), one.alert.state)));
    }
    notifier.store().unwrap();
    sent
}

#[tokio::test]
async fn a_channel_that_got_an_alert_gets_its_end_after_a_restart() {
    let rules = "[reaction.chat]\ntype = \"log\"\n[reaction.boss]\ntype = \"log\"\n\
        [reaction.once]\ntype = \"log\"\n\
        [[route]]\nwhere = \"level=LOW\"\nto = [\"chat\"]\ngroup = \"0s\"\n\
        [[route]]\nwhere = \"repeat>=1 level=HIGH\"\nto = [\"boss\"]\ngroup = \"0s\"\n\
        [[route]]\nwhere = \"repeat>=1 state=raised\"\nto = [\"once\"]\ngroup = \"0s\"";
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("reactions.sqlite");
    let mut notifier = open(&path, rules);
    let delivery = stream(1).await.remove(0);
    let raised = Alert::decode(&delivery.topic, &delivery.body).unwrap();
    let raised =
        Alert { level: Some(resources_model::contract::Level::Low), timestamp_ms: 10, ..raised };
    let reminder = Alert {
        level: Some(resources_model::contract::Level::High),
        repeat: Some(1),
        timestamp_ms: 20,
        ..raised.clone()
    };
    let cleared =
        Alert { level: None, state: AlertState::Cleared, timestamp_ms: 30, ..raised.clone() };
    let of = |name: &str, state| (name.to_owned(), state);
    assert_eq!(notified(&mut notifier, &delivery, &raised), [of("chat", AlertState::Raised)]);
    let mut sent = notified(&mut notifier, &delivery, &reminder);
    sent.sort_by(|one, other| one.0.cmp(&other.0));
    assert_eq!(sent, [of("boss", AlertState::Raised), of("once", AlertState::Raised)]);
    drop(notifier);
    let mut sent = notified(&mut open(&path, rules), &delivery, &cleared);
    sent.sort_by(|one, other| one.0.cmp(&other.0));
    assert_eq!(sent, [of("boss", AlertState::Cleared), of("chat", AlertState::Cleared)]);
}

#[tokio::test]
async fn alerts_since_the_first_start_are_sent_although_it_was_killed_at_once() {
    let dir = tempfile::tempdir().unwrap();
    let location = Location::File(dir.path().join("reactions.sqlite"));
    drop(Notifier::open(config(RULES), &location, 100).unwrap());
    let mut notifier = Notifier::open(config(RULES), &location, 500).unwrap();
    let delivery = stream(1).await.remove(0);
    let alert = Alert::decode(&delivery.topic, &delivery.body).unwrap();
    let meanwhile = Alert { timestamp_ms: 200, ..alert };
    assert_eq!(notified(&mut notifier, &delivery, &meanwhile).len(), 2);
}

#[tokio::test]
async fn a_clock_that_was_set_back_is_remembered_after_a_restart() {
    let dir = tempfile::tempdir().unwrap();
    let location = Location::File(dir.path().join("reactions.sqlite"));
    let mut notifier = Notifier::open(config(RULES), &location, 900_000_000).unwrap();
    notifier.tick(500_000_000);
    notifier.store().unwrap();
    drop(notifier);
    let mut notifier = Notifier::open(config(RULES), &location, 910_000_000).unwrap();
    let delivery = stream(1).await.remove(0);
    let alert = Alert::decode(&delivery.topic, &delivery.body).unwrap();
    let later = Alert { timestamp_ms: 500_000_500, ..alert };
    assert_eq!(notified(&mut notifier, &delivery, &later).len(), 2);
}

#[test]
fn people_are_notified_of_the_hubs_disk_before_the_broker_blocks_and_of_damage() {
    const MB: u64 = 1_000_000;
    let dir = tempfile::tempdir().unwrap();
    let mut notifier = open(&dir.path().join("reactions.sqlite"), RULES);
    let mut notified = |free_mb: u64, damage: Option<FallbackReason>| -> Vec<String> {
        let (total_bytes, broker_limit) = (40_000 * MB, 1_000 * MB);
        let disk = Disk { total_bytes, free_bytes: free_mb * MB, broker_limit };
        notifier.evaluate_storage(Some(disk), damage.as_slice(), 1_000);
        notifier.tick(1_000);
        let mut texts = Vec::new();
        for (receiver, outgoing) in notifier.take_notifications() {
            notifier.record_settled(receiver, &outgoing.notification.id, None, 1_000);
            texts.extend((receiver == 0).then(|| outgoing.notification.text()));
        }
        texts
    };
    assert!(notified(2_100, None).is_empty());
    let warning = notified(1_900, None).concat();
    assert!(
        warning.contains("disk is nearly full") && warning.contains("1.77 GiB of 37.3"),
        "{warning}"
    );
    assert!(notified(2_100, None).is_empty() && notified(500, None).is_empty());
    assert!(notified(3_000, None).concat().contains("disk has enough free space again"));
    let damage = notified(
        3_000,
        Some(FallbackReason::Damaged("state.sqlite: run `resources repair`".into())),
    )
    .concat();
    assert!(damage.contains("is damaged") && damage.contains("resources repair"), "{damage}");
}

#[test]
fn an_expiring_certificate_of_the_hub_notifies_once_and_again_when_it_has_expired() {
    let dir = tempfile::tempdir().unwrap();
    let notified = |note: Option<&str>| -> String {
        let mut notifier = open(&dir.path().join("reactions.sqlite"), RULES);
        let failure = note.filter(|note| *note == "it expired").map(|_| "has expired");
        let problem = note.map(|note| CertificateProblem { note: note.to_owned(), failure });
        notifier.evaluate_certificates(problem.as_ref(), 1_000);
        notifier.tick(1_000);
        let mut texts = String::new();
        for (receiver, outgoing) in notifier.take_notifications() {
            notifier.record_settled(receiver, &outgoing.notification.id, None, 1_000);
            texts.extend((receiver == 0).then(|| outgoing.notification.text()));
        }
        notifier.store().unwrap();
        texts
    };
    let warning = notified(Some("renew it"));
    assert!(
        warning.contains("certificate needs renewal") && warning.contains("renew it"),
        "{warning}"
    );
    assert_eq!(notified(Some("renew it")), "");
    let expired = notified(Some("it expired"));
    assert!(expired.contains("it expired"), "{expired}");
    assert_eq!(notified(Some("it expired")), "");
    assert!(notified(None).contains("certificate no longer needs renewal"));
}

#[tokio::test]
async fn alerts_are_published_again_when_the_broker_has_lost_their_stream() {
    let deliveries = stream(2).await;
    let mut notifier = Notifier::open(config(RULES), &Location::Memory, 0).unwrap();
    deliveries[..3].iter().for_each(|delivery| notifier.receive(delivery, 100));
    assert_eq!(notifier.unpublished(), None);
    notifier.receive(&deliveries[0], 100);
    for expected in [("episode-0", AlertState::Cleared), ("episode-1", AlertState::Raised)] {
        let again = notifier.unpublished().unwrap().clone();
        assert_eq!((&*again.id, again.state), expected);
        notifier.confirm(&again);
    }
    assert_eq!(notifier.unpublished(), None);
}

#[test]
fn the_notification_that_no_samples_arrive_says_how_to_restart_the_broker() {
    for (note, title) in [
        (None, "No samples are arriving from any host"),
        (Some("the broker is unreachable"), "Monitoring is down"),
    ] {
        let mut notifier = Notifier::open(config(RULES), &Location::Memory, 0).unwrap();
        notifier.set_restart_advice(Some("restart NATS".to_owned()));
        let fields = serde_json::json!({
            "host": Alert::PIPELINE, "kind": "pipeline", "resource": null, "note": note,
        });
        let key = format!("{}.alert", Alert::PIPELINE);
        notifier.receive(&resend::delivery(&key, &resend::alert("a", 1, fields)), 1);
        notifier.tick(1);
        let alert = notifier.take_notifications().remove(0).1.notification.alerts.remove(0).alert;
        assert_eq!(resources_model::alert_text::title(&alert), title);
        assert!(alert.note.unwrap().ends_with("; restart NATS"));
    }
}
