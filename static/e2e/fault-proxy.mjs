/** Provides a proxy between browser and web server that simulates network and server failures. */

import { createServer, request as ask } from 'node:http';
import WebSocket, { WebSocketServer } from 'ws';

export class FaultProxy {
  /** The dashboard's address through this proxy. */
  url;
  #target;
  #server;
  #upgrades = new WebSocketServer({ noServer: true });
  /** The two ends of each open WebSocket, as `[page, server]`. */
  #connections = new Set();
  #sockets = new Set();
  #isHeld = false;
  #refusesWebSockets = false;
  #rewrite;

  /** Starts a proxy for the server at `target`. It listens on `port`, or on any free port. */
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

  /** Stops forwarding without closing any connection, as if a distant cable was pulled. */
  hold() {
    this.#isHeld = true;
    for (const end of [...this.#connections].flat()) end.pause();
  }

  /** Lets new connections work again. Existing ones stay dead, as after a long outage. */
  release() {
    this.#isHeld = false;
  }

  /** Refuses every WebSocket from now on, but still forwards HTTP requests. */
  refuseWebSockets() {
    this.#refusesWebSockets = true;
    this.#disconnect();
  }

  /**
   * Passes each message for the dashboard through `rewrite`. The dashboard is disconnected and then
   * gets a whole snapshot, so that all of its state is rewritten at once. Without an argument, it
   * gets the true state again.
   */
  rewrite(rewrite = (message) => message) {
    this.#rewrite = rewrite;
    this.#disconnect();
  }

  /** Closes all connections and stops listening, as if the server was down. */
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
    // Drop the query, as a dashboard that resumes its session would get no snapshot.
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
