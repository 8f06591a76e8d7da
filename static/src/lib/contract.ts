/**
 * Reads the messages of the server, as resources-web/src/protocol.rs describes them.
 *
 * Their types are generated from the server's, and the version of the protocol says whether they
 * fit, so nothing else is checked. Types and fields of a newer server pass, and the page ignores them.
 */

import { parseJson } from './direction';
import type { Message } from './generated';
import { PROTOCOL } from './generated/constants';

/** The server speaks another version of the protocol: waiting will not help, reloading the page may. */
export class ProtocolError extends Error {
  override readonly name = 'ProtocolError';
}

/** Reads one text frame; throws `ProtocolError` when the page does not fit the server. */
export function parseMessage(text: string): Message {
  const message = parseJson(text) as Message;
  if ('protocol' in message && message.protocol !== PROTOCOL) {
    throw new ProtocolError(
      `the server speaks protocol ${message.protocol}, this dashboard speaks ${PROTOCOL}`,
    );
  }
  return message;
}
