/** Keeps the rules of one host up to date. */

import { untrack } from 'svelte';
import type { RuleText } from '../generated/RuleText';
import { limitsChanged } from '../limits/changed.svelte';
import { readRules, type RulesAnswer } from './rules';
import type { Semaphore } from './semaphore';

/** The server does not push rules, and the observer may load others at any time. */
const RELOAD_MS = 20_000;

/** An observer reports a new host moments after its first sample. */
const UNREPORTED_RELOAD_MS = 3_000;
const QUICK_RELOADS = 3;

/** After a change on this page the new report is awaited for this long, with these pauses. */
const AWAITED_MS = 5_000;
const AWAITED_RELOAD_MS = 200;

export class RulesLoader {
  /** `undefined` until the first answer. */
  answer: RulesAnswer | undefined = $state.raw();

  readonly rules: readonly RuleText[] = $derived(
    this.answer?.state === 'reported' ? this.answer.report.rules : [],
  );

  /** Loads the rules until the returned function is called. An effect runs again after a change of limits. */
  follow(host: string, semaphore: Semaphore): () => void {
    const control = new AbortController();
    const { signal } = control;
    let timer: ReturnType<typeof setTimeout> | undefined;
    let loads = 0;
    const changedMs = limitsChanged.atMs;
    const before = untrack(() => JSON.stringify(this.rules));
    const load = async () => {
      if (!document.hidden || loads === 0) {
        const next = await semaphore.run(signal, () => readRules(host, signal, fetch));
        signal.throwIfAborted();
        // The last rules stay while the server is away; they show their time.
        if (next.state !== 'failed' || this.answer?.state !== 'reported') this.answer = next;
      }
      loads += 1;
      const isEarly = loads <= QUICK_RELOADS && this.answer?.state === 'unreported';
      const isAwaited =
        performance.now() - changedMs < AWAITED_MS && JSON.stringify(this.rules) === before;
      const usualMs = isEarly ? UNREPORTED_RELOAD_MS : RELOAD_MS;
      timer = setTimeout(start, isAwaited ? AWAITED_RELOAD_MS : usualMs);
    };
    const start = () => {
      load().catch(() => {
        // Cancelled.
      });
    };
    start();
    return () => {
      clearTimeout(timer);
      control.abort();
    };
  }
}
