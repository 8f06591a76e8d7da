//! The text of `trackers.conf`, which NATS includes among its accounts: one line for each tracker.
//!
//! Permissions alone do not confine a login. A publisher chooses the subject of its acknowledgement, and
//! JetStream publishes there without checking rights. So each tracker has an account of its own, which
//! imports one subject: whatever it chooses stays in that account.

use resources_core::bus::inbox_prefix;

/// The account that has the streams, and exports the subjects of measures.
const HUB_ACCOUNT: &str = "RESOURCES";

/// The name of the account of `user`. NATS puts it into subjects, where a dot would split it.
pub(super) fn account(user: &str) -> String {
    user.replace('.', "~")
}

/// The line of `user`, who may publish `subject` and receive the acknowledgements.
pub(super) fn line(user: &str, password_hash: &str, subject: &str) -> String {
    let (account, inbox) = (account(user), inbox_prefix(user));
    let permissions = format!(r#"{{publish: ["{subject}"], subscribe: ["{inbox}.>"]}}"#);
    let login =
        format!(r#"{{user: "{user}", password: "{password_hash}", permissions: {permissions}}}"#);
    let import = format!(r#"{{service: {{account: {HUB_ACCOUNT}, subject: "{subject}"}}}}"#);
    format!("\"{account}\": {{users: [{login}], imports: [{import}]}}\n")
}

/// The users that have a line in `text`.
pub(super) fn users(text: &str) -> Vec<String> {
    text.lines().filter_map(user_of).collect()
}

/// `text` without the line of `user`.
pub(super) fn without(text: &str, user: &str) -> String {
    let others = text.lines().filter(|line| user_of(line).as_deref() != Some(user));
    others.flat_map(|line| [line, "\n"]).collect()
}

fn user_of(line: &str) -> Option<String> {
    let (account, _) = line.trim_start().strip_prefix('"')?.split_once('"')?;
    Some(account.replace('~', "."))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_line_of_one_user_is_removed() {
        let [short, long] = ["tracker-db", "tracker-db.eu"].map(|user| line(user, "hash", "a"));
        let text = format!("{short}{long}# \"tracker-db\" is in the cellar");
        assert_eq!(users(&text), ["tracker-db", "tracker-db.eu"]);
        assert_eq!(
            without(&text, "tracker-db"),
            format!("{long}# \"tracker-db\" is in the cellar\n")
        );
    }
}
