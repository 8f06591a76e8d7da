use super::*;
use crate::hub::credentials::RegisteredHost;

fn host(name: &str) -> HostName {
    HostName::new(name).unwrap()
}

fn registered(host: &str, connected_from: Option<&str>) -> RegisteredHost {
    RegisteredHost {
        host: host.into(),
        connected_from: connected_from.map(Into::into),
        is_shared: false,
    }
}

fn renamed(is_live: bool) -> AddRequest {
    AddRequest {
        host: Some(host("store-01")),
        previous_name: Some(host("shop-01")),
        is_live,
        replaces: false,
        is_from_dashboard: false,
    }
}

fn names(added: &[RegisteredHost]) -> NamesInUse {
    NamesInUse::new(
        added.iter().map(|one| registered(&one.host, one.connected_from.as_deref())).collect(),
    )
}

#[test]
fn the_wrong_host_is_refused_with_advice() {
    let request = renamed(false);
    for name in ["store-01", "store-01.example.com", "STORE-01", "shop-01"] {
        assert_eq!(request.choose_name(name, &names(&[])), Ok(host("store-01")), "{name}");
    }
    let reason = request.choose_name("store-011", &names(&[])).unwrap_err();
    assert!(reason.contains("write store-01 in place of $(uname -n)"), "{reason}");
}

#[test]
fn a_new_name_does_not_mix_two_hosts() {
    let connected = [registered("shop-01", Some("192.0.2.7")), registered("store-01", None)];
    let away = [registered("shop-01", None), registered("store-01", None)];
    assert_eq!(renamed(false).check(&names(&connected[..1])), Ok(()));
    let reason = renamed(false).check(&names(&away)).unwrap_err();
    assert!(reason.contains("--merge"), "{reason}");
    let reason = renamed(true).check(&names(&connected)).unwrap_err();
    assert!(reason.contains("still connected from 192.0.2.7"), "{reason}");
    assert_eq!(renamed(true).check(&names(&away)), Ok(()));
}

#[test]
fn an_interrupted_rename_says_how_to_finish() {
    let text = renamed(false).unfinished("stopped").to_string();
    assert!(text.contains("`resources host rename shop-01 store-01 --merge`"), "{text}");
}

#[test]
fn without_a_name_the_host_has_its_own() {
    let request = AddRequest {
        host: None,
        previous_name: None,
        is_live: false,
        replaces: false,
        is_from_dashboard: false,
    };
    let added = [registered("localhost", None)];
    assert_eq!(request.choose_name("web-01", &names(&added)), Ok(host("web-01")));
    for name in ["my machine", "localhost"] {
        let reason = request.choose_name(name, &names(&added)).unwrap_err();
        assert!(reason.contains("another name"), "{reason}");
    }
}

#[test]
fn a_name_in_use_is_refused_unless_it_is_the_same_host() {
    let names = names(&[registered("Store-01", None)]);
    let add = |host: Option<HostName>, replaces| AddRequest {
        host,
        previous_name: None,
        is_live: false,
        replaces,
        is_from_dashboard: false,
    };
    assert!(add(Some(host("store-01")), false).check(&names).unwrap_err().contains("--replace"));
    assert!(add(None, false).choose_name("store-01", &names).unwrap_err().contains("--replace"));
    assert!(renamed(false).check(&names).unwrap_err().contains("choose another name"));
    assert_eq!(add(Some(host("store-01")), true).check(&names), Ok(()));
    assert_eq!(add(Some(host("Store-01")), false).check(&names), Ok(()));
}

#[test]
fn a_connected_host_keeps_its_credential_unless_it_is_replaced() {
    let names = names(&[registered("web-1", Some("192.0.2.7")), registered("away", None)]);
    let add = |name, replaces| AddRequest {
        host: Some(host(name)),
        previous_name: None,
        is_live: false,
        replaces,
        is_from_dashboard: false,
    };
    let reason = add("web-1", false).check_connected(&names).unwrap_err();
    assert!(reason.contains("192.0.2.7") && reason.contains("--replace"), "{reason}");
    assert_eq!(add("web-1", true).check_connected(&names), Ok(()));
    assert_eq!(add("away", false).check_connected(&names), Ok(()));
    assert_eq!(add("web-1", false).check(&names), Ok(()), "all that --print checks");
}

#[test]
fn remedies_for_the_dashboard_name_no_flag_and_no_command() {
    let names = names(&[registered("Web-1", Some("192.0.2.7")), registered("store-01", None)]);
    let add = |name: Option<&str>| AddRequest {
        host: name.map(host),
        previous_name: None,
        is_live: false,
        replaces: false,
        is_from_dashboard: true,
    };
    let rename =
        |to| AddRequest { host: Some(host(to)), is_from_dashboard: true, ..renamed(false) };
    for reason in [
        add(Some("web-1")).check(&names).unwrap_err(),
        add(Some("Web-1")).check_connected(&names).unwrap_err(),
        add(None).choose_name("Web-1", &names).unwrap_err(),
        add(None).choose_name("a b", &names).unwrap_err(),
        rename("web-1").check(&names).unwrap_err(),
        rename("store-01").check(&names).unwrap_err(),
        rename("new").unfinished("stopped").to_string(),
    ] {
        assert!(!reason.contains("--") && !reason.contains('`'), "{reason}");
    }
}
