// A program may keep its own values on the objects that it gets, under any name that was free when
// it was written. So each member that the first release lacked must accept an assignment.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import * as today from '../../../tui/client/client.ts';
import { startTestBroker } from '../../../tui/testing/testing.ts';
import type { PluginContext } from '../../plugin.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { withNode } from '../rig/with-node.ts';
import { releases, unpackRelease } from './releases.ts';

type Sdk = typeof today;
type Visit = (kind: string, object: object) => void;

const firstSdk = join(unpackRelease(releases[0]!).dist, 'tui/client/client.js');
const first: Sdk = await import(pathToFileURL(firstSdk).href);

/**
 * The later members that the SDK reads: the setting `concurrency`, and the protected field that
 * parts such as `client.topics` have had since e2a567f4.
 */
const readBySdk = /^worker\.concurrency$|^client\.\w+\.calls$/;

/** The members of an object and of its classes. */
function membersOf(object: object): Map<string, PropertyDescriptor> {
  const members = new Map<string, PropertyDescriptor>();
  let owner = object;
  for (; owner !== Object.prototype && owner !== null; owner = Object.getPrototypeOf(owner)) {
    for (const [name, member] of Object.entries(Object.getOwnPropertyDescriptors(owner))) {
      members.set(name, members.get(name) ?? member);
    }
  }
  return members;
}

/** Assigns a member as a program would. Returns whether the object then shows the value. */
function takesValue(object: object, name: string): boolean {
  const value = `own ${name}`;
  return Reflect.set(object, name, value) && Reflect.get(object, name) === value;
}

/** Runs a program of the first release, and calls `visit` with each object before it is used. */
function runProgram(sdk: Sdk, visit: Visit): Promise<void> {
  return withNode({ store: 'memory:' }, async ({ address, adminToken }) => {
    const shown = <T extends object>(kind: string, object: T): T => {
      visit(kind, object);
      return object;
    };

    await using chasqui = shown('client', await sdk.connect({ nodes: address, token: adminToken }));
    for (const [name, part] of Object.entries(chasqui)) {
      if (typeof part === 'object') {
        visit(`client.${name}`, part);
      }
    }

    await chasqui.queues.create({ name: 'jobs' });
    const queue = shown('queue', chasqui.queue('jobs'));
    await queue.send({ payload: 1 });
    await runWorker(queue, visit);
    assert.is((await queue.info()).counts.acked, 1);

    await chasqui.topics.create({ name: 'news' });
    await chasqui.subscriptions.put('all', { filter: 'news/#' });
    const topic = shown('topic', chasqui.topic('news'));
    const subscription = shown('subscription', chasqui.subscription('all'));
    await topic.publish('a', { payload: 1 });
    for await (const message of shown('loop', subscription.receive())) {
      await shown('received message', message).ack();
      break;
    }
    for await (const message of topic.read()) {
      visit('topic message', message);
      break;
    }

    const feed = chasqui.feed('news/#');
    let isFed = false;
    const fed = feed.next().finally(() => (isFed = true));
    await waitUntil('the feed has a message', () =>
      topic.publish('b', { payload: 2 }).then(() => isFed),
    );
    visit('feed message', (await fed).value!);
    await feed.return();

    visit('error', await chasqui.queues.info('missing').catch((error) => error));
    visit('rejection', new sdk.Reject('no'));
  });
}

/** Works until one job has failed once, and has then succeeded. */
async function runWorker(queue: today.QueueClient, visit: Visit): Promise<void> {
  const stop = new AbortController();
  const errors: unknown[] = [];
  const worker = queue.work(
    (job, context) => {
      visit('job', job);
      visit('context', context);
      if (job.attempt === 1) {
        throw 'failure';
      }
      stop.abort();
    },
    {
      signal: stop.signal,
      backoff: { baseMs: 1, maxMs: 1 },
      onError: (error) => errors.push(error) > 1 && stop.abort(),
    },
  );
  visit('worker', worker);

  await worker;
  assert.equal(errors, ['failure']);
}

test('a program of the first release may assign every later member of the SDK, and still works', async () => {
  const firstMembers = new Map<string, Map<string, PropertyDescriptor>>();
  await runProgram(first, (kind, object) => firstMembers.set(kind, membersOf(object)));

  const refused = new Set<string>();
  await runProgram(today, (kind, object) => {
    for (const [name, member] of membersOf(object)) {
      const old = firstMembers.get(kind)?.get(name);
      const label = `${kind}.${name}`;
      const isNew = old === undefined && !readBySdk.test(label);
      const hasLostWrite = old?.writable && !member.writable;
      if ((isNew || hasLostWrite) && !takesValue(object, name)) {
        refused.add(label);
      }
    }
  });

  assert.equal([...refused], []);
});

test('every member of a test broker and of the objects that a plugin gets may be assigned', async () => {
  const refused: string[] = [];
  // The heir inherits each member, and leaves the object intact.
  const visit: Visit = (kind, object) => {
    const names = [...membersOf(object).keys()];
    const readOnly = names.filter((name) => !takesValue(Object.create(object), name));
    refused.push(...readOnly.map((name) => `${kind}.${name}`));
  };

  await using broker = await startTestBroker();
  visit('test broker', broker);

  await withTemporaryDirectory(async (directory) => {
    const file = join(directory, 'plugin.mjs');
    const create = "(_, given) => { context = given; return { address: 'x://here', close() {} }; }";
    const plugin = `{ contract: 2, socket: 'listener', scheme: 'x', create: ${create} }`;
    writeFileSync(file, `export let context; export default ${plugin};`);

    const settings = { plugins: [file], listen: ['http://127.0.0.1:0', 'x://here'] };
    await withNode({ ...settings, store: 'memory:' }, async ({ token }) => {
      const { context }: { context: PluginContext } = await import(file);
      const session = await context.logIn({ token });
      const queue = { queue: 'jobs' };
      await session.create(queue);

      visit('context', context);
      visit('session', session);
      visit('receipt', await session.send(queue, { payload: 'a' }));
      visit('delivery', (await session.receive(queue))[0]!);
      visit('error', await session.get({ queue: 'missing' }).catch((error) => error));
    });
  });

  assert.equal(refused, []);
});

test.run();
