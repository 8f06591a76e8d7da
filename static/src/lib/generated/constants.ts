// Generated from the code by `make reference`; do not edit.

/** Version of the protocol. */
export const PROTOCOL = 2;

/** The latest time in a message or a request. */
export const MAX_TIME_MS = 253402300799999;

/** The maximum length of a host name. */
export const MAX_HOST_BYTES = 200;

/** The maximum number of active alerts sent. */
export const MAX_ACTIVE = 1000;

/** The maximum number of rows in one `look`. */
export const MAX_LOOK_ROWS = 256;

/** The maximum number of detailed hosts in one `look`. */
export const MAX_LOOK_DETAILS = 8;

/** The maximum number of metrics in one `look`. */
export const MAX_LOOK_METRICS = 16;

/** The number of sparkline points kept for each host. */
export const POINTS_KEPT = 161;

/** A point is dropped when its neighbours are less than this apart. */
export const CLOSEST_POINTS_MS = 1500;

/** The maximum number of a host's stored series in a response. */
export const MAX_STORED_SERIES = 10000;

/** The maximum number of metrics in a history request. */
export const MAX_HISTORY_NAMES = 64;

/** The maximum of points multiplied by metrics in a history request. */
export const MAX_HISTORY_VALUES = 100000;

/** Longest display name or group. */
export const MAX_DISPLAY_NAME = 64;

/** Latest results kept for each check. */
export const MAX_CHECK_RESULTS = 50;

/** Largest logo of the status page. */
export const MAX_LOGO_BYTES = 65536;

/** Longest silence. */
export const MAX_SILENCE_MS = 2592000000;

/** Longest name of a user who acknowledges or silences. */
export const MAX_BY_CHARACTERS = 64;

/** Longest note to an alert, and longest reason of a silence. */
export const MAX_NOTE_CHARACTERS = 500;

/** A host is late after this many intervals without a sample. */
export const LATE_INTERVALS = 3;

/** A metric differs from earlier days for this many hours before its alert begins. */
export const DEVIATION_HOURS = 3;

/** History keeps every sample from this long before an alert begins until this long after it begins. */
export const ALERT_MINUTES_MS = 600000;

/** The name of the main status page. */
export const MAIN_PAGE = "default" as const;

/** The path of the main status page, and of a further one. */
export const PAGE_PATHS = ["status/","status/p/NAME/"] as const;

/** The languages of status pages. */
export const LANGUAGES = ["en","de","fr","es"] as const;

/** The words that turn a switch off. */
export const OFF_WORDS = ["off","none","no","false","disabled","null","0","n","f"] as const;

/** A silence of a group has this before its name. */
export const GROUP_RESOURCE = "group:" as const;

/** A metric's kind, column and noun. An empty text stands for any; the first match counts. */
export const QUANTITY_NAMES = [["cpu_iowait","","I/O wait"],["load_1m","","load average"],["temperature","","temperature"],["memory_free","","free memory"],["memory_cached","","file cache"],["memory_used_bytes","","memory usage"],["swap_used_bytes","","swap usage"],["disk_free","","free space"],["zpool","free","free space"],["disk_used","","used space"],["inodes","","inode usage"],["busy","","busy time"],["disk_reads","","read rate"],["device","reads","read rate"],["disk_writes","","write rate"],["device","writes","write rate"],["disk_read_bytes","","read throughput"],["","read_bytes","read throughput"],["disk_written_bytes","","write throughput"],["","written_bytes","write throughput"],["network","received","incoming traffic"],["container","received","incoming traffic"],["network","transmitted","outgoing traffic"],["container","transmitted","outgoing traffic"],["network","","traffic"],["container","throttled","CPU throttling"],["","restarts","restart count"],["","oom_kills","OOM kill count"],["","errors","error count"],["smart","reallocated","reallocated sector count"],["smart","pending","pending sector count"],["check","duration","response time"],["check","loss","packet loss"]] as const;

/** The metrics of a row, in the order of their bits in the mask. */
export const ROW_FIELDS = [
  'timestamp',
  'received',
  'level',
  'cpu',
  'memory',
  'swap',
  'disk',
  'load',
  'received_bytes_per_second',
  'transmitted_bytes_per_second',
  'temperature',
  'cpu_level',
  'memory_level',
  'swap_level',
  'disk_level',
  'fine_cpu',
  'fine_memory',
  'fine_swap',
  'fine_disk',
  'fine_load',
  'fine_received',
  'fine_transmitted',
  'fine_temperature',
] as const;

export type RowField = (typeof ROW_FIELDS)[number];
