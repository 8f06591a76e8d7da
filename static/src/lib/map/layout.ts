/**
 * Calculates the position of each cell on the map. The functions have no side effects.
 *
 * All lengths are device pixels, so that every edge is crisp on any screen. A host can be drawn in
 * three shapes: a tile with its name and usage, its name alone, or a plain square. The map uses the
 * first of these that fits, as large as the space allows. The map is taller than the space only to
 * show names on a phone, or when even the smallest squares do not fit.
 *
 * Each group is a block of cells. The width is divided into columns called lanes, and a row of
 * blocks is called a band.
 */

export interface Space {
  readonly width: number;
  /** The height to fit into. The map is taller, and scrolls, only if it cannot fit. */
  readonly height: number;
  /** Device pixels of one rem: everything scales with the text. */
  readonly rem: number;
  /** Whether this is a touch screen, which needs larger cells. */
  readonly isCoarse: boolean;
}

export interface GroupSizes {
  /** Hosts in each group. */
  readonly sizes: readonly number[];
  readonly hasHeadings: boolean;
  /** Whether small groups may be side by side. */
  readonly sideBySide: boolean;
  /** The width of a long name, in multiples of the font size. */
  readonly nameWidth: number;
}

/** The cells of one group. */
export interface Block {
  /** The position of the block's first cell, counted over the whole map. */
  readonly first: number;
  readonly count: number;
  readonly columns: number;
  readonly rows: number;
  readonly x: number;
  /** The top of the heading, or of the cells when there are no headings. */
  readonly top: number;
  /** Top of the cells. */
  readonly y: number;
  /** The width available for the heading. */
  readonly width: number;
}

export interface MapLayout {
  readonly shape: 'tiles' | 'names' | 'cells';
  /** The factor by which text is scaled. */
  readonly zoom: number;
  /** From the left edge of one cell to that of the next. */
  readonly pitchX: number;
  readonly pitchY: number;
  /** The empty space between two cells. It is included in `pitchX` and `pitchY`. */
  readonly gap: number;
  /** The maximum number of blocks side by side. */
  readonly lanes: number;
  readonly width: number;
  readonly height: number;
  readonly blocks: readonly Block[];
}

export interface Point {
  readonly x: number;
  readonly y: number;
}

/** These lengths are in rem. */
const HEADING = 1.9;
const LANE_GAP = 1.25;
const BAND_GAP = 0.9;
const MIN_LANE = 15;
export const TILE_HEIGHT = 3.1;
export const NAME_SIZE = 0.875;
const MAX_TILE_WIDTH = 28;
const MAX_PITCH = 5;
const MIN_PITCH = 0.44;
const MIN_COARSE_PITCH = 0.75;

/** A shape with text. Its lengths are in rem at a zoom of 1. */
interface TextShape {
  readonly shape: 'tiles' | 'names';
  readonly minWidth: number;
  /** The width that the shape needs in addition to the name. */
  readonly besideName: number;
  readonly height: number;
  readonly gap: number;
  readonly minZoom: number;
  readonly maxZoom: number;
}

const TILES: TextShape = {
  shape: 'tiles',
  minWidth: 7.5,
  besideName: 2.9,
  height: TILE_HEIGHT,
  gap: 0.4,
  minZoom: 0.88,
  maxZoom: 2,
};
const NAMES: TextShape = {
  shape: 'names',
  minWidth: 3,
  besideName: 1.75,
  height: 1.45,
  gap: 0.2,
  minZoom: 0.78,
  maxZoom: 1,
};

/** On a phone, names may take this many times the height of the space. */
const MAX_SCROLLED_HEIGHT = 1.7;

/** The maximum ratio of a tile's height to its width. */
const MAX_ASPECT = 0.7;

/** The share of a square cell's pitch that is gap. */
const GAP_SHARE = 0.14;
const MAX_GAP = 0.25;

/** A group gets a second lane when it has more than this many times the median number of hosts. */
const USUAL_GROUPS = 1.5;

/**
 * To avoid flicker, cells keep their size as long as the map's height stays between these two
 * fractions of the available height.
 */
const MIN_KEPT_SHARE = 0.8;
const MAX_KEPT_SHARE = 1.1;

export function layOut(groups: GroupSizes, space: Space, before?: MapLayout): MapLayout {
  return (
    reusePrevious(groups, space, before) ??
    withText(TILES, groups, space) ??
    withText(NAMES, groups, space) ??
    scrolledNames(groups, space) ??
    cells(groups, space)
  );
}

/** Reuses the previous layout's cell size, if the groups have changed little. */
function reusePrevious(
  groups: GroupSizes,
  space: Space,
  before: MapLayout | undefined,
): MapLayout | undefined {
  if (before?.width !== space.width) return undefined;
  const layout = { ...before, ...blocksOf(groups, space, before) };
  const share = layout.height / space.height;
  return share >= MIN_KEPT_SHARE && share <= MAX_KEPT_SHARE ? layout : undefined;
}

/**
 * The layout with the largest text, and then the largest tiles; `undefined` when no text is
 * legible.
 */
function withText(text: TextShape, groups: GroupSizes, space: Space): MapLayout | undefined {
  const { rem } = space;
  const gap = Math.round(text.gap * rem);
  const needed = Math.max(text.minWidth, groups.nameWidth * NAME_SIZE + text.besideName) * rem;
  const minPitchY = Math.ceil(text.height * text.minZoom * rem) + gap;
  const area = ({ pitchX, pitchY }: MapLayout) => pitchX * pitchY;
  let best: MapLayout | undefined;
  for (let lanes = 1; lanes <= maxLanes(groups, space); lanes += 1) {
    const available = laneWidth(space, lanes) + gap;
    for (let columns = 1; available / columns - gap >= needed * text.minZoom; columns += 1) {
      const pitchX = Math.min(Math.floor(available / columns), Math.round(MAX_TILE_WIDTH * rem));
      const blocksAt = (pitchY: number) => blocksOf(groups, space, { pitchX, pitchY, gap, lanes });
      const fits = (pitchY: number) => blocksAt(pitchY).height <= space.height;
      if (!fits(minPitchY)) continue;
      const pitchY = largest(minPitchY, Math.floor(pitchX * MAX_ASPECT), fits);
      const zoom = Math.min(
        text.maxZoom,
        (pitchX - gap) / needed,
        (pitchY - gap) / (text.height * rem),
      );
      const sizes = { pitchX, pitchY, gap, lanes, zoom };
      const layout = { shape: text.shape, ...sizes, width: space.width, ...blocksAt(pitchY) };
      if (best === undefined || (zoom - best.zoom || area(layout) - area(best)) > 0) best = layout;
    }
  }
  return best;
}

/** A phone cannot show a name on hover, so showing names is worth a little scrolling there. */
function scrolledNames(groups: GroupSizes, space: Space): MapLayout | undefined {
  if (!space.isCoarse) return undefined;
  return withText(NAMES, groups, {
    ...space,
    height: Math.floor(space.height * MAX_SCROLLED_HEIGHT),
  });
}

/** Finds the largest integer up to `max` that `fits`, by binary search. `min` must fit. */
function largest(min: number, max: number, fits: (number: number) => boolean): number {
  let [low, high] = [min, max];
  while (low < high) {
    const middle = (low + high + 1) >> 1;
    if (fits(middle)) low = middle;
    else high = middle - 1;
  }
  return low;
}

function cells(groups: GroupSizes, space: Space): MapLayout {
  const { rem } = space;
  const min = Math.round((space.isCoarse ? MIN_COARSE_PITCH : MIN_PITCH) * rem);
  const laneLimit = maxLanes(groups, space);
  const sized = (pitch: number, lanes: number): MapLayout => {
    const gap = Math.max(1, Math.round(Math.min(pitch * GAP_SHARE, MAX_GAP * rem)));
    const sizes = { pitchX: pitch, pitchY: pitch, gap, lanes };
    return {
      shape: 'cells',
      zoom: 1,
      ...sizes,
      width: space.width,
      ...blocksOf(groups, space, sizes),
    };
  };
  let best: MapLayout | undefined;
  for (let lanes = 1; lanes <= laneLimit; lanes += 1) {
    const minPitch = best === undefined ? min : best.pitchX + 1;
    for (let pitch = Math.floor(MAX_PITCH * rem); pitch >= minPitch; pitch -= 1) {
      const layout = sized(pitch, lanes);
      if (layout.height > space.height) continue;
      best = layout;
      break;
    }
  }
  if (best !== undefined) return best;
  // Nothing fits, so choose the layout that needs the least scrolling.
  let shortest = sized(min, 1);
  for (let lanes = 2; lanes <= laneLimit; lanes += 1) {
    const layout = sized(min, lanes);
    if (layout.height < shortest.height) shortest = layout;
  }
  return shortest;
}

function maxLanes(groups: GroupSizes, space: Space): number {
  if (!groups.sideBySide) return 1;
  const gap = LANE_GAP * space.rem;
  const fitting = Math.floor((space.width + gap) / (MIN_LANE * space.rem + gap));
  return Math.max(1, Math.min(fitting, groups.sizes.length));
}

function laneWidth(space: Space, lanes: number): number {
  return Math.floor((space.width - (lanes - 1) * Math.round(LANE_GAP * space.rem)) / lanes);
}

/** Fills bands with the groups' blocks, in order. A large group takes several lanes of its band. */
function blocksOf(
  groups: GroupSizes,
  space: Space,
  { pitchX, pitchY, gap, lanes }: Pick<MapLayout, 'pitchX' | 'pitchY' | 'gap' | 'lanes'>,
): Pick<MapLayout, 'blocks' | 'height'> {
  const heading = groups.hasHeadings ? Math.round(HEADING * space.rem) : 0;
  const bandGap = Math.round(BAND_GAP * space.rem);
  const lane = laneWidth(space, lanes);
  const laneStep = lane + Math.round(LANE_GAP * space.rem);
  const widthOf = (span: number) => lane + (span - 1) * laneStep;
  const columnsOf = (span: number) => Math.max(1, Math.floor((widthOf(span) + gap) / pitchX));
  const hostsInLane = Math.max(columnsOf(1), USUAL_GROUPS * median(groups.sizes));

  const blocks: Block[] = [];
  let [first, taken, top, bandHeight] = [0, 0, 0, 0];
  for (const count of groups.sizes) {
    const span = Math.max(1, Math.min(lanes, Math.ceil(count / hostsInLane)));
    if (taken + span > lanes) {
      top += bandHeight + bandGap;
      [taken, bandHeight] = [0, 0];
    }
    const columns = columnsOf(span);
    const rows = Math.ceil(count / columns);
    const [x, y, width] = [taken * laneStep, top + heading, widthOf(span)];
    blocks.push({ first, count, columns, rows, x, top, y, width });
    first += count;
    taken += span;
    bandHeight = Math.max(bandHeight, heading + rows * pitchY - gap);
  }
  return { blocks, height: top + bandHeight };
}

function median(sizes: readonly number[]): number {
  return sizes.toSorted((a, b) => a - b)[Math.floor(sizes.length / 2)] ?? 0;
}

/** The upper left corner of the cell at `position`. */
export function originOf(layout: MapLayout, position: number): Point {
  const block = blockOf(layout, position);
  if (block === undefined) return { x: 0, y: 0 };
  const within = position - block.first;
  return {
    x: block.x + (within % block.columns) * layout.pitchX,
    y: block.y + Math.floor(within / block.columns) * layout.pitchY,
  };
}

/** The block that contains `position`. */
export function blockOf(layout: MapLayout, position: number): Block | undefined {
  return layout.blocks.find(({ first, count }) => position >= first && position < first + count);
}

/** The position of the cell at a point. A cell includes the gap after it, so hovering is steady. */
export function positionAt(layout: MapLayout, { x, y }: Point): number | undefined {
  for (const block of layout.blocks) {
    const column = Math.floor((x - block.x) / layout.pitchX);
    const row = Math.floor((y - block.y) / layout.pitchY);
    if (column < 0 || column >= block.columns || row < 0 || row >= block.rows) continue;
    const within = row * block.columns + column;
    if (within < block.count) return block.first + within;
  }
  return undefined;
}
