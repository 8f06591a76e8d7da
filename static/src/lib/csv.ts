/**
 * Downloads a chart or a table as CSV. The server writes every cell, so it alone decides what is
 * safe in a spreadsheet. The dashboard only selects and orders the rows.
 */

import { withoutStop } from './messages/common';
import { apiUrl, requestCsv, RequestError, type Fetch } from './request';

export interface CsvFile {
  /** The file name without its extension. */
  readonly name: string;
  /** The API requests whose responses make up the file. All must have the same columns. */
  readonly requests: readonly CsvRequest[];
  /** The keys of the rows to keep, in the order to write them. By default all rows are kept. */
  readonly rows?: readonly string[];
  /** The index of the column that holds the keys; by default 0. */
  readonly keyColumn?: number;
}

export type CsvRequest = readonly [
  path: string,
  parameters?: Readonly<Record<string, string | number | readonly string[] | undefined>>,
];

/** The timeout of a download. The server itself closes the connection after this time. */
const TIMEOUT_MS = 120_000;

const NO_ROWS = 'There are no stored values to download. Choose another range, or try again later.';

const failed = (message = 'the server cannot be reached') =>
  `The download failed: ${withoutStop(message)}.`;

function addressOf([path, parameters = {}]: CsvRequest): string {
  const search = new URLSearchParams({ format: 'csv' });
  for (const [name, values = []] of Object.entries(parameters)) {
    for (const value of [values].flat()) search.append(name, String(value));
  }
  return apiUrl(`${path}?${search.toString()}`);
}

const CELL = /("(?:[^"]|"")*"|[^,]*),/gy;

const unquoted = (text: string) => text.slice(1, -1).replaceAll('""', '"');

/** The unquoted text of one cell in a CSV row. It also unwraps the spreadsheet form `="007"`. */
function cellOf(row: string, position: number): string {
  const written = [...`${row},`.matchAll(CELL)][position]?.[1] ?? '';
  const cell = written.startsWith('"') ? unquoted(written) : written;
  return cell.startsWith('="') ? unquoted(cell.slice(1)) : cell;
}

/** Formats a key as the server does in CSV: on one line, with direction marks escaped. */
const asWritten = (key: string) =>
  key
    .replace(/\p{Cc}/gu, ' ')
    .trimStart()
    .replace(
      /\p{Bidi_Control}/gu,
      (mark) => `\\u${mark.charCodeAt(0).toString(16).padStart(4, '0')}`,
    );

/**
 * Joins CSV responses into one header line and the `wanted` rows. Splitting by line is safe,
 * because the server never puts a line break into a cell.
 */
export function joined(
  responses: readonly string[],
  wanted?: readonly string[],
  keyColumn = 0,
): string[] {
  const parts = responses.map((text) => text.split('\r\n').slice(0, -1));
  const [head = ''] = parts[0] ?? [];
  const rows = parts.flatMap((lines) => lines.slice(1));
  if (wanted === undefined) return [head, ...rows];
  const byKey = new Map<string, string[]>(wanted.map((key) => [asWritten(key), []]));
  for (const row of rows) byKey.get(cellOf(row, keyColumn))?.push(row);
  return [head, ...[...byKey.values()].flat()];
}

/** Saves the file. Returns an error message for the user, or an empty string on success. */
export async function download(
  { name, requests, rows, keyColumn }: CsvFile,
  fetch: Fetch,
): Promise<string> {
  const responses: string[] = [];
  try {
    for (const one of requests) responses.push(await requestCsv(addressOf(one), TIMEOUT_MS, fetch));
  } catch (error) {
    if (error instanceof RequestError) return failed(error.serverMessage);
    throw error;
  }
  const lines = joined(responses, rows, keyColumn);
  if (lines.length < 2) return NO_ROWS;
  // Decoding the response removed its byte-order mark, so add it again.
  const blob = new Blob(['\ufeff', lines.join('\r\n'), '\r\n'], { type: 'text/csv' });
  const link = document.createElement('a');
  link.href = URL.createObjectURL(blob);
  link.download = `${name
    .toLowerCase()
    .replace(/[^\w.]+/g, '-')
    .replace(/-$/, '')}.csv`;
  link.click();
  // Release the blob only later, because Safari reads it after `click` has returned.
  setTimeout(() => {
    URL.revokeObjectURL(link.href);
  }, TIMEOUT_MS);
  return '';
}
