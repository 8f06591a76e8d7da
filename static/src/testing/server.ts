/**
 * This module fakes the web server's WebSocket for component tests. Its messages are checked
 * against the types that are generated from the real server.
 */

import { statusOfAlert } from '../lib/alerts/colour';
import type {
  AlertEntry,
  Alerts,
  Detail,
  HostStatus,
  Info,
  Message,
  DashboardMessage,
  Row,
  Silence,
  Snapshot,
} from '../lib/generated';
import { snapshotOf } from '../lib/live/fixtures';
import { FIELD } from '../lib/live/rows';
import { Api } from './api';
import { ALERTING, analysisOf, HOUR_MS, levelOf, metricsOf, type TestHost } from './fixtures';

const HEARTBEAT_MS = 1_000;

const LEVELS = ['LOW', 'MEDIUM', 'HIGH'];

/** The data that the server has when the dashboard connects. */
export interface State {
  readonly hosts?: readonly TestHost[];
  readonly alerts?: readonly AlertEntry[];
  readonly silences?: readonly Silence[];
  /** These two override fields of the first snapshot and of the alerts message. */
  readonly snapshot?: Partial<Snapshot>;
  readonly alertsMessage?: Partial<Alerts>;
}

/** A message without the sequence number and the time, which `push` adds. */
type Unnumbered<M = Message> = M extends Message ? Omit<M, 'number' | 'server_time_ms'> : never;

interface Socket {
  onmessage?: (event: { data: string }) => void;
  onclose?: (event: { code: number }) => void;
}

export class Server {
  readonly api = new Api(() => this.#state);
  #state: State;
  #socket: Socket | undefined;
  #number = 0;

  constructor(state: State) {
    this.#state = state;
  }

  /** Replaces the `WebSocket` constructor. */
  connect(): Socket {
    const heartbeat = setInterval(() => {
      this.#send({ type: 'heartbeat', server_time_ms: Date.now() });
    }, HEARTBEAT_MS);
    const socket: Socket & Pick<WebSocket, 'send' | 'close'> = {
      send: (text) => {
        queueMicrotask(() => {
          this.#sendDetails(JSON.parse(text as string) as DashboardMessage);
        });
      },
      close: () => {
        clearInterval(heartbeat);
      },
    };
    this.#socket = socket;
    queueMicrotask(() => {
      this.#greet();
    });
    return socket;
  }

  /** Sends an update, such as a new state of the broker link, the pipeline or history. */
  push(message: Unnumbered): void {
    this.#number += 1;
    this.#send({ ...message, number: this.#number, server_time_ms: Date.now() } as Message);
  }

  /**
   * Replaces the alerts, the silences or other fields of the alerts message, and sends it again.
   */
  update(state: Pick<State, 'alerts' | 'silences' | 'alertsMessage'>): void {
    this.#state = { ...this.#state, ...state };
    this.push({ type: 'alerts', ...this.#alerts() });
  }

  #greet(): void {
    if (this.api.login.role === undefined) {
      this.#socket?.onclose?.({ code: 4401 });
      return;
    }
    const { hosts = [], snapshot } = this.#state;
    const infos = hosts.map((host, index): [number, Info] => [index, infoOf(host)]);
    const first = { ...snapshotOf(infos, hosts.map(rowOf)), server_time_ms: Date.now() };
    this.#number = first.number;
    this.#send({ type: 'snapshot', ...first, ...snapshot });
    this.#send({ type: 'alerts', ...this.#alerts() });
  }

  #alerts(): Alerts {
    const { alerts = [], silences = [], alertsMessage } = this.#state;
    const isOpen = (alert: AlertEntry) => !alert.acknowledged && !alert.silenced_until_ms;
    return {
      server_time_ms: Date.now(),
      status: { state: 'on' },
      alerting: ALERTING,
      count: alerts.filter(isOpen).length,
      total: alerts.length,
      active: [...alerts],
      hosts: byHost(alerts).map(([host, its]) => [host, its.length]),
      statuses: byHost(alerts).flatMap(worstStatus),
      silences: byHost(silences),
      ...alertsMessage,
    };
  }

  #sendDetails(subscription: DashboardMessage): void {
    for (const name of subscription.detail) {
      const host = this.#state.hosts?.find((one) => one.host === name);
      const server_time_ms = Date.now();
      const known: Partial<Detail> | undefined = host && {
        analysis: analysisOf(host),
        metrics: metricsOf(host),
        received_ms: server_time_ms,
        labels: host.labels ?? {},
        ...host.detail,
      };
      this.#send({ type: 'detail', server_time_ms, host: name, analysis: null, ...known });
    }
  }

  #send(message: Message): void {
    this.#socket?.onmessage?.({ data: JSON.stringify(message) });
  }
}

function byHost<T extends { readonly host: string }>(all: readonly T[]): [string, T[]][] {
  const hosts = [...new Set(all.map(({ host }) => host))];
  return hosts.map((host) => [host, all.filter((one) => one.host === host)]);
}

function worstStatus([host, alerts]: [string, AlertEntry[]]): [string, HostStatus][] {
  const all = alerts.map(statusOfAlert);
  const worst = (['offline', 'critical', 'warning'] as const).find((one) => all.includes(one));
  return worst ? [[host, worst]] : [];
}

function infoOf({ host, labels = {}, info }: TestHost): Info {
  return { host, labels, interval_ms: HOUR_MS, ...info };
}

/**
 * Encodes a host as resources-web/src/protocol.rs describes: its index, a bit mask of the fields,
 * and their values in the order of the bits.
 */
function rowOf({ cpu, memory, disk }: TestHost, index: number): Row {
  const level = (percentage: number) => LEVELS.indexOf(levelOf(percentage));
  const fields: [bit: number, value: number][] = [
    [FIELD.timestampMs, Date.now()],
    [FIELD.level, level(Math.max(cpu, memory, disk))],
    [FIELD.cpu, 10 * cpu],
    [FIELD.memory, 10 * memory],
    [FIELD.disk, 10 * disk],
    [FIELD.load, 50],
    [FIELD.receivedBps, 90_000],
    [FIELD.transmittedBps, 30_000],
    [FIELD.cpuLevel, level(cpu)],
    [FIELD.memoryLevel, level(memory)],
    [FIELD.diskLevel, level(disk)],
  ];
  const mask = fields.reduce((sum, [bit]) => sum + 2 ** bit, 0);
  return [index, mask, ...fields.map(([, value]) => value)];
}
