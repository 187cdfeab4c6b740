// Generates a client from a node's OpenAPI document, and uses the node through it. The client
// checks every response.
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import * as assert from 'uvu/assert';
import { clientGenerator } from '../../../test/install-system-packages.ts';
import { missingPackage, testUnless } from '../../../test/rig/test-unless.ts';
import { type TestNode, withNode } from '../../../test/rig/with-node.ts';

const test = testUnless(missingPackage('@hey-api/openapi-ts@0.99.0'));

/** Calls an operation of the generated client by its id, and returns the body of the response. */
type Call = <Result>(operation: string, request?: object) => Promise<Result>;
type Row = Record<string, unknown>;

async function generateClient({ address, adminToken, data }: TestNode): Promise<Call> {
  const plugins = [
    '@hey-api/client-fetch',
    'zod',
    { name: '@hey-api/sdk', validator: { response: 'zod' } },
  ];
  const settings = { input: join(data, 'openapi.json'), output: join(data, 'client'), plugins };
  writeFileSync(settings.input, await (await fetch(`${address}/openapi.json`)).text());
  writeFileSync(join(data, 'openapi-ts.config.mjs'), `export default ${JSON.stringify(settings)};`);
  await promisify(execFile)(process.execPath, [clientGenerator, '--no-log-file'], { cwd: data });
  const outfile = join(data, 'client.mjs');
  const entryPoints = [join(settings.output, 'sdk.gen.ts')];
  await build({
    entryPoints,
    outfile,
    bundle: true,
    format: 'esm',
    nodePaths: [resolve('node_modules')],
  });
  const operations = await import(pathToFileURL(outfile).href);
  const common = { baseUrl: address, auth: adminToken, throwOnError: true, responseStyle: 'data' };
  return (operation, request) => operations[operation]({ ...common, ...request });
}

async function useQueue(call: Call): Promise<void> {
  const path = { name: 'jobs' };
  await call('createQueue', { body: { name: 'jobs', maxLength: 10, overflow: 'drop-oldest' } });
  await call('sendToQueue', {
    path,
    body: { messages: [1, 2, 3].map((payload) => ({ payload })) },
  });
  const { messages } = await call<{ messages: Row[] }>('receiveFromQueue', {
    path,
    body: { max: 3 },
  });
  assert.equal(
    messages.map(({ payload }) => payload),
    [1, 2, 3],
  );
  const [done, failed, unfit] = messages.map(({ lease }) => ({ lease }));
  const body = { ack: [done!.lease], nack: [failed], reject: [unfit] };
  const { results } = await call<{ results: Row[] }>('settleQueue', { path, body });
  assert.equal(
    results.map(({ outcome }) => outcome),
    ['acked', 'returned', 'dead'],
  );
  const status = await call<{ groups: Row[] }>('getMessage', { path: { id: messages[0]!.id } });
  assert.is(status.groups[0]!.state, 'acked');
  await call('pauseQueue', { path, body: {}, headers: { 'content-type': 'application/json' } });
  assert.is((await call<Row>('updateQueue', { path, body: { expiredTo: 'dead' } })).paused, true);
  for (const operation of ['resumeQueue', 'browseQueue', 'explainQueue', 'getQueue']) {
    await call(operation, { path });
  }
  for (const operation of ['redriveQueue', 'purgeQueue']) {
    await call(operation, { path, body: {} });
  }
  await call('deleteQueue', { path });
  assert.is(await call('getQueue', { path }).catch(({ code }) => code), 'queue_not_found');
}

async function useSubscription(call: Call): Promise<void> {
  const path = { name: 'eu' };
  await call('createTopic', { body: { name: 'sales' } });
  await call('publishToTopic', {
    path: { name: 'sales' },
    body: { messages: [{ path: 'eu', payload: 1 }] },
  });
  const { options } = await call<{ options: Row }>('putSubscription', {
    path,
    body: { filter: 'sales/eu', start: 'earliest' },
  });
  assert.is(options.overflow, 'drop-oldest');
  const { messages } = await call<{ messages: Row[] }>('receiveFromSubscription', {
    path,
    body: { waitMs: 20_000 },
  });
  assert.is(messages[0]!.address, 'sales/eu');
}

test('a generated client sends, receives, settles and manages, and accepts every response', () =>
  withNode({}, async (node) => {
    const call = await generateClient(node);
    await useQueue(call);
    await useSubscription(call);
    await call('createServiceToken', { body: { name: 'shop', rights: ['publish', 'consume'] } });
    const lists = [
      'listQueues',
      'listTopics',
      'listSubscriptions',
      'listServiceTokens',
      'listUsers',
      'cluster',
      'stats',
    ];
    for (const operation of lists) {
      await call(operation);
    }
  }));

test.run();
