/** Draws the shapes of levels, and the stripes of late hosts, on the map's canvas. */

import { SHAPES, type Tone } from '../../ui/tone';

const paths: Partial<Record<Tone, Path2D>> = {};

/** Draws the shape of a tone into a square. */
export function drawShape(
  context: CanvasRenderingContext2D,
  tone: Tone,
  x: number,
  y: number,
  size: number,
  colour: string,
): void {
  context.save();
  context.transform(size / 12, 0, 0, size / 12, x, y);
  context.fillStyle = colour;
  context.fill((paths[tone] ??= new Path2D(SHAPES[tone])));
  context.restore();
}

/** Draws diagonal stripes over a rectangle, to mark stale values. */
export function drawStripes(
  context: CanvasRenderingContext2D,
  x: number,
  y: number,
  width: number,
  height: number,
  stripe: number,
  colour: string,
): void {
  context.save();
  context.beginPath();
  context.rect(x, y, width, height);
  context.clip();
  context.beginPath();
  for (let offset = -height; offset < width; offset += stripe * 2.6) {
    context.moveTo(x + offset, y + height);
    context.lineTo(x + offset + height, y);
  }
  context.strokeStyle = colour;
  context.lineWidth = stripe;
  context.stroke();
  context.restore();
}
