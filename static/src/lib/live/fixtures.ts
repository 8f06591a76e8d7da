/** Builds live messages, batches and stores for tests. */

import { HostStore } from '../fleet/store';
import type { Changes, Info, Row, Snapshot } from '../generated';
import { PROTOCOL } from '../generated/constants';
import type { Batch } from './mirror';
import { FIELD, FIELD_COUNT, type FieldName } from './rows';

export const UP = { state: 'up', since_ms: 0 } as const;
export const FLOWING = { state: 'flowing', since_ms: 0 } as const;

export function snapshotOf(hosts: [number, Info][], rows: Row[]): Snapshot {
  return {
    protocol: PROTOCOL,
    session: 's',
    number: 0,
    server_version: '1.0.0',
    push_interval_ms: 80,
    add_host_command: 'add',
    server_time_ms: 10_000,
    link: UP,
    history: { state: 'on' },
    pipeline: FLOWING,
    checks: { revision: 0, up: 0, down: 0, unknown: 0 },
    hosts,
    rows,
  };
}

export function changesOf(more: Partial<Changes>): Changes {
  return { number: 1, server_time_ms: 11_000, ...more };
}

export type FieldValues = Partial<Record<FieldName, number>>;

/** Builds a host's row. The level defaults to LOW, and all other fields to missing. */
export function fieldsOf(fields: FieldValues): Float64Array {
  const block = new Float64Array(FIELD_COUNT).fill(NaN);
  block[FIELD.level] = 0;
  for (const name of Object.keys(FIELD) as FieldName[]) {
    block[FIELD[name]] = fields[name] ?? block[FIELD[name]] ?? NaN;
  }
  return block;
}

export interface SampleHost extends FieldValues {
  readonly host: string;
  readonly info?: Partial<Info>;
}

export function batchOf(hosts: Record<number, SampleHost>, more: Partial<Batch> = {}): Batch {
  const entries = Object.entries(hosts).map(([index, host]) => ({ index: Number(index), host }));
  const fields = new Float64Array(entries.length * FIELD_COUNT);
  entries.forEach(({ host }, i) => {
    fields.set(fieldsOf(host), i * FIELD_COUNT);
  });
  return {
    clockOffsetMs: 0,
    newestServerMs: 10_000,
    generation: 1,
    complete: true,
    arrived: entries.length,
    gone: new Uint32Array(0),
    hosts: entries.map(({ index, host }) => [index, { host: host.host, ...host.info }]),
    indices: Uint32Array.from(entries, ({ index }) => index),
    fields,
    points: new Float64Array(0),
    details: [],
    ...more,
  };
}

/** Builds a store in which each host's index is its position among the arguments. */
export function storeOf(...hosts: SampleHost[]): HostStore {
  const store = new HostStore();
  hosts.forEach(({ host, info, ...fields }, index) => {
    store.setInfo(index, { host, ...info });
    store.setFields(index, fieldsOf(fields), 0);
  });
  return store;
}
