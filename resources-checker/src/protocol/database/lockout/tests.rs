use std::cell::Cell;

use futures_util::future::join_all;

use super::*;
use crate::Check;
use crate::probe::budget::Lease;
use crate::probe::tests::check;
use crate::probe::trace::failed;
use crate::protocol::database::WRONG_PASSWORD;
use crate::protocol::redis::Redis;

/// A server that counts the passwords that it gets.
#[derive(Default)]
struct Server {
    passwords: Cell<u32>,
    accepts: Cell<bool>,
    is_down: Cell<bool>,
}

impl Server {
    async fn attempt(&self, check: &Check) -> Result<(), Status> {
        let database = &check.probe.client_as::<Redis>().unwrap().0;
        let trace = &mut Trace::new(Duration::from_secs(10), Lease::detached().into());
        let attempt = async |may_sign_in: bool, _: &mut Trace| {
            tokio::time::sleep(Duration::from_millis(10)).await;
            if self.is_down.get() {
                return Err(failed("refused"));
            }
            self.passwords.set(self.passwords.get() + u32::from(may_sign_in));
            let is_refused = may_sign_in && !self.accepts.get();
            if is_refused { database.refused_password(WRONG_PASSWORD) } else { Ok(()) }
        };
        let result = database.avoiding_lockout(&check.probe.route, trace, attempt).await;
        let is_refused = matches!(result, Err(Status::Unknown(_)));
        assert_eq!(trace.outcome.next_login_ms.is_some(), is_refused);
        result
    }
}

#[tokio::test(start_paused = true)]
async fn a_refused_password_is_sent_again_after_ever_longer_pauses() {
    for (every, expected) in
        [("1s", &[0][..]), ("30s", &[0, 30, 150]), ("1h", &[0, 30, 150]), ("1d", &[0, 30, 60])]
    {
        let check = check("redis://:old@pauses.test", &format!("every = '{every}'"));
        let (server, mut sent) = (Server::default(), Vec::new());
        for interval in 0..200 {
            let status = server.attempt(&check).await.unwrap_err();
            assert_eq!(status.kind(), Some(CauseKind::Password));
            sent.extend((server.passwords.take() == 1).then_some(interval));
            tokio::time::sleep(check.every).await;
        }
        sent.truncate(if every == "1d" { 3 } else { 200 });
        assert_eq!(sent, expected, "{every}");
    }
}

#[tokio::test(start_paused = true)]
async fn checks_with_one_login_share_its_refusal_and_a_test_ends_it() {
    let (url, server) = ("redis://:old@shared.test", Server::default());
    let checks: Vec<_> = (0..9).map(|_| check(url, "")).collect();
    let results = join_all(checks.iter().map(|it| server.attempt(it))).await;
    assert!(results.iter().all(Result::is_err));
    assert_eq!(server.passwords.take(), 1);

    server.is_down.set(true);
    assert_eq!(server.attempt(&checks[0]).await, Err(failed("refused")));
    server.is_down.set(false);
    server.accepts.set(true);
    assert!(server.attempt(&checks[0]).await.is_err(), "an outage does not end the pause");
    assert_eq!(server.attempt(&check("redis://:new@shared.test", "")).await, Ok(()));
    assert!(server.attempt(&checks[0]).await.is_err(), "nor does another password");

    assert_eq!(server.attempt(&check(url, "")).await, Ok(()));
    assert_eq!(server.attempt(&checks[0]).await, Ok(()));
}

#[tokio::test(start_paused = true)]
async fn a_changed_password_is_refused_once_and_tests_do_not_prolong_the_pause() {
    let (url, server) = ("redis://:old@changed.test", Server::default());
    let checks: Vec<_> = (0..9).map(|_| check(url, "")).collect();
    for (accepts, passwords) in [(true, 9), (false, 1)] {
        server.accepts.set(accepts);
        join_all(checks.iter().map(|it| server.attempt(it))).await;
        assert_eq!(server.passwords.take(), passwords);
    }
    tokio::time::sleep(Duration::from_secs(1)).await;
    server.attempt(&check(url, "")).await.unwrap_err();
    server.accepts.set(true);
    tokio::time::sleep(MIN_PAUSE).await;
    assert_eq!(server.attempt(&checks[0]).await, Ok(()));
}
