/**
 * Keeps the map's canvas up to date. It remembers how each cell was drawn, and redraws only the
 * cells that changed, for a few milliseconds per frame.
 */

import type { Status } from '../fleet/status';
import { inFrame, notInFrame } from '../frames';
import { drawAtlas, drawSilenceMark } from './atlas';
import type { MapLayout } from './layout';
import { lookOf, LOOKS, RESOURCES, tileKey } from './look';
import type { MapPalette } from './palette';
import { drawName, drawTile, type Tile } from './tile';

/** Where to draw which hosts, and in which colours. */
export interface Scene {
  readonly layout: MapLayout;
  /** The index of the host at each position on the map. */
  readonly order: Uint32Array;
  readonly palette: MapPalette;
  /** Device pixels of one rem. */
  readonly rem: number;
}

/** Reads the state of hosts. It is called for every cell on every repaint, so it must be fast. */
export interface CellSource {
  status(index: number): Status;
  /** The CPU usage in percent; `NaN` if it is missing. */
  cpu(index: number): number;
  isLate(index: number): boolean;
  hasAlerts(index: number): boolean;
  isSilenced(index: number): boolean;
  /** Only called for tiles, of which there are few. */
  tile(index: number): Tile;
}

/** Time to draw in one frame; the rest waits for the next. */
const BUDGET_MS = 10;

/** Cells drawn before the time is checked. */
const CELLS_PER_CHECK = 256;

const NOT_DRAWN = -1;

export class Painter {
  readonly #canvas: HTMLCanvasElement;
  readonly #context: CanvasRenderingContext2D | null;
  readonly #source: CellSource;
  #scene: Scene | undefined;
  #atlas: HTMLCanvasElement | undefined;
  /** The look of each cell as it was drawn, by position. */
  #drawn = new Float64Array(0);
  /** Where the current pass over the cells continues in the next frame. */
  #cursor = { block: 0, within: 0 };
  /** Whether something changed since the current pass began. */
  #isBehind = false;

  constructor(canvas: HTMLCanvasElement, source: CellSource) {
    this.#canvas = canvas;
    // Copying is cheaper on an opaque canvas.
    this.#context = canvas.getContext('2d', { alpha: false });
    this.#source = source;
  }

  /** Shows a new scene, and clears only what can no longer be reused. */
  show(scene: Scene): void {
    const before = this.#scene;
    this.#scene = scene;
    const { layout, order, palette } = scene;
    const isTiles = layout.shape !== 'cells';
    if (
      before?.palette !== palette ||
      before.rem !== scene.rem ||
      before.layout.shape !== layout.shape ||
      before.layout.pitchX !== layout.pitchX ||
      before.layout.gap !== layout.gap
    ) {
      const { pitchX: pitch, gap } = layout;
      this.#atlas = isTiles ? undefined : drawAtlas({ pitch, gap, rem: scene.rem }, palette);
    }
    if (before === undefined || !isDrawnAlike(before, scene)) this.#clear(scene);
    // The positions may now have other hosts. A plain cell is redrawn only if its look differs, but
    // a tile also shows the host's name, so redraw all tiles.
    else if (isTiles) this.#drawn.fill(NOT_DRAWN);
    if (this.#drawn.length !== order.length) {
      this.#drawn = new Float64Array(order.length).fill(NOT_DRAWN);
    }
    this.refresh();
  }

  /** Draws the cells that changed, in the next frames. */
  refresh(): void {
    this.#isBehind = true;
    inFrame(this.#paint);
  }

  /** Draws everything now, because printing does not wait for frames. */
  finish(): void {
    this.#cursor = { block: 0, within: 0 };
    this.#draw(Infinity);
  }

  stop(): void {
    notInFrame(this.#paint);
  }

  #clear({ layout, order, palette }: Scene): void {
    // Setting a size allocates new memory, even if it is the same.
    if (this.#canvas.width !== layout.width) this.#canvas.width = layout.width;
    if (this.#canvas.height !== layout.height) this.#canvas.height = layout.height;
    this.#drawn = new Float64Array(order.length).fill(NOT_DRAWN);
    this.#cursor = { block: 0, within: 0 };
    if (this.#context === null) return;
    this.#context.fillStyle = palette.ground;
    this.#context.fillRect(0, 0, layout.width, layout.height);
  }

  readonly #paint = (): void => {
    this.#draw(performance.now() + BUDGET_MS);
  };

  #draw(endMs: number): void {
    if (this.#scene === undefined || this.#context === null) return;
    if (this.#cursor.block === 0 && this.#cursor.within === 0) this.#isBehind = false;
    const { blocks } = this.#scene.layout;
    let untilCheck = CELLS_PER_CHECK;
    while (this.#cursor.block < blocks.length) {
      const block = blocks[this.#cursor.block];
      while (block !== undefined && this.#cursor.within < block.count) {
        const { within } = this.#cursor;
        this.#cursor.within += 1;
        if (!this.#drawIfChanged(this.#scene, this.#context, block, within)) continue;
        untilCheck -= 1;
        if (untilCheck > 0) continue;
        untilCheck = CELLS_PER_CHECK;
        if (performance.now() < endMs) continue;
        inFrame(this.#paint);
        return;
      }
      this.#cursor = { block: this.#cursor.block + 1, within: 0 };
    }
    this.#cursor = { block: 0, within: 0 };
    if (this.#isBehind) inFrame(this.#paint);
  }

  #drawIfChanged(
    { layout, order, palette, rem }: Scene,
    context: CanvasRenderingContext2D,
    block: MapLayout['blocks'][number],
    within: number,
  ): boolean {
    const position = block.first + within;
    const index = order[position] ?? 0;
    const cpu = this.#source.cpu(index);
    const source = this.#source;
    const hasAlerts = source.hasAlerts(index);
    const isSilenced = source.isSilenced(index);
    const look = lookOf(source.status(index), cpu, source.isLate(index), hasAlerts, isSilenced);
    const tile = layout.shape === 'cells' ? undefined : source.tile(index);
    const key = tile ? tileKey(look, tile.percentage, RESOURCES.indexOf(tile.resource)) : look;
    if (this.#drawn[position] === key) return false;
    this.#drawn[position] = key;
    const { pitchX, pitchY, gap } = layout;
    const x = block.x + (within % block.columns) * pitchX;
    const y = block.y + Math.floor(within / block.columns) * pitchY;
    if (this.#atlas !== undefined) {
      // The atlas is a sprite sheet of all looks without the silence mark, which is drawn on top.
      const left = (look % LOOKS) * pitchX;
      context.drawImage(this.#atlas, left, 0, pitchX, pitchY, x, y, pitchX, pitchY);
      if (isSilenced) drawSilenceMark(context, x, y, pitchX - gap, palette);
      return true;
    }
    const rectangle = { x, y, width: pitchX - gap, height: pitchY - gap };
    const draw = layout.shape === 'tiles' ? drawTile : drawName;
    if (tile) draw(context, tile, rectangle, rem * layout.zoom, palette);
    return true;
  }
}

/** Whether two scenes have the same cell positions, sizes and colours. */
function isDrawnAlike(a: Scene, b: Scene): boolean {
  return (
    a.palette === b.palette &&
    a.rem === b.rem &&
    a.layout.shape === b.layout.shape &&
    a.layout.width === b.layout.width &&
    a.layout.height === b.layout.height &&
    a.layout.pitchX === b.layout.pitchX &&
    a.layout.pitchY === b.layout.pitchY &&
    a.layout.gap === b.layout.gap &&
    a.layout.blocks.length === b.layout.blocks.length &&
    a.layout.blocks.every((block, i) => {
      const other = b.layout.blocks[i];
      return (
        other?.first === block.first &&
        other.count === block.count &&
        other.columns === block.columns &&
        other.x === block.x &&
        other.y === block.y
      );
    })
  );
}
