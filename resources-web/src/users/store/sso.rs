//! The accounts of people who sign in at an OpenID Connect provider.
//!
//! Issuer and subject identify such a person. The name is only shown: people can often choose it at
//! the provider, so it has a suffix that no local account can get.

use resources_core::contract::Acknowledgement;
use resources_core::text::plain_line;
use resources_store::{begin_write, lacks_room};
use rusqlite::{Connection, OptionalExtension as _};

use super::Users;
use crate::users::{Role, SSO_SUFFIX, is_same_name};

/// A person whom the provider has signed in.
#[derive(Debug, Clone)]
pub(crate) struct Identity {
    pub(crate) issuer: String,
    pub(crate) subject: String,
    /// What the provider calls the person.
    pub(crate) name: String,
}

impl Users {
    /// Gives the person's account this role, and creates it at the first sign-in. Returns its name.
    pub(crate) fn admit(
        &mut self,
        person: &Identity,
        role: Role,
        now_ms: u64,
    ) -> rusqlite::Result<Box<str>> {
        let transaction = begin_write(&mut self.connection)?;
        let name = match name_of(&transaction, person)? {
            Some(name) => {
                // Usually nothing is written, so a full disk keeps nobody out.
                let update = "UPDATE account SET role = ?2 WHERE name = ?1 AND role != ?2";
                transaction.execute(update, (&name, role))?;
                name
            }
            None => {
                let name = free_name(&transaction, &person.name)?;
                transaction.execute(
                    "INSERT INTO account (name, kind, role, created_ms, issuer, subject)
                     VALUES (?1, 'sso', ?2, ?3, ?4, ?5)",
                    (&name, role, now_ms, &person.issuer, &person.subject),
                )?;
                name
            }
        };
        transaction.commit()?;
        Ok(name)
    }

    /// Signs out a person who has no role any more, and removes the account.
    pub(crate) fn dismiss(&mut self, person: &Identity) -> rusqlite::Result<()> {
        let Some(name) = name_of(&self.connection, person)? else { return Ok(()) };
        self.end_sessions(&name)?;
        match self.connection.execute("DELETE FROM account WHERE name = ?1", [name]) {
            Err(error) if lacks_room(&error, &self.path) => Ok(()),
            deleted => deleted.map(drop),
        }
    }
}

fn name_of(connection: &Connection, person: &Identity) -> rusqlite::Result<Option<Box<str>>> {
    let select = "SELECT name FROM account WHERE issuer = ?1 AND subject = ?2 AND kind = 'sso'";
    connection.query_row(select, (&person.issuer, &person.subject), |row| row.get(0)).optional()
}

/// `ada (SSO)`, or `ada 2 (SSO)` if that is taken.
fn free_name(connection: &Connection, wanted: &str) -> rusqlite::Result<Box<str>> {
    let mut names = connection.prepare("SELECT name FROM account")?;
    let taken: Vec<String> = names.query_map([], |row| row.get(0))?.collect::<Result<_, _>>()?;
    let wanted = plain_line(wanted);
    let mut end = format!(" {SSO_SUFFIX}");
    let mut number = 1;
    loop {
        let room = Acknowledgement::MAX_BY_CHARACTERS - end.len();
        let start: String = wanted.trim().chars().take(room).collect();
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
    use crate::users::{HashedPassword, check_name};

    #[test]
    fn issuer_and_subject_identify_a_person_and_no_name_is_shared() {
        let folder = tempfile::tempdir().unwrap();
        let mut users = Users::open(&folder.path().join("users.sqlite")).unwrap();
        users.add_user("ada", Role::Admin, &HashedPassword::of_nobody(), 1).unwrap();
        let mut admit = |issuer: &str, subject: &str, name: &str| {
            let [issuer, subject, name] = [issuer, subject, name].map(str::to_owned);
            users.admit(&Identity { issuer, subject, name }, Role::Viewer, 2).unwrap().into_string()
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
