use super::*;

/// 2026-03-01 at 00:00.
const MARCH: u64 = 1_772_323_200;

/// A host with the given interfaces, each with extra files such as `device`. Interface number `n`,
/// counting from 1, has received `n` bytes.
fn fake_host(interfaces: &[(&str, &str)]) -> (tempfile::TempDir, Host) {
    let (root, host) = Host::with_files(&[("/proc/uptime", "60.25 99.00\n")]);
    for ((name, files), index) in interfaces.iter().zip(1..) {
        let usual = format!(
            "ifindex={index} iflink={index} statistics/rx_bytes={index} statistics/tx_bytes=0"
        );
        for file in usual.split(' ').chain(files.split_whitespace()) {
            let (file, text) = file.split_once('=').unwrap_or((file, ""));
            host.write(&format!("/sys/class/net/{name}/{file}"), text);
        }
    }
    (root, host)
}

fn counted(traffic: &mut Traffic, host: &mut Host) -> String {
    traffic.read_at(host, MARCH + 60).unwrap().facts["interfaces"].to_string()
}

#[test]
fn each_byte_is_counted_on_one_card() {
    let (_root, mut host) = fake_host(&[
        ("eth0", "device master/ifindex"),
        ("eth1", "device master/ifindex"),
        ("bond0", ""),
        ("bond0.7", "iflink=3"),
        ("podman0", ""),
        ("vnet0", ""),
        ("wg0", ""),
        ("enP1s1", "device master/device"),
        ("lan1", "device iflink=1"),
    ]);
    let item = Traffic::default().read_at(&mut host, MARCH + 60).unwrap();
    assert_eq!(&*item.facts["interfaces"], "eth0, eth1");
    assert_eq!((item.state, item.values), (None, vec![Some(3.0), Some(0.0), Some(3.0), None]));
}

#[test]
fn a_host_without_a_card_counts_on_its_default_route() {
    let (_root, mut host) = fake_host(&[("lxcbr0", ""), ("eth0", "iflink=17"), ("venet0", "")]);
    assert_eq!(Traffic::default().read(&mut host), Err(ReadError::Absent));
    host.write("/proc/net/ipv6_route", "0 00 0 00 0 f 1 0 2 lo\n0 00 0 00 0 4 1 0 3 venet0");
    assert_eq!(counted(&mut Traffic::default(), &mut host), "venet0");
    host.write(
        "/proc/net/route",
        "Iface Destination Gateway Flags RefCnt Use Metric Mask\n\
         lxcbr0 0003000A 00000000 0001 0 0 0 00FFFFFF\neth0 00000000 0100000A 0003 0 0 0 00000000",
    );
    assert_eq!(counted(&mut Traffic::default(), &mut host), "eth0");
}

#[test]
fn the_settings_select_the_interfaces() {
    let (_root, mut host) = fake_host(&[("eth0", "device"), ("eth1", "device"), ("ppp0", "")]);
    let only = |name: &str| NameFilter::new(&[name.into()], &[]).unwrap();
    let mut traffic = Traffic { networks: only("eth1"), ..Traffic::default() };
    assert_eq!(counted(&mut traffic, &mut host), "eth1");
    traffic.settings.traffic_interfaces = Some(only("ppp*"));
    assert_eq!(counted(&mut traffic, &mut host), "ppp0");
    traffic.settings.traffic_interfaces = Some(only("eht0"));
    assert!(matches!(traffic.read(&mut host), Err(ReadError::Failed(_))));
}

#[test]
fn the_count_is_written_once_an_hour_and_survives_a_reboot() {
    let ((_root, mut host), mut traffic) = (fake_host(&[("eth0", "device")]), Traffic::default());
    for (uptime, bytes, stored) in [(60, 10, 10), (3600, 20, 10), (3660, 30, 30)] {
        host.write("/proc/uptime", &format!("{uptime}.00 0.00"));
        host.write("/sys/class/net/eth0/statistics/rx_bytes", &bytes.to_string());
        traffic.read_at(&mut host, MARCH + uptime).unwrap();
        assert_eq!(host.store.load::<Count>(KIND).unwrap().month.bytes[0], stored);
    }
    host.write("/proc/sys/kernel/random/boot_id", "another");
    let item = Traffic::default().read_at(&mut host, MARCH + 7400).unwrap();
    assert_eq!((item.values[0], item.text.as_deref()), (Some(60.0), Some("since 2026-03-01")));
}

#[test]
fn a_stored_count_of_the_first_format_is_read() {
    let (_root, mut host) = fake_host(&[("eth0", "device")]);
    host.write(
        "traffic.json",
        r#"{"month":{"start":1772323200,"since":1772323200,"gap":0,"bytes":[70,5]},"interrupted":null,
            "last":{"boot":"","time":1772323230,"uptime":30,"counters":[{"index":1,"bytes":[0,0]}]}}"#,
    );
    assert_eq!(Traffic::default().read_at(&mut host, MARCH + 60).unwrap().values[2], Some(76.0));
}

#[test]
fn the_quota_applies_to_the_chosen_direction() {
    let month = Month { start: MARCH, since: MARCH, gap: 0, bytes: [300e9 as u64, 950e9 as u64] };
    for (traffic_direction, state, used, text) in [
        (Direction::Total, ItemState::Failed, 125.0, "1.25 TB in total"),
        (Direction::Transmitted, ItemState::Warning, 95.0, "950 GB transmitted"),
        (Direction::Larger, ItemState::Warning, 95.0, "950 GB transmitted"),
        (Direction::Received, ItemState::Ok, 30.0, "300 GB received"),
    ] {
        let traffic_quota = Some(1e12 as u64);
        let item =
            item(&month, &CollectorArgs { traffic_quota, traffic_direction, ..Default::default() });
        assert_eq!((item.state, item.values[3]), (Some(state), Some(used)));
        assert_eq!(*item.text.unwrap(), format!("{text}, of a quota of 1.0 TB, since 2026-03-01"));
    }
}

#[test]
fn a_count_that_lacks_a_part_of_the_month_says_so_and_is_not_ok() {
    let month = Month { start: MARCH, since: MARCH + 9 * 86_400, gap: 7300, bytes: [1, 1] };
    let item = item(&month, &CollectorArgs { traffic_quota: Some(1 << 30), ..Default::default() });
    assert_eq!(item.state, None);
    let end = "since 2026-03-10; not the whole month, which began on 2026-03-01; without 2 h in which \
               the host was off or the tracker stopped";
    assert!(item.text.unwrap().ends_with(end));
}
