use lapin::protocol::basic::{AMQPProperties, parse_properties};
use lapin::types::{AMQPValue, FieldTable};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::*;

fn entry(name: &[u8], kind: u8, value: &[u8]) -> Vec<u8> {
    let mut entry = Vec::new();
    put_short_string(&mut entry, name);
    entry.put_u8(kind);
    if b"SxAF".contains(&kind) {
        put_sized(&mut entry, value);
    } else {
        entry.put_slice(value);
    }
    entry
}

/// The payload of a header frame with every property up to the timestamp.
fn header(body_bytes: usize, table: &[u8], id: &[u8]) -> Vec<u8> {
    let mut header = vec![0, 60, 0, 0];
    header.put_u64(body_bytes as u64);
    header.put_u16(0xffc0);
    header.put_slice(b"\x01\xff\x00");
    put_sized(&mut header, table);
    header.put_slice(b"\x02\x05\x01c\x01r\x01e");
    put_short_string(&mut header, id);
    header.put_u64(77);
    header
}

fn as_lapin_reads(header: &[u8]) -> AMQPProperties {
    let (header, _) = content_header(header);
    let (rest, properties) = parse_properties(&header[12..]).unwrap();
    assert!(rest.is_empty());
    properties
}

#[test]
fn only_the_properties_that_the_bus_reads_are_kept() {
    let mut deep = Vec::new();
    for depth in (0..26_000).rev() {
        deep.put_u8(b'A');
        deep.put_u32(5 * depth);
    }
    let table = [
        entry(OFFSET_HEADER.as_bytes(), b'l', &1_u64.to_be_bytes()),
        entry(TRACE_HEADER.as_bytes(), b'A', &deep),
        entry(b"\xff", b'D', &[0; 5]),
        entry(REASON_HEADER.as_bytes(), b'S', b"why"),
        entry(OFFSET_HEADER.as_bytes(), b'l', &9_u64.to_be_bytes()),
    ];
    let mut kept = FieldTable::default();
    kept.insert(OFFSET_HEADER.into(), AMQPValue::LongLongInt(9));
    kept.insert(REASON_HEADER.into(), AMQPValue::LongString("why".into()));
    let expected = AMQPProperties::default().with_headers(kept).with_timestamp(77);
    assert_eq!(as_lapin_reads(&header(0, &table.concat(), b"\xff")), expected);
    let with_id = expected.with_message_id("12".into());
    assert_eq!(as_lapin_reads(&header(0, &table.concat(), b"12")), with_id);
}

/// Appends the frames of a message whose body has `bytes` bytes.
fn put_message(output: &mut Vec<u8>, header: &[u8], bytes: usize) {
    put_frame(output, METHOD_FRAME, 1, b"deliver");
    put_frame(output, HEADER_FRAME, 1, header);
    vec![7; bytes].chunks(131_064).for_each(|part| put_frame(output, BODY_FRAME, 1, part));
}

#[test]
fn a_large_body_is_cut_and_the_next_one_is_whole_however_the_bytes_arrive() {
    let (mut input, mut expected) = (Vec::new(), Vec::new());
    for bytes in [100 * MAX_MESSAGE_BYTES, 0, MAX_MESSAGE_BYTES, 5] {
        let header = header(bytes, b"", b"");
        put_message(&mut input, &header, bytes);
        put_message(&mut expected, &content_header(&header).0, bytes.min(MAX_MESSAGE_BYTES));
    }
    for step in [97, 16_384, input.len()] {
        let (mut filter, mut done, mut output) = (FrameFilter::default(), 0, Vec::new());
        for end in (0..input.len()).step_by(step).chain([input.len()]) {
            done += filter.filter(&input[done..end], &mut output);
        }
        assert!(done == input.len() && output == expected, "in steps of {step}");
    }
}

#[test]
fn another_protocol_is_left_to_lapin() {
    let mut output = Vec::new();
    assert_eq!(FrameFilter::default().filter(b"HTTP/1.1 400", &mut output), 12);
    assert_eq!(output, b"HTTP/1.1 400");
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn lapin_can_read_what_is_left_of_any_header(
        changes in prop::collection::vec((0..70_usize, any::<u8>()), 0..4),
        end in 0..140_usize,
    ) {
        let mut header = header(3, &entry(REASON_HEADER.as_bytes(), b'S', b"why not"), b"12");
        changes.into_iter().for_each(|(at, byte)| header[at] = byte);
        header.truncate(end);
        filter_any(&header);
        as_lapin_reads(&header);
    }
}

#[test]
fn a_routing_key_that_is_not_utf8_is_made_readable() {
    for (start, end) in [(&b"\0\x3c\0\x3c\x01c"[..], &b""[..]), (b"\0\x3c\0\x47", b"\0\0\0\xff")] {
        let frame = |key: &[u8]| {
            let (mut method, mut frame) = ([start, &[0xff; 9], b"\x01e"].concat(), Vec::new());
            put_short_string(&mut method, key);
            put_frame(&mut frame, METHOD_FRAME, 1, &[&method, end].concat());
            frame
        };
        for (key, read) in [(&b"b\xfcro.measure"[..], "b?ro.measure"), ("büro".as_bytes(), "büro")]
        {
            let mut output = Vec::new();
            FrameFilter::default().filter(&frame(key), &mut output);
            assert_eq!(output, frame(read.as_bytes()));
        }
    }
}
