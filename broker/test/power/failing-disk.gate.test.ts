import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { connect } from '../../../tui/client/client.ts';
import { spawnChasqui } from '../../../tui/commands/test/spawn-chasqui.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { testUnless } from '../rig/test-unless.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { type NodeProcess, withNodeProcess } from '../rig/with-node-process.ts';
import { Random } from '../simulation/random.ts';
import { withPower } from './powered-nodes.ts';
import { missingPowerCuts } from './synced-disk.ts';

const test = testUnless(missingPowerCuts());

/** The `--accept-storage` code of a node that refuses to start although its store is intact. */
async function codeOfRefusal(node: NodeProcess): Promise<string> {
  const refusal = await node.restart().then(
    () => 'it serves',
    (error: Error) => error.message,
  );
  const [, code] =
    /The store failed at .*SQLITE_IOERR.*--accept-storage (\w+)\./.exec(refusal) ?? [];
  assert.ok(code, refusal);
  const verified = spawnChasqui(['storage', 'verify', '--data', node.data], {
    env: node.environment,
  });
  assert.is(await verified.ended, 0, verified.err());
  assert.match(
    verified.err(),
    `The data is intact. If you trust the disk, start the node once with --accept-storage ${code}.`,
  );
  return code;
}

test('a node whose disk fails a sync stops, begins again when that is accepted, and loses nothing in a power cut', () =>
  withTemporaryDirectory((directory) =>
    withNodeProcess({}, async (node) => {
      const fails = join(directory, 'fails');
      await withPower([node], { POWER_FAILS: fails }, async (powered) => {
        const client = () => connect({ nodes: node.address, token: node.token });
        const send = async (from: number) => {
          await using sender = await client();
          for (let n = from; n < from + 30; n++) {
            await sender.queue('orders').send({ payload: n });
          }
        };
        await using admin = await client();
        await admin.queues.create({ name: 'orders' });
        await send(0);
        writeFileSync(fails, '');
        const stop = new AbortController();
        const refused = admin
          .queue('orders')
          .send({ payload: 'doubtful' }, { signal: stop.signal })
          .catch((error) => error);
        await waitUntil('the node has given up', () => /cannot go on.*\n?/.test(node.output));
        assert.match(node.output, /SQLITE_IOERR/);
        await waitUntil('the node has ended', () => !node.runs);
        stop.abort();
        assert.instance(await refused, Error, 'the send is not confirmed');
        rmSync(fails);
        await node.restart({ acceptStorage: await codeOfRefusal(node) });
        await send(30);
        await powered.cut(new Random(1));
        await using reader = await client();
        const { messages } = await reader.queue('orders').browse({ state: 'ready', limit: 100 });
        const seen = new Set(messages.map(({ payload }) => payload));
        for (let n = 0; n < 60; n++) {
          assert.ok(seen.has(n), `${n} was confirmed`);
        }
      });
    }),
  ));

test.run();
