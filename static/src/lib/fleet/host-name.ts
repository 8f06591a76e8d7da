/** Checks the name of a host that somebody types. */

/** As the server checks it: letters, digits, `-` and `_`, with single dots between them. */
const HOST_NAME = /^[\w-]+(\.[\w-]+)*$/;

/** The name without what DNS allows behind it; `undefined` if no host can be called that. */
export function readHostName(typed: string): string | undefined {
  const name = typed.trim().replace(/\.$/, '');
  return HOST_NAME.test(name) ? name : undefined;
}
