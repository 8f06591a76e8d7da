//! Sends notifications to well-known services, such as ntfy or PagerDuty.
//!
//! A *preset* is the type of channel for one such service. This module has what all presets share.
//! `services` has one file for each preset, and `service` defines what such a file must contain.
//! `response` decides whether a failed request is retried.

mod copied;
#[cfg(test)]
mod form;
mod priority;
mod request;
mod response;
mod service;
mod services;

use std::time::Duration;

use reqwest::header::{AUTHORIZATION, HeaderMap};
use resources_core::service::settings_file::SpannedError;
use resources_model::serde_error::{SerdeErrorKind, without_empty_field_list};
use serde::Deserialize;
use toml::Spanned;
use toml::de::DeValue;

use self::copied::{Token, base_url};
use self::priority::{GivenPriority, Priority};
use self::request::{Request, RequestInput};
use self::service::{Service, ServiceSpec};
use super::endpoint::{Access, Endpoint, HttpResponse, Timeout};
use super::headers::Headers;
use super::{SendError, Sent};
use crate::notifications::notification::Notification;
use crate::notifications::secret::{MASK, Secrets};
use crate::notifications::values::{HttpUrl, read};

/// A channel whose type is a preset.
pub(crate) struct Preset {
    /// The channel's `type`.
    pub(super) name: Box<str>,
    spec: &'static ServiceSpec,
    service: Box<dyn Service>,
    priority: Priority,
    headers: HeaderMap,
    pub(super) endpoint: Endpoint,
}

/// The keys that every preset takes.
const COMMON_KEYS: [&str; 5] = ["url", "priority", "headers", "timeout", "proxy"];

#[derive(Deserialize)]
struct CommonTable {
    url: Option<Spanned<HttpUrl>>,
    priority: Option<Spanned<GivenPriority>>,
    #[serde(default)]
    headers: Headers,
    timeout: Option<Timeout>,
    proxy: Option<Spanned<HttpUrl>>,
}

fn with_common_keys(mut error: SpannedError) -> SpannedError {
    if SerdeErrorKind::of(&error.reason) == SerdeErrorKind::UnknownField {
        error.reason = without_empty_field_list(&error.reason);
        let common = COMMON_KEYS.map(|key| format!("`{key}`")).join(", ");
        error.reason.push_str(&format!("; every preset takes {common}"));
    }
    error
}

impl Preset {
    pub(super) fn names() -> impl Iterator<Item = &'static str> {
        services::ALL.iter().map(|(name, _)| *name)
    }

    /// Parses a channel of the type `name`; `None` if that is not a preset.
    pub(super) fn read(
        name: &str,
        mut table: Spanned<DeValue<'_>>,
    ) -> Result<Option<Self>, SpannedError> {
        let Some((_, spec)) = services::ALL.iter().find(|(known, _)| *known == name) else {
            return Ok(None);
        };
        let span = table.span();
        let DeValue::Table(keys) = table.get_mut() else { return Ok(None) };
        let common = COMMON_KEYS.iter().filter_map(|key| keys.remove_entry(*key)).collect();
        let CommonTable { url, priority, headers, timeout, proxy } =
            read(Spanned::new(span.clone(), DeValue::Table(common)))?;
        let service = (spec.read)(table).map_err(with_common_keys)?;
        if let Some(url) = &url
            && let Some(reason) = service.url_error(&url.get_ref().0)
        {
            return Err(SpannedError::of(url, reason));
        }
        let url = url.map(|url| url.into_inner().0).or_else(|| spec.default_url?.parse().ok());
        let url = url.ok_or_else(|| SpannedError::at(span.start, "missing field `url`"))?;
        let mut secrets = Secrets::default();
        service.tokens().into_iter().for_each(|token| secrets.add(token.reveal()));
        let headers = headers.into_map(&mut secrets);
        if headers.contains_key(AUTHORIZATION) && service.authorization().is_some() {
            let reason =
                "the token or key is sent in the header Authorization; remove it from headers";
            return Err(SpannedError::at(span.start, reason));
        }
        let priority = Priority::new(priority, spec.priorities.as_ref())?;
        // The part of the URL that is stripped below may be a token too.
        secrets.add_url(&url);
        let url = base_url(url, spec.stripped_paths, spec.kept_segments);
        let endpoint = Endpoint::new(url, Access { timeout, proxy }, secrets)?;
        Ok(Some(Self { name: name.into(), spec, service, priority, headers, endpoint }))
    }

    pub(crate) const fn max_parallel(&self) -> usize {
        self.spec.max_parallel
    }

    pub(crate) const fn opens_incidents(&self) -> bool {
        self.spec.opens_incidents
    }

    pub(super) const fn keeps_incidents_open(&self) -> bool {
        self.spec.keeps_incidents_open
    }

    pub(super) const fn resend_every(&self) -> Option<Duration> {
        self.spec.resend_every
    }

    pub(crate) const fn per_minute(&self) -> usize {
        self.spec.per_minute
    }

    pub(super) fn fits(&self, notification: &Notification) -> bool {
        (notification.alerts.len() == 1 || !self.opens_incidents())
            && self.spec.max_length.allows(&self.service.text(notification))
    }

    /// The request's body, with its tokens masked.
    pub(super) fn masked_body(&self, notification: &Notification) -> Option<String> {
        let body = self.request(notification)?.body;
        let hide = |body: String, token: &Token| body.replace(token.reveal(), MASK);
        Some(self.service.tokens().into_iter().fold(body, hide))
    }

    /// The request for `notification`; `None` if the service is sent nothing.
    fn request(&self, notification: &Notification) -> Option<Request> {
        self.service.request(RequestInput {
            url: &self.endpoint.url,
            text: self.spec.max_length.cut(self.service.text(notification)),
            dashboard_url: notification.dashboard_url.as_deref(),
            priority: self.priority,
            notification,
        })
    }

    /// The headers and the body that the service is sent, if any.
    #[cfg(feature = "test-support")]
    pub(crate) fn headers_and_body(
        &self,
        notification: &Notification,
    ) -> Option<(Vec<(&'static str, String)>, String)> {
        self.request(notification).map(|request| (request.headers, request.body))
    }

    pub(super) async fn send(&self, notification: &Notification) -> Result<Sent, SendError> {
        if self.opens_incidents() && notification.alerts.is_empty() {
            return Err(SendError::template("the notification lists no alert"));
        }
        let Some(request) = self.request(notification) else {
            return Ok("the incident stays open, as its problem was not seen to end"
                .to_owned()
                .into());
        };
        let mut response = self.fetch(request).await?;
        let corrected = self.service.correction(notification, &response);
        if let Some(request) = corrected.and_then(|corrected| self.request(&corrected)) {
            response = self.fetch(request).await?;
        }
        self.service.classify(&self.endpoint, self.spec.known_errors, response)
    }

    async fn fetch(&self, request: Request) -> Result<HttpResponse, SendError> {
        let Request { method, url, headers, body } = request;
        let request = self.endpoint.request(method, url).body(body);
        let login = self.service.authorization().map(|login| ("authorization", login));
        let service_headers = headers.into_iter().chain(login);
        let request =
            service_headers.fold(request, |it, (name, value)| it.header(name, value.into_bytes()));
        let response = self.endpoint.fetch(request.headers(self.headers.clone())).await;
        response.map_err(|error| SendError {
            retry: self.service.with_pause(error.retry, None),
            ..error
        })
    }
}

#[cfg(test)]
mod tests;
