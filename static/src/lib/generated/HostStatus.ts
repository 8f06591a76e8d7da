export type HostStatus = "warning" | "critical" | "offline";
