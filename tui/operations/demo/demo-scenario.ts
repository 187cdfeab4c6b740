// The scenario of the demo. A healthy shop runs, and then one thing goes wrong at a time. Each
// chapter waits for its repair, and for the queue to be healthy again. The demo only causes the
// trouble: the node finds it as it would any other.
import type { Chasqui } from '../../client/client.ts';
import { ChasquiError } from '../../client/internal.ts';
import { abortableSleep } from './abortable-sleep.ts';
import { floodingCustomer, type InjectedFaults, pictureJob, unhealthyWorker } from './demo-shop.ts';

/** One line of the scenario. */
export interface DemoLine {
  readonly text: string;
  readonly isTrouble: boolean;
  /** The repair that the user may make now. */
  readonly cure?: Cure;
}

interface Cure {
  /** The key that makes the repair on home, by its name in the table of keys. */
  readonly key: 'postpone' | 'redriveAll';
  readonly effect: string;
  readonly command: string;
}

/** The things that a chapter works with. */
interface Stage {
  readonly queue: ReturnType<Chasqui['queue']>;
  readonly faults: InjectedFaults;
  readonly call: { readonly signal: AbortSignal };
}

interface Chapter {
  readonly queue: string;
  /**
   * The lines for the start of the trouble, for the time at which it can be repaired, and for its
   * end.
   */
  readonly lines: Readonly<Record<'begun' | 'curable' | 'over', string>>;
  readonly cure: Cure;
  begin(stage: Stage): unknown;
  isCurable(stage: Stage): boolean | Promise<boolean>;
  repair(stage: Stage): Promise<unknown>;
}

/** The healthy time at the start gives the node something to compare with. */
const calmMs = { first: 12_000, between: 6_000 };
/** The longest wait for any step, also for the user's repair. */
const patienceMs = 90_000;
const pollEveryMs = 1_000;
/** The workers need about three minutes for a flood of this size. */
const floodSize = 1_000;
/** The healthy jobs before the flood. A busy machine needs more time for them. */
const jobsBeforeFlood = 30;
const failuresPerFault = 15;
const floodSearch = `json.customer:${floodingCustomer}`;

const flood: Chapter = {
  queue: 'demo.thumbnails',
  lines: {
    begun: `${floodingCustomer} sends 1,000 pictures at once. The other customers wait.`,
    curable: `${floodingCustomer} has flooded demo.thumbnails.`,
    over: 'The other customers are served at once again.',
  },
  cure: {
    key: 'postpone',
    effect: 'postpones its jobs',
    command: `chasqui queue postpone demo.thumbnails --search ${floodSearch} --when-idle`,
  },
  async begin({ queue, call }) {
    await comesTrue(
      async () => (await queue.info(call)).counts.acked >= jobsBeforeFlood,
      call.signal,
    );
    const pictures = Array.from({ length: floodSize }, (_, n) => pictureJob(n, floodingCustomer));
    await queue.send(pictures, call);
  },
  async isCurable({ queue, call }) {
    const why = await queue.why(call);
    return why.some(({ cause, facts }) => facts.lateAfterMs !== undefined || cause === 'postponed');
  },
  repair: ({ queue, call }) => queue.postpone(floodSearch, { ...call, whenIdle: true }),
};

/**
 * A chapter in which a worker fails a number of jobs. The demo then mends the worker, and leaves
 * the dead letters.
 */
const failure = (queue: string, fault: keyof InjectedFaults, lines: Chapter['lines']): Chapter => ({
  queue,
  lines,
  cure: { key: 'redriveAll', effect: 'redrives them', command: `chasqui queue redrive ${queue}` },
  begin: ({ faults }) => {
    faults[fault] = failuresPerFault;
  },
  isCurable: ({ faults }) => faults[fault] === 0,
  repair: (stage) => stage.queue.redrive(undefined, stage.call),
});

const chapters: readonly Chapter[] = [
  flood,
  failure('demo.orders', 'currency', {
    begun: 'A bad release rejects the orders in one currency. A fix is on its way.',
    curable: 'Orders in yen failed, and the bug is now fixed.',
    over: 'All orders are handled.',
  }),
  failure('demo.mail', 'worker', {
    begun: 'One of three mail workers has a broken disk. A new one is on its way.',
    curable: `Mails failed on ${unhealthyWorker}, which has a new disk now.`,
    over: 'All mails are sent.',
  }),
];

/**
 * Runs the scenario once. A chapter is left out if the broker refuses it, for example because its
 * queue was deleted.
 */
export async function runScenario(
  client: Chasqui,
  faults: InjectedFaults,
  onLine: (line: DemoLine) => void,
  signal: AbortSignal,
): Promise<void> {
  onLine({ text: 'A healthy shop. Soon, three things go wrong, one at a time.', isTrouble: false });
  for (const chapter of chapters) {
    await abortableSleep(chapter === flood ? calmMs.first : calmMs.between, signal);
    signal.throwIfAborted();
    const stage = { queue: client.queue(chapter.queue), faults, call: { signal } };
    await play(chapter, stage, onLine).catch(unlessRefused);
    Object.assign(faults, { currency: 0, worker: 0 });
  }
  signal.throwIfAborted();
  onLine({
    text: 'That was all. The shop runs on, and nothing else will break.',
    isTrouble: false,
  });
}

async function play(
  chapter: Chapter,
  stage: Stage,
  onLine: (line: DemoLine) => void,
): Promise<void> {
  const { lines, cure } = chapter;
  const { signal } = stage.call;
  const isHealthy = async () =>
    (await stage.queue.why(stage.call)).every((reason) => reason.severity === 'fine');
  await stage.queue.info(stage.call);
  await chapter.begin(stage);
  onLine({ text: lines.begun, isTrouble: true });
  if (await comesTrue(() => chapter.isCurable(stage), signal)) {
    onLine({ text: lines.curable, isTrouble: true, cure });
  }
  if (!(await comesTrue(isHealthy, signal))) {
    onLine({
      text: `The demo has waited long enough, and ${cure.effect} itself.`,
      isTrouble: true,
    });
    await chapter.repair(stage);
    if (!(await comesTrue(isHealthy, signal))) {
      return;
    }
  }
  onLine({ text: lines.over, isTrouble: false });
}

/**
 * Waits for a state of the broker. Returns false if it has not come in time. An outage counts as
 * "not yet".
 */
async function comesTrue(
  check: () => boolean | Promise<boolean>,
  signal: AbortSignal,
): Promise<boolean> {
  for (let waitedMs = 0; waitedMs < patienceMs; waitedMs += pollEveryMs) {
    signal.throwIfAborted();
    try {
      if (await check()) {
        return true;
      }
    } catch (error) {
      if (!(error instanceof ChasquiError && error.retryable)) {
        throw error;
      }
    }
    await abortableSleep(pollEveryMs, signal);
  }
  return false;
}

function unlessRefused(error: unknown): void {
  if (!(error instanceof ChasquiError)) {
    throw error;
  }
}
