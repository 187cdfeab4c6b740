// Opens the frozen data of earlier releases. Each fixture is a `.tgz` file in this directory.
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { supportedFeatureLevel } from '../../../proto/log/feature-level.ts';
import { MemoryStorageAdapter } from '../../../storage-adapters/memory-storage-adapter.ts';
import { openStorage } from '../../../storage-adapters/open-storage.ts';
import type { StorageAdapter } from '../../../storage-adapters/storage-adapter.ts';
import {
  type Chasqui,
  connect,
  type QueueClient,
  type ReceivedMessage,
  type SubscriptionClient,
} from '../../../tui/client/client.ts';
import { copyPartition } from '../../admin/copy-store.ts';
import { type NodeSettings, startNode } from '../../main.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { adminToken } from '../rig/test-users.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { testNodeSettings } from '../rig/with-node.ts';

export function unpackFixture(name: string, directory: string): void {
  execFileSync('tar', ['-xzf', `broker/test/compat/${name}.tgz`, '-C', directory]);
}

/**
 * Runs `body` with an unpacked fixture, while this process's clock runs from `date`. A stored delay,
 * lease or token would otherwise end one day.
 */
export function withFixture<T>(
  name: string,
  date: string,
  body: (directory: string) => Promise<T>,
): Promise<T> {
  const { now } = Date;
  const shiftMs = Date.parse(date) - now();
  Date.now = () => now() + shiftMs;
  return withTemporaryDirectory((directory) => {
    unpackFixture(name, directory);
    return body(directory);
  }).finally(() => {
    Date.now = now;
  });
}

export interface UpgradedNode {
  readonly admin: Chasqui;
  /** The admin's access token. */
  readonly token: string;
  /** The node's first address. */
  readonly nodes: string;
  readonly addresses: readonly string[];
}

/** Starts this release in a data directory. Runs `body` once the feature level has risen. */
export async function withUpgradedNode<T>(
  data: string,
  settings: Partial<NodeSettings>,
  body: (node: UpgradedNode) => Promise<T>,
): Promise<T> {
  const running = await startNode(testNodeSettings(data, settings));
  try {
    const { addresses } = running;
    const nodes = addresses[0]!;
    const token = await adminToken(nodes, data);
    await using admin = await connect({ nodes, token });
    await waitUntil(
      'the level rises',
      async () => (await admin.cluster()).featureLevel === supportedFeatureLevel,
    );
    return await body({ admin, token, nodes, addresses });
  } finally {
    await running.close();
  }
}

/** Starts this release on a frozen data directory, with a clock that runs from `date`. */
export function withOldStore(
  name: string,
  { date, ...settings }: Partial<NodeSettings> & { readonly date: string },
  body: (node: UpgradedNode) => Promise<void>,
): Promise<void> {
  return withFixture(name, date, (data) => withUpgradedNode(data, settings, body));
}

/** Copies a frozen store into `target`, for `withRuntime`. */
export function loadOldStore(
  name: string,
  target: StorageAdapter = new MemoryStorageAdapter(),
): Promise<StorageAdapter> {
  return withTemporaryDirectory(async (data) => {
    unpackFixture(name, data);
    const source = openStorage(`sqlite:${join(data, 'chasqui.db')}`);
    const { partitions } = await source.open();
    await target.open();
    try {
      for (const state of partitions) {
        await copyPartition(source, target, state);
      }
    } finally {
      await Promise.all([source.close(), target.close()]);
    }
    return target;
  });
}

/** Receives and acks messages. */
export async function take(
  group: QueueClient | SubscriptionClient,
  count: number,
): Promise<ReceivedMessage[]> {
  const taken: ReceivedMessage[] = [];
  for await (const message of group.receive()) {
    await message.ack();
    if (taken.push(message) === count) {
      break;
    }
  }
  return taken;
}
