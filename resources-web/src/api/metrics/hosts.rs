//! The figures of every host in the text format of Prometheus: one figure of all hosts, then the
//! next, a page at a time.

use std::borrow::Cow;
use std::fmt::{Display, Write as _};

use resources_core::contract::{
    BlockDevice, CpuModes, Disk, HostName, Inodes, Level, Memory, Network, Usage,
};
use resources_core::telemetry::metrics::seconds_between;
use serde::Deserialize;

use crate::fleet::Fleet;
use crate::live::Live;

/// Analyses parsed at a time, in less than a millisecond, so that the live view is not delayed.
const HOSTS_READ: usize = 64;

/// Hosts per page: about 50 KB of text.
const HOSTS_PER_PAGE: usize = 500;

/// One host in a scrape.
#[derive(Debug)]
pub(super) struct HostFigures {
    host: HostName,
    received_ms: u64,
    /// Then its level and values are unknown, and left out.
    is_silent: bool,
    level: Option<Level>,
    values: Values,
}

/// The part of an analysis that a scrape has.
#[derive(Debug, Default, Deserialize)]
struct Values {
    cpu_percentage: Option<f64>,
    cpu_modes_percentage: Option<CpuModes>,
    memory: Option<Memory>,
    swap: Option<Usage>,
    #[serde(default)]
    disks: Vec<Disk>,
    #[serde(default)]
    block_devices: Vec<BlockDevice>,
    #[serde(default)]
    networks: Vec<Network>,
}

/// One figure, and how it is written for one host.
struct Family {
    name: &'static str,
    help: &'static str,
    write: fn(&HostFigures, &mut Lines<'_>),
}

/// Every figure of a host.
const FAMILIES: [Family; 22] = [
    Family {
        name: "resources_host_cpu_ratio",
        help: "CPU of the host in use, all cores together, 0-1",
        write: |host, lines| {
            lines.add_some(host, host.values.cpu_percentage.map(|cpu| cpu / 100.0));
        },
    },
    Family {
        name: "resources_host_cpu_mode_ratio",
        help: "CPU time of the host by what it was spent on, all cores together, 0-1",
        write: |host, lines| {
            let modes = host.values.cpu_modes_percentage.map(|modes| modes.by_name());
            for (mode, percentage) in modes.into_iter().flatten() {
                lines.add_part(host, "mode", mode, percentage / 100.0);
            }
        },
    },
    Family {
        name: "resources_host_memory_used_bytes",
        help: "Memory of the host in use",
        write: |host, lines| lines.add_some(host, host.values.memory.map(|m| m.used_bytes)),
    },
    Family {
        name: "resources_host_memory_total_bytes",
        help: "Memory of the host",
        write: |host, lines| lines.add_some(host, host.values.memory.map(|m| m.total_bytes)),
    },
    Family {
        name: "resources_host_memory_cached_bytes",
        help: "Memory of the host with copies of what is on disks",
        write: |host, lines| {
            lines.add_some(host, host.values.memory.and_then(|memory| memory.cached_bytes));
        },
    },
    Family {
        name: "resources_host_memory_free_bytes",
        help: "Memory of the host that holds nothing",
        write: |host, lines| {
            lines.add_some(host, host.values.memory.and_then(|memory| memory.free_bytes));
        },
    },
    Family {
        name: "resources_host_swap_used_bytes",
        help: "Swap of the host in use",
        write: |host, lines| lines.add_some(host, host.values.swap.map(|swap| swap.used_bytes)),
    },
    Family {
        name: "resources_host_swap_total_bytes",
        help: "Swap of the host",
        write: |host, lines| lines.add_some(host, host.values.swap.map(|swap| swap.total_bytes)),
    },
    Family {
        name: "resources_host_disk_used_bytes",
        help: "Space of a disk of the host in use",
        write: |host, lines| lines.add_disks(host, |disk| Some(disk.used_bytes)),
    },
    Family {
        name: "resources_host_disk_total_bytes",
        help: "Space of a disk of the host",
        write: |host, lines| lines.add_disks(host, |disk| Some(disk.total_bytes)),
    },
    Family {
        name: "resources_host_disk_used_inodes",
        help: "Inodes of a disk of the host in use",
        write: |host, lines| lines.add_inodes(host, |inodes| inodes.used),
    },
    Family {
        name: "resources_host_disk_total_inodes",
        help: "Inodes of a disk of the host",
        write: |host, lines| lines.add_inodes(host, |inodes| inodes.total),
    },
    Family {
        name: "resources_host_device_reads_per_second",
        help: "Reads per second of a physical or virtual disk since the sample before",
        write: |host, lines| lines.add_devices(host, |device| device.reads_per_second),
    },
    Family {
        name: "resources_host_device_writes_per_second",
        help: "Writes per second of a physical or virtual disk since the sample before",
        write: |host, lines| lines.add_devices(host, |device| device.writes_per_second),
    },
    Family {
        name: "resources_host_device_read_bytes_per_second",
        help: "Bytes per second read from a physical or virtual disk since the sample before",
        write: |host, lines| lines.add_devices(host, |device| device.read_bytes_per_second),
    },
    Family {
        name: "resources_host_device_written_bytes_per_second",
        help: "Bytes per second written to a physical or virtual disk since the sample before",
        write: |host, lines| lines.add_devices(host, |device| device.written_bytes_per_second),
    },
    Family {
        name: "resources_host_device_busy_ratio",
        help: "Part of the time in which a physical or virtual disk was reading or writing, 0-1",
        write: |host, lines| lines.add_devices(host, |device| device.busy_percentage / 100.0),
    },
    Family {
        name: "resources_host_network_receive_bytes_per_second",
        help: "Bytes per second that an interface of the host received since the sample before",
        write: |host, lines| lines.add_networks(host, |network| network.received_bytes_per_second),
    },
    Family {
        name: "resources_host_network_transmit_bytes_per_second",
        help: "Bytes per second that an interface of the host sent since the sample before",
        write: |host, lines| {
            lines.add_networks(host, |network| network.transmitted_bytes_per_second);
        },
    },
    Family {
        name: "resources_host_level",
        help: "Highest level of the host's resources: 0 LOW, 1 MEDIUM, 2 HIGH",
        write: |host, lines| lines.add_some(host, host.level.map(|level| level as u8)),
    },
    Family {
        name: "resources_host_silent",
        help: "1 while the observer calls the host silent or stopped, else 0",
        write: |host, lines| lines.add(host, u8::from(host.is_silent)),
    },
    Family {
        name: "resources_host_last_seen_timestamp_seconds",
        help: "When the last sample of the host arrived, in seconds since the Unix epoch",
        write: |host, lines| lines.add(host, seconds_between(0, host.received_ms)),
    },
];

/// Lines of one figure.
struct Lines<'a> {
    name: &'a str,
    text: &'a mut String,
}

impl Lines<'_> {
    fn add(&mut self, host: &HostFigures, value: impl Display) {
        let name = self.name;
        self.line(format_args!("{name}{{host=\"{}\"}} {value}", host.host));
    }

    fn add_some(&mut self, host: &HostFigures, value: Option<impl Display>) {
        if let Some(value) = value {
            self.add(host, value);
        }
    }

    fn add_disks(&mut self, host: &HostFigures, value: impl Fn(&Disk) -> Option<u64>) {
        for disk in &host.values.disks {
            if let Some(value) = value(disk) {
                self.add_part(host, "mount_point", &disk.mount_point, value);
            }
        }
    }

    fn add_inodes(&mut self, host: &HostFigures, value: fn(Inodes) -> u64) {
        self.add_disks(host, |disk| disk.inodes.map(value));
    }

    fn add_devices(&mut self, host: &HostFigures, value: fn(&BlockDevice) -> f64) {
        for device in &host.values.block_devices {
            self.add_part(host, "device", &device.name, value(device));
        }
    }

    fn add_networks(&mut self, host: &HostFigures, value: fn(&Network) -> f64) {
        for network in &host.values.networks {
            self.add_part(host, "interface", &network.interface, value(network));
        }
    }

    fn add_part(&mut self, host: &HostFigures, label: &str, part: &str, value: impl Display) {
        let (name, part) = (self.name, escaped(part));
        self.line(format_args!("{name}{{host=\"{}\",{label}=\"{part}\"}} {value}", host.host));
    }

    fn line(&mut self, line: std::fmt::Arguments<'_>) {
        // Writing to a string does not fail.
        if writeln!(self.text, "{line}").is_err() {
            tracing::debug!("a line of metrics was cut short");
        }
    }
}

/// The value of a label, escaped.
fn escaped(value: &str) -> Cow<'_, str> {
    if !value.contains(['\\', '"', '\n']) {
        return value.into();
    }
    value.replace('\\', r"\\").replace('"', r#"\""#).replace('\n', r"\n").into()
}

/// The figures of every host, sorted by name, without delaying the live view.
pub(super) async fn read(live: &Live) -> Vec<HostFigures> {
    let mut figures: Vec<HostFigures> = Vec::with_capacity(live.fleet(Fleet::len));
    loop {
        let after = figures.last().map(|last| &last.host);
        let latest: Vec<_> =
            live.fleet(|fleet| fleet.latest_after(after).take(HOSTS_READ).collect());
        let is_last = latest.len() < HOSTS_READ;
        let read = latest.into_iter().filter_map(|(host, body, received_ms, level)| {
            let is_silent = live.alerts(|board| board.is_silent(&host));
            // It was parsed as a whole when it arrived.
            let values =
                if is_silent { Values::default() } else { serde_json::from_slice(&body).ok()? };
            let level = level.filter(|_| !is_silent);
            Some(HostFigures { host, received_ms, is_silent, level, values })
        });
        let before = figures.len();
        figures.extend(read);
        if is_last || figures.len() == before {
            return figures;
        }
        tokio::task::yield_now().await;
    }
}

/// Every figure of `hosts`, a page at a time, each written on demand.
pub(super) fn pages(hosts: Vec<HostFigures>) -> impl Iterator<Item = String> {
    let pages = hosts.len().div_ceil(HOSTS_PER_PAGE);
    (0..FAMILIES.len() * pages).map(move |number| {
        let (family, page) = (&FAMILIES[number / pages], number % pages);
        let mut text = String::new();
        let mut lines = Lines { name: family.name, text: &mut text };
        if page == 0 {
            let Family { name, help, .. } = family;
            lines.line(format_args!("# HELP {name} {help}\n# TYPE {name} gauge"));
        }
        let hosts = hosts.iter().skip(page * HOSTS_PER_PAGE).take(HOSTS_PER_PAGE);
        hosts.for_each(|host| (family.write)(host, &mut lines));
        text
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn host(number: usize) -> HostFigures {
        HostFigures {
            host: HostName::new(&format!("web-{number:04}")).unwrap(),
            received_ms: 1_700_000_000_500,
            is_silent: false,
            level: Some(Level::High),
            values: serde_json::from_str(
                r#"{"cpu_percentage": 12.5, "ignored": {},
                    "cpu_modes_percentage": {"user": 10, "system": 2.5, "iowait": 25, "steal": 0},
                    "memory": {"total_bytes": 1000, "used_bytes": 250, "cached_bytes": 600,
                               "free_bytes": 100},
                    "disks": [{"mount_point": "/a \"b\\", "total_bytes": 7, "used_bytes": 3,
                               "inodes": {"total": 9, "used": 4}}],
                    "block_devices": [{"name": "sda", "reads_per_second": 1.5,
                        "writes_per_second": 2, "read_bytes_per_second": 3,
                        "written_bytes_per_second": 4, "busy_percentage": 50}],
                    "networks": [{"interface": "e0", "received_bytes_per_second": 1.5,
                                  "transmitted_bytes_per_second": 0}]}"#,
            )
            .unwrap(),
        }
    }

    #[test]
    fn the_lines_of_a_figure_are_one_group_over_all_pages() {
        let hosts = HOSTS_PER_PAGE * 2 + 1;
        let text: String = pages((0..hosts).map(host).collect()).collect();
        let lines = text.lines().map(|line| Ok(line.to_owned()));
        let scrape = prometheus_parse::Scrape::parse(lines).unwrap();
        // One of each but the two of swap, which these hosts do not have, and four CPU modes.
        assert_eq!(scrape.samples.len(), hosts * (FAMILIES.len() - 2 + 3));
        for Family { name, .. } in &FAMILIES {
            let is_of = |line: &&str| line.starts_with(name) && line[name.len()..].starts_with('{');
            let lines: Vec<usize> =
                (0..).zip(text.lines()).filter(|(_, line)| is_of(line)).map(|(i, _)| i).collect();
            assert!(lines.windows(2).all(|pair| pair[0] + 1 == pair[1]), "{name} is scattered");
            assert_eq!(text.matches(&format!("# TYPE {name} gauge\n")).count(), 1);
        }
        assert!(text.contains("resources_host_cpu_ratio{host=\"web-0000\"} 0.125\n"));
        assert!(text.contains("resources_host_level{host=\"web-1000\"} 2\n"));
        for line in [
            "resources_host_cpu_mode_ratio{host=\"web-0000\",mode=\"iowait\"} 0.25\n",
            "resources_host_device_busy_ratio{host=\"web-0000\",device=\"sda\"} 0.5\n",
        ] {
            assert!(text.contains(line), "{line}");
        }
        assert!(text.contains(
            r#"resources_host_disk_used_bytes{host="web-0000",mount_point="/a \"b\\"} 3"#
        ));
        let seen = "resources_host_last_seen_timestamp_seconds{host=\"web-0007\"} 1700000000.5\n";
        assert!(text.contains(seen));
    }

    #[test]
    fn no_hosts_are_no_lines() {
        assert_eq!(pages(Vec::new()).count(), 0);
    }
}
