import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { adviceOf, anyQueue } from '../../../proto/shared/diagnosis/advice.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import { type RuntimeRig, withRuntime } from '../../runtime/test/with-runtime.ts';
import { refusalOf } from '../../test/rig/refusal-of.ts';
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

type Build = { readonly project: number; readonly id: number };

function tools(
  { router, clock }: RuntimeRig,
  kind: 'queue' | 'subscription' = 'queue',
  to = (_: Build) => ({}),
) {
  const groups = kind === 'queue' ? router.queues : router.subscriptions;
  const take = (consumer: string) =>
    groups.receive(ann, 'q', { max: 1, waitMs: 0, leaseMs: 1_800_000, consumer }, signal);
  let sent = 0;
  async function send(length: number, project?: number, fields: Partial<MessageToSend> = {}) {
    const builds = Array.from({ length }, () => ({
      id: sent,
      project: project ?? (sent++ * 7) % 20,
    }));
    const messages = builds.map((one) => ({
      ...blank,
      payload: Buffer.from(JSON.stringify(one)),
      ...to(one),
      ...fields,
    }));
    while (messages.length > 0) {
      await router.send(ann, messages.splice(0, 500), {});
    }
  }
  const workers = ['web-1', 'web-2', 'web-3', 'web-4'];
  return {
    send,
    take,
    workers,
    /**
     * In each second, four builds arrive, and four workers run one each. A build that hangs is
     * never settled.
     */
    async work(seconds: number, hangs = (_build: Build) => false, alsoEach = async () => {}) {
      for (let second = 0; second < seconds; second++) {
        await send(4);
        await alsoEach();
        const taken = await Promise.all(workers.map(take));
        const done = taken
          .flat()
          .filter(({ payload }) => !hangs(JSON.parse(`${Buffer.from(payload)}`)));
        const ack = done.map(({ lease }) => lease);
        clock.tick(1_000);
        if (ack.length > 0) {
          await groups.settle(ann, 'q', { ...nothing, ack });
        }
      }
    },
    async findings(actor: Actor = ann) {
      const reasons = await router.overview.why(actor, kind, 'q', { compare: true });
      return reasons.flatMap(({ findings = [] }) => findings);
    },
    async found(search: string, state: 'ready' | 'leased') {
      return (await groups.browse(ann, 'q', { state, search, limit: 1_000, withErrors: false }))
        .items.length;
    },
  };
}

const withQueue = (body: (q: ReturnType<typeof tools>, rig: RuntimeRig) => Promise<void>) =>
  withRuntime(async (rig) => {
    await rig.router.createQueue(ann, 'q', {});
    await body(tools(rig), rig);
  });

test('a flood is named with its search, which selects the counted messages, but only to a reader', () =>
  withQueue(async (q, { router }) => {
    await q.work(30);
    await q.send(280, 88213);
    await q.work(10);
    const sentence =
      '240 of 280 waiting messages have project 88213, against none before the rise. The flood has ended.';
    const search = 'json.project:88213';
    const counts = { having: 240, of: 280, isSample: false };
    const flood = {
      kind: 'flood',
      state: 'ready',
      search,
      ...counts,
      sentence,
      goesOn: false,
      sender: 'ann',
    };
    assert.equal(await q.findings(), [flood]);
    assert.is(await q.found(search, 'ready'), 240);
    assert.not.match(
      JSON.stringify(await router.overview.why(publisher, 'queue', 'q', { compare: true })),
      '88213',
    );
    assert.not.match(JSON.stringify(await router.overview.why(ann, 'queue', 'q')), '88213');
  }));

test('a flood that goes on is sampled, and its sender is named', () =>
  withQueue(async (q) => {
    await q.work(30);
    await q.work(20, undefined, () => q.send(100, 3));
    const [{ sentence = '', ...finding } = {}] = await q.findings();
    assert.match(
      sentence,
      /^9\d% of the waiting messages have project 3, against \d% before the rise\. More keep arriving from ann\.$/,
    );
    assert.equal(finding, { ...finding, kind: 'flood', isSample: true, goesOn: true });
  }));

/** Postpones a project, and returns the options that the advice offers after `later`. */
async function offerAfterRule({ router }: RuntimeRig, later: () => Promise<void>) {
  await router.queues.matches.postpone(ann, 'q', { search: 'json.project:88213', whenIdle: true });
  await later();
  const reasons = await router.overview.why(ann, 'queue', 'q', { compare: true });
  return adviceOf(reasons[0]!, anyQueue, undefined, reasons).repair?.command.slice(3).join(' ');
}

const offerForBoth = '--search json.project:88213 --or json.project:777 --when-idle';

test('a burst that follows a postponed one within a minute is named, and offered with it', () =>
  withQueue(async (q, rig) => {
    await q.work(30);
    await q.send(900, 88213);
    q.workers.push('web-5', 'web-6');
    await q.work(4);
    const offer = await offerAfterRule(rig, async () => {
      await q.work(30);
      await q.send(600, 777);
      await q.work(10);
    });
    assert.is(offer, offerForBoth);
  }));

test('a small flood is named beside a large one that a rule postpones', () =>
  withQueue(async (q, rig) => {
    q.workers.push('web-5');
    const large = () => q.send(30, 88213);
    const offer = await offerAfterRule(rig, async () => {
      await q.work(60, undefined, large);
      await q.work(100, undefined, async () => {
        await large();
        await q.send(6, 777);
      });
    });
    assert.is(offer, offerForBoth);
  }));

test('a flood of delayed messages that come due together is named', () =>
  withQueue(async (q, { clock }) => {
    await q.send(600, 88213, { dueAt: clock.now() + 400_000 });
    clock.tick(360_000);
    await q.work(55);
    assert.equal(
      (await q.findings()).map(({ kind, search }) => [kind, search]),
      [['flood', 'json.project:88213']],
    );
  }));

test('without earlier messages, no value is named, however common it is', () =>
  withQueue(async (q) => {
    await q.send(280, 88213);
    await q.work(10);
    assert.equal(await q.findings(), []);
  }));

test('jobs that are held too long are named by their input', () =>
  withQueue(async (q) => {
    await q.work(30);
    let left = 6;
    await q.work(100, ({ project }) => project === 7 && left-- > 0);
    const [{ search = '', sentence = '' } = {}, ...more] = await q.findings();
    assert.is(
      sentence,
      'Jobs with project 7 have run for 90s instead of 1s. They use 6 of 6 worker slots. The other jobs are as before.',
    );
    assert.equal([await q.found(search, 'leased'), more], [6, []]);
  }));

/** Lets three of four workers take two jobs each, which they never finish. */
async function hangThree(q: ReturnType<typeof tools>, send: () => Promise<void>) {
  await q.work(30);
  await send();
  for (const worker of ['web-2', 'web-3', 'web-4', 'web-2', 'web-3', 'web-4']) {
    await q.take(worker);
  }
}

test('workers that hold jobs and finish none are named, and the others are not', () =>
  withQueue(async (q, { router }) => {
    await router.updateQueue(ann, 'q', { leaseMs: 600_000 });
    await hangThree(q, () => q.send(6));
    q.workers.length = 1;
    await q.work(90);

    const reasons = await router.overview.why(ann, 'queue', 'q', { compare: true });
    const [late] = reasons;
    assert.equal(
      late!.findings!.map(({ sentence, workers }) => [sentence, workers]),
      [
        [
          'web-2, web-3 and web-4 run 6 jobs, and have finished none for 1m.',
          ['web-2', 'web-3', 'web-4'],
        ],
      ],
    );
    assert.not.match(
      late!.details!.join(),
      /Workers fell|run time (is|and workers are) as before/i,
    );
    assert.match(adviceOf(late!, anyQueue).text, /^If jobs hang, restart their workers/);
    assert.not.match(
      JSON.stringify(await router.overview.why(publisher, 'queue', 'q', { compare: true })),
      'web-3',
    );
  }));

test('if all workers are stuck, the response also says what their jobs share', () =>
  withQueue(async (q) => {
    await hangThree(q, () => q.send(6, 88213));
    q.workers.length = 0;
    await q.work(90);

    const [{ search = '', sentence = '' } = {}, ...more] = await q.findings();
    assert.match(
      sentence,
      /none for 1m\. These jobs all have project 88213, but none of 120 sampled successes did\.$/,
    );
    assert.equal([await q.found(search, 'leased'), more], [6, []]);
  }));

test("a subscription's flood is found across its partitions, and the messages of its topic that it does not get are ignored", () =>
  withRuntime(async (rig) => {
    const { router } = rig;
    await router.topics.create(ann, 'builds', { partitions: 3 });
    await router.subscriptions.put(ann, 'q', { filter: 'builds/main' }, {});
    const q = tools(rig, 'subscription', ({ id }) => ({
      queue: '',
      topic: { name: 'builds', path: 'main' },
      key: `k${id}`,
    }));
    await q.work(30);
    await q.send(2_000, 5, { topic: { name: 'builds', path: 'other' } });
    for (let key = 0; key < 20; key++) {
      await q.send(30, 88213, { key: `flood-${key}` });
    }
    await q.work(10);
    assert.equal(
      (await q.findings()).map(({ kind, search }) => [kind, search]),
      [['flood', 'json.project:88213']],
    );
  }));

test('a comparison of failures and waits ends after whichever read its client leaves in', () =>
  withQueue(async (q, { router, storage }) => {
    await q.work(30);
    await q.send(280, 88213);
    const taken = await router.queues.receive(
      ann,
      'q',
      { max: 10, waitMs: 0, leaseMs: 60_000, consumer: 'a' },
      signal,
    );
    const reject = taken.map(({ lease }) => ({ lease, reason: 'no such project' }));
    await router.queues.settle(ann, 'q', { ...nothing, reject });
    await q.work(10);
    const why = (client: AbortSignal) =>
      router.overview.why(ann, 'queue', 'q', { compare: true }, client);
    const reasons = await why(signal);
    assert.ok(reasons.some(({ causes }) => causes) && reasons.some(({ findings }) => findings));
    let reads = 0;
    let onRead = () => {};
    const readOffsets = storage.readOffsets.bind(storage);
    storage.readOffsets = (...asked) => {
      reads += 1;
      onRead();
      return readOffsets(...asked);
    };
    await why(signal);
    const all = reads;
    for (const last of [1, 2, 3, Math.floor(all / 2), all]) {
      const client = new AbortController();
      reads = 0;
      onRead = () => {
        if (reads === last) {
          client.abort();
        }
      };
      assert.equal([await refusalOf(why(client.signal)), reads], ['shutting_down', last]);
    }
  }));

test.run();
