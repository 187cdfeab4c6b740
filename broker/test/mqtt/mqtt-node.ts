import type { IConnectPacket } from 'mqtt-packet';
import { test } from 'uvu';
import type { StorageAdapter } from '../../../storage-adapters/storage-adapter.ts';
import { type NodeSettings, type RunningNode, startNode } from '../../main.ts';
import type { NodeRouter } from '../../router/node-router.ts';
import { SharedServer } from '../rig/databases/shared-server.ts';
import { metricsPage } from '../rig/http/metrics-page.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { adminToken, registerUser } from '../rig/test-users.ts';
import { testNodeSettings } from '../rig/with-node.ts';
import { PacketClient } from './packet-client.ts';

export const ana = { username: 'ana', password: Buffer.from('correct horse battery') };
export const admin = { user: 'admin', admin: true };

export const numbers = (count: number): string[] =>
  Array.from({ length: count }, (_, index) => String(index));

/** Replaces a member of an object until the result is disposed. */
export function replace<T extends object>(target: T, key: keyof T, value: unknown): Disposable {
  const before = target[key];
  Reflect.set(target, key, value);
  return { [Symbol.dispose]: () => void Reflect.set(target, key, before) };
}

/** A node in this process with an MQTT listener and the user `ana`. */
export class MqttNode {
  readonly running: RunningNode;
  readonly router: NodeRouter;
  readonly #adminToken: string;
  readonly #clients: PacketClient[] = [];

  constructor(running: RunningNode, token: string) {
    this.running = running;
    this.router = running.router as NodeRouter;
    this.#adminToken = token;
  }

  url(scheme = 'mqtt'): string {
    return this.running.addresses.find((address) => address.startsWith(`${scheme}:`))!;
  }

  /** Opens a socket without sending CONNECT. */
  open(version?: 3 | 4 | 5): PacketClient {
    this.#clients.push(new PacketClient(this.url(), version));
    return this.#clients.at(-1)!;
  }

  /** Connects, by default as `ana` with MQTT 5. */
  connect(options: Partial<IConnectPacket> = {}): Promise<PacketClient> {
    return this.open(options.protocolVersion).connect({ ...ana, ...options });
  }

  /** Makes a REST call as an admin, and returns the response's body. */
  async call(method: string, path: string, body?: object) {
    const headers = {
      authorization: `Bearer ${this.#adminToken}`,
      ...(body && { 'content-type': 'application/json' }),
    };
    const response = await fetch(`${this.url('http')}/v1${path}`, {
      method,
      headers,
      body: body ? JSON.stringify(body) : null,
    });
    const text = await response.text();
    if (!response.ok) {
      throw new Error(`${method} ${path}: ${text}`);
    }
    return text && JSON.parse(text);
  }

  /** Reads all metrics as an admin. */
  metrics(): Promise<string> {
    return metricsPage({ address: this.url('http'), token: this.#adminToken });
  }

  /** Reads the series `chasqui_mqtt_<name>`. */
  async metric(name: string): Promise<number> {
    const lines = (await (await fetch(`${this.url('http')}/metrics`)).text()).split('\n');
    return Number(
      lines.find((line) => line.startsWith(`chasqui_mqtt_${name} `))?.split(' ')[1] ?? 0,
    );
  }

  /** The problems that `client info` shows for a connected client of `ana`, as one text. */
  problemsOf(client: string): string {
    return JSON.stringify(this.router.clients.local?.get('ana', client)?.problems);
  }

  dropClients(): void {
    for (const { socket } of this.#clients.splice(0)) {
      socket.destroy();
    }
  }
}

export function withMqttNode(
  changes: Partial<NodeSettings>,
  body: (node: MqttNode) => Promise<void>,
  storage?: StorageAdapter,
): Promise<void> {
  return withTemporaryDirectory(async (data) => {
    const listen = ['http://127.0.0.1:0', 'mqtt://127.0.0.1:0'];
    const running = await startNode(
      testNodeSettings(data, { listen, logLevel: 'error', ...changes }),
      storage,
    );
    try {
      await registerUser(running.addresses[0]!);
      await body(new MqttNode(running, await adminToken(running.addresses[0]!, data)));
    } finally {
      await running.close();
    }
  });
}

/**
 * Returns a function that defines tests which share one node. Each test's clients are dropped when
 * it ends.
 */
export function testsOnOneNode(changes: Partial<NodeSettings> = {}, storage?: StorageAdapter) {
  const server = new SharedServer<MqttNode>((body) => withMqttNode(changes, body, storage));
  test.after(() => server.end());
  return (title: string, body: (node: MqttNode) => Promise<void>) =>
    test(title, async () => {
      const node = await server.get();
      await body(node).finally(() => node.dropClients());
    });
}
