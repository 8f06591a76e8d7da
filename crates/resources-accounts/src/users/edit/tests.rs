use super::*;
use crate::defaults::{MAX_ACCOUNT_CHANGES, UNDO_ACCOUNT_CHANGE_MS};
use crate::users::change_log::KEPT_COLUMNS;
use crate::{Digest, FILE_NAME, LoginMarker, REPAIR, SignInProof};

const NOW_MS: u64 = 1_000_000;

const REMOVE: Edit<'static> = Edit::Remove { even_last: false, keep_dependents: false };

fn hash(text: &str) -> HashedPassword {
    HashedPassword::stored(text.into())
}

fn by(name: &str) -> Editor {
    Editor::account(name.into(), NOW_MS)
}

fn root() -> Editor {
    Editor::command_line("root", NOW_MS)
}

/// The admins `ada` and `bob`, and the viewer `vera`.
fn team() -> (Users, tempfile::TempDir) {
    let dir = tempfile::tempdir().unwrap();
    let mut users = Users::open(&dir.path().join(FILE_NAME)).unwrap();
    users.connection.execute_batch("PRAGMA synchronous = OFF").unwrap();
    for (name, role) in [("ada", Role::Admin), ("bob", Role::Admin), ("vera", Role::Viewer)] {
        users.edit(&root(), name, Edit::AddUser(role, &hash(name)), None).unwrap();
    }
    (users, dir)
}

fn admin_token(users: &mut Users, creator: &str, name: &str, ends_ms: Option<u64>) -> Digest {
    let secret = Secret::random().unwrap();
    users.edit(&by(creator), name, Edit::AddToken(Role::Admin, &secret, ends_ms), None).unwrap();
    secret.digest()
}

fn role_of(users: &Users, token: &Digest) -> Option<Role> {
    users.token(token, NOW_MS).unwrap().map(|principal| principal.role)
}

#[test]
fn only_a_command_demotes_or_removes_the_last_admin_with_a_password() {
    let (mut users, _dir) = team();
    admin_token(&mut users, "ada", "script", None);
    let add_sso_admin =
        "INSERT INTO account (name, kind, role, created_ms) VALUES ('eve', 'sso', 'admin', 1)";
    users.connection.execute(add_sso_admin, []).unwrap();
    users.edit(&by("ada"), "bob", Edit::SetRole(Role::Operator), None).unwrap();
    for editor in [by("ada"), by("script"), by("eve")] {
        for edit in [REMOVE, Edit::SetRole(Role::Operator)] {
            assert_eq!(
                users.edit(&editor, "ada", edit, None),
                Err(UserEditError::LastAdmin("ada".into()))
            );
        }
    }
    let late = users.edit(&by("bob"), "vera", REMOVE, None);
    assert_eq!(late, Err(UserEditError::EditorChanged), "bob is no admin any more");
    for edit in [Edit::SetRole(Role::Viewer), Edit::SetRole(Role::Admin), REMOVE] {
        users.edit(&root(), "ada", edit, None).unwrap();
    }
}

#[test]
fn a_change_to_an_account_that_was_changed_meanwhile_is_rejected() {
    let (mut users, _dir) = team();
    let seen = Some(users.change_log().revision("vera").unwrap());
    users.edit(&by("ada"), "zoe", Edit::AddUser(Role::Viewer, &hash("z")), None).unwrap();
    let first = users.edit(&by("ada"), "vera", Edit::SetRole(Role::Operator), seen).unwrap();
    let second = users.edit(&by("bob"), "vera", Edit::SetRole(Role::Admin), seen);
    assert_eq!(second, Err(UserEditError::Changed { by: "ada".into(), summary: first.summary }));
    assert_eq!(users.account("vera", NOW_MS).unwrap().role, Role::Operator);
}

#[test]
fn a_token_has_at_most_the_role_of_its_creator_and_is_revoked_with_it() {
    let (mut users, _dir) = team();
    let first = admin_token(&mut users, "bob", "first", None);
    let second = admin_token(&mut users, "first", "second", None);
    let lowered = users.edit(&by("ada"), "bob", Edit::SetRole(Role::Viewer), None).unwrap();
    assert_eq!([role_of(&users, &first), role_of(&users, &second)], [Some(Role::Viewer); 2]);
    assert_eq!(users.account("second", NOW_MS).unwrap().role, Role::Viewer);
    users.undo(&by("ada"), lowered.id).unwrap();
    assert_eq!(role_of(&users, &second), Some(Role::Admin));
    let removed = users.edit(&by("ada"), "bob", REMOVE, None).unwrap();
    assert!(removed.summary.ends_with("first, second"), "{}", removed.summary);
    assert_eq!([role_of(&users, &first), role_of(&users, &second)], [None; 2]);
    users.undo(&by("ada"), removed.id).unwrap();
    assert_eq!([role_of(&users, &first), role_of(&users, &second)], [None; 2]);
    assert_eq!(users.password("bob").unwrap(), Some(hash("bob")));
}

#[test]
fn a_token_that_is_kept_gains_no_role() {
    let (mut users, _dir) = team();
    let token = admin_token(&mut users, "bob", "script", None);
    users.edit(&by("ada"), "bob", Edit::SetRole(Role::Operator), None).unwrap();
    users
        .edit(&by("ada"), "bob", Edit::Remove { even_last: false, keep_dependents: true }, None)
        .unwrap();
    assert_eq!(role_of(&users, &token), Some(Role::Operator));
    assert_eq!(users.creator("script").unwrap().as_deref(), Some("ada"));
}

#[test]
fn no_account_frees_a_token_from_a_creator_that_it_depends_on() {
    let (mut users, _dir) = team();
    admin_token(&mut users, "bob", "first", None);
    admin_token(&mut users, "first", "second", None);
    let keep = Edit::Remove { even_last: false, keep_dependents: true };
    for (editor, leaver) in
        [("bob", "bob"), ("first", "first"), ("first", "bob"), ("second", "bob")]
    {
        let failed = users.edit(&by(editor), leaver, keep, None);
        assert_eq!(failed, Err(UserEditError::CannotKeep(leaver.into())), "{editor}");
    }
    let seen = users.change_log().revision("ada").unwrap();
    users.edit(&by("ada"), "bob", keep, None).unwrap();
    assert_eq!(users.creator("second").unwrap().as_deref(), Some("first"));
    assert!(users.change_log().revision("ada").unwrap() > seen, "more ends with ada now");
}

#[test]
fn a_removal_does_not_revoke_a_token_that_the_editor_has_not_seen() {
    let (mut users, _dir) = team();
    let added =
        users.edit(&by("ada"), "zoe", Edit::AddUser(Role::Admin, &hash("z")), None).unwrap();
    let token = admin_token(&mut users, "zoe", "script", None);
    let summary = "Made the token script as admin".to_owned();
    let removal = users.edit(&by("ada"), "zoe", REMOVE, Some(added.id));
    assert_eq!(removal, Err(UserEditError::Changed { by: "zoe".into(), summary }));
    let undo = users.undo(&by("ada"), added.id);
    assert_eq!(undo, Err(UserEditError::HasDependents("zoe".into(), "script".into())));
    assert_eq!(role_of(&users, &token), Some(Role::Admin));
    let seen = users.change_log().revision("zoe").unwrap();
    users.edit(&by("ada"), "zoe", REMOVE, Some(seen)).unwrap();
}

#[test]
fn a_token_cannot_create_tokens_that_outlive_it() {
    let (mut users, _dir) = team();
    admin_token(&mut users, "ada", "brief", Some(NOW_MS + 10));
    let secret = Secret::random().unwrap();
    for edit in [Edit::AddToken(Role::Viewer, &secret, None), Edit::AddLink(&secret, NOW_MS + 11)] {
        let failed = users.edit(&by("brief"), "later", edit, None);
        assert!(matches!(failed, Err(UserEditError::OutlivesCreator(..))), "{failed:?}");
    }
    admin_token(&mut users, "brief", "as long", Some(NOW_MS + 10));
}

#[test]
fn only_the_last_change_to_an_account_is_undone_and_only_for_a_while() {
    let (mut users, _dir) = team();
    let first = users.edit(&by("ada"), "vera", Edit::SetRole(Role::Operator), None).unwrap();
    let second = users.edit(&by("bob"), "vera", Edit::SetRole(Role::Admin), None).unwrap();
    assert_eq!(users.undo(&by("ada"), first.id), Err(UserEditError::CannotUndo));
    let late = Editor::account("ada".into(), NOW_MS + UNDO_ACCOUNT_CHANGE_MS + 1);
    assert_eq!(users.undo(&late, second.id), Err(UserEditError::CannotUndo));
    assert!(!users.change_log().list(late.now_ms).unwrap()[0].can_undo);
    users.undo(&by("ada"), second.id).unwrap();
    assert_eq!(users.account("vera", NOW_MS).unwrap().role, Role::Operator);
    assert_eq!(users.undo(&by("ada"), second.id), Err(UserEditError::CannotUndo));
    assert_eq!(users.undo(&by("ada"), u64::MAX), Err(UserEditError::CannotUndo));
    admin_token(&mut users, "ada", "leaked", None);
    assert!(!users.edit(&by("ada"), "leaked", REMOVE, None).unwrap().can_undo);
}

#[test]
fn a_removed_user_does_not_return_beside_one_of_the_same_name() {
    let (mut users, _dir) = team();
    let removed = users.edit(&by("ada"), "vera", REMOVE, None).unwrap();
    let added =
        users.edit(&by("ada"), "Vera", Edit::AddUser(Role::Viewer, &hash("v")), None).unwrap();
    assert!(matches!(users.undo(&by("ada"), removed.id), Err(UserEditError::Taken { .. })));
    users.undo(&by("ada"), added.id).unwrap();
    users.undo(&by("ada"), removed.id).unwrap();
}

#[test]
fn a_removal_keeps_every_column_of_a_user() {
    let (users, _dir) = team();
    let mut columns =
        users.connection.prepare("SELECT name FROM pragma_table_info('account')").unwrap();
    for column in columns.query_map([], |row| row.get::<_, String>(0)).unwrap() {
        let column = column.unwrap();
        let is_of_provider = ["issuer", "subject"].contains(&&*column);
        assert!(is_of_provider || KEPT_COLUMNS.split(", ").any(|kept| kept == column), "{column}");
    }
}

#[test]
fn the_log_is_bounded_and_forgets_removed_users() {
    let (mut users, _dir) = team();
    users.edit(&by("ada"), "vera", REMOVE, None).unwrap();
    let kept = |users: &Users| -> u32 {
        users.connection.query_row("SELECT count(*) FROM removed", [], |row| row.get(0)).unwrap()
    };
    assert_eq!(kept(&users), 1);
    let filled = users.atomically(|users| {
        (0..MAX_ACCOUNT_CHANGES).try_for_each(|_| {
            users.change_log().append(("ada", NOW_MS), "bob", String::new(), None).map(drop)
        })
    });
    filled.unwrap();
    assert_eq!(users.change_log().list(NOW_MS).unwrap().len() as u64, MAX_ACCOUNT_CHANGES);
    assert_eq!(kept(&users), 0);
}

#[test]
fn changing_the_own_password_ends_the_other_sessions() {
    let (mut users, _dir) = team();
    let proof = SignInProof::Password("vera".into(), hash("vera"));
    for session in [[1; 32], [2; 32]] {
        users.sessions().start(&proof, &session, NOW_MS, NOW_MS + 9).unwrap().unwrap();
    }
    users.set_own_password(&[1; 32], &hash("new"), NOW_MS).unwrap();
    assert!(users.sessions().find(&[1; 32], NOW_MS).unwrap().is_some());
    assert_eq!(
        users.set_own_password(&[2; 32], &hash("x"), NOW_MS),
        Err(UserEditError::EditorChanged)
    );
    assert_eq!(users.password("vera").unwrap(), Some(hash("new")));
    let own = users.edit(&by("ada"), "ada", Edit::SetPassword(&hash("x")), None);
    assert_eq!(own, Err(UserEditError::OwnAccount));
}

#[test]
fn a_repair_keeps_the_log_and_the_creators_of_tokens() {
    let (mut users, dir) = team();
    admin_token(&mut users, "ada", "script", None);
    drop(users);
    let path = dir.path().join(FILE_NAME);
    REPAIR.repair(&path, "test").unwrap();
    let users = Users::open(&path).unwrap();
    let changes = users.change_log().list(NOW_MS).unwrap();
    assert!(changes.len() == 4 && changes.iter().all(|change| !change.can_undo), "{changes:?}");
    assert_eq!(users.creator("script").unwrap().as_deref(), Some("ada"));
}

#[test]
fn a_repair_makes_a_viewer_of_a_token_whose_creator_is_lost() {
    let (mut users, dir) = team();
    let tokens = ["ada", "bob"]
        .map(|creator| admin_token(&mut users, creator, &format!("of {creator}"), None));
    let lose = "PRAGMA foreign_keys = OFF; DELETE FROM account WHERE name = 'bob'";
    users.connection.execute_batch(lose).unwrap();
    drop(users);
    let path = dir.path().join(FILE_NAME);
    let report = REPAIR.repair(&path, "test").unwrap().report.concat();
    assert!(report.contains("viewers now: of bob"), "{report}");
    let users = Users::open(&path).unwrap();
    assert_eq!(
        tokens.map(|token| role_of(&users, &token)),
        [Some(Role::Admin), Some(Role::Viewer)]
    );
}

#[test]
fn no_first_admin_is_added_without_a_file() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join(FILE_NAME);
    let added = Users::empty(&path).unwrap().add_first_admin("ada", &hash("a"), NOW_MS);
    assert!(matches!(added, Err(UserEditError::File(_))), "{added:?}");
    assert_eq!(LoginMarker::of(&path), None);
}

#[test]
fn the_revisions_of_all_accounts_equal_those_of_each() {
    let (mut users, _dir) = team();
    for (creator, name) in [("ada", "one"), ("one", "two"), ("bob", "three"), ("two", "four")] {
        admin_token(&mut users, creator, name, None);
    }
    let all = users.change_log().revisions().unwrap();
    for account in users.accounts(NOW_MS).unwrap() {
        assert_eq!(all[&account.name], users.change_log().revision(&account.name).unwrap());
    }
    assert_eq!([all["ada"], all["bob"], all["vera"]], [7, 6, 3]);
}
