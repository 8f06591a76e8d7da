//! Parses the text output of `zpool status`. Its JSON output is not used, because only OpenZFS 2.3
//! and later has it.

use std::time::UNIX_EPOCH;

/// Error counts are capped at this value, so that their sum stays a valid value.
const MAX_ERRORS: f64 = 1e15;

#[derive(Debug, Clone, Default, PartialEq)]
pub(super) struct Pool {
    pub(super) name: String,
    pub(super) state: String,
    /// The first line about the pool's last or running scrub or resilver.
    pub(super) scan: String,
    /// When that scan ended, in seconds since 1970, if it was a complete scrub.
    pub(super) scrubbed_s: Option<u64>,
    /// The progress of a running scan, in percent.
    pub(super) progress: Option<f64>,
    /// The pool itself, its vdevs such as mirrors, and their disks.
    pub(super) devices: Vec<Device>,
    pub(super) data_errors: Option<f64>,
}

#[derive(Debug, Clone, PartialEq)]
pub(super) struct Device {
    pub(super) name: String,
    pub(super) state: String,
    /// The read, write and checksum errors.
    pub(super) errors: [f64; 3],
    pub(super) is_leaf: bool,
    indent: usize,
}

impl Pool {
    pub(super) fn device_errors(&self) -> Option<f64> {
        let counts = self.devices.iter().flat_map(|device| device.errors);
        counts.reduce(|sum, count| (sum + count).min(MAX_ERRORS))
    }

    fn read_scan(&mut self, line: &str) {
        if self.scan.is_empty() {
            line.clone_into(&mut self.scan);
        }
        if line.starts_with("scrub repaired") || line.starts_with("scrub completed") {
            self.scrubbed_s = line.rsplit_once(" on ").and_then(|(_, date)| seconds(date));
        }
        if let Some((before, _)) = line.split_once("% done") {
            let number = before.rsplit(' ').next().and_then(|number| number.parse().ok());
            self.progress = number.filter(|number| (0.0..=100.0).contains(number));
        }
    }

    /// Parses `NAME STATE READ WRITE CKSUM [remark]`. A spare has no counts, and a heading has no
    /// state.
    fn read_device(&mut self, line: &str) {
        let words: Vec<&str> = line.split_whitespace().collect();
        let is_state = |word: &&str| STATES.contains(word);
        let Some(at) = words.iter().skip(1).position(is_state).map(|at| at + 1) else { return };
        let indent = line.len() - line.trim_start().len();
        if let Some(last) = self.devices.last_mut() {
            last.is_leaf &= indent <= last.indent;
        }
        self.devices.push(Device {
            // `zpool` shows a missing disk by its numeric id, with a remark such as
            // `was /dev/sdb1`. Take the name from that remark.
            name: line.split_once(" was ").map_or_else(|| words[..at].join(" "), |it| it.1.into()),
            state: words[at].to_owned(),
            errors: [1, 2, 3].map(|i| words.get(at + i).and_then(|it| count(it)).unwrap_or(0.0)),
            is_leaf: !self.devices.is_empty(),
            indent,
        });
    }
}

const STATES: &[&str] = &[
    "AVAIL",
    "DEGRADED",
    "FAULTED",
    "INUSE",
    "OFFLINE",
    "ONLINE",
    "REMOVED",
    "SUSPENDED",
    "UNAVAIL",
];

impl Device {
    pub(super) fn works(&self) -> bool {
        matches!(&*self.state, "ONLINE" | "AVAIL" | "INUSE")
    }
}

pub(super) fn parse(output: &str) -> Vec<Pool> {
    let (mut pools, mut section) = (Vec::<Pool>::new(), "");
    for line in output.lines() {
        let mut rest = line.trim();
        // The continuation lines of a section are indented more than any heading.
        let heading = rest.split_once(':').filter(|_| !line.starts_with('\t'));
        if let Some((name, text)) = heading.filter(|_| !line.starts_with("        ")) {
            (section, rest) = (name, text.trim());
            if section == "pool" && !rest.is_empty() {
                pools.push(Pool { name: rest.to_owned(), ..Pool::default() });
            }
        }
        let Some(pool) = pools.last_mut().filter(|_| !rest.is_empty()) else { continue };
        match section {
            "state" => rest.clone_into(&mut pool.state),
            "scan" | "scrub" => pool.read_scan(rest),
            "config" => pool.read_device(line),
            "errors" if rest.starts_with("No known") => pool.data_errors = Some(0.0),
            "errors" => {
                pool.data_errors = pool.data_errors.or_else(|| count(rest.split(' ').next()?));
            }
            _ => {}
        }
    }
    pools
}

/// Parses a count such as `12` or `1.50K`.
fn count(word: &str) -> Option<f64> {
    let mut units = ['K', 'M', 'G', 'T', 'P', 'E'].into_iter().zip(1..);
    let short = units.find_map(|(unit, power)| Some((word.strip_suffix(unit)?, power)));
    let (number, power) = short.unwrap_or((word, 0));
    let count = number.parse::<f64>().ok()? * 1024_f64.powi(power);
    (count >= 0.0).then(|| count.round().min(MAX_ERRORS))
}

/// Parses a UTC date such as `Sun Mar  8 00:24:02 2026`.
fn seconds(date: &str) -> Option<u64> {
    const MONTHS: [&str; 12] =
        ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];
    let [_, month, day, time, year] = date.split_whitespace().collect::<Vec<_>>()[..] else {
        return None;
    };
    let month = MONTHS.iter().position(|name| *name == month)? + 1;
    let date = Some(format!("{year}-{month:02}-{day:0>2}T{time}Z")).filter(|it| it.is_ascii())?;
    Some(humantime::parse_rfc3339(&date).ok()?.duration_since(UNIX_EPOCH).ok()?.as_secs())
}
