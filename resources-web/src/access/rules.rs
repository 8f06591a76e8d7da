//! What each address needs. Pure.

use axum::http::Method;
use resources_accounts::Role;

/// What a request needs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Requirement {
    /// Nothing: the page itself with its form to sign in, and health checks.
    Nothing,
    /// A visitor with this role or a higher one.
    Role(Role),
    /// Any visitor. Others get a WebSocket that closes at once: a page cannot see why a request for
    /// one was refused.
    Socket,
}

/// Method, path and need of every route.
#[derive(Debug)]
pub(crate) struct AccessRules(Vec<(Method, &'static str, Requirement)>);

impl FromIterator<(Method, &'static str, Requirement)> for AccessRules {
    fn from_iter<I: IntoIterator<Item = (Method, &'static str, Requirement)>>(routes: I) -> Self {
        Self(routes.into_iter().collect())
    }
}

impl AccessRules {
    /// What a request for `path`, without the base path, needs.
    pub(crate) fn requirement(&self, method: &Method, path: &str) -> Requirement {
        let method = if is_read(method) { &Method::GET } else { method };
        let route =
            self.0.iter().find(|(expected, pattern, _)| expected == method && fits(pattern, path));
        match route {
            Some((.., requirement)) => *requirement,
            // The files of the page.
            None if !path.starts_with("/api/") => Requirement::Nothing,
            None if is_read(method) => Requirement::Role(Role::Viewer),
            None => Requirement::Role(Role::Operator),
        }
    }
}

/// Whether `path` is one of those of a route, in whose `pattern` a `{name}` stands for one segment.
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
