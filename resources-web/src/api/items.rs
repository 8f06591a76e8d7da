//! Searches the containers, services, drives and other items of all hosts, for example for all
//! failed services (`/api/v1/items`).
//!
//! A host reports its items in *lists*, one for each kind. An item has a state, metrics (the list's
//! *columns*) and *facts*, which are named texts such as a container's image.

use std::cmp::{Ordering, Reverse};
use std::collections::BTreeMap;

use resources_core::service::now_ms;
use resources_model::contract::{Column, DisplayName, HostName, Item, ItemState};

use super::query::{Query, SearchTerms};
use super::request::Context;
use super::run_blocking;
use super::spreadsheet::{Format, Sheet, metric, optional, text, utc, variant_name};
use crate::defaults::{DEFAULT_ITEMS_IN_RESPONSE, MAX_ITEMS_IN_RESPONSE};
use crate::error::{ApiError, ApiResult};
use crate::fleet::{CachedList, Fleet};
use crate::live::Live;
#[cfg(test)]
use crate::operation::{Operation, Parameter};
use crate::protocol::{
    FleetItem, FleetItems, ItemGroup, KindCounts, MetricValue, Metrics, UnknownList,
};

const PARAMETERS: &[&str] =
    &["kind", "state", "host", "name", "text", "group", "sort", "order", "limit", "format"];

pub(super) async fn items(cx: Context) -> ApiResult {
    let search = Search::read(&cx.query(PARAMETERS)?)?;
    let format = search.format;
    let found = find(&cx.state.live, search).await?;
    run_blocking(move || format.respond("items", &found, sheet)).await?
}

fn sheet(found: &FleetItems) -> Sheet {
    let mut sheet = Sheet::new("host,kind,name,state,text,since_utc,unknown");
    for item in &found.items {
        let values = item.values.iter().map(|(name, value)| metric(name, value));
        let facts = item.facts.iter().map(|(name, fact)| (format!("fact:{name}"), text(fact)));
        let cells = [
            text(item.host.as_str()),
            text(&item.kind),
            text(&item.name),
            variant_name(item.state),
            optional(item.text.as_deref()),
            item.since_ms.map(utc).unwrap_or_default(),
            variant_name(item.unknown),
        ];
        sheet.add_with(cells, values.chain(facts).collect());
    }
    sheet
}

async fn find(live: &Live, mut search: Search) -> ApiResult<FleetItems> {
    let permit = live.search_permit().await;
    let lists = live.fleet(Fleet::all_lists);
    search.display_names = live.fleet(Fleet::display_names);
    // A large fleet has a million items, so the search runs on a blocking thread. Move the permit
    // into that thread: if the client disconnects, the search continues, and must still count
    // against the limit on concurrent searches.
    let found = tokio::task::spawn_blocking(move || {
        let _permit = permit;
        search.run(&lists, now_ms())
    });
    found.await.map_err(|error| {
        tracing::error!(%error, "cannot search the items");
        ApiError::internal()
    })
}

/// The parameters of a search. An empty filter matches everything.
#[derive(Debug)]
struct Search {
    kinds: Vec<Box<str>>,
    states: Vec<Option<ItemState>>,
    hosts: Vec<Box<str>>,
    name: SearchTerms,
    text: SearchTerms,
    /// The display names of hosts, which `text` also searches.
    display_names: BTreeMap<HostName, DisplayName>,
    /// The fact by which the items are grouped.
    group: Option<Box<str>>,
    sort: Sort,
    is_ascending: bool,
    limit: usize,
    format: Format,
}

#[derive(Debug)]
enum Sort {
    State,
    Name,
    Host,
    Since,
    Column(Box<str>),
}

impl Sort {
    fn read(word: &str) -> ApiResult<Self> {
        match (word, word.strip_prefix("column:")) {
            (_, Some(column)) => Ok(Self::Column(column.into())),
            ("state", _) => Ok(Self::State),
            ("name", _) => Ok(Self::Name),
            ("host", _) => Ok(Self::Host),
            ("since", _) => Ok(Self::Since),
            _ => Err(ApiError::bad_request(format!(
                "sort must be state, name, host, since or column:NAME, not {word:?}"
            ))),
        }
    }
}

impl Search {
    fn read(query: &Query) -> ApiResult<Self> {
        Ok(Self {
            kinds: query.names("kind")?,
            states: query.names("state")?.into_iter().map(state).collect::<Result<_, _>>()?,
            hosts: query.names("host")?,
            name: query.terms("name")?,
            text: query.terms("text")?.with_exclusions(),
            display_names: BTreeMap::new(),
            group: query.value("group").filter(|fact| !fact.is_empty()).map(Into::into),
            sort: Sort::read(query.value("sort").unwrap_or("state"))?,
            is_ascending: match query.value("order") {
                Some("asc") => true,
                Some("desc") | None => false,
                Some(_) => return Err(ApiError::bad_request("order must be asc or desc")),
            },
            limit: query.limit(DEFAULT_ITEMS_IN_RESPONSE, MAX_ITEMS_IN_RESPONSE)?,
            format: Format::from_query(query)?,
        })
    }

    /// Searches `lists`, which are sorted by host.
    fn run(&self, lists: &[(HostName, CachedList)], server_time_ms: u64) -> FleetItems {
        let is_among = |names: &[Box<str>], name: &str| {
            names.is_empty() || names.iter().any(|one| &**one == name)
        };
        let mut response = FleetItems { server_time_ms, ..FleetItems::default() };
        let mut kinds = BTreeMap::new();
        let mut found = Vec::new();
        for (host, cached) in lists.iter().filter(|(host, _)| is_among(&self.hosts, host.as_str()))
        {
            let kind = &cached.list.kind;
            let counts = kinds.entry(&**kind).or_insert_with(KindCounts::default);
            count_list(counts, cached);
            let is_wanted = is_among(&self.kinds, kind);
            if is_wanted && response.unknown_lists.len() < self.limit {
                response.unknown_lists.extend(unknown_list(host, cached));
            }
            for item in
                cached.list.items.iter().filter(|item| self.matches_terms(host, cached, item))
            {
                let state = cached.state_of(item);
                *count_of(counts, state) += 1;
                if is_wanted && (self.states.is_empty() || self.states.contains(&state)) {
                    found.push((host, cached, item));
                    if response.hosts.last() != Some(host) {
                        response.hosts.push(host.clone());
                    }
                }
            }
        }
        response.total = found.len();
        match &self.group {
            None => response.items = self.top_items(found, self.limit).collect(),
            Some(fact) => self.add_groups(found, fact, &mut response),
        }
        let named = |(kind, counts): (&str, _)| KindCounts { kind: kind.into(), ..counts };
        response.kinds = kinds.into_iter().map(named).collect();
        response
    }

    /// Adds the `found` items to the response, grouped by the value of `fact`. The group with the
    /// worst item comes first. `found` must be sorted by host.
    fn add_groups(&self, found: Vec<Found<'_>>, fact: &str, response: &mut FleetItems) {
        let mut groups: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for one @ (.., item) in found {
            groups.entry(item.facts.get(fact)).or_default().push(one);
        }
        let mut groups = Vec::from_iter(groups);
        groups.sort_by_cached_key(|(name, found)| {
            let worst = found.iter().filter_map(|(_, cached, item)| cached.state_of(item)).max();
            (Reverse(worst), name.is_none())
        });
        for (name, found) in groups {
            let remaining @ 1.. = self.limit - response.items.len() else { return };
            let hosts = found.chunk_by(|one, other| one.0 == other.0).count();
            response.groups.push(ItemGroup { name: name.cloned(), total: found.len(), hosts });
            response.items.extend(self.top_items(found, remaining));
        }
    }

    /// Returns the first `limit` items in the requested order.
    fn top_items(
        &self,
        mut found: Vec<Found<'_>>,
        limit: usize,
    ) -> impl Iterator<Item = FleetItem> {
        let compare = |one: &Found<'_>, other: &Found<'_>| {
            self.compare(*one, *other).then_with(|| default_order(one).cmp(&default_order(other)))
        };
        if found.len() > limit {
            found.select_nth_unstable_by(limit, compare);
            found.truncate(limit);
        }
        found.sort_unstable_by(compare);
        found.into_iter().map(fleet_item)
    }

    fn compare(&self, one: Found<'_>, other: Found<'_>) -> Ordering {
        let both = [one, other];
        let known =
            both.map(|(_, cached, item)| cached.unknown().is_none().then_some((cached, item)));
        match &self.sort {
            Sort::State => self.compare_values(both.map(|(_, cached, item)| cached.state_of(item))),
            Sort::Name => self.compare_values(both.map(|(.., item)| Some(&item.name))),
            Sort::Host => self.compare_values(both.map(|(host, ..)| Some(host))),
            Sort::Since => self.compare_values(known.map(|known| known?.1.since_ms)),
            Sort::Column(column) => self.compare_values(
                known.map(|known| known.and_then(|(cached, item)| cached.list.value(item, column))),
            ),
        }
    }

    /// An item without a value comes last in both directions.
    fn compare_values<T: PartialOrd>(&self, [one, other]: [Option<T>; 2]) -> Ordering {
        let ascending = one.partial_cmp(&other).unwrap_or(Ordering::Equal);
        if self.is_ascending && one.is_some() && other.is_some() {
            ascending
        } else {
            ascending.reverse()
        }
    }

    fn matches_terms(&self, host: &HostName, cached: &CachedList, item: &Item) -> bool {
        let state = item.text.as_deref().filter(|_| cached.unknown().is_none());
        let texts = [host.as_str(), &cached.list.kind, &item.name].into_iter().chain(state);
        let texts = texts.chain(self.display_names.get(host).map(DisplayName::as_str));
        self.name.are_in([&*item.name])
            && self.text.are_in(texts.chain(item.visible_facts().map(|(_, text)| text)))
    }
}

/// Parses a value of the parameter `state`. `none` selects the items without a state.
fn state(word: Box<str>) -> ApiResult<Option<ItemState>> {
    match ItemState::from(word.clone()) {
        state if state.as_str() == &*word => Ok(Some(state)),
        _ if &*word == "none" => Ok(None),
        _ => Err(ApiError::bad_request(format!(
            "state must be failed, warning, unknown, ok or none, not {word:?}"
        ))),
    }
}

/// An item that matches the search, with its host and its list.
type Found<'a> = (&'a HostName, &'a CachedList, &'a Item);

/// The sort key that breaks ties: the worst state first, then kind, host and name.
fn default_order<'a>(&(host, cached, item): &Found<'a>) -> impl Ord + use<'a> {
    (Reverse(cached.state_of(item)), &cached.list.kind, host, &item.name)
}

/// Counts a list in the summary of its kind. Titles and columns that the summary still lacks are
/// copied from this list.
fn count_list(counts: &mut KindCounts, cached: &CachedList) {
    counts.lists += 1;
    counts.unknown_lists += u64::from(cached.unknown().is_some());
    counts.omitted += u64::from(cached.list.omitted);
    if counts.title.is_none() {
        counts.title.clone_from(&cached.list.title);
    }
    if counts.item_title.is_none() {
        counts.item_title.clone_from(&cached.list.item_title);
    }
    if counts.columns.is_none() && !cached.list.columns.is_empty() {
        counts.columns = Some(cached.list.columns.clone());
    }
    if counts.group_by.is_none() {
        counts.group_by.clone_from(&cached.list.group_by);
    }
}

const fn count_of(counts: &mut KindCounts, state: Option<ItemState>) -> &mut u64 {
    match state {
        Some(ItemState::Failed) => &mut counts.failed,
        Some(ItemState::Warning) => &mut counts.warning,
        Some(ItemState::Ok) => &mut counts.ok,
        Some(_) => &mut counts.unknown,
        None => &mut counts.none,
    }
}

fn unknown_list(host: &HostName, cached: &CachedList) -> Option<UnknownList> {
    Some(UnknownList {
        reason: cached.unknown()?,
        host: host.clone(),
        kind: cached.list.kind.clone(),
        error: cached.list.error.clone(),
        timestamp_ms: cached.timestamp_ms,
    })
}

fn fleet_item((host, cached, item): Found<'_>) -> FleetItem {
    let known = cached.unknown().is_none().then_some(item);
    let mut values = Metrics::new();
    if let Some(item) = known {
        cached.list.each_metric_of(item, |metric| {
            if let Some(column) = metric.name.column.filter(|column| *column != Column::STATE) {
                let value = MetricValue { value: metric.value, unit: metric.unit.into() };
                values.insert(column.into(), value);
            }
        });
    }
    FleetItem {
        host: host.clone(),
        kind: cached.list.kind.clone(),
        name: item.name.clone(),
        state: cached.state_of(item),
        text: known.and_then(|item| item.text.clone()),
        since_ms: known.and_then(|item| item.since_ms),
        unknown: cached.unknown(),
        values,
        facts: item.visible_facts().map(|(name, text)| (name.into(), text.into())).collect(),
    }
}

#[cfg(test)]
pub(super) fn describe() -> Operation {
    let states = "States, separated by commas: `failed`, `warning`, `unknown`, `ok`, or `none` \
                  for items without a state.";
    let sort = "`state`, `name`, `host`, `since`, or `column:NAME`. Items that lack the sorted \
                value come last.";
    let parameters = [
        Parameter::names("kind", "kinds of items", "service"),
        Parameter::text("state", states, "failed,unknown"),
        Parameter::names("host", "hosts", "web-1"),
        Parameter::words("name", "the name of the item", "nginx"),
        Parameter::words(
            "text",
            "the host's name or display name, or in the item's kind, name, text or facts",
            "nginx",
        )
        .with_exclusions(),
        Parameter::text("group", "The name of a fact by which the items are grouped.", "project"),
        Parameter::text("sort", sort, "column:memory").default("state"),
        Parameter::word("order", "The direction of `sort`.", &["asc", "desc"], "asc")
            .default("desc"),
        Parameter::limit(
            "The maximum number of items to return.",
            DEFAULT_ITEMS_IN_RESPONSE,
            MAX_ITEMS_IN_RESPONSE,
        ),
        Format::describe(),
    ];
    Operation::new("Searches the containers, services, drives and other items of all hosts.")
        .query(PARAMETERS, parameters)
        .json::<FleetItems>(200, "The items that match every parameter.")
        .content::<String>(200, "text/csv")
}

#[cfg(test)]
mod tests;
