//! Removes accounts, and undoes changes.

use super::{Edit, Editor};
use crate::changes::Undo;
use crate::{AccountChange, AccountKind, EditError, Role, Users};

impl Users {
    /// Undoes the change `id` by a new change, under the same rules as any other.
    pub fn undo(&mut self, by: &Editor, id: u64) -> Result<AccountChange, EditError> {
        self.atomically(|users| {
            users.check_editor(by)?;
            let (name, undo) = users.undo_of(id, by.now_ms)?.ok_or(EditError::CannotUndo)?;
            match undo {
                Undo::SetRole(role) => users.apply(by, &name, Edit::SetRole(role)),
                Undo::Remove => {
                    let made = users.dependents(&name)?;
                    if !made.is_empty() {
                        return Err(EditError::HasDependents(name, made.join(", ")));
                    }
                    users.apply(by, &name, Edit::Remove { even_last: false, keep_made: false })
                }
                Undo::Restore => {
                    users.check_free(&name)?;
                    users.restore(id)?;
                    let summary = format!("Restored the user {name}");
                    Ok(users.log((&by.name, by.now_ms), &name, summary, Some(Undo::Remove))?)
                }
            }
        })
    }

    pub(super) fn remove_checked(
        &mut self,
        by: &Editor,
        name: &str,
        even_last: bool,
        keep_made: bool,
    ) -> Result<AccountChange, EditError> {
        let account = self.account(name, by.now_ms)?;
        let is_user = account.kind == AccountKind::User;
        let users = self.accounts(0)?.iter().filter(|one| one.kind == AccountKind::User).count();
        let is_last = is_user && users == 1;
        if !even_last {
            // The remedy for the last user is a command, so the page names that for the last admin.
            if is_last && !(by.is_account && account.role == Role::Admin) {
                return Err(EditError::LastUser(name.to_owned()));
            }
            self.check_other_admin(by, &account)?;
        }
        let mut made = self.dependents(name)?;
        if keep_made {
            // Otherwise a token could free itself, or what it made, from its maker.
            if by.own_account().is_some_and(|own| own == name || made.iter().any(|one| one == own))
            {
                return Err(EditError::CannotKeep(name.to_owned()));
            }
            for one in made.drain(..) {
                if self.maker(&one)?.as_deref() == Some(name) {
                    self.take_over(by, name, &one)?;
                }
            }
        }
        // A link or a token is often ended because it leaked, so it never returns by itself.
        let undo = (is_user && !is_last).then_some(Undo::Restore);
        let summary = format!("Removed the {} {name}{}", account.kind.name(), along_with(&made));
        let change = self.log((&by.name, by.now_ms), name, summary, undo)?;
        if undo.is_some() {
            self.keep_for_undo(change.id, name)?;
        }
        self.remove(name, true)?;
        Ok(change)
    }

    /// Makes the editor the maker of `name`, whose maker `leaver` is being removed.
    fn take_over(&self, by: &Editor, leaver: &str, name: &str) -> Result<(), EditError> {
        // Its role in effect is stored, or it would rise with that of the new maker.
        let account = self.account(name, by.now_ms)?;
        self.check_ends_before_editor(by, account.ends_ms)?;
        let take = "UPDATE account SET made_by = ?2, role = ?3 WHERE name = ?1";
        self.connection.execute(take, (name, by.own_account(), account.role))?;
        // This raises the revision of the new maker.
        let summary = format!("Kept the {} {name}, which {leaver} made", account.kind.name());
        self.log((&by.name, by.now_ms), name, summary, None)?;
        Ok(())
    }
}

/// The end of a summary that names the links and tokens which share the fate of their maker.
fn along_with(names: &[String]) -> String {
    match names {
        [] => String::new(),
        names => format!(", with these links and tokens: {}", names.join(", ")),
    }
}
