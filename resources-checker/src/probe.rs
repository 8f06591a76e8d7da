//! Makes one attempt at a check's target. The submodules have what the protocols share, such as
//! connections, TLS, and the [`Trace`] in which an attempt records its progress.
//!
//! Whether a failed attempt is retried, and when, is decided in the module `schedule`.

pub(crate) mod budget;
pub(crate) mod client;
pub(crate) mod connection;
pub(crate) mod content;
pub(crate) mod expectation;
pub(crate) mod http1;
pub(crate) mod json;
mod lookup;
pub(crate) mod route;
pub(crate) mod shared;
pub(crate) mod starttls;
pub(crate) mod tls;
pub(crate) mod tls_error;
pub(crate) mod trace;
mod uplink;

use std::any::Any;
use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use tokio::time::{Instant, timeout_at};

use self::budget::{Budget, Lease, Turn};
use self::client::AnyClient;
use self::route::Route;
use self::trace::Trace;
use crate::outcome::{Outcome, Status};

/// What a check connects to, and what it expects.
pub(crate) struct Probe {
    pub(crate) route: Route,
    pub(crate) client: Box<dyn AnyClient>,
    pub(crate) certificate_days: Option<u16>,
    pub(crate) turn: Turn,
}

impl PartialEq for Probe {
    fn eq(&self, other: &Self) -> bool {
        (&self.route, self.certificate_days) == (&other.route, other.certificate_days)
            && self.client.equals(&*other.client)
    }
}

/// Prints only the description, because the fields contain secrets.
impl fmt::Debug for Probe {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.describe())
    }
}

impl Probe {
    /// Makes one attempt. If `budget` has no room for the response, it waits and starts over. The
    /// wait is not part of `timeout` or of the response time, and ends after `max_wait`.
    pub(crate) async fn attempt(
        &self,
        timeout: Duration,
        max_wait: Duration,
        budget: &'static Budget,
    ) -> Outcome {
        let (until, mut refused) = (Instant::now() + max_wait, None);
        loop {
            let lease = match Lease::take(budget, &self.turn, refused, until).await {
                Ok(lease) => Arc::new(lease),
                Err(status) => return status.into(),
            };
            let outcome = self.call(Trace::new(timeout, Arc::clone(&lease))).await;
            // A reservation is the largest lease of its pool, so each pool refuses at most once.
            refused = lease.end();
            if refused.is_none() {
                return outcome;
            }
        }
    }

    async fn call(&self, mut trace: Trace) -> Outcome {
        trace.certificate_days = self.certificate_days;
        let timeout = trace.time_left();
        let status = loop {
            match timeout_at(trace.deadline, self.client.start(&self.route, &mut trace)).await {
                Ok(Ok(())) => {
                    break self.warning().map_or(Status::Passed, |it| Status::Degraded(it.into()));
                }
                Ok(Err(status)) => break status,
                Err(_) if trace.start_over(timeout) => {}
                Err(_) => break trace.timed_out(),
            }
        };
        let called = std::mem::take(&mut trace.called);
        uplink::blame_lost_uplink(trace.finish(status), &called)
    }

    /// The client, if it is of the type `T`.
    pub(crate) fn client_as<T: Any>(&self) -> Option<&T> {
        <dyn Any>::downcast_ref(&*self.client)
    }

    pub(crate) fn warning(&self) -> Option<&'static str> {
        self.client.warning(&self.route)
    }

    pub(crate) fn describe(&self) -> String {
        let mut parts = self.client.describe();
        parts.extend(self.route.address.map(|address| format!("at {address}")));
        parts.extend(self.route.family.map(|family| format!("over {family}")));
        parts.extend(self.route.source.map(|source| format!("from {source}")));
        parts.extend(self.route.proxy.as_ref().map(|_| "through a proxy".to_owned()));
        parts.join(", ")
    }
}

#[cfg(test)]
pub(crate) mod tests;
