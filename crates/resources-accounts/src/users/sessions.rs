//! The sessions of signed-in browsers. While the disk is full, sessions begin and end in memory,
//! and are stored later.
//!
//! The web server chooses how long a session lasts, and passes its end to `Sessions::start`.

use std::collections::VecDeque;

use resources_store::begin_write;
use rusqlite::OptionalExtension as _;

use super::{Principal, Users, principal};
use crate::defaults::MAX_BROWSERS;
use crate::{Digest, HashedPassword};

/// The maximum length of each of the two lists in `PendingSessions`. When `begun` is full, its
/// oldest session is dropped. When `ended` is full, signing out fails.
const MAX_PENDING: usize = 1_000;

/// The verified credential with which a browser starts a session.
#[derive(Debug, Clone)]
pub enum SignInProof {
    /// The name of a user, and the hash that their password matched.
    Password(Box<str>, HashedPassword),
    /// The digest of an access link's secret.
    Link(Digest),
    /// The account of a person whom the single sign-on provider has just signed in.
    Sso(Box<str>),
}

/// The sessions in a users file, and those that wait in memory.
#[derive(Debug)]
pub struct Sessions<'a> {
    pub(super) users: &'a mut Users,
}

/// The sessions that began or ended while the disk was full.
#[derive(Debug, Default)]
pub(super) struct PendingSessions {
    /// Newest first.
    begun: VecDeque<PendingSession>,
    ended: Vec<Digest>,
}

/// A session that is not stored yet. Its proof is checked again whenever the session is used, so
/// that a new password or the removal of the account ends it, like a stored session.
#[derive(Debug, Clone)]
struct PendingSession {
    id: Digest,
    proof: SignInProof,
    begun_ms: u64,
    ends_ms: u64,
}

impl PendingSessions {
    pub(super) fn count(&self) -> usize {
        self.begun.len() + self.ended.len()
    }

    /// Ends the pending sessions of the account `name`, except `kept`.
    pub(super) fn discard_begun(&mut self, name: &str, kept: Option<&Digest>) {
        self.begun.retain(|begun| match &begun.proof {
            SignInProof::Password(user, _) | SignInProof::Sso(user) => {
                **user != *name || kept == Some(&begun.id)
            }
            SignInProof::Link(_) => true,
        });
    }
}

impl Sessions<'_> {
    /// Starts a session that lasts until `ends_ms`, or until its access link expires. Returns
    /// `None` if the proof is no longer valid, such as after a removal or a new password.
    pub fn start(
        &mut self,
        proof: &SignInProof,
        session: &Digest,
        now_ms: u64,
        ends_ms: u64,
    ) -> rusqlite::Result<Option<Principal>> {
        match self.write(proof, session, now_ms, ends_ms) {
            Err(error) if self.users.cannot_write(&error) => {
                let begun = PendingSession {
                    id: *session,
                    proof: proof.clone(),
                    begun_ms: now_ms,
                    ends_ms,
                };
                // Check the proof before adding the session. The list of pending sessions is
                // limited, so sign-ins with an invalid access link could otherwise push other
                // people's sessions out of it.
                if self.principal_of(&begun, now_ms)?.is_some() {
                    self.users.pending_sessions.begun.push_front(begun);
                    self.users.pending_sessions.begun.truncate(MAX_PENDING);
                }
            }
            written => written?,
        }
        self.find(session, now_ms)
    }

    /// Returns who is signed in with this session; `None` if it is unknown, ended or expired.
    pub fn find(&self, id: &Digest, now_ms: u64) -> rusqlite::Result<Option<Principal>> {
        match self.users.pending_sessions.begun.iter().find(|begun| begun.id == *id) {
            Some(begun) => self.principal_of(begun, now_ms),
            None if self.users.pending_sessions.ended.contains(id) => Ok(None),
            None => self.read(id, now_ms),
        }
    }

    /// Ends a session.
    pub fn end(&mut self, id: &Digest) -> rusqlite::Result<()> {
        self.users.pending_sessions.begun.retain(|begun| begun.id != *id);
        match self.delete(id) {
            Err(error)
                if self.users.cannot_write(&error)
                    && self.users.pending_sessions.ended.len() < MAX_PENDING =>
            {
                self.users.pending_sessions.ended.push(*id);
                Ok(())
            }
            deleted => deleted,
        }
    }

    /// Ends every session of a user.
    pub fn end_all(&mut self, name: &str) -> rusqlite::Result<()> {
        self.users.pending_sessions.discard_begun(name, None);
        match self.delete_all(name) {
            Err(error) if self.users.cannot_write(&error) => {
                let ids: Vec<Digest> = self
                    .users
                    .connection
                    .prepare("SELECT id FROM session WHERE account = ?1")?
                    .query_map([name], |row| row.get(0))?
                    .collect::<Result<_, _>>()?;
                ids.iter().try_for_each(|id| self.end(id))
            }
            ended => ended.map(drop),
        }
    }

    /// Stores the pending sessions, as far as the disk has space for them.
    pub(super) fn flush(&mut self) -> rusqlite::Result<()> {
        while let Some(id) = self.users.pending_sessions.ended.last() {
            self.delete(id)?;
            self.users.pending_sessions.ended.pop();
        }
        while let Some(PendingSession { id, proof, begun_ms, ends_ms }) =
            self.users.pending_sessions.begun.back().cloned()
        {
            self.write(&proof, &id, begun_ms, ends_ms)?;
            self.users.pending_sessions.begun.pop_back();
        }
        Ok(())
    }

    /// Checks the proof of a pending session again, and returns who it authenticates.
    fn principal_of(
        &self,
        begun: &PendingSession,
        now_ms: u64,
    ) -> rusqlite::Result<Option<Principal>> {
        let found = match &begun.proof {
            SignInProof::Password(name, password) => self.users.connection.query_row(
                "SELECT name, role, ?1, false FROM account
                 WHERE name = ?2 AND kind = 'user' AND password = ?3 AND ?1 > ?4",
                (begun.ends_ms, name, password.as_str(), now_ms),
                principal,
            ),
            SignInProof::Link(secret) => self.users.connection.query_row(
                "SELECT name, role, ends_ms, true FROM account
                 WHERE secret = ?1 AND kind = 'link' AND ends_ms > ?2",
                (secret, now_ms),
                principal,
            ),
            SignInProof::Sso(name) => self.users.connection.query_row(
                "SELECT name, role, ?1, false FROM account
                 WHERE name = ?2 AND kind = 'sso' AND ?1 > ?3",
                (begun.ends_ms, name, now_ms),
                principal,
            ),
        };
        found.optional()
    }

    /// Stores a session, unless `proof` is no longer valid.
    fn write(
        &mut self,
        proof: &SignInProof,
        session: &Digest,
        now_ms: u64,
        ends_ms: u64,
    ) -> rusqlite::Result<()> {
        let transaction = begin_write(&mut self.users.connection)?;
        // Delete expired sessions here, as nothing else would.
        transaction.execute("DELETE FROM session WHERE ends_ms <= ?1", [now_ms])?;
        let begun = match proof {
            SignInProof::Password(name, password) => transaction.execute(
                "INSERT INTO session (id, account, begun_ms, ends_ms)
                 SELECT ?1, name, ?2, ?3 FROM account
                 WHERE name = ?4 AND kind = 'user' AND password = ?5",
                (session, now_ms, ends_ms, name, password.as_str()),
            )?,
            SignInProof::Link(secret) => transaction.execute(
                "INSERT INTO session (id, account, begun_ms, ends_ms)
                 SELECT ?1, name, ?2, ends_ms FROM account
                 WHERE secret = ?3 AND kind = 'link' AND ends_ms > ?2",
                (session, now_ms, secret),
            )?,
            SignInProof::Sso(name) => transaction.execute(
                "INSERT INTO session (id, account, begun_ms, ends_ms)
                 SELECT ?1, name, ?2, ?3 FROM account WHERE name = ?4 AND kind = 'sso'",
                (session, now_ms, ends_ms, name),
            )?,
        };
        if begun == 0 {
            return Ok(());
        }
        transaction.execute(
            "DELETE FROM session WHERE id IN (
                 SELECT id FROM session
                 WHERE account = (SELECT account FROM session WHERE id = ?1)
                 ORDER BY begun_ms DESC LIMIT -1 OFFSET ?2)",
            (session, MAX_BROWSERS),
        )?;
        transaction.commit()
    }

    fn read(&self, id: &Digest, now_ms: u64) -> rusqlite::Result<Option<Principal>> {
        let session = "SELECT name, role, session.ends_ms, kind = 'link'
                       FROM session JOIN account ON name = account
                       WHERE id = ?1 AND session.ends_ms > ?2";
        self.users.connection.prepare_cached(session)?.query_row((id, now_ms), principal).optional()
    }

    fn delete(&self, id: &Digest) -> rusqlite::Result<()> {
        self.users.connection.execute("DELETE FROM session WHERE id = ?1", [id]).map(drop)
    }

    /// Deletes the stored sessions of an account. Returns how many there were; `None` for an
    /// unknown name.
    pub(crate) fn delete_all(&mut self, name: &str) -> rusqlite::Result<Option<usize>> {
        self.users.atomically(|users| {
            let exists = "SELECT EXISTS (SELECT 1 FROM account WHERE name = ?1)";
            let exists: bool = users.connection.query_row(exists, [name], |row| row.get(0))?;
            if !exists {
                return Ok(None);
            }
            let count =
                users.connection.execute("DELETE FROM session WHERE account = ?1", [name])?;
            Ok(Some(count))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Role, digest};

    #[test]
    fn sessions_on_a_full_disk_work_from_memory_and_are_stored_later() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("users.sqlite");
        let mut users = Users::open(&path).unwrap();
        let password = HashedPassword::new("correct horse").unwrap();
        users.add_user("ada", Role::Admin, &password, 1).unwrap();
        users
            .connection
            .execute_batch("PRAGMA max_page_count = 1; PRAGMA synchronous = OFF")
            .unwrap();
        let (proof, id) =
            (SignInProof::Password("ada".into(), password), |n: u32| digest(&*n.to_string()));
        for number in 0..200 {
            assert!(users.sessions().start(&proof, &id(number), 2, 9).unwrap().is_some());
        }
        let pending = users.pending_write_count();
        assert!(pending > 0 && users.flush_pending_writes().is_err());
        assert_eq!(
            users.sessions().start(&SignInProof::Link(id(0)), &id(200), 2, 9).unwrap(),
            None
        );
        assert_eq!(users.pending_write_count(), pending);
        assert_eq!(users.sessions().find(&id(199), 9).unwrap(), None, "it has ended");
        users.sessions().end(&id(198)).unwrap();

        users.connection.execute_batch("PRAGMA max_page_count = 1000").unwrap();
        users.flush_pending_writes().unwrap();
        let mut users = Users::open(&path).unwrap();
        assert_eq!(users.sessions().find(&id(199), 3).unwrap().unwrap().role, Role::Admin);
        assert_eq!(users.sessions().find(&id(198), 3).unwrap(), None);
    }
}
