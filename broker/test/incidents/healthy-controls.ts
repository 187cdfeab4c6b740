// The healthy controls: queues that work as their owners intend, although messages wait or fail.
// Each has at most one option that declares this normal, and one way to break for real. They run
// side by side on a test clock, at their true speed.
import type { GroupOptions } from '../../../proto/options.ts';
import { ann } from '../../router/test/troubled-queue.ts';
import type { RuntimeRig } from '../../runtime/test/with-runtime.ts';
import { Random } from '../simulation/random.ts';

type End = 'ack' | 'reject' | 'retry' | 'poll' | 'hold';

/** The traffic of one step. By default, ten messages arrive, and one worker acks all it can get. */
interface Step {
  readonly sent?: number;
  readonly slots?: number;
  readonly worker?: string;
  readonly end?: (random: Random) => End;
}

interface Control {
  readonly name: string;
  readonly options?: Partial<GroupOptions>;
  readonly isPaused?: true;
  /** The one option without which the control warns. */
  readonly allows?: Pick<Partial<GroupOptions>, 'lateAfterMs' | 'allowFailuresPercent'>;
  healthy(second: number): Step;
  readonly broken: Step;
  /** The cause and the alert of the broken control. */
  readonly breaksWith: readonly [cause: string, alert: string];
}

const stepSeconds = 10;
const phaseMinutes = 24;

const longWait = { lateAfterMs: 22 * 60_000 };
const batch = (size: number, second: number, trickle = 0) => (second === 60 ? size : trickle);
const share = (part: number, end: End) => (random: Random) => (random.chance(part) ? end : 'ack');

const workersGone = {
  broken: { sent: 1, slots: 0 },
  breaksWith: ['no_consumers', 'ChasquiQueueNotConsumed'],
} as const;
const allRejected = {
  broken: { end: share(1, 'reject') },
  breaksWith: ['dead_letters', 'ChasquiDeadLetters'],
} as const;
const tooSlow = (cause: string, slots = 100) =>
  ({ broken: { sent: 15, slots }, breaksWith: [cause, 'ChasquiQueueIsLate'] }) as const;

export const controls: readonly Control[] = [
  {
    name: 'cron-worker',
    allows: longWait,
    healthy: (second) => ({ slots: second % 1_200 < 150 ? 100 : 0 }),
    ...workersGone,
  },
  {
    name: 'paused-on-purpose',
    isPaused: true,
    allows: { lateAfterMs: 30 * 60_000 },
    healthy: () => ({ sent: 1 }),
    ...tooSlow('paused'),
  },
  {
    name: 'intended-rate',
    options: { rate: '3/10s' },
    allows: longWait,
    healthy: (second) => ({ sent: batch(100, second, 1) }),
    ...tooSlow('rate_limited'),
  },
  {
    name: 'limit-for-each-key',
    options: { fairBy: 'key', maxLeasedPerKey: 1 },
    allows: longWait,
    healthy: (second) => ({ sent: batch(30, second, second % 30 === 0 ? 1 : 0) }),
    ...tooSlow('key_at_limit'),
  },
  {
    name: 'scale-to-zero',
    healthy: (second) => ({
      sent: second % 300 === 0 ? 90 : 0,
      slots: second % 300 === 40 ? 100 : 0,
    }),
    ...workersGone,
  },
  {
    name: 'polling-jobs',
    allows: { allowFailuresPercent: 90 },
    healthy: () => ({ end: share(0.7, 'poll') }),
    broken: { sent: 0, end: share(1, 'poll') },
    breaksWith: ['failing', 'ChasquiQueueFailing'],
  },
  {
    name: 'rejected-mails',
    allows: { allowFailuresPercent: 5 },
    healthy: () => ({ end: share(0.01, 'reject') }),
    ...allRejected,
  },
  {
    name: 'known-dead-letters',
    allows: { allowFailuresPercent: 25 },
    healthy: (second) => ({ end: share(second === 120 ? 1 : 0, 'reject') }),
    ...allRejected,
  },
  {
    name: 'batch-beside-a-trickle',
    allows: longWait,
    healthy: (second) => ({ sent: batch(300, second, 1), slots: 5 }),
    ...tooSlow('falling_behind', 5),
  },
  {
    name: 'latest-values',
    options: { maxLength: 9, overflow: 'drop-oldest' },
    allows: { allowFailuresPercent: 50 },
    healthy: (second) => ({ sent: second < 60 ? 8 : 10, slots: 8 }),
    broken: { slots: 1 },
    breaksWith: ['full', 'ChasquiQueueLosesMessages'],
  },
  {
    name: 'nightly-batch',
    allows: longWait,
    healthy: (second) => ({ sent: batch(500, second), slots: 5 }),
    ...workersGone,
  },
  {
    name: 'long-jobs',
    options: { leaseMs: 600_000 },
    healthy: (second) => ({
      sent: second % 300 === 0 ? 2 : 0,
      end: () => (second % 300 === 280 ? 'ack' : 'hold'),
    }),
    ...workersGone,
  },
  {
    name: 'some-retries',
    options: { maxAttempts: 1_000 },
    healthy: () => ({ end: share(0.05, 'retry') }),
    broken: { end: share(0.5, 'retry') },
    breaksWith: ['failing', 'ChasquiQueueFailing'],
  },
  {
    name: 'rolling-deploy',
    healthy: (second) => ({
      worker: `web-${Math.floor(second / 120)}`,
      slots: second % 120 === 0 ? 0 : 100,
    }),
    ...workersGone,
  },
];

const { signal } = new AbortController();
const message = {
  key: 'tenant',
  payload: Buffer.from('1'),
  contentType: 'text/plain',
  headers: [],
  dueAt: 0,
  sequence: undefined,
};

/** Runs one step of a queue. It ends the jobs of the step before, sends, and begins new jobs. */
async function runStep({ router }: RuntimeRig, queue: Running, step: Step): Promise<void> {
  const { sent = 10, slots = 100, worker: consumer = 'web-1', end = () => 'ack' } = step;
  const { name, held, random } = queue;

  const ends = Map.groupBy(held, () => end(random));
  const leases = (kind: End) => ends.get(kind) ?? [];
  const failure = (lease: string) => ({ lease, delayMs: 5_000, error: 'not yet' });
  queue.held = leases('hold');
  if (queue.held.length < held.length) {
    await router.queues.settle(ann, name, {
      ack: leases('ack'),
      nack: [
        ...leases('retry').map(failure),
        ...leases('poll').map((lease) => ({ ...failure(lease), temporary: true as const })),
      ],
      reject: leases('reject').map((lease) => ({ lease, reason: 'no such address' })),
      extend: [],
      release: [],
    });
  }

  if (sent > 0) {
    await router.send(ann, Array(sent).fill({ ...message, queue: name }), {});
  }
  if (slots > 0) {
    const request = { max: slots, waitMs: 0, consumer, leaseMs: 600_000 };
    const taken = await router.queues.receive(ann, name, request, signal);
    queue.held.push(...taken.map(({ lease }) => lease));
  }
}

interface Running extends Control {
  readonly random: Random;
  held: string[];
}

/** Creates the queues. Returns a function that runs one phase, and calls `observe` in each step. */
export async function startControls(rig: RuntimeRig, chosen: readonly Control[] = controls) {
  const { router, clock } = rig;
  const queues = chosen.map(
    (control): Running => ({ ...control, random: new Random(93), held: [] }),
  );
  for (const { name, options, allows, isPaused } of queues) {
    await router.createQueue(ann, name, { ...options, ...allows });
    if (isPaused) {
      await router.queues.pause(ann, name, true);
    }
  }

  return async (phase: 'healthy' | 'broken', observe?: (second: number) => Promise<void>) => {
    for (let second = 0; second < phaseMinutes * 60; second += stepSeconds) {
      clock.tick(stepSeconds * 1_000);
      const stepOf = (queue: Running) =>
        phase === 'broken' ? queue.broken : queue.healthy(second);
      await Promise.all(queues.map((queue) => runStep(rig, queue, stepOf(queue))));
      await router.examiner.tick();
      await observe?.(second);
    }
  };
}

/** The warnings and failures of `chasqui why`, each as the name of a queue and its cause. */
export async function troublesOf({ router }: RuntimeRig): Promise<string[]> {
  const { causes } = await router.causes(ann, {});
  const lists = await Promise.all(causes.map(({ id }) => router.causes(ann, { cause: id })));
  return lists
    .flatMap((list) => list.causes.flatMap(({ affected }) => affected))
    .filter(({ severity }) => severity !== 'fine')
    .map(({ name, problem }) => `${name} ${problem}`);
}
