use super::*;

fn process(pid: u64, percentage: f64, memory_bytes: u64) -> ProcessUse {
    ProcessUse { pid, name: "worker".into(), percentage, memory_bytes }
}

fn pids(processes: &[Process]) -> Vec<u64> {
    processes.iter().map(|process| process.pid).collect()
}

#[test]
fn the_busiest_processes_come_first_and_then_the_largest() {
    let all = vec![
        process(1, 2.5, 10),
        process(2, 50.0, 900),
        process(3, 0.001, 800),
        process(4, 25.0, 20),
        process(5, 0.0, 700),
        process(6, 0.0, 30),
    ];
    let listed = |count| busiest(all.clone(), count);
    assert_eq!(pids(&listed(1)), [2], "it has most of both");
    assert_eq!(pids(&listed(2)), [2, 4, 3]);
    assert_eq!(pids(&listed(3)), [2, 4, 1, 3, 5]);
    assert_eq!(pids(&listed(9)), [2, 4, 1, 3, 5, 6]);
    assert_eq!(listed(2)[0].cpu_percentage, 50.0);
}

#[test]
fn a_process_with_an_impossible_percentage_is_skipped() {
    let all = [f64::NAN, 125.0, f64::INFINITY].map(|percentage| process(1, percentage, 1));
    assert!(busiest(all.into(), 5).is_empty());
}

#[test]
fn without_settings_processes_are_never_read() {
    let mut processes = Processes::new(None, || panic!("the processes were read"));
    let busy = CpuUse { percentage: 100.0, ..CpuUse::default() };
    assert!(processes.read(&busy, 0.0, Instant::now()).is_empty());
    assert!(processes.table.is_none());
}

/// Takes a reading at each given second, with the given CPU usage. Returns the seconds at which all
/// processes were scanned.
fn all_read_after(cpu_percentages: &[(u64, f64)]) -> Vec<u64> {
    let settings = ProcessSettings { above_percentage: 75.0, count: 5 };
    let mut processes = Processes::new(Some(settings), || Some(Box::new(Table::prime(1_000))));
    let begun = Instant::now();
    let mut seconds = Vec::new();
    for (second, percentage) in cpu_percentages {
        let cpu = CpuUse {
            percentage: *percentage,
            total_ticks: 1_000 + (1 + second) * 100,
            ..CpuUse::default()
        };
        let now = begun + Duration::from_secs(*second);
        let is_listed = !processes.read(&cpu, 50.0, now).is_empty();
        let is_expected = processes.list_read == Some(now) || *percentage >= 75.0;
        assert_eq!(is_listed, is_expected, "{second} s");
        if processes.all_read == Some(now) {
            seconds.push(*second);
        }
    }
    seconds
}

#[test]
fn all_processes_are_read_often_only_while_the_cpu_is_busy() {
    let steady = |percentage| (0..=12).map(|second| (second, percentage)).collect::<Vec<_>>();
    assert_eq!(all_read_after(&steady(74.0)), [0]);
    assert_eq!(all_read_after(&steady(75.0)), [0, 5, 10]);
    assert_eq!(all_read_after(&[(0, 1.0), (650, 1.0), (660, 1.0)]), [0, 650]);
}

#[test]
fn all_processes_are_read_when_the_cpu_is_suddenly_busier_than_usual() {
    let at = |second: u64| if second < 7 { 5.0 } else { 40.0 };
    let rising: Vec<_> = (0..=12).map(|second| (second, at(second))).collect();
    assert_eq!(all_read_after(&rising), [0, 8]);
    let peak: Vec<_> =
        (0..=12).map(|second| (second, if second == 7 { 60.0 } else { 5.0 })).collect();
    assert_eq!(all_read_after(&peak), [0], "it is over");
}

#[test]
fn a_new_level_of_usage_becomes_the_baseline_after_some_minutes() {
    let mut usual = Baseline::default();
    let begun = Instant::now();
    let mut is_exceeded =
        |second, memory| usual.is_exceeded([5.0, memory], begun + Duration::from_secs(second));
    assert!(!is_exceeded(0, 30.0));
    assert!(!is_exceeded(1, 40.0) && is_exceeded(2, 40.0));
    let exceeded = (3..600).filter(|second| is_exceeded(*second, 40.0)).count();
    assert!((10..120).contains(&exceeded), "{exceeded} s");
}

#[test]
fn many_processes_are_read_less_often() {
    assert_eq!(calm_period(0), Duration::from_secs(60));
    assert_eq!(calm_period(1_000), Duration::from_secs(200));
    assert_eq!(calm_period(usize::MAX), Duration::from_secs(600));
}
