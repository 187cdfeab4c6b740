import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { sqsConsumerPrefix } from '../../../proto/shared/diagnosis/sqs-worker-text.ts';
import { type RuntimeRig, withRuntime } from '../../runtime/test/with-runtime.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';
import { ann, buildsOf } from '../test/troubled-queue.ts';
import type { GroupPatch } from './group-options.ts';

const { signal } = new AbortController();
const nothing = { ack: [], nack: [], reject: [], extend: [], release: [] };

/** Creates an ordered queue with `count` messages of one key. */
async function accountOf(rig: RuntimeRig, count: number, options: GroupPatch = {}) {
  const { queues } = rig.router;
  await rig.router.createQueue(ann, 'q', { ordered: 'key', ...options });
  const builds = buildsOf(rig, 'queue', 'q', { queue: 'q', key: 'ana' });
  await builds.send(count);

  const receive = async (consumer = 'w') =>
    (await queues.receive(ann, 'q', { max: 1, waitMs: 0, consumer, leaseMs: 1_000 }, signal))[0];
  const next = async (consumer?: string) => {
    let job: Awaited<ReturnType<typeof receive>>;
    await waitUntil('a delivery', async () => {
      job = await receive(consumer);
      return job !== undefined;
    });
    return job!;
  };
  const nack = (lease: string, delayMs = 0) =>
    queues.settle(ann, 'q', { ...nothing, nack: [{ lease, delayMs, error: 'database down' }] });

  /** Waits for the retry, and returns its delay in seconds. */
  async function passRetryDelay(): Promise<number> {
    const { items } = await queues.browse(ann, 'q', { state: 'retrying', limit: 1 });
    const delayMs = items[0] ? items[0].dueAt! - rig.runtime.now : 0;
    await builds.pass(delayMs + 300);
    return Math.round(delayMs / 1_000);
  }
  return { ...builds, queues, receive, next, nack, passRetryDelay };
}

test('an ordered queue keeps its order through an outage, with a backoff of 1 s to 5 minutes', () =>
  withRuntime(async (rig) => {
    const account = await accountOf(rig, 4);
    const ids = new Set<string>();
    const delays: number[] = [];
    for (let attempt = 0; attempt < 11; attempt++) {
      const job = await account.next();
      ids.add(job.id);
      await account.nack(job.lease);
      delays.push(await account.passRetryDelay());
    }
    assert.equal(delays, [1, 2, 4, 8, 16, 32, 64, 128, 256, 300, 300]);
    assert.is(ids.size, 1);
  }));

test('a new ordered group gets 1,000 attempts, unless it has its own, a DLQ or a webhook', () =>
  withRuntime(async ({ router }) => {
    const ordered = { ordered: 'key' } as const;
    const webhook = { webhook: 'https://shop.example/', webhookSecret: `whsec_${'A'.repeat(32)}` };
    const patches = [
      {},
      ordered,
      ...[{ maxAttempts: 5 }, { deadTo: 'q0' }, webhook].map((more) => ({ ...ordered, ...more })),
    ];
    const attempts: number[] = [];
    for (const [index, patch] of patches.entries()) {
      attempts.push((await router.createQueue(ann, `q${index}`, patch)).options.maxAttempts);
    }
    assert.equal(attempts, [5, 1_000, 5, 5, 5]);

    const updated = await router.updateQueue(ann, 'q2', { ordered: 'key', leaseMs: 5_000 });
    assert.is(updated.options.maxAttempts, 5);
  }));

test('a chosen number of attempts and a reject still skip a message', () =>
  withRuntime(async (rig) => {
    const account = await accountOf(rig, 3, { maxAttempts: 2 });
    const first = await account.next();
    await account.nack(first.lease);
    await account.nack((await account.next()).lease);

    const second = await account.next();
    await account.queues.settle(ann, 'q', {
      ...nothing,
      reject: [{ lease: second.lease, reason: 'bad' }],
    });
    assert.is(new Set([first.id, second.id, (await account.next()).id]).size, 3);
  }));

test("a nack's own delay and the queue's retry delay replace the backoff", () =>
  withRuntime(async (rig) => {
    const account = await accountOf(rig, 1, { retryDelayMs: 7_000 });
    await account.nack((await account.next()).lease, 3_000);
    assert.is(await account.passRetryDelay(), 3);
    await account.nack((await account.next()).lease);
    assert.is(await account.passRetryDelay(), 7);
  }));

test('an expired lease backs off too, but not the visibility timeout of an SQS client', () =>
  withRuntime(async (rig) => {
    const account = await accountOf(rig, 1);
    const delays: number[] = [];
    for (const consumer of ['w', 'w', sqsConsumerPrefix]) {
      await account.next(consumer);
      await account.pass(1_300);
      await waitUntil('the end of the lease', async () => {
        const { items } = await account.queues.browse(ann, 'q', { state: 'leased', limit: 1 });
        return items.length === 0;
      });
      delays.push(await account.passRetryDelay());
    }
    assert.equal(delays, [1, 2, 0]);
  }));

for (const count of [1, 3]) {
  test(`why names a stuck key with ${count - 1} messages behind it`, () =>
    withRuntime(async (rig) => {
      const account = await accountOf(rig, count, { allowFailuresPercent: 100 });
      const stuck = async () =>
        (await account.why()).find(
          ({ cause, severity }) => cause === 'blocked_key' && severity !== 'fine',
        );
      for (let attempt = 0; attempt < 5; attempt++) {
        assert.is(await stuck(), undefined);
        await account.passRetryDelay();
        await account.nack((await account.next()).lease);
      }
      assert.match(
        (await stuck())!.sentence,
        /^Blocked key "ana": \S+ has failed 5 times and waits/,
      );
    }));
}

test.run();
