use proptest::prelude::*;

use super::*;

const BEFORE: &str = "\
cpu  1000 100 500 8000 200 10 20 30 40 5
cpu0 500 50 250 4000 100 5 10 15 20 2
cpu1 500 50 250 4000 100 5 10 15 20 3
intr 463364 0 0 0
ctxt 1409734
btime 1794999999
";
const AFTER: &str = "\
cpu  1040 100 520 8130 205 10 20 35 60 5
cpu0 540 50 270 4030 105 5 10 15 40 2
cpu1 500 50 250 4100 100 5 10 20 20 3
intr 463999 0 0 0
";

fn snapshot(text: &str) -> Snapshot {
    parse(text).unwrap()
}

/// The usage between two snapshots that are one second apart.
fn between(before: &Snapshot, now: &Snapshot) -> Option<CpuUse> {
    super::between(before, now, 1_200)
}

#[test]
fn reads_all_cores_together_and_each() {
    let snapshot = snapshot(BEFORE);
    assert_eq!(snapshot.all, [1000, 100, 500, 8000, 200, 10, 20, 30]);
    assert_eq!(snapshot.cores.len(), 2);
    assert_eq!(snapshot.cores[1], (1, [500, 50, 250, 4000, 100, 5, 10, 15]));
}

#[test]
fn idle_time_and_waiting_for_a_disk_are_not_cpu_use() {
    // All: 40 user, 20 system and 5 stolen of 200. Core 0: 60 of 95. Core 1: 5 of 105.
    let used = between(&snapshot(BEFORE), &snapshot(AFTER)).unwrap();
    assert!((used.percentage - 32.5).abs() < 1e-9, "{used:?}");
    assert_eq!(used.cores_percentage, [63.16, 4.76]);
}

#[test]
fn cpu_time_is_split_by_mode() {
    let before = parse("cpu 1 0 0 0 0 0 0 0 7 7\n").unwrap();
    // Guests are part of user and nice.
    let after = parse("cpu 31 10 15 100 20 2 3 20 30 10\n").unwrap();
    let used = between(&before, &after).unwrap();
    let expected = CpuModes { user: 20.0, system: 10.0, iowait: 10.0, steal: 10.0 };
    assert_eq!((used.modes, used.percentage), (Some(expected), 40.0));
}

#[test]
fn counters_that_do_not_move_give_no_value() {
    assert!(between(&snapshot(BEFORE), &snapshot(BEFORE)).is_none());
}

#[test]
fn after_a_core_was_removed_one_sample_lists_no_cores() {
    let one_less: String =
        AFTER.lines().filter(|l| !l.starts_with("cpu1")).fold(String::new(), |mut text, line| {
            text.push_str(line);
            text.push('\n');
            text
        });
    let used = between(&snapshot(BEFORE), &snapshot(&one_less)).unwrap();
    assert!(used.cores_percentage.is_empty());
    assert_eq!(used.percentage, 63.16, "that of the other core");
}

#[test]
fn a_core_that_is_switched_off_and_on_does_not_distort_the_value() {
    // While a core is offline, the kernel counts its idle time from the boot. While it is online,
    // the kernel counts from the moment it came online.
    let on = "cpu 200 0 0 300\ncpu0 100 0 0 200\ncpu1 100 0 0 100\n";
    let off = "cpu 250 0 0 900250\ncpu0 150 0 0 250\n";
    let on_again = "cpu 280 0 0 400\ncpu0 170 0 0 330\ncpu1 110 0 0 70\n";
    let percentage = |before, now| between(&snapshot(before), &snapshot(now)).unwrap().percentage;
    assert_eq!((percentage(on, off), percentage(off, on_again)), (50.0, 20.0));
}

#[test]
fn a_decreasing_iowait_does_not_distort_the_value() {
    let before = parse("cpu 0 0 0 100 50 0 0 0\n").unwrap();
    let after = parse("cpu 50 0 0 150 40 0 0 0\n").unwrap();
    assert!((between(&before, &after).unwrap().percentage - 50.0).abs() < 1e-9);
}

#[test]
fn counters_that_fall_give_no_value_instead_of_a_full_cpu() {
    let before = parse("cpu 1000 0 500 90000 200 0 0 0\n").unwrap();
    // The container was restarted, the virtual machine was migrated, or only the idle time
    // decreased.
    for after in [
        "cpu 9 0 5 70 0 0 0 0",
        "cpu 1050 0 520 0 300 0 0 0",
        "cpu 1100 0 500 89900 200 0 0 0",
        // A counter underflowed, in ticks and in nanoseconds.
        "cpu 1050 0 500 18446744073709551600 200 0 0 0",
        "cpu 1050 0 500 1844674407370 200 0 0 0",
    ] {
        assert!(between(&before, &parse(after).unwrap()).is_none(), "{after}");
    }
    let after = parse("cpu 1100 0 500 89999 200 0 0 0\n").unwrap();
    assert!((between(&before, &after).unwrap().percentage - 100.0).abs() < 1e-9, "by one tick");
}

#[test]
fn one_implausible_counter_affects_neither_cpu_usage_nor_other_modes() {
    let lines = |counters: &[String]| snapshot(&format!("cpu {0}\ncpu0 {0}\n", counters.join(" ")));
    let before = [1_000, 5_000, 500, 9_000, 5_000, 5_000, 5_000, 5_000].map(|n| n.to_string());
    for at in [1, 4, 5, 6, 7] {
        for odd in ["7", "600000000", "18446744073709551600", "-5", "x"] {
            let mut after = before.clone();
            (after[0], after[3], after[at]) = ("1095".into(), "9005".into(), odd.into());
            let used = between(&lines(&before), &lines(&after)).unwrap();
            let modes = CpuModes { user: 95.0, ..CpuModes::default() };
            assert_eq!((used.percentage, used.modes), (95.0, Some(modes)), "{after:?}");
            assert_eq!(used.cores_percentage, [95.0]);
        }
    }
}

#[test]
fn one_implausible_line_does_not_affect_cpu_usage() {
    let before = snapshot("cpu 200 0 0 9000\ncpu0 100 0 0 4500\ncpu1 100 0 0 4500\n");
    for after in [
        "cpu 240 0 0 4600\ncpu0 130 0 0 4570\ncpu1 110 0 0 30\n",
        "cpu 260 0 0 9140\ncpu0 130 0 0 4570\ncpu1 garbage\n",
        "cpu garbage\ncpu0 130 0 0 4570\ncpu1 130 0 0 4570\n",
    ] {
        assert_eq!(between(&before, &snapshot(after)).unwrap().percentage, 30.0, "{after}");
    }
}

#[test]
fn the_ticks_for_processes_go_by_the_clock() {
    let mut cpu = Cpu::from_file("/proc/no-such-file");
    cpu.read = Instant::now().checked_sub(Duration::from_secs(2));
    cpu.read();
    let unknown = cpu.unknown();
    assert!(unknown.cores > 0 && unknown.total_ticks >= 200 * unknown.cores as u64, "{unknown:?}");
}

#[test]
fn four_counters_of_an_old_kernel_are_enough_and_other_text_is_refused() {
    assert!(parse("cpu 1 2 3 4\ncpu0 1 2 3 4\n").is_some());
    for text in ["", "cpu\n", "cpu 1 2 3\n", "cpu a b c d\n", "intr 1 2 3 4\n", "cpux 1 2 3 4\n"] {
        assert!(parse(text).is_none(), "{text:?}");
    }
    assert!(parse("cpu 0 0 0 0\ncpu0 0 0 0 0\n").is_none(), "nothing is counted");
}

#[test]
fn a_host_without_counters_is_recognised() {
    let mut cpu = Cpu::from_file("/proc/no-such-file");
    assert!(cpu.read().is_none() && !cpu.is_counted());
    cpu.file = ProcFile::new("/proc/stat");
    cpu.read();
    assert!(cpu.is_counted());
}

#[test]
fn the_first_reading_of_this_host_is_discarded() {
    let mut cpu = Cpu::from_file("/proc/stat");
    assert!(cpu.read().is_none());
}

proptest! {
    #[test]
    fn any_two_snapshots_give_a_percentage_or_nothing(
        before in prop::array::uniform8(0u64..1 << 37),
        now in prop::array::uniform8(0u64..1 << 37),
    ) {
        if let Some(share) = moved(&before, &now, 1 << 36).and_then(|moved| share(&moved)) {
            prop_assert!((0.0..=100.0).contains(&share));
        }
    }

    #[test]
    fn any_text_is_read_without_panic(text in "(cpu[0-9 ]{0,20}\n){0,4}.{0,20}") {
        let _: Option<Snapshot> = parse(&text);
    }
}
