import * as assert from 'uvu/assert';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import type { FailureRig } from './failure-rig.ts';
import type { RunningExample } from './running-example.ts';

/** The lease of a worker's queue. A worker that extends it may stall for over two seconds. */
export const leaseMs = 4_000;
const longMs = leaseMs + 2_000;

export interface WorkerRecipe {
  /** Starts the worker. */
  start(): RunningExample;
  /** The queue or subscription. It must have the lease `leaseMs` before the worker starts. */
  readonly group: ReturnType<FailureRig['admin']['queue' | 'subscription']>;
  send(payload: unknown): Promise<{ id: string }>;
  /** Returns the payload of a job that takes this long. */
  job?(ms: number): unknown;
  /** A payload that the worker refuses. */
  readonly bad?: unknown;
  /** The exit status after SIGTERM. */
  readonly status?: number | NodeJS.Signals;
  /** Whether a stop gives the running job back, instead of finishing it. */
  readonly givesBack?: boolean;
}

/** Returns the fields of a recipe that works on a queue. */
export function onQueue(rig: FailureRig, name: string): Pick<WorkerRecipe, 'group' | 'send'> {
  const group = rig.admin.queue(name);
  return { group, send: (payload) => group.send({ payload }) };
}

/**
 * Takes a worker through a message that it refuses, a job that outlasts its lease, a refused ack,
 * a stop and a crash of the node, and its own stop. Returns the ended worker.
 */
export async function runWorkerFailures(
  rig: FailureRig,
  recipe: WorkerRecipe,
): Promise<RunningExample> {
  const { group, send, bad = 'hello', status = 0, givesBack = false } = recipe;
  const { job = (ms: number) => ({ order: 1, amount: 1, ms }) } = recipe;
  const worker = recipe.start();
  let acked = 0;

  const counts = async () => (await group.info()).counts;
  const leaseEnd = async () => {
    const { messages } = await group.browse({ state: 'leased' });
    return new Date(messages[0]!.leaseUntil!).getTime();
  };
  const isIdle = async () => {
    const { ready, leased, scheduled } = await counts();
    return ready + leased + scheduled === 0;
  };
  const expectAck = async (when: string) => {
    await waitUntil(`the jobs have ended ${when}`, isIdle, { seen: counts });
    acked += 1;
    assert.is((await counts()).acked, acked, `one more job is acked ${when}`);
  };
  const beginLongJob = async () => {
    const { id } = await send(job(longMs));
    await waitUntil('the job runs', async () => (await counts()).leased === 1, { seen: counts });
    return id;
  };

  await send(bad);
  await send(job(0));
  await expectAck('after a bad message');

  await beginLongJob();
  const takenByRival = await waitUntil('the long job has ended', async () => {
    const { length } = await group.receiveBatch({ waitMs: 200 });
    return (length > 0 || (await isIdle())) && length;
  });
  assert.is(takenByRival, 0, 'a job that outlasts its lease is not delivered again');
  await expectAck('after a long job');

  await group.removeMessage(await beginLongJob());
  await send(job(0));
  await expectAck('after a refused ack');

  await rig.restart('SIGTERM');
  await beginLongJob();
  await rig.restart('SIGKILL');
  await expectAck('after a stop and a crash of the node');

  // A worker gives back a message whose job has not begun. An extension shows that it has.
  await beginLongJob();
  const firstEnd = await leaseEnd();
  await waitUntil('the lease is extended', async () => (await leaseEnd()) > firstEnd);
  worker.interrupt('SIGTERM');
  assert.is(await worker.end(), status);
  if (givesBack) {
    const { messages } = await group.browse({ state: 'ready' });
    assert.equal(
      messages.map(({ attempts }) => attempts),
      [0],
    );
  } else {
    await expectAck('after SIGTERM');
  }
  return worker;
}
