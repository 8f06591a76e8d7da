/** The messages between the page and its worker. */

import type { Batch } from './mirror';
import type { SocketState } from './socket';

export type FromWorker =
  | { readonly kind: 'state'; readonly state: SocketState }
  /** To be answered with `applied`: only then does the next one come. */
  | { readonly kind: 'batch'; readonly batch: Batch }
  /** Why a message of the server could not be read, in one sentence. */
  | { readonly kind: 'problem'; readonly message: string };

export type ToWorker =
  | { readonly kind: 'start'; readonly address: string }
  | { readonly kind: 'applied' }
  /** Reconnect now rather than later. */
  | { readonly kind: 'reconnect' }
  | {
      readonly kind: 'look';
      /** The snapshot that gave the hosts in `rows` their indices. */
      readonly generation: number;
      readonly rows: readonly number[];
      readonly detail: readonly string[];
      /** Absent without any. */
      readonly metrics?: readonly string[];
    };
