import { randomInt } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { zookeeperPackages } from '../../../../broker/test/rig/cluster/with-zookeeper.ts';
import { missingPackage, testUnless } from '../../../../broker/test/rig/test-unless.ts';
import { slowly, waitUntil } from '../../../../broker/test/rig/wait-until.ts';
import { spawnShell } from '../../test/spawn-chasqui.ts';
import { isReady } from '../find-local-node.ts';
import { withLocalCluster } from './test/with-local-cluster.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

for (const nodes of [['safe'], ['n1', 'n2', 'n3']]) {
  test(`the command that cert dev prints for ${nodes} serves REST and MQTT over TLS`, () =>
    withLocalCluster(async ({ directory, env }) => {
      const start = (line: string) => spawnShell(`cd '${directory}'; ${line}`, { env });
      const run = async (line: string) => {
        const { ended, out, err } = start(line);
        assert.is(await ended, 0, err());
        return JSON.parse(out());
      };
      // The printed ports are fixed, so the test takes a loopback address of its own.
      const host = `127.${randomInt(1, 255)}.${randomInt(255)}.1`;
      const { ca, commands } = await run(
        `chasqui cert dev --nodes ${nodes} --devices lamp --host ${host} --out 'my certs'`,
      );

      const up = start(commands.start);
      try {
        const isDecided = () => up.out() !== '' || up.child.exitCode !== null;
        await waitUntil('it serves', isDecided, slowly);
        const pem = readFileSync(join(directory, ca), 'utf8');
        for (const index of nodes.keys()) {
          assert.ok(await isReady(`https://${host}:${7443 + index}`, pem), up.err());
          assert.match(up.out(), `mqtts://${host}:${8883 + index}`);
        }

        assert.is((await run('chasqui whoami')).username, 'admin');
        assert.is((await run(commands.start)).attached, true);
      } finally {
        await start('chasqui down --data try-tls').ended;
        await up.ended;
      }
    }));
}

test.run();
