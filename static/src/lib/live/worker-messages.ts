/** Defines the messages between the main thread and its worker. */

import type { Batch } from './mirror';
import type { SocketState } from './socket';

export type FromWorker =
  | { readonly kind: 'state'; readonly state: SocketState }
  /** The main thread must reply with `applied` before the worker sends the next batch. */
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
      /** The number of the snapshot that assigned the indices in `rows`. */
      readonly generation: number;
      readonly rows: readonly number[];
      readonly detail: readonly string[];
      /** The extra metrics to send for all hosts; absent if there are none. */
      readonly metrics?: readonly string[];
    };
