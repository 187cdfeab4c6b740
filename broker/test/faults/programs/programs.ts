import { queuePaths, topicPaths } from '../../../../proto/http/paths.ts';
import { partitionOfQueue } from '../../../../proto/log/partition-hash.ts';
import { waitUntil, waitWhileFalling } from '../../rig/wait-until.ts';
import type { Anomaly } from '../cluster/checks/anomaly.ts';
import { type ClusterClient, now } from '../cluster/cluster-client.ts';
import type { ServedNode } from '../cluster/served-node.ts';
import { startDevices } from './devices.ts';
import type { ProgramContext } from './program.ts';
import { Progress } from './progress.ts';
import { repeatEvery } from './repeat-every.ts';
import { startRestCalls } from './rest-calls.ts';
import { type Connect, SdkPrograms } from './sdk-programs.ts';

/** The queues and topics of the programs, and their token. */
export type Resources = Pick<ProgramContext, 'queues' | 'topics' | 'token'>;

/**
 * The lease of a job. It is short, so that the jobs of a lost response come again before a run
 * ends.
 */
const leaseMs = 5_000;

/** Creates a queue and a topic in each of the `wanted` partitions. */
export async function createResources(
  client: ClusterClient,
  wanted: readonly number[],
  partitions: number,
): Promise<Resources> {
  const create = (path: string, body: unknown) =>
    client.insist({ method: 'POST', path, body, timeoutMs: 30_000 });
  // A topic with one partition is placed like a queue.
  const queues = wanted.map((partition) => nameIn(partition, partitions, 'jobs'));
  const topics = wanted.map((partition) => nameIn(partition, partitions, 'readings'));
  for (const name of queues) {
    await create(queuePaths.all, { name, leaseMs, maxAttempts: 1_000 });
  }
  for (const name of topics) {
    await create(topicPaths.all, { name, partitions: 1 });
  }
  return { queues, topics, token: (await client.createToken()).token };
}

/** Finds a name that begins with `prefix`, and whose queue is in the given partition. */
export function nameIn(partition: number, partitions: number, prefix: string): string {
  for (let number = 1; ; number++) {
    if (partitionOfQueue(`${prefix}${number}`, partitions) === partition) {
      return `${prefix}${number}`;
    }
  }
}

/**
 * Programs as users write them: workers and senders with the SDK, devices with mqtt.js, and plain
 * REST calls.
 */
export class Programs implements AsyncDisposable {
  readonly progress: Progress[] = [];
  readonly #cleanup = new AsyncDisposableStack();
  readonly #timers: NodeJS.Timeout[] = [];
  readonly #context: ProgramContext;
  readonly #sdk: SdkPrograms;

  /** Each program sends one message to each queue or topic every `everyMs`. */
  constructor(
    nodes: readonly ServedNode[],
    resources: Resources,
    everyMs: number,
    previousConnect?: Connect,
  ) {
    this.#context = {
      ...resources,
      nodes,
      cleanup: this.#cleanup,
      track: (kind, name) => {
        this.progress.push(new Progress(kind, name));
        return this.progress.at(-1)!;
      },
      repeat: (step) => this.#timers.push(repeatEvery(everyMs, step)),
    };
    this.#sdk = new SdkPrograms(this.#context, previousConnect);
  }

  /** Starts the programs, and waits until each has succeeded. */
  async start(deadlineMs: number): Promise<void> {
    const startedAt = now();
    await this.#sdk.start();
    startDevices(this.#context);
    startRestCalls(this.#context);
    const seen = () =>
      this.idleSince(startedAt).map((one) => one.describe({ from: startedAt, to: now() }));
    await waitUntil('all programs work', () => this.idleSince(startedAt).length === 0, {
      deadlineMs,
      seen,
    });
  }

  /** The clients that have had no success since `time`. */
  idleSince(time: number): Progress[] {
    return this.progress.filter((one) => !one.hasSucceededSince(time));
  }

  /**
   * Stops sending, waits until the workers have all confirmed messages, and returns the broken
   * guarantees. A long run can leave a backlog, so the wait ends only if no missing message arrives
   * for `deadlineMs`.
   */
  async finish(deadlineMs: number): Promise<Anomaly[]> {
    this.#stopSending();

    const countMissing = () => this.#sdk.anomalies().filter(({ kind }) => kind === 'lost').length;
    await waitWhileFalling(countMissing, deadlineMs);
    return this.#sdk.anomalies();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stopSending();
    await this.#cleanup.disposeAsync();
  }

  #stopSending(): void {
    for (const timer of this.#timers) {
      clearInterval(timer);
    }
  }
}
