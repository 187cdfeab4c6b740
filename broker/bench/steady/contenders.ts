// The brokers of `steady`. Each has a disk that can be slowed, and an address that another thread
// can connect to.
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from '../../../tui/client/client.ts';
import { SlowDisk } from '../../test/rig/disks/slow-disk.ts';
import type { BenchBroker } from '../bench-broker.ts';
import type { Scale } from '../harness/benchmark.ts';
import type { Measured } from '../harness/measure.ts';
import { bullMqCalls } from '../rivals/bull-mq.ts';
import { loadSdk, queueCalls } from '../rivals/chasqui.ts';
import { type Calls, RivalServers } from '../rivals/rival.ts';
import { rabbitMqCalls, startRabbitMq, startRedis } from '../rivals/rivals.ts';
import { GarbageCounter } from './garbage-counter.ts';

export type Address =
  | {
      readonly client: 'chasqui';
      readonly nodes: string[];
      readonly token: string;
      readonly checkout?: string;
    }
  | { readonly client: 'rabbitMq' | 'bullMq'; readonly port: number };

/** A running broker. */
export interface Contender extends Measured {
  readonly name: string;
  readonly address: Address;
  readonly disk: SlowDisk;
  /** Only Chasqui has one. */
  readonly garbage?: GarbageCounter;
  /** The directory with all its data. */
  readonly directory: string;
  /** The durability settings that a node of Chasqui reports. */
  readonly durability?: BenchBroker['durability'];
  /** Ends the broker with `kill -9`, and resolves when it serves again. */
  crashAndRestart(): Promise<void>;
}

/** Starts a broker. `stack` stops it and removes its data. */
export type StartContender = (stack: AsyncDisposableStack) => Promise<Omit<Contender, 'name'>>;

/** Connects a new client to a queue, which it creates if necessary. */
export async function connectTo(address: Address, queue: string): Promise<Calls & AsyncDisposable> {
  const stack = new AsyncDisposableStack();
  if (address.client !== 'chasqui') {
    const callsOf = address.client === 'rabbitMq' ? rabbitMqCalls : bullMqCalls;
    return Object.assign(stack, await callsOf(stack, address.port, queue));
  }
  const { nodes, token, checkout } = address;
  const sdk = checkout === undefined ? { connect } : await loadSdk(checkout);
  const client = stack.use(await sdk.connect({ nodes, token }));
  await client.queues.create({ name: queue }, { ifNotExists: true });
  return Object.assign(stack, queueCalls(client, queue));
}

function createDirectory(stack: AsyncDisposableStack): string {
  return stack.use(mkdtempDisposableSync(join(tmpdir(), 'chasqui-rig-'))).path;
}

/** Chasqui as `start` runs it. With `checkout`, the clients use the SDK in that directory. */
export function chasqui(
  scale: Scale,
  start: (scale: Scale) => Promise<BenchBroker>,
  checkout?: string,
): StartContender {
  return async (stack) => {
    const disk = new SlowDisk(createDirectory(stack));
    const garbage = new GarbageCounter(createDirectory(stack));
    const environmentOf = () => ({ ...disk.environment, ...garbage.environment });
    const broker = stack.use(await start({ ...scale, environmentOf }));
    const { client, processes, profileFolder, folder, durability } = broker;
    // The token of a session would end before the run does.
    const { token } = await client.tokens.create({
      name: 'steady',
      rights: ['publish', 'consume', 'admin'],
    });
    const nodes = processes.map(({ url }) => url);
    const address = {
      client: 'chasqui',
      nodes,
      token,
      ...(checkout !== undefined && { checkout }),
    } as const;
    const crashAndRestart = async () => {
      await Promise.all(processes.map((node) => node.end('SIGKILL')));
      await Promise.all(processes.map((node) => node.start()));
    };
    return {
      address,
      disk,
      garbage,
      directory: folder,
      processes,
      profileFolder,
      durability,
      crashAndRestart,
    };
  };
}

function rival(
  client: 'rabbitMq' | 'bullMq',
  start: (servers: RivalServers) => Promise<number>,
): StartContender {
  return async (stack) => {
    const disk = new SlowDisk(createDirectory(stack));
    const servers = stack.use(new RivalServers(disk.environment));
    const address = { client, port: await start(servers) };
    const { directory, processes, profileFolder } = servers;
    return {
      address,
      disk,
      directory,
      processes,
      profileFolder,
      crashAndRestart: () => servers.crashAndRestart(),
    };
  };
}

export const rabbitMq = (nodes: number) =>
  rival('rabbitMq', (servers) => startRabbitMq(servers, nodes));

export const bullMq = rival('bullMq', startRedis);
