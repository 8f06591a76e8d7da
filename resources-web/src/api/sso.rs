//! Handles single sign-on: sends the browser to the OpenID Connect provider, and signs it in when
//! it returns (`/api/v1/session/sso`).
//!
//! The protocol, and the mapping of groups to roles, are in `resources_accounts::oidc`. The length
//! of a session is set in `defaults`.

use axum::Json;
use axum::http::header::{LOCATION, ORIGIN, SET_COOKIE};
use axum::http::{HeaderMap, StatusCode};
use axum::response::{AppendHeaders, IntoResponse};
use resources_accounts::SignInProof;
use resources_accounts::oidc::{PendingSignIn, Provider, SsoError, SsoUser};
use resources_core::service::now_ms;
use serde::{Deserialize, Serialize};
use url::form_urlencoded;

use super::request::{Body, PublicContext};
use super::session;
use crate::access::{AuthError, cookie_name, cookie_value};
use crate::defaults::{SSO_PENDING_LENGTH, SSO_SESSION_LENGTH};
use crate::error::{ApiError, ApiResult};
#[cfg(test)]
use crate::operation::Operation;
use crate::state::AppState;

/// The maximum number of groups that are logged for a person without a role.
const MAX_LOGGED_GROUPS: usize = 20;

/// A request to begin signing in at the OpenID Connect provider.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(super) struct NewSso {
    /// The dashboard view to open after signing in, given as the part of its URL after the `#`.
    #[serde(default)]
    view: String,
}

/// Where the browser continues signing in.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct BegunSso {
    /// The URL at the provider that the browser opens next.
    address: String,
}

/// Responds with the URL at the provider, and sets the cookie that binds the sign-in to this
/// browser.
pub(super) async fn begin(cx: PublicContext, body: Body<NewSso>) -> ApiResult {
    let provider = provider(&cx.state)?;
    let NewSso { view } = body.parse_secret("at most `view`")?;
    let page_url = &provider.settings.page_url;
    // The provider redirects back to `page_url`. A browser that began at any other origin would not
    // send its cookie there, so reject it now.
    let dashboard_origin = page_url.origin().ascii_serialization();
    if cx.headers.get(ORIGIN).is_some_and(|origin| origin.as_bytes() != dashboard_origin.as_bytes())
    {
        let message =
            format!("this way to sign in works only at {page_url}; open the dashboard there");
        return Err(ApiError::new(StatusCode::CONFLICT, message));
    }
    let pending = PendingSignIn::new(&view).map_err(session::no_random_bytes)?;
    let address = provider.begin(&pending).await.map_err(|error| {
        provider.failures.warn(cx.connection.client, &error);
        let problem = match error {
            SsoError::Unreachable(_) => "the sign-in provider does not respond",
            _ => "the response of the sign-in provider cannot be used",
        };
        ApiError::unavailable(format!(
            "{problem}; the server's log says why. Local users can still sign in"
        ))
    })?;
    let max_age_s = SSO_PENDING_LENGTH.as_secs();
    let cookie = pending_cookie(&cx, &pending.cookie(), max_age_s);
    Ok(([(SET_COOKIE, cookie)], Json(BegunSso { address: address.into() })).into_response())
}

/// Signs in the browser that the provider sent back, and redirects it to the dashboard.
///
/// The session cookie is `Strict`, so the browser omits it when it follows this redirect. That is
/// harmless: the dashboard's files need no session, and its later requests have the cookie.
pub(super) async fn callback(cx: PublicContext) -> ApiResult {
    let provider = provider(&cx.state)?;
    cx.connection.require_private()?;
    let pending =
        cookie_value(&cx.headers, &pending_name(&cx.headers)).and_then(PendingSignIn::from_cookie);
    let pending = pending.filter(|pending| parameter(&cx, "state") == Some(pending.state()));
    let (mut dashboard, mut cookies) = (provider.settings.page_url.clone(), Vec::new());
    let outcome = match &pending {
        Some(pending) => {
            dashboard.set_fragment(pending.view());
            let outcome = sign_in(&cx, provider, pending).await;
            outcome.map(|session| {
                cookies = vec![session, pending_cookie(&cx, "", 0)];
            })
        }
        None => Err(SsoError::Expired),
    };
    if let Err(error) = outcome {
        provider.failures.warn(cx.connection.client, &error);
        dashboard.set_query(Some(&format!("sso={}", error.code())));
    }
    let cookies = AppendHeaders(cookies.into_iter().map(|cookie| (SET_COOKIE, cookie)));
    Ok((StatusCode::SEE_OTHER, [(LOCATION, String::from(dashboard))], cookies).into_response())
}

/// Updates the account to match the person's groups, and starts a session. Returns the session
/// cookie.
async fn sign_in(
    cx: &PublicContext,
    provider: &Provider,
    pending: &PendingSignIn,
) -> Result<String, SsoError> {
    let SsoUser { identity, groups, role } = identify(cx, provider, pending).await?;
    let failed = |error: ApiError| SsoError::Invalid(error.message().to_owned());
    let users = session::users_of(&cx.state).map_err(failed)?;
    let claim = &provider.settings.args.oidc_groups_claim;
    let mut groups = match groups {
        Ok(groups) => groups,
        Err(why) => {
            let reason = format!("{:?} has no role, as the claim {claim:?} {why}", identity.name);
            users
                .with(move |users| users.sso_accounts().suspend(&identity, now_ms()))
                .await
                .map_err(failed)?;
            return Err(SsoError::NoRole(reason));
        }
    };
    let Some(role) = role else {
        groups.truncate(MAX_LOGGED_GROUPS);
        let reason = format!(
            "{:?} has no role, as the claim {claim:?} has the groups {groups:?}; to admit the person, \
             add one to --oidc-viewer-groups, or check --oidc-groups-claim and --oidc-scopes",
            identity.name
        );
        users
            .with(move |users| users.sso_accounts().remove(&identity, now_ms()))
            .await
            .map_err(failed)?;
        return Err(SsoError::NoRole(reason));
    };
    let admitted = users.with(move |users| {
        users
            .has_user()?
            .then(|| users.sso_accounts().create_or_update(&identity, role, now_ms()))
            .transpose()
    });
    let name = admitted.await.map_err(failed)?.ok_or_else(|| failed(AuthError::NoUsers.into()))?;
    let started = session::start(cx, SignInProof::Sso(name), SSO_SESSION_LENGTH).await;
    started.map(|(cookie, _)| cookie).map_err(failed)
}

/// Asks the provider who signed in.
async fn identify(
    cx: &PublicContext,
    provider: &Provider,
    pending: &PendingSignIn,
) -> Result<SsoUser, SsoError> {
    if let Some(error) = parameter(cx, "error") {
        let description = parameter(cx, "error_description").unwrap_or_default();
        return Err(SsoError::from_oauth(&error, &description));
    }
    let code = parameter(cx, "code").ok_or(SsoError::Expired)?;
    // The next step asks the provider to redeem `code`. Rate-limit invalid codes like wrong
    // passwords, or strangers could make this server flood the provider by sending made-up ones.
    let counted = cx.state.access.begin_attempt(cx.connection, &pending.state());
    let counted = counted.map_err(|_| SsoError::Invalid("there were too many attempts".into()))?;
    let issuer = parameter(cx, "iss");
    let person = provider.finish(pending, &code, issuer.as_deref()).await;
    if !matches!(person, Err(SsoError::Expired | SsoError::InvalidCode(_))) {
        cx.state.access.attempts().refund(counted);
    }
    person
}

fn provider(state: &AppState) -> ApiResult<&Provider> {
    let none = || ApiError::not_found("this server has no OpenID Connect provider (--oidc-issuer)");
    state.provider.as_ref().ok_or_else(none)
}

/// Reads one parameter of the callback. Providers add parameters of their own, so unknown ones are
/// ignored.
fn parameter(cx: &PublicContext, name: &str) -> Option<String> {
    let mut all = form_urlencoded::parse(cx.raw_query.as_deref()?.as_bytes());
    all.find(|(given, _)| given == name).map(|(_, value)| value.into_owned())
}

fn pending_name(headers: &HeaderMap) -> String {
    format!("{}_sso", cookie_name(headers))
}

/// The cookie of a pending sign-in. It is `Lax`, because a browser sends no `Strict` cookie when it
/// returns from another site.
fn pending_cookie(cx: &PublicContext, value: &str, max_age_s: u64) -> String {
    session::set_cookie(cx, &pending_name(&cx.headers), value, max_age_s, "Lax")
}

#[cfg(test)]
pub(super) fn describe_begin() -> Operation {
    let minutes = SSO_PENDING_LENGTH.as_secs() / 60;
    Operation::new("Begins a sign-in at the OpenID Connect provider.")
        .details(format!(
            "The response sets a cookie. The browser has {minutes} minutes to return."
        ))
        .body::<NewSso>()
        .json::<BegunSso>(200, "Where the browser signs in.")
        .status(403, "The request used plain HTTP from another host.")
        .status(404, "The server has no provider.")
        .status(409, "The dashboard was not opened at `--oidc-page-url`.")
        .status(503, "The provider does not respond, or its response cannot be used.")
}

#[cfg(test)]
pub(super) fn describe_callback() -> Operation {
    let hours = SSO_SESSION_LENGTH.as_secs() / 3_600;
    Operation::new("The redirect URI, to which the provider sends the browser back.")
        .details(format!(
            "The provider adds the parameter `state`, and either `code` or `error`. The \
             resulting session lasts {hours} hours."
        ))
        .status(
            303,
            "Redirects to the dashboard, and sets the session cookie. After a failure no \
             cookie is set, and the URL has the parameter `sso` with the value `no_role`, \
             `denied`, `expired`, `unreachable` or `failed`.",
        )
        .status(403, "The request used plain HTTP from another host.")
        .status(404, "The server has no provider.")
}
