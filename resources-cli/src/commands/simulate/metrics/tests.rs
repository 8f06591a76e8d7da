use resources_analyzer::{LevelRules, classify};
use resources_model::contract::Level;

use super::*;

fn host(seed: u64, number: u32, interval: Duration) -> SimulatedHost {
    let name = HostName::new(&format!("sim-{number:04}")).unwrap();
    SimulatedHost::new(name, "run", interval, seed, number)
}

fn samples(seed: u64, number: u32, count: u64) -> Vec<Measure> {
    let mut host = host(seed, number, Duration::from_secs(1));
    (0..count).map(|i| host.sample(1_000 * i, Some(0), CpuLoad::Normal)).collect()
}

#[test]
fn metrics_follow_the_contract_and_messages_have_a_realistic_size() {
    for number in 1..=100 {
        for measure in samples(1, number, 200) {
            assert_eq!(measure.validate(), Ok(()));
            let bytes = serde_json::to_vec(&measure).unwrap().len();
            assert!((800..2_700).contains(&bytes), "{bytes} bytes");
        }
    }
}

#[test]
fn metrics_depend_on_the_seed_and_the_number() {
    assert_eq!(samples(7, 3, 50), samples(7, 3, 50));
    assert_ne!(samples(7, 3, 50), samples(8, 3, 50));
    let cpu = |number| samples(7, number, 50)[49].cpu_percentage;
    assert_ne!(cpu(3), cpu(4), "hosts differ");
}

#[test]
fn all_day_most_hosts_are_low_some_medium_and_a_few_high() {
    let interval = Duration::from_secs(10);
    let rules = LevelRules::default();
    for seed in 1..=3 {
        let mut hosts: Vec<_> = (1..=200).map(|number| host(seed, number, interval)).collect();
        for sample in 0..60 {
            let levels: Vec<_> = hosts
                .iter_mut()
                .map(|host| classify(&host.sample(sample, Some(0), CpuLoad::Normal), &rules))
                .collect();
            let count = |level| levels.iter().filter(|levels| levels.level == level).count();
            let counts = [Level::Low, Level::Medium, Level::High].map(count);
            assert_eq!(counts, [172, 20, 8], "sample {sample} of seed {seed}");
            let busy = levels.iter().filter(|levels| levels.cpu_result == Level::High).count();
            assert_eq!(busy, 4, "the others have a full disk");
        }
    }
}

#[test]
fn an_episode_decides_the_cpu_usage_of_every_host() {
    for number in 1..=50 {
        let mut host = host(1, number, Duration::from_secs(1));
        for at_ms in 0..100 {
            assert!(host.sample(at_ms, Some(0), CpuLoad::Calm).cpu_percentage <= 60.0);
            assert!(host.sample(at_ms, Some(0), CpuLoad::Busy).cpu_percentage >= 95.0);
        }
    }
}

#[test]
fn samples_are_numbered_and_have_the_system_once_a_minute() {
    let samples = samples(1, 1, 121);
    assert!(samples.iter().zip(0..).all(|(measure, i)| measure.sequence == Some(i)));
    let with_system: Vec<_> = samples
        .iter()
        .filter(|measure| measure.system.is_some())
        .filter_map(|measure| measure.sequence)
        .collect();
    assert_eq!(with_system, [0, 60, 120]);
    let labelled = |measure: &Measure| measure.labels.get("role").is_some();
    assert!(samples.iter().all(|measure| labelled(measure) == measure.system.is_some()));
}

#[test]
fn the_system_is_sent_again_when_the_link_came_up() {
    let mut host = host(1, 1, Duration::from_secs(1));
    let links = [None, Some(5), Some(5), None, Some(9), Some(9)];
    let with_system =
        links.map(|up_since_ms| host.sample(0, up_since_ms, CpuLoad::Normal).system.is_some());
    assert_eq!(with_system, [true, true, false, false, true, false]);
}

#[test]
fn the_first_host_has_every_metric_a_dashboard_can_show() {
    let first = &samples(1, 1, 1)[0];
    assert!(first.swap.is_some() && first.disks.len() > 1 && first.networks.len() > 1);
    assert_eq!(first.temperatures.len(), 2);
    assert!(first.system.is_some() && !first.labels.is_empty());
    assert!(first.cpu_modes_percentage.is_some() && first.block_devices.len() == 1);
    assert_eq!(first.processes.len(), 5);
}

#[test]
fn processes_are_listed_every_ten_seconds_and_while_the_cpu_is_busy() {
    let mut host = host(1, 1, Duration::from_secs(1));
    let mut lists =
        |load| (0..20).map(|_| host.sample(0, None, load).processes.len()).sum::<usize>();
    assert_eq!((lists(CpuLoad::Calm), lists(CpuLoad::Busy)), (10, 100));
}
