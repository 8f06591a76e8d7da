/** Examines the dashboard's URL: whether it is a loopback address, and where its WebSocket is. */

/** Whether a URL's `hostname` is a loopback address, which other hosts cannot use. */
export const isLoopback = (hostname: string): boolean =>
  /^((.+\.)?localhost|127(\.\d+){3}|0\.0\.0\.0|\[::1?\])$/.test(hostname);

/** The URL of the server's WebSocket. It keeps the dashboard's base path behind a reverse proxy. */
export function socketUrl(baseUri: string): string {
  const address = new URL('ws', baseUri);
  address.protocol = address.protocol === 'https:' ? 'wss:' : 'ws:';
  address.search = '';
  address.hash = '';
  return address.href;
}
