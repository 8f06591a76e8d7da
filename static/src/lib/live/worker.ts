/** The worker: connects the receiver to the page. */

import { Receiver } from './receiver';
import type { ToWorker } from './worker-messages';

const receiver = new Receiver((message, moved) => {
  self.postMessage(message, { transfer: moved });
});

self.onmessage = (event: MessageEvent<ToWorker>) => {
  receiver.receive(event.data);
};
