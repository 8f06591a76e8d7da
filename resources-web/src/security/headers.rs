//! Adds the security headers, such as the content security policy, to every response.

use axum::http::header::{CACHE_CONTROL, CONTENT_SECURITY_POLICY, X_FRAME_OPTIONS};
use axum::http::{HeaderName, HeaderValue};
use axum::response::Response;

use crate::error::unify_error;

/// Allows only resources from this server, with no inline code and no framing. `connect-src 'self'`
/// covers the WebSocket on the same host and port, and `script-src 'self'` the dashboard's worker.
const POLICY: &str = "default-src 'none'; script-src 'self'; style-src 'self'; \
                      img-src 'self' data:; font-src 'self'; connect-src 'self'; \
                      manifest-src 'self'; base-uri 'none'; form-action 'none'; \
                      frame-ancestors 'none'";

const HEADERS: [(&str, &str); 6] = [
    ("content-security-policy", POLICY),
    ("x-content-type-options", "nosniff"),
    ("referrer-policy", "no-referrer"),
    ("cross-origin-opener-policy", "same-origin"),
    ("cross-origin-resource-policy", "same-origin"),
    (
        "permissions-policy",
        "camera=(), display-capture=(), geolocation=(), microphone=(), payment=(), usb=()",
    ),
];

/// Adds the headers to a response, including an error. Only the status page and the remedy pages
/// set some of their own.
pub(crate) async fn add_headers(response: Response) -> Response {
    let mut response = unify_error(response);
    let headers = response.headers_mut();
    // A response with its own content security policy, such as the status page, may allow certain
    // sites to frame it. `X-Frame-Options` cannot list sites, so leave it out then.
    if !headers.contains_key(CONTENT_SECURITY_POLICY) {
        headers.insert(X_FRAME_OPTIONS, HeaderValue::from_static("DENY"));
    }
    for (name, value) in HEADERS {
        headers.entry(HeaderName::from_static(name)).or_insert(HeaderValue::from_static(value));
    }
    // Responses that may be cached, such as the dashboard's files, have already set this header.
    headers.entry(CACHE_CONTROL).or_insert(HeaderValue::from_static("no-store"));
    response
}
