use std::cell::Cell;

use futures_util::future::join_all;

use super::*;
use crate::Check;
use crate::probe::budget::Lease;
use crate::probe::tests::check;
use crate::probe::trace::failed;
use crate::protocol::database::WRONG_PASSWORD;
use crate::protocol::redis::Redis;

const TIMEOUT: Duration = Duration::from_secs(10);

/// A server that counts the passwords that it gets. It is a pooler without the database `typo`,
/// whose database `hangs` never responds. A check of `unbound` gives up before its password.
#[derive(Default)]
struct Server {
    passwords: Cell<u32>,
    accepts: Cell<bool>,
    is_down: Cell<bool>,
    delay: Cell<Duration>,
}

impl Server {
    async fn attempt(&self, check: &Check) -> Result<(), Status> {
        let database = &check.probe.client_as::<Redis>().unwrap().0;
        let mut trace = Trace::new(TIMEOUT, Lease::detached().into());
        let attempt = async |may_sign_in: bool, _: &mut Trace| {
            tokio::time::sleep(Duration::from_millis(10) + self.delay.get()).await;
            if database.name == "hangs" {
                std::future::pending::<()>().await;
            }
            if database.name == "unbound" {
                return database.refused("no channel binding");
            }
            if self.is_down.get() {
                return Err(failed("refused"));
            }
            self.passwords.set(self.passwords.get() + u32::from(may_sign_in));
            let is_refused = may_sign_in && !self.accepts.get();
            match &*database.name {
                _ if is_refused => database.refused_password(WRONG_PASSWORD),
                "typo" if may_sign_in => database.refused_by_pooler(),
                _ => Ok(()),
            }
        };
        let result = loop {
            let run = database.avoiding_lockout(&check.probe.route, &mut trace, attempt);
            match timeout(TIMEOUT, run).await {
                Ok(result) => break result,
                Err(_) if trace.start_over(TIMEOUT) => {}
                Err(_) => break Err(trace.timed_out()),
            }
        };
        let is_refused = matches!(result, Err(Status::Unknown(_))) && database.name != "unbound";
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

#[tokio::test(start_paused = true)]
async fn a_slow_server_gets_a_wrong_password_once() {
    let server = Server { delay: Duration::from_secs(3).into(), ..Server::default() };
    let checks: Vec<_> = (0..9).map(|_| check("redis://:old@slow-refusal.test", "")).collect();
    for _ in 0..2 {
        for result in join_all(checks.iter().map(|it| server.attempt(it))).await {
            assert_eq!(result.unwrap_err().kind(), Some(CauseKind::Password));
        }
    }
    assert_eq!(server.passwords.take(), 1);
}

#[tokio::test(start_paused = true)]
async fn waiting_for_other_checks_does_not_make_a_slow_server_down() {
    let server = Server { accepts: true.into(), ..Server::default() };
    let checks: Vec<_> = (0..9).map(|_| check("redis://:right@slow.test", "")).collect();
    for seconds in [6, 4, 8, 9, 9] {
        server.delay.set(Duration::from_secs(seconds));
        let results = join_all(checks.iter().map(|it| server.attempt(it))).await;
        assert!(results.iter().all(Result::is_ok), "{seconds}: {results:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_server_that_hangs_from_the_start_is_down_for_all_checks() {
    let server = Server { delay: TIMEOUT.into(), ..Server::default() };
    let checks: Vec<_> = (0..3).map(|_| check("redis://:p@hanging.test", "")).collect();
    for result in join_all(checks.iter().map(|it| server.attempt(it))).await {
        assert!(matches!(result, Err(Status::Failed(_))), "{result:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_refused_database_pauses_only_its_own_checks() {
    let server = Server { accepts: true.into(), ..Server::default() };
    let [typo, shop] = ["typo", "shop"].map(|it| check(&format!("redis://:p@pool.test/{it}"), ""));
    for passwords in [2, 1, 1] {
        assert!(server.attempt(&typo).await.is_err());
        assert_eq!(server.attempt(&shop).await, Ok(()));
        assert_eq!(server.passwords.take(), passwords);
    }
}

#[tokio::test(start_paused = true)]
async fn a_database_that_hangs_does_not_make_another_with_its_login_down() {
    let server = Server { accepts: true.into(), ..Server::default() };
    let checks = ["hangs", "shop"].map(|it| check(&format!("redis://:p@half.test/{it}"), ""));
    let results = join_all(checks.iter().map(|it| server.attempt(it))).await;
    assert!(matches!(*results, [Err(Status::Failed(_)), Ok(())]), "{results:?}");
}

#[tokio::test(start_paused = true)]
async fn an_attempt_that_sent_no_password_does_not_vouch_for_it() {
    let server = Server { delay: Duration::from_secs(3).into(), ..Server::default() };
    let new = |name| check(&format!("redis://:old@untried.test/{name}"), "");
    let checks = ["unbound", "a", "b", "c"].map(new);
    join_all(checks.iter().map(|it| server.attempt(it))).await;
    assert_eq!(server.passwords.take(), 1);
    server.attempt(&new("unbound")).await.unwrap_err();
    server.attempt(&checks[1]).await.unwrap_err();
    assert_eq!(server.passwords.take(), 0);
}
