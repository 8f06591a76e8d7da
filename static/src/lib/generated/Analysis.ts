// Generated from the code by `make reference`; do not edit.
import type { BlockDevice } from "./BlockDevice";
import type { CpuModes } from "./CpuModes";
import type { Disk } from "./Disk";
import type { FailedService } from "./FailedService";
import type { Figure } from "./Figure";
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
 * It has every field of the measure, so that a reader needs `#.analysis` only.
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
 * The thresholds by which they have their levels; with `system` or `earlier` only.
 */
thresholds?: Array<ResourceThresholds>, 
/**
 * The host read.
 */
host: HostName, 
/**
 * Identifies one run of the tracker; a new one at each start. At most 64 bytes.
 */
run?: string, 
/**
 * Number of the sample in its run: from 0, one more each sample.
 */
sequence?: number, 
/**
 * When the host was read, by its own clock: milliseconds since the Unix epoch, UTC.
 */
timestamp_ms: number, 
/**
 * Longest time between two messages that the tracker promises, in milliseconds. That is
 * the time between samples, unless `sample_interval_ms` gives a shorter one.
 */
interval_ms?: number, 
/**
 * Samples that the tracker dropped, because its buffer was full, since the last sample
 * with such a number. The sum over a host's samples is all it lost.
 */
dropped?: number, 
/**
 * Whether this is the last sample of its run, because the tracker was asked to stop.
 */
stopping?: boolean, 
/**
 * CPU in use over the last interval, all cores together, 0–100. NaN when it is
 * unknown: the message then lacks it.
 */
cpu_percentage: number, 
/**
 * The same for each core, 0–100.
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
 * The few processes that use most CPU, the busiest first, then others that use most
 * memory.
 */
processes?: Array<Process>, 
/**
 * Services that are failed now.
 */
failed_services?: Array<FailedService>, 
/**
 * Figures of the user's own scripts.
 */
figures?: Array<Figure>, 
/**
 * What hardly ever changes; sent at each connect and once a minute.
 */
system?: System, 
/**
 * All labels of the host, in each sample that has `system`; when such a sample has
 * none, the host has none.
 */
labels?: Labels, };
