//! The rules for changing accounts, for the page and for `resources user`. A change is checked, made
//! and logged in one transaction.

mod checks;
mod removal;

use super::changes::Undo;
use super::{
    Account, AccountChange, AccountKind, Digest, EditError, HashedPassword, Mark, Role, Secret,
    Users,
};

/// A change to the account of some name.
#[derive(Debug, Clone, Copy)]
pub enum Edit<'a> {
    /// Adds a user.
    AddUser(Role, &'a HashedPassword),
    /// Adds a link that ends at this time.
    AddLink(&'a Secret, u64),
    /// Adds a token, which may have an end.
    AddToken(Role, &'a Secret, Option<u64>),
    /// Gives a user another role.
    SetRole(Role),
    /// Sets the password of a user, who is then signed out everywhere.
    SetPassword(&'a HashedPassword),
    /// Removes the second factor of a user, who is then signed out everywhere.
    ResetSecondFactor,
    /// Signs out every browser.
    SignOut,
    /// Removes the account, with the links and tokens that it made.
    Remove {
        /// Whether the last user is removed, too.
        even_last: bool,
        /// Whether the editor takes over those links and tokens, so that they go on working.
        keep_made: bool,
    },
}

/// Who changes accounts, and when.
#[derive(Debug, Clone)]
pub struct Editor {
    /// The name in the log.
    name: Box<str>,
    /// Whether `name` is that of an account. Otherwise the editor has the file itself.
    is_account: bool,
    now_ms: u64,
}

impl Editor {
    /// Somebody who runs a command on the machine of the file.
    pub fn at_terminal(name: &str, now_ms: u64) -> Self {
        Self { name: name.into(), is_account: false, now_ms }
    }

    /// An admin on the page, or a token.
    pub const fn account(name: Box<str>, now_ms: u64) -> Self {
        Self { name, is_account: true, now_ms }
    }

    fn own_account(&self) -> Option<&str> {
        self.is_account.then_some(&*self.name)
    }
}

impl Users {
    /// Changes the account `name`. With `seen`, the account must still have that revision.
    ///
    /// # Errors
    /// See [`EditError`]. Nothing is changed then.
    pub fn edit(
        &mut self,
        by: &Editor,
        name: &str,
        edit: Edit<'_>,
        seen: Option<u64>,
    ) -> Result<AccountChange, EditError> {
        let change = self.atomically(|users| {
            users.check_editor(by)?;
            if let Some(seen) = seen
                && users.revision(name)? > seen
                && let Some((by, summary)) = users.last_change(name)?
            {
                return Err(EditError::Changed { by, summary });
            }
            users.apply(by, name, edit)
        })?;
        if matches!(edit, Edit::AddUser(..)) {
            Mark::Required.set(&self.path);
        }
        Ok(change)
    }

    /// Adds an admin, unless there is a user.
    pub fn add_first_admin(
        &mut self,
        name: &str,
        password: &HashedPassword,
        now_ms: u64,
    ) -> Result<AccountChange, EditError> {
        let by = Editor::at_terminal(&format!("{name} (with the code from the log)"), now_ms);
        let change = self.atomically(|users| match users.has_user()? {
            true => Err(EditError::HasUser),
            false => users.apply(&by, name, Edit::AddUser(Role::Admin, password)),
        })?;
        Mark::Required.set(&self.path);
        Ok(change)
    }

    /// Sets the password of the user with this session, and ends the user's other sessions.
    pub fn set_own_password(
        &mut self,
        session: &Digest,
        password: &HashedPassword,
        now_ms: u64,
    ) -> Result<AccountChange, EditError> {
        self.atomically(|users| {
            // A new password from an admin has ended the session, and must not be overwritten.
            let name = users.session(session, now_ms)?.ok_or(EditError::EditorChanged)?.name;
            users.user(&name, now_ms)?;
            let file = &users.connection;
            file.execute(
                "UPDATE account SET password = ?2 WHERE name = ?1",
                (&name, password.as_str()),
            )?;
            file.execute("DELETE FROM session WHERE account = ?1 AND id != ?2", (&name, session))?;
            Ok(users.log(
                (&name, now_ms),
                &name,
                format!("Changed the password of {name}"),
                None,
            )?)
        })
    }

    fn apply(
        &mut self,
        by: &Editor,
        name: &str,
        edit: Edit<'_>,
    ) -> Result<AccountChange, EditError> {
        let now_ms = by.now_ms;
        let (summary, undo) = match edit {
            Edit::AddUser(role, password) => {
                self.check_new(name)?;
                // Undoing the first user would turn the login off.
                let undo = self.has_user()?.then_some(Undo::Remove);
                self.add_user(name, role, password, now_ms)?;
                (format!("Added the user {name} as {}", role.name()), undo)
            }
            Edit::AddLink(secret, ends_ms) => {
                self.make(by, name, (AccountKind::Link, Role::Viewer), secret, Some(ends_ms))?;
                (format!("Made the link {name}"), Some(Undo::Remove))
            }
            Edit::AddToken(role, secret, ends_ms) => {
                self.make(by, name, (AccountKind::Token, role), secret, ends_ms)?;
                (format!("Made the token {name} as {}", role.name()), Some(Undo::Remove))
            }
            Edit::SetRole(role) => {
                let user = self.user(name, now_ms)?;
                if role != Role::Admin {
                    self.check_other_admin(by, &user)?;
                }
                self.set_role(name, role)?;
                let summary = format!(
                    "Changed the role of {name} from {} to {}",
                    user.role.name(),
                    role.name()
                );
                (summary, Some(Undo::SetRole(user.role)))
            }
            Edit::SetPassword(_) | Edit::ResetSecondFactor if by.own_account() == Some(name) => {
                return Err(EditError::OwnAccount);
            }
            Edit::SetPassword(password) => {
                self.user(name, now_ms)?;
                self.set_password(name, password)?;
                (format!("Set a new password for {name}"), None)
            }
            Edit::ResetSecondFactor => {
                self.user(name, now_ms)?;
                if !self.reset_second_factor(name)? {
                    return Err(EditError::NoSecondFactor(name.to_owned()));
                }
                (format!("Reset two-factor authentication for {name}"), None)
            }
            Edit::SignOut => {
                let Account { kind, browsers, .. } = self.account(name, now_ms)?;
                if kind == AccountKind::Token {
                    return Err(EditError::TokenSignOut(name.to_owned()));
                }
                self.end_sessions(name)?;
                let plural = if browsers == 1 { "" } else { "s" };
                (format!("Signed {name} out in {browsers} browser{plural}"), None)
            }
            Edit::Remove { even_last, keep_made } => {
                return self.remove_checked(by, name, even_last, keep_made);
            }
        };
        Ok(self.log((&by.name, now_ms), name, summary, undo)?)
    }

    /// Adds a link or a token.
    fn make(
        &self,
        by: &Editor,
        name: &str,
        account: (AccountKind, Role),
        secret: &Secret,
        ends_ms: Option<u64>,
    ) -> Result<(), EditError> {
        if !self.has_user()? {
            return Err(EditError::NoUserYet);
        }
        self.check_new(name)?;
        self.check_ends_before_editor(by, ends_ms)?;
        self.add_secret(name, account, secret, by.now_ms, ends_ms)?;
        let maker = "UPDATE account SET made_by = ?2 WHERE name = ?1";
        self.connection.execute(maker, (name, by.own_account()))?;
        Ok(())
    }
}

#[cfg(test)]
mod tests;
