//! The rules for changing accounts, which the dashboard and `resources user` share. A change is
//! checked, made and logged in one transaction.

use std::time::{Duration, UNIX_EPOCH};

use super::change_log::Undo;
use super::{AccountChange, Users};
use crate::{Account, AccountKind, HashedPassword, Role, Secret, UserEditError, check_name};

/// A change to one account.
#[derive(Debug, Clone, Copy)]
pub enum Edit<'a> {
    /// Adds a user.
    AddUser(Role, &'a HashedPassword),
    /// Adds an access link that expires at this time.
    AddLink(&'a Secret, u64),
    /// Adds an API token, with an optional expiry.
    AddToken(Role, &'a Secret, Option<u64>),
    /// Gives a user another role.
    SetRole(Role),
    /// Sets the password of a user, who is then signed out everywhere.
    SetPassword(&'a HashedPassword),
    /// Removes the second factor of a user, who is then signed out everywhere.
    ResetSecondFactor,
    /// Signs the account out in every browser.
    SignOut,
    /// Removes the account, and revokes the links and tokens that it created.
    Remove {
        /// Whether even the last user may be removed.
        even_last: bool,
        /// Whether the editor takes over those links and tokens instead, so that they keep working.
        keep_dependents: bool,
    },
}

/// Who changes accounts, and when.
#[derive(Debug, Clone)]
pub struct Editor {
    /// The name that the change log shows.
    name: Box<str>,
    /// Whether `name` is an account. Otherwise the editor is a command with direct access to the
    /// file.
    is_account: bool,
    now_ms: u64,
}

impl Editor {
    /// Somebody who runs a command on the host that has the file.
    pub fn command_line(name: &str, now_ms: u64) -> Self {
        Self { name: name.into(), is_account: false, now_ms }
    }

    /// An admin in the dashboard, or an API token.
    pub const fn account(name: Box<str>, now_ms: u64) -> Self {
        Self { name, is_account: true, now_ms }
    }

    fn own_account(&self) -> Option<&str> {
        self.is_account.then_some(&*self.name)
    }
}

/// The changes of one editor, within a transaction that [`Users`] has opened.
pub(super) struct EditTransaction<'a> {
    pub(super) users: &'a mut Users,
    pub(super) by: &'a Editor,
}

impl EditTransaction<'_> {
    /// Applies `edit`, unless the account has a newer revision than `seen`.
    pub(super) fn edit(
        &mut self,
        name: &str,
        edit: Edit<'_>,
        seen: Option<u64>,
    ) -> Result<AccountChange, UserEditError> {
        self.check_editor()?;
        let log = self.users.change_log();
        if let Some(seen) = seen
            && log.revision(name)? > seen
            && let Some((by, summary)) = log.last_change(name)?
        {
            return Err(UserEditError::Changed { by, summary });
        }
        self.apply(name, edit)
    }

    pub(super) fn undo(&mut self, id: u64) -> Result<AccountChange, UserEditError> {
        self.check_editor()?;
        let undo = self.users.change_log().undo_of(id, self.by.now_ms)?;
        let (name, undo) = undo.ok_or(UserEditError::CannotUndo)?;
        match undo {
            Undo::SetRole(role) => self.apply(&name, Edit::SetRole(role)),
            Undo::Remove => {
                let dependents = self.users.dependents(&name)?;
                if !dependents.is_empty() {
                    return Err(UserEditError::HasDependents(name, dependents.join(", ")));
                }
                self.apply(&name, Edit::Remove { even_last: false, keep_dependents: false })
            }
            Undo::Restore => {
                self.users.check_free(&name)?;
                self.users.change_log().restore(id)?;
                self.log(&name, format!("Restored the user {name}"), Some(Undo::Remove))
            }
        }
    }

    /// Checks the rules of `edit`, makes it, and logs it.
    pub(super) fn apply(
        &mut self,
        name: &str,
        edit: Edit<'_>,
    ) -> Result<AccountChange, UserEditError> {
        let now_ms = self.by.now_ms;
        let (summary, undo) = match edit {
            Edit::AddUser(role, password) => {
                self.check_new(name)?;
                // Adding the first user cannot be undone, as that would turn sign-in off.
                let undo = self.users.has_user()?.then_some(Undo::Remove);
                self.users.add_user(name, role, password, now_ms)?;
                (format!("Added the user {name} as {}", role.name()), undo)
            }
            Edit::AddLink(secret, ends_ms) => {
                self.add_link_or_token(
                    name,
                    (AccountKind::Link, Role::Viewer),
                    secret,
                    Some(ends_ms),
                )?;
                (format!("Made the link {name}"), Some(Undo::Remove))
            }
            Edit::AddToken(role, secret, ends_ms) => {
                self.add_link_or_token(name, (AccountKind::Token, role), secret, ends_ms)?;
                (format!("Made the token {name} as {}", role.name()), Some(Undo::Remove))
            }
            Edit::SetRole(role) => {
                let user = self.users.user(name, now_ms)?;
                if role != Role::Admin {
                    self.check_other_admin(&user)?;
                }
                self.users.set_role(name, role)?;
                let summary = format!(
                    "Changed the role of {name} from {} to {}",
                    user.role.name(),
                    role.name()
                );
                (summary, Some(Undo::SetRole(user.role)))
            }
            Edit::SetPassword(_) | Edit::ResetSecondFactor
                if self.by.own_account() == Some(name) =>
            {
                return Err(UserEditError::OwnAccount);
            }
            Edit::SetPassword(password) => {
                self.users.user(name, now_ms)?;
                self.users.set_password(name, password)?;
                (format!("Set a new password for {name}"), None)
            }
            Edit::ResetSecondFactor => {
                self.users.user(name, now_ms)?;
                if !self.users.second_factors().reset(name)? {
                    return Err(UserEditError::NoSecondFactor(name.to_owned()));
                }
                (format!("Reset two-factor authentication for {name}"), None)
            }
            Edit::SignOut => {
                let Account { kind, browsers, .. } = self.users.account(name, now_ms)?;
                if kind == AccountKind::Token {
                    return Err(UserEditError::TokenSignOut(name.to_owned()));
                }
                self.users.sessions().end_all(name)?;
                let plural = if browsers == 1 { "" } else { "s" };
                (format!("Signed {name} out in {browsers} browser{plural}"), None)
            }
            Edit::Remove { even_last, keep_dependents } => {
                return self.remove(name, even_last, keep_dependents);
            }
        };
        self.log(name, summary, undo)
    }

    /// Creates a read-only link (access link) or an API token, which requires that a user exists.
    fn add_link_or_token(
        &self,
        name: &str,
        kind_and_role: (AccountKind, Role),
        secret: &Secret,
        ends_ms: Option<u64>,
    ) -> Result<(), UserEditError> {
        if !self.users.has_user()? {
            return Err(UserEditError::NoUserYet);
        }
        self.check_new(name)?;
        self.check_expires_with_editor(ends_ms)?;
        self.users.add_secret(name, kind_and_role, secret, self.by.now_ms, ends_ms)?;
        let set_creator = "UPDATE account SET made_by = ?2 WHERE name = ?1";
        self.users.connection.execute(set_creator, (name, self.by.own_account()))?;
        Ok(())
    }

    /// Removes a user, or revokes a read-only link or an API token. The links and tokens that the
    /// account created are revoked too, unless `keep_dependents`.
    fn remove(
        &mut self,
        name: &str,
        even_last: bool,
        keep_dependents: bool,
    ) -> Result<AccountChange, UserEditError> {
        let account = self.users.account(name, self.by.now_ms)?;
        let is_user = account.kind == AccountKind::User;
        let accounts = self.users.accounts(0)?;
        let user_count = accounts.iter().filter(|one| one.kind == AccountKind::User).count();
        let is_last = is_user && user_count == 1;
        if !even_last {
            // If the last user is an admin, both `LastUser` and `LastAdmin` apply. The message of
            // `LastUser` suggests a shell command, so a request from the dashboard gets `LastAdmin`
            // instead, which `check_other_admin` returns below.
            if is_last && !(self.by.is_account && account.role == Role::Admin) {
                return Err(UserEditError::LastUser(name.to_owned()));
            }
            self.check_other_admin(&account)?;
        }
        let mut revoked = self.users.dependents(name)?;
        if keep_dependents {
            self.take_over_all(name, &std::mem::take(&mut revoked))?;
        }
        // A link or a token is often revoked because it leaked, so an undo never brings one back.
        let undo = (is_user && !is_last).then_some(Undo::Restore);
        let summary = format!("Removed the {} {name}{}", account.kind.name(), along_with(&revoked));
        let change = self.log(name, summary, undo)?;
        if undo.is_some() {
            self.users.change_log().keep_for_undo(change.id, name)?;
        }
        self.users.remove(name, true)?;
        Ok(change)
    }

    /// Makes the editor the creator of the links and tokens that the account `removed` created.
    fn take_over_all(&self, removed: &str, dependents: &[String]) -> Result<(), UserEditError> {
        // The editor must not be the removed account, or one of the tokens that depend on it.
        // Otherwise such a token could save itself, or the tokens that it created, from being
        // revoked.
        let depends_on_removed = |editor_name: &str| {
            editor_name == removed || dependents.iter().any(|one| one == editor_name)
        };
        if self.by.own_account().is_some_and(depends_on_removed) {
            return Err(UserEditError::CannotKeep(removed.to_owned()));
        }
        for name in dependents {
            if self.users.creator(name)?.as_deref() == Some(removed) {
                self.take_over(removed, name)?;
            }
        }
        Ok(())
    }

    fn take_over(&self, removed: &str, name: &str) -> Result<(), UserEditError> {
        let account = self.users.account(name, self.by.now_ms)?;
        self.check_expires_with_editor(account.ends_ms)?;
        // The role of a link or token is capped by that of its creator. Store the capped role, or
        // else a new creator with a higher role would raise it.
        let take = "UPDATE account SET made_by = ?2, role = ?3 WHERE name = ?1";
        self.users.connection.execute(take, (name, self.by.own_account(), account.role))?;
        // Log the takeover. The link or token now depends on the editor, so this also raises the
        // revision of the editor's account. An edit of that account by somebody who has not seen
        // the takeover is then rejected.
        let summary = format!("Kept the {} {name}, which {removed} made", account.kind.name());
        self.log(name, summary, None).map(drop)
    }

    fn log(
        &self,
        name: &str,
        summary: String,
        undo: Option<Undo>,
    ) -> Result<AccountChange, UserEditError> {
        Ok(self.users.change_log().append((&self.by.name, self.by.now_ms), name, summary, undo)?)
    }

    /// Checks that the editor is still an admin, as its account may have changed since the request
    /// was authenticated.
    fn check_editor(&self) -> Result<(), UserEditError> {
        match self.by.own_account() {
            Some(editor_name) if self.users.effective_role(editor_name)? != Some(Role::Admin) => {
                Err(UserEditError::EditorChanged)
            }
            _ => Ok(()),
        }
    }

    /// Checks the name of a new account.
    fn check_new(&self, name: &str) -> Result<(), UserEditError> {
        check_name(name).map_err(UserEditError::BadName)?;
        if matches!(name, "." | "..") {
            // Browsers remove these segments from the path of a request.
            return Err(UserEditError::BadName("a name cannot be `.` or `..`; take another one"));
        }
        self.users.check_free(name)
    }

    /// Checks that an admin with a password would remain without `account`. The check is skipped
    /// for the command line, which can add another admin at any time.
    fn check_other_admin(&self, account: &Account) -> Result<(), UserEditError> {
        let is_admin = |one: &Account| one.kind == AccountKind::User && one.role == Role::Admin;
        if self.by.is_account
            && is_admin(account)
            && self.users.accounts(0)?.iter().filter(|one| is_admin(one)).count() == 1
        {
            return Err(UserEditError::LastAdmin(account.name.to_string()));
        }
        Ok(())
    }

    /// Checks that a token does not create links or tokens that outlive it.
    fn check_expires_with_editor(&self, ends_ms: Option<u64>) -> Result<(), UserEditError> {
        let Some(editor_name) = self.by.own_account() else { return Ok(()) };
        let editor = self.users.account(editor_name, self.by.now_ms)?;
        match editor.ends_ms.filter(|_| editor.kind == AccountKind::Token) {
            Some(limit_ms) if ends_ms.is_none_or(|ends_ms| ends_ms > limit_ms) => {
                let limit =
                    humantime::format_rfc3339_seconds(UNIX_EPOCH + Duration::from_millis(limit_ms));
                Err(UserEditError::OutlivesCreator(editor_name.to_owned(), limit.to_string()))
            }
            _ => Ok(()),
        }
    }
}

/// The end of a removal's summary, which names the links and tokens that were revoked with their
/// creator.
fn along_with(names: &[String]) -> String {
    match names {
        [] => String::new(),
        names => format!(", with these links and tokens: {}", names.join(", ")),
    }
}

#[cfg(test)]
mod tests;
