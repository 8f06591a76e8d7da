//! Reports graphics cards. AMD cards are read from sysfs, and NVIDIA cards come from the inspector.
//!
//! A measurement wakes a card and restarts its idle timer. Other parts of the tracker measure the
//! card's temperatures and fans on their own schedules, and together with this collector they could
//! keep it awake forever. So an idle card that can sleep is measured only once a minute.

use std::cell::OnceCell;
use std::fs::File;
use std::io::Read as _;
use std::time::{Duration, Instant};

use resources_model::contract::{Item, ItemState, List};

use crate::collect::sensors::{Chip, SleepGuard};
use crate::lists::{Collector, ColumnDescription, Description, Host, ReadError, column};

const DRM: &str = "/sys/class/drm";
const NVIDIA_DRIVER: &str = "/sys/bus/pci/drivers/nvidia";

/// A card below this usage in percent is idle. The measurement itself can cause a little usage.
const IDLE_BELOW: f64 = 5.0;
const IDLE_PAUSE: Duration = Duration::from_secs(60);

const HINT: &str = "NVIDIA cards are measured by the inspector, with `nvidia-smi`. Install that program, \
                    and run `systemctl enable --now resources-inspector`";

const COLUMNS: &[ColumnDescription] = &[
    column("usage", "%", "GPU utilisation.", 5.0..=90.0),
    column("memory", "B", "Video memory in use.", 4e9..=12e9),
    column("memory_used", "%", "Video memory in use, as a share of the total.", 25.0..=75.0),
    column(
        "shared_memory",
        "B",
        "System memory that an AMD card uses. Integrated graphics use little else.",
        2e7..=8e7,
    ),
    column("temperature", "°C", "GPU temperature.", 40.0..=70.0),
    column("power", "W", "Power draw.", 30.0..=250.0),
];

#[derive(Default)]
pub(super) struct Gpu {
    amd: Vec<AmdCard>,
    hint: Option<Box<str>>,
}

struct AmdCard {
    guard: SleepGuard,
    /// When the card was last measured, if it was idle then and can sleep.
    idle: Option<Instant>,
    item: Item,
}

impl Collector for Gpu {
    fn describe(&self) -> Description {
        Description {
            kind: "gpu",
            title: "GPUs",
            item_title: "GPU",
            help: "Graphics cards by PCI address: AMD from `/sys/class/drm`, NVIDIA from \
                   `nvidia-smi` through the inspector. A sleeping card is not woken, and has no \
                   state or values.",
            period: Duration::from_secs(10),
            columns: COLUMNS,
            states: &[
                (ItemState::Failed, "it fell off the bus, or needs a reset"),
                (
                    ItemState::Unknown,
                    "it reports no values, or the inspector does not deliver them",
                ),
            ],
            examples: &["0000:01:00.0"],
        }
    }

    fn investigate(&self, _: &Item) -> Option<String> {
        Some("sudo journalctl -k -n 50 -g 'NVRM|amdgpu'".to_owned())
    }

    fn read(&mut self, host: &mut Host) -> Result<Vec<Item>, ReadError> {
        self.read_at(host, Instant::now())
    }

    fn annotate(&self, list: &mut List) {
        list.hint.clone_from(&self.hint);
    }
}

impl Gpu {
    fn read_at(&mut self, host: &Host, now: Instant) -> Result<Vec<Item>, ReadError> {
        self.read_amd(host, now);
        let mut items: Vec<Item> = self.amd.iter().map(|card| card.item.clone()).collect();
        self.hint = None;
        match host.inspected("gpu", self.describe().column_names()) {
            Ok(nvidia) => items.extend(nvidia),
            Err(ReadError::Failed(reason)) if !items.is_empty() => {
                let unknown = |card: Item| card.with_state(ItemState::Unknown).with_text(&reason);
                items.extend(nvidia_cards(host).into_iter().map(unknown));
            }
            Err(ReadError::Absent) => {
                let cards = nvidia_cards_in_sysfs(host);
                self.hint = (!cards.is_empty()).then(|| HINT.into());
                items.extend(cards.into_iter().map(|card| card.with_text("is not measured")));
            }
            Err(error) => return Err(error),
        }
        if items.is_empty() { Err(ReadError::Absent) } else { Ok(items) }
    }

    fn read_amd(&mut self, host: &Host, now: Instant) {
        let mut before = std::mem::take(&mut self.amd);
        for card in host.names(DRM).unwrap_or_default() {
            let device = format!("{DRM}/{card}/device");
            // Names such as `card0-DP-1` are connectors. Only amdgpu has the two files below, and
            // testing for them does not wake the card.
            let has = |file: &str| host.path(&format!("{device}/{file}")).exists();
            let is_card = card.starts_with("card") && !card.contains('-');
            if !is_card || !has("gpu_busy_percent") && !has("mem_info_vram_total") {
                continue;
            }
            let link = host.path(&device).read_link().ok();
            let name = link.as_ref().and_then(|link| link.file_name()?.to_str()).unwrap_or(&card);
            let mut card = match before.iter().position(|known| *known.item.name == *name) {
                Some(at) => before.swap_remove(at),
                None => AmdCard { guard: SleepGuard::default(), idle: None, item: Item::new(name) },
            };
            card.update(host, &device, now);
            self.amd.push(card);
        }
    }
}

impl AmdCard {
    /// Measures the card, unless it sleeps. If it is awake, but a measurement now would keep it
    /// from going to sleep, it keeps its last item.
    fn update(&mut self, host: &Host, device: &str, now: Instant) {
        let chip = Chip::for_device(host.path(device));
        let pauses = self.idle.is_some_and(|at| now.saturating_duration_since(at) < IDLE_PAUSE);
        if chip.is_off() {
            (self.idle, self.item) = (None, Item::new(&self.item.name).with_text("sleeps"));
        } else if !pauses && self.guard.admits(&chip, now) {
            self.item = measure(host, device, &self.item.name);
            let is_idle = self.item.values[0].is_none_or(|usage| usage < IDLE_BELOW);
            self.idle = (is_idle && chip.can_sleep()).then_some(now);
        }
    }
}

fn measure(host: &Host, device: &str, name: &str) -> Item {
    let hang = OnceCell::new();
    let number = |file: &str| match host.device_number(&format!("{device}/{file}")) {
        Err(error @ ReadError::Hangs(_)) => {
            hang.get_or_init(|| error);
            None
        }
        read => read.ok().filter(|it| (0.0..1e15).contains(it)),
    };
    let hwmon = host.names(&format!("{device}/hwmon")).unwrap_or_default();
    let sensor = |file: &str| number(&format!("hwmon/{}/{file}", hwmon.first()?));
    let usage = number("gpu_busy_percent").filter(|usage| *usage <= 100.0);
    let (memory, total) = (number("mem_info_vram_used"), number("mem_info_vram_total"));
    let celsius = sensor("temp1_input").map(|thousandths| thousandths / 1e3);
    let microwatts = sensor("power1_average").or_else(|| sensor("power1_input"));
    let mut item = Item::new(name)
        .with_value(usage)
        .with_value(memory)
        .with_value(memory.zip(total).map(|(used, total)| (used / total * 1e4).round() / 100.0))
        .with_value(number("mem_info_gtt_used"))
        .with_value(celsius)
        .with_value(microwatts.map(|micro| (micro / 1e4).round() / 100.0));
    // Only some server cards report their product name.
    let model =
        host.device_text(&format!("{device}/product_name")).ok().filter(|name| !name.is_empty());
    item = item.with_fact("model", model.as_deref().unwrap_or("AMD"));
    if is_off_the_bus(host, device) {
        item.values.fill(None);
        item.with_state(ItemState::Failed)
            .with_problem("fell off the bus", 1)
            .with_text("fell off the bus; reboot, and check its power supply and cooling")
    } else if let Some(error) = hang.get() {
        error.item("gpu", name)
    } else if item.values.iter().all(Option::is_none) {
        item.with_state(ItemState::Unknown).with_text("its driver gives no values")
    } else {
        item.with_state(ItemState::Ok)
    }
}

/// Whether the card no longer responds on the PCI bus. The configuration space of such a device
/// reads as all ones. Eight bytes are compared, because the first four are also all ones on a
/// healthy virtual function.
fn is_off_the_bus(host: &Host, device: &str) -> bool {
    let (file, mut head) = (File::open(host.path(&format!("{device}/config"))), [0; 8]);
    file.and_then(|mut file| file.read_exact(&mut head)).is_ok() && head == [0xff; 8]
}

/// The NVIDIA cards without values, for use while the inspector's list is stale or has an error.
fn nvidia_cards(host: &Host) -> Vec<Item> {
    let last = host.inspection("gpu").map(|it| it.list.items).unwrap_or_default();
    if last.is_empty() {
        return nvidia_cards_in_sysfs(host);
    }
    last.iter().map(|card| Item::new(&card.name)).collect()
}

fn nvidia_cards_in_sysfs(host: &Host) -> Vec<Item> {
    let names = host.names(NVIDIA_DRIVER).unwrap_or_default();
    names.iter().filter(|name| name.contains(':')).map(|name| Item::new(name)).collect()
}

#[cfg(test)]
#[cfg(unix)]
mod tests;
