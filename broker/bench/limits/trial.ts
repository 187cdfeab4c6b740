// The tools for measuring what one heavy request costs a node.
import { readFileSync, writeFileSync } from 'node:fs';
import { type IncomingMessage, type OutgoingHttpHeaders, request } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import type { IConnectPacket } from 'mqtt-packet';
import { PacketClient } from '../../test/mqtt/packet-client.ts';
import { type BenchBroker, type BenchProcess, mqttUrlOf } from '../bench-broker.ts';
import type { Scale } from '../harness/benchmark.ts';
import { readThreadTimes, sumTimes } from '../harness/measure.ts';

/** The cost of one step on one node. All times are CPU time. */
export interface Cost {
  readonly what: string;
  readonly cpuMs: number;
  readonly longestTickMs: number;
  readonly peakBytes: number;
}

/**
 * A node counts as quiet when it uses less than `share` of a core for `ms`. A node of a cluster is
 * never quite idle.
 */
const quiet = { ms: 500, share: 0.1 };
/** The value of `Scale.queues` at which every count has its full size. */
const fullSize = 10_000;
/** More connections at once would overflow the node's accept queue. */
const connectsAtOnce = 100;

const cpuMsOf = ({ pid }: BenchProcess) => sumTimes(readThreadTimes([pid])) / 1_000;

function peakBytesOf({ pid }: BenchProcess): number {
  return Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))![1]) * 1_024;
}

async function untilQuiet(node: BenchProcess): Promise<void> {
  for (;;) {
    const before = cpuMsOf(node);
    await sleep(quiet.ms);
    if (cpuMsOf(node) - before < quiet.ms * quiet.share) {
      return;
    }
  }
}

export const times = <T>(count: number, work: (index: number) => T): T[] =>
  Array.from({ length: count }, (_, index) => work(index));

/** One case on a fresh broker. Disposing of it closes its connections. */
export class Trial extends DisposableStack {
  readonly broker: BenchBroker;
  readonly costs: Cost[] = [];
  readonly remarks: string[] = [];
  readonly #scale: Scale;

  constructor(broker: BenchBroker, scale: Scale) {
    super();
    this.broker = broker;
    this.#scale = scale;
  }

  /** Reduces a count to the scale of the run. */
  count(full: number): number {
    return Math.ceil((full * this.#scale.queues) / fullSize);
  }

  /** Measures the first node from the start of `step` until the node is quiet again. */
  measure(what: string, step: () => Promise<unknown>): Promise<void> {
    return this.measureOn(new Map([[what, this.broker.processes[0]!]]), step);
  }

  /** Measures several nodes during one step. Each gets a row with its own title. */
  async measureOn(
    nodes: ReadonlyMap<string, BenchProcess>,
    step: () => Promise<unknown>,
  ): Promise<void> {
    await Promise.all([...nodes.values()].map(untilQuiet));
    const meters = await Promise.all([...nodes].map(([what, node]) => this.startMeter(what, node)));
    await step();
    this.costs.push(...(await Promise.all(meters.map((stop) => stop()))));
  }

  /** Starts to measure a node. The result waits until the node is quiet, and returns the cost. */
  async startMeter(what: string, node: BenchProcess): Promise<() => Promise<Cost>> {
    this.#scale.logProgress(what);
    // Linux then forgets the earlier peak of memory.
    writeFileSync(`/proc/${node.pid}/clear_refs`, '5');
    await node.ask('timeTurns');
    const before = cpuMsOf(node);
    return async () => {
      await untilQuiet(node);
      const longestTickMs = Number(await node.ask('longestTurn'));
      return { what, cpuMs: cpuMsOf(node) - before, longestTickMs, peakBytes: peakBytesOf(node) };
    };
  }

  async connectDevice(options: Partial<IConnectPacket> = {}): Promise<PacketClient> {
    const device = this.adopt(new PacketClient(mqttUrlOf(this.broker)), ({ socket }) =>
      socket.destroy(),
    );
    await device.connect({
      username: 'bench',
      password: Buffer.from(this.broker.token),
      ...options,
    });
    if (device.connack.reasonCode) {
      throw new Error(`CONNECT was refused with ${device.connack.reasonCode}`);
    }
    return device;
  }

  /** Connects devices. With `filter`, each of them subscribes to it. */
  async connectDevices(count: number, filter?: string): Promise<PacketClient[]> {
    const connect = async () => {
      const device = await this.connectDevice();
      if (filter !== undefined) {
        await subscribe(device, [filter]);
      }
      return device;
    };
    const devices: PacketClient[] = [];
    while (devices.length < count) {
      devices.push(
        ...(await Promise.all(times(Math.min(connectsAtOnce, count - devices.length), connect))),
      );
    }
    return devices;
  }

  /**
   * Makes a REST call on a connection of its own, and does not read the body of the response. A
   * `body` makes it a POST.
   */
  call(path: string, body?: object, more: OutgoingHttpHeaders = {}): Promise<IncomingMessage> {
    const headers = {
      authorization: `Bearer ${this.broker.token}`,
      'content-type': 'application/json',
      ...more,
    };
    const call = request(this.broker.url + path, {
      method: body ? 'POST' : 'GET',
      headers,
      agent: false,
    });
    this.defer(() => call.destroy());
    return new Promise((resolve, reject) => {
      call.on('response', resolve).on('error', reject);
      call.end(body && JSON.stringify(body));
    });
  }
}

/**
 * Subscribes with one packet. Fails if a filter is refused, because the row would then measure less
 * than it says.
 */
export async function subscribe(device: PacketClient, filters: readonly string[]): Promise<void> {
  device.send({
    cmd: 'subscribe',
    messageId: 1,
    subscriptions: filters.map((topic) => ({ topic, qos: 1 })),
  });
  const refusal = (await device.take('suback')).granted.find((code) => code !== 1);
  if (refusal !== undefined) {
    throw new Error(`a filter was refused with ${refusal}`);
  }
}
