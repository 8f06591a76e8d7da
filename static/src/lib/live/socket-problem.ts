/** Finds out why there is no WebSocket while the server answers. Browsers do not say why. */

import { apiAddress, request, RequestError, type Fetch } from '../request';
import type { SocketState } from './socket';

export class SocketProblem {
  readonly #report: (problem: string) => void;
  readonly #fetch: Fetch;
  /** Whether the server answered after the last failure. The next one is then no restart of it. */
  #hasResponded = false;
  /** Counts requests and connections, as an answer is only valid until the next of them. */
  #turn = 0;

  /** `report` gets the server's sentence, or an empty one when no cause is known. */
  constructor(report: (problem: string) => void, fetch: Fetch) {
    this.#report = report;
    this.#fetch = fetch;
  }

  /** Call this with each new state of the WebSocket. */
  async update(state: SocketState): Promise<void> {
    if (state.phase === 'connecting') return;
    this.#turn += 1;
    const turn = this.#turn;
    const hasFailed = state.phase === 'waiting' && ['unreachable', 'silent'].includes(state.why);
    const { isResponse, problem } = hasFailed
      ? await this.#probe()
      : { isResponse: false, problem: '' };
    if (turn !== this.#turn) return;
    this.#hasResponded = isResponse;
    this.#report(problem);
  }

  async #probe(): Promise<{ isResponse: boolean; problem: string }> {
    try {
      if (!this.#hasResponded) {
        await request(apiAddress('session'), {}, this.#fetch);
        return { isResponse: true, problem: '' };
      }
      const address = apiAddress(`socket-problem?origin=${encodeURIComponent(location.origin)}`);
      const { problem } = (await request(address, {}, this.#fetch)) as { problem: string };
      return { isResponse: true, problem };
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
      // With a sentence it is the server that refuses, as when its file of users is gone.
      return { isResponse: false, problem: error.serverMessage ?? '' };
    }
  }
}
