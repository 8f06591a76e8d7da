/** Publishes messages to JetStream, with a minimal implementation of the NATS protocol. */

import { once } from 'node:events';
import { connect } from 'node:net';
import { createInterface } from 'node:readline';

const INBOX = '_INBOX.demo';

export async function connectPublisher(brokerUrl) {
  const { hostname, port, username, password } = new URL(brokerUrl);
  const socket = connect(Number(port), hostname);
  await once(socket, 'connect');
  const credentials = { user: username, pass: decodeURIComponent(password), verbose: false };
  socket.write(`CONNECT ${JSON.stringify(credentials)}\r\nSUB ${INBOX} 1\r\n`);

  const unconfirmed = [];
  createInterface({ input: socket }).on('line', (line) => {
    if (line === 'PING') socket.write('PONG\r\n');
    else if (/^-ERR|^\{.*"error"/.test(line)) throw new Error(`NATS refused a message: ${line}`);
    else if (line.startsWith('{')) unconfirmed.shift()();
  });

  return {
    /** Publishes messages of one kind, such as `measure`, and waits for the broker's confirms. */
    publish: (kind, messages) =>
      Promise.all(
        messages.map((message) => {
          const body = JSON.stringify(message);
          const subject = `resources.${kind}.${message.host}`;
          socket.write(`PUB ${subject} ${INBOX} ${Buffer.byteLength(body)}\r\n${body}\r\n`);
          return new Promise((resolve) => unconfirmed.push(resolve));
        }),
      ),
    stop: async () => void socket.destroy(),
  };
}
