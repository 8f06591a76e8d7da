//! The text of `trackers.conf`, which NATS includes among its accounts: one line for each tracker.
//!
//! Permissions alone do not confine a login. A publisher chooses the subject of its acknowledgement, and
//! JetStream publishes there without checking rights. So each tracker has an account of its own, which
//! imports one subject: whatever it chooses stays in that account.
//!
//! Each tracker has an account of its own. JetStream confirms on any subject that a publisher
//! names, without checking rights: on 2.10 a tracker could purge a stream that way. The account
//! imports one subject, and confirms stay inside it.

use std::collections::BTreeMap;

use resources_core::bus::inbox_prefix;

use crate::hub::logins::{Found, Held, PREFIX, Stored};
use crate::hub::stored_login::NatsLogin;

/// Ends the lines that the hub's record decides about.
const MARK: &str = " # from hub.json";

/// The account that has the streams, and exports the subjects of measures.
const HUB_ACCOUNT: &str = "RESOURCES";

/// The new login of each of some users, if any.
pub(super) type Changes<'a> = BTreeMap<String, Option<&'a NatsLogin>>;

/// The name of the account of `user`. NATS puts it into subjects, where a dot would split it.
pub(super) fn account(user: &str) -> String {
    user.replace('.', "~")
}

/// The line of `user`, who may publish measures and receive the acknowledgements.
fn line(user: &str, NatsLogin { password_hash, subject }: &NatsLogin) -> String {
    let (account, inbox) = (account(user), inbox_prefix(user));
    let permissions = format!(r#"{{publish: ["{subject}"], subscribe: ["{inbox}.>"]}}"#);
    let login =
        format!(r#"{{user: "{user}", password: "{password_hash}", permissions: {permissions}}}"#);
    let import = format!(r#"{{service: {{account: {HUB_ACCOUNT}, subject: "{subject}"}}}}"#);
    format!("\"{account}\": {{users: [{login}], imports: [{import}]}}")
}

/// The users that have a line in `text`.
pub(super) fn users(text: &str) -> Vec<String> {
    text.lines().filter_map(user_of).collect()
}

/// The logins in `text`. Lines that an operator wrote differently are left out.
pub(super) fn held(text: &str) -> Held {
    let found = |text: &str| {
        let (user, unmarked) = (user_of(text)?, text.strip_suffix(MARK));
        let value = |key: &str| Some(text.split_once(key)?.1.split_once('"')?.0.to_owned());
        let login =
            NatsLogin { password_hash: value("password: \"")?, subject: value("subject: \"")? };
        // Anything else is a password in plain text.
        let is_hashed = login.password_hash.starts_with("$2");
        let is_ours = is_hashed && line(&user, &login) == unmarked.unwrap_or(text);
        let found = Found { login: Some(Stored::Nats(login)), is_marked: unmarked.is_some() };
        Some((user.strip_prefix(PREFIX).filter(|_| is_ours)?.to_owned(), found))
    };
    text.lines().filter_map(found).collect()
}

/// `text` with other lines for the users in `changes`.
pub(super) fn changed(text: &str, changes: &Changes<'_>) -> String {
    let stays = |line: &&str| user_of(line).is_none_or(|user| !changes.contains_key(&user));
    let new = changes.iter().filter_map(|(user, login)| Some(line(user, (*login)?) + MARK));
    text.lines().filter(stays).map(str::to_owned).chain(new).map(|line| line + "\n").collect()
}

fn user_of(line: &str) -> Option<String> {
    let (account, _) = line.trim_start().strip_prefix('"')?.split_once('"')?;
    Some(account.replace('~', "."))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn login() -> NatsLogin {
        NatsLogin {
            password_hash: "$2b$04$a/b".to_owned(),
            subject: "resources.measure.db".to_owned(),
        }
    }

    #[test]
    fn only_the_line_of_one_user_is_removed() {
        let [short, long] = ["tracker-db", "tracker-db.eu"].map(|user| line(user, &login()));
        let text = format!("{short}\n{long}\n# \"tracker-db\" is in the cellar");
        assert_eq!(users(&text), ["tracker-db", "tracker-db.eu"]);
        assert_eq!(
            changed(&text, &[("tracker-db".to_owned(), None)].into()),
            format!("{long}\n# \"tracker-db\" is in the cellar\n")
        );
    }

    #[test]
    fn logins_are_read_from_lines_of_the_hub_alone() {
        let login = login();
        let by_hand = line("tracker-wide", &login).replace("publish: [", "publish: [\"more\", ");
        let plain = line("tracker-plain", &login).replace("$2b$04$", "");
        let text = [line("tracker-old.eu", &login), by_hand, plain].join("\n");
        let held = held(&changed(&text, &[("tracker-new".to_owned(), Some(&login))].into()));
        let marks: Vec<_> = held.iter().map(|(host, one)| (&**host, one.is_marked)).collect();
        assert_eq!(marks, [("new", true), ("old.eu", false)]);
        assert!(held.values().all(|found| found.login == Some(Stored::Nats(login.clone()))));
    }
}
