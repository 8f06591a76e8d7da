//! Parses the output of `nvidia-smi`.

use resources_model::contract::{Item, ItemState};

/// The fields to query. The card's name is last, as it may contain commas.
pub(super) const QUERY: &str = "--query-gpu=pci.bus_id,utilization.gpu,memory.used,memory.total,temperature.gpu,power.draw,name";

pub(super) const COLUMNS: [&str; 5] = ["usage", "memory", "memory_used", "temperature", "power"];

const MAX_CARDS: usize = 256;
const MEBIBYTE: f64 = 1_048_576.0;

/// Builds an item for each row, and for each card that an error message names. Other lines are
/// skipped. If a card is named twice, the worst state wins.
pub(crate) fn parse(printed: &str) -> Vec<Item> {
    let mut items: Vec<Item> = Vec::new();
    for item in printed.lines().filter_map(|line| row(line).or_else(|| unreachable_card(line))) {
        match items.iter().position(|other| other.name == item.name) {
            Some(at) if items[at].state < item.state => items[at] = item,
            None if items.len() < MAX_CARDS => items.push(item),
            _ => {}
        }
    }
    items
}

/// The item for a card that no longer responds.
pub(super) fn lost(address: &str) -> Item {
    Item::new(address)
        .with_state(ItemState::Failed)
        .with_problem("fell off the bus", 1)
        .with_text("fell off the bus; reboot, and check its power supply and cooling")
}

fn row(line: &str) -> Option<Item> {
    let cells: Vec<&str> = line.splitn(7, ',').map(str::trim).collect();
    let [bus_id, usage, used, total, celsius, watts, model] = cells[..] else { return None };
    let address = address(bus_id)?;
    if line.contains("GPU is lost") {
        return Some(lost(&address));
    }
    let (used, total) = (number(used), number(total));
    let mut item = Item::new(&address)
        .with_value(number(usage))
        .with_value(used.map(|mebibytes| mebibytes * MEBIBYTE))
        .with_value(share(used, total))
        .with_value(number(celsius))
        .with_value(number(watts));
    if !model.starts_with('[') {
        item = item.with_fact("model", model);
    }
    Some(if line.contains("requires reset") {
        item.with_state(ItemState::Failed)
            .with_problem("needs a reset", 0)
            .with_text("needs a reset; run `nvidia-smi --gpu-reset`, or reboot")
    } else if item.values.iter().all(Option::is_none) {
        item.with_state(ItemState::Unknown).with_text("its driver gives no values")
    } else {
        item.with_state(ItemState::Ok)
    })
}

/// Parses `Unable to determine the device handle for GPU0000:01:00.0: Unknown
/// Error`. Some versions put a space after `GPU`, and some an index.
fn unreachable_card(line: &str) -> Option<Item> {
    let (_, rest) = line.split_once("device handle for GPU")?;
    let address = rest.split(' ').find_map(|word| address(word.trim_end_matches(':')))?;
    (rest.contains("Unknown Error") || rest.contains("is lost")).then(|| lost(&address))
}

/// Converts a bus id such as `00000000:0B:00.0` to the kernel's form, `0000:0b:00.0`.
fn address(bus_id: &str) -> Option<String> {
    let (rest, function) = bus_id.split_once('.')?;
    let parts = rest.split(':').chain([function]).map(|part| u32::from_str_radix(part, 16).ok());
    let [domain, bus, device, function] = parts.collect::<Option<Vec<_>>>()?[..] else {
        return None;
    };
    Some(format!("{domain:04x}:{bus:02x}:{device:02x}.{function:x}"))
}

/// Parses a number with or without its unit. Returns `None` for `[N/A]`, `[Not Supported]` and the
/// like.
fn number(cell: &str) -> Option<f64> {
    let digits = cell.trim_end_matches(|it: char| it.is_alphabetic() || it == ' ' || it == '%');
    digits.parse().ok().filter(|number| (0.0..1e9).contains(number))
}

fn share(used: Option<f64>, total: Option<f64>) -> Option<f64> {
    let (used, total) = used.zip(total).filter(|(used, total)| used <= total)?;
    Some((used / total * 1e4).round() / 100.0)
}
