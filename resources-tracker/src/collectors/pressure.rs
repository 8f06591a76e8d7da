//! Reports pressure stall information (PSI): the share of time in which tasks wait for a resource.

use std::time::{Duration, Instant};

use resources_model::contract::Item;

use crate::lists::{Collector, ColumnDescription, Description, Host, ReadError, column};

const RESOURCES: [&str; 3] = ["cpu", "io", "memory"];

const COLUMNS: &[ColumnDescription] = &[
    column("some", "%", "Time in which at least one task was stalled.", 0.0..=8.0),
    column("full", "%", "Time in which all non-idle tasks were stalled.", 0.0..=0.5),
];

#[derive(Default)]
pub(super) struct Pressure {
    /// Whether the host is a system container; set at the first reading.
    is_container: Option<bool>,
    /// The time of the last reading, and the stall totals then in microseconds, by resource and
    /// column.
    before: Option<(Instant, [[Option<f64>; 2]; 3])>,
}

impl Collector for Pressure {
    fn describe(&self) -> Description {
        Description {
            kind: "pressure",
            title: "Pressure stalls",
            item_title: "Pressure",
            help: "Pressure stall information (PSI): the share of time since the last reading in \
                   which tasks waited for CPU, I/O or memory, from `/proc/pressure`. A container \
                   such as LXC reports its own cgroup.",
            period: Duration::from_secs(30),
            columns: COLUMNS,
            states: &[],
            examples: &RESOURCES,
        }
    }

    fn read(&mut self, host: &mut Host) -> Result<Vec<Item>, ReadError> {
        self.read_at(host, Instant::now())
    }
}

impl Pressure {
    fn read_at(&mut self, host: &mut Host, now: Instant) -> Result<Vec<Item>, ReadError> {
        let is_container = *self.is_container.get_or_insert_with(|| host.is_system_container());
        let (dir, ending) =
            if is_container { ("/sys/fs/cgroup/", ".pressure") } else { ("/proc/pressure/", "") };
        let (then, mut totals) = self.before.unwrap_or((now, [[None; 2]; 3]));
        let microseconds = now.saturating_duration_since(then).as_secs_f64() * 1e6;
        let mut items = Vec::new();
        for (resource, totals) in RESOURCES.into_iter().zip(&mut totals) {
            let path = [dir, resource, ending].concat();
            let text = host.text_kept_open(&path)?;
            let mut item = Item::new(resource);
            for (line, total) in ["some", "full"].into_iter().zip(totals) {
                let before = std::mem::replace(total, field(&text, line, "total="));
                let waited = total.zip(before).map(|(now, before)| now - before);
                // Compute the share from the totals, because the kernel's 10-second average would
                // miss a stall early in a long period. That average is the fallback if there is no
                // earlier reading, or only a very recent one.
                let percentage = match waited.filter(|waited| *waited >= 0.0 && microseconds >= 1e6)
                {
                    Some(waited) => Some((waited / microseconds * 1e4).round() / 100.0),
                    None => field(&text, line, "avg10="),
                };
                item = item.with_value(percentage.map(|percentage| percentage.min(100.0)));
            }
            // Kernels before 5.13 lack the line `full` for the CPU, but every file has `some`.
            if item.values[0].is_none() {
                return Err(ReadError::Failed(format!("{path} has no numbers in a line `some`")));
            }
            items.push(item);
        }
        self.before = Some((now, totals));
        Ok(items)
    }
}

/// The number after `name` in the line that begins with `line`.
fn field(text: &str, line: &str, name: &str) -> Option<f64> {
    let mut fields = text.lines().find_map(|it| it.strip_prefix(line))?.split(' ');
    let number = fields.find_map(|field| field.strip_prefix(name))?.parse().ok()?;
    (0.0..f64::INFINITY).contains(&number).then_some(number)
}

#[cfg(test)]
mod tests {
    use super::*;

    const SOME: &str = "some avg10=1.50 avg60=9.00 avg300=9.00 total=1000000\n";
    const BOTH: &str = "some avg10=40.25 total=4000000\nfull avg10=12.00 total=7\n";

    fn values(host: &mut Host) -> Result<Vec<Vec<Option<f64>>>, ReadError> {
        Ok(Pressure::default().read(host)?.into_iter().map(|item| item.values).collect())
    }

    #[test]
    fn the_first_reading_has_the_kernels_average_and_the_next_that_of_the_period() {
        let (_root, mut host) = Host::with_files(&[]);
        RESOURCES.iter().for_each(|name| host.write(&format!("/proc/pressure/{name}"), SOME));
        let (mut pressure, begun) = (Pressure::default(), Instant::now());
        assert_eq!(pressure.read_at(&mut host, begun).unwrap()[1].values, [Some(1.5), None]);
        host.write("/proc/pressure/io", BOTH);
        let items = pressure.read_at(&mut host, begun + Duration::from_secs(30)).unwrap();
        assert_eq!(items[0].values, [Some(0.0), None]);
        assert_eq!(items[1].values, [Some(10.0), Some(12.0)]);
        host.write("/proc/pressure/io", "some avg10=nan");
        assert!(matches!(values(&mut host), Err(ReadError::Failed(_))));
    }

    #[test]
    fn a_system_container_reports_its_cgroup_and_docker_the_host() {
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
