import { join } from 'node:path';
import * as assert from 'uvu/assert';
import {
  withCoordinator,
  zookeeperPackages,
} from '../../../broker/test/rig/cluster/with-zookeeper.ts';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import { missingPackage, testUnless } from '../../../broker/test/rig/test-unless.ts';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { type Spawned, spawnChasqui } from '../test/spawn-chasqui.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

interface Start {
  /** The name of the data directory. */
  readonly data: string;
  /** The cluster to join. Undefined for a single node. */
  readonly cluster?: string;
  readonly options?: readonly string[];
}

interface StartRig {
  /** Runs `chasqui serve` and waits until it serves. */
  started(start: Start): Promise<Spawned>;
  /** The output and exit code of a node that refuses to start. */
  refusal(start: Start): Promise<{ readonly code: unknown; readonly said: string }>;
}

/** Provides a directory and a ZooKeeper for starting one-node clusters. */
function withStartRig(body: (rig: StartRig) => Promise<void>): Promise<void> {
  return withCoordinator((coordinator) =>
    withTemporaryDirectory(async (directory) => {
      const spawned: Spawned[] = [];
      const serve = ({ data, cluster, options = [] }: Start) => {
        const nodeArgs = [
          `--data=${join(directory, data)}`,
          '--listen=http://127.0.0.1:0',
          '--log-level=silent',
        ];
        const among = [
          `--coordinator=${coordinator}-${cluster}`,
          '--peer-listen=127.0.0.1:0',
          '--expect-nodes=1',
        ];
        const args = ['serve', ...nodeArgs, ...(cluster === undefined ? [] : among), ...options];
        const process = spawnChasqui(args, {
          env: { CHASQUI_NODE_CLUSTER_SECRET: 'a secret of tests' },
        });
        spawned.push(process);
        return process;
      };
      try {
        await body({
          started: async (start) => {
            const process = serve(start);
            await waitUntil('it serves', () => process.out() !== '');
            return process;
          },
          refusal: async (start) => {
            const { ended, err } = serve(start);
            return { code: await ended, said: err() };
          },
        });
      } finally {
        for (const { child } of spawned) {
          child.kill('SIGKILL');
        }
      }
    }),
  );
}

async function stop({ child, ended }: Spawned): Promise<void> {
  child.kill('SIGTERM');
  assert.is(await ended, 0);
}

test('a node that does not fit its cluster refuses to start, and says why in one sentence', () =>
  withStartRig(async ({ started, refusal }) => {
    await stop(await started({ data: 'alone', options: ['--partitions=4'] }));
    const first = await started({
      data: 'first',
      cluster: 'a',
      options: ['--node=n1', '--partitions=4'],
    });

    const foreign = await refusal({ data: 'alone', cluster: 'a', options: ['--node=n2'] });
    assert.match(
      foreign.said,
      /^chasqui: The store belongs to cluster \S+, and this is \S+\. \(data_in_use\)\n$/,
    );
    const other = await refusal({
      data: 'second',
      cluster: 'a',
      options: ['--node=n2', '--partitions=8'],
    });
    assert.match(
      other.said,
      /^chasqui: There are 4 partitions, not 8: .* leave --partitions out\. \(usage\)\n$/,
    );

    await stop(first);
    const taken = await refusal({ data: 'first', cluster: 'a', options: ['--node=n4'] });
    assert.match(taken.said, /^chasqui: The store is that of node n1: start it with --node n1, or/);
    assert.equal([foreign.code, other.code, taken.code], [6, 2, 6]);
  }));

test.run();
