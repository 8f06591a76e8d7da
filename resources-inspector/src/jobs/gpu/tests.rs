use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::*;

const A: &str = "0000:01:00.0";
const B: &str = "0000:0b:00.0";
const ROW_A: &str = "00000000:01:00.0, 40, 2048, 8192, 61, 120.50, NVIDIA T1000";
const ROW_B: &str = "00000000:0B:00.0, 0, 1, 8192, 30, 9.00, NVIDIA T400";

/// A fake `nvidia-smi` that logs its third argument, and prints the file of that name, or else
/// `all`.
const STAND_IN: &str =
    "#!/bin/sh\ncd \"${0%/*}/..\"; echo \"${3:-all}\" >> asked; cat \"./${3:-all}\"";

/// A host with these cards in sysfs, whose `nvidia-smi` prints `all`.
fn host(cards: &[&str], all: &str) -> (tempfile::TempDir, Host) {
    let (root, host) = Host::with_files(&[("/bin/nvidia-smi", STAND_IN), ("/all", all)]);
    for card in cards {
        set(&host, card, "vendor", "0x10de");
        set(&host, card, "class", "0x030000");
    }
    (root, host)
}

fn set(host: &Host, card: &str, name: &str, text: &str) {
    host.write(&format!("{PCI}/{card}/{name}"), text);
}

/// The cards that were queried since the last call.
fn asked(host: &Host) -> String {
    let asked = host.text("/asked").unwrap_or_default();
    host.write("/asked", "");
    asked
}

fn states(gpu: &mut Gpu, host: &Host) -> Vec<Option<ItemState>> {
    gpu.inspect(host).unwrap().iter().map(|item| item.state).collect()
}

const OK: Option<ItemState> = Some(ItemState::Ok);
const FAILED: Option<ItemState> = Some(ItemState::Failed);

#[test]
fn cells_are_read_with_or_without_units() {
    let with_units = "pci.bus_id, utilization.gpu [%], a, b, c, d, name\n\
                      00000000:01:00.0, 40 %, 2048 MiB, 8192 MiB, 61, 120.50 W, NVIDIA T1000\r\n";
    let items = parse(ROW_A);
    assert_eq!(parse(with_units), items);
    assert_eq!((&*items[0].name, &*items[0].facts["model"]), (A, "NVIDIA T1000"));
    assert_eq!(items[0].values, [40.0, 2_147_483_648.0, 25.0, 61.0, 120.5].map(Some));
}

#[test]
fn unsupported_values_are_absent() {
    let item = parse("00000000:01:00.0, [N/A], 1, N/A, 42, [Not Supported], A, B").remove(0);
    assert_eq!(item.values, [None, Some(1_048_576.0), None, Some(42.0), None]);
    assert_eq!((item.state, &*item.facts["model"]), (OK, "A, B"));
}

#[test]
fn each_way_to_report_a_broken_card_is_a_failure() {
    for line in [
        "Unable to determine the device handle for GPU 0000:0B:00.0: GPU is lost.  Reboot the system",
        "Unable to determine the device handle for GPU0000:0B:00.0: Unknown Error",
        "Unable to determine the device handle for GPU1: 0000:0B:00.0: Unknown Error",
        "00000000:0B:00.0, [GPU is lost], [GPU is lost], 1, 1, 1, [GPU is lost]",
        "00000000:0B:00.0, [N/A], 0, 8192, [GPU requires reset], [N/A], NVIDIA T400",
    ] {
        let item = parse(line).remove(0);
        assert_eq!((&*item.name, item.state), (B, FAILED), "{line}");
    }
}

#[test]
fn a_card_is_neither_woken_nor_kept_awake_while_it_is_idle() {
    let (_root, host) = host(&[A, B], &format!("{ROW_A}\n{ROW_B}"));
    let only_a = format!("--id={A}");
    host.write(&only_a, ROW_A);
    set(&host, B, "power/control", "auto");
    let (mut gpu, start) = (Gpu::default(), Instant::now());
    for (seconds, status, expected, state) in [
        (0, "suspended", &*only_a, None),
        (10, "active", "all", OK),
        (60, "active", &only_a, OK),
        (70, "active", "all", OK),
        (80, "suspended", &only_a, None),
    ] {
        set(&host, B, "power/runtime_status", status);
        let items = gpu.inspect_at(&host, start + Duration::from_secs(seconds)).unwrap();
        assert_eq!((&*asked(&host), items[1].state), (expected, state), "at {seconds} s");
        assert_eq!(items[1].values.is_empty(), state.is_none());
    }
    set(&host, A, "power/runtime_status", "suspended");
    assert_eq!(states(&mut gpu, &host), [None, None]);
    assert_eq!(asked(&host), "");
}

#[test]
fn a_lost_card_affects_no_other() {
    let error = "Unable to determine the device handle for GPU0000:01:00.0: Unknown Error";
    let (_root, host) = host(&[A, B], error);
    host.write(&format!("--id={B}"), ROW_B);
    assert_eq!(states(&mut Gpu::default(), &host), [FAILED, OK]);
    host.write("/all", "");
    std::fs::write(host.path(&format!("{PCI}/{A}/config")), [0xff; 64]).unwrap();
    assert_eq!(states(&mut Gpu::default(), &host), [FAILED, OK]);
}

#[test]
fn a_card_that_vanishes_has_failed_unless_it_is_external() {
    let (_root, host) = host(&[A, B], &format!("{ROW_A}\n{ROW_B}"));
    set(&host, B, "removable", "removable");
    let mut gpu = Gpu::default();
    assert_eq!(states(&mut gpu, &host), [OK, OK]);
    host.write("/all", ROW_A);
    assert_eq!(states(&mut gpu, &host), [OK, Some(ItemState::Unknown)]);
    host.write("/all", "No devices were found");
    std::fs::remove_dir_all(host.path(PCI)).unwrap();
    assert_eq!(states(&mut gpu, &host), [FAILED]);
}

#[test]
fn a_card_passed_through_to_a_virtual_machine_is_not_queried() {
    let ((_root, host), mut gpu) = (host(&[A], ROW_A), Gpu::default());
    assert_eq!((states(&mut gpu, &host), &*asked(&host)), (vec![OK], "all"));
    let link = host.path(&format!("{PCI}/{A}/driver"));
    std::os::unix::fs::symlink("../drivers/vfio-pci", link).unwrap();
    assert_eq!((gpu.inspect(&host), &*asked(&host)), (Err(JobError::Absent), ""));
}

#[test]
fn a_failing_program_is_an_error_only_on_a_host_with_a_card() {
    let mismatch = "Failed to initialize NVML: Driver/library version mismatch";
    let (_root, with_card) = host(&[A], mismatch);
    let Err(JobError::Failed(error)) = Gpu::default().inspect(&with_card) else {
        panic!("no error")
    };
    assert!(error.contains(mismatch) && error.ends_with("needs a reboot"), "{error}");

    let ((_root, without), mut gpu) = (host(&[], mismatch), Gpu::default());
    for expected in ["all", ""] {
        assert_eq!((gpu.inspect(&without), &*asked(&without)), (Err(JobError::Absent), expected));
    }
}

#[test]
fn a_card_that_sysfs_does_not_show_is_found_by_the_program() {
    let ((_root, host), mut gpu) = (host(&[], ROW_A), Gpu::default());
    assert_eq!(states(&mut gpu, &host), [OK]);
    host.write("/all", "");
    assert!(matches!(gpu.inspect(&host), Err(JobError::Failed(_))));
}

#[test]
fn a_card_whose_query_fails_is_unknown_alone() {
    let ((_root, host), mut gpu) = (host(&[A, B], ""), Gpu::default());
    host.write(&format!("--id={B}"), ROW_B);
    assert_eq!(states(&mut gpu, &host), [Some(ItemState::Unknown), OK]);
    host.write(&format!("--id={A}"), ROW_A);
    assert_eq!(states(&mut gpu, &host), [OK, OK]);
}

#[test]
fn a_card_that_is_named_twice_has_the_worse_state() {
    let error = "Unable to determine the device handle for GPU0000:01:00.0: Unknown Error";
    for printed in [format!("{ROW_A}\n{error}"), format!("{error}\n{ROW_A}")] {
        assert_eq!(parse(&printed), [lost(A)]);
    }
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn any_rows_give_a_valid_list(
        printed in r"(0:[0-2]:0\.0(, (0|7 W|1e300|1e-300|-1|NaN|\[N/A\]|.{0,4})){5,7}\n|.{0,9}\n){0,5}",
    ) {
        prop_assert_eq!(crate::fuzz::nvidia_smi(&printed).validate(), Ok(()));
    }
}
