use std::fs;
use std::path::Path;

use rustix::fs::{CWD, FileType, Mode, mknodat};

use super::*;

/// A fake `/sys/class`.
struct Sensors(tempfile::TempDir);

impl Sensors {
    fn new() -> Self {
        Self(tempfile::tempdir().unwrap())
    }

    /// Writes files into the directory of a chip, or into any other directory.
    fn write(&self, dir: &str, files: &[(&str, &str)]) {
        for (file, text) in files {
            let file = self.0.path().join(dir).join(file);
            fs::create_dir_all(file.parent().unwrap()).unwrap();
            fs::write(file, format!("{text}\n")).unwrap();
        }
    }

    fn temperatures(&self) -> Temperatures {
        Temperatures::below(self.0.path().to_owned())
    }

    /// Reads the temperatures without a thread, which could be late on a busy host.
    fn read(&self) -> Vec<(String, f64)> {
        let chips = sensors::list(self.0.path());
        let all = chips.iter().flat_map(measure);
        all.map(|temperature| (temperature.label.into(), temperature.celsius)).collect()
    }
}

fn labels(temperatures: &[Temperature]) -> Vec<&str> {
    temperatures.iter().map(|temperature| &*temperature.label).collect()
}

/// Reads until the result has exactly the `wanted` sensors, as threads can be late on a busy host.
fn until(temperatures: &mut Temperatures, now: Instant, wanted: &[&str]) {
    let begun = Instant::now();
    loop {
        let found = temperatures.read(now);
        if labels(&found) == wanted {
            return;
        }
        assert!(begun.elapsed() < Duration::from_secs(60), "{found:?} instead of {wanted:?}");
    }
}

#[test]
fn a_sensor_is_called_after_chip_label_and_model() {
    let sensors = Sensors::new();
    sensors.write("hwmon/hwmon0", &[("name", "coretemp"), ("temp1_input", "45500")]);
    sensors.write("hwmon/hwmon0", &[("temp2_label", "Core 0"), ("temp2_input", "-3210")]);
    sensors.write("hwmon/hwmon1", &[("name", "nvme"), ("device/model", "Example SSD")]);
    sensors.write("hwmon/hwmon1", &[("temp1_label", "Composite"), ("temp1_input", "38856")]);
    let expected = [
        ("coretemp temp1", 45.5),
        ("coretemp Core 0", -3.21),
        ("nvme Composite Example SSD", 38.86),
    ];
    assert_eq!(sensors.read(), expected.map(|(label, celsius)| (label.to_owned(), celsius)));
}

#[test]
fn sensors_of_equal_names_stay_apart() {
    let sensors = Sensors::new();
    for (number, celsius) in [("0", "38000"), ("1", "84000")] {
        let dir = format!("hwmon/hwmon{number}");
        sensors.write(&dir, &[("name", "nvme"), ("temp1_input", celsius)]);
        sensors.write(&format!("nvme/nvme{number}"), &[("model", "SSD")]);
        let device = Path::new("../../nvme").join(format!("nvme{number}"));
        std::os::unix::fs::symlink(device, sensors.0.path().join(dir).join("device")).unwrap();
    }
    sensors.write("hwmon/hwmon2", &[("name", "a"), ("temp1_label", "x"), ("temp1_input", "1000")]);
    sensors.write("hwmon/hwmon2", &[("temp2_label", "x"), ("temp2_input", "2000")]);
    let labels: Vec<_> = sensors.read().into_iter().map(|(label, _)| label).collect();
    let expected =
        ["nvme SSD (nvme0)", "nvme SSD (nvme1)", "a x (hwmon2) (temp1)", "a x (hwmon2) (temp2)"];
    assert_eq!(labels, expected);
}

#[test]
fn broken_and_absurd_sensors_are_left_out() {
    let sensors = Sensors::new();
    sensors.write("hwmon/hwmon0", &[("name", "a"), ("temp1_input", "20000"), ("temp1_fault", "1")]);
    sensors.write("hwmon/hwmon0", &[("temp2_input", "30000"), ("temp2_fault", "0")]);
    for (number, text) in ["-128000", "65261800", "none", ""].iter().enumerate() {
        sensors.write("hwmon/hwmon1", &[(&format!("temp{number}_input"), text)]);
    }
    assert_eq!(sensors.read(), [("a temp2".to_owned(), 30.0)]);
}

#[test]
fn a_sensor_that_stops_working_is_named() {
    let sensors = Sensors::new();
    sensors.write("hwmon/hwmon0", &[("name", "a"), ("temp1_input", "95000"), ("temp2_input", "")]);
    sensors.write("hwmon/hwmon0", &[("temp3_input", "30000"), ("temp4_input", "30000")]);
    let (mut temperatures, begun) = (sensors.temperatures(), Instant::now());
    until(&mut temperatures, begun, &["a temp1", "a temp3", "a temp4"]);
    sensors.write("hwmon/hwmon0", &[("temp1_input", ""), ("temp4_input", "")]);
    until(&mut temperatures, begun + PERIOD, &["a temp3"]);
    let failed = Unreadable::new(UnreadableCode::SensorFailed, Some("a temp1"));
    assert_eq!(temperatures.unreadable().collect::<Vec<_>>(), [failed]);
}

#[test]
fn a_board_without_chips_has_its_thermal_zones_by_type() {
    let sensors = Sensors::new();
    sensors.write("hwmon/hwmon0", &[("name", "volt"), ("in0_input", "5000")]);
    sensors.write("thermal/cooling_device0", &[("type", "fan")]);
    sensors.write("thermal/thermal_zone0", &[("type", "cpu-thermal"), ("temp", "52000")]);
    sensors.write("thermal/thermal_zone1", &[("type", "gpu-thermal"), ("temp", "49")]);
    let expected = [("cpu-thermal", 52.0), ("gpu-thermal", 49.0)];
    assert_eq!(sensors.read(), expected.map(|(label, celsius)| (label.to_owned(), celsius)));
}

#[test]
fn thermal_zones_count_beside_chips_unless_those_measure_the_same() {
    let sensors = Sensors::new();
    sensors.write("hwmon/hwmon0", &[("name", "nvme"), ("temp1_input", "31000")]);
    sensors.write("hwmon/hwmon1", &[("name", "gpu_thermal"), ("temp1_input", "49000")]);
    for (zone, name) in ["cpu-thermal", "gpu-thermal", "x86_pkg_temp"].iter().enumerate() {
        let files = [("type", *name), ("temp", "52000")];
        sensors.write(&format!("thermal/thermal_zone{zone}"), &files);
    }
    let expected = [("nvme temp1", 31.0), ("gpu_thermal temp1", 49.0), ("cpu-thermal", 52.0)];
    assert_eq!(sensors.read(), expected.map(|(label, celsius)| (label.to_owned(), celsius)));
}

#[test]
fn an_old_driver_has_its_sensors_in_the_directory_of_the_device() {
    let sensors = Sensors::new();
    let files = [("name", "old"), ("temp1_label", "CPU"), ("temp1_input", "45000")];
    sensors.write("hwmon/hwmon0/device", &files);
    assert_eq!(sensors.read(), [("old CPU".to_owned(), 45.0)]);
}

#[test]
fn a_chip_that_hangs_delays_no_sample_and_no_other_chip() {
    let sensors = Sensors::new();
    sensors.write("hwmon/hwmon0", &[("name", "stuck")]);
    let pipe = sensors.0.path().join("hwmon/hwmon0/temp1_input");
    mknodat(CWD, &pipe, FileType::Fifo, Mode::from_raw_mode(0o600), 0).unwrap();
    sensors.write("hwmon/hwmon1", &[("name", "fine"), ("temp1_input", "20000")]);
    let mut temperatures = sensors.temperatures();
    let begun = Instant::now();
    temperatures.read(begun);
    let reads = Instant::now();
    for _ in 0..100 {
        temperatures.read(begun);
    }
    assert!(reads.elapsed() < WAIT * 90, "samples waited for a sensor known to hang");
    // The periods use simulated time, but a reading counts as hung only after real time has passed.
    let hung = Instant::now();
    while !temperatures.readers[0].thread.hangs() {
        assert!(hung.elapsed() < Duration::from_secs(60));
        std::thread::sleep(Duration::from_millis(10));
    }
    until(&mut temperatures, begun + PERIOD, &["fine temp1"]);
    assert_eq!(temperatures.readers.len(), 2);
    // The chip responds again as soon as the pipe has a writer.
    fs::write(&pipe, "30000").unwrap();
    until(&mut temperatures, begun + PERIOD, &["fine temp1", "stuck temp1"]);
    // Removing the chip ends its thread.
    fs::remove_dir_all(sensors.0.path().join("hwmon/hwmon0")).unwrap();
    temperatures.list();
    assert_eq!((temperatures.chips.len(), temperatures.readers.len()), (1, 1));
}

/// Whether the chip is measured again after `wait`.
fn is_read_again(chip: &mut ChipState, begun: Instant, wait: Duration) -> bool {
    chip.request(begun + wait).is_some()
}

#[test]
fn a_device_that_is_off_is_not_woken_and_an_idle_one_may_go_off() {
    let sensors = Sensors::new();
    sensors.write("hwmon/hwmon0", &[("name", "gpu"), ("temp1_input", "41000")]);
    let power = |status| {
        let delay = ("autosuspend_delay_ms", "5000");
        let files = [("control", "auto"), ("runtime_status", status), delay];
        sensors.write("hwmon/hwmon0/device/power", &files);
    };
    power("suspended");
    let mut temperatures = sensors.temperatures();
    let (chip, begun) = (&mut temperatures.chips[0], Instant::now());
    assert!(!is_read_again(chip, begun, Duration::ZERO));
    power("active");
    assert!(is_read_again(chip, begun, PERIOD));
    assert!(!is_read_again(chip, begun, PERIOD * 2), "it could not go off between readings");
    assert!(is_read_again(chip, begun, PERIOD * 3));
}

#[test]
fn a_hard_disk_is_read_only_after_it_was_used() {
    let sensors = Sensors::new();
    sensors.write("hwmon/hwmon0", &[("name", "drivetemp"), ("temp1_input", "31000")]);
    let disk = "hwmon/hwmon0/device/block/sda";
    sensors.write(disk, &[("queue/rotational", "1"), ("stat", "10 0 80 5 0 0 0 0")]);
    let mut temperatures = sensors.temperatures();
    let (chip, begun) = (&mut temperatures.chips[0], Instant::now());
    assert!(chip.guard.read.is_some(), "it is read once at the start");
    assert!(!is_read_again(chip, begun, DISK_PERIOD));
    sensors.write(disk, &[("stat", "11 0 88 6 0 0 0 0")]);
    assert!(is_read_again(chip, begun, DISK_PERIOD));

    sensors.write(disk, &[("queue/rotational", "0")]);
    assert_eq!(sensors::list(sensors.0.path())[0].sleep, Sleep::Never, "nothing turns in it");
}
