import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeSettings, RunningNode } from '../../main.ts';
import { withTemporaryDirectory } from './temporary-directory.ts';
import { adminToken, registerUser } from './test-users.ts';

export interface TestNode {
  /** `http://127.0.0.1:PORT` */
  readonly address: string;
  /** Access token of an ordinary user. */
  readonly token: string;
  readonly adminToken: string;
  readonly data: string;
  readonly running: RunningNode;
}

/**
 * Default settings of a test node: few partitions, cheap password hashes, no log, a free port and a
 * store in `data`.
 */
export function testNodeSettings(data: string, changes: Partial<NodeSettings> = {}): NodeSettings {
  return {
    node: 'node1',
    data,
    store: `sqlite:${join(data, 'chasqui.db')}`,
    listen: ['http://127.0.0.1:0'],
    partitions: 4,
    localAdmin: true,
    registration: 'open',
    logLevel: 'silent',
    insecure: false,
    hashCost: { memoryKib: 64, passes: 2, parallelism: 1 },
    ...changes,
  };
}

/**
 * Runs `body` with a real node in this process. Fails if the closed node does not release its
 * address.
 */
export async function withNode<T>(
  changes: Partial<NodeSettings>,
  body: (node: TestNode) => Promise<T>,
): Promise<T> {
  // Loaded late: many tests need only the settings.
  const { startNode } = await import('../../main.ts');
  return withTemporaryDirectory(async (data) => {
    const running = await startNode(testNodeSettings(data, changes));
    const address = running.addresses[0]!;
    let result: T;
    try {
      const token = await registerUser(address);
      result = await body({
        address,
        token,
        adminToken: await adminToken(address, data),
        data,
        running,
      });
    } finally {
      await running.close();
    }
    if (existsSync(join(data, 'node.json'))) {
      throw new Error('the closed node still says where it is');
    }
    if (await responds(address)) {
      throw new Error(`the closed node still responds at ${address}`);
    }
    return result;
  });
}

async function responds(address: string): Promise<boolean> {
  return fetch(`${address}/healthz`, { headers: { connection: 'close' } }).then(
    () => true,
    () => false,
  );
}
