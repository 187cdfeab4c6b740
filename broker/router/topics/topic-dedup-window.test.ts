import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Entry } from '../../../proto/log/protobuf-types.ts';
import { MemoryStorageAdapter } from '../../../storage-adapters/memory-storage-adapter.ts';
import { encodeTopicDefinition } from '../../core/topics/topic-stream.ts';
import { type RuntimeRig, TestClock, withRuntime } from '../../runtime/test/with-runtime.ts';
import { refusalOf } from '../../test/rig/refusal-of.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';
import type { Receipt } from '../messages/message-types.ts';

const ann = { user: 'ann', admin: false };
const bob = { user: 'bob', admin: false };
const minuteMs = 60_000;
const hourMs = 60 * minuteMs;
const dayMs = 24 * hourMs;
const blank = { payload: Buffer.from('x'), contentType: 'text/plain', headers: [], dueAt: 0 };

const ids = (from: number, to: number) => Array.from({ length: to - from }, (_, n) => from + n);

function tools({ router, runtime }: RuntimeRig) {
  const publish = async (name: string, dedupIds: readonly number[], key = '', path = '') => {
    const target = { ...blank, queue: '', topic: { name, path }, key, sequence: undefined };
    const messages = dedupIds.map((id) => ({ ...target, dedupId: `id-${id}` }));
    return (await router.send(ann, messages, {})) as Receipt[];
  };
  return {
    publish,
    /** Publishes the ids, and counts those that are ignored. */
    duplicates: async (...args: Parameters<typeof publish>) =>
      (await publish(...args)).filter(({ duplicate }) => duplicate).length,
    /** Packs the ids of all partitions. A small limit saves a million messages. */
    pack(idsMax: number) {
      for (const { log } of runtime.queueRunners) {
        log.state.apply(0, { dedupRule: { key: new Uint8Array(32), idsMax } });
      }
    },
    packedCount: () => runtime.queueRunners.map(({ log }) => log.state.packedIds!.size).sort(),
    /** Creates a topic in the partition of the topic `beside`. */
    async createBeside(beside: string) {
      const [wanted] = (await router.topics.get(ann, beside)).partitions;
      for (let n = 0; ; n++) {
        const { name, partitions } = await router.topics.create(ann, `neighbour-${n}`, {});
        if (partitions[0] === wanted) {
          return name;
        }
      }
    },
    causes: async (actor = ann) => (await router.causes(actor, {})).causes,
  };
}

for (const form of ['plain', 'packed']) {
  test(`a topic ignores a repeat for its own window, and by default for five minutes (${form} ids)`, () =>
    withRuntime(async (rig) => {
      const { duplicates, pack } = tools(rig);
      if (form === 'packed') {
        pack(1_000);
      }
      await rig.router.topics.create(ann, 'long', { dedupWindowMs: dayMs });
      await rig.router.topics.create(ann, 'usual', {});
      const repeat = async () => [await duplicates('long', [1]), await duplicates('usual', [1])];
      assert.equal(await repeat(), [0, 0]);

      rig.clock.tick(5 * minuteMs - 1);
      assert.equal(await repeat(), [1, 1]);
      rig.clock.tick(1);
      await duplicates('long', [2]); // A new id lets the table drop the expired ones.
      assert.equal(await repeat(), [1, 0]);
      rig.clock.tick(dayMs - 5 * minuteMs - 1);
      assert.equal(await repeat(), [1, 0]);
      rig.clock.tick(1);
      assert.equal(await repeat(), [0, 1]);
    }));
}

test('a change of the window applies to the ids that the topic remembers, and another update keeps it', () =>
  withRuntime(async (rig) => {
    const { duplicates } = tools(rig);
    const { topics } = rig.router;
    await topics.create(ann, 'events', {});
    await duplicates('events', [1]);

    await topics.update(ann, 'events', { dedupWindowMs: hourMs });
    const { options } = await topics.update(ann, 'events', { description: 'orders' });
    rig.clock.tick(30 * minuteMs);
    assert.equal([options.dedupWindowMs, await duplicates('events', [1])], [hourMs, 1]);

    await topics.update(ann, 'events', { dedupWindowMs: 5 * minuteMs });
    assert.is(await duplicates('events', [1]), 0);
  }));

for (const count of [3, 1_200]) {
  test(`${count} ids outlast their messages and a restart, and a repeat gets the first receipt`, async () => {
    const settings = { storage: new MemoryStorageAdapter(), clock: new TestClock() };
    const batches = ids(0, 3).map((n) => ids((n * count) / 3, ((n + 1) * count) / 3));
    const publishAll = async (rig: RuntimeRig) =>
      (await Promise.all(batches.map((batch) => tools(rig).publish('events', batch)))).flat();

    const first = await withRuntime(async (rig) => {
      const { topics } = rig.router;
      await topics.create(ann, 'events', { dedupWindowMs: dayMs, retentionMs: minuteMs });
      const receipts = await publishAll(rig);
      await waitUntil('the retention has deleted the messages', async () => {
        rig.clock.tick(minuteMs);
        return (await topics.get(ann, 'events')).kept === 0;
      });
      return receipts;
    }, settings);

    await withRuntime(async (rig) => {
      rig.clock.tick(hourMs);
      const repeated = (await publishAll(rig)).map(({ id, duplicate }) => [id, duplicate]);
      assert.equal(
        repeated,
        first.map(({ id }) => [id, true]),
      );
    }, settings);
  });
}

test('with several partitions, a repeat needs the same key, or without a key the same address', () =>
  withRuntime(async (rig) => {
    const { duplicates } = tools(rig);
    await rig.router.topics.create(ann, 'events', { partitions: 3, dedupWindowMs: hourMs });
    await duplicates('events', [1], 'ana', 'paid');
    await duplicates('events', [2], '', 'paid');
    rig.clock.tick(6 * minuteMs);
    assert.is(await duplicates('events', [1], 'ana', 'refunded'), 1);
    assert.is(await duplicates('events', [2], '', 'paid'), 1);

    for (const key of ids(0, 20)) {
      await duplicates('events', [3], `key-${key}`);
    }
    assert.is((await rig.router.topics.get(ann, 'events')).accepted, 2 + 3);
  }));

test('a window below five minutes or above a day is refused, so no MQTT will is doubled', () =>
  withRuntime(async ({ router: { topics } }) => {
    await topics.create(ann, 'events', {});
    for (const dedupWindowMs of [0, 5 * minuteMs - 1, dayMs + 1]) {
      const calls = [
        refusalOf(topics.create(ann, 'other', { dedupWindowMs })),
        refusalOf(topics.update(ann, 'events', { dedupWindowMs })),
      ];
      for (const refusal of await Promise.all(calls)) {
        assert.match(refusal, 'invalid_request');
      }
    }
  }));

test('at feature level 11, a topic stores nothing new, and only the default window is accepted', () =>
  withRuntime(
    async ({ router: { topics }, runtime }) => {
      const created = await topics.create(ann, 'events', { dedupWindowMs: 5 * minuteMs });
      const updated = await topics.update(ann, 'events', { dedupWindowMs: 5 * minuteMs });
      for (const { options } of [created, updated]) {
        assert.is(options.dedupWindowMs, 5 * minuteMs);
      }

      const { definition } = runtime
        .runner(created.partitions[0]!)!
        .log.state.topics.get(created.id)!;
      const record = runtime.catalog.log.state.topics.get('events')!;
      for (const topicDefined of [record, encodeTopicDefinition(definition)]) {
        const stored = Entry.decode(Entry.encode({ topicDefined }).finish());
        assert.not(Object.hasOwn(stored.topicDefined!.options!, 'dedupWindowMs'));
      }

      const longer = { dedupWindowMs: hourMs };
      assert.match(await refusalOf(topics.create(ann, 'other', longer)), 'upgrade_needed');
      assert.match(await refusalOf(topics.update(ann, 'events', longer)), 'upgrade_needed');
    },
    { maxFeatureLevel: 11 },
  ));

test("a long window that fills the partition loses its own ids, and none of a neighbour's", () =>
  withRuntime(async (rig) => {
    const { duplicates, pack, createBeside, causes } = tools(rig);
    pack(100);
    await rig.router.topics.create(ann, 'long', { dedupWindowMs: dayMs });
    const neighbour = await createBeside('long');

    await duplicates('long', ids(0, 100));
    await duplicates(neighbour, ids(0, 40));
    await duplicates('long', ids(100, 600));
    assert.is(await duplicates(neighbour, ids(0, 40)), 40);
    assert.equal(
      (await causes()).map(({ facts }) => facts.topic),
      ['long'],
    );
  }));

test('a shorter window or a deletion frees the space of the older ids at once', async () => {
  for (const ending of ['update', 'delete'] as const) {
    await withRuntime(async (rig) => {
      const { duplicates, pack, packedCount } = tools(rig);
      const { topics } = rig.router;
      pack(100);
      await topics.create(ann, 'events', { dedupWindowMs: dayMs });
      await duplicates('events', ids(0, 9));
      rig.clock.tick(hourMs);
      await duplicates('events', [0]);
      assert.equal(packedCount(), [0, 0, 9]);

      await (ending === 'update'
        ? topics.update(ann, 'events', { dedupWindowMs: 10 * minuteMs })
        : topics.delete(ann, 'events'));
      await waitUntil('the ids are dropped', () => {
        rig.clock.tick(1_000);
        return packedCount().every((count) => count === 0);
      });
    });
  }
});

test('why reports a topic that forgets ids early, and the advised window ends that at the same rate', () =>
  withRuntime(async (rig) => {
    const { duplicates, pack, causes } = tools(rig);
    pack(100);
    const { partitions } = await rig.router.topics.create(ann, 'events', { dedupWindowMs: dayMs });
    const publishEachTenMinutes = async (from: number, to: number) => {
      for (const id of ids(from, to)) {
        rig.clock.tick(10 * minuteMs);
        await duplicates('events', [id]);
      }
    };
    await publishEachTenMinutes(0, 100);
    assert.equal(await causes(), []);

    await publishEachTenMinutes(100, 101);
    const [{ kind, severity, title, details, advice } = {}] = await causes();
    assert.equal(
      [kind, severity, title, details],
      [
        'dedup_full',
        'warning',
        'Too many dedup ids in the topic events',
        [
          `Partition ${partitions} forgets them after 14h instead of 1d, so a later repeat is stored twice.`,
        ],
      ],
    );
    assert.match(advice!, 'only within 11h.');

    await rig.router.topics.update(ann, 'events', { dedupWindowMs: 11 * hourMs });
    assert.equal(await causes(), []);
    await publishEachTenMinutes(101, 300);
    assert.equal(await causes(), []);
  }));

test('why advises no window if the shortest is too long, and hides a private topic from others', () =>
  withRuntime(async (rig) => {
    const { duplicates, pack, causes } = tools(rig);
    pack(10);
    await rig.router.topics.create(ann, 'events', { private: true });
    await duplicates('events', ids(0, 11));

    assert.match((await causes())[0]!.advice, /^Publish fewer messages with dedup ids\./);
    assert.equal(await causes(bob), []);
    rig.clock.tick(5 * minuteMs);
    assert.equal(await causes(), []);
  }));

test.run();
