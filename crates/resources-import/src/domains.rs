//! Collects the domains whose expiry the source watched, so that each gets one check.

use std::collections::BTreeMap;

use url::{Host, Url};

use crate::draft::Draft;

/// The checker's default and maximum of `domain_days`.
const DAYS: u64 = 21;
const MAX_DAYS: u64 = 3_650;

/// The domain under which the host of `url` is registered. An IP address, a name such as `nas.lan`
/// and a provider's subdomain such as `me.duckdns.org` have none that their user must renew.
pub(crate) fn registered_domain(url: &str) -> Option<String> {
    let url = Url::parse(url).ok()?;
    let host = if url.scheme() == "dns" { url.path() } else { url.host_str()? };
    let Ok(Host::Domain(name)) = Host::parse(host.trim_matches(['/', '.'])) else { return None };
    let domain =
        psl::domain(name.as_bytes()).filter(|it| it.suffix().typ() == Some(psl::Type::Icann))?;
    String::from_utf8(domain.as_bytes().into()).ok().filter(|it| !it.ends_with(".arpa"))
}

/// For each domain, its earliest warning in days, and whether an enabled entry asked for it.
#[derive(Debug, Default)]
pub(crate) struct Domains(BTreeMap<String, (u64, bool)>);

impl Domains {
    pub(crate) fn add(&mut self, draft: &Draft) {
        let Some((name, days)) = draft.domain.clone() else { return };
        let known = self.0.entry(name).or_default();
        *known = (known.0.max(days), known.1 || !draft.is_disabled);
    }

    pub(crate) fn into_drafts(self) -> impl Iterator<Item = Draft> {
        self.0.into_iter().map(|(name, (days, is_enabled))| {
            let mut draft = Draft::titled(&name);
            draft.set("url", format!("domain://{name}"));
            if days != DAYS {
                draft.set("domain_days", days.clamp(1, MAX_DAYS));
            }
            draft.display_as(&name, Some("Domains"));
            draft.is_disabled = !is_enabled;
            draft.differs(
                "domain expiry: became one check for each domain. If its registry publishes no date, \
                 as for .de and .io, the check is unknown until you enter the date",
            );
            draft
        })
    }
}
