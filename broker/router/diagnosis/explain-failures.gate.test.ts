import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { sqsGivenBack } from '../../../proto/shared/diagnosis/sqs-worker-text.ts';
import { MemoryStorageAdapter } from '../../../storage-adapters/memory-storage-adapter.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import { type RuntimeRig, TestClock, withRuntime } from '../../runtime/test/with-runtime.ts';
import { refusalOf } from '../../test/rig/refusal-of.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';
import type { MessageToSend } from '../messages/message-types.ts';

const ann = { user: 'ann', admin: false };
const publisher: Actor = { ...ann, scope: { pattern: '*', rights: ['publish'] } };
const { signal } = new AbortController();
const nothing = { ack: [], nack: [], reject: [], extend: [], release: [] };
const blank = {
  queue: 'q',
  key: '',
  contentType: 'application/json',
  headers: [],
  dueAt: 0,
  sequence: undefined,
};

type Payment = { readonly n: number; readonly currency: string };
const rejectYen = ({ n, currency }: Payment) =>
  currency === 'JPY' ? `amount ${n} is not valid` : undefined;

function tools({ router, clock }: RuntimeRig, kind: 'queue' | 'subscription' = 'queue') {
  const groups = kind === 'queue' ? router.queues : router.subscriptions;
  const take = (max: number, process?: string) =>
    groups.receive(ann, 'q', { max, waitMs: 0, leaseMs: 60_000, consumer: 'ann', process }, signal);
  const why = (actor: Actor = ann) => router.overview.why(actor, kind, 'q', { compare: true });
  return {
    take,
    why,
    causes: async () => (await why()).flatMap(({ causes = [] }) => causes),
    /** Sends payments. Every third is in yen. */
    async send(length: number, to: (payment: Payment) => Partial<MessageToSend> = () => ({})) {
      const payments = Array.from({ length }, (_, n) => ({ n, currency: n % 3 ? 'EUR' : 'JPY' }));
      const messages = payments.map((one) => ({
        ...blank,
        payload: Buffer.from(JSON.stringify(one)),
        ...to(one),
      }));
      while (messages.length > 0) {
        await router.send(ann, messages.splice(0, 500), {});
      }
    },
    /**
     * Handles all ready messages in batches. A message with an error becomes a dead letter, or
     * waits for a retry.
     */
    async work(errorOf: (payment: Payment) => string | undefined, delayMs?: number) {
      for (let taken = await take(100); taken.length > 0; taken = await take(100)) {
        const ends = taken.map(({ lease, payload }) => ({
          lease,
          error: errorOf(JSON.parse(`${Buffer.from(payload)}`)),
        }));
        const failed = ends.flatMap(({ lease, error }) =>
          error ? [{ lease, error, reason: error }] : [],
        );
        const ack = ends.flatMap(({ lease, error }) => (error ? [] : [lease]));
        const nack = failed.map(({ lease, error }) => ({ lease, error, delayMs: delayMs ?? 0 }));
        const reject = failed.map(({ lease, reason }) => ({ lease, reason }));
        await groups.settle(ann, 'q', {
          ...nothing,
          ack,
          ...(delayMs === undefined ? { reject } : { nack }),
        });
      }
    },
    /**
     * Lets four processes take turns. The last one fails each job, which is ready again at once.
     */
    async workWithUnhealthyWorker() {
      for (let round = 0; ; round++) {
        clock.tick(1);
        const [{ lease = '' } = {}] = await take(1, `web-${round % 4}:7`);
        if (lease === '') {
          return;
        }
        const end =
          round % 4 === 3 ? { nack: [{ lease, error: 'EROFS', delayMs: 0 }] } : { ack: [lease] };
        await groups.settle(ann, 'q', { ...nothing, ...end });
      }
    },
    async found(search: string, state: 'dead' | 'retrying' = 'dead') {
      return (await groups.browse(ann, 'q', { state, search, limit: 100, withErrors: true })).items
        .length;
    },
  };
}

test('each cause has its own count and finding, and its search selects its messages, also after a restart', async () => {
  const node = { storage: new MemoryStorageAdapter(), clock: new TestClock() };
  const check = async (rig: RuntimeRig) => {
    const { causes, found } = tools(rig);
    const [yen, timeout] = await causes();
    assert.equal(
      [yen!.sentence, timeout!.sentence],
      ['86 dead letters: amount # is not valid.', '43 dead letters: timeout.'],
    );
    assert.is(
      yen!.shared[0]!.sentence,
      'All 86 have currency JPY, but none of the 169 that succeeded did.',
    );
    assert.equal(
      [await found(yen!.shared[0]!.search), await found(`cause:${timeout!.id}`)],
      [86, 43],
    );
    assert.equal([timeout!.shared, timeout!.note], [[], undefined]);
  };
  await withRuntime(async (rig) => {
    const { send, work } = tools(rig);
    await rig.router.createQueue(ann, 'q', {});
    await send(300);
    await work((payment) => (payment.n % 7 === 2 ? 'timeout' : rejectYen(payment)));
    await check(rig);
  }, node);
  await withRuntime(check, node);
});

test('messages that wait for a retry are compared, and those that later succeeded are left out', () =>
  withRuntime(async (rig) => {
    const { send, work, causes, found } = tools(rig);
    await rig.router.createQueue(ann, 'q', {});
    await send(90);
    await work(() => 'amount 1 is not valid', 60_000);
    await rig.router.queues.retry(ann, 'q', {});
    await work(rejectYen, 60_000);
    const [{ count, shared }] = (await causes()) as [Awaited<ReturnType<typeof causes>>[number]];
    assert.equal(
      [count, shared[0]!.failed, await found(shared[0]!.search, 'retrying')],
      [30, 30, 30],
    );
  }));

test('one bad message that is retried 100 times is one failure, and no finding', () =>
  withRuntime(async (rig) => {
    const { send, work, causes } = tools(rig);
    await rig.router.createQueue(ann, 'q', { maxAttempts: 100 });
    await send(60);
    await work(({ n }) => (n === 30 ? 'bad' : undefined), 0);
    assert.equal(
      (await causes()).map(({ count, shared, workers }) => [count, shared, workers]),
      [[1, [], []]],
    );
  }));

test('many dead letters are sampled, and the response says so', () =>
  withRuntime(async (rig) => {
    const { send, work, causes } = tools(rig);
    await rig.router.createQueue(ann, 'q', {});
    await send(9_000);
    await work(rejectYen);
    const [cause] = await causes();
    assert.is(cause!.sentence, 'About 3,000 dead letters: amount # is not valid.');
    assert.match(
      cause!.shared[0]!.sentence,
      /^(\d+) of \1 sampled failures have currency JPY, but none of the [\d,]+ sampled successes/,
    );
    assert.ok(cause!.compared.isSample && cause!.compared.failed + cause!.compared.acked <= 2_800);
  }));

test('a trimmed history leaves nothing to compare with', () =>
  withRuntime(
    async (rig) => {
      const { send, work, causes } = tools(rig);
      await rig.router.createQueue(ann, 'q', {});
      await send(90);
      await work(rejectYen);
      const cause = await waitUntil('the history is trimmed', async () => {
        rig.clock.tick(60_000);
        return (await causes()).find(({ compared }) => compared.acked === 0);
      });
      assert.equal([cause.count, cause.shared], [30, []]);
      assert.match(cause.note!, 'nothing could be compared');
    },
    { maintenance: { checkpointEntries: 10, checkpointMs: 0, history: { bytes: 1, ms: 1 } } },
  ));

test('recent failures are compared although the history has lost the time of most dead letters', () =>
  withRuntime(
    async (rig) => {
      const { send, work, causes } = tools(rig);
      await rig.router.createQueue(ann, 'q', {});
      await send(2_400);
      await work(rejectYen);
      await waitUntil('the history is trimmed', async () => {
        rig.clock.tick(60_000);
        return (await causes())[0]!.compared.acked === 0;
      });
      await send(90);
      await work(rejectYen);
      assert.match(
        (await causes())[0]!.shared[0]!.sentence,
        '30 of 30 sampled failures have currency JPY, but none of the 58 sampled',
      );
    },
    { maintenance: { checkpointEntries: 10, checkpointMs: 0, history: { bytes: 1e9, ms: 1_000 } } },
  ));

test('retrying messages whose errors have left the history are not counted under a newer error', () =>
  withRuntime(
    async (rig) => {
      const { send, work, causes, found } = tools(rig);
      const dayMs = 86_400_000;
      await rig.router.createQueue(ann, 'q', {});
      await send(97);
      await work(() => 'db is down', dayMs);
      await waitUntil('the history is trimmed', async () => {
        rig.clock.tick(60_000);
        return (await causes())[0]?.error !== 'db is down';
      });
      await send(3);
      await work(() => 'card declined', dayMs);
      const own = await causes();
      assert.equal(
        own.map(({ sentence }) => sentence),
        [
          'Failing: error unknown. 97 waiting for a retry.',
          'Failing: card declined. 3 waiting for a retry.',
        ],
      );
      assert.equal(
        await Promise.all(own.map(({ id }) => found(`cause:${id}`, 'retrying'))),
        [97, 3],
      );
      assert.equal(
        (await rig.router.causes(ann, {})).causes.map(({ title, messages, estimated }) => [
          title,
          messages,
          estimated,
        ]),
        [
          ['error unknown', 97, undefined],
          ['card declined', 3, undefined],
        ],
      );
    },
    { maintenance: { checkpointEntries: 1, checkpointMs: 0, history: { bytes: 1e9, ms: 1_000 } } },
  ));

test('new dead letters do not make the old ones of another error a failure again', () =>
  withRuntime(async (rig) => {
    const { send, work } = tools(rig);
    const listed = async () =>
      (await rig.router.causes(ann, {})).causes.map((one) => `${one.title}: ${one.severity}`);
    await rig.router.createQueue(ann, 'q', {});
    await send(50);
    await work(() => 'old');
    rig.clock.tick(3_600_000);
    await send(2);
    await work(() => 'new');
    assert.equal(await listed(), ['new: failure', 'old: fine']);
    await send(1);
    await work(() => 'old');
    assert.equal(await listed(), ['old: failure', 'new: failure']);
  }));

test("a subscription's failures are compared with its own successes in all partitions", () =>
  withRuntime(async (rig) => {
    const { send, work, causes, found } = tools(rig, 'subscription');
    await rig.router.topics.create(ann, 'shop', { partitions: 3 });
    await rig.router.subscriptions.put(ann, 'q', { filter: 'shop/paid/#' }, {});
    const to = (path: string, key: string) => ({ queue: '', key, topic: { name: 'shop', path } });
    for (let batch = 0; batch < 20; batch++) {
      rig.clock.tick(10);
      await send(3, ({ n, currency }) => to(`paid/${currency}`, 'abc'[n]!));
      await send(3, ({ n }) => to('viewed', 'abc'[n]!));
    }
    await work(rejectYen);
    const [{ search = '', failed = 0, acked = 1 } = {}] = (await causes())[0]!.shared;
    assert.equal(
      [search, failed, acked, await found(search)],
      ['address:shop/paid/JPY', 20, 0, 20],
    );
    const { compared } = (await causes())[0]!;
    assert.ok(compared.acked >= 38 && compared.acked <= 40, `${compared.acked}`);
  }));

test('an unhealthy worker is a cause even if the others have finished its messages', () =>
  withRuntime(async (rig) => {
    const { send, workWithUnhealthyWorker, why } = tools(rig);
    await rig.router.createQueue(ann, 'q', {});
    await send(60);
    await workWithUnhealthyWorker();
    const reasons = await why();
    assert.equal(
      reasons.map(({ sentence }) => sentence),
      ['Failing: EROFS. 24% of recent attempts failed.'],
    );
    const { sentence } = reasons[0]!.causes![0]!.workers[0]!;
    assert.match(
      sentence,
      'All 19 failed attempts were on web-3:7. The other 3 workers failed none of 57 jobs in the last',
    );
    rig.clock.tick(60_000);
    assert.equal(
      (await why()).map(({ cause }) => cause),
      ['keeping_up'],
    );
    assert.equal(await rig.router.queues.consumers(ann, 'q'), []);
    const [{ name = '', failures = 0, hasLeft = false } = {}] = await rig.router.queues.workers(
      ann,
      'q',
    );
    assert.equal([name, failures, hasLeft], ['web-3:7', 19, true]);
  }));

test('an unhealthy worker is still named, but is no trouble, if the owner allows its failures', () =>
  withRuntime(async (rig) => {
    const { send, workWithUnhealthyWorker, why } = tools(rig);
    await rig.router.createQueue(ann, 'q', { allowFailuresPercent: 50 });
    await send(60);
    await workWithUnhealthyWorker();
    const { severity, causes } = (await why()).find(({ cause }) => cause === 'failing')!;
    assert.equal([causes![0]!.workers[0]!.name, severity], ['web-3:7', 'fine']);
  }));

test('an SQS worker that gives a first attempt back may be stopping, so that is no failure', () =>
  withRuntime(async (rig) => {
    const { send, work } = tools(rig);
    await rig.router.createQueue(ann, 'q', { maxAttempts: 3 });
    await send(1);
    await work(() => sqsGivenBack, 0);
    assert.is((await rig.router.queues.workers(ann, 'q'))[0]!.failures, 2);
  }));

test('only readers learn values, errors, processes and their counts', () =>
  withRuntime(async (rig) => {
    const { send, work, workWithUnhealthyWorker, take, why } = tools(rig);
    const { queues } = rig.router;
    await rig.router.createQueue(ann, 'q', { leaseMs: 1_000 });
    await send(90);
    await work(rejectYen);
    await send(60);
    await workWithUnhealthyWorker();
    await send(1);
    await take(1, 'web-9:1');
    rig.clock.tick(3_000);
    const seenBy = async (actor: Actor) =>
      JSON.stringify([await why(actor), await queues.consumers(actor, 'q')]);
    for (const secret of [
      'JPY',
      'amount',
      'EROFS',
      'web-3:7',
      'web-9:1 has held',
      '"processes"',
      '"failures"',
    ]) {
      assert.match(await seenBy(ann), secret);
      assert.not.match(await seenBy(publisher), secret);
    }
    assert.not.match(await seenBy(publisher), 'web-');
    assert.is(await refusalOf(queues.workers(publisher, 'q')), 'forbidden');
  }));

test.run();
