// Thirty new clients connect to a broker that has just started, and send far more than it takes.
import { setTimeout as sleep } from 'node:timers/promises';
import { queue } from '../bench-broker.ts';
import { textPayload } from '../harness/traffic.ts';
import type { Send } from '../rivals/rival.ts';
import { type Contender, connectTo } from '../steady/contenders.ts';
import { timeRecovery } from './flood.ts';
import { throttleAll } from './throttle.ts';

export interface SurgeStats {
  /** The confirmed sends per second, once the first sends have had time to time out. */
  readonly confirmed: number;
  /** The jobs per second in the same time. */
  readonly jobs: number;
  /** The share of all sends that ended with an unknown outcome. */
  readonly unknownShare: number;
  /** The time from the end of the surge until every sender had a new send confirmed. */
  readonly recoverySeconds: number | undefined;
}

const senderCount = 30;
/** Each sender makes this many sends in each step, which gives 6,000 a second. */
const step = { sends: 20, ms: 100 };
/** Half of the surge's length. It is the SDK's default timeout. */
const halfSeconds = 30;

export async function surge({ address, processes }: Contender, share: number): Promise<SurgeStats> {
  await using stack = new AsyncDisposableStack();
  const open = async () => stack.use(await connectTo(address, queue));
  const counts = new Counts();

  const { work } = await open();
  const stop = await work!({ concurrency: 50, prefetch: 0, handle: () => counts.handle() });
  stack.defer(async () => void (await stop()));

  using _throttle = throttleAll(processes, share);
  const senders: Send[] = [];
  const join = async () => {
    // A program whose first call times out is started once more.
    const { send } = await open().catch(open);
    senders.push(send);
  };
  const joins = Array.from({ length: senderCount }, join);
  await Promise.all([counts.offer(senders), ...joins]);

  const before = { ...counts };
  await counts.offer(senders);
  const confirmed = (counts.confirmed - before.confirmed) / halfSeconds;
  const jobs = (counts.jobs - before.jobs) / halfSeconds;

  const recoverySeconds = await timeRecovery(senders);
  return { confirmed, jobs, unknownShare: counts.unknown / counts.sent, recoverySeconds };
}

/** The sends and jobs so far. */
class Counts {
  sent = 0;
  confirmed = 0;
  unknown = 0;
  jobs = 0;

  handle(): void {
    this.jobs += 1;
  }

  /** Sends for half of the surge, without waiting for responses. `senders` may grow meanwhile. */
  async offer(senders: readonly Send[]): Promise<void> {
    const begun = performance.now();
    for (let dueMs = step.ms; dueMs <= halfSeconds * 1_000; dueMs += step.ms) {
      for (let index = 0; index < step.sends * senders.length; index++) {
        void this.#send(senders[index % senders.length]!);
      }
      await sleep(Math.max(0, begun + dueMs - performance.now()));
    }
  }

  async #send(send: Send): Promise<void> {
    this.sent += 1;
    try {
      await send(textPayload);
      this.confirmed += 1;
    } catch (error) {
      if ((error as { code?: unknown }).code === 'outcome_unknown') {
        this.unknown += 1;
      }
    }
  }
}
