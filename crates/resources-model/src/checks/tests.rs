use super::Vote::{CutOff, Down, Unknown, Up};
use super::*;

fn list(items: &[(&str, ItemState)]) -> List {
    let mut list = outline(10_000);
    for (i, (target, state)) in items.iter().enumerate() {
        list.items.push(Item::new(&format!("c{i}")).with_state(*state).with_fact(TARGET, target));
    }
    list
}

#[test]
fn the_majority_of_reporting_locations_decides() {
    for (votes, expected) in [
        (&[Down][..], Verdict::Down),
        (&[Down, Up], Verdict::Up),
        (&[Down, Up, Up], Verdict::Up),
        (&[Down, Down, Up], Verdict::Down),
        (&[Down, Unknown, Unknown], Verdict::Down),
        (&[Unknown], Verdict::Unknown),
        (&[], Verdict::Unknown),
    ] {
        assert_eq!(agree(votes.iter().copied(), None), expected, "{votes:?}");
    }
}

#[test]
fn a_location_without_responses_loses_its_vote_only_if_another_reaches_the_target() {
    for (votes, expected) in [
        (&[CutOff][..], Verdict::Down),
        (&[CutOff, Unknown], Verdict::Down),
        (&[CutOff, CutOff, Up], Verdict::Up),
        (&[CutOff, Down, Up], Verdict::Up),
        (&[CutOff, Down], Verdict::Down),
        (&[CutOff, CutOff, CutOff], Verdict::Down),
    ] {
        assert_eq!(agree(votes.iter().copied(), None), expected, "{votes:?}");
    }
}

#[test]
fn too_few_locations_for_a_rule_are_unknown_and_not_up() {
    assert_eq!(agree([Down, Up, Up], NonZeroU16::new(1)), Verdict::Down);
    assert_eq!(agree([Down, Down, Up], NonZeroU16::new(3)), Verdict::Up);
    assert_eq!(agree([Down, Unknown], NonZeroU16::new(2)), Verdict::Unknown);
}

#[test]
fn a_location_may_be_cut_off_when_several_hosts_do_not_respond() {
    use ItemState::{Failed, Ok, Unknown};
    let (a, a_ssh, b) = ("https://a", "tcp://a:22", "dns://b/a");
    assert_eq!(Reach::of(&list(&[(a, Failed), (b, Failed), (b, Unknown)])), Reach::CutOff);
    assert_eq!(Reach::of(&list(&[(a, Failed), (a_ssh, Failed)])), Reach::AllFail);
    assert_eq!(Reach::of(&list(&[(a, Failed), (b, Failed), (b, Ok)])), Reach::Works);
    assert_eq!(Reach::of(&list(&[(a, Failed), (b, Unknown)])), Reach::Works);
    let mut responded = list(&[(a, Failed), (b, Failed)]);
    responded.items[0].values = vec![Some(3.0), Some(1.0), Some(1.0)];
    assert_eq!(Reach::of(&responded), Reach::AllFail);
    responded.items[0] = Item::new("c0").with_state(Failed).with_text(REFUSED);
    assert_eq!(Reach::of(&responded), Reach::AllFail);
    responded.items[0] = Item::new("c0").with_state(Unknown).with_text(DISCONNECTED);
    assert_eq!(Reach::of(&responded), Reach::Disconnected);
}

#[test]
fn a_cause_code_decides_the_reach_whatever_the_text_says() {
    use ItemState::{Failed, Unknown};
    for (state, code, text, expected) in [
        (Failed, "refused", "nothing listens on the port", Reach::AllFail),
        (Unknown, "disconnected", "the cable is unplugged", Reach::Disconnected),
        (Failed, "from_a_newer_checker", REFUSED, Reach::CutOff),
    ] {
        let mut list = list(&[("https://a", Failed), ("https://b", Failed)]);
        list.items[0] = Item::new("c0").with_state(state).with_cause(code, text);
        assert_eq!(Reach::of(&list), expected, "{code}");
    }
}

#[test]
fn the_texts_of_a_checker_without_cause_codes_keep_their_meaning() {
    for (text, expected) in [
        ("refused", Some(CauseCode::Refused)),
        ("this host has no network connection", Some(CauseCode::Disconnected)),
        ("slower than 500ms; 1 of 3 pings lost", Some(CauseCode::Slow)),
        ("the proxy does not work: refused", None),
    ] {
        assert_eq!(CauseCode::of(&Item::new("c").with_text(text)), expected, "{text}");
    }
}

#[test]
fn a_new_text_removes_the_cause_code_of_the_former_one() {
    let item = Item::new("c").with_cause("slow", "it takes its time");
    assert_eq!(CauseCode::of(&item), Some(CauseCode::Slow));
    assert_eq!(CauseCode::of(&item.with_text("timed out")), None);
}

#[test]
fn the_host_of_a_target_has_no_port() {
    for (target, host) in [
        ("https://shop.example.com", "shop.example.com"),
        ("tcp://[::1]:22", "[::1]"),
        ("ping://[::1]", "[::1]"),
        ("dns://10.0.0.1:5353/a.example", "10.0.0.1"),
    ] {
        assert_eq!(host_of_target(target), host);
    }
}

#[test]
fn the_last_matching_rule_says_how_many_locations_are_needed() {
    let rules = [("*", 2), ("shop-*", 1), ("shop-old", 0), ("[", 9)];
    let quorums =
        Quorums::new(&rules.map(|(it, locations)| CheckRule::new(it, NonZeroU16::new(locations))));
    let needed = ["mail", "shop-eu", "shop-old"].map(|it| quorums.needed(it).map(NonZeroU16::get));
    assert_eq!(needed, [Some(2), Some(1), None]);
}
