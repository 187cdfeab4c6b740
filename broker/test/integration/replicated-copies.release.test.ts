import { randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { sumOf } from '../../../proto/shared/sum.ts';
import { connect } from '../../../tui/client/client.ts';
import { type ClusterRig, withEmptyCluster } from '../rig/cluster/with-cluster.ts';
import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { compileLibrary, missingPreload } from '../rig/preloaded-library.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { registerUser } from '../rig/test-users.ts';

const test = testUnless(missingPreload() ?? missingPackage(...zookeeperPackages));

const nodes = ['n1', 'n2', 'n3'];
const payload = randomBytes(1_000_000);
const messageCount = 40;

/** Starts three nodes. Returns a function that reads how many bytes they have copied in all. */
async function startCountingNodes(rig: ClusterRig, directory: string): Promise<() => number> {
  const library = compileLibrary('rig/copied-bytes.c', directory);
  for (const node of nodes) {
    writeFileSync(join(directory, node), Buffer.alloc(8));
    rig.environments.set(node, { LD_PRELOAD: library, COPIED_BYTES: join(directory, node) });
  }

  await Promise.all(nodes.map((node) => rig.start(node)));
  rig.token = await registerUser(rig.nodes.get('n1')!.address);
  await rig.settled('n1');

  return () =>
    sumOf(nodes, (node) => Number(readFileSync(join(directory, node)).readBigUInt64LE()));
}

test('three nodes copy a megabyte at most 28 times between its send and its ack', () =>
  withTemporaryDirectory((directory) =>
    withEmptyCluster(async (rig) => {
      const copiedBytes = await startCountingNodes(rig, directory);
      const { body } = await rig.call('n1', 'POST', '/v1/queues', { name: 'films' });
      const { leader } = (await rig.map('n1')).partitions[body.partition]!;

      const { address } = rig.nodes.get(leader!)!;
      await using client = await connect({ nodes: address, learnNodes: false, token: rig.token });
      const queue = client.queue('films');
      const passMessages = async (count: number) => {
        for (let sent = 0; sent < count; sent++) {
          await queue.send({ payload });
          const [message] = await queue.receiveBatch({ waitMs: 20_000 });
          await message!.ack();
        }
      };

      // The first messages load code and grow buffers.
      await passMessages(10);
      const before = copiedBytes();
      await passMessages(messageCount);

      const copies = (copiedBytes() - before) / (messageCount * payload.length);
      assert.ok(copies > nodes.length, 'the library counts');
      assert.ok(copies <= 28, `${copies} copies`);
    }),
  ));

test.run();
