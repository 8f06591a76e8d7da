//! Defines the description of a protocol, from which the parser, the dashboard's form, the help of
//! `resources check` and the reference follow.

use std::time::Duration;

use resources_service::settings_file::SpannedError;
use url::Url;

use crate::keys::Keys;
use crate::keys::common::ALWAYS;
use crate::keys::description::{Group, Key};
use crate::probe::client::AnyClient;
use crate::probe::tls::Tls;

/// The maximum length of a DNS name.
const MAX_HOST_BYTES: usize = 253;

#[cfg_attr(not(test), expect(dead_code, reason = "the tests write the form and the reference"))]
pub(crate) struct ProtocolSpec {
    pub(crate) label: &'static str,
    /// The protocol's scheme. A second one is the same protocol over TLS.
    pub(crate) schemes: &'static [(&'static str, Port)],
    /// The form of its URL. The dashboard adds this scheme to an address that has none.
    pub(crate) form: &'static str,
    pub(crate) example: &'static str,
    /// When the check passes, in sentences.
    pub(crate) summary: &'static str,
    pub(crate) rest: UrlRest,
    /// The keys that it takes besides [`ALWAYS`].
    pub(crate) groups: &'static [Group],
    pub(crate) read: fn(Definition<'_>) -> ClientResult,
}

/// The port of a URL that names none.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Port {
    Standard(u16),
    /// A default that readers cannot guess from the scheme, so it is shown.
    Assumed(u16),
    Required,
    Unused,
}

/// What a URL may have besides its scheme, host and port.
#[derive(Clone, Copy)]
pub(crate) enum UrlRest {
    Nothing,
    /// Credentials, a path and a query, all of which may be secret.
    Request,
    /// The same in a database's connection string, which need not be a valid URL. The value has
    /// further schemes of such strings, each with the scheme that it stands for.
    ConnectionString(&'static [(&'static str, &'static str)]),
    /// A path that is not secret. The function validates the URL, and returns the path to show.
    Name(fn(&Url) -> Result<String, String>),
}

/// One check in the checks file, for [`ProtocolSpec::read`].
pub(crate) struct Definition<'a> {
    pub(crate) url: Url,
    pub(crate) keys: &'a Keys<'a>,
    /// The table `[default]`, for inherited keys that only this protocol has.
    pub(crate) defaults: &'a Keys<'a>,
    pub(crate) tls: Tls,
    /// The time between two attempts.
    pub(crate) every: Duration,
}

pub(crate) type ClientResult = Result<Box<dyn AnyClient>, SpannedError>;

impl ProtocolSpec {
    pub(crate) fn keys(&self) -> impl Iterator<Item = &'static Key> + use<> {
        ALWAYS.keys.iter().chain(self.groups.iter().flat_map(|group| group.keys))
    }

    pub(crate) const fn aliases(&self) -> &'static [(&'static str, &'static str)] {
        if let UrlRest::ConnectionString(aliases) = self.rest { aliases } else { &[] }
    }

    pub(crate) fn takes(&self, key: &str) -> bool {
        self.keys().any(|it| it.name == key)
    }
}

pub(crate) fn has_credentials_or_query(url: &Url) -> bool {
    url.authority().contains('@') || url.query().or(url.fragment()).is_some()
}

pub(crate) fn is_dns_name(name: &str) -> bool {
    let is_label = |label: &str| {
        (1..=63).contains(&label.len())
            && label.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(&byte))
    };
    let name = name.strip_suffix('.').unwrap_or(name);
    name.len() <= MAX_HOST_BYTES && name.split('.').all(is_label)
}
