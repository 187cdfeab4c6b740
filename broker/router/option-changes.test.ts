import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type RuntimeRig, withRuntime } from '../runtime/test/with-runtime.ts';
import { refusalOf } from '../test/rig/refusal-of.ts';
import type { GroupPatch } from './groups/group-options.ts';
import type { MessageToSend } from './messages/message-types.ts';
import type { OptionChange } from './option-changes.ts';
import { ann, ben, passUntil, publish } from './test/mqtt-calls.ts';

const root = { user: 'root', admin: true };
const minute = 60_000;
const hour = 60 * minute;

/** Sends messages of 100 bytes to the queue `q`. */
async function send({ router }: RuntimeRig, count: number, more = {}): Promise<void> {
  const message = { queue: 'q', payload: new Uint8Array(100), ...more } as MessageToSend;
  await router.send(ann, new Array(count).fill(message));
}

async function lease({ router }: RuntimeRig, max: number) {
  const request = { max, waitMs: 0, leaseMs: hour, consumer: 'worker' };
  return router.queues.receive(ann, 'q', request, new AbortController().signal);
}

/** Creates `q` with 5 messages that have waited an hour, 3 new ones, and 2 old dead letters. */
async function createBacklog(rig: RuntimeRig, options: GroupPatch = {}): Promise<void> {
  await rig.router.createQueue(ann, 'q', options);
  await send(rig, 7);
  const reject = (await lease(rig, 2)).map((one) => ({ lease: one.lease, reason: 'bad' }));
  await rig.router.queues.settle(ann, 'q', { ack: [], nack: [], reject, extend: [], release: [] });
  rig.clock.tick(hour);
  await send(rig, 3);
}

/** The loss that a preview names, or `nothing`. */
async function lossOf({ router }: RuntimeRig, patch: object, kind: OptionChange['kind'] = 'queue') {
  const { warning } = await router.previewChange(ann, { kind, name: 'q', patch });
  return warning?.replace(/^This change deletes (.*) of the \w+ q\.$/, '$1') ?? 'nothing';
}

async function eventsOf({ router }: RuntimeRig): Promise<string[]> {
  const { events } = await router.events(root, undefined);
  return events.filter(({ code }) => code === 'options_delete').map(({ text }) => text);
}

test('a preview counts what each option would delete, and nothing for a harmless change', () =>
  withRuntime(async (rig) => {
    await createBacklog(rig);
    const cases: [GroupPatch, string][] = [
      [{ ttlMs: 30 * minute }, '5 messages'],
      [{ ttlMs: 70 * minute }, '5 messages'],
      [{ ttlMs: 2_000, deadTtlMs: 2_000 }, '8 messages and 2 dead letters'],
      [{ ttlMs: 2 * hour, deadTtlMs: 2 * hour }, 'nothing'],
      [{ ttlMs: 30 * minute, expiredTo: 'dead' }, 'nothing'],
      [
        { ttlMs: 30 * minute, expiredTo: 'dead', deadTtlMs: 2_000 },
        '5 messages and 2 dead letters',
      ],
      [{ deadTtlMs: 2_000, deadTo: 'other' }, 'nothing'],
      [{ maxLength: 2 }, 'nothing'],
      [{ maxLength: 2, overflow: 'drop-oldest' }, '6 messages'],
      [{ maxLength: 8, overflow: 'drop-oldest' }, 'nothing'],
      [{ maxBytes: 450, overflow: 'drop-oldest' }, '4 messages'],
      [{ leaseMs: 1_000, maxAttempts: 1 }, 'nothing'],
    ];
    for (const [patch, loss] of cases) {
      assert.is(await lossOf(rig, patch), loss, JSON.stringify(patch));
    }
    assert.equal(await eventsOf(rig), []);
    const change = { kind: 'queue', name: 'q', patch: { ttlMs: 1 } } as const;
    assert.is(await refusalOf(rig.router.previewChange(ben, change)), 'forbidden');
  }));

test('an option that only makes an existing limit delete counts too', () =>
  withRuntime(async (rig) => {
    await rig.router.createQueue(ann, 'other', { maxLength: 1 });
    await createBacklog(rig);
    await rig.router.updateQueue(ann, 'q', { maxLength: 7, deadTtlMs: minute, deadTo: 'other' });
    await rig.router.updateQueue(ann, 'q', { ttlMs: hour + 30_000, expiredTo: 'dead' });
    assert.equal(await eventsOf(rig), []);

    assert.is(await lossOf(rig, { overflow: 'drop-oldest' }), '1 message');
    assert.is(await lossOf(rig, { expiredTo: 'drop' }), '5 messages');
    assert.match(await lossOf(rig, { deadTo: '' }), /dead letters?$/);
  }));

test('a message that would expire before it is due counts, and a leased one does not', () =>
  withRuntime(async (rig) => {
    await rig.router.createQueue(ann, 'q', {});
    await send(rig, 2);
    await lease(rig, 2);
    await send(rig, 1, { dueAt: rig.clock.now() + 2 * hour });
    assert.is(await lossOf(rig, { ttlMs: 3 * hour }), 'nothing');
    assert.is(await lossOf(rig, { ttlMs: hour }), '1 message');
    assert.is(await lossOf(rig, { ttlMs: 1 }), '1 message');
  }));

test('the count of a large backlog is a range', () =>
  withRuntime(async (rig) => {
    await rig.router.createQueue(ann, 'q', {});
    for (let batch = 0; batch < 5; batch++) {
      await send(rig, 500);
    }
    assert.is(await lossOf(rig, { ttlMs: 1 }), '2,000 to 2,500 messages');
    assert.is(await lossOf(rig, { ttlMs: hour }), 'nothing');
  }));

test('a change that deletes messages makes an event, and why counts them for an hour', () =>
  withRuntime(async (rig) => {
    const { router } = rig;
    const lost = async () =>
      (await router.overview.why(ann, 'queue', 'q')).find(({ cause }) => cause === 'messages_lost');
    await createBacklog(rig);
    await router.updateQueue(ann, 'q', { ttlMs: 2 * hour });
    assert.is(await lost(), undefined);

    await router.updateQueue(ann, 'q', { ttlMs: 30 * minute });
    await passUntil(rig, 'the expiry', async () => (await lost())?.facts.expired === 5, 1_000);
    await router.updateQueue(ann, 'q', { ttlMs: 0, maxLength: 1, overflow: 'drop-oldest' });
    await passUntil(rig, 'the drop', async () => (await lost())?.facts.dropped === 2, 1_000);
    assert.equal(await eventsOf(rig), [
      'ann set ttlMs of the queue q. That deletes 5 messages.',
      'ann set ttlMs, maxLength, overflow of the queue q. That deletes 2 messages.',
    ]);

    rig.clock.tick(hour);
    assert.is(await lost(), undefined);
  }));

/** Creates `q` with two results. */
async function createResults(rig: RuntimeRig, options: GroupPatch = {}): Promise<void> {
  await rig.router.createQueue(ann, 'q', options);
  await send(rig, 2);
  const result = { payload: new Uint8Array(1), contentType: 'text/plain' };
  const ackWithResult = (await lease(rig, 2)).map((one) => ({ lease: one.lease, result }));
  const others = { ack: [], nack: [], reject: [], extend: [], release: [] };
  await rig.router.queues.settle(ann, 'q', { ...others, ackWithResult });
}

test('a shorter time of results warns, also by setting or removing the option', () =>
  withRuntime(async (rig) => {
    const { router } = rig;
    const resultsLostBy = async (keepResultsMs: number) =>
      (await router.previewChange(ann, { kind: 'queue', name: 'q', patch: { keepResultsMs } }))
        .results;
    await createResults(rig);
    assert.is(await resultsLostBy(30 * minute), 2);
    assert.is(await resultsLostBy(hour), undefined);
    assert.is(await resultsLostBy(-1), undefined);

    await router.updateQueue(ann, 'q', { keepResultsMs: 48 * hour });
    assert.is(await resultsLostBy(47 * hour), 2);
    assert.is(await resultsLostBy(49 * hour), undefined);
    assert.match(await lossOf(rig, { keepResultsMs: -1 }), 'the queue q keeps 2 results');
    assert.equal(await eventsOf(rig), []);

    await router.updateQueue(ann, 'q', { keepResultsMs: 30 * minute });
    assert.is(await resultsLostBy(-1), undefined);
    assert.equal(await eventsOf(rig), [
      'ann set keepResultsMs of the queue q. That deletes 2 results or kept ids earlier.',
    ]);
  }));

test('only a user who may purge can shorten the time of results, and 0 is no time', () =>
  withRuntime(async (rig) => {
    const { router } = rig;
    await createResults(rig, { shared: true });
    assert.is(await refusalOf(router.updateQueue(ben, 'q', { keepResultsMs: 1_000 })), 'forbidden');
    assert.is(
      await refusalOf(router.updateQueue(ann, 'q', { keepResultsMs: 0 })),
      'invalid_request',
    );
  }));

test("a topic's shorter retention and a subscription's lower limit make events", () =>
  withRuntime(async (rig) => {
    const { topics, subscriptions } = rig.router;
    await topics.create(ann, 'q', {});
    await subscriptions.put(ann, 'q', { filter: 'q/#' }, {});
    await publish(rig, ['q=1', 'q=2', 'q=3']);
    rig.clock.tick(hour);
    const harmless = { retentionMs: 2 * hour, retentionBytes: 65_536, ttlMs: 1 };
    assert.is(await lossOf(rig, harmless, 'topic'), 'nothing');

    await topics.update(ann, 'q', { retentionMs: minute });
    await subscriptions.put(ann, 'q', { filter: 'q/#' }, { maxLength: 1 });
    assert.equal(await eventsOf(rig), [
      'ann set retentionMs of the topic q. That deletes 3 messages.',
      'ann set maxLength of the subscription q. That deletes 2 messages.',
    ]);
  }));

test.run();
