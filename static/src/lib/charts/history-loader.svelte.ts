/** Loads the history of one chart, and reports its errors to the timeline. */

import { untrack } from 'svelte';
import { Loader } from '../loader.svelte';
import { HistoryError, readHistory, type HistoryQuery, type HistoryResponse } from './history';
import type { Timeline } from './timeline.svelte';

const isTemporary = (problem: unknown) =>
  problem instanceof HistoryError && ['busy', 'unreachable'].includes(problem.kind);

export class HistoryLoader {
  readonly #timeline: Timeline;
  readonly #chartId: string;
  #loader: Loader<HistoryResponse> | undefined = $state.raw();
  #subject: () => string = () => '';
  #loadedSubject: string | undefined = $state();

  constructor(timeline: Timeline, chartId: string) {
    this.#timeline = timeline;
    this.#chartId = chartId;
  }

  /**
   * The last response. It is kept until the next one arrives, so that the chart does not flicker.
   */
  get response(): HistoryResponse | undefined {
    return this.#loader?.latest;
  }

  /** Also true while waiting for a retry. */
  get isLoading(): boolean {
    return this.#loader?.isLoading === true || isTemporary(this.#loader?.problem);
  }

  /** Whether the chart has nothing to show yet for its subject. A mere reload does not count. */
  get isPending(): boolean {
    return this.isLoading && this.#loadedSubject !== this.#subject();
  }

  /**
   * Sends `query` whenever `key` changes. A range that merely advances with the clock keeps its
   * key. `subject` is the part of the key that the user chooses, such as the range. Creates effects:
   * call it during setup.
   */
  start(key: () => string | undefined, query: () => HistoryQuery, subject = () => ''): void {
    const { semaphore, historyErrors } = this.#timeline;
    const loader = new Loader(key, {
      read: (_, signal) =>
        semaphore.run(signal, () => {
          signal.throwIfAborted();
          return readHistory(query(), signal, document.baseURI, fetch);
        }),
      isTemporary,
    });
    this.#loader = loader;
    this.#subject = subject;
    $effect(() => {
      if (loader.response) this.#loadedSubject = subject();
    });
    $effect(() => {
      const { problem } = loader;
      if (!(problem instanceof HistoryError)) return undefined;
      untrack(() => historyErrors.set(this.#chartId, problem));
      return () => historyErrors.delete(this.#chartId);
    });
  }
}
