/** Whether the `hostname` of a URL leads every host to itself. */
export const isLoopback = (hostname: string): boolean =>
  /^((.+\.)?localhost|127(\.\d+){3}|0\.0\.0\.0|\[::1?\])$/.test(hostname);

/** Address of the server's WebSocket, beside the page: a base path behind a proxy stays. */
export function socketAddress(baseUri: string): string {
  const address = new URL('ws', baseUri);
  address.protocol = address.protocol === 'https:' ? 'wss:' : 'ws:';
  address.search = '';
  address.hash = '';
  return address.href;
}
