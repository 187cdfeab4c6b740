import { copyFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { makeDevCertificates } from '../../../broker/admin/dev-certificates.ts';
import { startNode } from '../../../broker/main.ts';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { testNodeSettings } from '../../../broker/test/rig/with-node.ts';
import { withCommands } from '../test/with-commands.ts';
import { readNodeFile } from './find-local-node.ts';

const yearMs = 365 * 24 * 3600_000;

/** Creates a CA and a node's certificate in `directory`, as on the day `now`. */
function makeTls(directory: string, host = '127.0.0.1', now = Date.now()) {
  const { ca, nodes } = makeDevCertificates({ directory, nodes: ['n1'], hosts: [host], now });
  return { ca, ...nodes.get('n1')! };
}

function startTlsNode(data: string, tls: ReturnType<typeof makeTls>) {
  const listen = ['https://127.0.0.1:0'];
  return startNode(testNodeSettings(data, { store: 'memory:', listen, tls }));
}

test('login --data says why it refuses the certificate of a node that runs', () =>
  withCommands(async ({ directory, run }) => {
    const at = (name: string) => join(directory, name);
    const cases = [
      [makeTls(at('old'), undefined, Date.now() - 2 * yearMs), 'certificate has expired'],
      [makeTls(at('early'), undefined, Date.now() + yearMs), 'certificate is not yet valid'],
      [makeTls(at('elsewhere'), '127.0.0.2'), "does not match certificate's altnames"],
      [{ ...makeTls(at('one')), ca: makeTls(at('other')).ca }, 'unable to verify'],
    ] as const;

    for (const [tls, reason] of cases) {
      const node = await startTlsNode(at('tls-data'), tls);
      const ran = await run(['login', '--data', at('tls-data')]).finally(() => node.close());

      assert.is(ran.exitCode, 7);
      assert.match(ran.err, `runs at ${node.addresses[0]}, but its certificate is refused`);
      assert.match(ran.err, reason);
    }
  }));

test('login --data trusts the CA that a running node has loaded since its start', () =>
  withCommands(async ({ directory, run }) => {
    const data = join(directory, 'tls-data');
    const tls = makeTls(join(directory, 'old'));
    const renewed = makeTls(join(directory, 'new'));
    const node = await startTlsNode(data, tls);
    try {
      for (const part of ['ca', 'cert', 'key'] as const) {
        copyFileSync(renewed[part], tls[part]);
      }
      node.renewCertificates();
      const ca = readFileSync(renewed.ca, 'utf8');
      await waitUntil('node.json has the CA', async () => (await readNodeFile(data))?.ca === ca);

      const ran = await run(['login', '--data', data]);
      assert.is(ran.exitCode, 0, ran.err);
    } finally {
      await node.close();
    }
  }));

test.run();
