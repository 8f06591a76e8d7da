// Generated from the code by `make reference`; do not edit.
import type { BlockDevice } from "./BlockDevice";
import type { CpuModes } from "./CpuModes";
import type { CustomMetric } from "./CustomMetric";
import type { Disk } from "./Disk";
import type { FailedService } from "./FailedService";
import type { HostName } from "./HostName";
import type { Labels } from "./Labels";
import type { Level } from "./Level";
import type { Memory } from "./Memory";
import type { Network } from "./Network";
import type { Process } from "./Process";
import type { ResourceLevel } from "./ResourceLevel";
import type { ResourceThresholds } from "./ResourceThresholds";
import type { System } from "./System";
import type { Temperature } from "./Temperature";
import type { Usage } from "./Usage";

/**
 * A sample with its levels, as an analyzer publishes it to `<host>.analysis`.
 *
 * It has every field of the measure, so a reader only needs to subscribe to `#.analysis`.
 */
export type Analysis = { 
/**
 * Level of the CPU.
 */
cpu_result: Level, 
/**
 * The highest level of all resources.
 */
level: Level, 
/**
 * Each resource with its level: `cpu`, `memory`, `swap`, `disk:<mount point>`.
 */
resources?: Array<ResourceLevel>, 
/**
 * The thresholds that produced these levels. They are sent only if the message has the
 * field `system` or `earlier`.
 */
thresholds?: Array<ResourceThresholds>, 
/**
 * The host that was sampled.
 */
host: HostName, 
/**
 * Identifies one run of the tracker, and changes at each start. At most 64 bytes.
 */
run?: string, 
/**
 * The number of the sample within its run, counted from 0.
 */
sequence?: number, 
/**
 * When the host was read, by its own clock: milliseconds since the Unix epoch, UTC.
 */
timestamp_ms: number, 
/**
 * The tracker promises to send its next message within this time, in milliseconds. It
 * is also the time between samples, unless `sample_interval_ms` is shorter.
 */
interval_ms?: number, 
/**
 * How many samples the tracker dropped because its buffer was full, since it last sent
 * this field. The sum over all samples of a host is the total loss.
 */
dropped?: number, 
/**
 * Whether this is the last sample of its run, because the tracker was asked to stop.
 */
stopping?: boolean, 
/**
 * CPU usage over the last interval, all cores together, 0–100. If it is unknown, the
 * message omits it, and it is NaN in Rust.
 */
cpu_percentage: number, 
/**
 * CPU usage of each core, 0–100.
 */
cores_percentage?: Array<number>, 
/**
 * How the CPU spent the last interval, all cores together, in percent.
 */
cpu_modes_percentage?: CpuModes, 
/**
 * Load average over 1, 5 and 15 minutes.
 */
load_average?: [number, number, number], 
/**
 * Main memory.
 */
memory?: Memory, 
/**
 * Swap; absent when the host has none.
 */
swap?: Usage, 
/**
 * Mounted file systems, each device once.
 */
disks?: Array<Disk>, 
/**
 * Physical and virtual disks, mounted or not.
 */
block_devices?: Array<BlockDevice>, 
/**
 * Network interfaces.
 */
networks?: Array<Network>, 
/**
 * Temperature sensors.
 */
temperatures?: Array<Temperature>, 
/**
 * Time since the host started, in seconds.
 */
uptime_seconds?: number, 
/**
 * The top processes by CPU usage, busiest first, followed by the top processes by
 * memory.
 */
processes?: Array<Process>, 
/**
 * Services that are failed now.
 */
failed_services?: Array<FailedService>, 
/**
 * Custom metrics from the user's scripts.
 */
figures?: Array<CustomMetric>, 
/**
 * Information about the host that rarely changes. It is sent after each new connection
 * to the broker, and once a minute.
 */
system?: System, 
/**
 * All labels of the host. They are sent in each sample that has `system`. If such a
 * sample has no labels, the host has none.
 */
labels?: Labels, };
