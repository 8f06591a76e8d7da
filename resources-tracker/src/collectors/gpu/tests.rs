use resources_model::contract::Column;

use super::*;

const AMD: &str = "0000:03:00.0";
const NVIDIA: &str = "0000:01:00.0";

/// A host with one AMD card. Its attributes are space-separated and look like `name=text`.
fn fake_host(attributes: &str) -> (tempfile::TempDir, Host) {
    let (root, host) = Host::with_files(&[
        ("/sys/class/drm/card1/dev", ""),
        ("/sys/class/drm/card0/device/vendor", "0x8086"),
        ("/sys/class/drm/renderD128/device/gpu_busy_percent", "1"),
    ]);
    write(&host, attributes);
    let device = host.path(&format!("/sys/devices/{AMD}"));
    std::os::unix::fs::symlink(device, host.path("/sys/class/drm/card1/device")).unwrap();
    (root, host)
}

fn write(host: &Host, attributes: &str) {
    for (file, text) in attributes.split(' ').filter_map(|it| it.split_once('=')) {
        host.write(&format!("/sys/devices/{AMD}/{file}"), text);
    }
}

fn inspection() -> List {
    let mut list = List::new("gpu", 600_000);
    list.columns = vec![Column::new("power", "")];
    list.items.push(Item::new(NVIDIA).with_state(ItemState::Ok).with_value(80.0));
    list
}

#[test]
fn an_amd_card_is_named_by_its_address_and_has_its_values_in_our_units() {
    let (_root, mut host) = fake_host(
        "gpu_busy_percent=37 mem_info_vram_used=1024 mem_info_vram_total=4096 mem_info_gtt_used=512 \
         hwmon/hwmon4/temp1_input=51500 hwmon/hwmon4/power1_average=42130000",
    );
    let [item] = &Gpu::default().read(&mut host).unwrap()[..] else { panic!("not one card") };
    assert_eq!((&*item.name, item.state), (AMD, Some(ItemState::Ok)));
    assert_eq!(item.values, [37.0, 1024.0, 25.0, 512.0, 51.5, 42.13].map(Some));
}

#[test]
fn unsupported_values_are_absent() {
    let (_root, mut host) = fake_host("gpu_busy_percent= hwmon/hwmon4/power1_input=9000000");
    let values = Gpu::default().read(&mut host).unwrap().remove(0).values;
    assert_eq!(values, [None, None, None, None, None, Some(9.0)]);
    write(&host, "hwmon/hwmon4/power1_input=");
    assert_eq!(Gpu::default().read(&mut host).unwrap()[0].state, Some(ItemState::Unknown));
}

#[test]
fn a_card_is_neither_woken_nor_kept_awake_while_it_is_idle() {
    let (_root, host) = fake_host("power/control=auto power/autosuspend_delay_ms=5000");
    let (mut gpu, start) = (Gpu::default(), Instant::now());
    for (seconds, status, usage, shown) in [
        (0, "suspended", 50, None),
        (10, "active", 60, Some(60.0)),
        (20, "active", 0, Some(0.0)),
        (70, "active", 70, Some(0.0)),
        (80, "active", 1, Some(1.0)),
        (90, "suspended", 80, None),
        (100, "active", 90, Some(90.0)),
    ] {
        write(&host, &format!("power/runtime_status={status} gpu_busy_percent={usage}"));
        let item = gpu.read_at(&host, start + Duration::from_secs(seconds)).unwrap().remove(0);
        assert_eq!(item.values.first().copied().flatten(), shown, "at {seconds} s");
        assert_eq!(item.state.is_some(), shown.is_some());
    }
}

#[test]
fn an_idle_card_that_cannot_sleep_is_measured_each_time() {
    let (_root, mut host) =
        fake_host("power/control=on power/runtime_status=active gpu_busy_percent=0");
    let mut gpu = Gpu::default();
    gpu.read(&mut host).unwrap();
    write(&host, "gpu_busy_percent=9");
    assert_eq!(gpu.read(&mut host).unwrap()[0].values[0], Some(9.0));
}

#[test]
fn an_amd_card_that_fell_off_the_bus_has_failed() {
    let (_root, mut host) = fake_host("gpu_busy_percent=100");
    std::fs::write(host.path(&format!("/sys/devices/{AMD}/config")), [0xff; 64]).unwrap();
    let item = Gpu::default().read(&mut host).unwrap().remove(0);
    assert_eq!((item.state, item.values[0]), (Some(ItemState::Failed), None));
}

#[test]
fn a_dead_or_failing_inspector_makes_only_the_nvidia_cards_unknown() {
    let (_root, mut host) = fake_host("gpu_busy_percent=5");
    let check = |host: &mut Host, state, power| {
        let [amd, nvidia] = &Gpu::default().read(host).unwrap()[..] else {
            panic!("not two cards")
        };
        assert_eq!((amd.state, &*nvidia.name), (Some(ItemState::Ok), NVIDIA));
        assert_eq!((nvidia.state, nvidia.values.last().copied().flatten()), (Some(state), power));
    };
    host.write_inspection(&inspection());
    check(&mut host, ItemState::Ok, Some(80.0));
    host.age_inspection("gpu");
    check(&mut host, ItemState::Unknown, None);
    host.write(&format!("{NVIDIA_DRIVER}/{NVIDIA}/vendor"), "");
    host.write_inspection(&inspection().with_error("it hangs"));
    check(&mut host, ItemState::Unknown, None);
}

#[test]
fn an_nvidia_card_without_the_inspector_is_listed_with_a_hint() {
    let files = [NVIDIA, "module"].map(|name| format!("{NVIDIA_DRIVER}/{name}/x"));
    let (_root, mut host) = Host::with_files(&[(&files[0], ""), (&files[1], "")]);
    let (mut gpu, mut list) = (Gpu::default(), List::new("gpu", 1));
    assert_eq!(gpu.read(&mut host), Ok(vec![Item::new(NVIDIA).with_text("is not measured")]));
    gpu.annotate(&mut list);
    assert_eq!(list.hint.as_deref(), Some(HINT));
}
