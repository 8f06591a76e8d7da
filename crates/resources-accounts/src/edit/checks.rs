//! What is checked before an account is changed.

use std::time::{Duration, UNIX_EPOCH};

use super::Editor;
use crate::{Account, AccountKind, EditError, Role, Users, check_name, is_same_name};

impl Users {
    /// Checks that no account has `name` in any case: a proxy may not distinguish such names.
    ///
    /// # Errors
    /// [`EditError::Taken`].
    pub fn check_free(&self, name: &str) -> Result<(), EditError> {
        match self.accounts(0)?.into_iter().find(|other| is_same_name(&other.name, name)) {
            Some(other) => Err(EditError::Taken {
                name: name.to_owned(),
                kind: other.kind,
                other: other.name.into(),
            }),
            None => Ok(()),
        }
    }

    /// The account `name`.
    ///
    /// # Errors
    /// [`EditError::Missing`].
    pub fn account(&self, name: &str, now_ms: u64) -> Result<Account, EditError> {
        let found = self.accounts(now_ms)?.into_iter().find(|account| &*account.name == name);
        found.ok_or_else(|| EditError::Missing(name.to_owned()))
    }

    /// The account `name`, which has to be a user with a password.
    ///
    /// # Errors
    /// When there is none, or it is of another kind.
    pub fn user(&self, name: &str, now_ms: u64) -> Result<Account, EditError> {
        let account = self.account(name, now_ms)?;
        match account.kind {
            AccountKind::User => Ok(account),
            AccountKind::Sso => Err(EditError::OfProvider(name.to_owned())),
            kind => Err(EditError::NoUser(name.to_owned(), kind)),
        }
    }

    pub(super) fn check_editor(&self, by: &Editor) -> Result<(), EditError> {
        match by.own_account() {
            Some(own) if self.role_in_effect(own)? != Some(Role::Admin) => {
                Err(EditError::EditorChanged)
            }
            _ => Ok(()),
        }
    }

    pub(super) fn check_new(&self, name: &str) -> Result<(), EditError> {
        check_name(name).map_err(EditError::BadName)?;
        if matches!(name, "." | "..") {
            // Browsers remove them from the path of a request.
            return Err(EditError::BadName("a name cannot be `.` or `..`; take another one"));
        }
        self.check_free(name)
    }

    /// Checks that an admin with a password remains without `account`. A command needs none, as
    /// it can make another admin at any time.
    pub(super) fn check_other_admin(
        &self,
        by: &Editor,
        account: &Account,
    ) -> Result<(), EditError> {
        let is_admin = |one: &Account| one.kind == AccountKind::User && one.role == Role::Admin;
        if by.is_account
            && is_admin(account)
            && self.accounts(0)?.iter().filter(|one| is_admin(one)).count() == 1
        {
            return Err(EditError::LastAdmin(account.name.to_string()));
        }
        Ok(())
    }

    /// A token that ends must not give itself a successor that lasts longer.
    pub(super) fn check_ends_before_editor(
        &self,
        by: &Editor,
        ends_ms: Option<u64>,
    ) -> Result<(), EditError> {
        let Some(own) = by.own_account() else { return Ok(()) };
        let editor = self.account(own, by.now_ms)?;
        match editor.ends_ms.filter(|_| editor.kind == AccountKind::Token) {
            Some(limit_ms) if ends_ms.is_none_or(|ends_ms| ends_ms > limit_ms) => {
                let limit =
                    humantime::format_rfc3339_seconds(UNIX_EPOCH + Duration::from_millis(limit_ms));
                Err(EditError::OutlivesMaker(own.to_owned(), limit.to_string()))
            }
            _ => Ok(()),
        }
    }
}
