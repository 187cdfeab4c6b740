// One round of the failover benchmark: a node fails while workers run long jobs.
import { setTimeout as sleep } from 'node:timers/promises';
import { type Chasqui, connect } from '../../../tui/client/client.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';

/** The running jobs of each queue. Its workers have more slots, so both keep polling. */
export const jobsPerQueue = 4;
const workersPerQueue = 2;
const concurrency = 8;
/** The time for which the jobs run before the failure. */
const runningMs = 500;
/** The bench fails if the clients have not recovered after this time. */
const patience = { deadlineMs: 90_000 };

export interface RoundSetup {
  /** The addresses that the clients get. The node that fails is the first. */
  readonly nodes: readonly string[];
  readonly token: string;
  /** Empty queues that the failing node leads. */
  readonly queues: readonly string[];
  /** Whether the node still has its roles. The cluster may have moved a leader by itself. */
  hasRoles?(): Promise<boolean>;
  /** Makes the node fail before it returns. The clients do not wait for its promise. */
  fail(): Promise<void> | void;
}

/** The result of a round. Times count from the failure, and are those of the slowest queue. */
export interface RoundResult {
  /** The time until the sends that began right after the failure were confirmed. */
  readonly sendSeconds: number;
  /** The time until a worker started a job of those sends. */
  readonly jobSeconds: number;
  /** The number of jobs that were running at the failure. */
  readonly running: number;
  /** The number of running jobs that started a second time. */
  readonly restarted: number;
}

/**
 * Runs long jobs, makes the node fail, and sends more jobs to each queue. Returns undefined, without
 * a failure, if the node has lost one of its roles.
 */
export async function measureRound(setup: RoundSetup): Promise<RoundResult | undefined> {
  const { nodes, token, queues } = setup;
  await using stack = new AsyncDisposableStack();
  const newClient = async (addresses = nodes) =>
    stack.use(await connect({ nodes: addresses, token, onOutage() {} }));
  const sender = await newClient();
  // This client has not sent yet, so a healthy node may forward its call to the failed one.
  const newSender = await newClient(nodes.toReversed());
  const jobs = new Jobs();
  for (let index = 0; index < workersPerQueue; index++) {
    const client = await newClient();
    for (const queue of queues) {
      const worker = client.queue(queue).work((job) => jobs.run(job.json() as Job), {
        concurrency,
        onError() {},
      });
      stack.defer(() => worker.stop());
    }
  }
  stack.defer(() => jobs.finish());

  const finish = () => {
    jobs.finish();
    return waitUntil('all jobs are acked', () => areEmpty(sender, queues), patience);
  };

  for (const queue of queues) {
    for (let number = 0; number < jobsPerQueue; number++) {
      await send(sender, { queue, number });
    }
  }
  const running = queues.length * jobsPerQueue;
  await waitUntil('the long jobs run', () => jobs.longStarts.size === running, patience);
  await sleep(runningMs);
  if ((await setup.hasRoles?.()) === false) {
    await finish();
    return undefined;
  }

  const failedAt = performance.now();
  const failing = setup.fail();
  const sending = Promise.all(
    queues.flatMap((queue) => [send(sender, { queue }), send(newSender, { queue })]),
  );
  const [confirmedAt] = await Promise.all([sending.then(() => performance.now()), failing]);
  // A queue delivers its oldest ready job first, so a restart comes before the new job.
  await waitUntil('the new jobs start', () => jobs.startedAt.size === queues.length, patience);
  await finish();

  return {
    sendSeconds: (confirmedAt - failedAt) / 1000,
    jobSeconds: (Math.max(...jobs.startedAt.values()) - failedAt) / 1000,
    running,
    restarted: [...jobs.longStarts.values()].filter((starts) => starts > 1).length,
  };
}

/** The payload of a job. Only a long job has a `number`. */
interface Job {
  readonly queue: string;
  readonly number?: number;
}

/** The handler of all workers, which records the starts of jobs. */
class Jobs {
  /** Long job → the number of its starts. */
  readonly longStarts = new Map<string, number>();
  /** Queue → when the first job that was sent after the failure started. */
  readonly startedAt = new Map<string, number>();
  readonly #finished = Promise.withResolvers<void>();

  async run({ queue, number }: Job): Promise<void> {
    if (number === undefined) {
      this.startedAt.getOrInsert(queue, performance.now());
      return;
    }
    const name = `${queue} ${number}`;
    this.longStarts.set(name, (this.longStarts.get(name) ?? 0) + 1);
    await this.#finished.promise;
  }

  /** Ends the long jobs. */
  finish(): void {
    this.#finished.resolve();
  }
}

function send(client: Chasqui, job: Job): Promise<unknown> {
  return client.queue(job.queue).send({ payload: job });
}

async function areEmpty(client: Chasqui, queues: readonly string[]): Promise<boolean> {
  const infos = await Promise.all(queues.map((queue) => client.queues.info(queue)));
  return infos.every(({ counts }) => counts.ready + counts.leased + counts.scheduled === 0);
}
