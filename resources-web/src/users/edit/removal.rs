//! Removes accounts, and undoes changes.

use super::{Edit, Editor};
use crate::users::changes::Undo;
use crate::users::{AccountChange, AccountKind, EditError, Role, Users};

impl Users {
    /// Undoes the change `id` by a new change, under the same rules as any other.
    pub(crate) fn undo(&mut self, by: &Editor, id: u64) -> Result<AccountChange, EditError> {
        self.atomically(|users| {
            users.check_editor(by)?;
            let (name, undo) = users.undo_of(id, by.now_ms)?.ok_or(EditError::CannotUndo)?;
            match undo {
                Undo::SetRole(role) => users.apply(by, &name, Edit::SetRole(role)),
                Undo::Remove => {
                    users.apply(by, &name, Edit::Remove { even_last: false, keep_made: false })
                }
                Undo::Restore => {
                    let mut names = users.removed_by(id)?;
                    names.iter().try_for_each(|name| users.check_free(name))?;
                    users.restore(id)?;
                    names.retain(|other| *other != name);
                    let summary = format!("Restored the user {name}{}", along_with(&names));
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
            self.check_other_admin(&account)?;
        }
        let mut made = self.dependents(name)?;
        if keep_made {
            for one in made.drain(..) {
                self.take_over(by, name, &one)?;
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
        let maker = by.own_account().filter(|own| ![leaver, name].contains(own));
        let take = "UPDATE account SET made_by = ?2, role = ?3 WHERE name = ?1";
        self.connection.execute(take, (name, maker, account.role))?;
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
