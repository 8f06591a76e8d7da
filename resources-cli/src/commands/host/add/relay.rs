//! `--via`: checks that machines can use the hub's relay.

use std::path::Path;
use std::time::Duration;

use resources_core::bus::inspect::Inspector;
use resources_core::bus::{BrokerUrl, BusConfig, TlsFiles, Via};
use resources_core::service::{Failure, Unit};
use tokio::time::{Instant, sleep};

use super::Hub;
use crate::hub::HubLayout;
use crate::hub::installer::Relay;
use crate::hub::layout::is_all_in_one;
use crate::hub::{address, all_in_one};

/// How long the web server may take to load a new certificate.
const RELOAD_LIMIT: Duration = Duration::from_secs(10);

const RETRY: Duration = Duration::from_millis(200);

impl Hub<'_> {
    /// The relay that `--via` names, with its headers.
    pub(super) fn relay(&self) -> Result<Option<Relay>, Failure> {
        let Some(via) = self.args.via.clone() else { return Ok(None) };
        let headers = self.args.via_headers.as_deref().map(Via::read_headers).transpose();
        Ok(Some(Relay { via, headers: headers.map_err(Failure::settings)?.unwrap_or_default() }))
    }

    /// With `--via`, connects to the broker through the relay as a host would, and explains a
    /// failure.
    pub(super) async fn check_relay(&self) -> Result<(), Failure> {
        let Some(via) = &self.args.via else { return Ok(()) };
        let name = self.broker_name(via.host());
        let mut query = url::form_urlencoded::Serializer::new(String::new());
        query.append_pair("via", &via.to_string());
        if let Some(file) = self.args.via_headers.as_deref().map(Path::to_string_lossy) {
            query.append_pair("via_headers", &file);
        }
        let (scheme, query) = (self.logins.tls_scheme(), query.finish());
        let url = BrokerUrl::parse(&format!("{scheme}://{}?{query}", address::in_url(name)));
        let tls = TlsFiles { authorities: Some(self.authority(name).await?), identity: None };
        let config = BusConfig {
            url: url.map_err(Failure::failed)?,
            tls,
            ..BusConfig::in_memory(crate::NAME)
        };
        let place = HubLayout::find();
        let is_renewed =
            is_all_in_one() && all_in_one::certify_url(via, self.args.is_via_from_page)?;
        let reloaded = Instant::now() + RELOAD_LIMIT;
        let error = loop {
            match self.logins.between_reloads(Inspector::certificate(&config)).await {
                Ok(_) => return Ok(()),
                Err(error)
                    if is_renewed
                        && !error.to_string().contains(Via::UNREACHABLE)
                        && Instant::now() < reloaded =>
                {
                    sleep(RETRY).await;
                }
                Err(error) => break error,
            }
        };
        // Check the unit first. That is more reliable than the error, as a reverse proxy may
        // respond with anything.
        let web = Unit::read("resources-web").ok().flatten();
        if web.is_some_and(|web| web.variable("RESOURCES_RELAY").is_none()) {
            return Err(failure!(
                "the relay of this hub is off; turn it on with `sudo resources setup --relay`",
            ));
        }
        let reason = error.to_string();
        if !reason.contains(Via::UNREACHABLE) {
            let has_url = std::env::var_os("RESOURCES_HUB_URL").is_some_and(|url| !url.is_empty());
            return Err(failure!(
                "hosts could not use {via}: {reason}{}",
                remedy_in_container(place, &reason, has_url)
            ));
        }
        // Only warn, because a hub often cannot reach its own public address.
        let once = match place {
            Some(HubLayout::Container) => "",
            Some(HubLayout::Compose) => " once `./open-hub.sh ADDRESS --relay` has turned it on",
            _ => " once `resources setup --relay` has turned it on",
        };
        tracing::warn!("this host {reason}; going on, as others may reach it{once}");
        Ok(())
    }

    /// In the all-in-one image, stores the dashboard's URL once a host has reached the hub through
    /// it.
    pub(super) fn remember_relay(&self) {
        let via = self.args.via.as_ref().filter(|_| is_all_in_one());
        if let Some(Err(failure)) = via.map(all_in_one::remember_url) {
            tracing::warn!("the dashboard's URL was not stored: {failure}");
        }
    }

    /// The name that the broker's certificate needs for a host that reaches the hub at `hub`.
    /// Through the relay this name need not resolve, so `--address` can choose one from the
    /// operator's certificate.
    pub(super) fn broker_name<'a>(&'a self, hub: &'a str) -> &'a str {
        self.args.address.as_deref().filter(|_| self.args.via.is_some()).unwrap_or(hub)
    }
}

/// The advice for a hub in containers whose relay responded, but failed with `reason`.
fn remedy_in_container(place: Option<HubLayout>, reason: &str, has_url: bool) -> &'static str {
    // This is the name of an error variant of rustls.
    let has_private_certificate = reason.contains("UnknownIssuer");
    match place {
        Some(HubLayout::Container | HubLayout::Compose) if has_private_certificate => {
            ", on each host and on the hub, which needs the file mounted in /etc/ssl/certs of its \
             container; see docs/reverse-proxy.md"
        }
        Some(HubLayout::Container) if !has_url => "; set RESOURCES_HUB_URL to the dashboard's URL",
        _ => "",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_hubs_url_is_the_remedy_only_while_it_is_missing_and_tls_works() {
        let remedy =
            |reason, has_url| remedy_in_container(Some(HubLayout::Container), reason, has_url);
        assert!(remedy("status 404", false).contains("RESOURCES_HUB_URL"));
        assert_eq!(remedy("status 404", true), "");
        for has_url in [false, true] {
            assert!(
                remedy("invalid peer certificate: UnknownIssuer", has_url).contains("/etc/ssl")
            );
        }
    }
}
