/** Computes the sizes of the host table's rows, columns and cards, in rem. */

import type { Catalogue } from '../filter/catalogue';
import {
  fitting,
  labelColumn,
  widthOfColumn,
  WIDTHS,
  type HostColumn,
  type LabelColumn,
} from './columns';

/** Height of a row. */
export const LINE_REM = 3.25;

/** The gap between two columns. */
export const GAP_REM = 1;

/** The height of a card without metrics: name, status and padding. */
const CARD_REM = 1.4 + 1.9 + 0.9;

const CARD_LINE_REM = 2.5;
const METRICS_PER_LINE = 4;

/**
 * Labels get columns only if the status column keeps this much extra space to describe problems.
 */
const STATUS_REM = 16;

/** The width of the checkbox before a host's name. */
const PICK_REM = 1.6;

/** One very long name or label must not push all metrics out of the table. */
const MAX_NAME_REM = 32;
const MAX_LABEL_REM = 12;

/** Measures the width of a text at a font size of one rem. */
export type TextWidth = (text: string, isBold?: boolean) => number;

export interface TableLayout {
  readonly shown: readonly (HostColumn | LabelColumn)[];
  /** The chosen columns that do not fit. */
  readonly hidden: readonly HostColumn[];
  /** `grid-template-columns` of a row. */
  readonly template: string;
}

/** The width that fits the longest host name. */
function nameRem({ longestName }: Catalogue, widthOf: TextWidth): number {
  const needed = PICK_REM + 0.95 * widthOf(longestName, true);
  return Math.min(MAX_NAME_REM, Math.max(WIDTHS.name.min, Math.ceil(needed * 2) / 2));
}

/** Assigns width to the names first, then to the metrics, and then to a column for each label. */
export function layOutTable(
  columns: readonly HostColumn[],
  catalogue: Catalogue,
  widthRem: number,
  widthOf: TextWidth,
): TableLayout {
  const name = nameRem(catalogue, widthOf);
  const chosen = columns.filter((column) => column !== 'labels');
  const metricColumns = fitting(chosen, widthRem - name + WIDTHS.name.min, GAP_REM);
  const hidden = chosen.filter((column) => !metricColumns.includes(column));
  const shown: (HostColumn | LabelColumn)[] = [...metricColumns];
  const tracks: string[] = [];
  let available = widthRem + GAP_REM - STATUS_REM;
  for (const column of metricColumns) {
    const min = column === 'name' ? name : widthOfColumn(column).min;
    available -= min + GAP_REM;
    tracks.push(`minmax(${min}rem, ${widthOfColumn(column).share}fr)`);
  }
  for (const [label, values] of columns.includes('labels') ? catalogue.labels : []) {
    const longest = [...values.keys()].reduce((a, b) => (b.length > a.length ? b : a), '');
    // A tag has no values, so it gets no column.
    if (longest === '') continue;
    // A value needs padding, and a heading needs space for the sort arrow.
    const needed = Math.max(0.8 * widthOf(longest) + 0.7, 0.8 * widthOf(label, true) + 0.9);
    const min = Math.min(MAX_LABEL_REM, Math.ceil(needed * 10) / 10);
    available -= min + GAP_REM;
    if (available < 0) break;
    shown.push(labelColumn(label));
    tracks.push(`minmax(${min}rem, 3fr)`);
  }
  return { shown, hidden, template: tracks.join(' ') };
}

/** Height of a card with these columns. */
export function cardHeightRem(columns: readonly HostColumn[]): number {
  const metricColumns = columns.filter(
    (column) => !['name', 'level', 'labels'].includes(column),
  ).length;
  return CARD_REM + Math.ceil(metricColumns / METRICS_PER_LINE) * CARD_LINE_REM;
}
