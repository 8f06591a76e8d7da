use super::*;

const NOW_MS: u64 = 1_000_000;

fn open(dir: &tempfile::TempDir) -> Users {
    Users::open(&dir.path().join(FILE_NAME)).unwrap()
}

fn hash(text: &str) -> HashedPassword {
    HashedPassword::stored(text.into())
}

fn sign_in(users: &mut Users, proof: &SignInProof) -> Option<(Digest, Principal)> {
    let session = Secret::random().unwrap().digest();
    let principal = users.sessions().start(proof, &session, NOW_MS, NOW_MS + 10).unwrap();
    principal.map(|principal| (session, principal))
}

#[test]
fn a_password_matches_its_own_hash_only() {
    let hash = HashedPassword::new("correct horse").unwrap();
    assert!(hash.matches("correct horse"));
    assert!(!hash.matches("correct house"));
    assert!(!hash.matches(""));
    assert_ne!(hash, HashedPassword::new("correct horse").unwrap(), "each has a salt of its own");
    assert!(!format!("{hash:?}").contains("argon2"));
}

#[test]
fn the_dummy_hash_costs_as_much_as_others() {
    let cost = |hash: &HashedPassword| hash.as_str().split('$').nth(3).unwrap().to_owned();
    let nobody = HashedPassword::dummy();
    assert_eq!(cost(&nobody), cost(&HashedPassword::new("correct horse").unwrap()));
    assert!(argon2::PasswordHash::new(nobody.as_str()).is_ok());
    assert!(!nobody.matches(""));
}

#[test]
fn too_short_and_too_long_passwords_are_rejected() {
    assert!(matches!(HashedPassword::new("1234567"), Err(PasswordError::TooShort)));
    assert!(matches!(HashedPassword::new(&"x".repeat(1025)), Err(PasswordError::TooLong)));
}

#[test]
fn a_name_follows_the_rules_of_acknowledgements() {
    for name in ["a", "Ada Lovelace", "ä@example.com", &"x".repeat(64)] {
        assert_eq!(check_name(name), Ok(()), "{name:?}");
    }
    for name in ["", " ", " a", "a ", "a\nb", &"x".repeat(65)] {
        assert!(check_name(name).is_err(), "{name:?}");
    }
}

#[test]
fn roles_are_ordered_from_viewer_to_admin() {
    assert!(Role::Viewer < Role::Operator && Role::Operator < Role::Admin);
}

#[test]
fn a_name_belongs_to_one_account() {
    let dir = tempfile::tempdir().unwrap();
    let mut users = open(&dir);
    assert!(!users.has_user().unwrap());
    let token = (AccountKind::Token, Role::Viewer);
    let secret = Secret::random().unwrap();
    assert!(users.add_secret("prometheus", token, &secret, NOW_MS, None).unwrap());
    assert!(!users.has_user().unwrap(), "a token is no user");
    assert!(!users.add_user("prometheus", Role::Admin, &hash("a"), NOW_MS).unwrap());
    assert!(users.add_user("ada", Role::Admin, &hash("a"), NOW_MS).unwrap());
    assert!(!users.add_user("ada", Role::Viewer, &hash("b"), NOW_MS).unwrap());
    assert!(users.has_user().unwrap());
    let accounts = users.accounts(NOW_MS).unwrap();
    let names: Vec<(&str, Role)> = accounts.iter().map(|one| (&*one.name, one.role)).collect();
    assert_eq!(names, [("ada", Role::Admin), ("prometheus", Role::Viewer)]);
    assert!(!users.set_password("prometheus", &hash("c")).unwrap(), "it has none");
    assert!(!users.set_role("nobody", Role::Viewer).unwrap());
    assert_eq!(users.sessions().delete_all("nobody").unwrap(), None);
}

#[test]
fn a_session_lasts_until_it_expires_or_is_ended() {
    let dir = tempfile::tempdir().unwrap();
    let mut users = open(&dir);
    users.add_user("ada", Role::Operator, &hash("a"), NOW_MS).unwrap();
    let proof = SignInProof::Password("ada".into(), hash("a"));
    let (first, principal) = sign_in(&mut users, &proof).unwrap();
    let (name, ends_ms) = ("ada".into(), Some(NOW_MS + 10));
    let ada = Principal { name, role: Role::Operator, ends_ms, is_link: false };
    assert_eq!(principal, ada);
    assert_eq!(users.sessions().find(&first, NOW_MS + 9).unwrap(), Some(ada));
    assert_eq!(users.sessions().find(&first, NOW_MS + 10).unwrap(), None);
    users.sessions().end(&first).unwrap();
    assert_eq!(users.sessions().find(&first, NOW_MS).unwrap(), None);
}

#[test]
fn a_new_password_signs_out_everywhere() {
    let dir = tempfile::tempdir().unwrap();
    let (mut users, mut command_line) = (open(&dir), open(&dir));
    users.add_user("ada", Role::Viewer, &hash("a"), NOW_MS).unwrap();
    let proof = SignInProof::Password("ada".into(), hash("a"));
    let (session, _) = sign_in(&mut users, &proof).unwrap();
    assert_eq!(users.accounts(NOW_MS).unwrap()[0].browsers, 1);
    assert!(command_line.set_password("ada", &hash("b")).unwrap());
    assert_eq!(users.sessions().find(&session, NOW_MS).unwrap(), None);
    assert!(sign_in(&mut users, &proof).is_none(), "the old password matched too late");
    let proof = SignInProof::Password("ada".into(), hash("b"));
    let (session, _) = sign_in(&mut users, &proof).unwrap();
    assert_eq!(command_line.sessions().delete_all("ada").unwrap(), Some(1));
    assert_eq!(users.sessions().find(&session, NOW_MS).unwrap(), None);
}

#[test]
fn a_link_signs_in_until_it_expires() {
    let dir = tempfile::tempdir().unwrap();
    let mut users = open(&dir);
    let secret = Secret::random().unwrap();
    let link = (AccountKind::Link, Role::Viewer);
    users.add_secret("lobby", link, &secret, NOW_MS, Some(NOW_MS + 500)).unwrap();
    let proof = SignInProof::Link(secret.digest());
    let (session, principal) = sign_in(&mut users, &proof).unwrap();
    assert_eq!((&*principal.name, principal.ends_ms), ("lobby", Some(NOW_MS + 500)));
    assert!(principal.is_link);
    assert_eq!(users.token(&secret.digest(), NOW_MS).unwrap(), None, "it is no token");
    let late = users.sessions().start(&proof, &[1; 32], NOW_MS + 500, NOW_MS + 900).unwrap();
    assert_eq!(late, None);
    assert_eq!(users.remove("lobby", false).unwrap(), RemovalOutcome::Removed);
    assert_eq!(users.sessions().find(&session, NOW_MS).unwrap(), None);
}

#[test]
fn a_token_may_expire() {
    let dir = tempfile::tempdir().unwrap();
    let users = open(&dir);
    let secret = Secret::random().unwrap();
    let token = (AccountKind::Token, Role::Operator);
    users.add_secret("script", token, &secret, NOW_MS, Some(NOW_MS + 5)).unwrap();
    assert_eq!(users.token(&secret.digest(), NOW_MS).unwrap().unwrap().role, Role::Operator);
    assert_eq!(users.token(&secret.digest(), NOW_MS + 5).unwrap(), None);
    assert_eq!(users.token(&digest("guess"), NOW_MS).unwrap(), None);
}

#[test]
fn the_last_user_is_removed_only_on_purpose() {
    let dir = tempfile::tempdir().unwrap();
    let mut users = open(&dir);
    assert_eq!(users.remove("ada", true).unwrap(), RemovalOutcome::Missing);
    users.add_user("ada", Role::Admin, &hash("a"), NOW_MS).unwrap();
    users.add_user("bob", Role::Viewer, &hash("b"), NOW_MS).unwrap();
    assert_eq!(users.remove("ada", false).unwrap(), RemovalOutcome::Removed);
    assert_eq!(users.remove("bob", false).unwrap(), RemovalOutcome::LastUser);
    assert!(users.has_user().unwrap());
    assert_eq!(users.remove("bob", true).unwrap(), RemovalOutcome::Removed);
    assert!(!users.has_user().unwrap());
}

/// Writes a file of format 1 with the admin `ada`, who is signed in with the session `[1; 32]`.
fn write_format_1(path: &std::path::Path) {
    let format = resources_store::SharedFormat {
        application_id: users::FORMAT.application_id,
        versions: &[include_str!("version_1.sql")],
    };
    let old = resources_store::open_shared(path, &format).unwrap();
    let ada = "INSERT INTO account VALUES ('ada', 'user', 'admin', 'a', NULL, 1, NULL)";
    old.execute(ada, []).unwrap();
    old.execute("INSERT INTO session VALUES (?1, 'ada', 1, ?2)", ([1_u8; 32], NOW_MS + 1)).unwrap();
}

#[test]
fn a_file_of_format_1_keeps_its_users_and_sessions() {
    let dir = tempfile::tempdir().unwrap();
    write_format_1(&dir.path().join(FILE_NAME));
    let mut users = open(&dir);
    assert_eq!(users.sessions().find(&[1; 32], NOW_MS).unwrap().unwrap().role, Role::Admin);
    assert!(!users.accounts(NOW_MS).unwrap()[0].has_second_factor);
    assert!(sign_in(&mut users, &SignInProof::Password("ada".into(), hash("a"))).is_some());
}

#[test]
fn a_repair_reads_format_1_and_keeps_second_factors() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join(FILE_NAME);
    write_format_1(&path);
    assert_eq!(REPAIR.examine(&path).unwrap(), None);
    let report = REPAIR.repair(&path, "first").unwrap().report;
    assert!(!report.concat().contains("lost all others"), "{report:?}");
    open(&dir).connection.execute("UPDATE account SET totp_key = x'01'", []).unwrap();
    REPAIR.repair(&path, "second").unwrap();
    assert!(open(&dir).accounts(NOW_MS).unwrap()[0].has_second_factor);
}
