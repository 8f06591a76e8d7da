//! Redirects a request to an address that may contain the request's own path or query.

use axum::http::header::LOCATION;
use axum::http::{HeaderValue, StatusCode};
use axum::response::{IntoResponse as _, Response};

use crate::error::ApiError;

/// A temporary redirect. Unlike axum's, it accepts characters beyond ASCII, which clients such as
/// curl send unescaped.
pub(crate) fn temporary(target: &str) -> Response {
    match HeaderValue::from_bytes(target.as_bytes()) {
        Ok(target) => (StatusCode::TEMPORARY_REDIRECT, [(LOCATION, target)]).into_response(),
        Err(_) => {
            ApiError::bad_request("the address has a control character; escape it").into_response()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_unescaped_query_is_kept() {
        let response = temporary("/monitor/?host=bücher");
        assert_eq!(response.status(), StatusCode::TEMPORARY_REDIRECT);
        assert_eq!(response.headers()[LOCATION].as_bytes(), "/monitor/?host=bücher".as_bytes());
    }
}
