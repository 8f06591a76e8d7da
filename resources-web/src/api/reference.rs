//! Generates `docs/reference/openapi.json` and `routes.md` from the table of routes. The schemas
//! are derived from the types that the handlers send, and their descriptions from the doc comments
//! of these types.

mod markdown;
mod openapi;
mod schemas;

use resources_service::test_support::generated::keep_current;

use super::routes;

/// The text about the conventions that apply to all routes.
const CONVENTIONS: &str = include_str!("reference/conventions.md");

#[test]
fn generated_openapi_is_current() {
    let text = openapi::text(&openapi::document(&routes::all()), "");
    keep_current("docs/reference/openapi.json", &format!("{text}\n"));
}

#[test]
fn generated_routes_are_current() {
    let routes = routes::all();
    markdown::page(&routes, &openapi::document(&routes)).keep_current("routes.md");
}
