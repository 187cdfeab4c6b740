import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { connect } from '../../../tui/client/client.ts';
import { startNode } from '../../main.ts';
import { databasePackages, databases } from '../rig/databases/database-nodes.ts';
import { withRoundTrips } from '../rig/network/round-trips.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { testNodeSettings, withNode } from '../rig/with-node.ts';

const test = testUnless(missingPackage(...databasePackages));

const partitions = limits.partitionsDefault;

/** Creates a store with enough queues to use all partitions, each with a message. */
const fillStore = (store: string) =>
  withNode({ store, partitions }, async ({ address, token }) => {
    await using chasqui = await connect({ nodes: address, token });
    const filled = Array.from({ length: 100 }, async (_, index) => {
      await chasqui.queues.create({ name: `jobs-${index}` });
      await chasqui.queue(`jobs-${index}`).send({ payload: index });
    });
    await Promise.all(filled);
  });

for (const [name, withServer] of Object.entries(databases)) {
  test(`a start on ${name} takes at most 100 round trips in a row`, () =>
    withServer(async (server) => {
      const database = await server.createDatabase();
      await fillStore(server.url(database));

      await withRoundTrips(server.port, (host, count) =>
        withTemporaryDirectory(async (data) => {
          const store = server.url(database, host);
          const node = await startNode(testNodeSettings(data, { store, partitions }));
          const roundTrips = count();
          await node.close();
          assert.ok(roundTrips <= 100, `it took ${roundTrips}`);
        }),
      );
    }));
}

test.run();
