//! Holds the settings of all status pages, and decides which page an address leads to.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::path::Path;
use std::sync::Arc;

use resources_service::settings_file::{self, SettingsFileError, SpannedError};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::defaults::{MAIN_PAGE, MAX_PAGES};
use crate::file::{EntrySource, Key, RawFile, StatusFile};
use crate::privacy;

/// The pages that have an entry.
#[derive(Debug, Default)]
pub struct Pages {
    all: Vec<Arc<StatusFile>>,
    /// The names of the further pages, also of those without an entry.
    names: BTreeSet<String>,
    /// The names of the private pages, also of those without an entry.
    private: BTreeSet<String>,
    by_key: HashMap<Key, Arc<StatusFile>>,
    /// The name of each domain's page. A page without entries keeps its domains, so that they do
    /// not show the main page.
    domains: BTreeMap<String, String>,
    /// See [`notice_page`](Self::notice_page).
    notice_pages: BTreeMap<EntrySource, String>,
}

/// Where a status page is served.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema))]
pub struct PageAddress {
    /// Whether only people with its secret link can open the page.
    pub is_private: bool,
    /// Its path below the dashboard; `null` if it has no entry, or the caller does not know its link.
    pub path: Option<String>,
    /// Its path on its own domains.
    pub domain_path: String,
    /// Whether the status port shows the page for a domain that no page has.
    pub is_fallback: bool,
    /// The path of each entry's badge below the page, by the entry's name.
    pub badges: BTreeMap<String, String>,
}

/// The path of the page with this name or secret, below the dashboard.
pub fn page_path(key: &str) -> String {
    if key == MAIN_PAGE { "status/".to_owned() } else { format!("status/p/{key}/") }
}

impl Pages {
    /// Parses the `text` of the file at `path`.
    pub fn parse(path: &str, text: &str) -> Result<Self, SettingsFileError> {
        Self::parse_closing(path, text, |_| false)
    }

    /// Like [`parse`](Self::parse), but a page that `is_closed` is private unless `text` says otherwise.
    pub(crate) fn parse_closing(
        path: &str,
        text: &str,
        is_closed: impl Fn(&str) -> bool,
    ) -> Result<Self, SettingsFileError> {
        let directory = Path::new(path).parent().unwrap_or(Path::new(""));
        settings_file::parse(path, text, |text| {
            let (mut main, mut pages) = (toml::from_str::<RawFile>(text)?, Self::default());
            let others = std::mem::take(&mut main.page);
            if let Some(extra) = others.keys().nth(MAX_PAGES) {
                let reason = format!("there can be at most {MAX_PAGES} further pages; remove some");
                return Err(SpannedError::of(extra, reason));
            }
            let main =
                main.check(MAIN_PAGE, directory, &mut pages.domains, is_closed(MAIN_PAGE))?;
            pages.add(main);
            for (name, raw) in others {
                check_name(name.get_ref()).map_err(|reason| SpannedError::of(&name, reason))?;
                let page = raw.check(
                    name.get_ref(),
                    directory,
                    &mut pages.domains,
                    is_closed(name.get_ref()),
                )?;
                if page.key.is_some_and(|key| pages.by_key.contains_key(&key)) {
                    return Err(SpannedError::of(
                        &name,
                        "another page has the same link; give each page its own `secret`",
                    ));
                }
                pages.names.insert(name.into_inner());
                pages.add(page);
            }
            Ok(pages)
        })
    }

    fn add(&mut self, page: StatusFile) {
        self.private.extend(page.is_private.then(|| page.name.clone()));
        for source in page.entries.iter().flat_map(|entry| &entry.shown) {
            let name = self.notice_pages.entry(source.clone()).or_insert_with(|| page.name.clone());
            if *name != page.name {
                MAIN_PAGE.clone_into(name);
            }
        }
        if !page.entries.is_empty() {
            let page = Arc::new(page);
            self.by_key.extend(page.key.map(|key| (key, Arc::clone(&page))));
            self.all.push(page);
        }
    }

    /// The main page comes first, if it is on.
    pub fn all(&self) -> &[Arc<StatusFile>] {
        &self.all
    }

    /// The address of each page, by name. The secrets of private pages are taken from the first of
    /// the settings `files` that has them, as only their hashes are kept here.
    pub fn addresses(&self, files: [&Value; 2]) -> BTreeMap<String, PageAddress> {
        let fallback = self.find(Some(""), None, &BTreeSet::new());
        let address = |name: &str| {
            let secret = files.iter().find_map(|file| privacy::page(file, name)["secret"].as_str());
            let key = secret.map_or(name, str::trim);
            let page = self.by_key.get(&Key::of(key)).filter(|page| page.name == name);
            let badges = page.iter().flat_map(|page| &page.entries);
            let badges =
                badges.map(|it| (it.name.clone(), format!("badges/{}/state.svg", it.slug)));
            let address = PageAddress {
                is_private: self.private.contains(name),
                path: page.map(|_| page_path(key)),
                domain_path: secret.map_or_else(String::new, |_| format!("p/{key}/")),
                is_fallback: fallback.is_some_and(|page| page.name == name),
                badges: badges.collect(),
            };
            (name.to_owned(), address)
        };
        self.names.iter().map(String::as_str).chain([MAIN_PAGE]).map(address).collect()
    }

    /// The page `name`, if it has an entry.
    pub(crate) fn get(&self, name: &str) -> Option<&Arc<StatusFile>> {
        self.all.iter().find(|page| page.name == name)
    }

    /// Whether the settings have the page `name`, even without entries.
    pub(crate) fn has(&self, name: &str) -> bool {
        name == MAIN_PAGE || self.names.contains(name)
    }

    /// The name of each domain's page.
    pub(crate) const fn domains(&self) -> &BTreeMap<String, String> {
        &self.domains
    }

    /// The page that shows the notice of a maintenance of `source`. That is the `named` page. Without
    /// one it is the only page that shows `source`, or else the main page, which also gets a notice
    /// whose maintenance has no `resource` and so covers all checks.
    pub fn notice_page<'a>(
        &'a self,
        source: &EntrySource,
        resource: Option<&str>,
        named: Option<&'a str>,
    ) -> &'a str {
        let only = self
            .notice_pages
            .get(source)
            .filter(|_| source.check().is_none() || resource.is_some());
        named.or(only.map(String::as_str)).unwrap_or(MAIN_PAGE)
    }

    /// The page for a request. `host` is the requested host name, if that chooses the page. `key`
    /// is the part of the path that has a public page's name, or a private page's secret. One of the
    /// `former_domains` leads nowhere unless a page has it now.
    pub fn find(
        &self,
        host: Option<&str>,
        key: Option<&str>,
        former_domains: &BTreeSet<String>,
    ) -> Option<&Arc<StatusFile>> {
        let domain = host.map(|it| it.trim_end_matches('.').to_lowercase());
        let owner = domain.as_ref().and_then(|it| self.domains.get(it));
        let page =
            self.by_key.get(&Key::of(key.or(owner.map(String::as_str)).unwrap_or(MAIN_PAGE)))?;
        let is_served = match owner {
            Some(owner) => page.name == *owner,
            None if domain.is_some_and(|it| former_domains.contains(&it)) => false,
            None => host.is_none() || key.is_some() || !page.has_domains,
        };
        is_served.then_some(page)
    }
}

fn check_name(name: &str) -> Result<(), &'static str> {
    let is_allowed = |it: char| matches!(it, 'a'..='z' | '0'..='9' | '-' | '_');
    if name == MAIN_PAGE {
        Err(
            "this is the name of the main page, whose keys are at the top of the file; choose another",
        )
    } else if (1..=64).contains(&name.len()) && name.chars().all(is_allowed) {
        Ok(())
    } else {
        Err("a page's name is part of its URL; use up to 64 lower-case letters, digits, - and _")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_private_page_has_a_path_only_for_a_caller_who_may_read_its_secret() {
        let text = "show = [{ check = 'a', name = 'My Shop' }]\npage.empty.private = true\n\
                    page.b = { show = [{ check = 'a', name = 'A' }], secret = '0123456789abcdefghij' }";
        let (pages, file) = (Pages::parse("s.toml", text).unwrap(), toml::from_str(text).unwrap());
        let (known, unknown) = (pages.addresses([&file; 2]), pages.addresses([&Value::Null; 2]));
        assert_eq!(known["b"].path.as_deref(), Some("status/p/0123456789abcdefghij/"));
        assert_eq!((unknown["b"].is_private, &unknown["b"].path), (true, &None));
        assert!(known["empty"].is_private && known["empty"].path.is_none());
        assert!(known[MAIN_PAGE].is_fallback && !known["b"].is_fallback);
        assert_eq!(unknown[MAIN_PAGE].badges["My Shop"], "badges/my-shop/state.svg");
    }

    #[test]
    fn a_domain_serves_only_its_page_and_a_private_page_needs_its_secret() {
        let (show, secret) = ("show = [{ check = 'a', name = 'A' }]", "0123456789abcdefghij");
        let text = format!(
            "{show}\npage.a = {{ {show}, domains = ['A.example', 'bäcker.example'] }}\n\
             page.b = {{ {show}, domains = 'b.example', secret = '{secret}' }}\n\
             page.c = {{ {show}, private = true }}\npage.off.domains = 'off.example'"
        );
        let pages = Pages::parse("s.toml", &text).unwrap();
        let former = &BTreeSet::from(["a.example", "gone.example"].map(str::to_owned));
        let keys = [None, Some("default"), Some("a"), Some("b"), Some(secret), Some("c")];
        for (host, expected) in [
            (None, "default default a - b -"),
            (Some("other.example"), "default default a - b -"),
            (Some("a.EXAMPLE."), "a - a - - -"),
            (Some("xn--bcker-gra.example"), "a - a - - -"),
            (Some("b.example"), "- - - - b -"),
            (Some("off.example"), "- - - - - -"),
            (Some("Gone.example"), "- - - - - -"),
        ] {
            let found =
                keys.map(|key| pages.find(host, key, former).map_or("-", |page| page.name()));
            assert_eq!(found.join(" "), expected, "{host:?}");
        }
        let pages = Pages::parse("s.toml", &format!("domains = 'main.example'\n{text}")).unwrap();
        let hosts = [None, Some("main.example"), Some("other.example")];
        assert_eq!(hosts.map(|host| pages.find(host, None, former).is_some()), [true, true, false]);
    }
}
