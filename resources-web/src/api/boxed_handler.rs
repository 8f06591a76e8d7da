//! One type for the handlers of all routes. The compiler then builds axum's services around a handler
//! once and not for each route.

use std::sync::Arc;

use axum::extract::Request;
use axum::handler::Handler;
use axum::response::Response;
use futures_util::future::BoxFuture;

use crate::state::AppState;

type Responding = BoxFuture<'static, Response>;

#[derive(Clone)]
pub(super) struct BoxedHandler(Arc<dyn Fn(Request, Arc<AppState>) -> Responding + Send + Sync>);

impl BoxedHandler {
    pub(super) fn new<Extractors>(handler: impl Handler<Extractors, Arc<AppState>>) -> Self {
        Self(Arc::new(move |request, state| Box::pin(handler.clone().call(request, state))))
    }
}

impl Handler<(), Arc<AppState>> for BoxedHandler {
    type Future = Responding;

    fn call(self, request: Request, state: Arc<AppState>) -> Responding {
        (self.0)(request, state)
    }
}
