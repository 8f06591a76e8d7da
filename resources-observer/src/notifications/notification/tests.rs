use super::*;

#[test]
fn no_field_of_an_attempt_changes_the_direction_of_text() {
    let odd = "a\u{202e}b\u{2067}";
    let process =
        serde_json::json!({"pid": 1, "name": odd, "cpu_percentage": 9, "memory_bytes": 1});
    let alert = serde_json::json!({
        "id": "a", "host": "db-1", "state": "raised", "kind": "level", "since_ms": 0,
        "timestamp_ms": 0, "resource": odd, "note": odd,
        "details": {"unit": odd, "sensor": odd, "processes": [process]},
    });
    let mut notification = Notification::example("chat", 5, None, false);
    notification.alerts[0].alert = serde_json::from_value(alert).unwrap();
    let sent = serde_json::to_string(&notification.for_attempt(Clock::default())).unwrap();
    assert!(sent.is_ascii() && sent.matches("\"ab\"").count() == 5, "{sent}");
    assert!(notification.text().is_ascii());
}

#[test]
fn the_link_leads_to_the_first_alert_that_is_still_open() {
    let (dashboard_url, host) = ("https://m.example/".parse().unwrap(), "web".parse().unwrap());
    let link = |messages: &[(&str, AlertState)]| {
        let listed = |&(id, state): &(&str, _)| {
            ListedAlert::new(
                Alert { id: id.into(), state, ..example_alert(&host, AlertKind::Silent, None) },
                None,
            )
        };
        link_to(&dashboard_url, &messages.iter().map(listed).collect::<Vec<_>>())
    };
    let (raised, cleared) = (AlertState::Raised, AlertState::Cleared);
    assert_eq!(
        &*link(&[("a", raised), ("b", raised), ("a", cleared)]),
        "https://m.example/#/alerts/b"
    );
    assert_eq!(&*link(&[("a/../b?", raised)]), "https://m.example/#/alerts");
    let removed = Notification::of_ends(&[EndReason::HostRemoved]);
    assert_eq!(&*link_to(&dashboard_url, &removed.alerts), "https://m.example/#/alerts");
}

#[test]
fn the_id_covers_all_alerts_and_the_channel() {
    let one = Notification::example("chat", 5, None, false);
    assert_eq!(one.id.len(), 32);
    assert_eq!(one.id, Notification::example("chat", 5, None, false).id);
    let more = Notification::example("chat", 5, None, true);
    assert_ne!(one.id, more.id);
    assert_ne!(one.id, Notification::example("mail", 5, None, false).id);
    assert_ne!(one.id, Notification::example("chat", 6, None, false).id);
    let cut = |count| {
        let group = Counts { count, raised: count, cleared: 0 };
        Notification::new("chat", group, one.alerts.clone(), None).id
    };
    assert_ne!(cut(2), cut(3), "alerts that are only counted change the id, too");
}
