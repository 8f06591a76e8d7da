//! Defines [`UserEditError`], the reasons why a change to an account is rejected.

use super::AccountKind;

/// Why an account was not changed. The dashboard and `resources user` show the same messages.
#[derive(Debug, PartialEq, thiserror::Error)]
#[non_exhaustive]
pub enum UserEditError {
    /// The file cannot be read or written.
    #[error("the users file cannot be used: {0}")]
    File(#[from] rusqlite::Error),
    /// The name breaks the rules of [`check_name`](super::check_name).
    #[error("{0}")]
    BadName(&'static str),
    /// Another account has the name, perhaps in another case.
    #[error("the name {name:?} is taken by the {} {other}; take another one, or remove that first", .kind.name())]
    Taken {
        /// The name that was asked for.
        name: String,
        /// The kind of the other account.
        kind: AccountKind,
        /// The name of the other account.
        other: String,
    },
    /// No account has the name.
    #[error("there is no {0:?}; see Settings > Users, or `resources user list`")]
    Missing(String),
    /// Only users have a password, a second factor and a role that can be changed.
    #[error("{0} is a {kind}, which has no password and keeps its role; remove it, then make a new {kind}", kind = .1.name())]
    NoUser(String, AccountKind),
    /// The single sign-on provider manages the password, the second factor and the role of this
    /// account.
    #[error(
        "{0} signs in at the OpenID Connect provider; change the password, two-factor authentication or \
         the groups there"
    )]
    OfProvider(String),
    /// A token has no sessions to end.
    #[error(
        "{0} is a token, which cannot be signed out and still works; revoke it with `resources user remove {0}`"
    )]
    TokenSignOut(String),
    /// The user has no second factor to reset.
    #[error("{0} does not use two-factor authentication")]
    NoSecondFactor(String),
    /// Access links, tokens and further users can be added only after the first user.
    #[error("there is no user yet: first add an admin in Settings, or with `resources user add`")]
    NoUserYet,
    /// The first admin cannot be added, because a user exists by now.
    #[error("this server has a user already; sign in")]
    HasUser,
    /// This is the last user. Removing it would turn sign-in off.
    #[error(
        "{0} is the last user: visitors on the hub itself would need no sign-in. If that is intended, run `resources user remove {0} --last`"
    )]
    LastUser(String),
    /// This is the last admin who can sign in with a password.
    #[error("{0} is the last admin with a password; first make another user an admin")]
    LastAdmin(String),
    /// A link or a token would outlive the token that creates it.
    #[error(
        "the token {0} expires at {1}, and cannot create links or tokens that outlive it; choose an earlier expiry"
    )]
    OutlivesCreator(String, String),
    /// The editor, who is the account making the change, asked to keep the links and tokens of a
    /// removed account. That is impossible, because the editor's own access depends on that
    /// account.
    #[error(
        "your own access depends on {0}, so you cannot keep its links and tokens; let them be revoked, or ask another admin"
    )]
    CannotKeep(String),
    /// An undo would revoke links and tokens that were created after the change.
    #[error(
        "this change cannot be undone, as these links and tokens would be revoked with {0}: {1}; remove {0} in Settings > Users"
    )]
    HasDependents(String, String),
    /// The editor was removed, signed out or given a lower role during the request.
    #[error("your own account was changed meanwhile; reload the page")]
    EditorChanged,
    /// An admin tried to replace their own password or second factor through user management, which
    /// does not ask for the current ones.
    #[error("change your own password and two-factor authentication in Settings > Account")]
    OwnAccount,
    /// Somebody else changed the account after the editor read it.
    #[error("{by} made a change meanwhile: \"{summary}\"; check it, then try again")]
    Changed {
        /// Who changed it.
        by: String,
        /// What changed.
        summary: String,
    },
    /// The change is unknown, too old, or not the last one of its account.
    #[error(
        "this change cannot be undone: the account was changed again, or the change is too old; change the account itself"
    )]
    CannotUndo,
}
