//! What each address needs. Pure.

use axum::http::Method;

use crate::users::Role;

/// What a request needs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Needed {
    /// Nothing: the page itself with its form to sign in, and health checks.
    Nothing,
    /// A visitor with this role or a higher one.
    Role(Role),
    /// Any visitor. Others get a WebSocket that closes at once: a page cannot see why a request for
    /// one was refused.
    Socket,
}

/// What a request for `path`, without the base path, needs.
pub(crate) fn needed(method: &Method, path: &str) -> Needed {
    match path {
        "/healthz" | "/readyz" | "/api/v1/session" | "/api/v1/socket-problem" => Needed::Nothing,
        // The broker checks the login, and `host add` its own secret.
        "/relay" => Needed::Nothing,
        "/ws" => Needed::Socket,
        "/metrics" => Needed::Role(Role::Viewer),
        _ if path.starts_with("/api/") && is_read(method) => Needed::Role(Role::Viewer),
        _ if path.starts_with("/api/") => Needed::Role(Role::Operator),
        _ => Needed::Nothing,
    }
}

/// Whether a request with this method changes nothing.
pub(super) fn is_read(method: &Method) -> bool {
    matches!(*method, Method::GET | Method::HEAD)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn viewers_look_and_operators_act() {
        for (method, path, expected) in [
            (Method::GET, "/", Needed::Nothing),
            (Method::GET, "/assets/index.js", Needed::Nothing),
            (Method::GET, "/healthz", Needed::Nothing),
            (Method::POST, "/api/v1/session", Needed::Nothing),
            (Method::GET, "/ws", Needed::Socket),
            (Method::GET, "/metrics", Needed::Role(Role::Viewer)),
            (Method::GET, "/api/v1/hosts", Needed::Role(Role::Viewer)),
            (Method::HEAD, "/api/v1/export", Needed::Role(Role::Viewer)),
            (Method::GET, "/api/v9/unknown", Needed::Role(Role::Viewer)),
            (Method::POST, "/api/v1/silences", Needed::Role(Role::Operator)),
            (Method::DELETE, "/api/v1/silences/a", Needed::Role(Role::Operator)),
            (Method::POST, "/api/v1/alerts/a/acknowledgement", Needed::Role(Role::Operator)),
        ] {
            assert_eq!(needed(&method, path), expected, "{method} {path}");
        }
    }
}
