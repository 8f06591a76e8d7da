use super::*;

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
    assert_eq!(gate.admission(false), Admission::Everybody);
    LoginMarker::Required.set(&meant);
    assert_eq!(gate.admission(false), Admission::Nobody);
    LoginMarker::Off.set(&users);
    assert_eq!(gate.admission(false), Admission::Everybody);
}

#[test]
fn the_log_warns_when_the_dashboard_does() {
    for has_user_header in [false, true] {
        let gate = LoginGate { serves_others: true, has_user_header, ..LoginGate::default() };
        gate.admission(false);
        assert_eq!(gate.has_warned.load(Ordering::Relaxed), !has_user_header);
        assert_eq!(gate.warn_if_open(has_user_header, Transport::Https), !has_user_header);
        assert!(
            gate.warn_if_open(false, Transport::Https) && gate.has_warned.load(Ordering::Relaxed)
        );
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
    assert_eq!(gate(Some("users")).admission(false), Admission::Everybody);
    assert_eq!(gate(Some("users")).admission(true), Admission::Users);
    LoginMarker::Off.set(&path("former"));
    for users in [Some("users"), Some("typo"), Some("former"), None] {
        assert_eq!(gate(users).admission(false), Admission::Nobody, "{users:?}");
    }
    LoginMarker::Off.set(&path("users"));
    assert_eq!(gate(Some("users")).admission(false), Admission::Everybody);
    assert_eq!(gate(None).admission(false), Admission::Everybody);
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
