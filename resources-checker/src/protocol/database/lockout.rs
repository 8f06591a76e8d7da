//! Sends a refused password again only rarely. MySQL and MariaDB can lock the account for all its
//! clients after a few refusals, and hosted databases ban the address.
//!
//! All checks with one login share its refusals, as the server counts them together. A check that was
//! read after the last refusal, as for an edit or a test, sends the password at once. If that works,
//! the others do so at their next attempt. A pooler's refusal of a database pauses only the checks of
//! that database.

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use resources_service::now_ms;
use tokio::time::{Instant, timeout};

use super::Database;
use crate::outcome::{CauseKind, Status};
use crate::probe::client::Remembered;
use crate::probe::route::Route;
use crate::probe::shared::Shared;
use crate::probe::trace::{Trace, Wait};

/// The first pause lasts this many intervals, but at least `MIN_PAUSE`.
const FIRST_PAUSE_INTERVALS: u32 = 30;
const MIN_PAUSE: Duration = Duration::from_mins(15);

/// Each further pause is this many times as long, up to `MAX_PAUSE`.
const GROWTH: u32 = 4;
const MAX_PAUSE: Duration = Duration::from_hours(7 * 24);

/// The way to the server, the user, the password and the use of TLS. MariaDB refuses a login that
/// lacks TLS like a wrong password.
type LoginKey = (Route, String, String, bool);

static LOGINS: Shared<LoginKey, Login> = Shared::new();

/// By the login and the name of the database.
static DATABASES: Shared<(LoginKey, String), LastTry> = Shared::new();

#[derive(Default)]
struct Login {
    /// Checks that run together must not all send a password before its first refusal.
    turn: tokio::sync::Mutex<()>,
    last: LastTry,
}

type LastTry = Remembered<Option<Try>>;

/// An attempt that was allowed to send the password.
#[derive(Clone)]
struct Try {
    at: Instant,
    took: Duration,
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
    shared: OnceLock<(Arc<Login>, Arc<LastTry>)>,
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
        Self { every, created: Instant::now(), shared: OnceLock::new() }
    }

    /// The pause that this check has to keep now.
    fn pause(&self, last: &LastTry) -> Option<Pause> {
        let last = last.lock().clone().filter(|it| it.at >= self.created)?;
        last.pause.filter(|it| Instant::now() < it.until)
    }

    /// Makes a success, or a refusal of this `kind`, the `last` attempt. Returns a refusal's pause.
    fn record(
        &self,
        last: &LastTry,
        kind: CauseKind,
        result: &Result<(), Status>,
        took: Duration,
    ) -> Option<Pause> {
        let mut last = last.lock();
        let before = last.as_ref().and_then(|it| it.pause.clone());
        let pause = match result {
            Ok(()) => None,
            Err(it) if it.kind() == Some(kind) => Some(self.pause_after(it.clone(), before)),
            // The password may not even have been sent.
            Err(_) => return None,
        };
        *last = Some(Try { at: Instant::now(), took, pause: pause.clone() });
        pause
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
        let (login, database) = guard
            .shared
            .get_or_init(|| (LOGINS.get(key()), DATABASES.get((key(), self.name.clone()))));
        let current_pause = || guard.pause(&login.last).or_else(|| guard.pause(database));
        let accepted = || login.last.lock().clone().filter(|it| it.pause.is_none());
        let (mut pausing, mut _turn) = (current_pause(), None);
        if pausing.is_none() {
            _turn = match accepted() {
                // The password is probably still right, so wait only for the time that is to spare.
                Some(last) => {
                    let spare = trace.time_left().saturating_sub(last.took * 2) / 4;
                    timeout(spare, login.turn.lock()).await.ok()
                }
                None => match login.turn.try_lock() {
                    Ok(turn) => Some(turn),
                    // A whole timeout has passed without a refusal.
                    Err(_) if trace.wait == Wait::StartedOver => None,
                    Err(_) => {
                        trace.wait = Wait::Waited;
                        // One response is enough for all who wait.
                        let turn = login.turn.lock().await;
                        (accepted().is_none() && current_pause().is_none()).then_some(turn)
                    }
                },
            };
            pausing = current_pause();
        }
        let began = Instant::now();
        let pause = match (attempt(pausing.is_none(), trace).await, pausing) {
            (Err(status @ Status::Failed(_)), _) => return Err(status),
            (_, Some(pause)) => pause,
            (result, None) => {
                let record = |last, kind| guard.record(last, kind, &result, began.elapsed());
                let of_login = record(&login.last, CauseKind::Password);
                let of_database = record(database, CauseKind::PooledDatabase);
                let Some(pause) = of_login.or(of_database) else { return result };
                pause
            }
        };
        trace.outcome.next_login_ms = Some(pause.until_ms);
        Err(pause.status)
    }
}

#[cfg(test)]
mod tests;
