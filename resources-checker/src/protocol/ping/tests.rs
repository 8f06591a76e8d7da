use super::*;

#[test]
fn a_request_has_a_valid_checksum() {
    let packet = request(false, 0xfffe, &[0xff; 16]);
    let sum: u32 = packet.chunks(2).map(|it| u32::from(u16::from_be_bytes([it[0], it[1]]))).sum();
    assert_eq!(sum % 0xffff, 0);
}

#[tokio::test]
async fn a_reply_counts_once_and_only_with_its_sequence_and_payload() {
    let now = Instant::now();
    let mut series = Series {
        socket: UdpSocket::bind("127.0.0.1:0").await.unwrap(),
        is_v6: false,
        token: [7; 16],
        count: 2,
        spacing: SPACING,
        next_at: now,
        end: now,
        sent: vec![Some(now); 2],
        round_trips: Vec::new(),
    };
    // The kernel chooses the identifier.
    let reply = |sequence, token| [&[0, 0, 1, 2, 3, 4, 0, sequence][..], &[token; 16]].concat();
    let behind_ip_header = [&[0x45; 20], &reply(1, 7)[..]].concat();
    for (packet, replies) in [
        (request(false, 0, &[7; 16]), 0),
        (reply(0, 8), 0),
        (reply(2, 7), 0),
        (reply(0, 7), 1),
        (reply(0, 7), 1),
        (behind_ip_header, 2),
    ] {
        series.receive(&packet);
        assert_eq!(series.round_trips.len(), replies, "{packet:?}");
    }
}

#[test]
fn the_range_in_the_remedy_ends_with_a_group_that_exists() {
    for (gid_map, last) in [
        ("         0          0 4294967295\n", 2_147_483_647),
        ("         0     100000      65536\n", 65_535),
        ("45 100045 65491\n0 100000 44\n44 44 1\n", 65_535),
        ("0 1000 1\n", 0),
        ("", 2_147_483_647),
    ] {
        assert_eq!(last_group(gid_map), last, "{gid_map}");
    }
}
