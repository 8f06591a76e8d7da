import { describe, expect, it } from 'vitest';
import { HostStore } from '../fleet/store';
import type { Row } from '../generated';
import { ROW_FIELDS } from '../generated/constants';
import { DIVISOR, FIELD, FIELD_COUNT, readPoints, readRow, SENT_FIELD_COUNT } from './rows';

/** Maps the server's field names to the dashboard's, where they differ. */
const NAMES: Readonly<Record<string, string>> = {
  timestamp: 'timestampMs',
  received: 'receivedMs',
  received_bytes_per_second: 'receivedBps',
  transmitted_bytes_per_second: 'transmittedBps',
  cpu_level: 'cpuLevel',
  memory_level: 'memoryLevel',
  swap_level: 'swapLevel',
  disk_level: 'diskLevel',
  fine_cpu: 'fineCpu',
  fine_memory: 'fineMemory',
  fine_swap: 'fineSwap',
  fine_disk: 'fineDisk',
  fine_load: 'fineLoad',
  fine_received: 'fineReceived',
  fine_transmitted: 'fineTransmitted',
  fine_temperature: 'fineTemperature',
};

it('fields are in the order in which the server sends them', () => {
  const names = Object.keys(FIELD);
  expect(names.slice(0, SENT_FIELD_COUNT)).toEqual(
    ROW_FIELDS.map((field) => NAMES[field] ?? field),
  );
  expect(Object.values(FIELD)).toEqual(names.map((_, position) => position));
  expect([names.length, DIVISOR.length]).toEqual([FIELD_COUNT, SENT_FIELD_COUNT]);
});

const bit = (field: number) => 1 << field;

function host(): Float64Array {
  return new Float64Array(FIELD_COUNT).fill(NaN);
}

describe('a row', () => {
  it('holds every field in its own unit, lowest bit first', () => {
    const fields = host();
    const values = [1_000, 400, 2, 375, 401, 0, 800, 125, 1_250, 482, 54, 1, 0, 0, 2];
    readRow([0, 2 ** 15 - 1, ...values], fields, 0, 5_000);
    expect(Array.from(fields.subarray(0, 15))).toEqual([
      1_000, 4_600, 2, 37.5, 40.1, 0, 80, 1.25, 1_250, 482, 54, 1, 0, 0, 2,
    ]);
  });

  it('without any change is one interval later, and received now', () => {
    const fields = host();
    readRow([0, bit(FIELD.timestampMs), 1_000], fields, 0, 1_003);
    readRow([0, 0], fields, 0, 2_003);
    expect(fields[FIELD.timestampMs]).toBe(2_000);
    expect(fields[FIELD.receivedMs]).toBe(2_003);
    fields[FIELD.promisedIntervalMs] = 250;
    readRow([0, 0], fields, 0, 2_300);
    expect(fields[FIELD.timestampMs]).toBe(2_250);
  });

  it('counts time from the row before, backwards too', () => {
    const fields = host();
    for (const step of [10_000, 2_000, -500]) {
      readRow([0, bit(FIELD.timestampMs), step], fields, 0, 0);
    }
    expect(fields[FIELD.timestampMs]).toBe(11_500);
    expect(fields[FIELD.seenIntervalMs]).toBe(2_000);
  });

  it('may hold fields that only a newer server knows', () => {
    const fields = host();
    const mask = bit(FIELD.cpu) + 2 ** 30 + 2 ** 40;
    readRow([0, mask, 125, 'anything', { at: 'all' }] as unknown as Row, fields, 0, 0);
    expect(fields[FIELD.cpu]).toBe(12.5);
    expect(fields[FIELD.memory]).toBeNaN();
  });

  it('gives a small value its three digits, until the server withdraws them', () => {
    const [fields, store] = [host(), new HostStore()];
    store.setInfo(0, { host: 'web-1' });
    const cpuAfter = (row: Row) => {
      readRow(row, fields, 0, 0);
      store.setFields(0, fields, 0);
      return Number(store.columns.cpu[0]?.toPrecision(3));
    };
    expect(cpuAfter([0, bit(FIELD.cpu) + bit(FIELD.fineCpu), 0, 40_000])).toBe(0.04);
    expect(cpuAfter([0, bit(FIELD.fineCpu), 12_300])).toBe(0.0123);
    expect(cpuAfter([0, 0])).toBe(0.0123);
    expect(cpuAfter([0, bit(FIELD.fineCpu), null])).toBe(0);
  });

  it('removes a field with null', () => {
    const fields = host();
    fields[FIELD.swap] = 3;
    readRow([0, bit(FIELD.swap), null], fields, 0, 0);
    expect(fields[FIELD.swap]).toBeNaN();
  });
});

it('points are read as steps in time', () => {
  expect(readPoints([1_000, 10, 1_000, 20, 500, 30])).toEqual([1_000, 1, 2_000, 2, 2_500, 3]);
});
