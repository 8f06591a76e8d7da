/** Computes the codes for two-factor authentication, as an authenticator app does. */

import { createHmac } from 'node:crypto';

/** The code that an authenticator app shows for `key`, `ahead` periods of 30 s from now. */
export function codeOf(key, ahead = 0) {
  const digits = [...key].map((letter) => 'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567'.indexOf(letter));
  const bits = digits.map((digit) => digit.toString(2).padStart(5, '0')).join('');
  const bytes = Buffer.from(bits.match(/.{8}/g).map((byte) => parseInt(byte, 2)));
  const step = Buffer.alloc(8);
  step.writeBigUInt64BE(BigInt(Math.floor(Date.now() / 30_000) + ahead));
  const tag = createHmac('sha1', bytes).update(step).digest();
  return String((tag.readUInt32BE(tag[19] & 0xf) & 0x7fffffff) % 1e6).padStart(6, '0');
}
