//! Interprets a mail server's error by the step at which it came and by its enhanced status code
//! (RFC 3463): whether to try again, and what to advise.

use lettre::transport::smtp::Error;

use crate::notifications::sender::Retry::{Later, Never, WithFewerAlerts};
use crate::notifications::sender::error::KnownErrors;
use crate::notifications::sender::{ConnectFailure, FailureKind, Retry, SendError};

/// The codes with which `RCPT` refuses the address itself. Other codes are about the credentials or
/// the server, which may be fixed.
const ABOUT_ADDRESS: [u16; 4] = [501, 550, 551, 553];

/// The codes with which `RCPT` says that the address does not exist.
const NO_RECIPIENT: KnownErrors =
    &[("5.1.1|5.1.2|5.1.3|5.1.10", Never, "the recipient does not exist; check to")];

/// Postfix reports a refusal of the client, its greeting or the sender only after `RCPT`, with codes
/// that do not say which. These are parts of its texts, in lower case, and of other servers'.
const NOT_THE_RECIPIENT: KnownErrors = &[
    ("greylist", Later, BUSY),
    (
        "sender address|sender verify",
        Later,
        "it refused the sender; check from, and that its domain exists",
    ),
    ("helo command", Later, "it refuses this hub's name; set hello to a full hostname"),
    (
        "client host|relay access|relaying|to relay|relay not",
        Later,
        "it does not relay mail for this hub; sign in with user and password",
    ),
];

const BUSY: &str = "it is busy or greylisting; try again later, and see its log if this lasts";

/// The codes that mean the same at every step, including those of Gmail and Microsoft 365.
const KNOWN_ERRORS: KnownErrors = &[
    ("5.1.7|5.1.8|5.7.60|5.2.252", Later, "the account may not use this sender; check from"),
    ("4.1.7|4.1.8", Later, "it cannot verify the sender; check from, and that its domain exists"),
    ("4.2.2|5.2.2", Later, "the mailbox is full"),
    ("5.2.3|5.3.4", WithFewerAlerts, "the message is too large; lower list"),
    ("5.4.5|4.7.28", Later, "the account has sent too many emails; lower rate"),
    ("5.7.23|5.7.26|5.7.509|5.7.515", Later, "the domain in from fails SPF, DKIM or DMARC"),
    ("5.7.9", Later, "the account needs an app password, or oauth"),
    ("5.7.30|5.7.139", Later, "check the password and that SMTP AUTH is on, or use oauth"),
    ("530|5.7.57", Later, "it needs TLS and a sign-in; check tls, user and password"),
];

/// The error for any failed step. `advice` is for a refusal whose code says nothing more.
fn explained(error: &Error, retry: Retry, advice: &'static str) -> SendError {
    explained_by_text(error, retry, advice, &[])
}

/// `texts` apply unless the code says more.
fn explained_by_text(
    error: &Error,
    retry: Retry,
    advice: &'static str,
    texts: KnownErrors,
) -> SendError {
    let failure = SendError::temporary(kind_of(error), causes(error));
    let Some(status) = error.status().map(|code| code.to_string()) else { return failure };
    let (enhanced, text) = (enhanced_code(error), failure.cause.to_lowercase());
    let advice = if error.is_permanent() { advice } else { BUSY };
    SendError { retry, advice: Some(advice), ..failure }
        .explained(texts, |words| text.contains(words))
        .explained(KNOWN_ERRORS, |code| code == status || Some(code) == enhanced.as_deref())
}

/// The first word of the server's text, where an enhanced status code stands.
fn enhanced_code(error: &Error) -> Option<String> {
    Some(std::error::Error::source(error)?.to_string().split_whitespace().next()?.to_owned())
}

fn kind_of(error: &Error) -> FailureKind {
    match error.status() {
        Some(code) => FailureKind::SmtpStatus(code.into()),
        None if error.is_timeout() => FailureKind::Timeout,
        None if error.is_tls() => FailureKind::MailTls(ConnectFailure::Tls),
        None => FailureKind::Connect(ConnectFailure::of(error)),
    }
}

/// The error for a failure before the sign-in. It is temporary, as the server or the settings may
/// be fixed.
pub(super) fn about_greeting(error: Error) -> SendError {
    explained(&error, Later, "it refuses this hub; check hello, and whether it blocks the address")
}

/// The error for a failed sign-in. Even a permanent refusal is retried, as somebody may fix the
/// account.
pub(super) fn about_login(error: Error) -> SendError {
    let failure = explained(&error, Later, "check user and password");
    let kind = if error.is_permanent() { FailureKind::Credentials } else { failure.kind };
    SendError { kind, ..failure }
}

pub(super) fn about_sender(error: Error) -> SendError {
    explained(&error, Later, "it refused the sender; check from, user and password")
}

/// The error for a failed `RCPT`. It is permanent only if the address itself is wrong.
pub(super) fn about_recipient(error: Error) -> SendError {
    let is_about_address = error.status().is_some_and(|code| ABOUT_ADDRESS.contains(&code.into()));
    // Servers use the same codes for their policy and for a full mailbox, so their text decides.
    let text = causes(&error).to_lowercase();
    let may_be_temporary =
        ["5.7.", "5.2.2", "relay", "quota"].iter().any(|word| text.contains(word));
    let retry = if is_about_address && !may_be_temporary { Never } else { Later };
    let advice = "it refused the recipient; check to, and that the account may relay";
    explained_by_text(&error, retry, advice, NOT_THE_RECIPIENT)
        .explained(NO_RECIPIENT, |code| Some(code) == enhanced_code(&error).as_deref())
}

/// The error for a refused message. A spam filter or a size limit refuses the same email each time,
/// so retrying it would only hold up later ones.
pub(super) fn about_content(error: Error) -> SendError {
    let retry = if error.is_permanent() { WithFewerAlerts } else { Later };
    explained(&error, retry, "it refused the message, perhaps as spam; allow the sender there")
}

/// An error and its sources, as one line.
fn causes(error: &dyn std::error::Error) -> String {
    let causes = std::iter::successors(Some(error), |&error| error.source());
    let text = causes.fold(String::new(), |text, cause| match cause.to_string() {
        cause if text.is_empty() => cause,
        cause if text.contains(&cause) => text,
        cause => format!("{text}: {cause}"),
    });
    text.replace(['\r', '\n'], " ")
}

#[cfg(test)]
mod tests;
