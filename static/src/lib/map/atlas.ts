/**
 * Draws the atlas: a sprite sheet for the host map, on which each host is a square cell. A "look"
 * is one possible appearance of a cell, encoded as a number (see `look.ts`). With every look in the
 * atlas, drawing a cell only copies a rectangle.
 *
 * The map can be read without colours. The more urgent a host's status, the more of its cell is
 * filled: an OK cell has a margin, a warning lacks a corner, and a critical cell is full. Large
 * cells also show an icon. An offline host always has a cross, and an unknown or paused host is
 * only an outline.
 */

import { STATUS_TONES, type Status } from '../fleet/status';
import { decode, LOOKS } from './look';
import type { MapPalette } from './palette';
import { drawShape, drawStripes } from './shapes';

/** The opacity of a cell for each status, in four steps from low to high CPU usage. */
export const OPACITY: Readonly<Partial<Record<Status, readonly number[]>>> = {
  ok: [0.46, 0.62, 0.8, 1],
  warning: [0.62, 0.74, 0.86, 1],
  critical: [0.86, 0.92, 0.96, 1],
};

/** Cells of at least this width, in CSS pixels, show the icon ("shape") of their status. */
const MIN_SHAPE_CELL_PX = 13;

export interface CellSize {
  /** The distance between two cells in device pixels, including the gap. */
  readonly pitch: number;
  readonly gap: number;
  /** Device pixels of one rem. */
  readonly rem: number;
}

/** An image of all looks side by side, each `pitch` wide and high. */
export function drawAtlas(size: CellSize, palette: MapPalette): HTMLCanvasElement {
  const image = document.createElement('canvas');
  image.width = LOOKS * size.pitch;
  image.height = size.pitch;
  const context = image.getContext('2d', { alpha: false });
  if (context === null) return image;
  context.fillStyle = palette.ground;
  context.fillRect(0, 0, image.width, image.height);
  for (let look = 0; look < LOOKS; look += 1) {
    drawCell(context, look * size.pitch, 0, look, size, palette);
  }
  return image;
}

/** Draws one look, for the atlas and the legend. */
export function drawCell(
  context: CanvasRenderingContext2D,
  x: number,
  y: number,
  look: number,
  size: CellSize,
  palette: MapPalette,
): void {
  drawHost(context, x, y, look, size, palette);
  const { hasAlerts, isSilenced } = decode(look);
  if (hasAlerts) drawAlertMark(context, x, y, size.pitch - size.gap, palette);
  if (isSilenced) drawSilenceMark(context, x, y, size.pitch - size.gap, palette);
}

function drawHost(
  context: CanvasRenderingContext2D,
  x: number,
  y: number,
  look: number,
  { pitch, gap, rem }: CellSize,
  palette: MapPalette,
): void {
  const { status, step, isLate } = decode(look);
  const side = pitch - gap;
  const fitsShape = side >= (MIN_SHAPE_CELL_PX * rem) / 16;
  const shape = Math.round(side * 0.5);
  const shapeAt = Math.round((side - shape) / 2);

  if (STATUS_TONES[status] === 'unknown') {
    const line = Math.max(1, Math.round(side * 0.09));
    const inset = Math.max(1, Math.round(side * 0.08));
    context.strokeStyle = palette.inkSoft;
    context.lineWidth = line;
    const [at, length] = [inset + line / 2, side - 2 * inset - line];
    context.strokeRect(x + at, y + at, length, length);
    if (isLate) drawStripes(context, x + at, y + at, length, length, side * 0.1, palette.inkSoft);
    else if (fitsShape)
      drawShape(context, STATUS_TONES[status], x + shapeAt, y + shapeAt, shape, palette.inkSoft);
    return;
  }

  const inset = status === 'ok' ? Math.max(1, Math.round(side * 0.1)) : 0;
  context.globalAlpha = palette.isStrong ? 1 : (OPACITY[status]?.[step] ?? 1);
  context.fillStyle = palette.fills[status];
  context.fillRect(x + inset, y + inset, side - 2 * inset, side - 2 * inset);
  context.globalAlpha = 1;
  if (isLate) {
    if (fitsShape) drawStripes(context, x, y, side, side, side * 0.13, palette.ground);
    else drawLines(context, x, y, side, palette.ground);
    if (fitsShape) {
      // Give the shape a solid background, or the stripes would cut through it.
      const margin = Math.round(side * 0.08);
      const box = shape + 2 * margin;
      context.fillRect(x + shapeAt - margin, y + shapeAt - margin, box, box);
    }
  }
  if (status === 'offline' || (fitsShape && status !== 'ok')) {
    const mark = status === 'warning' ? palette.mediumMark : palette.mark;
    const icon = status === 'critical' ? 'triangle' : STATUS_TONES[status];
    drawShape(context, icon, x + shapeAt, y + shapeAt, shape, mark);
  } else if (status === 'warning') {
    cutCorner(context, x, y, side, palette.ground);
  }
}

/** Horizontal stripes, for cells so small that diagonal ones would blur. */
function drawLines(
  context: CanvasRenderingContext2D,
  x: number,
  y: number,
  side: number,
  colour: string,
): void {
  const line = Math.max(1, Math.round(side / 8));
  context.fillStyle = colour;
  for (let row = 2 * line; row < side - line; row += 2 * line) {
    context.fillRect(x, y + row, side, line);
  }
}

/** Marks a host with alerts by a square in the lower right corner. */
export function drawAlertMark(
  context: CanvasRenderingContext2D,
  x: number,
  y: number,
  side: number,
  palette: MapPalette,
): void {
  const mark = Math.max(2, Math.round(side * 0.3));
  const edge = Math.max(1, Math.round(side * 0.08));
  context.fillStyle = palette.ground;
  context.fillRect(x + side - mark - edge, y + side - mark - edge, mark + edge, mark + edge);
  context.fillStyle = palette.ink;
  context.fillRect(x + side - mark, y + side - mark, mark, mark);
}

/**
 * Marks a silenced host by a bar at the upper left. This mark is not in the atlas, but is drawn
 * over the copied cell. Otherwise the atlas would need every look twice, with and without it.
 */
export function drawSilenceMark(
  context: CanvasRenderingContext2D,
  x: number,
  y: number,
  side: number,
  palette: MapPalette,
): void {
  const [width, height] = [Math.round(side * 0.5), Math.max(1, Math.round(side * 0.14))];
  const edge = Math.max(1, Math.round(side * 0.08));
  context.fillStyle = palette.ground;
  context.fillRect(x, y, width + edge, height + edge);
  context.fillStyle = palette.ink;
  context.fillRect(x, y, width, height);
}

function cutCorner(
  context: CanvasRenderingContext2D,
  x: number,
  y: number,
  side: number,
  colour: string,
): void {
  const leg = Math.round(side * 0.45);
  context.beginPath();
  context.moveTo(x + side - leg, y);
  context.lineTo(x + side, y);
  context.lineTo(x + side, y + leg);
  context.closePath();
  context.fillStyle = colour;
  context.fill();
}
