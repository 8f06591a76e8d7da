use proptest::prelude::*;

use super::*;

fn sample(number: u64, body: &[u8]) -> Sample {
    let message = Message {
        topic: Topic::new("web-1.eu.measure").unwrap(),
        body: body.to_vec().into(),
        timestamp_ms: number,
        trace: TraceParent::begin(),
    };
    Sample { message, dropped: number % 3, can_wait: false }
}

/// Everything in a sample, to compare it.
fn fields(sample: &Sample) -> (u64, u64, String, Vec<u8>, String) {
    let Sample { message, dropped, .. } = sample;
    let trace = message.trace.to_string();
    let topic = message.topic.as_str().to_owned();
    (message.timestamp_ms, *dropped, topic, message.body.to_vec(), trace)
}

fn segment(samples: &[Sample]) -> Vec<u8> {
    let records = samples.iter().flat_map(|sample| encode(sample).unwrap());
    MAGIC.iter().copied().chain(records).collect()
}

fn samples() -> impl Strategy<Value = Vec<Sample>> {
    let body = prop::collection::vec(any::<u8>(), 0..100);
    prop::collection::vec((any::<u64>(), body), 0..12).prop_map(|samples| {
        samples.into_iter().map(|(number, body)| sample(number, &body)).collect()
    })
}

fn record<'a>(bytes: &'a [u8], at: &StoredSample) -> &'a [u8] {
    &bytes[at.location.offset as usize..][..at.location.bytes as usize]
}

/// Where the record of a sample ends.
fn end(at: &StoredSample) -> usize {
    at.location.offset as usize + at.location.bytes as usize
}

#[test]
fn an_oversized_message_is_not_encoded() {
    assert!(encode(&sample(1, &vec![b' '; MAX_BODY_BYTES])).is_some());
    assert!(encode(&sample(1, &vec![b' '; 2 * MAX_BODY_BYTES])).is_none());
}

#[test]
fn zeroes_behind_the_last_record_are_a_torn_write() {
    let mut bytes = segment(&[sample(1, b"{}")]);
    let end = bytes.len();
    bytes.resize(end + 4096, 0);
    let found = read(0, &bytes);
    assert_eq!((found.samples.len(), found.damaged, found.end), (1, 0, end));
}

proptest! {
    #[test]
    fn written_samples_are_read_back(samples in samples()) {
        let bytes = segment(&samples);
        let found = read(0, &bytes);
        prop_assert_eq!((found.damaged, found.end), (0, bytes.len()));
        let back: Vec<_> =
            found.samples.iter().map(|at| fields(&decode(record(&bytes, at)).unwrap())).collect();
        prop_assert_eq!(back, samples.iter().map(fields).collect::<Vec<_>>());
        for (at, sample) in found.samples.iter().zip(&samples) {
            prop_assert_eq!(at.dropped, sample.dropped);
        }
    }

    #[test]
    fn a_cut_loses_only_the_samples_behind_it(samples in samples(), cut in any::<prop::sample::Index>()) {
        let whole = segment(&samples);
        let found = read(0, &whole);
        let cut = cut.index(whole.len() + 1);
        let left = read(0, &whole[..cut]);
        let expected: Vec<_> = found.samples.into_iter().filter(|at| end(at) <= cut).collect();
        prop_assert_eq!(left.damaged, 0);
        prop_assert_eq!(left.samples, expected);
    }

    #[test]
    fn one_flipped_bit_damages_one_record_or_cuts_there(
        samples in samples(), byte in any::<prop::sample::Index>(), bit in 0u32..8,
    ) {
        let mut bytes = segment(&samples);
        let whole = read(0, &bytes).samples;
        let byte = byte.index(bytes.len());
        bytes[byte] ^= 1 << bit;
        let left = read(0, &bytes).samples;
        let untouched = whole.iter().filter(|at| end(at) <= byte);
        if byte >= MAGIC.len() {
            prop_assert!(untouched.clone().all(|at| left.contains(at)));
        }
        prop_assert!(left.iter().all(|at| whole.contains(at)), "nothing is made up");
    }

    #[test]
    fn any_bytes_are_read_without_panic(bytes in any::<Vec<u8>>(), with_magic in any::<bool>()) {
        let bytes = if with_magic { [MAGIC, &bytes[..]].concat() } else { bytes };
        let found = read(0, &bytes);
        prop_assert!(found.end <= bytes.len());
        for at in &found.samples {
            prop_assert!(decode(record(&bytes, at)).is_some());
        }
    }
}
