//! Makes the links in notifications follow the hub's address.
//!
//! `RESOURCES_HUB_URL`, which `resources setup` writes, is the default of `page_url`. While a hub
//! has no such URL, the dashboard stores the browser's URL with the first channel. Nobody has
//! chosen that value, so it is removed once the hub has a URL.

use std::path::PathBuf;
use std::time::Duration;

use resources_service::editing::{Change, Edit, EditResponse, Request, State, exchange};
use serde_json::Value;
use url::{Host, Url};

const VARIABLE: &str = "RESOURCES_HUB_URL";

/// The key of the dashboard's URL in the rules.
pub(crate) const KEY: &str = "page_url";

/// The web server's default port. A stored URL with it is from before the reverse proxy.
const DASHBOARD_PORT: u16 = 8888;

const EDIT_TIMEOUT: Duration = Duration::from_secs(30);

/// The hub's URL, if it is set and valid.
pub(crate) fn get() -> Option<Url> {
    parse(&std::env::var(VARIABLE).ok()?)
}

fn parse(text: &str) -> Option<Url> {
    let url = format!("{}/", resources_model::text::clean(text).trim_end_matches('/'));
    Url::parse(&url).ok().filter(|url| matches!(url.scheme(), "http" | "https"))
}

/// Removes a URL that nobody has chosen from the dashboard's rules in `dir`. This is an ordinary
/// change, so the change log shows it, and an admin can undo it.
pub(crate) async fn follow(dir: Option<PathBuf>) {
    let Some(hub) = get() else {
        if std::env::var_os(VARIABLE).is_some_and(|text| !text.is_empty()) {
            tracing::warn!("{VARIABLE} is ignored; write a URL such as https://hub.example.com/");
        }
        return;
    };
    let Some(dir) = dir else { return };
    let Ok(Some(State { dashboard, changes, .. })) = exchange::state(&dir) else { return };
    // The URL is in its published form, whose hint is its origin.
    let stored = dashboard[KEY]["hint"].as_str().and_then(|origin| Url::parse(origin).ok());
    if !stored
        .is_some_and(|stored| is_automatic(&stored, &changes) && !has_proxy_port(&stored, &hub))
    {
        return;
    }
    let edits = vec![Edit { path: vec![KEY.to_owned()], entry: None, value: Value::Null }];
    let request = Request::Change { by: VARIABLE.to_owned(), seen: None, part_of: None, edits };
    let reason = match exchange::send_request(&dir, &request, EDIT_TIMEOUT).await {
        Ok(EditResponse::Changed(_) | EditResponse::Tried(_) | EditResponse::Checked(_)) => return,
        Ok(EditResponse::Refused(error)) => error.reason,
        Err(error) => error.to_string(),
    };
    tracing::warn!("links in notifications keep the URL that the dashboard has stored: {reason}");
}

/// Whether `stored` only adds the port of a reverse proxy, which `resources setup` cannot know.
fn has_proxy_port(stored: &Url, hub: &Url) -> bool {
    (stored.scheme(), stored.host()) == (hub.scheme(), hub.host())
        && stored.port().is_some_and(|port| port != DASHBOARD_PORT)
        && hub.port().is_none()
}

/// Whether the `stored` URL was saved together with a channel. If the change log no longer says,
/// a URL that is local to the hub counts as such.
fn is_automatic(stored: &Url, changes: &[Change]) -> bool {
    let is_local = match stored.host() {
        Some(Host::Domain(name)) => name == "localhost",
        Some(Host::Ipv4(address)) => address.is_loopback(),
        Some(Host::Ipv6(address)) => address.is_loopback(),
        None => false,
    };
    let sets = |change: &Change, key: &str| {
        change.edits.iter().any(|edit| edit.path.first().is_some_and(|first| first == key))
    };
    let last = changes.iter().filter(|change| sets(change, KEY)).max_by_key(|change| change.id);
    last.map_or(is_local, |change| sets(change, "reaction"))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_hubs_url_ends_with_a_slash() {
        for text in ["https://hub:8443/monitor", " https://hub:8443/monitor/"] {
            assert_eq!(parse(text).unwrap().as_str(), "https://hub:8443/monitor/");
        }
        assert_eq!(["", "hub:8888", "hub"].map(parse), [None, None, None]);
    }

    #[test]
    fn a_url_that_somebody_has_chosen_is_not_automatic() {
        let is = |origin: &str, log: &[&[&str]]| {
            let change = |(keys, id): (&&[&str], u64)| {
                let edit = |key| json!({"path": [key], "before": null, "after": 1});
                let edits: Vec<_> = keys.iter().map(edit).collect();
                serde_json::from_value(json!({"id": id, "at_ms": 0, "by": "a", "edits": edits}))
            };
            let changes: Result<Vec<Change>, _> = log.iter().zip(1..).map(change).collect();
            is_automatic(&parse(origin).unwrap(), &changes.unwrap())
        };
        for local in ["http://localhost:8888", "http://127.0.0.1:8888", "http://[::1]"] {
            assert!(is(local, &[]), "{local}");
        }
        assert!(is("https://old", &[&[KEY], &["reaction", KEY], &["default"]]));
        assert!(!is("https://own", &[&["reaction", KEY], &[KEY], &["reaction"]]));
        assert!(!is("https://own", &[]) && !is("http://localhost:8888", &[&[KEY]]));
    }

    #[test]
    fn the_port_of_a_reverse_proxy_is_kept() {
        let has = |stored, hub| has_proxy_port(&parse(stored).unwrap(), &parse(hub).unwrap());
        assert!(has("https://hub:8443", "https://hub") && !has("https://hub:8888", "https://hub"));
        assert!(!has("https://hub:8443", "https://hub:8888") && !has("https://hub", "https://hub"));
        assert!(!has("https://old:8443", "https://hub") && !has("http://hub:8888", "https://hub"));
    }
}
