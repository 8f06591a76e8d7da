//! What the list of containers has.

use std::time::Duration;

use resources_core::contract::ItemState;

use crate::lists::{ColumnDescription, Description};

pub(super) const CONTAINER: Description = Description {
    kind: "container",
    title: "Containers",
    item_title: "Container",
    help: "The containers of Docker, Podman and Kubernetes, and the guests of LXC and Proxmox, from \
           `/sys/fs/cgroup`. Names, health and restarts come from the inspector.",
    period: Duration::from_secs(5),
    columns: &[
        ColumnDescription {
            name: "cpu",
            unit: "%",
            help: "CPU in use, of all cores of the host. `docker stats` counts against one core.",
            typical: 0.0..=8.0,
        },
        ColumnDescription {
            name: "memory",
            unit: "B",
            help: "Memory in use, without the cache that is cheap to drop.",
            typical: 2e7..=4e8,
        },
        ColumnDescription {
            name: "memory_limit",
            unit: "B",
            help: "Its limit of memory, if it has one.",
            typical: 1e9..=1e9,
        },
        ColumnDescription {
            name: "memory_used",
            unit: "%",
            help: "Its memory without any file cache, as a share of that limit.",
            typical: 2.0..=40.0,
        },
        ColumnDescription {
            name: "throttled",
            unit: "%",
            help: "The periods of its CPU quota in which it had to wait, if it has a quota.",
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
            help: "Bytes received. A shared network counts for one container, and the host's for none.",
            typical: 0.0..=1e5,
        },
        ColumnDescription {
            name: "transmitted",
            unit: "B/s",
            help: "Bytes sent, counted likewise.",
            typical: 0.0..=1e5,
        },
        ColumnDescription {
            name: "restarts",
            unit: "",
            help: "Restarts by its policy since a person last started it.",
            typical: 0.0..=0.0,
        },
        ColumnDescription {
            name: "oom_kills",
            unit: "",
            help: "Kills for lack of memory in the last 10 minutes.",
            typical: 0.0..=0.0,
        },
    ],
    states: &[
        (
            ItemState::Unknown,
            "its first health check is under way, or its engine or the inspector is away",
        ),
        (ItemState::Warning, "it is being restarted, or could not be removed"),
        (
            ItemState::Failed,
            "it crashed, is unhealthy, in a restart loop, down despite its restart policy, or was killed for \
                             lack of memory in the last 5 minutes; or its engine does not answer",
        ),
    ],
    examples: &["db", "proxy", "web"],
};
