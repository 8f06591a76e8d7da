use proptest::prelude::*;
use proptest::test_runner::{Config, RngSeed};
use resources_model::contract::ItemState::{Failed, Ok, Unknown, Warning};

use super::*;

fn mdstat(array: &str) -> String {
    format!("Personalities : [raid1] [raid0]\nmd0 : {array}\n      \nunused devices: <none>\n")
}

fn mirror(members: &str, rest: &str) -> String {
    mdstat(&format!("active raid1 {members}\n      306176 blocks super 1.2 {rest}"))
}

const REBUILD: &str =
    "[2/1] [U_]\n      [==>......]  recovery = 12.6% (38912/306176) finish=0.5min speed=7782K/sec";

const IGNORE: &str = ". To ignore md0 on all hosts, set `enabled = false` under \
                      `[default.states.\"raid:md0\"]` in the rules file";

#[test]
fn many_failed_members_do_not_displace_the_way_to_ignore_an_array() {
    let members: String = (0..20).map(|at| format!("sd{at}[{at}](F) ")).collect();
    let [item] = fuzz(&mirror(&members, "[24/4]")).items.try_into().unwrap();
    assert!(item.text.unwrap().ends_with(IGNORE));
}

#[test]
fn a_mirror_is_failed_from_the_loss_of_a_member_until_it_is_whole() {
    let (_root, mut host) = Host::with_files(&[]);
    let mut raid = Raid::default();
    let (degraded, add) = ("degraded, 1 of 2 disks work", "add a disk with `mdadm --add`");
    for (members, rest, state, text) in [
        ("vdb[1] vda[0]", "[2/2] [UU]", Ok, String::new()),
        ("vdb[1](W)(F) vda[0]", "[2/1] [U_]", Failed, format!("{degraded}, vdb has failed; {add}")),
        ("vda[0]", "[2/1] [U_]", Failed, format!("{degraded}, vdb is missing; {add}")),
        (
            "vdc[2] vda[0]",
            REBUILD,
            Failed,
            format!("{degraded}, vdb is missing, rebuild at 12.6 %"),
        ),
        ("vdc[2] vda[0]", "[2/2] [UU]", Ok, String::new()),
    ] {
        host.write("/proc/mdstat", &mirror(members, rest));
        let [item] = raid.read(&mut host).unwrap().try_into().unwrap();
        let text = if state == Failed { text + IGNORE } else { text };
        assert_eq!((item.state, &*item.text.unwrap_or_default()), (Some(state), &*text));
    }
    host.write("/sys/fs/cgroup/cgroup.events", "");
    assert_eq!(raid.read(&mut host), Err(ReadError::Absent), "the array of a container's host");
}

#[test]
fn a_rebuild_is_a_step_better_than_a_missing_member() {
    let severities = ["[2/1] [U_]", REBUILD]
        .map(|rest| Raid::default().items(&mirror("vda[0]", rest))[0].severity);
    assert_eq!(severities, [2, 1]);
}

#[test]
fn members_and_progress_are_counted() {
    let items = fuzz(&mirror("vdd[3](S) vdc[2] vdb[1](F) vda[0]", REBUILD)).items;
    assert_eq!(items[0].values, [2.0, 1.0, 1.0, 1.0, 12.6].map(Some));
}

#[test]
fn only_missing_members_and_stopped_arrays_are_failures() {
    let whole = |rest: &str| mirror("vdb[1] vda[0]", &format!("[2/2] [UU]\n      {rest}"));
    for (mdstat, state, text) in [
        (whole("[>....]  check =  0.4% (1/250) finish=9.0min"), Ok, "check at 0.4 %"),
        (whole("\tresync=PENDING"), Ok, "resync waits"),
        (whole("bitmap: 1/3 pages [4KB], 65536KB chunk"), Ok, ""),
        (
            mirror("c[2] b[1](F) a[0]", "[2/2] [UU]"),
            Warning,
            "b has failed; the array is whole again",
        ),
        (mirror("b[1] a[0]", ""), Unknown, "the kernel gives no count of its disks"),
        (mdstat("active (read-only) raid0 b[1] a[0]\n  9 blocks super external:/md1/0"), Ok, ""),
        (mdstat("broken raid0 b[1] a[0]\n  9 blocks"), Failed, "broken; see `mdadm --detail`"),
        (
            mdstat("inactive a[0](S)\n  9 blocks super 1.2"),
            Failed,
            "inactive; see `mdadm --detail`",
        ),
    ] {
        let [item] = fuzz(&mdstat).items.try_into().unwrap();
        assert_eq!((item.state, &*item.text.unwrap_or_default()), (Some(state), text), "{mdstat}");
    }
}

#[test]
fn a_container_of_intel_raid_is_no_array() {
    let text = mdstat("inactive sdb[1](S) sda[0](S)\n      5032 blocks super external:imsm");
    let (_root, mut host) = Host::with_files(&[("/proc/mdstat", &text)]);
    assert_eq!(Raid::default().read(&mut host), Err(ReadError::Absent));
}

proptest! {
    #![proptest_config(Config { rng_seed: RngSeed::Fixed(1), ..Config::default() })]

    #[test]
    fn any_word_in_an_array_gives_a_valid_item(
        at in any::<prop::sample::Index>(),
        odd in r"\[[0-9]{1,12}/[0-9]{1,12}\]|(inf|NaN|1e99)%|\n|\PC{0,9}",
    ) {
        let mut words: Vec<&str> = REBUILD.split(' ').chain(["a[0]", "b[1](F)"]).collect();
        *at.get_mut(&mut words) = &odd;
        let text = words.join(" ");
        let list = fuzz(&mirror(&text, &text));
        prop_assert_eq!((list.items.len(), list.validate().err()), (1, None));
    }
}
