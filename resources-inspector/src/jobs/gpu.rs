//! Reports NVIDIA cards, using `nvidia-smi`.
//!
//! A query wakes a card and keeps it awake for a while. So the cards are first looked up in sysfs,
//! which wakes none. A sleeping card is not queried, and an idle card that can sleep is queried
//! only once a minute. For the same reason `nvidia-smi` is started anew for each inspection. In its
//! loop mode it would keep the cards open, and therefore awake.

mod output;

use std::collections::BTreeMap;
use std::fs::File;
use std::io::Read as _;
use std::time::{Duration, Instant};

use resources_model::contract::{Item, ItemState};

pub(crate) use self::output::parse;
use self::output::{COLUMNS, QUERY, lost};
use crate::host::Host;
use crate::job::{Job, JobError};
use crate::program::Program;
use crate::turns::{Turns, all_failed};

const PROGRAM: &str = "nvidia-smi";
const PCI: &str = "/sys/bus/pci/devices";

/// The timeout is long because, without its persistence daemon, the driver takes seconds to start
/// each card.
const TIMEOUT: Duration = Duration::from_secs(30);

/// A card below this usage in percent is idle.
const IDLE_BELOW: f64 = 5.0;
const IDLE_PAUSE: Duration = Duration::from_secs(60);

/// How often `nvidia-smi` is tried on a host that seems to have no card.
const SEARCH_PERIOD: Duration = Duration::from_secs(600);

#[derive(Default)]
pub(crate) struct Gpu {
    /// The cards by PCI address.
    cards: BTreeMap<String, Card>,
    /// When `nvidia-smi` last found no card.
    searched: Option<Instant>,
    turns: Turns,
}

/// The state of a card after the last inspection.
struct Card {
    item: Item,
    /// When the card was last queried, if it was idle then and can sleep.
    idle: Option<Instant>,
    attachment: Attachment,
}

#[derive(PartialEq)]
enum Attachment {
    BuiltIn,
    /// The card can be unplugged.
    External,
    /// The card is not in sysfs, and only `nvidia-smi` reports it.
    Hidden,
}

impl Job for Gpu {
    fn kind(&self) -> &'static str {
        "gpu"
    }

    fn columns(&self) -> &'static [&'static str] {
        &COLUMNS
    }

    fn period(&self) -> Duration {
        Duration::from_secs(10)
    }

    fn detect(&self, host: &Host) -> Option<String> {
        host.program(PROGRAM)?;
        Some(match addresses(host).len() {
            0 => PROGRAM.to_owned(),
            1 => "1 NVIDIA card".to_owned(),
            count => format!("{count} NVIDIA cards"),
        })
    }

    fn inspect(&mut self, host: &Host) -> Result<Vec<Item>, JobError> {
        self.inspect_at(host, Instant::now())
    }
}

impl Gpu {
    fn inspect_at(&mut self, host: &Host, now: Instant) -> Result<Vec<Item>, JobError> {
        let program = host.program(PROGRAM).ok_or(JobError::Absent)?;
        let mut present = addresses(host);
        let is_hidden = present.is_empty();
        present.retain(|address| !has_other_driver(host, address));
        let mut found = Vec::new();
        let mut due = Vec::new();
        for address in &present {
            match self.item_without_query(host, address, now) {
                Some(item) => found.push(item),
                None => due.push(address.clone()),
            }
        }
        let queried = if !due.is_empty() {
            let result = self.turns.all(&due, self.period(), |address| match address {
                Some(address) => query(&program, &[address.to_owned()]),
                None => query_due(&program, &due, due.len() == present.len()),
            });
            let (items, failed) = match result {
                Ok(results) => results,
                Err(reason) if found.is_empty() => return Err(JobError::Failed(reason)),
                Err(reason) => all_failed(&due, &reason),
            };
            let failed = failed.iter().map(|(address, reason)| unknown(address, reason));
            items.into_iter().flatten().chain(failed).collect()
        } else if is_hidden {
            self.search(&program, now).map_err(JobError::Failed)?
        } else {
            Vec::new()
        };
        let was_queried = |name: &str| is_hidden || due.iter().any(|it| it == name);
        for item in queried.into_iter().filter(|item| was_queried(&item.name)) {
            let usage = item.values.first().copied().flatten();
            let is_idle = usage.is_none_or(|usage| usage < IDLE_BELOW);
            let can_sleep = attribute(host, &item.name, "power/control") == "auto";
            self.card(host, &item.name).idle = (is_idle && can_sleep).then_some(now);
            found.push(item);
        }
        self.remember(host, &present, found);
        let items: Vec<Item> = self.cards.values().map(|card| card.item.clone()).collect();
        if items.is_empty() { Err(JobError::Absent) } else { Ok(items) }
    }

    /// Returns the item for a card that must not be queried now, or `None` if it should be queried.
    fn item_without_query(&mut self, host: &Host, address: &str, now: Instant) -> Option<Item> {
        let card = self.card(host, address);
        if attribute(host, address, "power/runtime_status").starts_with("suspend") {
            card.idle = None;
            return Some(Item::new(address).with_text("sleeps"));
        }
        if card.idle.is_some_and(|at| now.saturating_duration_since(at) < IDLE_PAUSE) {
            return Some(card.item.clone());
        }
        is_off_the_bus(host, address).then(|| lost(address))
    }

    /// Looks for cards that sysfs does not show, as in WSL. `nvidia-smi` may also be installed on a
    /// host without a card.
    fn search(&mut self, program: &Program, now: Instant) -> Result<Vec<Item>, String> {
        if self.searched.is_some_and(|at| now.saturating_duration_since(at) < SEARCH_PERIOD) {
            return Ok(Vec::new());
        }
        let queried = query_due(program, &[], true);
        if queried.is_ok() || self.cards.values().any(|card| card.attachment == Attachment::Hidden)
        {
            return queried;
        }
        self.searched = Some(now);
        Ok(Vec::new())
    }

    /// Stores the items that were `found`, and decides the state of each known card for which no
    /// item was found.
    fn remember(&mut self, host: &Host, present: &[String], mut found: Vec<Item>) {
        self.cards.retain(|address, card| {
            let item = match found.iter().position(|item| *item.name == **address) {
                Some(at) => found.swap_remove(at),
                None if present.contains(address) => {
                    unknown(address, "`nvidia-smi` does not list it; see `dmesg | grep NVRM`")
                }
                None if card.attachment == Attachment::BuiltIn
                    && attribute(host, address, "vendor").is_empty() =>
                {
                    lost(address)
                }
                // The card was unplugged, or passed through to a virtual machine.
                None => return false,
            };
            let mut before = std::mem::replace(&mut card.item, item);
            if card.item.facts.is_empty() {
                card.item.facts.append(&mut before.facts);
            }
            true
        });
    }

    fn card(&mut self, host: &Host, address: &str) -> &mut Card {
        self.cards.entry(address.to_owned()).or_insert_with(|| {
            let attachment = if attribute(host, address, "vendor").is_empty() {
                Attachment::Hidden
            } else if attribute(host, address, "removable") == "removable" {
                Attachment::External
            } else {
                Attachment::BuiltIn
            };
            Card { item: Item::new(address), idle: None, attachment }
        })
    }
}

fn unknown(address: &str, reason: &str) -> Item {
    Item::new(address).with_state(ItemState::Unknown).with_text(reason)
}

/// Queries the cards at the PCI addresses in `due`. `is_all` means that all cards are due, so
/// `nvidia-smi` is run without `--id`.
fn query_due(program: &Program, due: &[String], is_all: bool) -> Result<Vec<Item>, String> {
    let mut items = query(program, if is_all { &[] } else { due })?;
    // Older versions of `nvidia-smi` stop at the first lost card, so query the rest again.
    if items.iter().all(|item| item.values.is_empty()) {
        let is_missing = |address: &&String| items.iter().all(|item| *item.name != **address);
        let missing: Vec<String> = due.iter().filter(is_missing).cloned().collect();
        if !missing.is_empty() {
            items.extend(query(program, &missing).unwrap_or_default());
        }
    }
    Ok(items)
}

/// Runs `nvidia-smi` for the cards at `addresses`, or for all if that is empty. Finding none is an
/// error.
fn query(program: &Program, addresses: &[String]) -> Result<Vec<Item>, String> {
    let only = (!addresses.is_empty()).then(|| format!("--id={}", addresses.join(",")));
    let arguments = [QUERY, "--format=csv,noheader,nounits"].into_iter().chain(only.as_deref());
    let failed = |cause: &str| {
        format!(
            "{cause:.300}; run `nvidia-smi` to see more. An upgrade of its driver needs a reboot"
        )
    };
    let output = program.run(&arguments.collect::<Vec<_>>(), TIMEOUT).map_err(|it| failed(&it))?;
    let printed = format!("{}\n{}", output.stdout, output.stderr);
    let items = parse(&printed);
    if items.is_empty() {
        let first = printed.trim().lines().next().unwrap_or_default();
        return Err(failed(&format!("`nvidia-smi` lists no card and prints \"{first:.200}\"")));
    }
    Ok(items)
}

/// The PCI addresses of the NVIDIA cards in sysfs.
fn addresses(host: &Host) -> Vec<String> {
    let mut addresses = host.names(PCI);
    addresses.retain(|address| {
        attribute(host, address, "vendor") == "0x10de"
            && attribute(host, address, "class").starts_with("0x03")
    });
    addresses
}

/// Whether another driver, such as nouveau or vfio, is bound to the card.
fn has_other_driver(host: &Host, address: &str) -> bool {
    let driver = host.path(&format!("{PCI}/{address}/driver")).read_link();
    driver.is_ok_and(|driver| !driver.ends_with("nvidia"))
}

/// Reads a sysfs attribute. The text is empty if the device lacks it.
fn attribute(host: &Host, address: &str, name: &str) -> String {
    host.text(&format!("{PCI}/{address}/{name}")).unwrap_or_default()
}

/// Whether the card no longer responds on the PCI bus. The configuration space of such a device
/// reads as all ones. Eight bytes are compared, because the first four are also all ones on a
/// healthy virtual function. Reading the configuration space wakes the card.
fn is_off_the_bus(host: &Host, address: &str) -> bool {
    let (file, mut head) = (File::open(host.path(&format!("{PCI}/{address}/config"))), [0; 8]);
    file.and_then(|mut file| file.read_exact(&mut head)).is_ok() && head == [0xff; 8]
}

#[cfg(test)]
mod tests;
