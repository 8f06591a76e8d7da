//! Sends a refused password again only rarely. MySQL and MariaDB can lock the account for all its
//! clients after a few refusals, and hosted databases ban the address.
//!
//! All checks with one login share its refusals, as the server counts them together. A check that was
//! read after the last refusal, as for an edit or a test, sends the password at once. If that works,
//! the others do so at their next attempt.

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use resources_service::now_ms;
use tokio::time::{Instant, timeout};

use super::Database;
use crate::outcome::{CauseKind, Status};
use crate::probe::client::Remembered;
use crate::probe::route::Route;
use crate::probe::shared::Shared;
use crate::probe::trace::Trace;

/// The first pause lasts this many intervals, but at least `MIN_PAUSE`.
const FIRST_PAUSE_INTERVALS: u32 = 30;
const MIN_PAUSE: Duration = Duration::from_mins(15);

/// Each further pause is this many times as long, up to `MAX_PAUSE`.
const GROWTH: u32 = 4;
const MAX_PAUSE: Duration = Duration::from_hours(7 * 24);

/// How long an attempt waits for that of another check with its login.
const MAX_WAIT: Duration = Duration::from_secs(2);

/// By the way to the server, and by the user, the password and the use of TLS. MariaDB refuses a
/// login that lacks TLS like a wrong password.
static LOGINS: Shared<(Route, String, String, bool), Login> = Shared::new();

#[derive(Default)]
struct Login {
    /// Checks that run together must not all send a password before its first refusal.
    turn: tokio::sync::Mutex<()>,
    last: Remembered<Option<Try>>,
}

/// An attempt that was allowed to send the password.
#[derive(Clone)]
struct Try {
    at: Instant,
    pause: Option<Pause>,
}

#[derive(Clone)]
struct Pause {
    status: Status,
    length: Duration,
    until: Instant,
    until_ms: u64,
}

pub(super) struct LockoutGuard {
    every: Duration,
    created: Instant,
    login: OnceLock<Arc<Login>>,
}

/// The guard is no setting, so it does not count in comparisons.
impl PartialEq for LockoutGuard {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl LockoutGuard {
    /// `every` is the interval of the check.
    pub(super) fn new(every: Duration) -> Self {
        Self { every, created: Instant::now(), login: OnceLock::new() }
    }

    fn pause_after(&self, status: Status, before: Option<Pause>) -> Pause {
        // A test, or an attempt that overlapped the refusal, does not prolong its pause.
        if let Some(before) = before.as_ref().filter(|it| Instant::now() < it.until) {
            return Pause { status, ..*before };
        }
        let first = MIN_PAUSE.max(self.every * FIRST_PAUSE_INTERVALS);
        let length = before.map_or(first, |it| (it.length * GROWTH).min(MAX_PAUSE).max(first));
        let until_ms = now_ms() + length.as_secs() * 1_000;
        Pause { status, length, until: Instant::now() + length, until_ms }
    }
}

impl Database {
    /// Runs `attempt`, and tells it whether it may send the password. If not, it can only find out
    /// that the server is down; any other result is replaced by the last refusal.
    pub(in crate::protocol) async fn avoiding_lockout(
        &self,
        route: &Route,
        trace: &mut Trace,
        attempt: impl AsyncFnOnce(bool, &mut Trace) -> Result<(), Status>,
    ) -> Result<(), Status> {
        if !self.has_login() {
            return attempt(true, trace).await;
        }
        let (guard, uses_tls) = (&self.lockout, self.mode != super::TlsMode::Off);
        let key = || (route.clone(), self.user.clone(), self.password.clone(), uses_tls);
        let login = guard.login.get_or_init(|| LOGINS.get(key()));
        let last_try = || login.last.lock().clone().filter(|it| it.at >= guard.created);
        let _turn = timeout(MAX_WAIT.min(trace.time_left() / 4), login.turn.lock()).await;
        let pausing = last_try().and_then(|it| it.pause).filter(|it| Instant::now() < it.until);
        let pause = match (attempt(pausing.is_none(), trace).await, pausing) {
            (Err(status @ Status::Failed(_)), _) => return Err(status),
            (_, Some(pause)) => pause,
            (Err(status), None) if status.kind() == Some(CauseKind::Password) => {
                let mut last = login.last.lock();
                let pause = guard.pause_after(status, last.take().and_then(|it| it.pause));
                *last = Some(Try { at: Instant::now(), pause: Some(pause.clone()) });
                pause
            }
            (result, None) => {
                // Only a success shows that the password is right, so the next pause still grows.
                let (mut last, at) = (login.last.lock(), Instant::now());
                let before = last.take().and_then(|it| it.pause).filter(|_| result.is_err());
                *last = Some(Try { at, pause: before.map(|it| Pause { until: at, ..it }) });
                return result;
            }
        };
        trace.outcome.next_login_ms = Some(pause.until_ms);
        Err(pause.status)
    }
}

#[cfg(test)]
mod tests;
