import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { runCommandLine } from '../../../tui/commands/test/with-commands.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { adminToken } from '../rig/test-users.ts';
import { unpackRelease } from './releases.ts';
import { addressOf, withOldNode } from './with-old-node.ts';

for (const commit of ['e2a567f4', '3654ef45'] as const) {
  test(`queue move works with a node of ${commit}, which refuses readyOnly`, () =>
    withTemporaryDirectory((data) =>
      withOldNode(unpackRelease(commit).program, data, async (admin) => {
        await admin.queues.create({ name: 'from' });
        await admin.queues.create({ name: 'to' });
        await admin.queue('from').send(Array.from({ length: 550 }, (_, payload) => ({ payload })));
        const url = addressOf(data);
        const env = { CHASQUI_CONFIG_DIR: data, CHASQUI_TOKEN: await adminToken(url, data) };

        const { rows, err } = await runCommandLine(`queue move from to --url ${url}`, { env });
        assert.equal(rows, [{ from: 'from', to: 'to', moved: 550, left: 0 }], err);
      }),
    ));
}

test.run();
