/** Starts the web worker, and connects its `Receiver` to the main thread. */

import { Receiver } from './receiver';
import type { ToWorker } from './worker-messages';

const receiver = new Receiver((message, moved) => {
  self.postMessage(message, { transfer: moved });
});

self.onmessage = (event: MessageEvent<ToWorker>) => {
  receiver.receive(event.data);
};
