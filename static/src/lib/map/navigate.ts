/**
 * Moves the selection between the map's cells by keyboard. Each group of hosts is a block of cells,
 * and a "band" is a row of blocks. The functions have no side effects.
 */

import { blockOf, type Block, type MapLayout } from './layout';

/** The position that `key` leads to from `position`; `undefined` for keys that the map ignores. */
export function step(layout: MapLayout, position: number, key: string): number | undefined {
  const last = layout.blocks.reduce((sum, { count }) => sum + count, 0) - 1;
  const block = blockOf(layout, position);
  if (block === undefined) return undefined;
  switch (key) {
    case 'ArrowLeft':
      return Math.max(0, position - 1);
    case 'ArrowRight':
      return Math.min(last, position + 1);
    case 'ArrowUp':
      return above(layout, block, position);
    case 'ArrowDown':
      return below(layout, block, position);
    case 'Home':
      return 0;
    case 'End':
      return last;
    case 'PageUp':
      return groupBefore(layout, block, position);
    case 'PageDown':
      return layout.blocks[layout.blocks.indexOf(block) + 1]?.first ?? last;
    default:
      return undefined;
  }
}

/** The start of this group, or of the one before when already there. */
function groupBefore(layout: MapLayout, block: Block, position: number): number {
  if (position > block.first) return block.first;
  return layout.blocks[layout.blocks.indexOf(block) - 1]?.first ?? 0;
}

function above(layout: MapLayout, block: Block, position: number): number {
  if (position - block.columns >= block.first) return position - block.columns;
  const next = nearest(
    layout.blocks.filter(({ top }) => top < block.top),
    centre(layout, block, position),
    (a, b) => b.top - a.top,
  );
  return next === undefined ? position : inColumn(layout, next, block, position, next.rows - 1);
}

function below(layout: MapLayout, block: Block, position: number): number {
  const end = block.first + block.count;
  if (position + block.columns < end) return position + block.columns;
  // The last row may be incomplete. If there is no cell directly below, go to that row's last cell.
  const rowOf = (at: number) => Math.floor((at - block.first) / block.columns);
  if (rowOf(position) < rowOf(end - 1)) return end - 1;
  const next = nearest(
    layout.blocks.filter(({ top }) => top > block.top),
    centre(layout, block, position),
    (a, b) => a.top - b.top,
  );
  return next === undefined ? position : inColumn(layout, next, block, position, 0);
}

function centre(layout: MapLayout, block: Block, position: number): number {
  return block.x + (((position - block.first) % block.columns) + 0.5) * layout.pitchX;
}

/** The block closest to `x` in the nearest band. */
function nearest(
  blocks: readonly Block[],
  x: number,
  byBand: (a: Block, b: Block) => number,
): Block | undefined {
  const aside = ({ x: left, width }: Block) => Math.max(0, left - x, x - left - width);
  return blocks.toSorted((a, b) => byBand(a, b) || aside(a) - aside(b))[0];
}

/** In a row of `next`, the cell closest to the column of `position`. */
function inColumn(
  layout: MapLayout,
  next: Block,
  block: Block,
  position: number,
  row: number,
): number {
  const x = centre(layout, block, position);
  const column = Math.floor((x - next.x) / layout.pitchX);
  const within = row * next.columns + Math.max(0, Math.min(next.columns - 1, column));
  return next.first + Math.min(next.count - 1, within);
}
