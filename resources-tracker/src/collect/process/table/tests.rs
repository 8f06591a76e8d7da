use proptest::prelude::*;

use super::*;

const LINE: &[u8] = b"4242 (my (odd) name) S 1 4242 4242 0 -1 4194560 27 0 1 0 150 50 3 4 \
    20 0 1 0 987654 123456789 321 18446744073709551615 1 1 0 0 0 0 0 0 0 0 0 0 17 1 0 0 0 0\n";

/// Uses CPU until the counters of this process have moved.
fn work() {
    let used = || -> u64 {
        let stat = std::fs::read_to_string("/proc/self/stat").unwrap();
        // The fields after the name, beginning with the state.
        let (_, fields) = stat.rsplit_once(") ").unwrap();
        fields.split(' ').skip(11).take(2).map(|ticks| ticks.parse::<u64>().unwrap()).sum()
    };
    let before = used();
    while used() < before + 5 {}
}

#[test]
fn reads_name_cpu_start_and_memory() {
    let line = parse(LINE).unwrap();
    assert_eq!(line.name, b"my (odd) name");
    assert_eq!((line.ticks, line.started, line.resident_pages), (200, 987_654, 321));
    assert_eq!((line.parent, line.children_ticks), (1, 7));
    let odd = String::from_utf8_lossy(LINE).replace(" 321 ", " -4 ");
    assert_eq!(parse(odd.as_bytes()), Some(Line { resident_pages: 0, ..line }));
}

#[test]
fn a_line_that_is_cut_short_is_no_process() {
    for length in 0..70 {
        assert_eq!(parse(&LINE[..length]), None, "{length}");
    }
}

#[test]
fn a_share_is_of_all_cores() {
    assert_eq!(share(50, 200), 25.0);
    assert_eq!(share(0, 200), 0.0);
    assert_eq!(share(10, 0), 0.0);
    assert_eq!(share(202, 200), 100.0, "read a moment later than the CPU");
    assert_eq!(share(400, 200), 200.0, "not changed to look real");
}

#[test]
fn this_process_is_found_with_its_memory_among_all_and_alone() {
    let cpu = |total_ticks| CpuUse { total_ticks, ..CpuUse::default() };
    let mut table = Table::prime(100);
    let me = std::process::id();
    let is_me = |process: &&ProcessUse| process.pid == u64::from(me);
    work();
    let processes = table.read(&cpu(1_000_000));
    let mine = processes.iter().find(is_me).unwrap();
    assert!(mine.percentage > 0.0 && mine.memory_bytes > 100_000, "{mine:?}");
    assert_eq!(table.before[&me].total_ticks, 1_000_000);
    assert!(processes.len() <= table.count());

    work();
    let listed = Process {
        pid: u64::from(me),
        name: mine.name.clone(),
        cpu_percentage: 0.0,
        memory_bytes: 0,
    };
    let ended = Process { pid: u64::from(u32::MAX), ..listed.clone() };
    let alone = table.read_listed(&[ended, listed], &cpu(2_000_000));
    assert!(alone.len() == 1 && alone[0].percentage > 0.0, "{alone:?}");
    assert!(table.count() > 1, "the others are still known");
}

#[test]
fn a_process_that_is_new_counts_since_all_were_read() {
    let mut table = Table::prime(100);
    // Pretend that the process started after the full scan.
    table.before.clear();
    work();
    let processes = table.read(&CpuUse { total_ticks: 1_000_100, ..CpuUse::default() });
    let me = u64::from(std::process::id());
    let mine = processes.iter().find(|process| process.pid == me).unwrap();
    assert!(mine.percentage > 0.0, "{mine:?}");
}

#[test]
fn a_script_has_the_cpu_of_its_ended_children() {
    use std::io::{BufRead as _, BufReader, Write as _};
    use std::process::{Command, Stdio};

    // For each line, a child works until it has used 20 ticks.
    let script = r#"while read line; do
        sh -c 'until [ "${14:-0}" -ge 20 ]; do read -r all < /proc/$$/stat; set -- $all; done'
        echo done
    done"#;
    let mut shell = Command::new("sh");
    shell.args(["-c", script]).stdin(Stdio::piped()).stdout(Stdio::piped());
    let mut shell = shell.spawn().unwrap();
    let (mut input, pid) = (shell.stdin.take().unwrap(), u64::from(shell.id()));
    let mut responses = BufReader::new(shell.stdout.take().unwrap()).lines();
    let mut run_child = move || {
        writeln!(input).unwrap();
        responses.next().unwrap().unwrap();
    };
    let cpu = |total_ticks| CpuUse { total_ticks, ..CpuUse::default() };
    let of_script = |all: Vec<ProcessUse>| all.iter().find(|it| it.pid == pid).unwrap().percentage;
    let listed = [Process { pid, name: "sh".into(), cpu_percentage: 0.0, memory_bytes: 0 }];

    let mut table = Table::prime(0);
    run_child();
    assert!(of_script(table.read(&cpu(2_000))) >= 1.0);
    run_child();
    assert!(of_script(table.read_listed(&listed, &cpu(4_000))) >= 1.0);
    assert!(of_script(table.read_listed(&listed, &cpu(4_500))) < 0.5, "it has no more children");
    drop(run_child);
    shell.wait().unwrap();
}

proptest! {
    #[test]
    fn any_line_is_read_without_panic(line in prop::collection::vec(any::<u8>(), 0..100)) {
        let _: Option<Line<'_>> = parse(&line);
    }
}
