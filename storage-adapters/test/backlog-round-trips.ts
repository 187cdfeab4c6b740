import * as assert from 'uvu/assert';
import { startNode } from '../../broker/main.ts';
import { withRoundTrips } from '../../broker/test/rig/network/round-trips.ts';
import { withTemporaryDirectory } from '../../broker/test/rig/temporary-directory.ts';
import { registerUser, userToken } from '../../broker/test/rig/test-users.ts';
import { testNodeSettings } from '../../broker/test/rig/with-node.ts';
import { connect } from '../../tui/client/client.ts';
import type { RegisterTest } from '../conformance/suite-harness.ts';
import { openStorage } from '../open-storage.ts';
import type { AppendBatch, StorageAdapter } from '../storage-adapter.ts';
import type { TestServer } from './server-stores.ts';
import { emptyDatabase } from './with-store.ts';

const jobs = 5_000;
const jobsPerCall = 100;

/** Splits a batch into batches of one entry. The store gives each a table row of its own. */
function oneByOne(batch: AppendBatch): AppendBatch[] {
  return batch.entries.map((entry, i) => ({
    ...batch,
    baseOffset: batch.baseOffset + i,
    streams: [batch.streams[i]!],
    crcs: [batch.crcs[i]!],
    entries: [entry],
  }));
}

const open = (url: string) => openStorage(url, { acceptWeakDurability: true });

/** Opens a store that stores each entry as if it had been sent alone. */
function openSplitting(url: string): StorageAdapter {
  const storage = open(url);
  const append = storage.append.bind(storage);
  storage.append = (batches) => append(batches.flatMap(oneByOne));
  return storage;
}

/** Runs `body` with a client of a node whose queues share one log. `user` returns its token. */
function withClient<T>(
  storage: StorageAdapter,
  user: (address: string) => Promise<string>,
  body: (chasqui: Awaited<ReturnType<typeof connect>>) => Promise<T>,
): Promise<T> {
  return withTemporaryDirectory(async (data) => {
    const node = await startNode(testNodeSettings(data, { partitions: 1 }), storage);
    try {
      const address = node.addresses[0]!;
      await using chasqui = await connect({ nodes: address, token: await user(address) });
      return await body(chasqui);
    } finally {
      await node.close();
    }
  });
}

/** Stores jobs of 1 KiB. Two messages of another queue follow each. */
function storeBacklog(url: string): Promise<void> {
  const job = { queue: 'jobs', payload: 'x'.repeat(1_024) };
  const other = { queue: 'other', payload: 1 };
  const messages = Array.from({ length: jobsPerCall }, () => [job, other, other]).flat();

  return withClient(openSplitting(url), registerUser, async (chasqui) => {
    await chasqui.queues.create({ name: 'jobs' });
    await chasqui.queues.create({ name: 'other' });
    for (let sent = 0; sent < jobs; sent += jobsPerCall) {
      await chasqui.messages.send(messages);
    }
  });
}

/** Registers the test of a real node's round trips to its database while a backlog is received. */
export function registerBacklog(test: RegisterTest, server: () => Promise<TestServer>): void {
  test('a backlog yields 50 jobs for each round trip, though each has its own row among those of another queue', async () => {
    const { rig, database, url } = await emptyDatabase(server);
    await storeBacklog(url);

    await withRoundTrips(rig.port, (host, count) =>
      withClient(open(rig.url(database, host)), userToken, async (chasqui) => {
        const before = count();
        for (let received = 0; received < jobs;) {
          const batch = await chasqui
            .queue('jobs')
            .receiveBatch({ max: jobsPerCall, leaseMs: 600_000 });
          received += batch.length;
        }

        const roundTrips = count() - before;
        assert.ok(jobs / roundTrips >= 50, `${jobs} jobs took ${roundTrips} round trips`);
      }),
    );
  });
}
