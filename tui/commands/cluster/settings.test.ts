import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { runCommandLine } from '../test/with-commands.ts';

const nodes = [
  { live: true },
  { live: true },
  { live: true },
  { live: false },
  { live: true, draining: true },
];

/**
 * Runs `cluster settings` as an admin at a fake node with these settings. Returns the result and
 * the patches sent.
 */
async function runAt(settings: object, options: string) {
  const patches: unknown[] = [];
  const server = createServer(async (request, response) => {
    if (request.method === 'PATCH') {
      patches.push(await json(request));
    }
    const isAboutSettings = request.url!.includes('/settings');
    response.setHeader('content-type', 'application/json');
    response.end(JSON.stringify(isAboutSettings ? settings : { actions: ['manageNodes'], nodes }));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  try {
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    return {
      ...(await runCommandLine(`cluster settings ${options} --url ${url} --token x`)),
      patches,
    };
  } finally {
    server.closeAllConnections();
    server.close();
  }
}

const oneReplica = { closed: false, dropsAbsentQos0: false, copies: 1, minInSync: 1 };

test('the command says that minInSync will rise before it raises the replication factor, and waits for a yes', async () => {
  const unconfirmed = await runAt(oneReplica, '--copies 3');
  assert.match(
    unconfirmed.err,
    /3 replicas instead of 1\..* Min in sync rises from 1 to 2 .*needs --yes/s,
  );
  assert.equal(unconfirmed.patches, []);
  const confirmed = await runAt(oneReplica, '--copies 3 --yes');
  assert.match(confirmed.err, 'Min in sync rises from 1 to 2');
  assert.equal(confirmed.patches, [{ copies: 3 }]);
  assert.not.match((await runAt(oneReplica, '--copies 2 --yes')).err, 'Min in sync');
});

test('the present replication factor needs no yes', async () => {
  const same = await runAt(oneReplica, '--copies 1');
  assert.equal([same.exitCode, same.err], [0, '']);
});

test('more replicas than usable nodes are refused before any warning or question', async () => {
  const { err, patches } = await runAt(oneReplica, '--copies 4');
  assert.match(
    err,
    /^chasqui: --copies needs 4 nodes, but only 3 nodes run and are not draining\. .*\n$/,
  );
  assert.equal(patches, []);
});

test('a shorter or smaller history waits for a yes, and a larger one does not', async () => {
  const settings = { ...oneReplica, historyMs: 3_600_000, historyBytes: 64 * 2 ** 20 };
  for (const option of ['--history 1m', '--history-bytes 8MiB']) {
    const { err, patches } = await runAt(settings, option);
    assert.match(err, /history shrinks from (1h to 1m|64 ?MiB to 8 ?MiB)\..*needs --yes/s);
    assert.is(err.includes('Queues without --keep-results also lose'), option === '--history 1m');
    assert.equal(patches, []);
  }

  for (const options of ['--history 1m --yes', '--history 1h --history-bytes 1GiB']) {
    assert.is((await runAt(settings, options)).patches.length, 1, options);
  }
});

test.run();
