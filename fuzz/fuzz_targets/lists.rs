//! Fuzzes decoding the collectors' lists in the body of a measure.
#![no_main]

use libfuzzer_sys::fuzz_target;
use resources_model::contract::List;

fuzz_target!(|body: &[u8]| {
    let lists = List::all_of_body(body);
    assert!(lists.len() <= List::MAX_LISTS);
    for (i, list) in lists.iter().enumerate() {
        list.validate().expect("it is valid");
        assert!(lists[..i].iter().all(|other| other.kind != list.kind));
    }
});
