use super::*;

fn message(offset: u64, body: impl Into<Bytes>) -> Received {
    Received { topic: "a.analysis".into(), body: body.into(), offset: Some(offset), decoded: None }
}

fn offsets(handover: &Handover) -> Option<Vec<u64>> {
    Some(handover.take()?.iter().filter_map(|message| message.offset).collect())
}

/// History has joined behind offset 0.
fn joined() -> Handover {
    let handover = Handover::default();
    handover.push(message(0, "first"), 0);
    assert!(handover.join(Position::of(0, b"first")));
    handover
}

#[test]
fn history_joins_after_a_message_that_both_have_whatever_offsets_are_skipped() {
    let handover = Handover::default();
    for offset in [3, 7, 8, 20] {
        handover.push(message(offset, "old stream"), 0);
    }
    assert_eq!(offsets(&handover), None);
    for unknown in [2, 6, 21] {
        assert!(!handover.join(Position::of(unknown, b"old stream")), "{unknown}");
    }
    assert!(!handover.join(Position::of(7, b"another stream")));
    assert!(handover.join(Position::of(7, b"old stream")));
    handover.push(message(0, "new stream"), 0);
    assert_eq!(offsets(&handover), Some(vec![8, 20, 0]));
    assert_eq!(offsets(&handover), Some(vec![]));
}

#[test]
fn an_interruption_sends_history_back_to_the_stream() {
    let handover = joined();
    handover.push(message(1, "before"), 0);
    handover.interrupt();
    handover.push(message(9, "after"), 0);
    assert_eq!(offsets(&handover), None);
    assert!(!handover.join(Position::of(1, b"before")), "2 to 8 would be missing");
}

#[test]
fn messages_wait_ten_seconds_and_history_joins_only_within_five() {
    let handover = joined();
    for second in 1..=11 {
        handover.push(message(second, "x"), second * 1_000);
    }
    assert!(handover.change(|queue| queue.is_joined));
    handover.push(message(12, "x"), 12_000);
    assert_eq!(offsets(&handover), None);
    assert!(!handover.join(Position::of(6, b"x")));
    assert!(handover.join(Position::of(7, b"x")));
}

#[test]
fn large_messages_are_bounded_by_their_memory_in_the_queue_and_in_a_chunk() {
    let (handover, body) = (joined(), Bytes::from(vec![b' '; 200_000]));
    for offset in 1..=100 {
        handover.push(message(offset, body.clone()), 0);
    }
    assert_eq!(offsets(&handover), Some(vec![1, 2]));
    for offset in 101..=1_000 {
        handover.push(message(offset, body.clone()), 0);
        assert!(handover.change(|queue| queue.bytes) <= MAX_BYTES);
    }
    assert_eq!(offsets(&handover), None);
}
