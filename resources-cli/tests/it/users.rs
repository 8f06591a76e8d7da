//! Tests `resources user`, which edits the users file while a server may be reading it.

use std::process::Stdio;

use resources_accounts::Users;
use tokio::io::AsyncWriteExt as _;

use crate::support::{ended, errors, resources};

const PASSWORD: &str = "correct horse";

/// Runs `resources user` on a file of its own, with `input` as standard input.
async fn user(file: &str, arguments: &[&str], input: &str) -> (Option<i32>, String, String) {
    let arguments = [&["user", "--users", file], arguments].concat();
    let mut child = resources(&arguments).stdin(Stdio::piped()).spawn().expect("it starts");
    let mut stdin = child.stdin.take().expect("piped");
    // The program may exit without reading its input.
    stdin.write_all(input.as_bytes()).await.ok();
    drop(stdin);
    let output = ended(child).await;
    let text = String::from_utf8(output.stdout.clone()).expect("UTF-8");
    (output.status.code(), text, errors(&output))
}

#[tokio::test]
async fn users_links_and_tokens_are_added_listed_and_removed() {
    let dir = tempfile::tempdir().expect("a folder");
    let path = dir.path().join("users.sqlite");
    let file = path.to_str().expect("UTF-8");
    let done = async |arguments: &[&str], input: &str| {
        let (code, text, error) = user(file, arguments, input).await;
        assert_eq!(code, Some(0), "{arguments:?}: {error}");
        text
    };
    let added = done(&["add", "ada", "--role", "admin"], "correct horse\n").await;
    let expected = format!("ada can sign in as admin where {file} is used, from other hosts only");
    assert!(added.starts_with(&expected), "{added}");
    let from_file = dir.path().join("password");
    std::fs::write(&from_file, "another horse\n").expect("written");
    let from_file = from_file.to_str().expect("UTF-8");
    done(&["add", "bob", "--role", "viewer", "--password-file", from_file], "").await;
    done(&["role", "bob", "operator"], "").await;
    let web = ["--web", "https://dashboard.example.com/monitor"];
    let link = done(&[&["link", "lobby", "--until", "30d"], &web[..]].concat(), "").await;
    let secret = link.strip_prefix("https://dashboard.example.com/monitor/#/link/");
    assert_eq!(secret.expect("an address").trim().len(), 64, "{link}");
    let wall = done(&["link", "hall", "--until", "30d", "--wall"], "").await;
    assert!(wall.contains("/#/link/") && wall.ends_with("/wall\n"), "{wall}");
    done(&["remove", "hall"], "").await;
    let token = done(&["token", "prometheus"], "").await;
    assert_eq!(token.trim().len(), 64);
    let list = done(&["list"], "").await;
    for (name, line) in
        [("ada", "user   admin"), ("bob", "user   operator"), ("lobby", "link   viewer")]
    {
        assert!(list.contains(&format!("{name:10}  {line}")), "{list}");
    }
    assert!(!list.contains(token.trim()) && !list.contains("argon2"), "{list}");
    assert_eq!(done(&["list", "--json"], "").await.lines().count(), 4);
    done(&["password", "bob"], "third horse!\n").await;
    assert!(done(&["sign-out", "bob"], "").await.contains("0 browsers"));
    for name in ["bob", "lobby", "prometheus"] {
        done(&["remove", name], "").await;
    }
    assert!(Users::open(&path).expect("it opens").has_user().expect("it is read"));
    done(&["remove", "ada", "--last"], "").await;
    assert!(done(&["list"], "").await.contains("there is no user"));
}

#[tokio::test]
async fn what_cannot_be_done_is_one_line_without_the_password() {
    let dir = tempfile::tempdir().expect("a folder");
    let path = dir.path().join("users.sqlite");
    let file = path.to_str().expect("UTF-8");
    let refused = async |arguments: &[&str], input: &str, code: i32, words: &str| {
        let (found, text, error) = user(file, arguments, input).await;
        assert_eq!((found, &*text), (Some(code), ""), "{arguments:?}: {error}");
        assert!(error.contains(words) && error.lines().count() == 1, "{arguments:?}: {error}");
        assert!(!error.contains("horse"), "{error}");
    };
    refused(&["list"], "", 1, "resources user add").await;
    assert!(!path.exists());
    let ada = ["add", "ada", "--role", "admin"];
    refused(&["add", "ada"], PASSWORD, 2, "--role").await;
    refused(&["add", "ada", "--role", "king"], PASSWORD, 2, "viewer").await;
    refused(&["add", " ada", "--role", "admin"], PASSWORD, 2, "1–64 characters").await;
    refused(&ada, "horse\n", 2, "at least 8").await;
    refused(&ada, "", 2, "has no password").await;
    assert_eq!(user(file, &ada, PASSWORD).await.0, Some(0));
    refused(&ada, PASSWORD, 1, "is taken").await;
    refused(&["remove", "ada"], "", 1, "--last").await;
    assert_eq!(user(file, &["role", "ada", "viewer"], "").await.0, Some(0), "the last admin");
    refused(&["remove", "bob"], "", 1, "there is no \"bob\"").await;
    refused(&["link", "lobby"], "", 2, "--until").await;
    refused(&["link", "lobby", "--until", "2020-01-31"], "", 2, "is over").await;
    refused(&["link", "lobby", "--until", "soon"], "", 2, "write 2027-01-31").await;
}

#[tokio::test]
async fn commands_on_a_token_or_a_link_say_that_it_is_one() {
    let dir = tempfile::tempdir().expect("a folder");
    let path = dir.path().join("users.sqlite");
    let file = path.to_str().expect("UTF-8");
    user(file, &["add", "ada", "--role", "Admin"], PASSWORD).await;
    user(file, &["token", "script"], "").await;
    user(file, &["link", "lobby", "--until", "1d"], "").await;
    for (arguments, code, words) in [
        (&["role", "script", "operator"][..], 1, "script is a token"),
        (&["password", "script"], 1, "script is a token"),
        (&["sign-out", "script"], 1, "still works; revoke it with `resources user remove script`"),
        (&["token", "Script"], 1, "taken by the token script"),
        (&["add", "ADA", "--role", "viewer"], 1, "taken by the user ada"),
        (&["role", "lobby", "admin"], 1, "lobby is a link"),
        (&["sign-out", "lobby"], 0, "a link, which still works"),
        (&["remove", "script"], 0, "The token script was removed"),
    ] {
        let (found, text, error) = user(file, arguments, PASSWORD).await;
        assert!(found == Some(code) && (text + &error).contains(words), "{arguments:?}: {error}");
    }
}

#[tokio::test]
async fn a_lost_2fa_device_can_be_reset() {
    let dir = tempfile::tempdir().expect("a folder");
    let path = dir.path().join("users.sqlite");
    let file = path.to_str().expect("UTF-8");
    user(file, &["add", "ada", "--role", "admin"], PASSWORD).await;
    let turn_on = "UPDATE account SET totp_key = randomblob(20)";
    rusqlite::Connection::open(&path).expect("it opens").execute(turn_on, []).expect("a key");
    let (code, text, _) = user(file, &["reset-second-factor", "ada"], "").await;
    assert!(code == Some(0) && text.contains("with the password alone"), "{text}");
    let (code, _, error) = user(file, &["reset-second-factor", "ada"], "").await;
    assert!(
        code == Some(1) && error.contains("ada does not use two-factor authentication"),
        "{error}"
    );
}

#[tokio::test]
async fn another_container_of_compose_names_the_right_command_and_writes_nothing() {
    let home = tempfile::tempdir().expect("a directory");
    let mut command = resources(&["user", "add", "anna", "--role", "admin"]);
    command.env("RESOURCES_HUB_IN_COMPOSE", "true").env("HOME", home.path());
    let output = ended(command.spawn().expect("it starts")).await;
    let right = "docker compose exec resources-web resources user add anna --role admin";
    assert!(output.status.code() == Some(2) && errors(&output).contains(right), "{output:?}");
    assert_eq!(home.path().read_dir().expect("it is readable").count(), 0);
}
