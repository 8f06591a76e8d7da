/** Draws a cell of a small fleet, which is large enough for text. */

import * as format from '../format';
import type { Grade } from '../levels';
import { FRESHNESS_WORDS, LEVEL_WORDS } from '../words/common';
import { COLUMN_WORDS } from '../words/table';
import type { Resource } from './leading';
import type { MapPalette } from './palette';
import { drawShape, drawStripes } from './shapes';

export interface Tile {
  readonly name: string;
  readonly grade: Grade;
  /** The resource that gives the host its level. */
  readonly resource: Resource;
  /** Its usage; `NaN` without a figure. */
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

/** Measures in rem. */
const PADDING = 0.65;
const NAME_SIZE = 0.875;
const WORD_SIZE = 0.78;
const RADIUS = 0.4;
const BELL_SIZE = 0.85;

/** A bell that is crossed out, in a square of 12. */
const BELL = 'M2 9h8L9 7V5a3 3 0 0 0-6 0v2zM5 11h2M1 1l10 10';

export function drawTile(
  context: CanvasRenderingContext2D,
  tile: Tile,
  { x, y, width, height }: Rectangle,
  rem: number,
  palette: MapPalette,
): void {
  const { grade, isLate } = tile;
  const isOld = isLate || grade === 'SILENT';
  const isUnknown = grade === 'UNKNOWN';
  const isFilled = grade === 'HIGH' || grade === 'SILENT';
  const line = Math.max(1, Math.round(rem / 16));
  const ink = isFilled ? palette.mark : palette.ink;
  const word = isFilled ? palette.mark : palette.words[grade];

  context.fillStyle = palette.ground;
  context.fillRect(x, y, width, height);
  context.beginPath();
  context.roundRect(x + line / 2, y + line / 2, width - line, height - line, RADIUS * rem);
  context.fillStyle = isUnknown
    ? palette.ground
    : isFilled
      ? palette.high
      : grade === 'MEDIUM'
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
    : grade === 'LOW'
      ? palette.line
      : palette.levels[grade];
  context.lineWidth = line;
  context.setLineDash(isLate || isUnknown ? [rem / 4, rem / 5] : []);
  context.stroke();
  context.setLineDash([]);

  const left = Math.round(x + PADDING * rem);
  const right = Math.round(x + width - PADDING * rem);
  let nameRight = right;
  context.textBaseline = 'alphabetic';
  context.textAlign = 'left';
  context.fillStyle = ink;
  context.font = `600 ${NAME_SIZE * rem}px ${palette.fontFamily}`;
  if (tile.alertSign !== '') {
    context.textAlign = 'right';
    context.font = `700 ${WORD_SIZE * rem}px ${palette.fontFamily}`;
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

  const wordLine = Math.round(y + 2.3 * rem);
  const shape = Math.round(0.62 * rem);
  drawShape(context, grade, left, wordLine - shape, shape, word);
  context.font = `550 ${WORD_SIZE * rem}px ${palette.fontFamily}`;
  context.fillStyle = word;
  const wordLeft = left + shape + Math.round(0.35 * rem);
  // In a narrow tile, shape and colour alone show the level.
  if (context.measureText(`${LEVEL_WORDS[grade]} ${figure(tile)}`).width <= right - wordLeft) {
    context.fillText(LEVEL_WORDS[grade], wordLeft, wordLine);
  }
  context.textAlign = 'right';
  context.fillStyle = ink;
  context.fillText(figure(tile), right, wordLine, right - wordLeft);
  context.textAlign = 'left';

  if (isOld || Number.isNaN(tile.percentage)) return;
  const [bar, barTop] = [Math.max(2, Math.round(0.2 * rem)), Math.round(y + height - 0.5 * rem)];
  context.fillStyle = isFilled ? palette.mark : palette.track;
  context.globalAlpha = isFilled ? 0.3 : 1;
  context.fillRect(left, barTop, right - left, bar);
  context.globalAlpha = 1;
  context.fillStyle = isFilled ? palette.mark : palette.levels[grade];
  context.fillRect(left, barTop, Math.round(((right - left) * tile.percentage) / 100), bar);
}

function figure(tile: Tile): string {
  if (tile.grade === 'SILENT') return '';
  if (tile.isLate) return FRESHNESS_WORDS.late;
  const name = COLUMN_WORDS[tile.resource];
  if (Number.isNaN(tile.percentage))
    return tile.grade === 'LOW' || tile.grade === 'UNKNOWN' ? '' : name;
  return `${name} ${format.wholePercentage(tile.percentage)}`;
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
