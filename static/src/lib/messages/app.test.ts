import { describe, expect, it } from 'vitest';
import * as messages from './app';

it('the title counts open alerts, and says when values are not live', () => {
  expect(messages.title(0)).toBe('Resources');
  expect(messages.title(2)).toBe('(2 alerts) Resources');
  expect(messages.title(0, 'stale')).toBe('(not live) Resources');
  expect(messages.title(0, 'off')).toBe('(alerting is off) Resources');
  expect(messages.title(1, 'stale', 'web-1')).toBe('(not live, 1 alert) web-1 · Resources');
});

describe('the command that starts a tracker', () => {
  it('names the host of the dashboard as the broker, and says that it may be another', () => {
    const { fillIn } = messages.startTracker('monitor.example');
    expect(fillIn).toContain('amqp://USER:PASSWORD@monitor.example for RabbitMQ');
    expect(fillIn).toContain('nats://USER:PASSWORD@monitor.example for NATS');
    expect(fillIn).toContain('Replace USER and PASSWORD, and monitor.example if');
  });

  it.each(['localhost', '127.0.0.1', '[::1]', ''])('does not lead other hosts to %j', (host) => {
    const { fillIn } = messages.startTracker(host);
    expect(fillIn).toContain('@BROKER for');
    expect(fillIn).toContain('BROKER, the address');
  });
});
