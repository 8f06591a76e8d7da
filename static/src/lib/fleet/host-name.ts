/** Validates a host name that the user has typed. */

/** The server's rule: letters, digits, `-` and `_`, with single dots between them. */
const HOST_NAME = /^[\w-]+(\.[\w-]+)*$/;

/** Trims the name and removes a trailing dot, which DNS allows. `undefined` if it is invalid. */
export function readHostName(typed: string): string | undefined {
  const name = typed.trim().replace(/\.$/, '');
  return HOST_NAME.test(name) ? name : undefined;
}
