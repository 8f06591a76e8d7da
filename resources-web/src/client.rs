//! A WebSocket client for tests and benchmarks. It applies the server's messages as the dashboard
//! does, and holds the resulting state. It does no I/O.

use std::collections::BTreeMap;

use resources_model::contract::HostName;

use crate::protocol::{
    Alerts, Changes, DEFAULT_INTERVAL_MS, Field, HostMetrics, Info, MAX_ACTIVE, Message, PROTOCOL,
    Row, Snapshot,
};

/// The hosts and alerts that a dashboard would show.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct View {
    session: Box<str>,
    number: u64,
    hosts: BTreeMap<u32, Host>,
    alerts: Alerts,
}

/// One host of a [`View`].
#[derive(Debug, Clone, PartialEq)]
pub struct Host {
    /// The host's data that seldom changes.
    pub info: Info,
    /// The host's metrics; `None` until its first row.
    pub metrics: Option<HostMetrics>,
}

/// One message, and the samples in it.
#[derive(Debug, Clone, PartialEq)]
pub struct Update {
    /// The message itself.
    pub message: Message,
    /// The host of each sample, and when it was taken, by the clock of the host.
    pub samples: Vec<(HostName, u64)>,
}

/// Why a message cannot be applied.
#[derive(Debug, thiserror::Error)]
pub enum ReadError {
    /// The message does not follow the protocol.
    #[error("not a message of the protocol")]
    Unreadable(#[from] serde_json::Error),
    /// The server has another version of the protocol.
    #[error("the server speaks protocol {0}, not {PROTOCOL}")]
    Protocol(u32),
    /// Earlier messages are missing; a dashboard would reconnect.
    #[error("message {got} came after message {last}")]
    Gap {
        /// The number of the previous message.
        last: u64,
        /// The number of this message.
        got: u64,
    },
    /// No message introduced the host of this index.
    #[error("no host has the index {0}")]
    UnknownIndex(u32),
}

impl View {
    /// Applies one text frame.
    ///
    /// # Errors
    /// When the frame does not continue the previous messages. Later frames cannot be applied
    /// either.
    pub fn read(&mut self, text: &str) -> Result<Update, ReadError> {
        let message: Message = serde_json::from_str(text)?;
        let samples = match &message {
            Message::Snapshot(snapshot) => self.replace(snapshot)?,
            Message::Resumed(resumed) => {
                check_protocol(resumed.protocol)?;
                self.session.clone_from(&resumed.session);
                self.number = resumed.number;
                Vec::new()
            }
            Message::Changes(changes) => {
                self.count(changes.number)?;
                self.change(changes)?
            }
            Message::Link { number, .. }
            | Message::History { number, .. }
            | Message::Checks { number, .. }
            | Message::Pipeline { number, .. } => {
                self.count(*number)?;
                Vec::new()
            }
            Message::Alerts(alerts) => {
                if let Some(number) = alerts.number {
                    self.count(number)?;
                }
                self.change_alerts(alerts);
                Vec::new()
            }
            Message::Heartbeat { .. }
            | Message::Points { .. }
            | Message::Detail(_)
            | Message::Metrics(_) => Vec::new(),
        };
        Ok(Update { message, samples })
    }

    /// The value of the parameter `resume` with which a dashboard reconnects.
    pub fn resume(&self) -> String {
        format!("{}.{}", self.session, self.number)
    }

    /// The number of the last message.
    pub const fn number(&self) -> u64 {
        self.number
    }

    /// Every host by its index.
    pub const fn hosts(&self) -> &BTreeMap<u32, Host> {
        &self.hosts
    }

    /// The host called `name`, and its index.
    pub fn host(&self, name: &str) -> Option<(u32, &Host)> {
        let mut hosts = self.hosts.iter();
        hosts.find_map(|(index, host)| (host.info.host.as_str() == name).then_some((*index, host)))
    }

    /// The active alerts, newest first, with their total and the number for each host. The hosts
    /// are sorted by name.
    pub const fn alerts(&self) -> &Alerts {
        &self.alerts
    }

    fn change_alerts(&mut self, change: &Alerts) {
        let mut active = match &change.active {
            Some(active) => active.clone(),
            None => self.alerts.active.take().unwrap_or_default(),
        };
        let is_changed = |id: &str| change.changed.iter().any(|changed| &*changed.id == id);
        active.retain(|alert| !change.cleared.contains(&alert.id) && !is_changed(&alert.id));
        active.extend(change.changed.iter().cloned());
        active.sort_by(|a, b| (b.since_ms, &b.id).cmp(&(a.since_ms, &a.id)));
        active.truncate(MAX_ACTIVE);
        let mut hosts: BTreeMap<HostName, u32> = match change.active {
            Some(_) => BTreeMap::new(),
            None => std::mem::take(&mut self.alerts.hosts).into_iter().collect(),
        };
        let mut silent = std::mem::take(&mut self.alerts.silent);
        let changed: BTreeMap<_, _> = change.hosts.iter().cloned().collect();
        silent.retain(|host| change.active.is_none() && !changed.contains_key(host));
        silent.extend(change.silent.iter().cloned());
        silent.sort_unstable();
        let mut statuses = std::mem::take(&mut self.alerts.statuses);
        statuses.retain(|(host, _)| change.active.is_none() && !changed.contains_key(host));
        statuses.extend(change.statuses.iter().cloned());
        statuses.sort_unstable();
        hosts.extend(changed);
        hosts.retain(|_, count| *count > 0);
        let mut silences: BTreeMap<_, _> = match change.active {
            Some(_) => BTreeMap::new(),
            None => std::mem::take(&mut self.alerts.silences).into_iter().collect(),
        };
        let mut planned = std::mem::take(&mut self.alerts.planned);
        planned.retain(|(host, _)| {
            change.active.is_none() && change.silences.iter().all(|(changed, _)| changed != host)
        });
        planned.extend(change.planned.iter().cloned());
        planned.sort_unstable_by(|a, b| a.0.cmp(&b.0));
        silences.extend(change.silences.iter().cloned());
        silences.retain(|_, current| !current.is_empty());
        self.alerts = Alerts {
            active: Some(active),
            changed: Vec::new(),
            cleared: Vec::new(),
            reasons: Vec::new(),
            silent,
            statuses,
            planned,
            silences: silences.into_iter().collect(),
            hosts: hosts.into_iter().collect(),
            ..change.clone()
        };
    }

    /// Checks that `number` directly follows the number of the previous message, and records it.
    fn count(&mut self, number: u64) -> Result<(), ReadError> {
        if number != self.number + 1 {
            return Err(ReadError::Gap { last: self.number, got: number });
        }
        self.number = number;
        Ok(())
    }

    fn replace(&mut self, snapshot: &Snapshot) -> Result<Vec<(HostName, u64)>, ReadError> {
        check_protocol(snapshot.protocol)?;
        self.session.clone_from(&snapshot.session);
        self.number = snapshot.number;
        self.hosts.clear();
        self.introduce(&snapshot.hosts);
        snapshot.rows.iter().map(|row| self.apply(row, snapshot.server_time_ms)).collect()
    }

    fn change(&mut self, changes: &Changes) -> Result<Vec<(HostName, u64)>, ReadError> {
        for index in &changes.gone {
            self.hosts.remove(index);
        }
        self.introduce(&changes.hosts);
        let mut samples = Vec::with_capacity(changes.rows.len() + changes.points.len());
        for row in &changes.rows {
            samples.push(self.apply(row, changes.server_time_ms)?);
        }
        for (index, timestamp_ms, _) in &changes.points {
            let host = self.hosts.get(index).ok_or(ReadError::UnknownIndex(*index))?;
            samples.push((host.info.host.clone(), *timestamp_ms));
        }
        Ok(samples)
    }

    fn introduce(&mut self, hosts: &[(u32, Info)]) {
        for (index, info) in hosts {
            let metrics = self.hosts.get(index).and_then(|host| host.metrics);
            self.hosts.insert(*index, Host { info: info.clone(), metrics });
        }
    }

    fn apply(&mut self, row: &Row, server_time_ms: u64) -> Result<(HostName, u64), ReadError> {
        let host = self.hosts.get_mut(&row.index).ok_or(ReadError::UnknownIndex(row.index))?;
        let metrics = apply_row(host.metrics, row, host.info.interval_ms, server_time_ms);
        host.metrics = Some(metrics);
        Ok((host.info.host.clone(), metrics.timestamp_ms()))
    }
}

/// The metrics of a host after applying `row` from a message sent at `server_time_ms`.
/// `interval_ms` comes from the host's `Info`, and `before` is `None` for its first row.
pub fn apply_row(
    before: Option<HostMetrics>,
    row: &Row,
    interval_ms: Option<u64>,
    server_time_ms: u64,
) -> HostMetrics {
    let mut metrics = before.unwrap_or_else(|| HostMetrics::new(0, 0));
    let mut since_ms = interval_ms.unwrap_or(DEFAULT_INTERVAL_MS).cast_signed();
    let mut age_ms = 0;
    for (field, value) in row.values() {
        match field {
            Field::Timestamp => since_ms = value.unwrap_or_default(),
            Field::Received => age_ms = value.unwrap_or_default(),
            _ => metrics.set(field, value),
        }
    }
    let timestamp_ms = metrics.timestamp_ms().cast_signed() + since_ms;
    metrics.set(Field::Timestamp, Some(timestamp_ms));
    metrics.set(Field::Received, Some(server_time_ms.cast_signed() - age_ms));
    metrics
}

const fn check_protocol(protocol: u32) -> Result<(), ReadError> {
    match protocol {
        PROTOCOL => Ok(()),
        other => Err(ReadError::Protocol(other)),
    }
}
