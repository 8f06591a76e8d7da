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

/** The height of a row without a problem. */
export const LINE_REM = 3.25;

/** The gap between two columns. */
export const GAP_REM = 1;

/** The height of a card with one line of metrics, and without a problem. */
export const CARD_REM = 3.65;

export const METRICS_PER_LINE = 3;

/** Labels get columns only if this much space remains to widen the bars. */
const BARS_REM = 24;

/** The width of the menu at the end of a row. */
const MENU_REM = 1.8;

/** The width of the checkbox before a host's name. */
const PICK_REM = 1.6;

/** One very long name or label must not push all metrics out of the table. */
const MAX_NAME_REM = 32;
const MAX_LABEL_REM = 12;

/** A longer name is cut before it displaces the status, the three bars or the menu. */
const LONG_NAME_REM = 19;
const MAIN_REM = WIDTHS.level.min + 3 * WIDTHS.cpu.min + MENU_REM + 5 * GAP_REM + 0.1;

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
  const name = Math.min(nameRem(catalogue, widthOf), Math.max(LONG_NAME_REM, widthRem - MAIN_REM));
  const chosen = columns.filter((column) => column !== 'labels');
  const metricColumns = fitting(
    chosen,
    widthRem - MENU_REM - GAP_REM - name + WIDTHS.name.min,
    GAP_REM,
  );
  const hidden = chosen.filter((column) => !metricColumns.includes(column));
  const shown: (HostColumn | LabelColumn)[] = [...metricColumns];
  const tracks: string[] = [];
  let available = widthRem - MENU_REM - BARS_REM;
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
  return { shown, hidden, template: `${tracks.join(' ')} ${MENU_REM}rem` };
}

/** The columns that a card shows below its first line. */
export const cardMetrics = (columns: readonly HostColumn[]): HostColumn[] =>
  columns.filter((column) => !['name', 'level', 'labels'].includes(column));
