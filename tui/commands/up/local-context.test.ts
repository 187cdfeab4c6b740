import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { startNode } from '../../../broker/main.ts';
import { testNodeSettings } from '../../../broker/test/rig/with-node.ts';
import { ContextStore } from '../../client/contexts/context-store.ts';
import { closedUrl, withCommands } from '../test/with-commands.ts';

test('up takes the context local only if no other broker responds there', () =>
  withCommands(
    async ({ url, directory, run }) => {
      const up = async (name: string) =>
        (await run(['up', '--data', join(directory, name)])).rows[0].context;
      await new ContextStore().save(
        'local',
        { nodes: [await closedUrl()], cluster: 'gone' },
        { makeCurrent: true },
      );
      assert.is(await up('data'), 'local');
      const other = await startNode(
        testNodeSettings(join(directory, 'other'), { store: 'memory:', localAdmin: true }),
      );
      try {
        assert.equal(
          [await up('other'), await up('other'), await up('data')],
          ['local-2', 'local-2', 'local'],
        );
      } finally {
        await other.close();
      }
      assert.equal((await run('whoami')).rows[0].nodes, [url]);
    },
    { localAdmin: true },
  ));

test.run();
