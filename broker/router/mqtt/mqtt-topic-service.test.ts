import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { topicOptions, withDefaults } from '../../../proto/options.ts';
import { mayShare } from '../../core/catalog/access/resource-access.ts';
import { maintenance } from '../../runtime/test/pruned-history.ts';
import { type RuntimeRig, withRuntime } from '../../runtime/test/with-runtime.ts';
import { refusalOf } from '../../test/rig/refusal-of.ts';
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

async function stored({ router }: RuntimeRig, topic: string): Promise<string[]> {
  const query = { from: { time: 0 }, order: 'oldest', filter: undefined, limit: 100 } as const;
  return (await router.topics.read(ann, topic, query)).items.map(lineOf);
}

const runnerOf = async ({ router, runtime }: RuntimeRig, topic: string) =>
  runtime.runner((await router.topics.get(ann, topic)).partitions[0]!)!;

const sendToHome = ({ router }: RuntimeRig, path: string, dueAt = 0) =>
  router.send(ann, [
    {
      topic: { name: 'home', path },
      payload: Buffer.from('rest') as Uint8Array,
      dueAt,
    } as MessageToSend,
  ]);

test('the first publish creates its topic, and calls that do not wait for it keep their order', () =>
  withRuntime(async (rig) => {
    const lines = ['home=1', 'home/=2', 'home//Living room/*=3'];
    await Promise.all([...lines, '/devices/1=4', '$own=5'].map((line) => publish(rig, [line])));
    assert.equal(await stored(rig, 'home'), lines);
    assert.equal(await stored(rig, '@mqtt'), ['@mqtt//devices/1=4', '@mqtt/$own=5']);
    const { automatic, owner, options } = await rig.router.topics.get(ben, 'home');
    assert.equal([automatic, owner, options.retentionMs], [true, '', 3_600_000]);
  }));

test('a refused message affects no other, and creates no topic', () =>
  withRuntime(async (rig) => {
    await rig.router.topics.create(ben, 'secret', { private: true });
    const large = `large=${'x'.repeat(limits.payloadBytesMax + 1)}`;
    const results = await publish(rig, ['secret=1', 'a/#=1', '$SYS/x=1', large, 'home=1']);
    assert.equal(results, [
      'forbidden',
      'invalid_address',
      'invalid_address',
      'payload_too_large',
      'ok',
    ]);
    assert.equal(await publish(rig, ['a={'], { contentType: 'application/json' }), [
      'invalid_request',
    ]);
    const token = { ...ann, scope: { pattern: 'home', rights: ['publish', 'consume'] } } as const;
    assert.equal(await publish(rig, ['a=1', '/home=1', 'home=2'], {}, token), [
      'forbidden',
      'forbidden',
      'ok',
    ]);
    for (const filter of ['#', 'a']) {
      assert.is(await refusalOf(rig.router.mqttTopics.prepare(token, filter)), 'forbidden');
    }
    await withLimits({ automaticTopicsMax: 2 }, async () =>
      assert.equal(await publish(rig, ['a=1']), ['limit_reached']),
    );
    rig.router.mqttTopics.createsTopics = false;
    assert.equal(await publish(rig, ['a=1', 'home=3']), ['topic_not_found', 'ok']);
    assert.is(rig.runtime.catalog.log.state.topics.size, 2);
  }));

test('a batch whose response is lost is stored once', () =>
  withRuntime(async (rig) => {
    await publish(rig, ['home=1']);
    const runner = await runnerOf(rig, 'home');
    const request = runner.request.bind(runner);
    runner.request = (input) => {
      runner.request = request;
      return request(input).then(() => ({ type: 'refused', refused: 'outcome_unknown' }));
    };
    assert.equal(await publish(rig, ['home=2', 'home=3']), ['ok', 'ok']);
    assert.equal(await stored(rig, 'home'), ['home=1', 'home=2', 'home=3']);
  }));

test('messages wait while replicas are missing, unless their publisher has gone', () =>
  withRuntime(async (rig) => {
    await publish(rig, ['home=1']);
    const runner = await runnerOf(rig, 'home');
    runner.notify({ type: 'replicas', areEnough: false });
    let abandoned: unknown;
    const message = { name: 'home', payload: Buffer.from('gone'), qos: 1, retain: false } as const;
    rig.router.mqttTopics.publish(ann, [message], AbortSignal.abort()).then(([result]) => {
      abandoned = result;
    });
    const waiting = publish(rig, ['home=2']);
    await passUntil(rig, 'one message is given up', () => abandoned, 100);
    assert.match(JSON.stringify(abandoned), 'outcome_unknown');
    runner.notify({ type: 'replicas', areEnough: true });
    await passUntil(
      rig,
      'the other is stored',
      async () => (await stored(rig, 'home')).length > 1,
      100,
    );
    assert.equal([await waiting, await stored(rig, 'home')], [['ok'], ['home=1', 'home=2']]);
  }));

test('a message whose topic is deleted while it waits creates the topic again', () =>
  withRuntime(async (rig) => {
    await rig.router.topics.create(ann, 'home', {});
    const runner = await runnerOf(rig, 'home');
    const request = runner.request.bind(runner);
    runner.request = (input) => {
      runner.request = request;
      return rig.router.topics.delete(ann, 'home').then(() => request(input));
    };
    assert.equal(await publish(rig, ['home=1', 'home=2']), ['ok', 'ok']);
    assert.equal(await stored(rig, 'home'), ['home=1', 'home=2']);
  }));

test('the first explicit creation adopts an automatic topic with its messages', () =>
  withRuntime(async (rig) => {
    const { topics } = rig.router;
    await publish(rig, ['home=1']);
    const racing = [ann, { ...ben, admin: true }].map((user) =>
      refusalOf(topics.create(user, 'home', { private: true })),
    );
    assert.equal(await Promise.all(racing), ['none', 'topic_exists']);
    const { automatic, owner, kept, options } = await topics.get(ann, 'home');
    assert.equal(
      [automatic, owner, kept, options.retentionMs],
      [undefined, 'ann', 1, limits.retentionMsDefault],
    );
    assert.equal(await publish(rig, ['home=2'], {}, ben), ['forbidden']);
  }));

test("nobody gains control of another owner's grants by adopting an automatic topic of that name", () =>
  withRuntime(async (rig) => {
    const { router, runtime } = rig;
    await publish(rig, ['bills=1'], {}, ben);
    await router.createQueue(ann, 'bills', { private: true });
    await runtime.catalogClient.append({ userDefined: { name: 'eve' } });
    await runtime.catalogClient.append({
      grantDefined: { user: 'eve', grant: { pattern: 'bills', rights: ['consume'] } },
    });
    assert.is(await refusalOf(router.topics.create(ben, 'bills', {})), 'forbidden');
    assert.is(await refusalOf(router.topics.create({ ...ann, admin: true }, 'bills', {})), 'none');
  }));

test('a topic with more partitions replaces an automatic one only while that is unused', () =>
  withRuntime(async (rig) => {
    const { topics, subscriptions, mqttTopics } = rig.router;
    for (const name of ['empty', 'read']) {
      await mqttTopics.prepare(ann, `${name}/#`);
    }
    await subscriptions.put(ann, 's', { filter: 'read/#' }, {});
    await publish(rig, ['used=1']);
    const creating = ['empty', 'read', 'used'].map((name) =>
      refusalOf(topics.create(ann, name, { partitions: 3 })),
    );
    assert.equal(await Promise.all(creating), ['none', 'topic_exists', 'topic_exists']);
    assert.equal(await publish(rig, ['empty=2', 'read=2', 'used=2']), ['ok', 'ok', 'ok']);
  }));

test('an automatic topic without messages, retained messages and subscriptions is removed after a day', () =>
  withRuntime(async (rig) => {
    const { topics } = rig.runtime.catalog.log.state;
    await rig.router.topics.create(ann, 'owned', {});
    await publish(rig, ['read=1', 'idle=1']);
    await publish(rig, ['retaining=1'], { retain: true });
    await rig.router.subscriptions.put(ann, 's', { filter: 'read/#' }, {});
    const start = rig.clock.now();
    await passUntil(rig, 'it is removed', () => topics.get('idle') === undefined, 3_600_000);
    assert.ok(rig.clock.now() - start > limits.automaticTopicIdleMs);
    assert.equal(
      topics.sorted().map(({ name }) => name),
      ['owned', 'read', 'retaining'],
    );
  }));

test('a publish to the name of a queue goes to a topic, and the owner can still share the queue', () =>
  withRuntime(async (rig) => {
    await rig.router.createQueue(ben, 'jobs', { private: true });
    await publish(rig, ['jobs=1']);
    assert.is((await rig.router.getQueue(ben, 'jobs')).counts.accepted, 0);
    assert.equal(
      [ben, ann].map((user) => mayShare(rig.runtime.catalog.log.state, user, 'jobs')),
      [true, false],
    );
  }));

for (const rowCacheBytes of [1_000_000, 0]) {
  test(`a reader gets exactly the later messages of its topics, also of a later topic, with a cache of ${rowCacheBytes}`, () =>
    withRuntime(
      async (rig) => {
        const { reader, lines } = openReader(rig);
        await publish(rig, ['old=before']);
        for (const filter of ['old', 'home/#']) {
          await reader.watch(filter, forever);
        }
        await rig.router.topics.create(ann, 'home', { partitions: 3 });
        const paths = [...'abcdef'];
        await publish(rig, ['other=1', 'old=after', ...paths.map((path) => `home/${path}=mqtt`)]);
        for (const path of paths) {
          await sendToHome(rig, path);
        }
        await waitUntil('all have come', () => lines.length >= 13);
        assert.equal(lines.sort(), [
          ...paths.flatMap((path) => [`home/${path}=mqtt`, `home/${path}=rest`]),
          'old=after',
        ]);
      },
      { rowCacheBytes },
    ));
}

test('a reader delivers a delayed message when it is due', () =>
  withRuntime(async (rig) => {
    const { reader, lines } = openReader(rig);
    await rig.router.mqttTopics.prepare(ann, 'home');
    await reader.watch('#', forever);
    await sendToHome(rig, 'late', rig.clock.now() + 90_000);
    await sendToHome(rig, 'now');
    await waitUntil('the second has come', () => lines.length > 0);
    rig.clock.tick(89_000);
    assert.equal(lines, ['home/now=rest']);
    rig.clock.tick(1_000);
    assert.equal(lines, ['home/now=rest', 'home/late=rest']);
  }));

test('a reader that falls behind the retention and the log reports the loss, and goes on', () =>
  withRuntime(
    async (rig) => {
      const { reader, lines } = openReader(rig);
      await rig.router.topics.create(ann, 'home', { retentionMs: 1_000 });
      const runner = await runnerOf(rig, 'home');
      await reader.watch('home', forever);
      const release = holdResponses(rig, 'live');
      for (let index = 0; index < 60; index++) {
        await publish(rig, [`home=${index}`]);
      }
      const isPruned = async () =>
        (await rig.storage.readStreams(runner.partition, 0, 30, 1)).length === 0;
      await passUntil(rig, 'the log is pruned', isPruned);
      release();
      await publish(rig, ['home=last']);
      await waitUntil('it has caught up', () => lines.includes('home=last'));
      assert.ok(lines.includes('missed home'));
    },
    { maintenance, rowCacheBytes: 0 },
  ));

test('a reader withholds the messages of a private topic that is deleted while they travel or are delayed', () =>
  withRuntime(async (rig) => {
    const { reader, lines } = openReader(rig);
    await rig.router.topics.create(ann, 'home', { private: true });
    await reader.watch('#', forever);
    await sendToHome(rig, 'late', rig.clock.now() + 1_000);
    await reader.watch('#', forever);
    const release = holdResponses(rig, 'live');
    // This message completes the poll that began before the responses were held.
    await sendToHome(rig, 'early');
    await waitUntil('it has come', () => lines.length > 0);
    await sendToHome(rig, 'travelling');
    await rig.router.topics.delete(ann, 'home');
    release();
    await reader.watch('#', forever);
    rig.clock.tick(1_000);
    assert.equal(lines, ['home/early=rest']);
  }));

test('a message is not retried even once after its publisher has gone', () =>
  withRuntime(async (rig) => {
    await publish(rig, ['home=will']);
    const runner = await runnerOf(rig, 'home');
    const request = runner.request.bind(runner);
    runner.request = async () => {
      runner.request = request;
      return { type: 'refused', refused: 'partition_unavailable' };
    };
    const message = {
      name: 'home',
      payload: Buffer.from('online'),
      qos: 1,
      retain: false,
    } as const;
    await rig.router.mqttTopics.publish(ann, [message], AbortSignal.abort());
    assert.equal(await stored(rig, 'home'), ['home=will']);
  }));

test('an interrupted deletion of a topic delays only the messages of that topic', () =>
  withRuntime(async (rig) => {
    const topicDefined = {
      name: 'idle',
      partitions: 1,
      options: withDefaults(topicOptions),
      automatic: true,
    };
    await rig.runtime.catalogClient.append({ topicDefined });
    await rig.runtime.definitions.catchUp();
    await rig.router.topics.create(ann, 'home', { partitions: rig.runtime.cluster.partitions });
    const { id, catalogOffset } = rig.runtime.catalog.log.state.topics.get('idle')!;
    await (await runnerOf(rig, 'idle')).request({
      type: 'seal',
      group: id,
      definedAt: catalogOffset,
    });
    const results: string[] = [];
    const send = (lines: string[]) =>
      void publish(rig, lines).then((codes) => results.push(...codes));
    send(['idle=1', 'idle=2']);
    send(Array.from({ length: 100 }, (_, index) => `home/${index}=x`));
    await waitUntil('the other topic has its messages', () => results.length === 100);
    send(['idle=3']);
    await passUntil(rig, 'the topic is created again', () => results.length === 103, 500);
    assert.equal(
      [[...new Set(results)], await stored(rig, 'idle')],
      [['ok'], ['idle=1', 'idle=2', 'idle=3']],
    );
  }));

test.run();
