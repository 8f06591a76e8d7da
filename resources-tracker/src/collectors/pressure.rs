//! Pressure stall information (PSI): how much of the time tasks wait for a resource.

use std::time::Duration;

use resources_core::contract::Item;

use crate::lists::{Collector, ColumnDescription, Description, Host, ReadError};

const RESOURCES: &[&str] = &["cpu", "io", "memory"];

#[derive(Default)]
pub(super) struct Pressure {
    /// Whether the machine is a container; known from the first reading.
    is_container: Option<bool>,
}

impl Collector for Pressure {
    fn describe(&self) -> Description {
        Description {
            kind: "pressure",
            title: "Pressure",
            help: "How much of the last 10 s tasks waited for CPU, I/O and memory (PSI), from \
                   `/proc/pressure`. A container such as LXC reports its own cgroup.",
            period: Duration::from_secs(10),
            columns: &[
                ColumnDescription {
                    name: "some",
                    unit: "%",
                    help: "Time in which at least one task waited.",
                    typical: 0.0..=8.0,
                },
                ColumnDescription {
                    name: "full",
                    unit: "%",
                    help: "Time in which all tasks that had work waited.",
                    typical: 0.0..=0.5,
                },
            ],
            states: &[],
            examples: RESOURCES,
        }
    }

    fn read(&mut self, host: &mut Host) -> Result<Vec<Item>, ReadError> {
        let is_container = *self.is_container.get_or_insert_with(|| host.is_system_container());
        let (folder, ending) =
            if is_container { ("/sys/fs/cgroup/", ".pressure") } else { ("/proc/pressure/", "") };
        let item = |resource: &&str| {
            let path = [folder, resource, ending].concat();
            let text = host.text_kept_open(&path)?;
            let no_number = || ReadError::Failed(format!("{path} has no percentage `some avg10`"));
            let some = percentage(&text, "some avg10=").ok_or_else(no_number)?;
            // Kernels before 5.13 lack this line for the CPU.
            let full = percentage(&text, "full avg10=");
            Ok(Item::new(resource).with_value(some).with_value(full))
        };
        RESOURCES.iter().map(item).collect()
    }
}

/// The percentage after `start` at the start of a line.
fn percentage(text: &str, start: &str) -> Option<f64> {
    let rest = text.lines().find_map(|line| line.strip_prefix(start))?;
    rest.split(' ').next()?.parse().ok().filter(|value| (0.0..=100.0).contains(value))
}

#[cfg(test)]
mod tests {
    use super::*;

    const SOME: &str = "some avg10=1.50 avg60=9.00 avg300=9.00 total=77\n";
    const BOTH: &str = "some avg10=40.25 avg60=9.00 total=7\nfull avg10=12.00 avg60=9.00 total=7\n";

    fn values(host: &mut Host) -> Result<Vec<Vec<Option<f64>>>, ReadError> {
        Ok(Pressure::default().read(host)?.into_iter().map(|item| item.values).collect())
    }

    #[test]
    fn each_resource_has_its_averages_of_ten_seconds() {
        let (_root, mut host) = Host::with_files(&[]);
        assert_eq!(values(&mut host), Err(ReadError::Absent));
        RESOURCES.iter().for_each(|name| host.write(&format!("/proc/pressure/{name}"), SOME));
        assert_eq!(values(&mut host).unwrap(), [[Some(1.5), None]; 3]);
        host.write("/proc/pressure/io", BOTH);
        assert_eq!(values(&mut host).unwrap()[1], [Some(40.25), Some(12.0)]);
        host.write("/proc/pressure/io", "some avg10=nan");
        assert!(matches!(values(&mut host), Err(ReadError::Failed(_))));
    }

    #[test]
    fn a_system_container_reports_its_cgroup_and_docker_the_machine() {
        let (_root, mut host) = Host::with_files(&[("/sys/fs/cgroup/cgroup.events", "")]);
        for name in RESOURCES {
            host.write(&format!("/proc/pressure/{name}"), BOTH);
            host.write(&format!("/sys/fs/cgroup/{name}.pressure"), SOME);
        }
        assert_eq!(values(&mut host).unwrap()[0][0], Some(1.5));
        host.write("/.dockerenv", "");
        assert_eq!(values(&mut host).unwrap()[0][0], Some(40.25));
    }
}
