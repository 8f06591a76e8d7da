//! Looks up what a request requires of its visitor, by its method and path. It does no I/O.

use axum::http::Method;
use resources_accounts::Role;

/// What a route requires of its visitor.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Requirement {
    /// No authentication, as for the dashboard's files, signing in and health checks.
    Nothing,
    /// A visitor with this role or a higher one.
    Role(Role),
    /// Any authenticated visitor; for the WebSocket. Other visitors are not rejected, but get a
    /// WebSocket that closes at once with a special code, because a browser does not tell a page
    /// why a handshake failed.
    Socket,
}

/// The method, path and requirement of every route.
#[derive(Debug)]
pub(crate) struct AccessRules(Vec<(Method, &'static str, Requirement)>);

impl FromIterator<(Method, &'static str, Requirement)> for AccessRules {
    fn from_iter<I: IntoIterator<Item = (Method, &'static str, Requirement)>>(routes: I) -> Self {
        Self(routes.into_iter().collect())
    }
}

impl AccessRules {
    /// Returns the requirement of a request. `path` does not include the base path.
    pub(crate) fn requirement(&self, method: &Method, path: &str) -> Requirement {
        let method = if is_read(method) { &Method::GET } else { method };
        let route =
            self.0.iter().find(|(expected, pattern, _)| expected == method && fits(pattern, path));
        match route {
            Some((.., requirement)) => *requirement,
            // The dashboard's files.
            None if !path.starts_with("/api/") => Requirement::Nothing,
            // An unknown API route still needs a role, so that only signed-in visitors get its 404
            // or 405.
            None if is_read(method) => Requirement::Role(Role::Viewer),
            None => Requirement::Role(Role::Operator),
        }
    }
}

/// Whether `path` matches `pattern`, in which `{name}` stands for one segment.
fn fits(pattern: &str, path: &str) -> bool {
    let mut segments = path.split('/');
    let is_next = |expected: &str| {
        segments.next().is_some_and(|one| expected == one || expected.starts_with('{'))
    };
    pattern.split('/').all(is_next) && segments.next().is_none()
}

/// Whether a request with this method changes nothing.
pub(crate) fn is_read(method: &Method) -> bool {
    matches!(*method, Method::GET | Method::HEAD)
}
