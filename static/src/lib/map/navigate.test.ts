import { describe, expect, it } from 'vitest';
import { layOut, originOf, type MapLayout } from './layout';
import { step } from './navigate';

/** Two bands of two groups each. Every group has 10 columns and a short last row. */
const LAYOUT: MapLayout = {
  shape: 'cells',
  zoom: 1,
  pitchX: 10,
  pitchY: 10,
  gap: 1,
  lanes: 2,
  width: 220,
  height: 120,
  blocks: [
    { first: 0, count: 25, columns: 10, rows: 3, x: 0, top: 0, y: 20, width: 100 },
    { first: 25, count: 12, columns: 10, rows: 2, x: 120, top: 0, y: 20, width: 100 },
    { first: 37, count: 11, columns: 10, rows: 2, x: 0, top: 60, y: 80, width: 100 },
    { first: 48, count: 3, columns: 10, rows: 1, x: 120, top: 60, y: 80, width: 100 },
  ],
};

describe('step', () => {
  it.each([
    ['ArrowRight', 3, 4],
    ['ArrowRight', 24, 25],
    ['ArrowRight', 50, 50],
    ['ArrowLeft', 25, 24],
    ['ArrowLeft', 0, 0],
    ['ArrowDown', 3, 13],
    ['ArrowUp', 13, 3],
    // Down from a cell above the empty part of a short row.
    ['ArrowDown', 18, 24],
    ['ArrowDown', 24, 41],
    ['ArrowDown', 25, 35],
    ['ArrowDown', 35, 48],
    ['ArrowDown', 36, 49],
    ['ArrowDown', 45, 47],
    ['ArrowDown', 47, 47],
    ['ArrowUp', 3, 3],
    ['ArrowUp', 39, 22],
    ['ArrowUp', 45, 24],
    ['ArrowUp', 48, 35],
    ['ArrowUp', 50, 36],
    ['Home', 30, 0],
    ['End', 30, 50],
    ['PageDown', 3, 25],
    ['PageDown', 50, 50],
    ['PageUp', 30, 25],
    ['PageUp', 25, 0],
    ['PageUp', 0, 0],
  ])('%s leads from %i to %i', (key, from, to) => {
    expect(step(LAYOUT, from, key)).toBe(to);
  });

  it('ignores other keys', () => {
    for (const key of ['Enter', 'a', 'Tab', 'Escape']) {
      expect(step(LAYOUT, 3, key)).toBeUndefined();
    }
  });

  it('never moves against the key, nor out of the map', () => {
    const space = { width: 900, height: 500, rem: 16, isCoarse: false };
    const wish = { sizes: [400, 90, 60, 5], hasHeadings: true, sideBySide: true, nameWidth: 4 };
    const layout = layOut(wish, space);
    const hosts = 555;
    for (let position = 0; position < hosts; position += 1) {
      const down = step(layout, position, 'ArrowDown') ?? -1;
      expect(down).toBeGreaterThanOrEqual(0);
      expect(down).toBeLessThan(hosts);
      expect(originOf(layout, down).y).toBeGreaterThanOrEqual(originOf(layout, position).y);
      const up = step(layout, position, 'ArrowUp') ?? -1;
      expect(originOf(layout, up).y).toBeLessThanOrEqual(originOf(layout, position).y);
    }
  });
});
