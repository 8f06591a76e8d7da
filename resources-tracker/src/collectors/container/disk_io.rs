//! Adds up the bytes that a cgroup has read and written. The kernel lists the same bytes again for
//! each layer of LVM, LUKS or RAID, so these duplicates are subtracted.

use std::collections::{BTreeMap, BTreeSet};

use crate::lists::Host;

/// The maximum number of layers that are searched below a device.
const MAX_LAYERS: u8 = 6;

/// The bytes read and written, by the device's `major:minor`.
type Devices<'a> = BTreeMap<&'a str, [u64; 2]>;

/// Adds up the numbers that follow each of the two `keys` in `text`. For each device, the bytes of
/// the devices stacked on it are subtracted first.
pub(super) fn total(host: &Host, text: &str, keys: [&str; 2]) -> [u64; 2] {
    let mut listed = Devices::new();
    for (device, rest) in text.lines().filter_map(|line| line.split_once(' ')) {
        for (at, key) in keys.iter().enumerate() {
            if let Some(bytes) =
                rest.split_once(key).and_then(|it| it.1.split(' ').next()?.parse().ok())
            {
                listed.entry(device).or_default()[at] = bytes;
            }
        }
    }
    let mut exclusive = listed.clone();
    for (device, bytes) in listed.iter().filter(|_| listed.len() > 1) {
        for lower in below(host, device, &listed, MAX_LAYERS) {
            exclusive
                .entry(lower)
                .and_modify(|it| *it = [0, 1].map(|at| it[at].saturating_sub(bytes[at])));
        }
    }
    [0, 1].map(|at| exclusive.values().map(|bytes| bytes[at]).fold(0, u64::saturating_add))
}

/// The nearest `listed` devices that `device` is built on.
fn below<'a>(host: &Host, device: &str, listed: &Devices<'a>, layers: u8) -> BTreeSet<&'a str> {
    let (dir, mut found) = (format!("/sys/dev/block/{device}/slaves"), BTreeSet::new());
    for name in host.names(&dir).unwrap_or_default() {
        // Cgroups attribute the I/O of a partition to its disk, so use the disk's device number.
        let number = |file| host.text(&format!("{dir}/{name}/{file}"));
        let Ok(lower) =
            number("partition").and_then(|_| number("../dev")).or_else(|_| number("dev"))
        else {
            continue;
        };
        match listed.get_key_value(&*lower) {
            Some((lower, _)) => found.extend([*lower]),
            None if layers > 0 => found.extend(below(host, &lower, listed, layers - 1)),
            None => {}
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), cases: 16, ..ProptestConfig::default() })]

        #[test]
        fn bytes_through_a_volume_on_a_mirror_count_once(volume in 0..1_u64 << 50, direct in 0..1_u64 << 50) {
            let (_root, host) = Host::with_files(&[
                ("/sys/dev/block/253:0/slaves/md0/dev", "9:0"),
                ("/sys/dev/block/9:0/slaves/sda/dev", "8:0"),
                ("/sys/dev/block/9:0/slaves/sdb/dev", "8:16"),
            ]);
            let text = format!("253:0 w={volume}\n8:0 w={}\n8:16 w={volume}", volume + direct);
            prop_assert_eq!(total(&host, &text, ["r=", "w="]), [0, volume + direct]);
        }
    }
}
