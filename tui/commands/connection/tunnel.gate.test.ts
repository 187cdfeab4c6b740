import * as assert from 'uvu/assert';
import { withCluster } from '../../../broker/test/rig/cluster/with-cluster.ts';
import { zookeeperPackages } from '../../../broker/test/rig/cluster/with-zookeeper.ts';
import { withProxy } from '../../../broker/test/rig/network/with-proxy.ts';
import { missingPackage, testUnless } from '../../../broker/test/rig/test-unless.ts';
import { withNode } from '../../../broker/test/rig/with-node.ts';
import { ContextStore } from '../../client/internal.ts';
import { password, runCommandLine, runUntilError, withCommands } from '../test/with-commands.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

async function run(command: string) {
  const { exitCode, err, rows } = await runCommandLine(command, { stdin: password });
  assert.is(exitCode, 0, `${command}: ${err}`);
  return rows;
}

/** Gives a broker the user eve with one message in `jobs`, and saves her login as `context`. */
async function prepare(url: string, context: string): Promise<void> {
  await run(`register eve --password-stdin --url ${url}`);
  await run(`login eve --password-stdin --url ${url} --context ${context}`);
  await run('queue create jobs');
  await run('queue send jobs x');
}

/** Logs in and purges several times, because a command may begin at any of its addresses. */
async function expectOnlyServerPurged(): Promise<void> {
  for (let n = 0; n < 8; n++) {
    await run('login eve --password-stdin --context server');
    await run('queue purge jobs --yes --context server');
  }
  assert.is((await run('queue browse jobs --context server')).length, 0);
  assert.is((await run('queue browse jobs --context laptop')).length, 1);
}

async function expectNoLogin(otherUrl: string): Promise<void> {
  const reason = new RegExp(`${otherUrl}: it belongs to another broker`);
  const login = 'login eve --password-stdin --context server';
  const { err } = await runUntilError(reason, login, { stdin: password });
  assert.match(err, reason, err);
}

/** Adds a learned address to the context `server`, as 0.6.0 did. */
async function saveAsOlderRelease(url: string): Promise<void> {
  const store = new ContextStore();
  const { context } = await store.get('server');
  await store.save('server', { ...context, learned: [url] });
}

test("through a tunnel, commands never reach the laptop's broker on the server's port", () =>
  withCommands((laptop) =>
    withNode({}, async (server) => {
      // On two machines, both brokers would listen on the same address.
      (server.running.addresses as string[])[0] = laptop.url;
      await prepare(laptop.url, 'laptop');
      await withProxy(server.address, async (tunnel) => {
        await prepare(tunnel.address, 'server');
        assert.is((await run('cluster status'))[0].nodes[0].address, laptop.url);
        assert.equal((await run('whoami'))[0].nodes, [tunnel.address]);
        await expectOnlyServerPurged();

        await saveAsOlderRelease(laptop.url);
        await expectOnlyServerPurged();
      });

      await saveAsOlderRelease(laptop.url);
      await expectNoLogin(laptop.url);
    }),
  ));

test("commands fail over within a cluster, but never to another broker at a node's address", () =>
  withCommands((laptop) =>
    withCluster(
      async (cluster) => {
        await prepare(laptop.url, 'laptop');
        await withProxy(cluster.nodes.get('n1')!.address, ({ address }) =>
          prepare(address, 'server'),
        );
        await expectOnlyServerPurged();

        await cluster.end();
        await expectNoLogin(laptop.url);
      },
      { advertise: laptop.url },
    ),
  ));

test.run();
