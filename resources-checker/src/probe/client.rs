//! Defines what the client of a protocol must do.

use std::any::Any;
use std::sync::{Mutex, MutexGuard, PoisonError};

use futures_util::future::BoxFuture;

use super::route::Route;
use super::trace::Trace;
use crate::outcome::Status;

/// The settings of one check that belong to its protocol. Equal clients make the same attempts.
pub(crate) trait Client: PartialEq + Send + Sync + 'static {
    /// What the client does and expects, in phrases without secrets.
    fn describe(&self) -> Vec<String>;

    /// Why this check is a bad idea, with the remedy.
    fn warning(&self, _route: &Route) -> Option<&'static str> {
        None
    }

    /// Makes one attempt, which is cancelled at the deadline. Connections must go over `route`, which
    /// provides the proxy, the address family and the times of the first phases.
    fn attempt(
        &self,
        route: &Route,
        trace: &mut Trace,
    ) -> impl Future<Output = Result<(), Status>> + Send;
}

/// A [`Client`] of any protocol.
pub(crate) trait AnyClient: Any + Send + Sync {
    fn describe(&self) -> Vec<String>;

    fn warning(&self, route: &Route) -> Option<&'static str>;

    fn start<'a>(
        &'a self,
        route: &'a Route,
        trace: &'a mut Trace,
    ) -> BoxFuture<'a, Result<(), Status>>;

    fn equals(&self, other: &dyn Any) -> bool;
}

impl<T: Client> AnyClient for T {
    fn describe(&self) -> Vec<String> {
        Client::describe(self)
    }

    fn warning(&self, route: &Route) -> Option<&'static str> {
        Client::warning(self, route)
    }

    fn start<'a>(
        &'a self,
        route: &'a Route,
        trace: &'a mut Trace,
    ) -> BoxFuture<'a, Result<(), Status>> {
        Box::pin(self.attempt(route, trace))
    }

    fn equals(&self, other: &dyn Any) -> bool {
        other.downcast_ref() == Some(self)
    }
}

/// What a client remembers between attempts. It is no setting, so it does not count in comparisons.
#[derive(Default)]
pub(crate) struct Remembered<T>(Mutex<T>);

impl<T> Remembered<T> {
    pub(crate) fn lock(&self) -> MutexGuard<'_, T> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl<T> PartialEq for Remembered<T> {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}
