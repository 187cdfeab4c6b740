import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MemoryStorageAdapter } from '../../../storage-adapters/memory-storage-adapter.ts';
import { DataPartitionState } from '../../core/groups/data-partition-state.ts';
import { qos0Rules } from '../../core/mqtt/inboxes.ts';
import { canonicalFiltersOf } from '../../core/routing/topic-filter.ts';
import { type RuntimeRig, TestClock, withRuntime } from '../../runtime/test/with-runtime.ts';
import { ann, ben, lineOf, passUntil, publish, withLimits } from '../test/mqtt-calls.ts';
import type { ClientSession } from './client-session.ts';
import type { SessionSettings } from './client-session-registry.ts';

const dayMs = 86_400_000;
const root = { user: 'root', admin: true };
const filterOf = (filter: string) => ({
  filter,
  qos: 1,
  flags: 0,
  subscriptionId: 0,
  routes: canonicalFiltersOf(filter)!,
});
const codeOf = (work: Promise<unknown>) =>
  work.then(
    () => 'ok',
    ({ code }) => code,
  );
const willAfter = (delayMs: number) => ({
  will: {
    message: {
      name: 'status/lamp',
      payload: Buffer.from('offline'),
      qos: 1,
      retain: false,
    } as const,
    delayMs,
  },
});

/**
 * Attaches a persistent session. Like a listener, it detaches when the broker ends the connection.
 */
async function attach(
  { router }: RuntimeRig,
  more: Partial<SessionSettings> = {},
  actor = ann,
): Promise<ClientSession> {
  const onEnded: SessionSettings['onEnded'] = (why, by) => {
    more.onEnded?.(why, by);
    session.detach({ sendWill: true });
  };
  const defaults = { client: 'lamp', from: 'here', cleanStart: false, expiryMs: 365 * dayMs };
  const session: ClientSession = await router.sessions.attach(actor, {
    ...defaults,
    ...more,
    onEnded,
  });
  return session;
}

async function subscribed(
  rig: RuntimeRig,
  filters: readonly string[],
  client = 'lamp',
): Promise<ClientSession> {
  const session = await attach(rig, { client });
  await session.subscribe(filters.map(filterOf), []);
  return session;
}

async function messagesOf({ inboxes }: ClientSession) {
  return (await Promise.all(inboxes.map((inbox) => inbox.read(0, 100)))).flatMap(
    ({ messages }) => messages,
  );
}

const linesOf = async (session: ClientSession) => (await messagesOf(session)).map(lineOf);
const recordOf = ({ runtime }: RuntimeRig) => runtime.catalog.log.state.clients.get('ann/lamp');
const countsOf = async (rig: RuntimeRig) => (await rig.router.sessions.counts([recordOf(rig)!]))[0];

test('a session collects a message once, from its subscription until its unsubscription', () =>
  withRuntime(async (rig) => {
    await publish(rig, ['home/a=early']);
    const session = await subscribed(rig, ['home/#', '+/a']);
    await publish(rig, ['home/a=1', 'home/b=2']);
    await session.subscribe([], ['home/#']);
    await publish(rig, ['home/b=late', 'home/a=3']);
    assert.equal(await linesOf(session), ['home/a=1', 'home/b=2', 'home/a=3']);
    assert.equal((await rig.router.subscriptions.list(ann, { limit: 10 })).items, []);
  }));

test('a repeated subscription and a clean client without a will write nothing', () =>
  withRuntime(async (rig) => {
    const session = await subscribed(rig, ['home/#']);
    const { logEnd } = rig.runtime.catalog.log;
    await session.subscribe([filterOf('home/#')], ['other']);
    await (await attach(rig, { client: 'clean', cleanStart: true, expiryMs: 0 })).detach({
      sendWill: true,
    });
    assert.is(rig.runtime.catalog.log.logEnd, logEnd);
  }));

test('a filter covers all partitions of a topic that is created later, and does not block its deletion', () =>
  withRuntime(async (rig) => {
    await (await subscribed(rig, ['home/#'])).detach({ sendWill: false });
    await rig.router.topics.create(ann, 'home', { partitions: 3 });
    const lines = [...'abcdefghij'].map((path) => `home/${path}=1`);
    await publish(rig, lines);
    await rig.router.topics.delete(ann, 'home');
    assert.equal((await linesOf(await attach(rig))).sort(), lines);
  }));

test('the waiting messages of a deleted private topic are withheld', () =>
  withRuntime(async (rig) => {
    const session = await subscribed(rig, ['secret/#']);
    await rig.router.topics.create(ben, 'secret', { private: true });
    await publish(rig, ['secret/a=1'], {}, ben);
    await rig.router.topics.delete(ben, 'secret');
    assert.is((await messagesOf(session))[0]?.isWithheld, true);
  }));

/**
 * On a closed broker, publishes a message to the automatic topic `alarm` for an offline reader, and
 * one to `idle` for nobody. Returns when the idle time of both is over.
 */
async function publishAndIdle(rig: RuntimeRig): Promise<void> {
  const device = { ...ben, grants: [{ pattern: '*', rights: ['publish' as const] }] };
  await rig.router.updateSettings(root, { closed: true });
  assert.equal(await publish(rig, ['alarm/door=open'], {}, device), ['ok']);
  rig.clock.tick(dayMs / 4);
  assert.equal(await publish(rig, ['idle/door=open'], {}, device), ['ok']);
  await untilDeleted(rig, 'idle');
}

const untilDeleted = (rig: RuntimeRig, topic: string) =>
  passUntil(
    rig,
    'it is deleted',
    () => !rig.runtime.catalog.log.state.topics.get(topic),
    3_600_000,
  );

test('an idle private topic stays until an offline session has got its messages', () =>
  withRuntime(async (rig) => {
    await (await subscribed(rig, ['alarm/#'])).detach({ sendWill: false });
    await publishAndIdle(rig);

    const adoption = rig.router.topics.create(root, 'alarm', { partitions: 3 });
    assert.is(await codeOf(adoption), 'topic_exists');

    const session = await attach(rig);
    const [message] = await messagesOf(session);
    assert.equal([lineOf(message!), message!.isWithheld], ['alarm/door=open', false]);

    await session.inboxes[0]!.record({ acked: [message!.offset] });
    await untilDeleted(rig, 'alarm');
  }));

test('an idle private topic stays while a $share group with a wildcard has its messages', () =>
  withRuntime(async (rig) => {
    const routes = ['*/door', 'alarm/door'];
    await rig.router.subscriptions.createShared('doors', '*/door', {}, { maker: 'ann', routes });
    await publishAndIdle(rig);
    assert.ok(rig.runtime.catalog.log.state.topics.get('alarm'));

    await rig.router.subscriptions.purge(root, 'doors', 'all');
    await untilDeleted(rig, 'alarm');
  }));

for (const lowered of [
  { inboxMessagesMax: 2 },
  { connectedInboxMessagesMax: 2 },
  { inboxBytesMax: 2 },
  { partitionInboxMessagesMax: 2 },
]) {
  test(`a session at ${Object.keys(lowered)} drops and counts its oldest messages, but none in flight`, () =>
    withLimits(lowered, () =>
      withRuntime(async (rig) => {
        const session = await subscribed(rig, ['home']);
        await publish(rig, ['home=1']);
        const { offset } = (await messagesOf(session))[0]!;
        await session.inboxes[0]!.record({
          sent: [{ offset, packetId: 7, qos: 2 }],
          leaves: 'inboxMessagesMax' in lowered,
        });
        await publish(rig, ['home=2', 'home=3', 'home=4', 'home=5']);
        assert.equal(await linesOf(session), ['home=1', 'home=4', 'home=5']);
        assert.equal(await countsOf(rig), {
          accepted: 5,
          waiting: 2,
          inFlight: 1,
          acked: 0,
          dropped: 2,
        });
        assert.is(rig.runtime.stats.sessionDrops, 2);
      }),
    ));
}

test('sessions, filters and wildcard sessions beyond their limits are refused', () =>
  withLimits({ clientSessionsMax: 2, sessionFiltersMax: 2, wildcardSessionsMax: 1 }, () =>
    withRuntime(async (rig) => {
      const [first, second] = await Promise.all([
        subscribed(rig, ['#', '+/a']),
        codeOf(subscribed(rig, ['#'], 'second')),
      ]);
      assert.is(await codeOf(first.subscribe([filterOf('third')], [])), 'limit_reached');
      assert.is(second, 'limit_reached');
      assert.is(await codeOf(attach(rig, { client: 'third' })), 'limit_reached');
      await rig.router.sessions.remove(recordOf(rig)!);
      await subscribed(rig, ['#'], 'third');
    }),
  ));

const setDropsAbsentQos0 = async ({ runtime }: RuntimeRig, dropsAbsentQos0: boolean) => {
  await runtime.catalogClient.append({ settingsDefined: { dropsAbsentQos0 } });
  await runtime.definitions.catchUp();
};

test('a flood of QoS 0 pushes no QoS 1 message out of a full session', () =>
  withLimits({ inboxMessagesMax: 2 }, () =>
    withRuntime(async (rig) => {
      const session = await subscribed(rig, ['home']);
      await publish(rig, ['home=acked']);
      await publish(rig, ['home=1', 'home=2', 'home=3'], { qos: 0 });
      assert.equal(await linesOf(session), ['home=acked', 'home=3']);
    }),
  ));

test('with the setting, a session keeps QoS 0 only while its client is connected, whenever it subscribed', () =>
  withRuntime(async (rig) => {
    const before = await subscribed(rig, ['home'], 'before');
    await setDropsAbsentQos0(rig, true);
    const after = await subscribed(rig, ['home']);
    await publish(rig, ['home=here'], { qos: 0 });
    assert.equal([await linesOf(before), await linesOf(after)], [['home=here'], ['home=here']]);
    // The inbox is not notified, as when a node dies.
    await after.detach({ sendWill: false });
    await rig.runtime.definitions.catchUp();
    await publish(rig, ['home=away'], { qos: 0 });
    await publish(rig, ['home=acked']);
    await setDropsAbsentQos0(rig, false);
    await publish(rig, ['home=kept'], { qos: 0 });
    assert.equal(await linesOf(await attach(rig)), ['home=acked', 'home=kept']);
    const restored = new DataPartitionState();
    restored.restore(rig.runtime.runner(after.inboxes[0]!.partition)!.log.state.header(), []);
    assert.is(restored.inboxes.qos0Rule, qos0Rules.dropFirst);
  }));

test('an unconfirmed clock that is ahead neither ends a session nor publishes its delayed will', () =>
  withRuntime(async (rig) => {
    const offline = await attach(rig, { expiryMs: 60_000, ...willAfter(30_000) });
    await offline.detach({ sendWill: true });
    Object.assign(rig.clock, { setBy: dayMs, doubtMs: dayMs });
    rig.clock.tick(5_000);
    // This entry is committed after any that the tick has caused.
    await (await attach(rig, { client: 'other' })).detach({ sendWill: false });
    assert.equal([recordOf(rig)?.will !== undefined, recordOf(rig)?.isWillDue], [true, false]);
    assert.ok((await attach(rig)).isPresent);
  }));

test('a limit on the expiry also ends the sessions that were stored before it', () =>
  withRuntime(async (rig) => {
    await (await attach(rig)).detach({ sendWill: false });
    await attach(rig, { client: 'connected' });
    rig.router.sessions.log.expiryMsMax = 2_000;
    await passUntil(rig, 'the session has ended', () => recordOf(rig) === undefined);
    assert.is(rig.runtime.catalog.log.state.clients.size, 1);
  }));

test('a new connection takes over the session of its own user, and the old one can neither read nor ack', () =>
  withRuntime(async (rig) => {
    const ends: string[] = [];
    const old = await attach(rig, { onEnded: (why, by) => ends.push(`${why} ${by}`) });
    await old.subscribe([filterOf('home')], []);
    await publish(rig, ['home=1']);
    assert.not((await attach(rig, {}, ben)).isPresent);
    const session = await attach(rig, { from: 'there' });
    await session.inboxes[0]!.record({});
    const acked = (await messagesOf(session)).map(({ offset }) => offset);
    assert.is(await codeOf(old.inboxes[0]!.record({ acked })), 'stale_lease');
    assert.is(await codeOf(linesOf(old)), 'stale_lease');
    assert.equal([ends, await linesOf(session)], [['takenOver there'], ['home=1']]);
  }));

test('a QoS 2 message is stored once until it is released, also across connections', () =>
  withRuntime(async (rig) => {
    const reader = await subscribed(rig, ['home'], 'reader');
    const send = ({ id: session, epoch: sessionEpoch }: ClientSession, ...lines: string[]) =>
      publish(rig, lines, { qos: 2, exactlyOnce: { session, sessionEpoch, packetId: 1 } });
    const old = await attach(rig);
    await send(old, 'home=1', 'home=1');
    const session = await attach(rig);
    await send(session, 'home=1');
    await session.release(1);
    assert.equal(await send(old, 'home=1'), ['stale_lease']);
    assert.equal(await linesOf(reader), ['home=1']);
    await send(session, 'home=1', 'home=after a restart of the device');
    assert.equal(await linesOf(reader), ['home=1', 'home=1', 'home=after a restart of the device']);
  }));

test('a PUBREL also ends the same packet id that a restarted device left open in another partition', () =>
  withRuntime(async (rig) => {
    const old = await attach(rig);
    await publish(rig, ['door=open'], {
      qos: 2,
      exactlyOnce: { session: old.id, sessionEpoch: old.epoch, packetId: 1 },
    });
    const partition = (await rig.router.topics.get(ann, 'door')).partitions[0]!;
    await (await attach(rig)).release(1, (partition % 3) + 1);
    assert.is(
      rig.runtime.runner(partition)!.log.state.inboxes.bySession.get(old.id)!.incoming.size,
      0,
    );
  }));

test('a delayed will is cancelled by a reconnect, and published before a clean start succeeds', () =>
  withRuntime(async (rig) => {
    const reader = await subscribed(rig, ['status/#'], 'reader');
    await (await attach(rig, willAfter(0))).detach({ sendWill: false });
    await (await attach(rig, willAfter(60_000))).detach({ sendWill: true });
    await attach(rig, willAfter(60_000));
    assert.equal(await linesOf(reader), []);
    assert.not((await attach(rig, { cleanStart: true })).isPresent);
    assert.equal(await linesOf(reader), ['status/lamp=offline']);
  }));

test('a will is published when its delay passes or its session expires, and an expired session leaves nothing', () =>
  withRuntime(async (rig) => {
    const reader = await subscribed(rig, ['status/#'], 'reader');
    for (const settings of [willAfter(60_000), { ...willAfter(dayMs), expiryMs: 60_000 }]) {
      const session = await attach(rig, settings);
      const due = rig.clock.now() + 60_000;
      await session.subscribe([filterOf('#')], []);
      await session.detach({ sendWill: true });
      await passUntil(rig, 'the will', () => recordOf(rig)?.will === undefined);
      assert.ok((await messagesOf(reader)).at(-1)!.publishedAt >= due);
    }
    assert.is((await linesOf(reader)).length, 2);
    const sessions = () =>
      rig.runtime.queueRunners.flatMap(({ log }) => [...log.state.inboxes.bySession.keys()]);
    await passUntil(rig, 'the removal of its inboxes', () => sessions().length === 1);
    assert.is(recordOf(rig), undefined);
  }));

test('a will is not published after its user has lost the permission', () =>
  withRuntime(async (rig) => {
    const session = await attach(rig, willAfter(0));
    await rig.router.topics.create(ben, 'status', { private: true });
    await session.detach({ sendWill: true });
    assert.equal(
      [recordOf(rig)!.will, (await rig.router.topics.get(ben, 'status')).accepted],
      [undefined, 0],
    );
  }));

test('messages outlive retention, pruning and a restart, which also publishes the wills of the old process', async () => {
  const maintenance = { checkpointEntries: 1, history: { bytes: 1, ms: 1 }, sweepOffsets: 1 };
  const options = { storage: new MemoryStorageAdapter(), clock: new TestClock(), maintenance };
  await withRuntime(async (rig) => {
    await rig.router.topics.create(ann, 'status', { retentionMs: 1_000 });
    const reader = await subscribed(rig, ['status/#'], 'reader');
    await attach(rig, willAfter(0));
    await publish(rig, ['status/lamp=online']);
    const { log } = rig.runtime.runner(reader.inboxes[0]!.partition)!;
    const { logEnd } = log;
    await passUntil(
      rig,
      'pruning',
      () => log.floor > logEnd && log.state.garbage.sharedEnded === 0,
    );
  }, options);
  await withRuntime(async (rig) => {
    await passUntil(rig, 'the will', () => recordOf(rig)!.will === undefined);
    const reader = await attach(rig, { client: 'reader' });
    assert.equal(await linesOf(reader), ['status/lamp=online', 'status/lamp=offline']);
    const offsets = (await messagesOf(reader)).map(({ offset }) => offset);
    const inbox = reader.inboxes[0]!;
    await inbox.record({ acked: offsets });
    const stored = () =>
      rig.storage.readOffsets(inbox.partition, offsets, { rows: 2, bytes: 1_000 });
    await passUntil(
      rig,
      'the deletion of acked messages',
      async () => (await stored()).length === 0,
    );
  }, options);
});

test.run();
