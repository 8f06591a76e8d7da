/** Draws tiles: the map's cells when they are large enough to show a host's name. */

import { nameParts } from '../fleet/names';
import { STATUS_TONES, type Status } from '../fleet/status';
import type { Store } from '../fleet/store';
import * as format from '../format';
import { LATE } from '../messages/map';
import { COLUMN_NAMES } from '../messages/table';
import { textWidth } from '../text-size.svelte';
import { drawAlertMark, drawSilenceMark } from './atlas';
import { NAME_SIZE, TILE_HEIGHT } from './layout';
import type { Resource } from './look';
import type { MapPalette } from './palette';
import { drawShape, drawStripes } from './shapes';

export interface Tile {
  readonly name: string;
  readonly status: Status;
  readonly label: string;
  /** The resource that gives the host its level of usage. */
  readonly resource: Resource;
  /** The usage of that resource; `NaN` if it is missing. */
  readonly percentage: number;
  readonly isLate: boolean;
  /** Marks active alerts; empty without any. */
  readonly alertSign: string;
  readonly isSilenced: boolean;
}

interface Rectangle {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

/** These lengths are in rem. */
const PADDING = 0.65;
const LABEL_SIZE = 0.78;
const RADIUS = 0.4;
const BELL_SIZE = 0.85;

/** The maximum width of a name, in multiples of the font size. Longer names are shortened. */
const MAX_WIDTH = 11;

/** With more hosts than this, names are not measured, because no screen could show them all. */
const MAX_NAMED = 4_000;

/**
 * Tiles are made wide enough to show this fraction of the names in full, so that one very long name
 * does not force the map to drop all names.
 */
const WHOLE_SHARE = 0.95;

/** The SVG path of a crossed-out bell, in a 12 by 12 square. */
const BELL = 'M2 9h8L9 7V5a3 3 0 0 0-6 0v2zM5 11h2M1 1l10 10';

/** Draws a tile's background and border, and returns the colours for its text. */
function drawFrame(
  context: CanvasRenderingContext2D,
  tile: Tile,
  { x, y, width, height }: Rectangle,
  rem: number,
  palette: MapPalette,
) {
  const { status, isLate } = tile;
  const isUnknown = STATUS_TONES[status] === 'unknown';
  const isFilled = status === 'critical' || status === 'offline';
  const line = Math.max(1, Math.round(rem / 16));
  const ink = isFilled ? palette.mark : palette.ink;
  const labelColour = isFilled ? palette.mark : palette.textColours[status];

  context.fillStyle = palette.ground;
  context.fillRect(x, y, width, height);
  context.beginPath();
  context.roundRect(x + line / 2, y + line / 2, width - line, height - line, RADIUS * rem);
  context.fillStyle = isUnknown
    ? palette.ground
    : isFilled
      ? palette.high
      : status === 'warning'
        ? palette.mediumSoft
        : palette.surface;
  context.fill();
  if (isLate) {
    context.globalAlpha = 0.28;
    drawStripes(
      context,
      x + line,
      y + line,
      width - 2 * line,
      height - 2 * line,
      rem / 4,
      palette.ground,
    );
    context.globalAlpha = 1;
    context.beginPath();
    context.roundRect(x + line / 2, y + line / 2, width - line, height - line, RADIUS * rem);
  }
  context.strokeStyle = isFilled
    ? palette.high
    : status === 'ok'
      ? palette.line
      : palette.fills[status];
  context.lineWidth = line;
  context.setLineDash(isLate || isUnknown ? [rem / 4, rem / 5] : []);
  context.stroke();
  context.setLineDash([]);

  return { isFilled, ink, labelColour };
}

export function drawTile(
  context: CanvasRenderingContext2D,
  tile: Tile,
  rectangle: Rectangle,
  rem: number,
  palette: MapPalette,
): void {
  const { isFilled, ink, labelColour } = drawFrame(context, tile, rectangle, rem, palette);
  const { status } = tile;
  const { x, width } = rectangle;
  const y = rectangle.y + (rectangle.height - TILE_HEIGHT * rem) / 2;
  const left = Math.round(x + PADDING * rem);
  const right = Math.round(x + width - PADDING * rem);
  let nameRight = right;
  context.textBaseline = 'alphabetic';
  context.textAlign = 'left';
  context.fillStyle = ink;
  context.font = `600 ${NAME_SIZE * rem}px ${palette.fontFamily}`;
  if (tile.alertSign !== '') {
    context.textAlign = 'right';
    context.font = `700 ${LABEL_SIZE * rem}px ${palette.fontFamily}`;
    const width = Math.ceil(context.measureText(tile.alertSign).width + 0.7 * rem);
    context.fillStyle = isFilled ? palette.mark : palette.ink;
    context.beginPath();
    context.roundRect(right - width, y + 0.3 * rem, width, 1.2 * rem, 0.6 * rem);
    context.fill();
    context.fillStyle = isFilled ? palette.high : palette.ground;
    context.fillText(tile.alertSign, right - 0.35 * rem, Math.round(y + 1.2 * rem));
    context.textAlign = 'left';
    context.fillStyle = ink;
    context.font = `600 ${NAME_SIZE * rem}px ${palette.fontFamily}`;
    nameRight -= width + 0.3 * rem;
  }
  if (tile.isSilenced) {
    const scale = (BELL_SIZE * rem) / 12;
    context.save();
    context.transform(scale, 0, 0, scale, nameRight - BELL_SIZE * rem, y + 0.48 * rem);
    context.strokeStyle = ink;
    context.lineWidth = 1.2;
    context.stroke(new Path2D(BELL));
    context.restore();
    nameRight -= (BELL_SIZE + 0.3) * rem;
  }
  context.fillText(shorten(context, tile.name, nameRight - left), left, Math.round(y + 1.25 * rem));

  const labelBaseline = Math.round(y + 2.3 * rem);
  const shape = Math.round(0.62 * rem);
  drawShape(context, STATUS_TONES[status], left, labelBaseline - shape, shape, labelColour);
  context.font = `550 ${LABEL_SIZE * rem}px ${palette.fontFamily}`;
  context.fillStyle = labelColour;
  const labelLeft = left + shape + Math.round(0.35 * rem);
  // In a narrow tile, shape and colour alone show the status.
  if (context.measureText(`${tile.label} ${usageText(tile)}`).width <= right - labelLeft) {
    context.fillText(tile.label, labelLeft, labelBaseline);
  }
  context.textAlign = 'right';
  context.fillStyle = ink;
  context.fillText(usageText(tile), right, labelBaseline, right - labelLeft);
  context.textAlign = 'left';

  drawBar(
    context,
    tile,
    { x: left, y: y + 2.6 * rem, width: right - left, height: 0.2 * rem },
    isFilled,
    palette,
  );
}

/**
 * Draws a small tile with only the shape of the status and the name. Alerts and silences are marked
 * as on a cell.
 */
export function drawName(
  context: CanvasRenderingContext2D,
  tile: Tile,
  rectangle: Rectangle,
  rem: number,
  palette: MapPalette,
): void {
  const { isFilled, ink, labelColour } = drawFrame(context, tile, rectangle, rem, palette);
  const { x, y, width, height } = rectangle;
  const [left, right] = [Math.round(x + 0.4 * rem), Math.round(x + width - 0.35 * rem)];
  const shape = Math.round(0.62 * rem);
  const middle = y + height / 2;
  drawShape(
    context,
    STATUS_TONES[tile.status],
    left,
    Math.round(middle - shape / 2),
    shape,
    labelColour,
  );
  const nameLeft = left + shape + Math.round(0.25 * rem);
  context.font = `600 ${NAME_SIZE * rem}px ${palette.fontFamily}`;
  context.textBaseline = 'alphabetic';
  context.fillStyle = ink;
  context.fillText(
    shorten(context, tile.name, right - nameLeft),
    nameLeft,
    Math.round(middle + 0.3 * rem),
  );
  if (height >= 2 * rem) {
    drawBar(
      context,
      tile,
      { x: left, y: y + height - 0.42 * rem, width: right - left, height: 0.15 * rem },
      isFilled,
      palette,
    );
  }
  const side = Math.round(1.4 * rem);
  if (tile.alertSign !== '')
    drawAlertMark(context, x + width - side, y + height - side, side, palette);
  if (tile.isSilenced) drawSilenceMark(context, x, y, side, palette);
}

/** Draws the usage bar, unless the usage is stale or missing. */
function drawBar(
  context: CanvasRenderingContext2D,
  { status, isLate, percentage }: Tile,
  { x, y, width, height }: Rectangle,
  isFilled: boolean,
  palette: MapPalette,
): void {
  if (isLate || status === 'offline' || Number.isNaN(percentage)) return;
  const [top, thickness] = [Math.round(y), Math.max(2, Math.round(height))];
  context.fillStyle = isFilled ? palette.mark : palette.track;
  context.globalAlpha = isFilled ? 0.3 : 1;
  context.fillRect(x, top, width, thickness);
  context.globalAlpha = 1;
  context.fillStyle = isFilled ? palette.mark : palette.fills.ok;
  context.fillRect(x, top, Math.round((width * percentage) / 100), thickness);
}

function usageText(tile: Tile): string {
  if (tile.status === 'offline') return '';
  if (tile.isLate) return tile.status === 'off' ? '' : LATE;
  if (Number.isNaN(tile.percentage)) return '';
  return `${COLUMN_NAMES[tile.resource]} ${format.wholePercentage(tile.percentage)}`;
}

/** As much of a name as fits, with an ellipsis. */
function shorten(context: CanvasRenderingContext2D, name: string, width: number): string {
  if (context.measureText(name).width <= width) return name;
  let [fits, tooLong] = [0, name.length];
  while (tooLong - fits > 1) {
    const middle = (fits + tooLong) >> 1;
    if (context.measureText(`${name.slice(0, middle)}…`).width <= width) fits = middle;
    else tooLong = middle;
  }
  return `${name.slice(0, fits)}…`;
}

export const tileName = (store: Store, index: number): string =>
  nameParts(store.info(index) ?? { host: '' })[0];

export function nameWidth(store: Store, order: Uint32Array): number {
  if (order.length > MAX_NAMED) return Infinity;
  const widths = Float32Array.from(order, (index) => textWidth(tileName(store, index), true));
  return Math.min(MAX_WIDTH, widths.sort()[Math.floor(order.length * WHOLE_SHARE)] ?? 0);
}
