import { once } from 'node:events';
import { Worker } from 'node:worker_threads';

export interface NeighbourPlan {
  readonly nodes: readonly string[];
  readonly token: string;
  /** An existing queue that only the neighbour uses. */
  readonly queue: string;
  readonly everyMs: number;
}

export interface TimedSend {
  /** Scheduled time of the send, in ms since 1970. */
  readonly at: number;
  /** Latency from the scheduled time to the response. */
  readonly ms: number;
  readonly isConfirmed: boolean;
}

export interface SendStats {
  readonly p50: number;
  readonly p99: number;
  readonly max: number;
}

const program = new URL(
  `./neighbour-thread${import.meta.url.endsWith('.ts') ? '.ts' : '.js'}`,
  import.meta.url,
);

/**
 * A light user beside a heavy workload. Sends one small message at a fixed interval and measures
 * the latency. Runs in its own thread, so work in the caller's thread does not count.
 */
export class Neighbour {
  readonly #thread: Worker;

  private constructor(thread: Worker) {
    this.#thread = thread;
  }

  /** Resolves when the neighbour has started sending. */
  static async start(plan: NeighbourPlan): Promise<Neighbour> {
    const thread = new Worker(program, { workerData: plan });
    await once(thread, 'message');
    return new Neighbour(thread);
  }

  /** Waits for the last response and returns all sends. */
  async stop(): Promise<readonly TimedSend[]> {
    this.#thread.postMessage('stop');
    const [sends] = (await once(this.#thread, 'message')) as [TimedSend[]];
    await this.#thread.terminate();
    return sends;
  }
}

/** A time in which the node was down, ms since 1970. */
export interface Interruption {
  readonly from: number;
  readonly to: number;
}

/**
 * Returns the sends that no interruption delayed, directly or through an earlier send. `sends` must
 * be in scheduled order.
 */
export function undisturbed(
  sends: readonly TimedSend[],
  interruptions: readonly Interruption[],
): TimedSend[] {
  let disturbedUntil = Number.NEGATIVE_INFINITY;
  return sends.filter(({ at, ms }) => {
    const isHit = interruptions.some(({ from, to }) => at <= to && at + ms >= from);
    if (!isHit && at > disturbedUntil) {
      return true;
    }
    disturbedUntil = Math.max(disturbedUntil, at + ms);
    return false;
  });
}

/** The latency limit is generous enough for a heavily overloaded machine. */
const p99MsMax = 5_000;

/** Returns a complaint if the neighbour's latency was too high. */
export function slownessOf({ p99 }: SendStats): string | undefined {
  if (p99 <= p99MsMax) {
    return undefined;
  }
  return `one in a hundred sends of the neighbour took ${Math.round(p99)} ms or more, not ${p99MsMax} at most`;
}

/** Returns the stats as a sentence. */
export function describeSends({ p50, p99, max }: SendStats): string {
  return `neighbour: p50 ${Math.round(p50)} ms, p99 ${Math.round(p99)} ms, longest ${Math.round(max)} ms`;
}

/** Returns latency percentiles in ms. Throws if a send was refused. */
export function sendStats(sends: readonly TimedSend[]): SendStats {
  const refused = sends.filter(({ isConfirmed }) => !isConfirmed).length;
  if (refused > 0 || sends.length === 0) {
    throw new Error(`${refused} of ${sends.length} sends were refused`);
  }
  const sorted = sends.map(({ ms }) => ms).sort((a, b) => a - b);
  const at = (share: number) =>
    sorted[Math.min(sorted.length - 1, Math.floor(share * sorted.length))]!;
  return { p50: at(0.5), p99: at(0.99), max: sorted.at(-1)! };
}
