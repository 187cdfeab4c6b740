import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { GroupOptions } from '../../../proto/options.ts';
import { adviceOf, anyQueue } from '../../../proto/shared/diagnosis/advice.ts';
import { fullAdviceText } from '../../../proto/shared/diagnosis/cause-definition.ts';
import { waitFindingsIn } from '../../../proto/shared/diagnosis/comparison/wait-findings.ts';
import { type RuntimeRig, withRuntime } from '../../runtime/test/with-runtime.ts';
import { ann, buildsOf, watcher } from '../test/troubled-queue.ts';

const { signal } = new AbortController();
const nothing = { ack: [], nack: [], reject: [], extend: [], release: [] };
const blank = { queue: 'q', key: '', contentType: 'application/json', headers: [], dueAt: 0 };

/** Jobs of one priority. Without a project, they belong to the twenty usual ones. */
interface Jobs {
  readonly count: number;
  readonly priority?: number;
  readonly project?: string;
}

/** Shortcuts for the queue `q`. Each of its four workers finishes one job per second. */
function tools(rig: RuntimeRig) {
  const { router } = rig;
  const { workers, pass, why, incidents } = buildsOf(rig);
  let sent = 0;

  async function send({ count, priority = 0, project }: Jobs): Promise<void> {
    const messages = Array.from({ length: count }, () => {
      const payload = Buffer.from(JSON.stringify({ project: project ?? `p${(sent++ * 7) % 20}` }));
      return { ...blank, sequence: undefined, payload, priority };
    });
    await router.send(ann, messages, {});
  }

  const take = (consumer: string) =>
    router.queues.receive(ann, 'q', { max: 1, waitMs: 0, leaseMs: 60_000, consumer }, signal);

  /** Sends the `arrivals` in each second. Returns the number of finished jobs by priority. */
  async function work(seconds: number, ...arrivals: Jobs[]) {
    const finished: Record<number, number> = {};
    for (let second = 0; second < seconds; second++) {
      for (const jobs of arrivals) {
        await send(jobs);
      }
      const taken = (await Promise.all(workers.map(take))).flat();
      await pass(1_000);
      await router.queues.settle(ann, 'q', { ...nothing, ack: taken.map(({ lease }) => lease) });

      for (const { options } of taken) {
        const priority = options?.priority ?? 0;
        finished[priority] = (finished[priority] ?? 0) + 1;
      }
    }
    return finished;
  }

  /** The worst reason, with its findings, its advice and the options of its offer. */
  async function verdict(query = {}, actor = ann) {
    const reasons = await why(query, actor);
    const advice = adviceOf(reasons[0]!, anyQueue, undefined, reasons);
    const { repair } = advice;
    const text = fullAdviceText(advice);
    const findings = waitFindingsIn(reasons);
    return {
      cause: reasons[0]!.cause,
      kinds: findings.map(({ kind }) => kind),
      says: findings.map(({ sentence }) => sentence).join(' '),
      text,
      offer: repair?.command.slice(3),
    };
  }

  return { rig, workers, incidents, send, take, work, verdict };
}

type Queue = ReturnType<typeof tools>;

const scenario = (title: string, options: Partial<GroupOptions>, body: (q: Queue) => unknown) =>
  test(title, () =>
    withRuntime(async (rig) => {
      await rig.router.createQueue(ann, 'q', { lateAfterMs: 10_000, ...options });
      await body(tools(rig));
    }),
  );

const usual = { count: 2 };
const urgent = { count: 4, priority: 3, project: 'wonka' };
const starving = 'Jobs of priority 3 keep jobs of lower priority waiting.';

scenario('urgent jobs that starve the others are named, and not postponed', {}, async (q) => {
  await q.work(30, usual);
  await q.work(40, usual, urgent);

  for (const query of [{}, { recorded: true }]) {
    const { kinds, says, text, offer } = await q.verdict(query);
    assert.equal([kinds, offer], [['priority', 'flood'], undefined]);
    assert.match(says, starving);
    assert.match(text, /^Add consumers.*their own queue/);
  }
  assert.equal(await q.verdict({}, watcher).then(({ kinds, offer }) => [kinds, offer]), [
    [],
    undefined,
  ]);

  q.workers.push('web-5', 'web-6', 'web-7', 'web-8');
  const finished = await q.work(10, usual, urgent);
  assert.ok(finished[3]! >= 40 && finished[0]! >= 30, JSON.stringify(finished));

  await q.work(30);
  const [incident] = await q.incidents();
  assert.is(incident!.summary, 'jobs of priority 3 went first, and a flood with project wonka');
});

scenario(
  'a priority is named without a change, and without a distinguishing field',
  {},
  async (q) => {
    await q.work(30, usual, { count: 4, priority: 3 });
    const { kinds, says } = await q.verdict();
    assert.equal(kinds, ['priority']);
    assert.match(says, /They take 9\d% of the workers' time\.$/);
  },
);

scenario('several priorities that starve a third are named together', {}, async (q) => {
  await q.work(30, usual, { count: 2, priority: 9 }, { count: 2, priority: 5 });
  assert.match((await q.verdict()).says, 'Jobs of priority 5 and higher keep');
});

scenario('urgent jobs that use up a rate are named too', { rate: '3/s' }, async (q) => {
  await q.work(30, usual);
  await q.work(30, usual, urgent);
  await Promise.all(q.workers.map(q.take));
  const { cause, says, text, offer } = await q.verdict();
  assert.equal([cause, offer], ['rate_limited', undefined]);
  assert.match(says, /priority 3 keep .* They get 9\d% of the deliveries\./);
  assert.match(text, 'raise the rate');
});

scenario('a late queue with a few urgent jobs blames no priority', {}, async (q) => {
  await q.work(40, { count: 5 }, { count: 1, priority: 9 });
  const { cause, kinds } = await q.verdict();
  assert.equal([cause, kinds], ['falling_behind', []]);
});

scenario('an urgent flood that leaves the others some capacity is not postponed', {}, async (q) => {
  q.workers.push('web-5', 'web-6');
  await q.work(60, { count: 3 });
  await q.work(60, { count: 3 }, urgent);
  const { kinds, says, text, offer } = await q.verdict();
  assert.equal([kinds, offer], [['flood'], undefined]);
  assert.match(says, 'These jobs have a higher priority than others.');
  assert.match(text, 'their own queue');
});

scenario('a flood in a queue with one high priority is still postponed', {}, async (q) => {
  await q.work(30, { count: 2, priority: 3 });
  await q.send({ ...urgent, count: 400 });
  await q.work(20, { count: 2, priority: 3 });
  const search = 'json.project:wonka priority:0..3';
  assert.equal((await q.verdict()).offer, ['--search', search, '--when-idle']);

  await q.rig.router.queues.matches.postpone(ann, 'q', { search, whenIdle: true });
  assert.equal(await q.work(1, { ...urgent, priority: 4 }), { 4: 4 });
});

scenario('a flood of low priority delays no urgent job, and gets no offer', {}, async (q) => {
  await q.work(30, { count: 2, priority: 3 });
  await q.send({ count: 400, project: 'wonka' });
  await q.work(20, { count: 2, priority: 3 });
  const { kinds, offer } = await q.verdict();
  assert.equal([kinds, offer], [['flood'], undefined]);
});

scenario('the offer for a partly urgent flood leaves its urgent jobs running', {}, async (q) => {
  const arrivals = [usual, { ...urgent, count: 1 }];
  await q.work(30, usual);
  await q.send({ count: 400, project: 'wonka' });
  await q.work(20, ...arrivals);
  const search = 'json.project:wonka priority:0';
  assert.equal((await q.verdict()).offer, ['--search', search, '--when-idle']);

  await q.rig.router.queues.matches.postpone(ann, 'q', { search, whenIdle: true });
  assert.equal(await q.work(10, ...arrivals), { 0: 30, 3: 10 });
  const { text, offer } = await q.verdict();
  assert.equal([text, offer], ['Wait: a rule already postpones these messages.', undefined]);
});

test.run();
