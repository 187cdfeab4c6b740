// Four workers and their jobs. The jobs are seeded and the workers first take turns, so every run
// has the same evidence.
import {
  type QueueClient,
  type ReceivedMessage,
  Reject,
  type WorkerHandle,
} from '../../../tui/client/client.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { Random } from '../simulation/random.ts';
import type { Scene } from './scene.ts';

interface Job {
  readonly name: string;
  readonly payload: {
    readonly order: number;
    readonly currency: string;
    readonly [field: string]: unknown;
  };
}

/** A bug of the workers. It returns an error for the attempts that it spoils. */
export type WorkerBug = (job: Job, worker: string) => string | false;

const hourMs = 3_600_000;

function createJobs(count: number) {
  const random = new Random(55);
  return Array.from({ length: count }, (_, order) => ({
    name: random.pick(['charge', 'refund', 'payout']),
    key: `customer-${random.between(1, 20)}`,
    headers: { app: random.pick(['ios', 'android', 'web']) },
    payload: {
      order,
      currency: random.pick(['EUR', 'USD', 'GBP', 'JPY']),
      total: random.between(1, 2_000),
      customer: { country: random.pick(['DE', 'PE', 'US']), isNew: random.chance(0.3) },
      ...(random.chance(0.5) && { coupon: 'WINTER' }),
    },
  }));
}

export const jobs = createJobs(240);
const workerNames = ['web-1', 'web-2', 'web-3', 'web-4'];

export class SeededWorkers {
  readonly bugs: Set<WorkerBug>;
  /** The number of failed attempts of each bug. */
  readonly failures = new Map<WorkerBug, number>();
  readonly #queue: QueueClient;
  readonly #workers = new Map<string, WorkerHandle>();

  private constructor(queue: QueueClient, bugs: readonly WorkerBug[]) {
    this.#queue = queue;
    this.bugs = new Set(bugs);
  }

  /**
   * Creates the queue `payments`, and tries each job once. With one attempt, the failed jobs are
   * then dead letters. The workers go on running.
   */
  static async start(
    scene: Scene,
    maxAttempts: number,
    ...bugs: WorkerBug[]
  ): Promise<SeededWorkers> {
    const { client } = scene;
    await client.queues.create({ name: 'payments', maxAttempts });
    const workers = new SeededWorkers(client.queue('payments'), bugs);
    await workers.#queue.send(jobs);
    for (const index of jobs.keys()) {
      await workers.#runOneJob(workerNames[index % workerNames.length]!);
    }
    for (const consumer of workerNames) {
      const handle = (message: ReceivedMessage) => {
        const error = workers.#errorOf(message, consumer);
        if (error) {
          throw new Reject(error);
        }
      };
      workers.#workers.set(consumer, scene.work('payments', handle, { consumer }));
    }
    const areWaiting = async () =>
      (await client.queues.info('payments')).consumers === workerNames.length;
    await waitUntil('all workers wait for jobs', areWaiting);
    return workers;
  }

  async stop(worker: string): Promise<void> {
    await this.#workers.get(worker)!.stop();
  }

  async #runOneJob(consumer: string): Promise<void> {
    const [message] = await this.#queue.receiveBatch({ consumer, max: 1 });
    const error = this.#errorOf(message!, consumer);
    await (error ? message!.nack({ error, delayMs: hourMs }) : message!.ack());
  }

  #errorOf(message: ReceivedMessage, worker: string): string | undefined {
    const job = { name: message.name, payload: message.json() } as Job;
    for (const bug of this.bugs) {
      const error = bug(job, worker);
      if (error === false) {
        continue;
      }
      this.failures.set(bug, (this.failures.get(bug) ?? 0) + 1);
      return error;
    }
    return undefined;
  }
}
