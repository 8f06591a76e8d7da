//! The table of all routes. The router, the access rules and the reference are built from it.

use std::collections::BTreeSet;
use std::sync::Arc;

use axum::Router;
use axum::extract::{DefaultBodyLimit, Request, State};
use axum::handler::Handler;
use axum::http::Method;
use axum::middleware::from_fn;
use axum::response::Response;
use axum::routing::{MethodFilter, MethodRouter, any, get, on};
use futures_util::future::BoxFuture;
use resources_accounts::Role;
use resources_accounts::oidc::CALLBACK_PATH;
use resources_core::bus::RELAY_PATH;

use super::request::MAX_SMALL_BODY_BYTES;
use super::users::{self, accounts, first_admin, own_password};
use super::{
    alerts, ca_certificate, check_import, checks, counts, diagnosis, export, forecasts, history,
    host_management, hosts, items, jobs, metric_names, metrics, processes, readiness, relay,
    routing, second_factor, session, settings, silences, socket, sso, status_page,
    threshold_replay, thresholds, uptime, usual,
};
use crate::access::{AccessRules, Requirement};
use crate::base_path::BasePath;
use crate::defaults::MAX_BODY_BYTES;
#[cfg(test)]
use crate::operation::Operation;
use crate::pings::request::{HEALTHCHECKS, KUMA};
use crate::state::AppState;

const ANYBODY: Requirement = Requirement::Nothing;
const VIEWER: Requirement = Requirement::Role(Role::Viewer);
const OPERATOR: Requirement = Requirement::Role(Role::Operator);
const ADMIN: Requirement = Requirement::Role(Role::Admin);

/// One method at one path.
pub(super) struct Route {
    pub(super) method: Method,
    /// The path without the base path. `{name}` stands for one segment.
    pub(super) path: &'static str,
    pub(super) requirement: Requirement,
    handler: MethodRouter<Arc<AppState>>,
    #[cfg(test)]
    pub(super) describe: fn() -> Operation,
}

type Responding = BoxFuture<'static, Response>;

/// One type for the handlers of all routes, so that the compiler builds axum's services around a
/// handler once, and not for each route.
#[derive(Clone)]
struct BoxedHandler(Arc<dyn Fn(Request, Arc<AppState>) -> Responding + Send + Sync>);

impl BoxedHandler {
    fn new<Extractors>(handler: impl Handler<Extractors, Arc<AppState>>) -> Self {
        Self(Arc::new(move |request, state| Box::pin(handler.clone().call(request, state))))
    }
}

impl Handler<(), Arc<AppState>> for BoxedHandler {
    type Future = Responding;

    fn call(self, request: Request, state: Arc<AppState>) -> Responding {
        (self.0)(request, state)
    }
}

macro_rules! table {
    ($($method:ident $path:expr, $requirement:expr, $handler:path, $describe:path;)*) => {
        vec![$(Route {
            method: Method::$method,
            path: $path,
            requirement: $requirement,
            handler: on(MethodFilter::$method, BoxedHandler::new($handler)),
            #[cfg(test)]
            describe: $describe,
        }),*]
    };
}

/// Lists each route with its method, path, required role, handler, and description for the
/// reference.
pub(super) fn all() -> Vec<Route> {
    table! {
        GET "/api/v1/counts", VIEWER, counts::counts, counts::describe;
        GET "/api/v1/hosts", VIEWER, hosts::hosts, hosts::describe_all;
        GET "/api/v1/hosts/{host}", VIEWER, hosts::host, hosts::describe_one;
        GET "/api/v1/hosts/{host}/name", VIEWER, hosts::name, hosts::describe_name;
        GET "/api/v1/hosts/{host}/history", VIEWER, history::history, history::describe;
        GET "/api/v1/hosts/{host}/series", VIEWER, history::series, history::describe_series;
        GET "/api/v1/hosts/{host}/processes", VIEWER, processes::processes, processes::describe;
        GET "/api/v1/hosts/{host}/usual", VIEWER, usual::usual, usual::describe;
        GET "/api/v1/hosts/{host}/changes", VIEWER, diagnosis::changes, diagnosis::describe_changes;
        GET "/api/v1/hosts/{host}/rules", VIEWER, hosts::rules, hosts::describe_rules;
        GET "/api/v1/hosts/{host}/runs", VIEWER, history::runs, history::describe_runs;
        GET "/api/v1/hosts/{host}/uptime", VIEWER, uptime::host_uptime, uptime::describe_host_uptime;
        GET "/api/v1/forecasts", VIEWER, forecasts::forecasts, forecasts::describe;
        GET "/api/v1/checks", VIEWER, checks::checks, checks::describe_all;
        GET "/api/v1/checks/{check}", VIEWER, checks::check, checks::describe_one;
        GET "/api/v1/checks/{check}/uptime", VIEWER, uptime::check_uptime, uptime::describe_check_uptime;
        GET "/api/v1/checks/{check}/channels", VIEWER, routing::channels, routing::describe_channels;
        GET "/api/v1/jobs/{job}/runs", VIEWER, jobs::runs, jobs::describe_runs;
        GET "/api/v1/next-runs", VIEWER, jobs::next_runs, jobs::describe_next_runs;
        POST check_import::PATH, ADMIN, check_import::convert, check_import::describe;
        GET "/api/v1/uptime", VIEWER, uptime::uptime, uptime::describe_uptime;
        GET "/api/v1/outages", VIEWER, uptime::outages, uptime::describe_outages;
        GET "/api/v1/machines", ADMIN, host_management::list, host_management::describe::list;
        POST "/api/v1/machines/offers", ADMIN, host_management::create_command, host_management::describe::create_command;
        DELETE "/api/v1/machines/offers/{id}", ADMIN, host_management::cancel, host_management::describe::cancel;
        POST "/api/v1/machines/removals", ADMIN, host_management::remove, host_management::describe::remove;
        GET "/api/v1/machines/changes", ADMIN, host_management::changes, host_management::describe::changes;
        POST "/api/v1/machines/changes/{id}/undo", ADMIN, host_management::undo, host_management::describe::undo;
        GET "/api/v1/items", VIEWER, items::items, items::describe;
        GET "/api/v1/metrics", VIEWER, metric_names::metric_names, metric_names::describe;
        GET "/api/v1/export", VIEWER, export::export, export::describe;
        GET "/api/v1/history", VIEWER, history::status, history::describe_status;
        GET "/api/v1/alerting", VIEWER, alerts::alerting, alerts::describe_alerting;
        GET "/api/v1/matches", VIEWER, routing::matches, routing::describe_matches;
        GET "/api/v1/offline-alerts", VIEWER, thresholds::offline, thresholds::describe_offline;
        GET "/api/v1/limit-replay", VIEWER, threshold_replay::replay, threshold_replay::describe;
        GET "/api/v1/alerts", VIEWER, alerts::alerts, alerts::describe;
        GET "/api/v1/alerts/{id}", VIEWER, diagnosis::alert, diagnosis::describe_alert;
        POST "/api/v1/alerts/{id}/acknowledgement", OPERATOR,
            alerts::acknowledge, alerts::describe_acknowledge;
        DELETE "/api/v1/alerts/{id}/acknowledgement", OPERATOR,
            alerts::unacknowledge, alerts::describe_unacknowledge;
        GET "/api/v1/silences", VIEWER, silences::silences, silences::describe;
        POST "/api/v1/silences", OPERATOR, silences::begin, silences::describe_begin;
        DELETE "/api/v1/silences/{id}", OPERATOR, silences::end, silences::describe_end;
        POST "/api/v1/label-silences", OPERATOR,
            silences::begin_for_label, silences::describe_for_label;
        GET "/api/v1/settings", VIEWER, settings::overview, settings::describe::overview;
        GET "/api/v1/settings/{part}", VIEWER, settings::show, settings::describe::show;
        GET "/api/v1/settings/{part}/text", VIEWER, settings::text, settings::describe::text;
        GET "/api/v1/settings/{part}/changes", OPERATOR,
            settings::changes, settings::describe::changes;
        POST "/api/v1/settings/{part}/changes", OPERATOR,
            settings::change, settings::describe::change;
        POST "/api/v1/settings/{part}/changes/{id}/undo", OPERATOR,
            settings::undo, settings::describe::undo;
        GET "/api/v1/settings/{part}/thresholds", VIEWER, thresholds::list, thresholds::describe_list;
        GET "/api/v1/settings/{part}/threshold", VIEWER, thresholds::show, thresholds::describe_show;
        POST "/api/v1/settings/{part}/threshold", OPERATOR,
            thresholds::change, thresholds::describe_change;
        POST "/api/v1/settings/{part}/trial", ADMIN, settings::trial, settings::describe::trial;
        GET "/api/v1/second-factor", VIEWER, second_factor::show, second_factor::describe;
        POST "/api/v1/second-factor", VIEWER, second_factor::add, second_factor::describe_add;
        POST "/api/v1/second-factor/key", VIEWER,
            second_factor::new_key, second_factor::describe_new_key;
        POST "/api/v1/second-factor/removal", VIEWER,
            second_factor::remove, second_factor::describe_remove;
        GET "/api/v1/people", ADMIN, users::list, users::describe;
        POST "/api/v1/people/users", ADMIN, accounts::add_user, accounts::describe_user;
        POST "/api/v1/people/links", ADMIN, accounts::add_link, accounts::describe_link;
        POST "/api/v1/people/tokens", ADMIN, accounts::add_token, accounts::describe_token;
        DELETE "/api/v1/people/accounts/{name}", ADMIN, accounts::remove, accounts::describe_remove;
        PUT "/api/v1/people/accounts/{name}/role", ADMIN,
            accounts::set_role, accounts::describe_role;
        PUT "/api/v1/people/accounts/{name}/password", ADMIN,
            accounts::set_password, accounts::describe_password;
        DELETE "/api/v1/people/accounts/{name}/sessions", ADMIN,
            accounts::sign_out, accounts::describe_sign_out;
        DELETE "/api/v1/people/accounts/{name}/second-factor", ADMIN,
            accounts::reset_second_factor, accounts::describe_second_factor;
        GET "/api/v1/people/changes", ADMIN, users::changes, users::describe_changes;
        POST "/api/v1/people/changes/{id}/undo", ADMIN,
            users::undo, users::describe_undo;
        PUT "/api/v1/account/password", VIEWER, own_password::set, own_password::describe;
        // The code from the server's log authenticates these requests.
        GET "/api/v1/first-admin", ANYBODY, first_admin::show, first_admin::describe;
        POST "/api/v1/first-admin", ANYBODY, first_admin::add, first_admin::describe_add;
        GET "/api/v1/session", ANYBODY, session::show, session::describe;
        POST "/api/v1/session", ANYBODY, session::begin, session::describe_begin;
        DELETE "/api/v1/session", ANYBODY, session::end, session::describe_end;
        POST "/api/v1/session/sso", ANYBODY, sso::begin, sso::describe_begin;
        GET CALLBACK_PATH, ANYBODY, sso::callback, sso::describe_callback;
        GET "/api/v1/socket-problem", ANYBODY,
            socket::socket_problem, socket::describe_problem;
        GET ca_certificate::PATH, ANYBODY, ca_certificate::download, ca_certificate::describe;
        GET "/", ANYBODY, dashboard, describe_dashboard;
        GET "/ws", Requirement::Socket, socket::socket, socket::describe;
        // The relay needs no sign-in: the broker checks a tracker's credentials, and
        // `resources host add` checks the secret in a request for the installer.
        GET RELAY_PATH, ANYBODY, relay::relay, relay::describe;
        // The job's token authenticates these requests. `ping_router` serves them.
        POST "/ping/{token}", ANYBODY, jobs::ping, jobs::describe_ping;
        POST "/ping/{token}/{signal}", ANYBODY, jobs::ping, jobs::describe_signal;
        POST "/api/push/{token}", ANYBODY, jobs::ping, jobs::describe_push;
        GET "/healthz", ANYBODY, readiness::healthz, readiness::describe_health;
        GET "/readyz", ANYBODY, readiness::readyz, readiness::describe_readiness;
        GET "/metrics", VIEWER, metrics::metrics, metrics::describe;
        GET "/status", ANYBODY, status_page::redirect, status_page::describe_redirect;
        GET "/status/", ANYBODY, status_page::page, status_page::describe_page;
        GET "/status/report.html", ANYBODY, status_page::report, status_page::describe_report;
        GET "/status/status.json", ANYBODY, status_page::json, status_page::describe_json;
        GET "/status/feed.atom", ANYBODY, status_page::feed, status_page::describe_feed;
        GET "/status/badge.svg", ANYBODY, status_page::badge, status_page::describe_badge;
        GET "/status/badges/{entry}/state.svg", ANYBODY,
            status_page::state_badge, status_page::describe_state_badge;
        GET "/status/badges/{entry}/uptime.svg", ANYBODY,
            status_page::uptime_badge, status_page::describe_uptime_badge;
    }
}

pub(super) fn is_ping(path: &str) -> bool {
    path.starts_with(HEALTHCHECKS) || path.starts_with(KUMA)
}

/// Serves the ping URLs with any method, with and without `base_path`.
pub(crate) fn ping_router(base_path: &BasePath) -> Router<Arc<AppState>> {
    let routes = Router::new()
        .route(&format!("{HEALTHCHECKS}{{*rest}}"), any(jobs::ping))
        .route(&format!("{KUMA}{{*rest}}"), any(jobs::ping));
    match base_path.to_string().trim_end_matches('/') {
        "" => routes,
        base => routes.clone().nest(base, routes),
    }
}

/// Serves all routes except the ping URLs, and the dashboard's files at all other paths.
pub(crate) fn router() -> Router<Arc<AppState>> {
    let routes =
        all().into_iter().filter(|it| !is_ping(it.path) && !it.path.starts_with(status_page::PATH));
    routes.fold(
        status_routes(status_page::PATH)
            .layer(from_fn(status_page::errors_for_browsers))
            .fallback(dashboard),
        |router, Route { path, handler, .. }| {
            router.route(path, handler.layer(DefaultBodyLimit::max(body_limit(path))))
        },
    )
}

/// The maximum size of the body of a request for `path`, which has no base path.
pub(crate) fn body_limit(path: &str) -> usize {
    match path {
        check_import::PATH => resources_import::Upload::MAX_BYTES,
        _ if path.starts_with("/api/v1/settings/") => MAX_BODY_BYTES,
        _ => MAX_SMALL_BODY_BYTES,
    }
}

/// Serves the health probes, which are also available outside the base path.
pub(crate) fn health_router() -> Router<Arc<AppState>> {
    Router::new()
        .route("/healthz", get(readiness::healthz))
        .route("/readyz", get(readiness::readyz))
}

/// Serves the table's routes of the status page below `root`, and again for each page by its key.
fn status_routes(root: &str) -> Router<Arc<AppState>> {
    let mut router = Router::new();
    for Route { path, handler, .. } in all() {
        let Some(below) = path.strip_prefix(status_page::PATH) else { continue };
        for path in [format!("{root}{below}"), format!("{root}/p/{{page}}{below}")] {
            if !path.is_empty() {
                router = router.route(&path, handler.clone());
            }
        }
    }
    if root.is_empty() {
        return router;
    }
    for (end, up, document) in [("", "", ""), ("/", "../", ""), ("/rss", "../", "feed.atom")] {
        let handler = BoxedHandler::new(move |visit| status_page::from_kuma(visit, up, document));
        router = router.route(&format!("{root}/{{page}}{end}"), get(handler));
    }
    router
}

/// Serves only the status pages: at the root, and under `/status` with and without `base_path`.
pub(crate) fn status_router(base_path: &BasePath) -> Router<Arc<AppState>> {
    let with_base = format!("{base_path}{}", &status_page::PATH[1..]);
    let routers =
        BTreeSet::from(["", status_page::PATH, &with_base]).into_iter().map(status_routes);
    routers
        .fold(Router::new(), Router::merge)
        .layer(axum::Extension(status_page::ByDomain))
        .fallback(status_page::nothing)
        .layer(from_fn(status_page::errors_for_browsers))
}

/// Returns the requirement of each route, for the access middleware.
pub(crate) fn access_rules() -> AccessRules {
    all().into_iter().map(|route| (route.method, route.path, route.requirement)).collect()
}

/// Serves the dashboard's files, at `/` and at every path that no route has.
async fn dashboard(State(state): State<Arc<AppState>>, request: Request) -> Response {
    state.dashboard_files.serve(request).await
}

#[cfg(test)]
fn describe_dashboard() -> Operation {
    let details = "Its files under `/assets/` never change and may be cached for a year. The dashboard \
                   itself must be revalidated.";
    Operation::new("The dashboard.")
        .details(details)
        .status(200, "The dashboard.")
        .content::<String>(200, "text/html")
        .status(304, "The dashboard is unchanged.")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn viewers_may_read_and_operators_may_change() {
        let rules = access_rules();
        for (method, path, expected) in [
            (Method::GET, "/", ANYBODY),
            (Method::GET, "/assets/index.js", ANYBODY),
            (Method::GET, "/healthz", ANYBODY),
            (Method::HEAD, "/healthz", ANYBODY),
            (Method::POST, "/api/v1/session", ANYBODY),
            (Method::GET, "/ws", Requirement::Socket),
            (Method::GET, "/metrics", VIEWER),
            (Method::HEAD, "/metrics", VIEWER),
            (Method::GET, "/api/v1/hosts", VIEWER),
            (Method::HEAD, "/api/v1/export", VIEWER),
            (Method::GET, "/api/v9/unknown", VIEWER),
            (Method::GET, "/api/v1/session/more", VIEWER),
            (Method::PUT, "/api/v1/hosts", OPERATOR),
            (Method::POST, "/api/v1/silences", OPERATOR),
            (Method::DELETE, "/api/v1/silences/a", OPERATOR),
            (Method::POST, "/api/v1/alerts/a/acknowledgement", OPERATOR),
        ] {
            assert_eq!(rules.requirement(&method, path), expected, "{method} {path}");
        }
    }

    #[test]
    fn no_route_shadows_the_requirement_of_a_later_one() {
        let rules = access_rules();
        for Route { method, path, requirement, .. } in all() {
            assert_eq!(rules.requirement(&method, path), requirement, "{method} {path}");
        }
    }

    #[test]
    fn only_the_expected_routes_need_no_authentication() {
        let open = all().into_iter().filter(|route| route.requirement == ANYBODY);
        let mut open: Vec<&str> = open.map(|route| route.path).collect();
        open.dedup();
        open.retain(|path| !path.starts_with(status_page::PATH) && !is_ping(path));
        open.retain(|path| !["/api/v1/session/sso", CALLBACK_PATH].contains(path));
        assert_eq!(
            open,
            [
                "/api/v1/first-admin",
                "/api/v1/session",
                "/api/v1/socket-problem",
                "/resources-ca.crt",
                "/",
                "/relay",
                "/healthz",
                "/readyz"
            ]
        );
    }
}
