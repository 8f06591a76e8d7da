export type ReplayedMetric = { host: string, metric: string, alerts: number, last_ms: number, };
