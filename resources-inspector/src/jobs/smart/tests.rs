use proptest::prelude::*;
use proptest::test_runner::{Config, RngSeed};
use resources_model::contract::ItemState::{self, Failed, Ok, Unknown, Warning};
use serde_json::{Value, json};

use super::*;

const HOUR_MS: u64 = 3_600_000;

/// A fake `smartctl` that logs its arguments, and prints the file that is named after the last
/// ones.
const SMARTCTL: &str = r#"#!/bin/sh
cd "${0%/bin/*}"; echo "$*" >> calls
if [ "$2" = --scan ]; then read -r line < scan; else shift 4; read -r line < "answers/$*"; fi
printf %s "$line"; exit 216
"#;

/// A host with a fake `smartctl`, and the job.
struct Rig {
    _root: tempfile::TempDir,
    host: Host,
    job: Smart,
    now_ms: u64,
}

impl Rig {
    fn new(scanned: &[(&str, &str)]) -> Self {
        let (_root, host) = Host::with_files(&[("/bin/smartctl", SMARTCTL)]);
        let rig = Self { _root, host, job: Smart::new(&[]), now_ms: 1000 * HOUR_MS };
        rig.scan(scanned);
        rig
    }

    fn with_sda() -> Self {
        Self::new(&[("/dev/sda", "scsi")])
    }

    fn scan(&self, devices: &[(&str, &str)]) {
        let devices = devices.iter().map(|(name, kind)| json!({"name": name, "type": kind}));
        self.host.write("/scan", &json!({"devices": devices.collect::<Value>()}).to_string());
    }

    fn respond(&self, arguments: &str, response: &Value) {
        self.host.write(&format!("/answers/{arguments}"), &response.to_string());
    }

    fn sysfs(&self, disk: &str, files: &[(&str, &str)]) {
        self.host.write(&format!("/dev/{disk}"), "");
        for (file, text) in files {
            self.host.write(&format!("/sys/block/{disk}/{file}"), text);
        }
    }

    fn items(&mut self) -> Vec<Item> {
        self.host.write("/calls", "");
        match self.job.inspect_at(&self.host, self.now_ms) {
            Err(JobError::Absent) => Vec::new(),
            items => items.unwrap(),
        }
    }

    fn names(&mut self) -> Vec<String> {
        self.items().iter().map(|item| item.name.to_string()).collect()
    }

    /// The only item, after `/dev/sda` has sent `response`.
    fn item(&mut self, response: &Value) -> Item {
        self.respond("/dev/sda", response);
        let [item] = self.items().try_into().unwrap();
        item
    }

    #[track_caller]
    fn expect(&mut self, response: &Value, state: ItemState, text: &str) {
        let item = self.item(response);
        assert_eq!((item.state, item.text.as_deref().unwrap_or_default()), (Some(state), text));
    }

    /// The calls of the last inspection, without the scan.
    fn calls(&self) -> Vec<String> {
        let calls = self.host.text("/calls").unwrap();
        assert!(calls.starts_with("--json=c --scan") && !calls.contains("--scan-open"));
        let arguments = |line: &str| line.strip_prefix("--json=c -a -n standby ").unwrap().into();
        calls.lines().skip(1).map(arguments).collect()
    }
}

fn attribute(id: u64, name: &str, value: u64, shown: &str) -> Value {
    json!({"id": id, "name": name, "value": 97, "when_failed": "", "raw": {"value": value, "string": shown}})
}

fn ata(serial: &str, reallocated: u64, pending: u64) -> Value {
    json!({
        "model_name": "Acme  HD4", "serial_number": serial, "smart_status": {"passed": true},
        "temperature": {"current": 31}, "power_on_time": {"hours": 900},
        "ata_smart_attributes": {"table": [
            attribute(5, "Reallocated_Sector_Ct", reallocated | 7 << 32, &format!("{reallocated} (7 0)")),
            attribute(9, "Power_On_Hours", 900 | 55 << 32, "900 (55 0 0)"),
            attribute(187, "Reported_Uncorrect", 0, "0"),
            attribute(188, "Command_Timeout", 1 << 32 | 1, "1 0 1"),
            attribute(194, "Temperature_Celsius", 31 | 18 << 32, "31 (0 18 0 0 0)"),
            attribute(197, "Current_Pending_Sector", pending, &pending.to_string()),
            attribute(198, "Offline_Uncorrectable", 0, "0"),
        ]},
    })
}

fn nvme(changes: &[(&str, i64)]) -> Value {
    let mut log = json!({
        "critical_warning": 0, "available_spare": 100, "available_spare_threshold": 10,
        "percentage_used": 4, "media_errors": 0, "num_err_log_entries": 5,
    });
    changes.iter().for_each(|(key, value)| log[key] = json!(value));
    json!({
        "model_name": "Acme NV1", "serial_number": "N1", "smart_status": {"passed": true},
        "temperature": {"current": 40}, "nvme_smart_health_information_log": log,
    })
}

fn message(text: &str) -> Value {
    json!({"smartctl": {"messages": [{"string": text}], "exit_status": 2}})
}

fn standby() -> Value {
    message("Device is in STANDBY mode, exit(2)")
}

fn value(item: &Item, column: &str) -> Option<f64> {
    *item.values.get(disks::COLUMNS.iter().position(|name| *name == column).unwrap())?
}

#[test]
fn packed_raw_values_are_not_taken_for_numbers_and_the_type_scsi_is_not_passed_on() {
    let mut rig = Rig::with_sda();
    let item = rig.item(&ata("A", 0, 0));
    assert_eq!((&*item.name, item.state), ("Acme HD4 A", Some(Ok)));
    let zero = Some(0.0);
    assert_eq!(item.values, [Some(31.0), None, None, Some(900.0), zero, zero, zero, zero]);
    assert_eq!(rig.calls(), ["/dev/sda"]);
}

#[test]
fn a_failing_disk_is_reported_whatever_the_exit_code() {
    let mut response = ata("A", 1200, 1);
    response["smart_status"]["passed"] = json!(false);
    response["ata_smart_attributes"]["table"][0]["when_failed"] = json!("now");
    response["ata_smart_attributes"]["table"][0]["flags"] = json!({"prefailure": true});
    response["ata_smart_attributes"]["table"][4]["when_failed"] = json!("now");
    let text = "SMART says that the disk is failing, Reallocated_Sector_Ct is beyond its threshold, \
                1 pending sector, 1200 reallocated sectors; back it up and replace it";
    Rig::with_sda().expect(&response, Failed, text);
}

#[test]
fn a_missing_status_is_unknown_and_keeps_the_values() {
    let mut response = ata("A", 0, 0);
    for key in ["smart_status", "model_name", "serial_number"] {
        response.as_object_mut().unwrap().remove(key);
    }
    let item = Rig::with_sda().item(&response);
    assert_eq!((&*item.name, item.state), ("/dev/sda", Some(Unknown)));
    assert_eq!(value(&item, "temperature"), Some(31.0));
}

#[test]
fn growth_fails_a_disk_for_a_day_also_across_restarts() {
    let mut rig = Rig::with_sda();
    rig.expect(&ata("A", 8, 0), Warning, "8 reallocated sectors");
    for (hours, count) in [(1, 9), (20, 12), (23, 12)] {
        (rig.job, rig.now_ms) = (Smart::new(&[]), rig.now_ms + hours * HOUR_MS);
        let text = format!("reallocated sectors grew from 8 to {count}; back it up and replace it");
        rig.expect(&ata("A", count, 0), Failed, &text);
    }
    rig.now_ms += HOUR_MS;
    rig.expect(&ata("A", 12, 0), Warning, "12 reallocated sectors");
    let text = "reallocated sectors grew from 12 to 13; back it up and replace it";
    rig.expect(&ata("A", 13, 0), Failed, text);
}

#[test]
fn pending_sectors_that_were_rewritten_end_their_alert() {
    let mut rig = Rig::with_sda();
    let states = [0, 3, 1, 0].map(|pending| rig.item(&ata("A", 0, pending)).state.unwrap());
    assert_eq!(states, [Ok, Failed, Failed, Ok]);
}

#[test]
fn attributes_187_and_198_are_watched_unless_their_maker_counts_something_else() {
    for (index, id, name, state) in [
        (2, 187, "Reported_Uncorrect", Failed),
        (6, 198, "Offline_Uncorrectable", Failed),
        (6, 198, "Host_Reads_GiB", Ok),
        (5, 197, "Bogus_Current_Pend_Sect", Ok),
    ] {
        let (mut rig, mut response) = (Rig::with_sda(), ata("A", 0, 0));
        rig.item(&response);
        response["ata_smart_attributes"]["table"][index] = attribute(id, name, 2, "2");
        assert_eq!(rig.item(&response).state, Some(state), "{name}");
    }
}

#[test]
fn an_ssd_has_its_wear_and_a_failed_self_test_is_a_failure() {
    let mut response = ata("A", 0, 0);
    response["ata_smart_attributes"]["table"][3] = attribute(177, "Wear_Leveling_Count", 60, "60");
    let tests = [json!({"status": {}}), json!({"status": {"passed": false}})];
    response["ata_smart_self_test_log"] = json!({"standard": {"table": tests}});
    let mut rig = Rig::with_sda();
    assert_eq!(value(&rig.item(&response), "wear"), Some(3.0));
    rig.expect(&response, Failed, "its last self-test failed; back it up and replace it");
}

#[test]
fn nvme_is_evaluated_by_its_log_even_if_it_has_passed() {
    let replace = |cause: &str| format!("{cause}; back it up and replace it");
    for (change, state, text) in [
        (("num_err_log_entries", 900), Ok, String::new()),
        (("media_errors", -1), Ok, String::new()),
        (("percentage_used", 99), Warning, "99 % of its rated life is used".into()),
        (("percentage_used", 130), Failed, replace("130 % of its rated life is used")),
        (("media_errors", 2), Failed, replace("media errors grew from 0 to 2")),
        (("available_spare", 9), Failed, replace("spare blocks are used up")),
        (("critical_warning", 4), Failed, replace("its reliability is degraded")),
        (("critical_warning", 128), Failed, replace("critical warning 0x80")),
        (("critical_warning", 2), Warning, "its temperature is beyond its threshold".into()),
    ] {
        let mut rig = Rig::with_sda();
        rig.expect(&nvme(&[]), Ok, "");
        rig.expect(&nvme(&[change]), state, &text);
    }
    Rig::with_sda().expect(&nvme(&[("media_errors", 7)]), Warning, "7 media errors");
}

#[test]
fn scsi_has_defects_and_uncorrected_errors_but_no_temperature_of_zero() {
    let errors = |count| json!({"total_uncorrected_errors": count, "total_errors_corrected": 9000});
    let item = Rig::with_sda().item(&json!({
        "scsi_model_name": "ACME SAS", "serial_number": "S", "smart_status": {"passed": true},
        "temperature": {"current": 0}, "scsi_grown_defect_list": 5,
        "scsi_percentage_used_endurance_indicator": 2,
        "scsi_error_counter_log": {"read": errors(1), "write": errors(2)},
    }));
    assert_eq!((&*item.name, item.state), ("ACME SAS S", Some(Warning)));
    assert_eq!(item.values, [None, Some(2.0), None, None, Some(5.0), None, None, Some(3.0)]);
}

#[test]
fn a_sleeping_disk_keeps_its_verdict_and_an_unreadable_one_is_never_healthy() {
    let denied = "Smartctl open device: /dev/sda failed: Permission denied";
    let mut rig = Rig::with_sda();
    rig.expect(&standby(), Unknown, "asleep");
    rig.item(&ata("A", 0, 0));
    rig.expect(&standby(), Ok, "asleep; healthy when last read");
    assert_eq!(value(&rig.item(&standby()), "temperature"), None);
    rig.expect(&message(denied), Unknown, denied);
    assert_eq!(rig.names(), ["Acme HD4 A"]);
    let no_response = message("Device is in SLEEP mode, exit(2)");
    rig.expect(&no_response, Unknown, "in deep sleep, or does not respond");

    rig.item(&ata("A", 0, 4));
    let last = "when last read: pending sectors grew from 0 to 4; back it up and replace it";
    rig.expect(&standby(), Failed, &format!("asleep; {last}"));
    rig.expect(&message(denied), Failed, &format!("{denied}; {last}"));
}

#[test]
fn a_known_disk_fails_at_the_third_failed_query_in_a_row() {
    let silent = message("Read Device Identity failed: Input/output error");
    let mut rig = Rig::with_sda();
    let mut thrice = |response: &Value| {
        [(); 3].map(|()| {
            rig.job = Smart::new(&[]);
            rig.item(response).state.unwrap()
        })
    };
    assert_eq!(thrice(&silent), [Unknown; 3], "it was never read");
    for (response, state) in [
        (ata("A", 0, 0), Ok),
        (standby(), Ok),
        (message("Device is in SLEEP mode, exit(2)"), Unknown),
        (message("Smartctl open device: /dev/sda failed: Permission denied"), Unknown),
        (json!("no JSON"), Unknown),
    ] {
        assert_eq!(thrice(&ata("A", 0, 0)), [Ok; 3]);
        assert_eq!(thrice(&response), [state; 3], "{response}");
        assert_eq!(thrice(&silent), [Unknown, Unknown, Failed], "after {response}");
        assert_eq!(thrice(&standby()), [Failed; 3], "only a report ends the failure");
    }
    let text = "has stopped answering; check its cable and `journalctl -k`: Read Device Identity \
                failed: Input/output error";
    rig.expect(&silent, Failed, text);
}

#[test]
fn a_sleeping_disk_is_recognised_at_another_path_after_a_reboot() {
    let mut rig = Rig::with_sda();
    rig.sysfs("sda", &[("device/wwid", "naa.1")]);
    rig.item(&ata("A", 3, 0));
    rig.job = Smart::new(&[]);
    rig.sysfs("sda", &[("device/wwid", "naa.2")]);
    rig.sysfs("sdb", &[("device/wwid", "naa.1"), ("device/power/runtime_status", "suspended")]);
    rig.respond("/dev/sda", &standby());
    let [new, known] = rig.items().try_into().unwrap();
    assert_eq!((&*new.name, new.state), ("/dev/sda", Some(Unknown)));
    assert_eq!((&*known.name, known.state), ("Acme HD4 A", Some(Warning)));
    assert_eq!(&*known.facts["device"], "/dev/sdb");
    assert_eq!(rig.calls(), ["/dev/sda"], "a disk that the kernel has stopped is not opened");
}

#[test]
fn a_hard_disk_that_nobody_uses_is_left_alone_for_two_hours() {
    let mut rig = Rig::with_sda();
    rig.sysfs("sda", &[("queue/rotational", "1"), ("stat", "1 0 8 0 1 0 8 0")]);
    rig.item(&ata("A", 0, 0));
    rig.expect(&ata("A", 0, 0), Ok, "idle; healthy when last read");
    assert!(rig.calls().is_empty());
    rig.now_ms += REST_MS;
    rig.expect(&ata("A", 0, 0), Ok, "");
    rig.sysfs("sda", &[("stat", "1 0 8 0 2 0 16 0")]);
    assert_eq!(rig.item(&ata("A", 0, 1)).state, Some(Failed));
    rig.expect(&ata("A", 0, 0), Ok, "");
}

#[test]
fn a_disk_that_disappears_is_missing_for_a_week_unless_it_was_replaced() {
    let mut rig = Rig::with_sda();
    rig.item(&ata("A", 0, 0));
    rig.expect(&ata("B", 5, 0), Warning, "5 reallocated sectors");
    rig.scan(&[]);
    for (days, state) in [(0, Unknown), (0, Failed), (6, Failed)] {
        (rig.job, rig.now_ms) = (Smart::new(&[]), rig.now_ms + days * 24 * HOUR_MS);
        let [item] = rig.items().try_into().unwrap();
        assert_eq!((item.state, item.missing), (Some(state), state == Failed));
    }
    rig.now_ms += 24 * HOUR_MS;
    assert!(rig.items().is_empty());
    rig.scan(&[("/dev/sda", "scsi")]);
    assert_eq!(&*rig.item(&standby()).name, "/dev/sda");
    assert!(rig.host.text("/smart.json").unwrap().contains("Acme"));
    rig.now_ms += 31 * 24 * HOUR_MS;
    rig.items();
    assert!(!rig.host.text("/smart.json").unwrap().contains("Acme"));
}

#[test]
fn disks_behind_a_controller_share_a_path_and_their_volume_is_left_out() {
    let behind = ["megaraid,0", "megaraid,1", "megaraid,2"].map(|kind| ("/dev/bus/0", kind));
    let mut rig = Rig::new(&[&behind[..], &[("/dev/sda", "scsi"), ("/dev/sdb", "scsi")]].concat());
    for (number, serial) in ["A", "B", "B"].into_iter().enumerate() {
        let mut response = ata(serial, 0, 0);
        response["wwn"] = json!({"id": number});
        rig.respond(&format!("-d megaraid,{number} /dev/bus/0"), &response);
    }
    let volume = json!({"smart_support": {"available": false}, "smart_status": {"passed": true}});
    rig.respond("/dev/sda", &volume);
    // The controller also passes this disk through.
    rig.respond("/dev/sdb", &ata("A", 0, 0));
    assert_eq!(rig.names(), ["Acme HD4 A", "Acme HD4 B", "Acme HD4 B (/dev/bus/0 megaraid,2)"]);
}

#[test]
fn of_two_drives_that_may_be_one_the_worse_is_listed() {
    for [good, bad] in [["/dev/sda", "/dev/sdb"], ["/dev/sdb", "/dev/sda"]] {
        let mut rig = Rig::new(&[("/dev/sda", "scsi"), ("/dev/sdb", "scsi")]);
        rig.respond(good, &ata("A", 0, 0));
        for response in [ata("A", 0, 8), message("Read Device Identity failed")] {
            rig.respond(bad, &response);
            let [item] = rig.items().try_into().unwrap();
            assert_eq!((item.state, &*item.facts["device"]), (Some(Failed), bad));
        }
    }
}

#[test]
fn a_drive_does_not_take_the_name_of_an_unreadable_one_with_its_serial_number() {
    let mut rig = Rig::new(&[("/dev/sda", "scsi"), ("/dev/sdb", "scsi")]);
    for device in ["/dev/sda", "/dev/sdb"] {
        let mut response = ata("A", 0, 0);
        response["wwn"] = device.into();
        rig.respond(device, &response);
    }
    let names = rig.names();
    rig.respond("/dev/sda", &message("Read Device Identity failed"));
    let items = rig.items().into_iter().map(|item| (item.name.to_string(), item.state));
    assert!(items.eq(names.into_iter().zip([Some(Unknown), Some(Ok)])));
}

#[test]
fn a_failing_scan_hides_no_known_drive() {
    let mut rig = Rig::with_sda();
    rig.item(&ata("A", 0, 0));
    rig.host.write("/bin/smartctl", &SMARTCTL.replace("read -r line < scan", "exec yes"));
    rig.respond("/dev/sda", &ata("A", 0, 8));
    let [drive, others] = rig.items().try_into().unwrap();
    assert_eq!((drive.state, others.state), (Some(Failed), Some(Unknown)));
}

#[test]
fn a_report_of_a_hundred_times_the_limits_is_unreadable() {
    let deep = format!("{}{}", "[".repeat(12_800), "]".repeat(12_800));
    for value in [deep, format!("[{}0]", "0,".repeat(50 * (512 << 10)))] {
        let output = format!(r#"{{"smart_status": {{"passed": true}}, "a": {value}}}"#);
        assert!(matches!(DriveResponse::parse(&output), DriveResponse::Unreadable(_)));
    }
}

#[test]
fn a_bridge_that_the_scan_misses_is_tried_with_sat_once() {
    let mut rig = Rig::new(&[]);
    for disk in ["sda", "sdb"] {
        rig.sysfs(disk, &[("device/model", "Enclosure")]);
        rig.respond(&format!("/dev/{disk}"), &message("Unknown USB bridge [0x1234:0x5678]"));
    }
    rig.respond("-d sat /dev/sda", &ata("A", 0, 0));
    let [unknown, known] = rig.items().try_into().unwrap();
    assert_eq!((unknown.state, known.state), (Some(Unknown), Some(Ok)));
    assert!(unknown.text.unwrap().ends_with("--smart-device"));
    rig.items();
    assert_eq!(rig.calls(), ["-d sat /dev/sda", "/dev/sdb"]);
}

#[test]
fn the_operator_adds_and_ignores_devices() {
    let mut rig = Rig::new(&[("/dev/sda", "scsi"), ("/dev/sdb", "scsi")]);
    rig.sysfs("sdb", &[("device/model", "Enclosure")]);
    std::os::unix::fs::symlink("../sdb", rig.host.path("/dev/usb-0:0")).unwrap();
    let named = ["/dev/sg0:cciss,1  /dev/sda:sat,12 ", "/dev/usb-0:0:ignore"];
    rig.job = Smart::new(&named.map(|text| text.parse().unwrap()));
    rig.items();
    assert_eq!(rig.calls(), ["-d cciss,1 /dev/sg0", "-d sat,12 /dev/sda"]);
    for wrong in ["/dev/sda", "sda:sat", "/dev/sda:", "/dev/sda:-x"] {
        assert!(wrong.parse::<SmartDevice>().unwrap_err().contains("/dev/sg0:cciss,1"));
    }
}

#[test]
fn virtual_disks_and_memory_cards_without_smart_are_left_out() {
    let mut rig = Rig::new(&[("/dev/sda", "scsi"), ("/dev/sdb", "scsi")]);
    rig.sysfs("sda", &[("device/vendor", "QEMU"), ("device/model", "QEMU HARDDISK")]);
    rig.sysfs("sdb", &[("removable", "1")]);
    rig.sysfs("vda", &[("removable", "0")]);
    rig.respond("/dev/sda", &json!({"scsi_model_name": "QEMU HARDDISK"}));
    rig.respond("/dev/sdb", &message("Smartctl open device: /dev/sdb failed: No medium found"));
    assert!(rig.items().is_empty());
    assert_eq!(rig.job.detect(&rig.host), None);
}

#[test]
fn real_disks_are_unknown_without_a_usable_smartctl() {
    let mut rig = Rig::new(&[]);
    rig.sysfs("sda", &[("device/model", "Acme HD4")]);
    rig.host.write("/sys/block/sdb/device/model", "Only the host of this container has it");
    assert_eq!(rig.job.detect(&rig.host).unwrap(), "1 disk");
    let old = json!("=======> UNRECOGNIZED OPTION: json=c");
    rig.expect(&old, Unknown, "smartctl prints no usable JSON; install version 7 or newer");
    std::fs::remove_file(rig.host.path("/bin/smartctl")).unwrap();
    rig.expect(&old, Unknown, NO_PROGRAM);
    assert_eq!(rig.job.detect(&rig.host).unwrap(), "1 disk (once smartmontools is installed)");
}

#[test]
fn unplugged_usb_disks_and_ignored_disks_are_not_missing() {
    let mut rig = Rig::new(&[("/dev/sda", "scsi"), ("/dev/sdb", "scsi")]);
    rig.host.write("/sys/devices/usb2/2-1/model", "Enclosure");
    rig.host.write("/sys/block/sda/removable", "0");
    let link = rig.host.path("/sys/block/sda/device");
    std::os::unix::fs::symlink("../../devices/usb2/2-1", link).unwrap();
    rig.respond("/dev/sda", &ata("A", 0, 0));
    rig.respond("/dev/sdb", &ata("B", 0, 0));
    assert_eq!(rig.items().len(), 2);
    rig.scan(&[("/dev/sdb", "scsi")]);
    rig.job = Smart::new(&["/dev/sdb:ignore".parse().unwrap()]);
    assert_eq!(rig.items(), []);
}

#[test]
fn severity_rises_in_coarse_steps_and_pending_sectors_never_settle() {
    let (mut rig, mut failing) = (Rig::with_sda(), ata("A", 0, 800));
    let severities = [1, 9, 10, 800].map(|count| rig.item(&ata("A", 0, count)).severity);
    assert_eq!(severities, [2, 2, 3, 4]);
    rig.now_ms += 48 * HOUR_MS;
    rig.expect(&failing, Failed, "800 pending sectors; back it up and replace it");
    failing["smart_status"]["passed"] = json!(false);
    assert_eq!(rig.item(&failing).severity, 8);
    let no_data = json!({"model_name": "Acme HD4"});
    assert_eq!([(); 3].map(|()| rig.item(&no_data).severity), [8, 8, 9]);
}

#[test]
fn heat_is_a_failure_from_the_second_reading() {
    let mut rig = Rig::with_sda();
    let states = [2, 0, 2, 2].map(|bits| rig.item(&nvme(&[("critical_warning", bits)])).state);
    assert_eq!(states, [Warning, Ok, Warning, Failed].map(Some));
}

#[test]
fn wear_is_read_from_the_raw_value_where_the_controller_counts_there() {
    for (family, raw, wear) in [
        ("Phison", 12, Some(88.0)),
        ("", 12, Some(88.0)),
        ("Phison", 0, None),
        ("SandForce", 0, Some(0.0)),
    ] {
        let mut response = ata("A", 0, 0);
        response["model_family"] = json!(family);
        response["ata_smart_attributes"]["table"][3] =
            json!({"id": 231, "name": "SSD_Life_Left", "value": 100, "raw": {"value": raw}});
        assert_eq!(value(&Rig::with_sda().item(&response), "wear"), wear, "{family} {raw}");
    }
}

proptest! {
    #![proptest_config(Config { rng_seed: RngSeed::Fixed(1), ..Config::default() })]

    #[test]
    fn any_value_in_a_report_gives_a_valid_item(
        at in any::<prop::sample::Index>(),
        odd in r#"-?[1-9][0-9]{0,21}|1e300|null|\[\]|\{\}|"\PC{0,300}""#,
        is_nvme: bool,
    ) {
        let mut text = if is_nvme { nvme(&[]) } else { ata("A", 1, 1) }.to_string();
        let values: Vec<usize> = text.match_indices("\":").map(|(at, _)| at + 2).collect();
        text.insert_str(*at.get(&values), &format!("{odd},\"other\":"));
        let mut list = crate::job::outline(&Smart::new(&[]));
        list.items = fuzz(&text);
        prop_assert_eq!((list.items.len(), list.validate().err()), (1, None));
    }
}
