/** One host of the map in words, for the tooltip and for screen readers. */

import type { Alerts } from '../alerts/alerts.svelte';
import * as format from '../format';
import type { Info } from '../generated/Info';
import type { Grade } from '../levels';
import type { Store } from '../store';
import { ofHost, silenceMark } from '../words/alerts';
import { FRESHNESS_WORDS, LEVEL_WORDS, PAUSED } from '../words/common';
import * as words from '../words/map';
import { causes } from '../words/table';

export interface HostWords {
  readonly host: string;
  readonly level: Grade;
  /** The word of the level, or that the host is paused. */
  readonly levelWord: string;
  /** `late`, or empty. */
  readonly freshness: string;
  /** Which resources have that level, when it is not the CPU alone; else empty. */
  readonly causes: string;
  /** Its active alerts; empty without any. */
  readonly alerts: string;
  /** Whether it is silenced; empty without a silence. */
  readonly silence: string;
  readonly figures: readonly (readonly [name: string, value: string])[];
  readonly labels: readonly string[];
}

export function hostWords(
  index: number,
  info: Info,
  store: Store,
  serverNowMs: number,
  alerts: Pick<Alerts, 'of' | 'countOf' | 'silencesOf'>,
): HostWords {
  const { columns } = store;
  const figure = (column: Float32Array, write: (value: number) => string) => {
    const value = column[index] ?? NaN;
    return Number.isNaN(value) ? words.NOT_SENT : write(value);
  };
  const count = alerts.countOf(info.host);
  const level = store.grade(index, serverNowMs);
  return {
    host: info.host,
    level,
    levelWord: store.paused.has(info.host) ? PAUSED : LEVEL_WORDS[level],
    freshness: store.freshness(index, serverNowMs) === 'late' ? FRESHNESS_WORDS.late : '',
    causes: causes(info),
    alerts: count === 0 ? '' : ofHost(count, alerts.of(info.host)),
    silence: silenceMark(alerts.silencesOf(info.host)),
    figures: [
      [words.CPU, figure(columns.cpu, format.percentage)],
      [words.MEMORY, figure(columns.memory, format.percentage)],
      [words.DISK, figure(columns.disk, format.percentage)],
      [words.LOAD, figure(columns.load, format.load)],
      [words.AGE, format.age(serverNowMs - (columns.receivedMs[index] ?? NaN))],
    ],
    labels: Object.entries(info.labels ?? {}).map(([name, value]) => `${name}=${value}`),
  };
}

/** The same in one sentence, without missing figures. */
export function sentence(one: HostWords): string {
  const figures = one.figures.filter(([, value]) => value !== words.NOT_SENT);
  return [
    one.host,
    one.levelWord,
    ...[one.freshness, one.causes, one.alerts, one.silence].filter((text) => text !== ''),
    ...figures.map(([name, value]) => `${name} ${value}`),
    ...one.labels,
  ].join(', ');
}
