import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { openStorage } from '../../../storage-adapters/open-storage.ts';
import { copyStore } from '../../admin/copy-store.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import { maintenance } from '../../runtime/test/pruned-history.ts';
import { type RuntimeRig, withRuntime } from '../../runtime/test/with-runtime.ts';
import { refusalOf } from '../../test/rig/refusal-of.ts';
import { withTemporaryDirectory } from '../../test/rig/temporary-directory.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';
import type { MessageToSend } from '../messages/message-types.ts';
import {
  ann,
  ben,
  forever,
  holdResponses,
  lineOf,
  openReader,
  passUntil,
  publish,
  withLimits,
} from '../test/mqtt-calls.ts';

const retain = (rig: RuntimeRig, ...lines: string[]) => publish(rig, lines, { retain: true });

async function latest(
  { router }: RuntimeRig,
  filter: string,
  limit = 2,
  actor: Actor = ann,
): Promise<string[]> {
  const lines: string[] = [];
  let cursor: string | undefined;
  do {
    const page = await router.topics.latest(actor, {
      filter,
      limit,
      ...(cursor !== undefined && { cursor }),
    });
    lines.push(...page.items.map(lineOf));
    cursor = page.cursor;
  } while (cursor !== undefined);
  return lines.sort();
}

/** The retained messages that an MQTT subscriber gets. */
async function subscribed(rig: RuntimeRig, filter: string, actor: Actor = ann): Promise<string[]> {
  const { reader, lines } = openReader(rig);
  await reader.retained(
    actor,
    filter,
    forever,
    (messages) => void lines.push(...messages.map(lineOf)),
  );
  reader.close();
  return lines.sort();
}

test('an unconfirmed clock ends retention by its earliest time, and expires no retained message early', () =>
  withRuntime(async (rig) => {
    await rig.router.topics.create(ann, 'home', { retentionMs: 10_000 });
    await publish(rig, ['home/a=1'], { retain: true, ttlMs: 600_000 });
    const sentAt = rig.clock.now();
    Object.assign(rig.clock, { setBy: 3_600_000, doubtMs: 3_600_000 });
    await passUntil(
      rig,
      'the retention has passed',
      async () => (await rig.router.topics.get(ann, 'home')).kept === 0,
    );
    assert.ok(rig.clock.earliest() - sentAt >= 10_000);
    assert.equal(await latest(rig, '#'), ['home/a=1']);
  }));

test('an address keeps its last retained message until it is cleared, expires or is purged', () =>
  withRuntime(async (rig) => {
    await retain(rig, 'home/a=1', 'home/a=2', 'home/b=1', 'home/b=', 'home/never=');
    await publish(rig, ['home/a=not retained']);
    await publish(rig, ['home/c=1'], { retain: true, ttlMs: 5_000 });
    assert.equal(await latest(rig, '#'), ['home/a=2', 'home/c=1']);
    const info = () => rig.router.topics.get(ann, 'home');
    await passUntil(rig, 'one has expired', async () => (await info()).retained === 1);
    await rig.router.topics.create(ann, 'home', { retentionMs: 1_000, private: true });
    await passUntil(rig, 'the retention has passed', async () => (await info()).kept === 0);
    assert.equal(await latest(rig, 'home/#'), ['home/a=2']);
    assert.equal(await rig.router.topics.purge(ann, 'home'), { dropped: 1 });
    assert.equal(await latest(rig, 'home/#'), []);
  }));

test('filters select retained messages by the rules of their protocol, and respect private topics', () =>
  withRuntime(async (rig) => {
    await rig.router.topics.create(ann, 'secret', { private: true });
    await retain(
      rig,
      'a=1',
      'a/x=2',
      'a/x y=3',
      'a/x/z=4',
      'a/*=5',
      '/x=6',
      '$a/x=7',
      'secret/x=8',
    );
    const payloads = (lines: string[]) =>
      lines
        .map((line) => line.at(-1))
        .sort()
        .join('');
    const ofMqtt = {
      '#': '1234568',
      '+/#': '1234568',
      '+/x': '268',
      'a/x/#': '24',
      'a/*': '5',
      '+': '1',
      '$a/#': '7',
      'secret/+': '8',
      none: '',
    };
    for (const [filter, expected] of Object.entries(ofMqtt)) {
      assert.is(payloads(await subscribed(rig, filter)), expected, filter);
    }
    const ofRest = {
      '#': '12345678',
      '#/x': '2678',
      'a/*': '235',
      a: '1',
      '@mqtt//x': '6',
      'secret/#': '8',
    };
    for (const [filter, expected] of Object.entries(ofRest)) {
      assert.is(payloads(await latest(rig, filter)), expected, filter);
    }
    assert.equal(
      [payloads(await subscribed(rig, '+/x', ben)), payloads(await latest(rig, '#/x', 2, ben))],
      ['26', '267'],
    );
    assert.equal(await subscribed(rig, 'secret/#', ben), []);
    assert.is(await refusalOf(latest(rig, 'secret/#', 2, ben)), 'forbidden');
  }));

test('all retained messages arrive, however many or large they are', () =>
  withRuntime(async (rig) => {
    await rig.router.topics.create(ann, 'many', { partitions: 3 });
    const many = Array.from({ length: 2_500 }, (_, index) => `many/${index}=x`).sort();
    const large = [5, 4, 3, 2, 1].map((index) => `large/${index}=${'x'.repeat(900_000)}`);
    await retain(rig, ...many, ...large);
    assert.equal([await subscribed(rig, 'many/+'), await latest(rig, 'many/*', 100)], [many, many]);
    assert.is(new Set(await subscribed(rig, 'large/#')).size, 5);
  }));

test('a retained message that is replaced while its page travels does not arrive after its successor', () =>
  withRuntime(async (rig) => {
    await retain(rig, 'home/a=old', 'home/b=old');
    const { reader, lines } = openReader(rig);
    const release = holdResponses(rig, 'retained', () => retain(rig, 'home/a=new'));
    const reading = reader.retained(
      ann,
      'home/#',
      forever,
      (messages) => void lines.push(...messages.map(lineOf)),
    );
    await waitUntil('the new message has come', () => lines.length > 0);
    release();
    await reading;
    assert.equal(lines, ['home/a=new', 'home/b=old']);
  }));

test('a topic at its limit refuses new addresses, and still replaces and clears the others', () =>
  withRuntime((rig) =>
    withLimits({ retainedMax: 2 }, async () => {
      await retain(rig, 'home/a=1', 'home/b=1');
      assert.equal(await retain(rig, 'home/c=1', 'home/a=2', 'home/b='), [
        'limit_reached',
        'ok',
        'ok',
      ]);
      assert.equal(await retain(rig, 'home/c=1'), ['ok']);
    }),
  ));

test('a retained message needs a topic, and has neither a key nor a delay', () =>
  withRuntime(async ({ router, clock }) => {
    const topic = { name: 'home', path: '' };
    for (const fields of [{ queue: 'q' }, { topic, key: 'k' }, { topic, dueAt: clock.now() + 1 }]) {
      const message = {
        ...fields,
        payload: Uint8Array.of(1),
        retain: true,
      } as Partial<MessageToSend> as MessageToSend;
      assert.is(await refusalOf(router.send(ann, [message])), 'invalid_request');
    }
  }));

test('retained messages survive the retention, pruning, a restart and a copy of the store, and replaced ones are deleted', () =>
  withTemporaryDirectory(async (directory) => {
    const [from, to] = ['from', 'to'].map((name) => `sqlite:${join(directory, name)}`) as [
      string,
      string,
    ];
    await withRuntime(
      async (rig) => {
        const { partitions } = await rig.router.topics.create(ann, 'home', { retentionMs: 1_000 });
        await retain(rig, 'home/a=1', 'home/b=1');
        await publish(rig, Array(100).fill('home/c=passing'));
        const earlyRows = async () =>
          (await rig.storage.readStreams(partitions[0]!, 0, 50, 50)).length;
        await passUntil(rig, 'the log is pruned', async () => (await earlyRows()) <= 2);
        await retain(rig, 'home/b=2');
        await passUntil(
          rig,
          'the replaced message is deleted',
          async () => (await earlyRows()) <= 1,
        );
      },
      { storage: openStorage(from), maintenance },
    );
    await copyStore(from, to, { signal: forever, onProgress: () => {} });
    for (const url of [from, to]) {
      assert.equal(await withRuntime((rig) => latest(rig, '#'), { storage: openStorage(url) }), [
        'home/a=1',
        'home/b=2',
      ]);
    }
  }));

test('a retained message that is replaced and deleted during its read is listed with its new value', () =>
  withRuntime(async (rig) => {
    await retain(rig, 'home/a=old');
    const { storage } = rig;
    const read = storage.readOffsets.bind(storage);
    storage.readOffsets = async () => {
      storage.readOffsets = read;
      await retain(rig, 'home/a=new');
      return [];
    };
    assert.equal(await latest(rig, 'home/#'), ['home/a=new']);
  }));

test.run();
