import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { extname, join } from 'node:path';
import type { Cluster } from '../../proto/http/cluster.ts';
import { limits } from '../../proto/limits.ts';
import { type Chasqui, connect } from '../../tui/client/client.ts';
import {
  type ProcessSettings,
  withNodeSettings,
} from '../../tui/commands/serve/v8-and-malloc-settings.ts';
import type { NodeSettings } from '../main.ts';
import { withZooKeeper, type ZooKeeperEnsemble } from '../test/rig/cluster/with-zookeeper.ts';
import { waitUntil } from '../test/rig/wait-until.ts';
import type { NodeRequest } from './bench-node.ts';
import type { Scale } from './harness/benchmark.ts';
import { createQueues } from './harness/create-queues.ts';

const program = join(import.meta.dirname, `bench-node${extname(import.meta.filename)}`);

/** The process of one node. */
export class BenchProcess {
  #settings: NodeSettings;
  readonly #process: ProcessSettings;
  #child!: ChildProcess;

  constructor(
    settings: NodeSettings,
    heapMegabytes?: number,
    environmentOf?: Scale['environmentOf'],
  ) {
    this.#settings = settings;
    this.#process = withNodeSettings({
      execArgv: heapMegabytes === undefined ? [] : [`--max-old-space-size=${heapMegabytes}`],
      env: { ...process.env, ...environmentOf?.(settings.node) },
    });
  }

  get pid(): number {
    return this.#child.pid!;
  }

  get url(): string {
    return this.#settings.listen[0]!;
  }

  get name(): string {
    return this.#settings.node;
  }

  /** Resolves when the node serves. A second start uses the same address and data. */
  async start(): Promise<void> {
    this.#child = fork(program, [JSON.stringify(this.#settings)], {
      ...this.#process,
      stdio: ['ignore', 2, 2, 'ipc'],
    });
    const [url] = await Promise.race([once(this.#child, 'message'), once(this.#child, 'exit')]);
    if (typeof url !== 'string') {
      throw new Error(`the node ended with code ${url}`);
    }
    this.#settings = { ...this.#settings, listen: this.#settings.listen.with(0, url) };
  }

  async ask(request: NodeRequest, settings?: NodeSettings): Promise<string> {
    this.#child.send([request, settings]);
    return (await once(this.#child, 'message'))[0];
  }

  /** Stops the process with its connections open. To other nodes that looks like a pulled cable. */
  freeze(): void {
    this.#child.kill('SIGSTOP');
  }

  async end(signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    if (this.#child.exitCode !== null || this.#child.signalCode !== null) {
      return;
    }
    this.#child.kill(signal);
    await once(this.#child, 'exit');
  }
}

export function nodeSettings(data: string, changes: Partial<NodeSettings>): NodeSettings {
  return {
    node: 'bench',
    data,
    store: `sqlite:${join(data, 'chasqui.db')}`,
    acceptWeakDurability: true, // The report shows weak settings.
    listen: ['http://127.0.0.1:0'],
    partitions: limits.partitionsDefault,
    localAdmin: false,
    registration: 'open',
    logLevel: 'warn',
    insecure: false,
    ...changes,
  };
}

/** The user that every benchmarked broker has. */
export const account = { username: 'bench', password: 'only for measuring' };

/** Registers a user and connects as that user. `token` is for calls without the SDK. */
export async function openSession(nodes: readonly string[], ca?: string) {
  await using anonymous = await connect({ nodes, ca });
  await anonymous.users.register(account);
  return await logIn(nodes, account, ca);
}

/** Connects as a user who exists. */
export async function logIn(
  nodes: readonly string[],
  account: { username: string; password: string },
  ca?: string,
) {
  await using anonymous = await connect({ nodes, ca });
  // A login gives no refresh token until the catalog of a new cluster can commit.
  const tryOnce = () =>
    anonymous.sessions.logIn(account).then((tokens) => tokens.refreshToken !== undefined && tokens);
  const { refreshToken, accessToken } = await waitUntil('a session is stored', tryOnce, {
    everyMs: 1_000,
  });
  return { client: await connect({ nodes, refreshToken, ca }), token: accessToken };
}

export type BenchBroker = Awaited<ReturnType<typeof startBroker>>;

/** The queue that every benchmarked broker has from its start. */
export const queue = 'orders';

/**
 * Starts one process for each of `nodes`, and a client. Disposing of the result ends them and
 * removes their data.
 */
export async function startBroker(
  { profileFolder, heapMegabytes, environmentOf }: Partial<Scale>,
  nodes: readonly Partial<NodeSettings>[] = [{}],
) {
  await using stack = new AsyncDisposableStack();
  const folder = mkdtempSync(join(tmpdir(), 'chasqui-'));
  const remove = () => rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  stack.use(atExit(remove)); // A backlog is too large to leave behind after Ctrl-C.
  stack.defer(remove);
  const processes = nodes.map(
    (changes) =>
      new BenchProcess(
        nodeSettings(join(folder, changes.node ?? ''), changes),
        heapMegabytes,
        environmentOf,
      ),
  );
  for (const node of processes) {
    stack.defer(() => node.end('SIGKILL'));
  }
  await Promise.all(processes.map((node) => node.start()));
  const session = await openSession(processes.map(({ url }) => url));
  const { storage } = await inSync(stack.use(session.client));
  const durability = { store: storage.kind, ...storage.durability };
  await createQueues(session.client, [queue]);
  const { url } = processes[0]!;
  return Object.assign(stack.move(), session, {
    url,
    processes,
    folder,
    profileFolder,
    durability,
  });
}

/** The node's heap and buffers after a collection, in KB. */
export async function memoryOf({ processes }: BenchBroker): Promise<number> {
  const { heapUsed, arrayBuffers } = JSON.parse(await processes[0]!.ask('memory'));
  return (heapUsed + arrayBuffers) / 1024;
}

/** The addresses of a node, in the order of its setting `listen`. A single node needs no name. */
export function addressesOf({ folder }: BenchBroker, node = ''): string[] {
  return JSON.parse(readFileSync(join(folder, node, 'node.json'), 'utf8')).addresses;
}

/** The MQTT address of a node, whose second address it must be. */
export const mqttUrlOf = (broker: BenchBroker, node?: string): string =>
  addressesOf(broker, node)[1]!;

/** Waits until every partition has a leader and all its replicas. */
export function inSync(client: Chasqui): Promise<Cluster> {
  const check = async () => {
    const map = await client.cluster();
    return map.underReplicated === 0 && map.nodes.every(({ live }) => live) && map;
  };
  return waitUntil('all replicas are in sync', check, { deadlineMs: 120_000 });
}

export function startCluster(scale: Scale, ...cluster: Parameters<typeof clusterSettings>) {
  return startBroker(scale, clusterSettings(...cluster));
}

/**
 * The settings of nodes that confirm with two of three replicas: three, or one for each of `zones`.
 * `name` is the path in ZooKeeper and must be new.
 */
export function clusterSettings(
  ensemble: ZooKeeperEnsemble,
  name: string,
  partitions?: number,
  zones: readonly string[] = [],
) {
  const expectNodes = zones.length || 3;
  const peers = {
    peerListen: '127.0.0.1:0',
    peerAdvertise: undefined,
    secret: 'only for measuring',
    tls: undefined,
  };
  const cluster = {
    ...peers,
    coordinator: ensemble.url(`/${name}`),
    expectNodes,
    copies: 3,
    minInSync: 2,
  };
  // At any other log level the nodes would report each node that the bench kills.
  const shared = { partitions: partitions ?? limits.partitionsDefault, logLevel: 'fatal' };
  return Array.from({ length: expectNodes }, (_, index) => {
    return { ...shared, node: `${name}${index + 1}`, cluster: { ...cluster, zone: zones[index] } };
  });
}

/**
 * Runs ZooKeeper with Debian's tick time, because the session timeout is part of what is measured.
 */
export function withBenchZooKeeper<T>(
  body: (ensemble: ZooKeeperEnsemble) => Promise<T>,
): Promise<T> {
  return withZooKeeper({ tickMs: 2_000 }, async (ensemble) => {
    using _kill = atExit(() => {
      for (const server of ensemble.servers) {
        server.killNow();
      }
    });
    return await body(ensemble);
  });
}

const cleanUps = new Set<() => void>();
process.once('exit', () => {
  for (const cleanUp of [...cleanUps].reverse()) {
    cleanUp();
  }
});

/** Runs `cleanUp` if the process exits before the result is disposed of. The newest runs first. */
export function atExit(cleanUp: () => void): Disposable {
  cleanUps.add(cleanUp);
  return { [Symbol.dispose]: () => cleanUps.delete(cleanUp) };
}
