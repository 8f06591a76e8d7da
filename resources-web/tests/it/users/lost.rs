//! Tests a server without users: when it serves guests, and when it serves nobody.

use std::fs;

use super::*;
use crate::dashboard::settings;

const FOR_OTHERS: [&str; 2] = ["--allowed-host", "dashboard.example.com"];

async fn is_closed(dashboard: &Dashboard) -> bool {
    let is_closed = login(dashboard, &[]).await["state"] == "no_users";
    assert_eq!(status(dashboard, "/api/v1/hosts", &[]).await, if is_closed { 401 } else { 200 });
    is_closed
}

async fn starts_closed(team: &Team, args: &[&str]) -> bool {
    let dashboard = team.dashboard(args).await;
    let is_closed = is_closed(&dashboard).await;
    dashboard.stop().await;
    is_closed
}

#[tokio::test]
async fn a_mistyped_path_does_not_open_a_server_for_other_hosts() {
    let team = Team::empty();
    assert!(starts_closed(&team, &FOR_OTHERS).await);
    let dashboard = team.dashboard(&FOR_OTHERS).await;
    assert!(is_closed(&dashboard).await, "also at the second start");
    assert_eq!(close_code(&mut dashboard.connect().await).await, Some(SIGN_IN));
    team.users().add_user("ada", Role::Admin, &HASHED, now_ms()).unwrap();
    sign_in(&dashboard, "ada").await;
    dashboard.stop().await;
    let error = settings(&["--users", "~/users.sqlite"]).unwrap_err().to_string();
    assert!(error.contains("only a shell replaces `~`"), "{error}");
}

#[tokio::test]
async fn a_mistyped_path_does_not_open_the_server_after_an_upgrade() {
    let team = Team::new();
    // Earlier versions wrote no markers.
    let dir = tempfile::tempdir().unwrap();
    fs::copy(&team.path, dir.path().join("users.sqlite")).unwrap();
    let typo = dir.path().join("user.sqlite");
    let dashboard = Dashboard::start(&["--users", typo.to_str().unwrap()]).await;
    assert!(is_closed(&dashboard).await);
    assert_eq!(dashboard.get("/api/v1/first-admin").await.json()["state"], "users_lost");
    dashboard.stop().await;
}

#[tokio::test]
async fn a_mistyped_path_does_not_open_a_local_server() {
    let team = Team::new();
    for typo in ["user.sqlite", "missing/users.sqlite"] {
        let path = team.path.with_file_name(typo);
        for _start in 0..2 {
            let dashboard = Dashboard::start(&["--users", path.to_str().unwrap()]).await;
            assert!(is_closed(&dashboard).await, "{typo}");
            dashboard.stop().await;
        }
    }
    assert!(!starts_closed(&Team::empty(), &[]).await, "a first start stays open");
}

#[tokio::test]
async fn an_optional_login_opens_a_new_server_until_it_has_had_a_user() {
    let team = Team::empty();
    let optional = [&FOR_OTHERS[..], &["--login", "optional"]].concat();
    assert!(!starts_closed(&team, &optional).await);
    team.users().add_user("ada", Role::Admin, &HASHED, now_ms()).unwrap();
    fs::remove_file(&team.path).unwrap();
    assert!(starts_closed(&team, &optional).await);
}

#[tokio::test]
async fn a_lost_file_closes_the_dashboard_until_a_person_opens_it() {
    let team = Team::new();
    let dashboard = team.dashboard(&[]).await;
    // The other file's last user was removed on purpose, but that file was not this server's.
    let other = Team::empty();
    other.users().add_user("eve", Role::Admin, &HASHED, now_ms()).unwrap();
    other.users().remove("eve", true).unwrap();
    fs::rename(&other.path, &team.path).unwrap();
    assert!(is_closed(&dashboard).await);
    dashboard.stop().await;
    fs::write(&team.path, "").unwrap();
    assert!(starts_closed(&team, &[]).await);
    fs::remove_file(&team.path).unwrap();
    assert!(starts_closed(&team, &[]).await);
    assert!(starts_closed(&team, &["--login", "optional"]).await);
    team.users().add_user("ada", Role::Admin, &HASHED, now_ms()).unwrap();
    team.users().remove("ada", true).unwrap();
    assert!(!starts_closed(&team, &[]).await);
    assert!(!starts_closed(&team, &["--login", "optional"]).await);
    assert!(starts_closed(&team, &["--login", "required"]).await);
}
