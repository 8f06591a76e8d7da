//! Stores the second factors of users (2FA), and records which codes are used.

use std::collections::HashMap;

use resources_store::begin_write;
use rusqlite::{Connection, OptionalExtension as _, Row};

use super::Users;
use crate::{Digest, SecondFactor, SecondFactorCode, TotpKey};

/// The second factors in a users file.
#[derive(Debug)]
pub struct SecondFactors<'a> {
    pub(super) users: &'a mut Users,
}

/// The second factors whose codes were used while the disk was full, by user name.
#[derive(Debug, Default)]
pub(super) struct PendingFactors(HashMap<Box<str>, SecondFactor>);

impl PendingFactors {
    pub(super) fn count(&self) -> usize {
        self.0.len()
    }

    /// Returns the factor that is `stored` in the file, or its newer state in memory if a code was
    /// used while the disk was full.
    fn newest(&self, name: &str, stored: SecondFactor) -> SecondFactor {
        self.0.get(name).filter(|newer| newer.key == stored.key).cloned().unwrap_or(stored)
    }
}

impl SecondFactors<'_> {
    /// Resets the 2FA of a user who lost the second factor, and signs the user out everywhere.
    /// Returns whether the user had one.
    pub fn reset(&mut self, name: &str) -> rusqlite::Result<bool> {
        self.users.atomically(|users| {
            let had_one = delete(&users.connection, name)?;
            if had_one {
                users.connection.execute("DELETE FROM session WHERE account = ?1", [name])?;
            }
            Ok(had_one)
        })
    }

    /// Removes the second factor at its user's request. The user stays signed in.
    pub fn remove(&mut self, name: &str, now_ms: u64) -> rusqlite::Result<()> {
        self.users.atomically(|users| {
            if delete(&users.connection, name)? {
                let summary = format!("Turned off two-factor authentication for {name}");
                users.change_log().append((name, now_ms), name, summary, None)?;
            }
            Ok(())
        })
    }

    /// Adds a second factor. All sessions except `session` are ended, because they began without
    /// it. Returns `false` if the user already has one.
    pub fn add(
        &mut self,
        name: &str,
        factor: &SecondFactor,
        session: &Digest,
        now_ms: u64,
    ) -> rusqlite::Result<bool> {
        let is_added = self.users.atomically(|users| -> rusqlite::Result<bool> {
            let file = &users.connection;
            let add = "UPDATE account SET totp_key = ?2
                       WHERE name = ?1 AND kind = 'user' AND totp_key IS NULL";
            if file.execute(add, (name, factor.key.0))? == 0 {
                return Ok(false);
            }
            write_spent(file, name, factor)?;
            file.execute("DELETE FROM session WHERE account = ?1 AND id != ?2", (name, session))?;
            let summary = format!("Turned on two-factor authentication for {name}");
            users.change_log().append((name, now_ms), name, summary, None)?;
            Ok(true)
        })?;
        if is_added {
            self.users.pending_sessions.discard_begun(name, Some(session));
        }
        Ok(is_added)
    }

    /// The second factor of a user, if there is one.
    pub fn get(&self, name: &str) -> rusqlite::Result<Option<SecondFactor>> {
        Ok(read(&self.users.connection, name)?
            .map(|stored| self.users.pending_factors.newest(name, stored)))
    }

    /// Returns whether `code` is correct for the user and unused, and if so marks it as used, even
    /// while the disk is full.
    pub fn spend_code(
        &mut self,
        name: &str,
        code: &SecondFactorCode,
        now_ms: u64,
    ) -> rusqlite::Result<bool> {
        let transaction = begin_write(&mut self.users.connection)?;
        let Some(stored) = read(&transaction, name)? else { return Ok(false) };
        let mut factor = self.users.pending_factors.newest(name, stored);
        if !factor.spend(code, now_ms) {
            return Ok(false);
        }
        match write_spent(&transaction, name, &factor).and_then(|()| transaction.commit()) {
            Ok(()) => self.users.pending_factors.0.remove(name),
            Err(error) if self.users.cannot_write(&error) => {
                self.users.pending_factors.0.insert(name.into(), factor)
            }
            Err(error) => return Err(error),
        };
        Ok(true)
    }

    /// Writes the codes that were used while the disk was full.
    pub(super) fn flush(&mut self) -> rusqlite::Result<()> {
        for (name, factor) in &self.users.pending_factors.0 {
            write_spent(&self.users.connection, name, factor)?;
        }
        self.users.pending_factors.0.clear();
        Ok(())
    }
}

fn delete(connection: &Connection, name: &str) -> rusqlite::Result<bool> {
    let update = "UPDATE account SET totp_key = NULL, totp_step = NULL, recovery_codes = NULL
                  WHERE name = ?1 AND totp_key IS NOT NULL";
    Ok(connection.execute(update, [name])? > 0)
}

fn read(connection: &Connection, name: &str) -> rusqlite::Result<Option<SecondFactor>> {
    let factor = |row: &Row<'_>| {
        let codes: Vec<u8> = row.get(2)?;
        Ok(SecondFactor {
            key: TotpKey(row.get(0)?),
            used_step: row.get(1)?,
            recovery_codes: codes.as_chunks().0.to_vec(),
        })
    };
    let select = "SELECT totp_key, totp_step, recovery_codes FROM account
                  WHERE name = ?1 AND totp_key IS NOT NULL";
    connection.query_row(select, [name], factor).optional()
}

/// Stores which codes are used, unless the user has another key by now.
fn write_spent(connection: &Connection, name: &str, factor: &SecondFactor) -> rusqlite::Result<()> {
    let update = "UPDATE account SET totp_step = ?3, recovery_codes = ?4
                  WHERE name = ?1 AND totp_key = ?2";
    let values = (name, factor.key.0, factor.used_step, factor.recovery_codes.as_flattened());
    connection.execute(update, values).map(drop)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{HashedPassword, Role};

    #[test]
    fn a_code_that_was_used_on_a_full_disk_stays_used() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("users.sqlite");
        let mut users = Users::open(&path).unwrap();
        users.add_user("ada", Role::Admin, &HashedPassword::dummy(), 1).unwrap();
        let (factor, codes) = SecondFactor::new(TotpKey::random().unwrap()).unwrap();
        assert!(users.second_factors().add("ada", &factor, &[0; 32], 1).unwrap());
        // With this trigger, each change to an account needs more pages, which the file cannot get.
        let fill = "CREATE TABLE filler (bytes BLOB);
                    CREATE TRIGGER fill AFTER UPDATE ON account
                    BEGIN INSERT INTO filler VALUES (zeroblob(100000)); END;
                    PRAGMA max_page_count = 1";
        users.connection.execute_batch(fill).unwrap();
        let code = SecondFactorCode::parse(&codes[0]).unwrap();
        assert!(users.second_factors().spend_code("ada", &code, 2).unwrap());
        assert_eq!(users.pending_write_count(), 1);
        assert!(!users.second_factors().spend_code("ada", &code, 2).unwrap());

        users.connection.execute_batch("PRAGMA max_page_count = 1000").unwrap();
        users.flush_pending_writes().unwrap();
        assert_eq!(users.pending_write_count(), 0);
        assert!(!Users::open(&path).unwrap().second_factors().spend_code("ada", &code, 2).unwrap());
    }
}
