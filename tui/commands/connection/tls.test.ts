import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { makeDevCertificates } from '../../../broker/admin/dev-certificates.ts';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import { connect } from '../../client/client.ts';
import { ContextStore } from '../../client/contexts/context-store.ts';
import { runCommandLine, runUntilError, withCommands } from '../test/with-commands.ts';

test('a context remembers its CA, also for --url, --ca adds to it, and an unknown CA is refused', () =>
  withTemporaryDirectory(async (directory) => {
    const made = makeDevCertificates({
      directory,
      nodes: ['n1'],
      hosts: ['127.0.0.1'],
      now: Date.now(),
    });
    process.env.CHASQUI_CA = made.ca;
    const tls = { ...made.nodes.get('n1')!, ca: made.ca };
    await withCommands(
      async ({ url, directory: home, run }) => {
        delete process.env.CHASQUI_CA;
        assert.match(url, /^https:/);
        assert.is((await run('queue create orders')).exitCode, 0);
        await using client = await connect();
        await client.queue('orders').send({ payload: 'a secret' });
        assert.is((await run('queue receive orders --ack')).rows[0].payload, 'a secret');

        const { token } = (await run('token create ci --consume')).rows[0];
        const known = await run(`whoami --url ${url} --token ${token}`);
        assert.is(known.rows[0]?.username, 'ana', known.err);
        process.env.CHASQUI_CONFIG_DIR = join(home, 'empty');
        const stranger = await runUntilError(/authority.*unreachable/, `queue ls --url ${url}`);
        process.env.CHASQUI_CONFIG_DIR = join(home, 'config');
        assert.is(stranger.exitCode, 7, stranger.err);
        assert.match(stranger.err, /its certificate is signed by an unknown authority/);
        assert.is(
          (await run(`cluster status --url ${url} --ca ${made.ca} --context x`)).exitCode,
          2,
        );
        assert.is((await run(`queue ls --url ${url} --ca ${join(home, 'missing')}`)).exitCode, 2);

        await new ContextStore().save(
          'bare',
          { nodes: [url], accessToken: token },
          { makeCurrent: true },
        );
        assert.is(
          (await runUntilError(/unreachable/, 'whoami')).exitCode,
          7,
          'this context has no CA',
        );
        for (const how of ['', ' --context bare', ` --token ${token}`]) {
          assert.is((await run(`whoami --ca ${made.ca}${how}`)).exitCode, 0, how);
          assert.is((await run(`whoami${how}`, { env: { CHASQUI_CA: made.ca } })).exitCode, 0, how);
        }

        assert.is((await run(`login --data ${join(home, 'data')}`)).exitCode, 0);
        assert.is((await runCommandLine('whoami --context local')).rows[0].admin, true);
      },
      { listen: ['https://127.0.0.1:0'], tls },
    );
  }));

test.run();
