//! Counts the alerts of a month in which nothing is wrong, with every rule on.
//!
//! The hosts are a model: a daily and weekly rhythm, days that are busier than others, noise, short
//! peaks, a nightly backup, logs that are rotated, and a memory leak that ends with a weekly restart.

use std::f64::consts::TAU;

use resources_core::contract::{CpuModes, Disk, Temperature};

use super::trends::hours_table;
use super::*;
use crate::alerts::hours;

const DAY_MINUTES: u32 = 24 * 60;

/// Four weeks in which `unusual` learns, and the month.
const DAYS: u32 = 28 + 30;

const RULES: &str = "default.unusual = { enabled = true, figures = ['cpu', 'memory', 'load'] }";

struct Model {
    random: fastrand::Rng,
    analysis: Analysis,
    idle_cpu: f64,
    daily_cpu: f64,
    memory: f64,
    disk: f64,
    backup_minute: u32,
    /// How busy today is, and how late its backup begins.
    today: (f64, u32),
    noise: f64,
    peak_minutes: u32,
}

impl Model {
    fn new(number: u64) -> Self {
        let mut random = fastrand::Rng::with_seed(number);
        let mut analysis = sample(&format!("host-{number}"), 0, 0, 0.0);
        for name in ["memory", "disk:/"] {
            analysis.resources.push(ResourceLevel {
                name: name.into(),
                percentage: 0.0,
                level: Level::Low,
            });
        }
        analysis.interval_ms = Some(MINUTE_MS);
        analysis.cores_percentage = vec![0.0; 4];
        analysis.disks = vec![Disk {
            mount_point: "/".into(),
            total_bytes: 1_000_000,
            used_bytes: 0,
            inodes: None,
        }];
        analysis.temperatures = vec![Temperature { label: "cpu".into(), celsius: 0.0 }];
        Self {
            analysis,
            idle_cpu: 2.0 + 13.0 * random.f64(),
            daily_cpu: 40.0 * random.f64(),
            memory: 20.0 + 50.0 * random.f64(),
            disk: 20.0 + 55.0 * random.f64(),
            backup_minute: random.u32(0..5 * 60),
            today: (1.0, 0),
            noise: 0.0,
            peak_minutes: 0,
            random,
        }
    }

    #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "a percentage")]
    fn sample(&mut self, minute: u32) -> &Analysis {
        let (day, of_day) = (minute / DAY_MINUTES, minute % DAY_MINUTES);
        let random = &mut self.random;
        if of_day == 0 {
            let weekday = if day % 7 < 5 { 1.0 } else { 0.4 };
            self.today = (weekday * (0.8 + 0.4 * random.f64()), random.u32(0..30));
        }
        self.noise = 0.9 * self.noise + 4.0 * (random.f64() - 0.5);
        // About twelve peaks a day, of up to three minutes.
        self.peak_minutes = match self.peak_minutes {
            0 if random.u32(0..120) == 0 => random.u32(1..=3),
            left => left.saturating_sub(1),
        };
        let of_backup = of_day.checked_sub(self.backup_minute + self.today.1).filter(|of| *of < 45);
        let (backup, share_of_day) =
            (f64::from(u8::from(of_backup.is_some())), f64::from(of_day) / 1_440.0);
        let rhythm = (0.5 - 0.5 * (share_of_day * TAU).cos()) * self.today.0;
        let calm = self.idle_cpu + self.daily_cpu * rhythm + 25.0 * backup + self.noise;
        let cpu = if self.peak_minutes > 0 { 100.0 } else { calm.clamp(0.0, 100.0) };
        let memory = self.memory + 5.0 * rhythm + f64::from(day % 7) + self.noise / 4.0;
        let written = f64::from(of_backup.unwrap_or(0)) / 45.0 * 6.0;
        let disk = self.disk + f64::from(day) * 0.05 + 2.0 * share_of_day + written;

        let analysis = &mut self.analysis;
        analysis.sequence = Some(minute.into());
        analysis.timestamp_ms = START_MS + u64::from(minute) * MINUTE_MS;
        for (resource, percentage) in analysis.resources.iter_mut().zip([cpu, memory, disk]) {
            resource.percentage = percentage;
        }
        analysis.disks[0].used_bytes = (disk * 1e4) as u64;
        analysis.load_average = Some([cpu / 25.0 + 2.0 * backup; 3]);
        analysis.cpu_modes_percentage =
            Some(CpuModes { user: cpu, system: 0.0, iowait: 35.0 * backup, steal: 0.0 });
        analysis.temperatures[0].celsius = 40.0 + cpu / 2.0;
        analysis
    }
}

/// The alerts that are raised for this many hosts, each with one sample per minute.
fn raised(hosts: u64) -> Vec<AlertMessage> {
    let (mut stage, table) = (Stage::new(RULES), hours_table());
    let mut models: Vec<Model> = (0..hosts).map(Model::new).collect();
    for minute in 0..DAYS * DAY_MINUTES {
        for model in &mut models {
            stage.observe(model.sample(minute), u64::from(minute) * MINUTE_MS);
        }
        if !stage.engine.new_hours().is_empty() {
            hours::exchange(&table, &mut stage.engine).unwrap();
            stage.engine.stored();
        }
    }
    stage.alerts.retain(|alert| alert.state == AlertState::Raised);
    stage.alerts
}

#[test]
fn a_quiet_month_of_three_hosts_has_no_alert() {
    assert_eq!(raised(3), []);
}

#[test]
#[ignore = "takes a minute with --release"]
fn a_quiet_month_of_a_hundred_hosts_has_at_most_two_alerts() {
    let raised = raised(100);
    println!("{} alerts", raised.len());
    assert!(raised.len() <= 2, "{raised:?}");
}
