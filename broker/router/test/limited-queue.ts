import { setImmediate } from 'node:timers/promises';
import type { HoldScope } from '../../../proto/nack-hold-types.ts';
import type { RuntimeRig } from '../../runtime/test/with-runtime.ts';
import { ann } from './troubled-queue.ts';

const nothing = { ack: [], nack: [], reject: [], extend: [], release: [] };
const blank = {
  payload: Buffer.from('1'),
  contentType: 'text/plain',
  headers: [],
  dueAt: 0,
  sequence: undefined,
};

const stepMs = 250;
const jobMs = 1_000;

/**
 * A `waiting` consumer uses long polls. A `polling` one rests after each job and each empty poll.
 */
export type ConsumerKind = 'waiting' | 'polling';

interface Worker {
  readonly name: string;
  lease?: string | undefined;
  isAsking?: boolean;
  /** The end of its job, or of its rest. */
  busyUntil: number;
}

/** The queue `q` on a test clock, with workers that each run one job of a second at a time. */
export function limitedQueue({ router, runtime, clock }: RuntimeRig, kind: ConsumerKind) {
  const { queues } = router;
  const polls = new AbortController();
  const workers: Worker[] = [];
  let acked = 0;

  const receive = (consumer: string, waitMs: number) =>
    queues.receive(ann, 'q', { max: 1, waitMs, leaseMs: 600_000, consumer }, polls.signal);

  async function ask(worker: Worker): Promise<void> {
    worker.isAsking = true;
    const [job] = await receive(worker.name, kind === 'waiting' ? 20_000 : 0).catch(() => []);

    const restMs = kind === 'polling' ? 3 * stepMs : 0;
    worker.isAsking = false;
    worker.lease = job?.lease;
    worker.busyUntil = clock.now() + (job ? jobMs : restMs);
  }

  async function finish(worker: Worker): Promise<void> {
    await queues.settle(ann, 'q', { ...nothing, ack: [worker.lease!] });
    acked += 1;
    worker.lease = undefined;
    worker.busyUntil = clock.now() + (kind === 'polling' ? stepMs : 0);
  }

  /** Whether every open receive has reached the leader, and no read is under way for it. */
  function isAtRest(): boolean {
    const runners = [1, 2, 3].map((partition) => runtime.runner(partition)!);
    const [dispatcher] = runners.flatMap(({ log, machine }) =>
      [...log.state.groups.keys()].flatMap((id) => machine!.dispatcher(id) ?? []),
    );
    const asking = workers.filter(({ isAsking }) => isAsking).length;
    return !dispatcher?.isReading && (dispatcher?.waiters.size ?? 0) === asking;
  }

  async function rest(): Promise<void> {
    do {
      await setImmediate();
    } while (!isAtRest());
  }

  async function step(): Promise<void> {
    const isDue = (worker: Worker) => !worker.isAsking && worker.busyUntil <= clock.now();

    for (const worker of workers.filter((one) => one.lease && isDue(one))) {
      await finish(worker);
    }
    for (const worker of workers.filter(isDue)) {
      void ask(worker);
      await rest();
    }

    clock.tick(stepMs);
    await router.examiner.settled();
    await rest();
  }

  /** Sends `each` jobs for each of these keys. */
  async function send(keys: readonly string[], each: number): Promise<void> {
    const round = keys.map((key) => ({ ...blank, queue: 'q', key }));
    await router.send(ann, Array.from({ length: each }, () => round).flat(), {});
  }

  return {
    send,
    why: () => router.overview.why(ann, 'queue', 'q'),
    stop: () => polls.abort(),

    /** Starts workers. They begin one step apart, so that they do not poll together. */
    addWorkers(count: number): void {
      for (let index = 0; index < count; index++) {
        const busyUntil = clock.now() + (index % 4) * stepMs;
        workers.push({ name: `web-${workers.length}`, busyUntil });
      }
    },

    /** Nacks the next job with a hold of ten minutes. */
    async hold(hold: HoldScope): Promise<void> {
      const [job] = await receive('web-0', 0);
      const failure = { delayMs: 600_000, error: 'HTTP 429', temporary: true, hold } as const;
      await queues.settle(ann, 'q', { ...nothing, nack: [{ lease: job!.lease, ...failure }] });
    },

    /** Lets the workers run, and calls `afterStep` after each step. Returns the number of acks. */
    async work(ms: number, afterStep?: () => Promise<void>): Promise<number> {
      const before = acked;
      for (let passedMs = 0; passedMs < ms; passedMs += stepMs) {
        await step();
        await afterStep?.();
      }
      return acked - before;
    },
  };
}

export type LimitedQueue = ReturnType<typeof limitedQueue>;
