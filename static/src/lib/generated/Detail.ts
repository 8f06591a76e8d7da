// Generated from the code by `make reference`; do not edit.
import type { Analysis } from "./Analysis";
import type { HostList } from "./HostList";
import type { Labels } from "./Labels";
import type { LatestCustomMetric } from "./LatestCustomMetric";
import type { MetricValue } from "./MetricValue";
import type { Process } from "./Process";
import type { ResourceThresholds } from "./ResourceThresholds";
import type { SampleValues } from "./SampleValues";
import type { System } from "./System";
import type { UnreadableSource } from "./UnreadableSource";

/**
 * Everything about one host.
 */
export type Detail = { 
/**
 * When it was sent.
 */
server_time_ms: number, 
/**
 * The name that the dashboard asked for.
 */
host: string, 
/**
 * Its newest analysis as it arrived over the bus, without `earlier`; `null` for an unknown
 * host, without any further field.
 */
analysis: Analysis | null, 
/**
 * When the server received that.
 */
received_ms?: number, 
/**
 * Time between samples; absent unless that is less than `interval_ms` of `analysis`.
 */
sample_interval_ms?: number, 
/**
 * With `sample_interval_ms`: the samples between the last `detail` of this host and
 * `analysis`, oldest first.
 */
between?: Array<SampleValues>, 
/**
 * Its system; the tracker sends it about once a minute.
 */
system?: System, 
/**
 * Its labels.
 */
labels?: Labels, 
/**
 * The thresholds of its analyzer.
 */
thresholds?: Array<ResourceThresholds>, 
/**
 * Its busiest processes; the tracker sends them about every ten seconds.
 */
processes?: Array<Process>, 
/**
 * The last value in the last week of each custom metric from its scripts, by name.
 */
figures?: Array<LatestCustomMetric>, 
/**
 * The host's clock minus the server's, by the sample of the last minute that was delayed
 * least.
 */
clock_offset_ms?: number, 
/**
 * How many samples arrived after one that was at least 2 s newer.
 */
late_samples?: number, 
/**
 * Samples its tracker dropped since the server first saw the host.
 */
dropped_samples?: number, 
/**
 * The sources that its tracker cannot read.
 */
unreadable?: Array<UnreadableSource>, 
/**
 * `true` when its load may be that of the host on which its container runs.
 */
shared_load?: boolean, 
/**
 * The metrics of `analysis`, `processes` and `figures`. Those of a list are with the list.
 */
metrics?: { [key in string]: MetricValue }, 
/**
 * The kinds of all its lists, sorted; absent without any. The dashboard drops the lists of
 * other kinds.
 */
list_kinds?: Array<string>, 
/**
 * Its lists that changed since the last `detail` of this host. The first one has them all.
 */
lists?: Array<HostList>, };
