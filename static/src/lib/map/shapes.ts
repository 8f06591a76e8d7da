/** Draws the shapes of statuses, and the stripes of late hosts, on the map's canvas. */

import { SHAPES } from '../../ui/tone';

/** In a cell without text, a triangle tells a critical host from an offline one. */
const PATHS = { ...SHAPES, triangle: 'M6 1 11.5 10.7H.5z' };

const paths: Partial<Record<keyof typeof PATHS, Path2D>> = {};

/** Draws a shape into a square. */
export function drawShape(
  context: CanvasRenderingContext2D,
  shape: keyof typeof PATHS,
  x: number,
  y: number,
  size: number,
  colour: string,
): void {
  context.save();
  context.transform(size / 12, 0, 0, size / 12, x, y);
  context.fillStyle = colour;
  context.fill((paths[shape] ??= new Path2D(PATHS[shape])));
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
