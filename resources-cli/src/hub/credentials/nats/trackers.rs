//! Reads and edits `trackers.conf`, which defines one NATS account per tracker, each on one line.
//!
//! Permissions alone cannot confine a tracker. A publisher chooses the reply subject to which
//! JetStream sends the acknowledgement, and JetStream does not check permissions for that subject.
//! On NATS 2.10, a tracker could name the API subject that purges a stream, and so have JetStream
//! purge it. Each tracker therefore has its own account, which imports only the subject of its
//! samples. An acknowledgement then stays inside that account, whatever its subject is.

use std::collections::BTreeMap;

use resources_core::bus::inbox_prefix;

use crate::hub::credentials::{BrokerCredentials, BrokerEntry, PREFIX, StoredCredential};
use crate::hub::stored_credential::NatsCredential;

/// The comment that marks a line as managed by the hub, which keeps the authoritative credentials
/// in `hub.json`.
const MARK: &str = " # from hub.json";

/// The account that owns the streams, and exports the subjects on which trackers publish their
/// samples.
const HUB_ACCOUNT: &str = "RESOURCES";

/// The new credential of each listed user. `None` removes the user.
pub(super) type Changes<'a> = BTreeMap<String, Option<&'a NatsCredential>>;

/// The account name for `user`. Dots are replaced, because NATS uses the name in subjects, where a
/// dot is a separator.
pub(super) fn account(user: &str) -> String {
    user.replace('.', "~")
}

/// The account line for `user`, who can publish samples and receive their acknowledgements.
fn line(user: &str, NatsCredential { password_hash, subject }: &NatsCredential) -> String {
    let (account, inbox) = (account(user), inbox_prefix(user));
    let permissions = format!(r#"{{publish: ["{subject}"], subscribe: ["{inbox}.>"]}}"#);
    let credential =
        format!(r#"{{user: "{user}", password: "{password_hash}", permissions: {permissions}}}"#);
    let import = format!(r#"{{service: {{account: {HUB_ACCOUNT}, subject: "{subject}"}}}}"#);
    format!("\"{account}\": {{users: [{credential}], imports: [{import}]}}")
}

/// The users that have a line in `text`.
pub(super) fn users(text: &str) -> Vec<String> {
    text.lines().filter_map(parse_user).collect()
}

/// Parses the credentials in `text`. Lines that an operator wrote in another form are ignored.
pub(super) fn current(text: &str) -> BrokerCredentials {
    let found = |text: &str| {
        let (user, unmarked) = (parse_user(text)?, text.strip_suffix(MARK));
        let value = |key: &str| Some(text.split_once(key)?.1.split_once('"')?.0.to_owned());
        let credential = NatsCredential {
            password_hash: value("password: \"")?,
            subject: value("subject: \"")?,
        };
        // Without bcrypt's prefix, the value is a plain-text password.
        let is_hashed = credential.password_hash.starts_with("$2");
        let is_ours = is_hashed && line(&user, &credential) == unmarked.unwrap_or(text);
        let found = BrokerEntry {
            credential: Some(StoredCredential::Nats(credential)),
            is_marked: unmarked.is_some(),
        };
        Some((user.strip_prefix(PREFIX).filter(|_| is_ours)?.to_owned(), found))
    };
    text.lines().filter_map(found).collect()
}

/// Returns `text` with the lines of the users in `changes` replaced or removed.
pub(super) fn changed(text: &str, changes: &Changes<'_>) -> String {
    let stays = |line: &&str| parse_user(line).is_none_or(|user| !changes.contains_key(&user));
    let new =
        changes.iter().filter_map(|(user, credential)| Some(line(user, (*credential)?) + MARK));
    text.lines().filter(stays).map(str::to_owned).chain(new).map(|line| line + "\n").collect()
}

fn parse_user(line: &str) -> Option<String> {
    let (account, _) = line.trim_start().strip_prefix('"')?.split_once('"')?;
    Some(account.replace('~', "."))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn credential() -> NatsCredential {
        NatsCredential {
            password_hash: "$2b$04$a/b".to_owned(),
            subject: "resources.measure.db".to_owned(),
        }
    }

    #[test]
    fn only_the_line_of_one_user_is_removed() {
        let [short, long] = ["tracker-db", "tracker-db.eu"].map(|user| line(user, &credential()));
        let text = format!("{short}\n{long}\n# \"tracker-db\" is in the cellar");
        assert_eq!(users(&text), ["tracker-db", "tracker-db.eu"]);
        assert_eq!(
            changed(&text, &[("tracker-db".to_owned(), None)].into()),
            format!("{long}\n# \"tracker-db\" is in the cellar\n")
        );
    }

    #[test]
    fn credentials_are_read_from_lines_of_the_hub_alone() {
        let credential = credential();
        let by_hand =
            line("tracker-wide", &credential).replace("publish: [", "publish: [\"more\", ");
        let plain = line("tracker-plain", &credential).replace("$2b$04$", "");
        let text = [line("tracker-old.eu", &credential), by_hand, plain].join("\n");
        let current =
            current(&changed(&text, &[("tracker-new".to_owned(), Some(&credential))].into()));
        let marks: Vec<_> = current.iter().map(|(host, one)| (&**host, one.is_marked)).collect();
        assert_eq!(marks, [("new", true), ("old.eu", false)]);
        assert!(
            current
                .values()
                .all(|found| found.credential == Some(StoredCredential::Nats(credential.clone())))
        );
    }
}
