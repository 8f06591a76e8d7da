/** Publishes messages over RabbitMQ in place of real trackers and observers. */

import assert from 'node:assert/strict';
import amqp from 'amqplib';

const EXCHANGE = 'resources';

export class Publisher {
  #connection;
  #channel;
  #unroutable = [];

  /** Connects to a broker at which a service has already declared the exchange and its queues. */
  static async connect(url) {
    const publisher = new Publisher();
    publisher.#connection = await amqp.connect(url);
    publisher.#channel = await publisher.#connection.createConfirmChannel();
    publisher.#channel.on('return', ({ fields }) => publisher.#unroutable.push(fields.routingKey));
    return publisher;
  }

  /** Publishes a measure of each host, `[host, measure]`, and waits for the broker's confirms. */
  measures(measures) {
    return this.#publish(measures.map(([host, measure]) => [`${host}.measure`, measure]));
  }

  /** Publishes alerts, acknowledgements or silences, and waits for the broker's confirms. */
  events(kind, events) {
    return this.#publish(events.map((event) => [`${event.host}.${kind}`, event]));
  }

  /** Publishes a heartbeat of the observer. */
  heartbeat(sign_of_life) {
    const report = { hosts: [], rules: [], notifications: [], known_since_ms: 0 };
    const body = { ...report, timestamp_ms: Date.now(), sign_of_life };
    return this.#publish([['resources.observer.report', body]]);
  }

  async stop() {
    // Closing would reject the messages that a timer has published and that nobody awaits.
    await this.#channel.waitForConfirms().finally(() => this.#connection.close());
  }

  async #publish(messages) {
    const timestamp = Math.floor(Date.now() / 1_000);
    const properties = { contentType: 'application/json', persistent: true, mandatory: true };
    for (const [key, body] of messages) {
      const bytes = Buffer.from(JSON.stringify(body));
      this.#channel.publish(EXCHANGE, key, bytes, { ...properties, timestamp });
    }
    await this.#channel.waitForConfirms();
    assert.deepEqual(this.#unroutable, [], 'no queue takes these keys');
  }
}
