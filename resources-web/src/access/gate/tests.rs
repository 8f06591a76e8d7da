use axum::http::HeaderMap;

use super::*;
use crate::access::Peer;

#[test]
fn a_record_keeps_a_server_closed_when_its_users_are_looked_for_elsewhere() {
    [LoginMode::Auto, LoginMode::Optional].into_iter().for_each(stays_closed);
}

#[test]
fn an_unexpanded_tilde_in_history_does_not_open_the_server() {
    let dir = tempfile::tempdir().unwrap();
    let (users, meant) = (dir.path().join("users"), dir.path().join("meant"));
    let records = LoginRecords { meant_users: Some(meant.clone()), ..LoginRecords::default() };
    let gate = LoginGate { users: Some(users.clone()), records, ..LoginGate::default() };
    assert_eq!(gate.admission(false), Admission::Guests);
    LoginMarker::Required.set(&meant);
    assert_eq!(gate.admission(false), Admission::Nobody);
    LoginMarker::Off.set(&users);
    assert_eq!(gate.admission(false), Admission::Guests);
}

#[test]
fn a_guest_gets_a_role_by_the_kind_of_server() {
    let visit = |address: &str, is_owner, host, header: Option<&'static str>| {
        let peer = Peer { address: address.parse().unwrap(), is_tls: false, is_owner };
        let header = header.map(|name| (name.parse().unwrap(), "192.0.2.7".parse().unwrap()));
        ConnectionInfo::new(peer, host, &HeaderMap::from_iter(header), &[])
    };
    let (anonymous, named) = (Credential::None, Credential::Proxy("ada".into()));
    let proxy = Some("x-forwarded-for");
    let gate = |runs_as| LoginGate { runs_as, ..LoginGate::default() };
    let gates = [
        LoginGate { is_personal: true, ..gate(RunsAs::Person) },
        gate(RunsAs::Person),
        gate(RunsAs::Service),
        gate(RunsAs::Container),
        LoginGate { is_exposed: true, ..gate(RunsAs::Container) },
        LoginGate { mode: LoginMode::Optional, is_personal: true, ..gate(RunsAs::Person) },
    ];
    // For each of the gates: the role's initial, or a dash.
    for (who, credential, connection, expected) in [
        ("the owner", &anonymous, visit("127.0.0.1", true, "localhost", None), "aovv-a"),
        ("another account", &anonymous, visit("::1", false, "localhost", None), "--vv-o"),
        ("the owner's proxy", &anonymous, visit("127.0.0.1", true, "localhost", proxy), "-----o"),
        ("a public name", &anonymous, visit("127.0.0.1", true, "example.com", None), "-----o"),
        ("Docker's host", &anonymous, visit("172.18.0.1", false, "localhost", None), "---v-o"),
        ("Prometheus", &anonymous, visit("172.18.0.9", false, "resources-web", None), "---v-o"),
        ("a proxy's user", &named, visit("127.0.0.1", false, "example.com", proxy), "vvvvvo"),
        ("a forged name", &named, visit("192.0.2.7", false, "example.com", proxy), "-----o"),
    ] {
        let roles = gates.iter().map(|gate| gate.guest_role(credential, connection));
        let found: String = roles.map(|role| role.map_or("-", |role| &role.name()[..1])).collect();
        assert_eq!(found, expected, "{who}");
    }
}

fn stays_closed(mode: LoginMode) {
    let dir = tempfile::tempdir().unwrap();
    let path = |name: &str| dir.path().join(name);
    let gate = |users: Option<&str>| LoginGate {
        users: users.map(path),
        mode,
        records: LoginRecords {
            files: vec![path("state/login-required")],
            ..LoginRecords::default()
        },
        ..LoginGate::default()
    };
    assert_eq!(gate(Some("users")).admission(false), Admission::Guests);
    assert_eq!(gate(Some("users")).admission(true), Admission::Users);
    LoginMarker::Off.set(&path("former"));
    for users in [Some("users"), Some("typo"), Some("former"), None] {
        assert_eq!(gate(users).admission(false), Admission::Nobody, "{users:?}");
    }
    LoginMarker::Off.set(&path("users"));
    assert_eq!(gate(Some("users")).admission(false), Admission::Guests);
    assert_eq!(gate(None).admission(false), Admission::Guests);
}

#[test]
fn only_a_server_that_lost_no_users_has_a_code_for_the_first_admin() {
    for mode in [LoginMode::Auto, LoginMode::Required] {
        let dir = tempfile::tempdir().unwrap();
        let (users, record) = (dir.path().join("users"), dir.path().join("login-required"));
        let records = LoginRecords { files: vec![record], ..LoginRecords::default() };
        let start = || LoginGate {
            users: Some(users.clone()),
            mode,
            records: records.clone(),
            ..LoginGate::default()
        };
        assert!(LoginGate { users: None, ..start() }.first_admin_code(false).is_none());
        assert!(LoginGate { is_locked: true, ..start() }.first_admin_code(false).is_none());
        assert!(start().first_admin_code(false).is_some());
        LoginMarker::Required.set(&users);
        assert!(
            LoginGate { records: LoginRecords::default(), ..start() }
                .first_admin_code(false)
                .is_none()
        );
        let gate = start();
        assert!(gate.first_admin_code(false).is_some(), "a first start for other machines");
        assert!(gate.first_admin_code(true).is_none());
        assert!(gate.first_admin_code(false).is_none(), "the users are lost");
        assert!(start().first_admin_code(false).is_none(), "also after a restart");
        LoginMarker::Off.set(&users);
        assert!(start().first_admin_code(false).is_some(), "the last user was removed on purpose");
    }
}

#[test]
fn single_sign_on_without_a_local_admin_logs_a_warning() {
    let dir = tempfile::tempdir().unwrap();
    let users = Users::open(&dir.path().join("users")).unwrap();
    users.add_user("ada", Role::Operator, &resources_accounts::HashedPassword::dummy(), 1).unwrap();
    let warns = |has_provider| {
        LoginGate { has_provider, ..LoginGate::default() }.warn_if_no_local_admin(&users)
    };
    assert_eq!([warns(true), warns(false)], [Ok(true), Ok(false)]);
    users.set_role("ada", Role::Admin).unwrap();
    assert_eq!(warns(true), Ok(false));
}
