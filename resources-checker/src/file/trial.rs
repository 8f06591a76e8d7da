//! Runs a check once for the dashboard's Test button.

use std::sync::Arc;
use std::time::{Duration, Instant};

use resources_model::checks::Verdict;
use resources_service::editing::CheckTrial;

use super::target::Target;
use crate::check::Check;
use crate::outcome::{CauseKind, Outcome, Status};
use crate::probe::route::Route;

/// Together, these are below the 14 s for which the web server waits.
const TIMEOUT: Duration = Duration::from_secs(10);
const OTHER_SCHEME_TIMEOUT: Duration = Duration::from_secs(3);

pub(super) async fn run(check: Check) -> CheckTrial {
    let started = Instant::now();
    let mut outcome = attempt_within(&check, TIMEOUT).await;
    let duration = outcome.duration.unwrap_or_else(|| started.elapsed());
    let may_be_scheme = matches!(outcome.status, Status::Failed(_)) && !speaks_scheme(&outcome);
    if check.timeout > TIMEOUT && duration >= TIMEOUT {
        outcome.status = Status::Unknown("no result within the 10 s of a test".into());
    }
    CheckTrial {
        verdict: match outcome.status {
            Status::Passed | Status::Degraded(_) => Verdict::Up,
            Status::Failed(_) => Verdict::Down,
            Status::Unknown(_) => Verdict::Unknown,
        },
        cause: outcome.status.cause().map(|cause| match outcome.next_login_ms {
            Some(_) => format!("{cause}; repeated tests can lock the account"),
            None => cause.to_owned(),
        }),
        duration_us: duration.as_micros().try_into().unwrap_or(u64::MAX),
        expires_ms: outcome.expires_ms,
        other_scheme: if may_be_scheme { working_scheme(&check).await } else { None },
        needs: match outcome.status.kind() {
            Some(CauseKind::Needs(key)) => Some(key.to_owned()),
            _ => None,
        },
    }
}

/// The interval is shortened too, as it limits the wait for memory.
async fn attempt_within(check: &Check, time: Duration) -> Outcome {
    Check { timeout: check.timeout.min(time), every: time, ..check.clone() }.attempt().await
}

/// Whether the target understood the scheme. Many HTTPS servers respond to plain HTTP with 400.
fn speaks_scheme(outcome: &Outcome) -> bool {
    outcome.certificate.is_some()
        || outcome.phases.response.is_some()
            && outcome.status.kind() != Some(CauseKind::HttpStatus(400))
}

/// The protocol's other scheme, if the target speaks it. That attempt has only the check's host, port
/// and route, as its secrets were entered for the first scheme.
async fn working_scheme(check: &Check) -> Option<String> {
    let (first, rest) = check.target.split_once("://")?;
    let (scheme, _) =
        Target::parse(&check.target).ok()?.protocol.schemes.iter().find(|it| it.0 != first)?;
    let mut other = Check::from_url(&format!("{scheme}://{rest}")).ok()?;
    let route = &mut Arc::get_mut(&mut other.probe)?.route;
    *route = Route { port: route.port, ..check.probe.route.clone() };
    let outcome = attempt_within(&other, OTHER_SCHEME_TIMEOUT).await;
    // A redirect back to the first scheme is a response too, but ends in the same failure.
    let has_ended_well = matches!(outcome.status.kind(), None | Some(CauseKind::HttpStatus(_)));
    (speaks_scheme(&outcome) && (has_ended_well || outcome.certificate.is_some()))
        .then(|| (*scheme).to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::probe::tests::{Server, check, ok};

    #[tokio::test]
    async fn the_other_scheme_is_tried_without_secrets_and_only_if_the_first_is_not_spoken() {
        let server = Server::saying(ok("hello")).await;
        let url = server.url("https") + "/hidden";
        let trial = run(check(&url, "headers.Key = 'hidden'")).await;
        assert_eq!((trial.verdict, trial.other_scheme.as_deref()), (Verdict::Down, Some("http")));
        assert!(!server.requests().concat().contains("hidden"));
        let before = server.requests().len();
        let trial = run(check(&server.url("http"), "contains = 'ok'")).await;
        assert_eq!(trial.cause.as_deref(), Some("status 200, but the text \"ok\" is missing"));
        assert_eq!((trial.other_scheme, server.requests().len()), (None, before + 1));
    }
}
