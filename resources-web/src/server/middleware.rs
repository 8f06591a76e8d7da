//! The checks that every request and WebSocket passes before its handler, in this order: the `Host`
//! header, the redirect to HTTPS, the `Origin` header, authentication, and the visitor's role.
//! Further layers here make sure that a client learns why its body was refused.

use std::net::{IpAddr, Ipv4Addr};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use axum::body::{Body, HttpBody as _};
use axum::extract::{Request, State};
use axum::http::header::{ACCEPT, WWW_AUTHENTICATE};
use axum::http::{HeaderValue, StatusCode};
use axum::middleware::Next;
use axum::response::{IntoResponse as _, Response};
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use resources_service::lock;
use tokio::time::timeout;

use crate::access::{
    AccessRules, AuthError, ConnectionInfo, LocalSocketOwner, Peer, Requirement, Transport,
    Visitor, bearer_token, forwarded, is_read,
};
use crate::error::{ApiError, ApiResult};
use crate::remedies::{self, RejectedRequest};
use crate::security::authority;
use crate::state::AppState;

/// How long the rest of a body is read after the response.
const LINGER: Duration = Duration::from_secs(2);

/// Rejects with error 421 a `Host` that is neither this server's name nor in `--allowed-host`.
pub(super) async fn check_host(
    State(state): State<Arc<AppState>>,
    request: Request,
    next: Next,
) -> Response {
    let authority = match authority(&request) {
        Ok(authority) => authority,
        Err(error) => return error.into_response(),
    };
    let host = authority.host();
    if state.settings.guard.allows_host(host) {
        return next.run(request).await;
    }
    let (status, connection) = (StatusCode::MISDIRECTED_REQUEST, connection_info(&state, &request));
    if wants_html(&request) {
        let remedy = RejectedRequest { hub_layout: state.settings.hub_layout, host, connection }
            .unknown_name();
        return remedies::page(status, "The hub does not know this name", &remedy);
    }
    let message = format_args!(
        "this server is not known as {host}, which {} asks for; its operator can allow the name with \
         --allowed-host",
        connection.peer
    );
    ApiError::new(status, message).into_response()
}

/// Makes every 413 name the limit of its route, whichever layer or handler has refused the body.
pub(super) async fn name_body_limit(
    State(base_path): State<Arc<str>>,
    request: Request,
    next: Next,
) -> Response {
    let path = request.uri().path();
    let limit = crate::api::body_limit(path.strip_prefix(&*base_path).unwrap_or(path));
    let response = next.run(request).await;
    let is_too_large = response.status() == StatusCode::PAYLOAD_TOO_LARGE;
    if is_too_large { ApiError::too_large(limit).into_response() } else { response }
}

/// Discards what a handler has left unread of a body, for at most [`LINGER`]. Closing the connection
/// at once would reset it, and a client that is still sending would lose the response. A reverse
/// proxy would then report 502 instead of our error.
pub(super) async fn discard_unread_body(request: Request, next: Next) -> Response {
    if request.body().is_end_stream() {
        return next.run(request).await;
    }
    let (head, body) = request.into_parts();
    let shared = Arc::new(Mutex::new(body.into_data_stream().fuse()));
    let [lent, rest] = [Arc::clone(&shared), shared]
        .map(|chunks| stream::poll_fn(move |cx| lock(&chunks).poll_next_unpin(cx)));
    let response = next.run(Request::from_parts(head, Body::from_stream(lent))).await;
    tokio::spawn(timeout(LINGER, rest.try_for_each(|_| async { Ok(()) })));
    response
}

/// Whether a browser is about to show the response to a person.
fn wants_html(request: &Request) -> bool {
    let accepted = request.headers().get(ACCEPT).and_then(|types| types.to_str().ok());
    accepted.is_some_and(|types| types.contains("text/html"))
}

/// Rejects a request that its sender may not make. Otherwise adds the [`ConnectionInfo`] and, if
/// the route requires one, the [`Visitor`] to the request.
pub(super) async fn check_access(
    State((state, rules)): State<(Arc<AppState>, Arc<AccessRules>)>,
    mut request: Request,
    next: Next,
) -> Response {
    let requirement = rules.requirement(request.method(), request.uri().path());
    let mut response = match admit(&state, requirement, &mut request).await {
        Ok(()) => next.run(request).await,
        Err(error) => error.into_response(),
    };
    if response.status() == StatusCode::UNAUTHORIZED {
        // HTTP requires this header with a 401. The scheme is `Bearer`, for which browsers show no
        // password dialog of their own.
        response.headers_mut().insert(WWW_AUTHENTICATE, HeaderValue::from_static("Bearer"));
    }
    response
}

/// Checks the origin, the credentials and the role of a request, as far as `requirement` demands.
async fn admit(state: &AppState, requirement: Requirement, request: &mut Request) -> ApiResult<()> {
    let connection = connection_info(state, request);
    // Check the origin of WebSockets and of requests that change something. A plain read needs no
    // check, because browsers do not let a foreign page see the response.
    if requirement == Requirement::Socket || !is_read(request.method()) {
        let is_https = connection.transport == Transport::Https;
        let checked = state.settings.guard.check_origin(request.headers(), is_https);
        checked.map_err(|message| ApiError::new(StatusCode::FORBIDDEN, message))?;
    }
    request.extensions_mut().insert(connection);
    if requirement == Requirement::Nothing {
        return Ok(());
    }
    let (headers, user_header) = (request.headers(), state.settings.args.user_header.as_ref());
    let authenticated = if request.extensions().get::<LocalSocketOwner>().is_some() {
        Ok(Visitor::owner())
    } else {
        state.access.authenticate(headers, user_header, connection).await
    };
    let visitor = match authenticated {
        Ok(visitor) => visitor,
        // Let an unauthenticated WebSocket request through, but without a `Visitor`. A browser does
        // not tell a page why a handshake failed, so `api/socket` accepts the WebSocket and closes
        // it at once, without any data, with a code that means "sign in".
        Err(
            AuthError::SignIn | AuthError::NeedsHttps(_) | AuthError::NoUsers | AuthError::NotOwner,
        ) if requirement == Requirement::Socket => {
            return Ok(());
        }
        Err(reason) => return Err(reason.into()),
    };
    if let Requirement::Role(role) = requirement
        && visitor.role < role
    {
        return Err(visitor.missing_role(role));
    }
    request.extensions_mut().insert(visitor);
    Ok(())
}

fn connection_info(state: &AppState, request: &Request) -> ConnectionInfo {
    // Without a known peer, assume an untrusted one without TLS.
    let unknown =
        Peer { address: IpAddr::V4(Ipv4Addr::UNSPECIFIED), is_tls: false, is_owner: false };
    let peer = request.extensions().get::<Peer>().copied().unwrap_or(unknown);
    let host = authority(request);
    let host = host.as_ref().map_or("", |authority| authority.host());
    ConnectionInfo::new(peer, host, request.headers(), &state.settings.args.trusted_proxy)
}

/// Redirects browsers on other hosts to HTTPS, if the server has a certificate.
pub(super) async fn redirect_to_https(
    State(state): State<Arc<AppState>>,
    request: Request,
    next: Next,
) -> Response {
    let path = request.uri().path();
    let is_health = path.ends_with("/healthz") || path.ends_with("/readyz");
    // Do not redirect health probes and requests with an API token. They come from programs, which
    // are allowed to use plain HTTP.
    let is_program = is_health || bearer_token(request.headers()).is_some();
    if !state.settings.has_tls() || is_program {
        return next.run(request).await;
    }
    let connection = connection_info(&state, &request);
    if connection.transport != Transport::Plain {
        return next.run(request).await;
    }
    // A header may still say that the browser used HTTPS. It then comes from an untrusted reverse
    // proxy, because with a trusted one the transport would not be `Plain`. The browser would come
    // back through the same proxy after each redirect, so respond with an error instead.
    let would_loop = forwarded::is_https(request.headers());
    let target = request.uri().path_and_query().map_or("/", |path| path.as_str());
    match authority(&request) {
        Ok(host) if would_loop && wants_html(&request) => {
            let rejected = RejectedRequest {
                hub_layout: state.settings.hub_layout,
                host: host.host(),
                connection,
            };
            let heading = "The hub does not trust this reverse proxy";
            remedies::page(StatusCode::FORBIDDEN, heading, &rejected.plain_http())
        }
        Ok(host) if !would_loop && is_read(request.method()) => {
            crate::redirect::temporary(&format!("https://{host}{target}"))
        }
        _ => ApiError::from(AuthError::NeedsHttps(connection.peer)).into_response(),
    }
}
