//! Stores the accounts of people who sign in through an OpenID Connect provider.
//!
//! The issuer and the subject identify such a person. The name is only for display, because people
//! can often choose it at the provider. It gets a suffix that no local account can have.

use resources_model::contract::Acknowledgement;
use resources_model::text::plain_line;
use rusqlite::{Connection, OptionalExtension as _};

use super::Users;
use crate::Role;
use crate::account::{SSO_SUFFIX, is_same_name};

/// The name that the change log shows as the author of changes to these accounts.
const EDITOR: &str = "the sign-in provider";

/// The identity of a person whom the provider has signed in.
#[derive(Debug, Clone)]
pub struct SsoIdentity {
    pub issuer: String,
    pub subject: String,
    /// The person's name at the provider.
    pub name: String,
}

/// The single sign-on accounts in a users file.
#[derive(Debug)]
pub struct SsoAccounts<'a> {
    pub(super) users: &'a mut Users,
}

impl SsoAccounts<'_> {
    /// Gives the person's account this role, and creates the account at the first sign-in. Returns
    /// its name.
    pub fn create_or_update(
        &mut self,
        person: &SsoIdentity,
        role: Role,
        now_ms: u64,
    ) -> rusqlite::Result<Box<str>> {
        self.users.atomically(|users| {
            let file = &users.connection;
            let (name, summary) = match name_of(file, person)? {
                Some(name) => {
                    // Usually the role is unchanged and nothing is written, so a full disk locks
                    // nobody out.
                    let update = "UPDATE account SET role = ?2 WHERE name = ?1 AND role != ?2";
                    if file.execute(update, (&name, role))? == 0 {
                        return Ok(name);
                    }
                    let summary = format!("Changed the role of {name} to {}", role.name());
                    (name, summary)
                }
                None => {
                    let name = free_name(file, &person.name)?;
                    file.execute(
                        "INSERT INTO account (name, kind, role, created_ms, issuer, subject)
                         VALUES (?1, 'sso', ?2, ?3, ?4, ?5)",
                        (&name, role, now_ms, &person.issuer, &person.subject),
                    )?;
                    let summary = format!("Added {name} as {}", role.name());
                    (name, summary)
                }
            };
            users.change_log().append((EDITOR, now_ms), &name, summary, None)?;
            Ok(name)
        })
    }

    /// Signs out a person for whom the provider has sent no usable list of groups, and demotes the
    /// account to viewer. The account is not removed, and keeps its links and tokens, because the
    /// cause may be a wrong setting rather than a loss of access.
    pub fn suspend(&mut self, person: &SsoIdentity, now_ms: u64) -> rusqlite::Result<()> {
        let Some(name) = name_of(&self.users.connection, person)? else { return Ok(()) };
        self.users.sessions().end_all(&name)?;
        match self.create_or_update(person, Role::Viewer, now_ms) {
            Err(error) if self.users.cannot_write(&error) => Ok(()),
            lowered => lowered.map(drop),
        }
    }

    /// Signs out a person who no longer has a role, and removes the account. The links and tokens
    /// that the person created are revoked too, as they would still give access.
    pub fn remove(&mut self, person: &SsoIdentity, now_ms: u64) -> rusqlite::Result<()> {
        let Some(name) = name_of(&self.users.connection, person)? else { return Ok(()) };
        // End the sessions first and separately, because that also works on a full disk.
        self.users.sessions().end_all(&name)?;
        let removed = self.users.atomically(|users| {
            let ended = users.dependents(&name)?.join(", ");
            let ended = if ended.is_empty() { ended } else { format!("; this ended {ended}") };
            users.connection.execute("DELETE FROM account WHERE name = ?1", [&name])?;
            let summary = format!("Removed {name}, whose groups have no role{ended}");
            users.change_log().append((EDITOR, now_ms), &name, summary, None).map(drop)
        });
        match removed {
            Err(error) if self.users.cannot_write(&error) => Ok(()),
            removed => removed,
        }
    }
}

fn name_of(connection: &Connection, person: &SsoIdentity) -> rusqlite::Result<Option<Box<str>>> {
    let select = "SELECT name FROM account WHERE issuer = ?1 AND subject = ?2 AND kind = 'sso'";
    connection.query_row(select, (&person.issuer, &person.subject), |row| row.get(0)).optional()
}

/// Returns an unused account name: `ada (SSO)`, or `ada 2 (SSO)` if that is taken.
fn free_name(connection: &Connection, wanted: &str) -> rusqlite::Result<Box<str>> {
    let mut names = connection.prepare("SELECT name FROM account")?;
    let taken: Vec<String> = names.query_map([], |row| row.get(0))?.collect::<Result<_, _>>()?;
    let wanted = plain_line(wanted);
    let mut end = format!(" {SSO_SUFFIX}");
    let mut number = 1;
    loop {
        let max_characters = Acknowledgement::MAX_BY_CHARACTERS - end.len();
        let start: String = wanted.trim().chars().take(max_characters).collect();
        let name = format!("{}{end}", start.trim_end());
        let name = name.trim_start();
        if !taken.iter().any(|other| is_same_name(other, name)) {
            return Ok(name.into());
        }
        number += 1;
        end = format!(" {number} {SSO_SUFFIX}");
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{HashedPassword, check_name};

    #[test]
    fn issuer_and_subject_identify_a_person_and_no_name_is_shared() {
        let dir = tempfile::tempdir().unwrap();
        let mut users = Users::open(&dir.path().join("users.sqlite")).unwrap();
        users.add_user("ada", Role::Admin, &HashedPassword::dummy(), 1).unwrap();
        let mut admit = |issuer: &str, subject: &str, name: &str| {
            let [issuer, subject, name] = [issuer, subject, name].map(str::to_owned);
            users
                .sso_accounts()
                .create_or_update(&SsoIdentity { issuer, subject, name }, Role::Viewer, 2)
                .unwrap()
                .into_string()
        };
        assert_eq!(admit("a", "1", "ada"), "ada (SSO)");
        assert_eq!(admit("a", "1", "renamed"), "ada (SSO)");
        assert_eq!(admit("a", "2", "Ada"), "Ada 2 (SSO)");
        assert_eq!(admit("b", "1", "ada"), "ada 3 (SSO)");
        assert_eq!(admit("a", "3", "\u{202e}a\nb "), "a b (SSO)");
        assert_eq!(admit("a", "4", &"ä".repeat(99)).chars().count(), 64);
        assert_eq!(users.role_by_proxy("ada").unwrap(), Role::Admin);
        assert!(check_name("bob (sso)").is_err());
    }
}
