//! The extractors that give a handler the parts of its request: [`Context`], [`Body`] and the names
//! in the path.
//!
//! The query and the body are parsed only when the handler asks for them. So each handler decides
//! the order of its checks, and with it which error a request with several problems gets.

use std::marker::PhantomData;
use std::sync::Arc;

use axum::body::Bytes;
use axum::extract::rejection::BytesRejection;
use axum::extract::{FromRequest, FromRequestParts, Path, Request};
use axum::http::request::Parts;
use axum::http::{Extensions, HeaderMap, StatusCode};
use resources_model::contract::{HostName, parse_object};
use serde::de::DeserializeOwned;

use super::query::Query;
use crate::access::{ConnectionInfo, Visitor};
use crate::error::{ApiError, ApiResult};
use crate::state::AppState;

/// The maximum size of a request body. Only changes of settings and imports may be larger.
pub(super) const MAX_SMALL_BODY_BYTES: usize = 16 * 1024;

/// The author in the change log when the visitor has no name.
const ANONYMOUS_AUTHOR: &str = "a visitor";

/// The server's state, and everything about a request except its path and body.
///
/// The access middleware has already authenticated the visitor and checked the route's role.
pub(super) struct Context<V = Visitor> {
    pub(super) state: Arc<AppState>,
    pub(super) visitor: V,
    pub(super) connection: ConnectionInfo,
    pub(super) headers: HeaderMap,
    /// The query string as it was sent. Most handlers use [`query`](Self::query) instead.
    pub(super) raw_query: Option<String>,
}

/// The context of a route that needs no role. Among these routes, only the WebSocket can have a
/// visitor; the middleware authenticates nobody for the others.
pub(super) type PublicContext = Context<Option<Visitor>>;

impl FromRequestParts<Arc<AppState>> for PublicContext {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &Arc<AppState>) -> ApiResult<Self> {
        Ok(Self {
            state: Arc::clone(state),
            visitor: parts.extensions.get::<Visitor>().cloned(),
            connection: connection_info(&parts.extensions)?,
            headers: parts.headers.clone(),
            raw_query: parts.uri.query().map(str::to_owned),
        })
    }
}

impl FromRequestParts<Arc<AppState>> for Context {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &Arc<AppState>) -> ApiResult<Self> {
        let PublicContext { state, visitor, connection, headers, raw_query } =
            PublicContext::from_request_parts(parts, state).await?;
        let visitor = visitor.ok_or_else(ApiError::internal)?;
        Ok(Self { state, visitor, connection, headers, raw_query })
    }
}

impl<V> Context<V> {
    /// Parses the query, which may have only the `known` parameters.
    pub(super) fn query(&self, known: &[&str]) -> ApiResult<Query> {
        Query::parse(self.raw_query.as_deref(), known)
    }

    /// Parses the query, and ignores the parameters that are not `known`. This is for routes that
    /// were released without parameters: their clients may send some, such as `_=123` to bypass
    /// caches.
    pub(super) fn lenient_query(&self, known: &[&str]) -> ApiResult<Query> {
        Query::parse_lenient(self.raw_query.as_deref(), known)
    }

    /// Fails with 400 if the request has any parameter.
    pub(super) fn require_no_query(&self) -> ApiResult<()> {
        self.query(&[]).map(drop)
    }

    /// Fails with 423 if `--editing off` has made the dashboard read-only.
    pub(super) fn require_editing(&self) -> ApiResult<()> {
        if self.state.settings.args.edit.editing {
            return Ok(());
        }
        let message =
            "editing in the dashboard is locked (--editing off); change the files on the hub";
        Err(ApiError::new(StatusCode::LOCKED, message))
    }
}

impl Context {
    /// The visitor's name from the sign-in or the reverse proxy; `None` on a server without users.
    ///
    /// # Errors
    /// 403 if `--user-header` is set, but the request does not name a user.
    pub(super) fn user_name(&self) -> ApiResult<Option<Box<str>>> {
        match (&self.visitor.name, &self.state.settings.args.user_header) {
            (Some(name), _) => Ok(Some(name.clone())),
            (None, None) => Ok(None),
            (None, Some(header)) => {
                let message = format!("the header {header} does not name a user (--user-header)");
                Err(ApiError::new(StatusCode::FORBIDDEN, message))
            }
        }
    }

    /// The name on an acknowledgement or a silence: the visitor's, or else the request's `by`.
    pub(super) fn user_name_or(&self, by: Option<Box<str>>) -> ApiResult<Box<str>> {
        let name = self.user_name()?.or(by);
        name.ok_or_else(|| ApiError::bad_request("by is missing: it is your name"))
    }

    /// The name under which a change of settings or hosts is logged.
    pub(super) fn author(&self) -> ApiResult<String> {
        Ok(self.user_name()?.map_or_else(|| ANONYMOUS_AUTHOR.to_owned(), String::from))
    }
}

/// A request body that should be the JSON of a `T`.
pub(super) struct Body<T> {
    bytes: Result<Bytes, BytesRejection>,
    connection: ConnectionInfo,
    content: PhantomData<fn() -> T>,
}

impl<S: Send + Sync, T> FromRequest<S> for Body<T> {
    type Rejection = ApiError;

    async fn from_request(request: Request, state: &S) -> ApiResult<Self> {
        let connection = connection_info(request.extensions())?;
        Ok(Self {
            bytes: Bytes::from_request(request, state).await,
            connection,
            content: PhantomData,
        })
    }
}

impl<T: DeserializeOwned> Body<T> {
    pub(super) fn parse(self) -> ApiResult<T> {
        parse_object(&self.into_bytes()?).map_err(ApiError::bad_request)
    }

    /// Parses the body of a request that carries or returns a secret, and so must not use plain
    /// HTTP. The error never quotes the body; it names the expected `fields` instead.
    pub(super) fn parse_secret(self, fields: &str) -> ApiResult<T> {
        self.connection.require_private()?;
        serde_json::from_slice(&self.into_bytes()?)
            .map_err(|_| ApiError::bad_request(format!("the body must be an object with {fields}")))
    }

    fn into_bytes(self) -> ApiResult<Bytes> {
        // `name_body_limit` replaces the message of a 413.
        let message = "the body of the request cannot be read";
        self.bytes.map_err(|rejection| ApiError::new(rejection.status(), message))
    }
}

/// The `{host}` in the path of a route.
pub(super) struct HostPath(pub(super) HostName);

impl<S: Send + Sync> FromRequestParts<S> for HostPath {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> ApiResult<Self> {
        let NamePath(name) = NamePath::from_request_parts(parts, state).await?;
        super::host_name(&name).map(Self)
    }
}

/// The name of a check or an account in the path of a route.
pub(super) struct NamePath(pub(super) Box<str>);

impl<S: Send + Sync> FromRequestParts<S> for NamePath {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> ApiResult<Self> {
        let path = Path::<String>::from_request_parts(parts, state).await;
        Ok(Self(path.map_err(ApiError::bad_request)?.0.into()))
    }
}

/// Reads the [`ConnectionInfo`] that the access middleware adds to each request.
fn connection_info(extensions: &Extensions) -> ApiResult<ConnectionInfo> {
    extensions.get::<ConnectionInfo>().copied().ok_or_else(ApiError::internal)
}
