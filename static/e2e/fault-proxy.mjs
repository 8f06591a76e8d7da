/** A proxy between page and server that fails as networks and servers do. */

import { createServer, request as ask } from 'node:http';
import WebSocket, { WebSocketServer } from 'ws';

export class FaultProxy {
  /** The address of the page behind this proxy. */
  url;
  #target;
  #server;
  #upgrades = new WebSocketServer({ noServer: true });
  /** For each open WebSocket its two ends: `[page, server]`. */
  #connections = new Set();
  #sockets = new Set();
  #isHeld = false;
  #refusesWebSockets = false;
  #rewrite;

  /** Passes everything on to the server at `target`, from the port given or any free one. */
  static async start(target, port = 0) {
    const proxy = new FaultProxy();
    proxy.#target = new URL(target);
    proxy.#server = createServer((request, response) => proxy.#forward(request, response));
    proxy.#server.on('upgrade', (...upgrade) => proxy.#upgrade(...upgrade));
    proxy.#server.on('connection', (socket) => {
      proxy.#sockets.add(socket);
      socket.on('close', () => proxy.#sockets.delete(socket));
    });
    await new Promise((resolve, reject) => {
      proxy.#server.once('error', reject);
      proxy.#server.listen(port, '127.0.0.1', resolve);
    });
    proxy.url = `http://127.0.0.1:${proxy.port}${proxy.#target.pathname}`;
    return proxy;
  }

  get port() {
    return this.#server.address().port;
  }

  /** Nothing comes through any more, and no end is notified: as if a cable was pulled far away. */
  hold() {
    this.#isHeld = true;
    for (const end of [...this.#connections].flat()) end.pause();
  }

  /** New connections work again. Those that were held stay dead, as after a long time. */
  release() {
    this.#isHeld = false;
  }

  /** Refuses every WebSocket from now on, but still serves the page. */
  refuseWebSockets() {
    this.#refusesWebSockets = true;
    this.#disconnect();
  }

  /**
   * Replaces each message to the page by what `rewrite` makes of it. The page has to connect again
   * and gets a whole snapshot, so that its state is rewritten at once. Without an argument the page
   * gets the true state.
   */
  rewrite(rewrite = (message) => message) {
    this.#rewrite = rewrite;
    this.#disconnect();
  }

  /** The page finds no server here any more. */
  async stop() {
    this.#disconnect();
    for (const socket of this.#sockets) socket.destroy();
    await new Promise((resolve) => this.#server.close(resolve));
  }

  #disconnect() {
    for (const end of [...this.#connections].flat()) end.terminate();
  }

  #forward(request, response) {
    if (this.#isHeld) return;
    const { method, url: path, headers } = request;
    const { hostname, port } = this.#target;
    const onward = ask({ hostname, port, method, path, headers }, (reply) => {
      response.writeHead(reply.statusCode, reply.headers);
      reply.pipe(response);
    });
    onward.on('error', () => response.destroy());
    response.on('close', () => onward.destroy());
    request.pipe(onward);
  }

  #upgrade(request, socket, head) {
    if (this.#isHeld) return;
    if (this.#refusesWebSockets) {
      socket.destroy();
      return;
    }
    this.#upgrades.handleUpgrade(request, socket, head, (page) => this.#join(page, request));
  }

  #join(page, { url, headers: { host, origin } }) {
    const address = new URL(url, this.#target);
    address.protocol = 'ws';
    // A page that resumes is not sent its state again.
    if (this.#rewrite !== undefined) address.search = '';
    const server = new WebSocket(address, { headers: { host, origin } });
    const connection = [page, server];
    this.#connections.add(connection);
    page.on('message', (data) => server.send(data.toString()));
    server.on('message', (data) => page.send(this.#rewritten(data.toString())));
    const end = () => {
      if (this.#isHeld) return;
      this.#connections.delete(connection);
      for (const each of connection) each.terminate();
    };
    for (const each of connection) each.on('error', end).on('close', end);
  }

  #rewritten(text) {
    return this.#rewrite === undefined ? text : JSON.stringify(this.#rewrite(JSON.parse(text)));
  }
}
