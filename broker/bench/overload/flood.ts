// Thirty senders offer a broker twice the jobs that it can do, and then only a few.
import { setTimeout as sleep } from 'node:timers/promises';
import { queue } from '../bench-broker.ts';
import { textPayload } from '../harness/traffic.ts';
import type { Send } from '../rivals/rival.ts';
import { type Contender, connectTo } from '../steady/contenders.ts';
import { throttleAll } from './throttle.ts';

export interface FloodStats {
  /** The jobs per second while the senders wait for the workers. */
  readonly capacity: number;
  /** The jobs per second in the second half of the flood. */
  readonly flooded: number;
  /** The share of the flood's sends that failed. */
  readonly failedShare: number;
  /** The time from the end of the flood until every sender had a new send confirmed. */
  readonly recoverySeconds: number | undefined;
}

const senderCount = 30;
const queueCount = 5;
const worker = { concurrency: 50, prefetch: 0 };
/** The unhandled jobs of a queue while the capacity is measured. They keep its worker busy. */
const backlog = 4 * worker.concurrency;
/** A node whose code is still being compiled would show too low a capacity. */
const warmUpSeconds = 20;
const stepMs = 10;
export const recoverySecondsMax = 120;

/** Measures the capacity for half of `seconds`, and floods the broker for `seconds`. */
export async function flood(
  { address, processes }: Contender,
  share: number,
  seconds: number,
): Promise<FloodStats> {
  await using stack = new AsyncDisposableStack();
  const open = async (index: number) =>
    stack.use(await connectTo(address, `${queue}${index % queueCount}`));

  const jobs = new Jobs();
  for (let index = 0; index < senderCount; index++) {
    jobs.senders.push((await open(index)).send);
  }
  for (let index = 0; index < queueCount; index++) {
    const { work } = await open(index);
    const stop = await work!({ ...worker, handle: () => jobs.handle(index) });
    stack.defer(async () => void (await stop()));
  }

  await jobs.run(warmUpSeconds, () => jobs.fillBacklogs());
  stack.use(throttleAll(processes, share));
  const capacity = await jobs.run(seconds / 2, () => jobs.fillBacklogs());

  const offer = (ms: number) => jobs.offer((2 * capacity * ms) / 1_000);
  await jobs.run(seconds / 2, offer);
  const flooded = await jobs.run(seconds / 2, offer);

  const recoverySeconds = await timeRecovery(jobs.senders);
  const failedShare = jobs.failed / (2 * capacity * seconds);
  return { capacity, flooded, failedShare, recoverySeconds };
}

/** The senders, and the counts of their jobs. Sender number `n` uses the queue `n % queueCount`. */
class Jobs {
  readonly senders: Send[] = [];
  failed = 0;
  readonly #unhandled: number[] = new Array(queueCount).fill(0);
  #handled = 0;
  #roundRobin = 0;
  #due = 0;

  handle(queueIndex: number): void {
    this.#handled += 1;
    this.#unhandled[queueIndex]! -= 1;
  }

  /** Calls `step` with the time since its last call. Returns the jobs handled per second. */
  async run(seconds: number, step: (ms: number) => void): Promise<number> {
    const handledBefore = this.#handled;
    const begun = performance.now();
    let last = begun;
    while (last - begun < seconds * 1_000) {
      await sleep(stepMs);
      const now = performance.now();
      step(now - last);
      last = now;
    }
    return ((this.#handled - handledBefore) * 1_000) / (last - begun);
  }

  fillBacklogs(): void {
    while (this.#unhandled.some((count) => count < backlog)) {
      this.#roundRobin += 1;
      if (this.#unhandled[this.#roundRobin % queueCount]! < backlog) {
        this.#send();
      }
    }
  }

  offer(count: number): void {
    for (this.#due += count; this.#due >= 1; this.#due--) {
      this.#roundRobin += 1;
      this.#send();
    }
  }

  #send(): void {
    this.#unhandled[this.#roundRobin % queueCount]! += 1;
    this.senders[this.#roundRobin % senderCount]!(textPayload).catch(() => {
      this.failed += 1;
    });
  }
}

/** Lets each sender try once a second, until all have succeeded. Undefined if some never do. */
export async function timeRecovery(senders: readonly Send[]): Promise<number | undefined> {
  const begun = performance.now();
  const seconds = () => (performance.now() - begun) / 1_000;
  const confirmedAfter = new Map<Send, number>();

  while (seconds() < recoverySecondsMax) {
    for (const send of senders) {
      const record = () => confirmedAfter.set(send, confirmedAfter.get(send) ?? seconds());
      send(textPayload).then(record, () => {});
    }
    await sleep(1_000);
    if (confirmedAfter.size === senders.length) {
      return Math.max(...confirmedAfter.values());
    }
  }
  return undefined;
}
