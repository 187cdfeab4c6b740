import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { sqsIdOf } from '../../../proto/log/message-uuid.ts';
import { partitionOfQueue } from '../../../proto/log/partition-hash.ts';
import { recentDeadMs } from '../../../proto/shared/diagnosis/groups/failed-attempt-rules.ts';
import { MemoryStorageAdapter } from '../../../storage-adapters/memory-storage-adapter.ts';
import type { ReplyValue } from '../../core/partition/input-and-effect-types.ts';
import { backUp, type LogBackup, restore } from '../../runtime/test/log-backups.ts';
import { type RuntimeRig, TestClock, withRuntime } from '../../runtime/test/with-runtime.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';
import type { MessageToSend } from '../messages/message-types.ts';

const ana = { user: 'ana', admin: false };
const sourcePartition = partitionOfQueue('q', 3);
const forever = new AbortController().signal;
const none = { ack: [], nack: [], reject: [], extend: [], release: [] };

async function send(
  { router }: RuntimeRig,
  text: string,
  more: Partial<MessageToSend> = {},
): Promise<void> {
  const content = { payload: Buffer.from(text), contentType: 'text/plain', headers: [], key: '' };
  const [result] = await router.send(ana, [
    { queue: 'q', ...content, dueAt: 0, sequence: undefined, ...more },
  ]);
  assert.ok('id' in result!);
}

/** Rejects all ready messages of a queue. */
async function kill({ router }: RuntimeRig, queue = 'q', reason = 'bad'): Promise<void> {
  const taken = await router.queues.receive(
    ana,
    queue,
    { max: 500, waitMs: 0, leaseMs: undefined, consumer: '' },
    forever,
  );
  await router.queues.settle(ana, queue, {
    ...none,
    reject: taken.map(({ lease }) => ({ lease, reason })),
  });
}

const ready = async ({ router }: RuntimeRig, queue = 'failed') =>
  (await router.queues.browse(ana, queue, { state: 'ready', limit: 500 })).items;
const texts = async (rig: RuntimeRig, queue?: string) =>
  (await ready(rig, queue)).map(({ payload }) => Buffer.from(payload).toString());

function tickUntil({ clock }: RuntimeRig, what: string, isDone: () => boolean | Promise<boolean>) {
  return waitUntil(what, () => {
    clock.tick(500);
    return isDone();
  });
}

const deadAre = (rig: RuntimeRig, count: number, queue = 'q') =>
  tickUntil(
    rig,
    `${count} letters stay`,
    async () => (await rig.router.getQueue(ana, queue)).counts.dead === count,
  );

const obstacleIs = (rig: RuntimeRig, reason: string) =>
  tickUntil(rig, `the verdict says ${reason}`, async () => {
    const reasons = await rig.router.overview.why(ana, 'queue', 'q');
    return reasons.some(
      ({ cause, facts }) => cause === 'dead_not_moved' && facts.reason === reason,
    );
  });

async function createQueues({ router }: RuntimeRig, targetOptions = {}): Promise<void> {
  await router.createQueue(ana, 'failed', targetOptions);
  await router.createQueue(ana, 'q', { deadTo: 'failed' });
}

/**
 * Runs `before` ahead of the next deletion of moved letters. A reply that it returns replaces the
 * deletion.
 */
function interceptDeletion(
  { runtime }: RuntimeRig,
  before: () => Promise<ReplyValue | undefined>,
): void {
  let isUsed = false;
  for (const runner of runtime.queueRunners) {
    const request = runner.request.bind(runner);
    runner.request = (input, begun) => {
      if (input.type !== 'dropMoved' || isUsed) {
        return request(input, begun);
      }
      isUsed = true;
      return before().then((reply) => reply ?? request(input, begun));
    };
  }
}

test('a dead letter moves with its key, headers and options, and the next death replaces its reason', () =>
  withRuntime(async (rig) => {
    await rig.router.createQueue(ana, 'last', {});
    await createQueues(rig, { deadTo: 'last' });
    await send(rig, 'a', {
      key: 'k',
      headers: [{ name: 'own', value: '1' }],
      priority: 3,
      maxAttempts: 7,
    });
    const facts = (queue: string, id: string) => ({
      own: '1',
      'chasqui-dead-queue': queue,
      'chasqui-dead-id': id,
      'chasqui-dead-reason': 'rejected',
      'chasqui-dead-attempts': '1',
    });
    const headersIn = async (queue: string) =>
      Object.fromEntries(
        (await ready(rig, queue))[0]!.headers.map(({ name, value }) => [name, value]),
      );
    const [original] = await ready(rig, 'q');
    await kill(rig);
    await deadAre(rig, 0);
    const [copy] = await ready(rig);
    assert.equal(
      [copy!.key, copy!.contentType, copy!.options],
      ['k', 'text/plain', { priority: 3, maxAttempts: 7 }],
    );
    assert.equal(await headersIn('failed'), {
      ...facts('q', original!.id),
      'chasqui-dead-error': 'bad',
    });
    await kill(rig, 'failed', '');
    await deadAre(rig, 0, 'failed');
    assert.equal(await headersIn('last'), facts('failed', copy!.id));
    assert.equal(
      [copy!, ...(await ready(rig, 'last'))].map(sqsIdOf),
      [original!, original!].map(sqsIdOf),
    );
  }));

test('a moved letter counts as dead and not as dropped, and its history names its copy', () =>
  withRuntime(async (rig) => {
    await createQueues(rig);
    await send(rig, 'a');
    const [original] = await ready(rig, 'q');
    await kill(rig);
    await deadAre(rig, 0);
    const { failures } = rig.runtime.runner(sourcePartition)!.machine!.totals;
    assert.equal(failures, { dead: 1, expired: 0, dropped: 0 });
    const { groups } = await rig.router.messageStatus(ana, original!.id, { history: true });
    assert.equal(groups[0]!.events!.at(-1)!.movedTo, {
      queue: 'failed',
      id: (await ready(rig))[0]!.id,
    });
  }));

test('a restart between the copy and the deletion makes no duplicate, and changes no UUID', async () => {
  const storage = new MemoryStorageAdapter();
  const uuids = await withRuntime(
    async (rig) => {
      await createQueues(rig, { dedupWindowMs: 0 });
      interceptDeletion(rig, () => new Promise(() => {}));
      await send(rig, 'a');
      await kill(rig);
      await tickUntil(rig, 'the copy arrives', async () => (await ready(rig)).length === 1);
      await deadAre(rig, 1);
      await send(rig, 'b');
      return [...(await ready(rig)), ...(await ready(rig, 'q'))].map(sqsIdOf);
    },
    { storage },
  );
  await withRuntime(
    async (rig) => {
      await kill(rig);
      await deadAre(rig, 0);
      assert.equal(await texts(rig), ['a', 'b']);
      assert.equal((await ready(rig)).map(sqsIdOf), uuids);
    },
    { storage },
  );
});

test('why responds if the hour of the moved letters ends at any moment of the call', () =>
  withRuntime(async (rig) => {
    const { router, clock } = rig;
    await createQueues(rig);
    const presentTime = clock.now.bind(clock);
    let wasInTime = false;
    for (let readsInTime = 0; !wasInTime; readsInTime++) {
      // A new letter outdates what the leader has cached.
      await send(rig, 'a');
      await kill(rig);
      await deadAre(rig, 0);
      let clockReads = 0;
      clock.now = () => presentTime() + (clockReads++ < readsInTime ? 0 : recentDeadMs);
      const reasons = await router.overview.why(ana, 'queue', 'q');
      clock.now = presentTime;
      const found = reasons.find(({ cause }) => cause === 'dead_letters');
      if (found) {
        assert.is(found.facts.error, 'bad');
      }
      wasInTime = clockReads <= readsInTime;
      assert.ok(found || !wasInTime);
    }
  }));

test('a letter that is redriven during its move and dies again is moved again', () =>
  withRuntime(async (rig) => {
    await createQueues(rig);
    interceptDeletion(rig, async () => {
      await rig.router.queues.redrive(ana, 'q', undefined);
      await kill(rig);
      return undefined;
    });
    await send(rig, 'a');
    await kill(rig);
    await tickUntil(rig, 'both deaths arrive', async () => (await ready(rig)).length === 2);
    await deadAre(rig, 0);
  }));

test('SQS does not return a letter whose policy is removed during its move, but returns later ones', () =>
  withRuntime(async (rig) => {
    const { router } = rig;
    const exhaust = async (text: string) => {
      await send(rig, text);
      const request = { max: 1, waitMs: 0, leaseMs: undefined, consumer: '' };
      const [taken] = await router.queues.receive(ana, 'q', request, forever);
      const nack = [{ lease: taken!.lease, delayMs: 0, error: '' }];
      await router.queues.settle(ana, 'q', { ...none, nack });
    };
    await createQueues(rig);
    await router.updateQueue(ana, 'q', { maxAttempts: 1 });
    const isRemoved = Promise.withResolvers<void>();
    interceptDeletion(rig, async () => {
      await exhaust('later');
      await router.updateQueue(ana, 'q', { deadTo: '', maxAttempts: limits.maxAttemptsMax });
      await router.sqsDeliveries.returnLetters(ana, 'q');
      return void isRemoved.resolve();
    });

    await exhaust('moving');
    rig.clock.tick(500);
    await isRemoved.promise;
    await tickUntil(rig, 'no letter stays', async () => {
      await router.sqsDeliveries.returnLetters(ana, 'q');
      return (await router.getQueue(ana, 'q')).counts.dead === 0;
    });

    assert.equal([await texts(rig), await texts(rig, 'q')], [['moving'], ['later']]);
  }));

test('a letter that is purged after it was read is not moved', () =>
  withRuntime(async (rig) => {
    const { runtime, router } = rig;
    await createQueues(rig);
    await send(rig, 'a');
    await kill(rig);
    const query = runtime.query.bind(runtime);
    runtime.query = async (runner, asked, signal) => {
      const response = await query(runner, asked, signal);
      if (asked.type === 'browse' && asked.state === 'dead') {
        await router.queues.purge(ana, 'q', 'dead');
      }
      return response;
    };
    await new Promise<void>((resolve) => {
      interceptDeletion(rig, async () => void resolve());
      rig.clock.tick(500);
    });
    assert.equal(await texts(rig), []);
  }));

test('letters wait for a full target, and a small one does not overtake a large one of its key', () =>
  withRuntime(async (rig) => {
    await createQueues(rig, { maxBytes: 1_000 });
    const all = ['a'.repeat(500), 'b'.repeat(500), 'c'];
    for (const text of all) {
      await send(rig, text, { key: 'k' });
    }
    await kill(rig);
    await obstacleIs(rig, 'queue_full');
    assert.equal(await texts(rig), all.slice(0, 1));
    await rig.router.updateQueue(ana, 'failed', { maxBytes: 0 });
    await deadAre(rig, 0);
    assert.equal(await texts(rig), all);
  }));

test('more than a page of letters that can never fit hold up no other letter', () =>
  withRuntime(async (rig) => {
    await createQueues(rig, { maxBytes: 1_000 });
    const headers = Array.from({ length: limits.headersMax }, (_, index) => ({
      name: `h${index}`,
      value: '',
    }));
    await Promise.all(
      Array.from({ length: 210 }, () => send(rig, 'crowded', { headers, key: 'k' })),
    );
    await send(rig, 'large'.repeat(500), { key: 'k' });
    await send(rig, 'fits', { key: 'k' });
    await kill(rig);
    await obstacleIs(rig, 'too_many_headers');
    await deadAre(rig, 211);
    assert.equal(await texts(rig), ['fits']);
  }));

test("a deleted target's namesake gets letters only if it belongs to the owner of their queue", () =>
  withRuntime(async (rig) => {
    const { router } = rig;
    const bob = { user: 'bob', admin: false };
    await createQueues(rig);
    await router.deleteQueue(ana, 'failed');
    await router.createQueue(bob, 'failed', { shared: true });
    await router.updateQueue(ana, 'q', { leaseMs: 5_000 });
    await send(rig, 'a');
    await kill(rig);
    await obstacleIs(rig, 'queue_not_found');
    assert.equal(await texts(rig), []);
    await router.deleteQueue(bob, 'failed');
    await router.createQueue(ana, 'failed', {});
    await deadAre(rig, 0);
    assert.equal(await texts(rig), ['a']);
  }));

test('two halves of a cycle that are set at the same time move nothing', () =>
  withRuntime(async (rig) => {
    const { router } = rig;
    for (const name of ['q', 'failed']) {
      await router.createQueue(ana, name, {});
    }
    await Promise.all([
      router.updateQueue(ana, 'q', { deadTo: 'failed' }),
      router.updateQueue(ana, 'failed', { deadTo: 'q' }),
    ]);
    await send(rig, 'a');
    await kill(rig);
    await obstacleIs(rig, 'cycle');
  }));

async function move(rig: RuntimeRig, ...letters: string[]): Promise<void> {
  for (const text of letters) {
    await send(rig, text, { key: 'k' });
  }
  await kill(rig);
  await deadAre(rig, 0);
}

/** Builds a store with the source's partition from one backup, and all others from another. */
function restoreMixed(source: LogBackup, others: LogBackup) {
  assert.is.not(partitionOfQueue('failed', 3), sourcePartition);
  return restore(others.with(sourcePartition, source[sourcePartition]!), 'recovered');
}

/** Moves `a`, backs up the target, moves `b` and `c`, and backs up the source. */
const withOlderTarget = (targetOptions = {}) =>
  withRuntime(async (rig) => {
    await createQueues(rig);
    await move(rig, 'a');
    await rig.router.updateQueue(ana, 'failed', targetOptions);
    const older = await backUp(rig);
    await rig.router.updateQueue(ana, 'failed', { maxLength: 0 });
    await move(rig, 'b', 'c');
    return restoreMixed(await backUp(rig), older);
  });

test('a new letter at the offsets of a lost one is no duplicate for a newer target', async () => {
  const older = await withRuntime((rig) => createQueues(rig).then(() => backUp(rig)));
  const storage = await restore(older, 'unnoticed');
  const newer = await withRuntime((rig) => move(rig, 'old').then(() => backUp(rig)), { storage });
  await withRuntime(
    async (rig) => {
      await move(rig, 'new');
      assert.equal(await texts(rig), ['old', 'new']);
      const ids = (await ready(rig)).map(
        ({ headers }) => headers.find(({ name }) => name.endsWith('-id'))!.value,
      );
      assert.is(ids[0], ids[1]);
    },
    { storage: await restoreMixed(older, newer) },
  );
});

test('letters that an older target lacks are sent again, once and before new ones, also a day later', async () => {
  const storage = await withOlderTarget();
  const clock = new TestClock();
  clock.tick(24 * 3_600_000);
  await withRuntime(
    async (rig) => {
      await move(rig, 'd');
      assert.equal(await texts(rig), ['a', 'b', 'c', 'd']);
    },
    { storage, clock },
  );
});

test('letters that are sent again pass a full quota, so that the moves of the partition go on', async () => {
  const storage = await withOlderTarget();
  await withRuntime(
    async (rig) => {
      const { catalogClient, catalog } = rig.runtime;
      const id = await catalogClient.append({
        userDefined: { name: 'ana', quotas: { maxBytes: 1 } },
      });
      await rig.router.quotas.countBytes();
      assert.equal([catalog.log.state.user('ana')?.id, await texts(rig)], [id, ['a']]);
      await tickUntil(rig, 'the letters are back', async () => (await texts(rig)).length === 3);
    },
    { storage },
  );
});

test('the history waits for a full target that lacks letters, and the operator is notified', async () => {
  const storage = await withOlderTarget({ maxLength: 1 });
  const maintenance = { history: { bytes: 1, ms: 1 }, checkpointEntries: 1 };
  await withRuntime(
    async (rig) => {
      await send(rig, 'd');
      await kill(rig);
      await obstacleIs(rig, 'queue_full');
      const reported = rig.runtime.events
        .since()
        .events.filter(({ code }) => code === 'moved_letters_wait');
      assert.equal(
        reported.map(({ facts }) => facts),
        [{ name: 'failed', reason: 'queue_full' }],
      );
    },
    { storage, maintenance },
  );
  await withRuntime(
    async (rig) => {
      await rig.router.updateQueue(ana, 'failed', { maxLength: 0 });
      await deadAre(rig, 0);
      assert.equal(await texts(rig), ['a', 'b', 'c', 'd']);
      await tickUntil(
        rig,
        'the history is trimmed',
        () => rig.runtime.runner(sourcePartition)!.log.trimmed > 0,
      );
    },
    { storage, maintenance },
  );
});

test('the letters of a target that was deleted are not sent again, and hold up no others', async () => {
  const backup = await withRuntime(async (rig) => {
    await createQueues(rig);
    await move(rig, 'a');
    await rig.router.deleteQueue(ana, 'failed');
    await rig.router.createQueue(ana, 'failed', {});
    return backUp(rig);
  });
  await withRuntime(
    async (rig) => {
      await move(rig, 'b');
      assert.equal(await texts(rig), ['b']);
    },
    { storage: await restore(backup, 'recovered') },
  );
});

test.run();
