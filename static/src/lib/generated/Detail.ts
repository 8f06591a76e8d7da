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
 * When the message was sent.
 */
server_time_ms: number, 
/**
 * The name that the dashboard asked for.
 */
host: string, 
/**
 * The host's newest analysis as it arrived from the broker, without the field `earlier`. For
 * an unknown host it is `null`, and all optional fields are absent.
 */
analysis: Analysis | null, 
/**
 * When the server received `analysis`.
 */
received_ms?: number, 
/**
 * The time between two samples. Present only if it is less than the `interval_ms` in
 * `analysis`.
 */
sample_interval_ms?: number, 
/**
 * The samples between the previous `detail` message about this host and `analysis`, oldest
 * first. Present only together with `sample_interval_ms`.
 */
between?: Array<SampleValues>, 
/**
 * The facts about the host's system, which the tracker sends about once a minute.
 */
system?: System, 
/**
 * The host's labels.
 */
labels?: Labels, 
/**
 * The thresholds from which the analyzer derives the host's levels.
 */
thresholds?: Array<ResourceThresholds>, 
/**
 * The host's busiest processes, which the tracker sends about every ten seconds.
 */
processes?: Array<Process>, 
/**
 * The latest value of each custom metric that the host's scripts sent in the last week, sorted
 * by name.
 */
figures?: Array<LatestCustomMetric>, 
/**
 * The host's clock minus the server's, estimated from the least delayed sample of the last
 * minute.
 */
clock_offset_ms?: number, 
/**
 * How many samples were late, which means that they arrived after a sample at least 2 s newer.
 */
late_samples?: number, 
/**
 * How many samples the tracker has dropped since the server first saw the host.
 */
dropped_samples?: number, 
/**
 * The data sources, such as disks or sensors, that the host's tracker cannot read.
 */
unreadable?: Array<UnreadableSource>, 
/**
 * `true` when the host is a container, and its load average may be the load of the underlying
 * host.
 */
shared_load?: boolean, 
/**
 * The metrics of `analysis`, `processes` and `figures`. The metrics of items are in `lists`.
 */
metrics?: { [key in string]: MetricValue }, 
/**
 * The kinds of all the host's lists, such as `container`, sorted; absent if it has no lists.
 * The dashboard drops the lists of other kinds.
 */
list_kinds?: Array<string>, 
/**
 * The lists that changed since the previous `detail` message about this host. The first such
 * message contains all lists.
 */
lists?: Array<HostList>, };
