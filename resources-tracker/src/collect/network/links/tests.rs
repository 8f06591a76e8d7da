use proptest::prelude::*;

use super::*;

/// An attribute as the kernel writes it.
fn attribute_of(kind: u16, value: &[u8]) -> Vec<u8> {
    let length = u16::try_from(4 + value.len()).unwrap();
    let mut bytes = [length.to_ne_bytes(), kind.to_ne_bytes()].concat();
    bytes.extend(value);
    bytes.resize(bytes.len().next_multiple_of(4), 0);
    bytes
}

fn number(kind: u16, value: u32) -> Vec<u8> {
    attribute_of(kind, &value.to_ne_bytes())
}

/// The body of a message about one link.
fn link(index: u32, name: &str, kind: &str, more: &[Vec<u8>]) -> Vec<u8> {
    let mut body = vec![0; 4];
    if name.starts_with("tun") {
        body[2..4].copy_from_slice(&NO_HARDWARE.to_ne_bytes());
    }
    body.extend(index.to_ne_bytes());
    body.resize(16, 0);
    body.extend(attribute_of(NAME, format!("{name}\0").as_bytes()));
    if !kind.is_empty() {
        let kind = attribute_of(INFO_KIND, format!("{kind}\0").as_bytes());
        body.extend(attribute_of(INFO, &kind));
    }
    body.extend(more.concat());
    body
}

/// Sends `bodies` to `links`, and returns the names that now belong to a different device.
fn apply(links: &mut Links, kind: u16, bodies: &[Vec<u8>]) -> Vec<Box<str>> {
    let filter = NameFilter::new(&[], &["tap*".to_owned()]).unwrap();
    let mut before = HashMap::new();
    let apply = |body: &Vec<u8>| links.apply(kind, body, &filter, &mut before);
    let renamed = bodies.iter().filter_map(apply).collect();
    links.duplicates = duplicates(&links.links);
    renamed
}

fn duplicates_of(bodies: &[Vec<u8>]) -> Vec<String> {
    let mut links = Links::default();
    apply(&mut links, NEW_LINK, bodies);
    let mut names: Vec<_> = links.duplicates.iter().map(ToString::to_string).collect();
    names.sort();
    names
}

#[test]
fn traffic_of_a_bridge_bond_or_vlan_counts_at_its_ports() {
    let hypervisor = [
        link(2, "eth0", "", &[number(MASTER, 4)]),
        link(3, "eth1", "", &[number(MASTER, 4)]),
        link(4, "bond0", "bond", &[number(MASTER, 5)]),
        link(5, "vmbr0", "bridge", &[]),
        link(6, "vmbr0.10", "vlan", &[number(LOWER, 5)]),
        link(7, "vnet0", "tun", &[number(MASTER, 5)]),
        link(8, "tap9", "tun", &[number(MASTER, 5)]),
    ];
    assert_eq!(duplicates_of(&hypervisor), ["bond0", "vmbr0", "vmbr0.10", "vnet0"]);
}

#[test]
fn a_bridge_without_reported_ports_counts_itself() {
    let bridge = [link(2, "br0", "bridge", &[]), link(3, "tap0", "tun", &[number(MASTER, 2)])];
    assert!(duplicates_of(&bridge).is_empty());
    let guests = [link(2, "br0", "bridge", &[]), link(3, "vnet0", "tun", &[number(MASTER, 2)])];
    assert_eq!(duplicates_of(&guests), ["br0"]);
}

#[test]
fn both_ends_of_a_pair_count() {
    let pair =
        [link(2, "a", "veth", &[number(LOWER, 3)]), link(3, "b", "veth", &[number(LOWER, 2)])];
    assert!(duplicates_of(&pair).is_empty());
    // In a container, the index of a veth pair's other end belongs to another namespace.
    let outside = attribute_of(LOWER_NAMESPACE, &[0; 4]);
    let container = [link(2, "eth0", "veth", &[number(LOWER, 3), outside]), link(3, "x", "", &[])];
    assert!(duplicates_of(&container).is_empty());
}

#[test]
fn the_traffic_of_a_tunnel_counts_at_the_interface_below() {
    let tunnel = link(3, "tun0", "tun", &[]);
    assert_eq!(duplicates_of(&[link(2, "eth0", "", &[]), tunnel.clone()]), ["tun0"]);
    assert!(duplicates_of(&[tunnel]).is_empty(), "nothing else is reported");
    // A container overlay network, and Open vSwitch, whose bridge has the host's address.
    let node = [
        link(2, "eth0", "", &[number(MASTER, 3)]),
        link(3, "ovs-system", "openvswitch", &[]),
        link(4, "vmbr0", "openvswitch", &[]),
        link(5, "vxlan.calico", "vxlan", &[]),
    ];
    assert_eq!(duplicates_of(&node), ["ovs-system", "vmbr0", "vxlan.calico"]);
}

#[test]
fn names_that_now_belong_to_another_device_are_reported() {
    let mut links = Links::default();
    let (first, second) = (link(2, "eth0", "", &[]), link(3, "eth1", "", &[]));
    apply(&mut links, NEW_LINK, &[first.clone(), second]);
    assert!(apply(&mut links, NEW_LINK, &[first]).is_empty(), "only its state changed");
    let swapped = [link(2, "x", "", &[]), link(3, "eth0", "", &[]), link(2, "eth1", "", &[])];
    assert_eq!(apply(&mut links, NEW_LINK, &swapped), ["x", "eth0", "eth1"].map(Box::<str>::from));
    apply(&mut links, DELETED_LINK, &[link(2, "eth1", "", &[])]);
    assert_eq!(links.links.len(), 1);
}

#[test]
fn messages_about_a_part_of_a_link_change_nothing() {
    let mut links = Links::default();
    apply(&mut links, NEW_LINK, &[link(2, "wlan0", "", &[number(MASTER, 9)])]);
    let mut of_bridge = link(2, "wlan0", "", &[]);
    of_bridge[0] = 7;
    let wireless = link(2, "wlan0", "", &[attribute_of(WIRELESS, &[1])]);
    apply(&mut links, NEW_LINK, &[wireless]);
    apply(&mut links, DELETED_LINK, &[of_bridge]);
    assert_eq!(links.links[&2].master, Some(9));
}

#[test]
fn the_kernel_lists_the_interfaces_of_this_host() {
    let mut links = Links::default();
    links.update(&NameFilter::default());
    let text = std::fs::read_to_string("/proc/net/dev").unwrap();
    let names = text.lines().filter_map(|line| line.split_once(':'));
    for (name, _) in names {
        assert!(links.links.values().any(|link| &*link.name == name.trim()), "{name}");
    }
}

proptest! {
    #[test]
    fn any_message_is_read_without_panic(bytes in prop::collection::vec(0..40_u8, 0..200)) {
        for (_, body) in messages(&bytes) {
            parse(body);
        }
        parse(&bytes);
    }
}
