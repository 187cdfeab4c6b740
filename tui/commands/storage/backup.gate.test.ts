import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withExistingStore } from '../../../broker/admin/open-stopped-store.ts';
import { CatalogState } from '../../../broker/core/catalog/catalog-state.ts';
import { DataPartitionState } from '../../../broker/core/groups/data-partition-state.ts';
import { PartitionLog } from '../../../broker/core/log/partition-log.ts';
import type { StateMachine } from '../../../broker/core/log/state-machine.ts';
import { startNode } from '../../../broker/main.ts';
import { storedLog } from '../../../broker/runtime/store/read-stored-log.ts';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import { testNodeSettings, withNode } from '../../../broker/test/rig/with-node.ts';
import { catalogPartition } from '../../../proto/log/partition-hash.ts';
import { connect } from '../../client/client.ts';
import { runCommandLine } from '../test/with-commands.ts';

const senders = 20;
const messages = 1_000;

interface AppliedLog {
  readonly end: number;
  readonly hash: string;
}

/** Applies each partition's log up to its end, or up to the end in `until`. */
function statesOf(
  store: string,
  until?: ReadonlyMap<number, AppliedLog>,
): Promise<ReadonlyMap<number, AppliedLog>> {
  return withExistingStore(store, async (storage, { partitions }) => {
    const states = new Map<number, AppliedLog>();
    for (const state of partitions) {
      const { partition } = state;
      const end = until?.get(partition)?.end ?? state.end;
      const log = new PartitionLog<StateMachine>(
        partition === catalogPartition ? new CatalogState() : new DataPartitionState(),
      );
      for await (const rows of storedLog(storage, partition, 0, end)) {
        for (const { offset, bytes } of rows) {
          log.replay(offset, bytes);
        }
      }
      states.set(partition, { end, hash: String(log.state.hash()) });
    }
    return states;
  });
}

test('a backup that is made under load has every message that was confirmed before it, and a node starts after its restore', () =>
  withTemporaryDirectory(async (directory) => {
    const file = join(directory, 'backup.db');
    const confirmed: number[] = [];
    const token = await withNode({}, async ({ address, token, data }) => {
      await using client = await connect({ nodes: address, token });
      await client.queues.create({ name: 'orders' });
      const backUp = () => runCommandLine(['storage', 'backup', file, '--data', data]);
      const loaded = new AbortController();
      let next = 0;
      const send = async () => {
        while (!loaded.signal.aborted) {
          const n = next++;
          await client.queue('orders').send({ payload: n });
          confirmed.push(n);
          if (confirmed.length === messages) {
            before.resolve();
          }
        }
      };
      const before = Promise.withResolvers<void>();
      const sending = Array.from({ length: senders }, send);
      await before.promise;
      const promised = confirmed.length;
      const { exitCode, err } = await backUp();
      loaded.abort();
      await Promise.all(sending);
      assert.is(exitCode, 0, err);
      assert.ok(confirmed.length > promised, 'there was load');
      confirmed.length = promised;
      assert.match((await backUp()).err, /There is a file at .* already; name another one/);
      return token;
    });
    const store = `sqlite:${file}`;
    assert.is((await runCommandLine(['storage', 'verify', '--store', store])).exitCode, 0);
    const restored = join(directory, 'restored');
    await runCommandLine(['storage', 'restore', file, '--data', restored]);
    const node = await startNode(testNodeSettings(restored));
    try {
      await using client = await connect({ nodes: node.addresses[0]!, token });
      const received = new Set<unknown>();
      const { counts } = await client.queues.info('orders');
      for await (const message of client.queue('orders').receive()) {
        received.add(message.json());
        if (received.size === counts.ready) {
          break;
        }
      }
      assert.equal(
        confirmed.filter((n) => !received.has(n)),
        [],
      );
    } finally {
      await node.close();
    }
    assert.not.match(readdirSync(directory).join(), '.unfinished');
  }));

test('a backup comes to the same state as the store that it was made of while messages were sent and settled', () =>
  withTemporaryDirectory(async (directory) => {
    const file = join(directory, 'backup.db');
    const store = `sqlite:${join(directory, 'chasqui.db')}`;
    await withNode({ store }, async ({ address, token }) => {
      await using client = await connect({ nodes: address, token });
      await client.queues.create({ name: 'orders' });
      const orders = client.queue('orders');
      await Promise.all(Array.from({ length: messages }, (_, n) => orders.send({ payload: n })));
      const ended = new AbortController();
      const send = async () => {
        for (let n = 0; !ended.signal.aborted; n++) {
          await orders.send({ payload: n });
        }
      };
      const settle = async () => {
        for await (const message of orders.receive({ signal: ended.signal })) {
          await message.ack();
        }
      };
      const traffic = [
        send(),
        settle().catch((error: unknown) => assert.ok(ended.signal.aborted, String(error))),
      ];
      const { exitCode, err } = await runCommandLine(['storage', 'backup', file, '--store', store]);
      assert.is(exitCode, 0, err);
      ended.abort();
      await Promise.all(traffic);
    });
    const saved = await statesOf(`sqlite:${file}`);
    assert.ok(saved.size > 1);
    assert.equal(await statesOf(store, saved), saved);
  }));

test('without a store there is nothing to back up, and nothing is made', () =>
  withTemporaryDirectory(async (directory) => {
    const to = join(directory, 'backup.db');
    const { exitCode, err } = await runCommandLine([
      'storage',
      'backup',
      to,
      '--data',
      join(directory, 'none'),
    ]);
    assert.is(exitCode, 2);
    assert.match(err, /There is no store at .*chasqui\.db/);
    assert.not(existsSync(to));
    assert.match(
      (await runCommandLine(['storage', 'backup', to, '--store', 'redis://db/x'])).err,
      /For the store of a plugin, stop the node, and run chasqui storage copy/,
    );
  }));

test.run();
