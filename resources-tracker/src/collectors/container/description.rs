//! Describes the columns and states of the list `container`.

use std::time::Duration;

use resources_model::contract::ItemState;

use crate::lists::{Description, column};

pub(super) const CONTAINER: Description = Description {
    kind: "container",
    title: "Containers",
    item_title: "Container",
    help: "Docker, Podman and Kubernetes containers, and LXC and Proxmox guests, from \
           `/sys/fs/cgroup`. Names, health and restarts come from the inspector.",
    period: Duration::from_secs(5),
    columns: &[
        column(
            "cpu",
            "%",
            "CPU usage, as a share of all the host's cores. `docker stats` shows it relative to \
             one core.",
            0.0..=8.0,
        ),
        column("memory", "B", "Memory usage, excluding inactive file cache.", 2e7..=4e8),
        column("memory_limit", "B", "The memory limit, if one is set.", 1e9..=1e9),
        column(
            "memory_used",
            "%",
            "Memory usage without any file cache, as a share of the limit.",
            2.0..=40.0,
        ),
        column(
            "throttled",
            "%",
            "The share of periods in which the CPU quota throttled it, if a quota is set.",
            0.0..=2.0,
        ),
        column("read_bytes", "B/s", "Bytes read from disks.", 0.0..=1e5),
        column("written_bytes", "B/s", "Bytes written to disks.", 0.0..=1e5),
        column(
            "received",
            "B/s",
            "Bytes received. A shared network is counted for one container, and host networking \
             for none.",
            0.0..=1e5,
        ),
        column("transmitted", "B/s", "Bytes sent, counted in the same way.", 0.0..=1e5),
        column("restarts", "", "Automatic restarts since it was last started manually.", 0.0..=0.0),
        column("oom_kills", "", "Out-of-memory kills in the last 10 minutes.", 0.0..=0.0),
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
