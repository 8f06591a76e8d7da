use super::*;

#[test]
fn the_board_shows_the_worst_link() {
    let board = LinkBoard::new();
    let (a, b) = (board.add(), board.add());
    let worst = board.worst();
    board.set(&a, LinkState::Up);
    assert_eq!(worst.borrow().state, LinkState::Connecting);
    board.set(&b, LinkState::Up);
    assert_eq!(worst.borrow().state, LinkState::Up);
    board.set(&a, LinkState::Down { reason: "gone".into() });
    assert_eq!(worst.borrow().state, LinkState::Down { reason: "gone".into() });
    assert_eq!(b.borrow().state, LinkState::Up);
    assert_eq!(a.borrow().state, worst.borrow().state);
    board.remove(&a);
    assert_eq!(worst.borrow().state, LinkState::Up);
    assert_eq!(a.borrow().state, LinkState::Closed);
    board.close();
    assert_eq!(b.borrow().state, LinkState::Closed);
    assert_eq!(worst.borrow().state, LinkState::Closed);
}

#[test]
fn a_later_link_shows_once_it_fails() {
    let board = LinkBoard::new();
    let a = board.add();
    assert!(!board.was_up());
    board.set(&a, LinkState::Up);
    assert!(board.was_up());
    let worst = board.worst();
    let b = board.add();
    assert_eq!(worst.borrow().state, LinkState::Up);
    board.remove(&a);
    assert_eq!(worst.borrow().state, LinkState::Up, "unchanged until the other one is known");
    assert_eq!(b.borrow().state, LinkState::Connecting);
    board.set(&b, LinkState::Down { reason: "gone".into() });
    assert_eq!(worst.borrow().state, LinkState::Down { reason: "gone".into() });
    board.set(&b, LinkState::Up);
    assert_eq!(worst.borrow().state, LinkState::Up);
}

#[test]
fn a_refused_key_is_named_with_its_user() {
    let down = |reason: &str| LinkState::Down { reason: reason.to_owned() };
    for before in ["ACCESS_REFUSED - access", "ACCESS_REFUSED - write access"] {
        let link = down(&format!(
            "{before} to topic 'db.measure' in exchange 'resources' in vhost '/' refused for \
             user 'tracker-web'"
        ));
        assert_eq!(link.refused_key(), Some(("db.measure", "tracker-web")));
    }
    let nats = refused_key_reason(Some("tracker-web"), "db.measure", "resources.measure.db");
    assert_eq!(down(&nats).refused_key(), Some(("db.measure", "tracker-web")));
    let exchange = "ACCESS_REFUSED - access to exchange 'resources' in vhost '/' refused for \
                    user 'tracker-web'";
    assert_eq!(down(exchange).refused_key(), None);
    assert_eq!(LinkState::Up.refused_key(), None);
}

#[test]
fn a_refused_key_is_read_in_any_wording() {
    let wording = KeyRefusal { before_key: "the key", refused: "is forbidden", before_user: "to" };
    let reason = wording.write("db.measure", Some("tracker-web"));
    assert_eq!(wording.read(&reason), Some(("db.measure", "tracker-web")));
    assert_eq!(wording.read(&wording.write("db.measure", None)), None);
}

#[test]
fn a_link_is_shown_flat() {
    let link = Link { state: LinkState::Down { reason: "gone".into() }, since_ms: 7 };
    let json = serde_json::to_string(&link).unwrap();
    assert_eq!(json, r#"{"state":"down","reason":"gone","since_ms":7}"#);
}
