//! Defines what the client of a protocol must do.

use std::any::Any;

use futures_util::future::BoxFuture;

use super::route::Route;
use super::trace::Trace;
use crate::outcome::Status;

/// The settings of one check that belong to its protocol. Equal clients make the same attempts.
pub(crate) trait Client: PartialEq + Send + Sync + 'static {
    /// What the client does and expects, in phrases without secrets.
    fn describe(&self) -> Vec<String>;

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
    fn phrases(&self) -> Vec<String>;

    fn start<'a>(
        &'a self,
        route: &'a Route,
        trace: &'a mut Trace,
    ) -> BoxFuture<'a, Result<(), Status>>;

    fn equals(&self, other: &dyn Any) -> bool;
}

impl<T: Client> AnyClient for T {
    fn phrases(&self) -> Vec<String> {
        self.describe()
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
