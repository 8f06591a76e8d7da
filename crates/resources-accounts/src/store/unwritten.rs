//! Sessions that began or ended while the disk was full. They count from memory until it has room.

use std::collections::{HashMap, VecDeque};

use rusqlite::OptionalExtension as _;

use super::{Holder, Proof, Users, holder};
use crate::{Digest, SecondFactor};

/// Most sessions of each list. The oldest one that began is dropped; a further end fails.
const MAX_UNWRITTEN: usize = 1_000;

#[derive(Debug, Default)]
pub(super) struct Unwritten {
    begun: VecDeque<Begun>,
    ended: Vec<Digest>,
    /// The second factors whose codes were used meanwhile: at most one for each user.
    pub(super) factors: HashMap<Box<str>, SecondFactor>,
}

impl Unwritten {
    /// The second factor of a user, with the codes that are used only in memory.
    pub(super) fn newest_factor(&self, name: &str, stored: SecondFactor) -> SecondFactor {
        self.factors.get(name).filter(|newer| newer.key == stored.key).cloned().unwrap_or(stored)
    }

    /// Ends the sessions of a person that began in memory, other than `kept`.
    pub(super) fn forget_begun(&mut self, name: &str, kept: Option<&Digest>) {
        self.begun.retain(|begun| match &begun.proof {
            Proof::Password(user, _) | Proof::Sso(user) => {
                **user != *name || kept == Some(&begun.id)
            }
            Proof::Link(_) => true,
        });
    }
}

/// It keeps its proof, so that it ends with a changed password or a removed account, as others do.
#[derive(Debug, Clone)]
struct Begun {
    id: Digest,
    proof: Proof,
    begun_ms: u64,
    ends_ms: u64,
}

impl Users {
    /// Signs a browser in until `ends_ms`, or until the end of its link. Returns `None` when the
    /// account was removed or its password changed meanwhile.
    pub fn sign_in(
        &mut self,
        proof: &Proof,
        session: &Digest,
        now_ms: u64,
        ends_ms: u64,
    ) -> rusqlite::Result<Option<Holder>> {
        match self.write_session(proof, session, now_ms, ends_ms) {
            Err(error) if self.cannot_write(&error) => {
                let begun = Begun { id: *session, proof: proof.clone(), begun_ms: now_ms, ends_ms };
                // A wrong link must not push out the session of somebody else.
                if self.holder_of(&begun, now_ms)?.is_some() {
                    self.unwritten.begun.push_front(begun);
                    self.unwritten.begun.truncate(MAX_UNWRITTEN);
                }
            }
            written => written?,
        }
        self.session(session, now_ms)
    }

    /// Who is signed in with this session; `None` after its end.
    pub fn session(&self, id: &Digest, now_ms: u64) -> rusqlite::Result<Option<Holder>> {
        match self.unwritten.begun.iter().find(|begun| begun.id == *id) {
            Some(begun) => self.holder_of(begun, now_ms),
            None if self.unwritten.ended.contains(id) => Ok(None),
            None => self.read_session(id, now_ms),
        }
    }

    fn holder_of(&self, begun: &Begun, now_ms: u64) -> rusqlite::Result<Option<Holder>> {
        let found = match &begun.proof {
            Proof::Password(name, password) => self.connection.query_row(
                "SELECT name, role, ?1, false FROM account
                 WHERE name = ?2 AND kind = 'user' AND password = ?3 AND ?1 > ?4",
                (begun.ends_ms, name, password.as_str(), now_ms),
                holder,
            ),
            Proof::Link(secret) => self.connection.query_row(
                "SELECT name, role, ends_ms, true FROM account
                 WHERE secret = ?1 AND kind = 'link' AND ends_ms > ?2",
                (secret, now_ms),
                holder,
            ),
            Proof::Sso(name) => self.connection.query_row(
                "SELECT name, role, ?1, false FROM account
                 WHERE name = ?2 AND kind = 'sso' AND ?1 > ?3",
                (begun.ends_ms, name, now_ms),
                holder,
            ),
        };
        found.optional()
    }

    /// Ends a session.
    pub fn end_session(&mut self, id: &Digest) -> rusqlite::Result<()> {
        self.unwritten.begun.retain(|begun| begun.id != *id);
        match self.delete_session(id) {
            Err(error)
                if self.cannot_write(&error) && self.unwritten.ended.len() < MAX_UNWRITTEN =>
            {
                self.unwritten.ended.push(*id);
                Ok(())
            }
            deleted => deleted,
        }
    }

    /// Ends every session of a user.
    pub fn end_sessions(&mut self, name: &str) -> rusqlite::Result<()> {
        self.unwritten.forget_begun(name, None);
        match self.sign_out(name) {
            Err(error) if self.cannot_write(&error) => {
                let ids: Vec<Digest> = self
                    .connection
                    .prepare("SELECT id FROM session WHERE account = ?1")?
                    .query_map([name], |row| row.get(0))?
                    .collect::<Result<_, _>>()?;
                ids.iter().try_for_each(|id| self.end_session(id))
            }
            ended => ended.map(drop),
        }
    }

    /// How many sessions began or ended, and how many users used codes, only in memory.
    pub fn unwritten_count(&self) -> usize {
        self.unwritten.begun.len() + self.unwritten.ended.len() + self.unwritten.factors.len()
    }

    /// Writes the sessions that are only in memory, as far as there is room.
    pub fn store_sessions(&mut self) -> rusqlite::Result<()> {
        while let Some(id) = self.unwritten.ended.last() {
            self.delete_session(id)?;
            self.unwritten.ended.pop();
        }
        while let Some(Begun { id, proof, begun_ms, ends_ms }) =
            self.unwritten.begun.back().cloned()
        {
            self.write_session(&proof, &id, begun_ms, ends_ms)?;
            self.unwritten.begun.pop_back();
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{HashedPassword, Role, digest};

    #[test]
    fn sessions_without_room_count_from_memory_and_are_written_later() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("users.sqlite");
        let mut users = Users::open(&path).unwrap();
        let password = HashedPassword::new("correct horse").unwrap();
        users.add_user("ada", Role::Admin, &password, 1).unwrap();
        users
            .connection
            .execute_batch("PRAGMA max_page_count = 1; PRAGMA synchronous = OFF")
            .unwrap();
        let (proof, id) =
            (Proof::Password("ada".into(), password), |n: u32| digest(&*n.to_string()));
        for number in 0..200 {
            assert!(users.sign_in(&proof, &id(number), 2, 9).unwrap().is_some());
        }
        let unwritten = users.unwritten_count();
        assert!(unwritten > 0 && users.store_sessions().is_err());
        assert_eq!(users.sign_in(&Proof::Link(id(0)), &id(200), 2, 9).unwrap(), None);
        assert_eq!(users.unwritten_count(), unwritten);
        assert_eq!(users.session(&id(199), 9).unwrap(), None, "it has ended");
        users.end_session(&id(198)).unwrap();

        users.connection.execute_batch("PRAGMA max_page_count = 1000").unwrap();
        users.store_sessions().unwrap();
        let users = Users::open(&path).unwrap();
        assert_eq!(users.session(&id(199), 3).unwrap().unwrap().role, Role::Admin);
        assert_eq!(users.session(&id(198), 3).unwrap(), None);
    }
}
