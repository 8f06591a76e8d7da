import { describe, expect, it } from 'vitest';
import { HostStore } from '../fleet/store';
import * as format from '../format';
import type { Row } from '../generated';
import { ROW_FIELDS } from '../generated/constants';
import { DIVISOR, FIGURE, FIGURES, FIGURES_SENT, readPoints, readRow } from './rows';

/** The page's names of figures, where the server has others. */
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

it('figures are in the order in which the server sends them', () => {
  const names = Object.keys(FIGURE);
  expect(names.slice(0, FIGURES_SENT)).toEqual(ROW_FIELDS.map((field) => NAMES[field] ?? field));
  expect(Object.values(FIGURE)).toEqual(names.map((_, place) => place));
  expect([names.length, DIVISOR.length]).toEqual([FIGURES, FIGURES_SENT]);
});

const bit = (figure: number) => 1 << figure;

function host(): Float64Array {
  return new Float64Array(FIGURES).fill(NaN);
}

describe('a row', () => {
  it('holds every figure in its own unit, lowest bit first', () => {
    const figures = host();
    const values = [1_000, 400, 2, 375, 401, 0, 800, 125, 1_250, 482, 54, 1, 0, 0, 2];
    readRow([0, 2 ** 15 - 1, ...values], figures, 0, 5_000);
    expect(Array.from(figures.subarray(0, 15))).toEqual([
      1_000, 4_600, 2, 37.5, 40.1, 0, 80, 1.25, 1_250, 482, 54, 1, 0, 0, 2,
    ]);
  });

  it('without any change is one interval later, and received now', () => {
    const figures = host();
    readRow([0, bit(FIGURE.timestampMs), 1_000], figures, 0, 1_003);
    readRow([0, 0], figures, 0, 2_003);
    expect(figures[FIGURE.timestampMs]).toBe(2_000);
    expect(figures[FIGURE.receivedMs]).toBe(2_003);
    figures[FIGURE.promisedIntervalMs] = 250;
    readRow([0, 0], figures, 0, 2_300);
    expect(figures[FIGURE.timestampMs]).toBe(2_250);
  });

  it('counts time from the row before, backwards too', () => {
    const figures = host();
    for (const step of [10_000, 2_000, -500]) {
      readRow([0, bit(FIGURE.timestampMs), step], figures, 0, 0);
    }
    expect(figures[FIGURE.timestampMs]).toBe(11_500);
    expect(figures[FIGURE.seenIntervalMs]).toBe(2_000);
  });

  it('may hold figures that only a newer server knows', () => {
    const figures = host();
    const mask = bit(FIGURE.cpu) + 2 ** 30 + 2 ** 40;
    readRow([0, mask, 125, 'anything', { at: 'all' }] as unknown as Row, figures, 0, 0);
    expect(figures[FIGURE.cpu]).toBe(12.5);
    expect(figures[FIGURE.memory]).toBeNaN();
  });

  it('gives a small value its three digits, until the server withdraws them', () => {
    const [figures, store] = [host(), new HostStore()];
    store.setInfo(0, { host: 'web-1' });
    const shownAfter = (row: Row) => {
      readRow(row, figures, 0, 0);
      store.setFigures(0, figures, 0);
      return format.percentage(store.columns.cpu[0] ?? NaN);
    };
    expect(shownAfter([0, bit(FIGURE.cpu) + bit(FIGURE.fineCpu), 0, 40_000])).toBe('0.04%');
    expect(shownAfter([0, bit(FIGURE.fineCpu), 12_300])).toBe('0.0123%');
    expect(shownAfter([0, 0])).toBe('0.0123%');
    expect(shownAfter([0, bit(FIGURE.fineCpu), null])).toBe('0.0%');
  });

  it('removes a figure with null', () => {
    const figures = host();
    figures[FIGURE.swap] = 3;
    readRow([0, bit(FIGURE.swap), null], figures, 0, 0);
    expect(figures[FIGURE.swap]).toBeNaN();
  });
});

it('points are read as steps in time', () => {
  expect(readPoints([1_000, 10, 1_000, 20, 500, 30])).toEqual([1_000, 1, 2_000, 2, 2_500, 3]);
});
