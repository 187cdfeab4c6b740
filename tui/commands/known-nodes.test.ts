import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../broker/test/rig/temporary-directory.ts';
import { clusterPaths, userPaths } from '../../proto/http/paths.ts';
import {
  problem,
  type ScriptedRequest,
  type ScriptedResponse,
} from '../client/test/scripted-node.ts';
import { type ClusterRig, withCluster } from '../client/test/with-cluster.ts';
import { withEnvironment } from '../client/test/with-environment.ts';
import { runCommandLine, runUntilError } from './test/with-commands.ts';

/** Accepts every login and reports who is logged in. */
function serve({ path }: ScriptedRequest): ScriptedResponse {
  const expiresAt = new Date(Date.now() + 900_000).toISOString();
  if (path === clusterPaths.readyz) {
    return { body: { status: 'ok' } };
  }
  if (path === userPaths.sessions) {
    return { status: 201, body: { accessToken: 'a1', refreshToken: 'r1', expiresAt } };
  }
  if (path === userPaths.me) {
    return {
      body: {
        username: 'eve',
        admin: false,
        disabled: false,
        createdAt: '2026-01-01T00:00:00.000Z',
      },
    };
  }
  return problem('route_not_found');
}

async function withCommandsOnCluster(
  action: (rig: ClusterRig & { urls: string[] }) => Promise<void>,
): Promise<void> {
  await withTemporaryDirectory((directory) =>
    withEnvironment({ CHASQUI_CONFIG_DIR: directory }, () =>
      withCluster(3, serve, (rig) => action({ ...rig, urls: rig.nodes.map(({ url }) => url) })),
    ),
  );
}

test('a login learns all nodes, so the first node may go down', () =>
  withCommandsOnCluster(async ({ nodes, urls: [first, ...others] }) => {
    const login = await runCommandLine(`login eve --password-stdin --url ${first}`, {
      stdin: 'secret word',
    });
    assert.equal(login.rows[0].nodes, [first, ...others]);
    const [listed] = (await runCommandLine('context ls')).rows;
    assert.equal([listed.nodes, listed.learned], [[first], others]);
    await nodes[0]!.stop();
    const { exitCode, err, rows } = await runCommandLine('whoami');
    assert.equal([exitCode, err, rows[0].username], [0, '', 'eve']);
  }));

test('logging out and in again keeps what was learned; another address begins anew', () =>
  withCommandsOnCluster(async ({ nodes, urls: [first, ...others] }) => {
    const context = async () => (await runCommandLine('context ls')).rows[0];
    const login = (where: string) =>
      runCommandLine(`login eve --password-stdin --context c ${where}`.trim(), {
        stdin: 'secret word',
      });
    await login(`--url ${first}`);
    assert.is((await runCommandLine('logout')).exitCode, 0);
    assert.is((await context()).loggedIn, false);
    await nodes[0]!.stop();
    assert.is((await login('')).exitCode, 0, 'through what was learned');
    assert.equal((await context()).learned.length, 2);
    assert.is((await login(`--url ${others[0]}`)).exitCode, 0);
    const { nodes: named, learned } = await context();
    assert.equal([named, learned.includes(others[1])], [[others[0]], true]);
  }));

test('with several addresses, one that is down is skipped silently', () =>
  withCommandsOnCluster(async ({ nodes, urls: [first, second] }) => {
    await nodes[0]!.stop();
    for (let n = 0; n < 6; n++) {
      const env = { ...process.env, CHASQUI_URL: `${first}, ${second}`, CHASQUI_TOKEN: 't' };
      for (const ran of [
        await runCommandLine('whoami', { env }),
        await runCommandLine(`whoami --url ${first},${second} --token t`),
      ]) {
        assert.equal([ran.exitCode, ran.err], [0, '']);
      }
    }
  }));

test('when none can be reached the exit code is 7 and each address is named with its reason', () =>
  withCommandsOnCluster(async ({ nodes, urls }) => {
    await Promise.all(nodes.map((node) => node.stop()));
    const allRefused = new RegExp(`(connection refused.*){${urls.length}}`);
    const { exitCode, err } = await runUntilError(
      allRefused,
      `whoami --url ${urls.join()} --token t --quiet`,
    );
    assert.is(exitCode, 7);
    for (const url of urls) {
      assert.ok(err.includes(`${url}: connection refused`), err);
    }
  }));

test.run();
