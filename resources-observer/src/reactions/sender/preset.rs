//! Reactions for well-known services: their keys, limits and rates. `preset/request` has what each is
//! sent, and `preset/answer` what its answers mean.

mod answer;
mod copied;
mod priority;
mod request;

use reqwest::header::{AUTHORIZATION, HeaderMap};
use resources_core::service::settings_file::Mistake;
use serde::Deserialize;
use toml::Spanned;
use toml::de::DeValue;

use self::copied::{Chat, Room, Token, Topic};
use self::priority::{GivenPriority, Priority};
use self::request::Request;
use super::endpoint::{Access, Endpoint, HttpAnswer, Timeout};
use super::headers::Headers;
use super::{SendError, Sent};
use crate::reactions::notification::Notification;
use crate::reactions::secret::{MASK, Secrets};
use crate::reactions::values::{HttpUrl, read};

/// A service with what it needs beside its URL.
enum Service {
    Ntfy {
        token: Option<Token>,
    },
    Telegram {
        token: Token,
        chat: Chat,
        topic: Option<Topic>,
    },
    Discord,
    Slack,
    Teams,
    Matrix {
        token: Token,
        room: Room,
    },
    Gotify {
        token: Token,
    },
    Pushover {
        token: Token,
        user: Token,
    },
    PagerDuty {
        key: Token,
    },
    /// Also Jira Service Management, which has the same API.
    Opsgenie {
        key: Token,
    },
    Alertmanager,
}

/// A reaction that notifies one of these.
pub(in crate::reactions) struct Preset {
    /// Its `type`.
    pub(super) name: Box<str>,
    service: Service,
    priority: Priority,
    headers: HeaderMap,
    pub(super) endpoint: Endpoint,
}

/// The keys that every preset takes.
const COMMON_KEYS: [&str; 4] = ["priority", "headers", "timeout", "proxy"];

#[derive(Deserialize)]
struct CommonTable {
    priority: Option<Spanned<GivenPriority>>,
    #[serde(default)]
    headers: Headers,
    timeout: Option<Timeout>,
    proxy: Option<Spanned<HttpUrl>>,
}

/// Reads the keys of one service from a table into variables of the same names.
macro_rules! keys {
    ($table:ident: $($key:ident: $Type:ty),*) => {
        #[derive(Deserialize)]
        #[serde(deny_unknown_fields)]
        struct Keys { $($key: $Type),* }
        let Keys { $($key),* } = read($table).map_err(with_common_keys)?;
    };
}

fn with_common_keys(mut mistake: Mistake) -> Mistake {
    if mistake.reason.starts_with("unknown field") {
        let common = COMMON_KEYS.map(|key| format!("`{key}`")).join(", ");
        mistake.reason.push_str(&format!("; every preset takes {common}"));
    }
    mistake
}

impl Preset {
    /// Reads a reaction of the type `name`; `None` when that is no preset.
    pub(super) fn read(
        name: &str,
        mut table: Spanned<DeValue<'_>>,
    ) -> Result<Option<Self>, Mistake> {
        let span = table.span();
        let DeValue::Table(keys) = table.get_mut() else { return Ok(None) };
        let common = COMMON_KEYS.iter().filter_map(|key| keys.remove_entry(*key)).collect();
        let CommonTable { priority, headers, timeout, proxy } =
            read(Spanned::new(span.clone(), DeValue::Table(common)))?;
        let or = |url: Option<HttpUrl>, usual: &str| {
            url.unwrap_or_else(|| HttpUrl(usual.parse().unwrap_or_else(|_| unreachable!("a URL"))))
        };
        let (HttpUrl(url), service) = match name {
            "ntfy" => {
                keys!(table: url: Spanned<HttpUrl>, token: Option<Token>);
                if url.get_ref().0.path().trim_matches('/').is_empty() {
                    let allowed = "url ends in the topic, as in \"https://ntfy.sh/TOPIC\"";
                    return Err(Mistake::of(&url, allowed));
                }
                (url.into_inner(), Service::Ntfy { token })
            }
            "telegram" => {
                keys!(table: token: Token, chat: Chat, topic: Option<Topic>, url: Option<HttpUrl>);
                let service = Service::Telegram { token: token.of_bot(), chat, topic };
                (or(url, "https://api.telegram.org"), service)
            }
            "matrix" => {
                keys!(table: url: HttpUrl, room: Room, token: Token);
                (url, Service::Matrix { token, room })
            }
            "gotify" => {
                keys!(table: url: HttpUrl, token: Token);
                (url, Service::Gotify { token })
            }
            "pushover" => {
                keys!(table: token: Token, user: Token, url: Option<HttpUrl>);
                (or(url, "https://api.pushover.net"), Service::Pushover { token, user })
            }
            "pagerduty" => {
                keys!(table: key: Token, url: Option<HttpUrl>);
                (or(url, "https://events.pagerduty.com"), Service::PagerDuty { key })
            }
            "opsgenie" => {
                keys!(table: key: Token, url: Option<HttpUrl>);
                (or(url, "https://api.opsgenie.com"), Service::Opsgenie { key })
            }
            "jsm" => {
                keys!(table: key: Token, url: Option<HttpUrl>);
                (
                    or(url, "https://api.atlassian.com/jsm/ops/integration"),
                    Service::Opsgenie { key },
                )
            }
            _ => {
                let service = match name {
                    "discord" => Service::Discord,
                    "slack" => Service::Slack,
                    "teams" => Service::Teams,
                    "alertmanager" => Service::Alertmanager,
                    _ => return Ok(None),
                };
                keys!(table: url: HttpUrl);
                (url, service)
            }
        };
        let mut secrets = Secrets::default();
        service.tokens().into_iter().for_each(|token| secrets.add(token.reveal()));
        let headers = headers.into_map(&mut secrets);
        if headers.contains_key(AUTHORIZATION) && service.authorization().is_some() {
            let reason =
                "the token or key is sent in the header Authorization; remove it from headers";
            return Err(Mistake::at(span.start, reason));
        }
        let priority = Priority::new(priority, &service)?;
        // What is cut off may be a token, too.
        secrets.add_url(&url);
        let url = service.base_url(url).map_err(|reason| Mistake::at(span.start, reason))?;
        let endpoint = Endpoint::new(url, Access { timeout, proxy }, secrets)?;
        Ok(Some(Self { name: name.into(), service, priority, headers, endpoint }))
    }

    /// Most requests at a time that the service allows.
    pub(in crate::reactions) const fn most_parallel(&self) -> usize {
        if matches!(self.service, Service::Pushover { .. }) { 2 } else { usize::MAX }
    }

    /// Whether the service has an incident for each alert, so that it needs a request for each.
    pub(in crate::reactions) const fn opens_incidents(&self) -> bool {
        self.service.opens_incidents()
    }

    /// Most notifications per minute by default: no more than the service takes for long.
    pub(in crate::reactions) const fn per_minute(&self) -> usize {
        match self.service {
            Service::Ntfy { .. } | Service::Matrix { .. } | Service::Pushover { .. } => 12,
            Service::Telegram { .. } => 20,
            Service::Discord | Service::Teams => 30,
            Service::Slack | Service::Gotify { .. } | Service::Opsgenie { .. } => 60,
            Service::PagerDuty { .. } => 120,
            Service::Alertmanager => 1_000,
        }
    }

    pub(super) fn has_room_for(&self, notification: &Notification) -> bool {
        self.service.has_room_for(notification)
    }

    /// The body, without the keys in it.
    pub(super) fn shown(&self, notification: &Notification) -> Option<String> {
        let body = self.request(notification)?.body;
        let hide = |body: String, token: &Token| body.replace(token.reveal(), MASK);
        Some(self.service.tokens().into_iter().fold(body, hide))
    }

    /// `None` when the service is sent nothing.
    fn request(&self, notification: &Notification) -> Option<Request> {
        self.service.request(&self.endpoint.url, self.priority, notification)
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
        let mut answer = self.fetch(request).await?;
        let corrected = self.service.by_its_clock(notification, &answer);
        if let Some(request) = corrected.and_then(|corrected| self.request(&corrected)) {
            answer = self.fetch(request).await?;
        }
        self.service.judge(&self.endpoint, answer)
    }

    async fn fetch(&self, request: Request) -> Result<HttpAnswer, SendError> {
        let Request { method, url, headers, body } = request;
        let request = self.endpoint.request(method, url).body(body);
        let login = self.service.authorization().map(|login| ("authorization", login));
        let own = headers.into_iter().chain(login);
        let request = own.fold(request, |it, (name, value)| it.header(name, value));
        let answer = self.endpoint.fetch(request.headers(self.headers.clone())).await;
        answer.map_err(|error| SendError { retry: self.service.paused(error.retry, None), ..error })
    }
}

impl Service {
    const fn opens_incidents(&self) -> bool {
        matches!(self, Self::PagerDuty { .. } | Self::Opsgenie { .. } | Self::Alertmanager)
    }

    /// The value of the header `Authorization`.
    fn authorization(&self) -> Option<String> {
        match self {
            Self::Ntfy { token: Some(token) } | Self::Matrix { token, .. } => {
                Some(format!("Bearer {}", token.reveal()))
            }
            Self::Opsgenie { key } => Some(format!("GenieKey {}", key.reveal())),
            _ => None,
        }
    }

    fn tokens(&self) -> Vec<&Token> {
        match self {
            Self::Ntfy { token } => token.iter().collect(),
            Self::Telegram { token, .. } | Self::Matrix { token, .. } | Self::Gotify { token } => {
                vec![token]
            }
            Self::Pushover { token, user } => vec![token, user],
            Self::PagerDuty { key } | Self::Opsgenie { key } => vec![key],
            Self::Discord | Self::Slack | Self::Teams | Self::Alertmanager => Vec::new(),
        }
    }
}

#[cfg(test)]
mod tests;
