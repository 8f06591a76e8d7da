//! Builds the OpenAPI document from the table of routes and their descriptions.

use axum::http::Method;
use resources_service::test_support::generated::NOTICE;
use schemars::SchemaGenerator;
use serde_json::{Map, Value, json};

use super::{CONVENTIONS, schemas};
use crate::access::Requirement;
use crate::api::routes::{Route, is_ping};
use crate::error::ErrorBody;
use crate::operation::{JSON, Operation, Parameter, Response, Type};
use crate::protocol::{DashboardMessage, Message};

/// An error that the middleware or many handlers return, with a predicate that says which routes
/// can return it.
pub(super) struct CommonError {
    pub(super) status: u16,
    pub(super) meaning: &'static str,
    applies: fn(&Route, &Operation) -> bool,
}

pub(super) const COMMON_ERRORS: [CommonError; 9] = [
    CommonError {
        status: 400,
        meaning: "A parameter is unknown, given twice or not valid, or the body is not valid.",
        applies: |_, one| one.checks_query || !one.parameters.is_empty() || one.body.is_some(),
    },
    CommonError {
        status: 401,
        meaning: "The caller has to sign in, or to send a valid token.",
        applies: needs_role,
    },
    CommonError {
        status: 403,
        meaning: "The caller's role does not allow the request, or the request used plain HTTP \
                  from another host and has no token.",
        applies: needs_role,
    },
    CommonError {
        status: 403,
        meaning: "The request comes from a web page with a foreign origin.",
        applies: |route, _| {
            (route.method != Method::GET || route.requirement == Requirement::Socket)
                && !is_ping(route.path)
        },
    },
    CommonError {
        status: 403,
        meaning: "The request changes something, but has no `--user-header` header, and the \
                  caller is not signed in.",
        applies: |route, one| route.method != Method::GET && needs_role(route, one),
    },
    CommonError {
        status: 413,
        meaning: "The body is larger than 16 KiB, or 2 MiB for settings. The error names the limit.",
        applies: |_, one| one.body.is_some(),
    },
    CommonError {
        status: 421,
        meaning: "The `Host` header is not a name of this server.",
        applies: |route, _| !is_ping(route.path),
    },
    CommonError {
        status: 500,
        meaning: "The server failed; its log says why.",
        applies: needs_role,
    },
    CommonError {
        status: 503,
        meaning: "The users file cannot be used.",
        applies: |route, _| route.requirement != Requirement::Nothing,
    },
];

fn needs_role(route: &Route, _: &Operation) -> bool {
    matches!(route.requirement, Requirement::Role(_))
}

pub(super) fn document(routes: &[Route]) -> Value {
    let mut generator = schemas::generator();
    let mut paths = json!({});
    for route in routes {
        paths[route.path][route.method.as_str().to_lowercase()] = operation(route, &mut generator);
    }
    // OpenAPI cannot describe WebSocket messages, so they are only listed among the schemas.
    generator.subschema_for::<Message>();
    generator.subschema_for::<DashboardMessage>();
    json!({
        "openapi": "3.1.0",
        "info": {
            "title": "Resources",
            "version": "1",
            "summary": format!("The HTTP API of resources-web. {NOTICE}"),
            "description": CONVENTIONS,
        },
        "security": [{"session": []}, {"token": []}, {}],
        "paths": paths,
        "components": {
            "schemas": schemas::collected(generator),
            "securitySchemes": {
                "session": {
                    "type": "apiKey",
                    "in": "cookie",
                    "name": "resources_session_8888",
                    "description": "For browsers, from POST /api/v1/session. The cookie's name \
                        ends with the port in the URL. If the URL has no port, the name is \
                        resources_session.",
                },
                "token": {
                    "type": "http",
                    "scheme": "bearer",
                    "description": "For programs, from `resources user token`.",
                },
            },
        },
    })
}

fn operation(route: &Route, generator: &mut SchemaGenerator) -> Value {
    let mut description = (route.describe)();
    let in_path = description.parameters.iter().filter(|one| one.is_in_path).map(|one| one.name);
    let segments = route.path.split('/').filter_map(|one| one.strip_prefix('{')?.strip_suffix('}'));
    assert!(in_path.eq(segments), "describe the parameters in {}", route.path);
    for error in &COMMON_ERRORS {
        if (error.applies)(route, &description) {
            let meaning = &mut description.responses.entry(error.status).or_default().meaning;
            *meaning += if meaning.is_empty() { "" } else { " Or: " };
            *meaning += error.meaning;
        }
    }
    let responses = description.responses.iter();
    let responses =
        responses.map(|(status, one)| (status.to_string(), response(*status, one, generator)));
    let mut described =
        json!({"summary": description.summary, "responses": Map::from_iter(responses)});
    described["operationId"] = operation_id(route).into();
    match route.requirement {
        Requirement::Nothing if description.needs_session => {
            described["security"] = json!([{"session": []}]);
        }
        Requirement::Nothing => described["security"] = json!([]),
        Requirement::Role(role) => described["x-role"] = json!(role),
        Requirement::Socket => {}
    }
    if !description.details.is_empty() {
        described["description"] = description.details.into();
    }
    if !description.parameters.is_empty() {
        described["parameters"] = description.parameters.iter().map(parameter).collect();
    }
    if let Some(body) = description.body {
        let content = content(&[(JSON, body)], generator);
        described["requestBody"] = json!({"required": true, "content": content});
    } else if description.is_upload {
        described["requestBody"] =
            json!({"required": true, "content": {"application/octet-stream": {}}});
    }
    described
}

fn parameter(parameter: &Parameter) -> Value {
    let Parameter { name, is_in_path, meaning, schema, example } = parameter;
    json!({
        "name": name,
        "in": if *is_in_path { "path" } else { "query" },
        "required": is_in_path,
        "description": meaning,
        "schema": schema,
        "example": example,
    })
}

fn response(status: u16, response: &Response, generator: &mut SchemaGenerator) -> Value {
    let error: [(_, Type); 1] = [(JSON, SchemaGenerator::subschema_for::<ErrorBody<'_>>)];
    let types = match &*response.content {
        [] if status < 400 => return json!({"description": response.meaning}),
        [] => &error,
        types => types,
    };
    json!({"description": response.meaning, "content": content(types, generator)})
}

fn content(types: &[(&str, Type)], generator: &mut SchemaGenerator) -> Value {
    types.iter().map(|(media, schema)| (*media, json!({"schema": schema(generator)}))).collect()
}

/// Formats `value` as JSON with each short part on one line, which makes the file a third as long.
pub(super) fn text(value: &Value, indent: &str) -> String {
    const LINE: usize = 200;
    let (compact, inner) = (value.to_string(), format!("{indent}  "));
    let (open, lines, close): (_, Vec<String>, _) = match value {
        _ if compact.len() <= LINE => return compact,
        Value::Array(items) => ('[', items.iter().map(|item| text(item, &inner)).collect(), ']'),
        Value::Object(fields) => {
            let line = |(name, field)| format!("{}: {}", json!(name), text(field, &inner));
            ('{', fields.iter().map(line).collect(), '}')
        }
        _ => return compact,
    };
    format!("{open}\n{inner}{}\n{indent}{close}", lines.join(&format!(",\n{inner}")))
}

/// Derives an id such as `get_hosts_by_host_history`, which changes only when the route does.
fn operation_id(route: &Route) -> String {
    let path = route
        .path
        .strip_prefix("/api/v1")
        .map_or_else(|| format!("site{}", route.path), String::from);
    let path = path.replace('{', "by_") + if path.ends_with('/') { "index" } else { "" };
    let words = path.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty());
    words.fold(route.method.as_str().to_lowercase(), |id, word| id + "_" + word)
}

#[test]
fn each_operation_has_its_own_id() {
    let routes = crate::api::routes::all();
    let ids: std::collections::BTreeSet<_> = routes.iter().map(operation_id).collect();
    assert_eq!(ids.len(), routes.len());
    assert!(ids.contains("get_hosts_by_host_history"));
}
