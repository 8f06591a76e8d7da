//! Describes the columns and states of the list `container`.

use std::time::Duration;

use resources_core::contract::ItemState;

use crate::lists::{ColumnDescription, Description};

pub(super) const CONTAINER: Description = Description {
    kind: "container",
    title: "Containers",
    item_title: "Container",
    help: "Docker, Podman and Kubernetes containers, and LXC and Proxmox guests, from \
           `/sys/fs/cgroup`. Names, health and restarts come from the inspector.",
    period: Duration::from_secs(5),
    columns: &[
        ColumnDescription {
            name: "cpu",
            unit: "%",
            help: "CPU usage, as a share of all the host's cores. `docker stats` shows it \
                   relative to one core.",
            typical: 0.0..=8.0,
        },
        ColumnDescription {
            name: "memory",
            unit: "B",
            help: "Memory usage, excluding inactive file cache.",
            typical: 2e7..=4e8,
        },
        ColumnDescription {
            name: "memory_limit",
            unit: "B",
            help: "The memory limit, if one is set.",
            typical: 1e9..=1e9,
        },
        ColumnDescription {
            name: "memory_used",
            unit: "%",
            help: "Memory usage without any file cache, as a share of the limit.",
            typical: 2.0..=40.0,
        },
        ColumnDescription {
            name: "throttled",
            unit: "%",
            help: "The share of periods in which the CPU quota throttled it, if a quota is set.",
            typical: 0.0..=2.0,
        },
        ColumnDescription {
            name: "read_bytes",
            unit: "B/s",
            help: "Bytes read from disks.",
            typical: 0.0..=1e5,
        },
        ColumnDescription {
            name: "written_bytes",
            unit: "B/s",
            help: "Bytes written to disks.",
            typical: 0.0..=1e5,
        },
        ColumnDescription {
            name: "received",
            unit: "B/s",
            help: "Bytes received. A shared network is counted for one container, and host \
                   networking for none.",
            typical: 0.0..=1e5,
        },
        ColumnDescription {
            name: "transmitted",
            unit: "B/s",
            help: "Bytes sent, counted in the same way.",
            typical: 0.0..=1e5,
        },
        ColumnDescription {
            name: "restarts",
            unit: "",
            help: "Automatic restarts since it was last started manually.",
            typical: 0.0..=0.0,
        },
        ColumnDescription {
            name: "oom_kills",
            unit: "",
            help: "Out-of-memory kills in the last 10 minutes.",
            typical: 0.0..=0.0,
        },
    ],
    states: &[
        (
            ItemState::Unknown,
            "its first health check is still running, or its engine or the inspector is down",
        ),
        (ItemState::Warning, "it is being restarted, or could not be removed"),
        (
            ItemState::Failed,
            "it crashed, is unhealthy, in a restart loop, down despite its restart policy, or was \
             killed for lack of memory in the last 5 minutes; or its engine does not respond",
        ),
    ],
    examples: &["db", "proxy", "web"],
};
