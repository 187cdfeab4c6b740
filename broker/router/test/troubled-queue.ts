import { MemoryStorageAdapter } from '../../../storage-adapters/memory-storage-adapter.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import { queueStats } from '../../runtime/stats/queue-stats.ts';
import { type RuntimeRig, TestClock, withRuntime } from '../../runtime/test/with-runtime.ts';

export const ann = { user: 'ann', admin: false };
/** A token of `token create --see`: it sees the queue, but none of its messages. */
export const watcher: Actor = { ...ann, scope: { pattern: '*', rights: ['watch'] } };

const { signal } = new AbortController();
const nothing = { ack: [], nack: [], reject: [], extend: [], release: [] };
const blank = { key: '', contentType: 'application/json', headers: [], dueAt: 0 };

/** The fate of a build: its worker acks it, keeps it running, or rejects it with an error. */
type Job = (project: string, worker: string) => 'ack' | 'hold' | { readonly error: string };

/**
 * A queue or subscription of builds with four workers, on a test clock. Each step of the clock
 * waits for the examiner. `to` is the destination of the builds.
 */
export function buildsOf(
  { router, clock }: RuntimeRig,
  kind: 'queue' | 'subscription' = 'queue',
  name = 'q',
  to: object = { queue: name },
) {
  const groups = kind === 'queue' ? router.queues : router.subscriptions;
  const workers = ['web-1', 'web-2', 'web-3', 'web-4'];
  let sent = 0;

  async function send(length: number, only?: string): Promise<void> {
    const messages = Array.from({ length }, () => {
      const project = only ?? `p${(sent++ * 7) % 20}`;
      const payload = Buffer.from(JSON.stringify({ project }));
      return { ...blank, queue: '', sequence: undefined, payload, ...to };
    });
    while (messages.length > 0) {
      await router.send(ann, messages.splice(0, 500), {});
    }
  }

  async function pass(ms: number): Promise<void> {
    clock.tick(ms);
    await router.examiner.settled();
  }

  async function run(consumer: string, max: number, job: Job) {
    const request = { max, waitMs: 0, leaseMs: 1_800_000, consumer };
    const taken = await groups.receive(ann, name, request, signal);
    const ends = taken.map(({ lease, payload }) => ({
      lease,
      end: job(JSON.parse(`${Buffer.from(payload)}`).project, consumer),
    }));
    const ack = ends.filter(({ end }) => end === 'ack').map(({ lease }) => lease);
    const reject = ends.flatMap(({ lease, end }) =>
      typeof end === 'object' ? [{ lease, reason: end.error }] : [],
    );
    return async () =>
      ack.length + reject.length > 0 && groups.settle(ann, name, { ...nothing, ack, reject });
  }

  return {
    workers,
    send,
    pass,
    /** In each second, four builds arrive, and each worker runs up to `max`. */
    async work(seconds: number, job: Job = () => 'ack', max = 1): Promise<void> {
      for (let second = 0; second < seconds; second++) {
        await send(4);
        const settles = await Promise.all(workers.map((worker) => run(worker, max, job)));
        await pass(1_000);
        await Promise.all(settles.map((settle) => settle()));
      }
    },
    why: (query = {}, actor: Actor = ann) =>
      router.overview.why(actor, kind, name, { compare: true, ...query }),
    incidents: (actor: Actor = ann) => router.overview.incidents(actor, kind, name),
  };
}

export type Builds = ReturnType<typeof buildsOf>;

/** Half a minute of usual work, and then a flood that makes the builds late. */
export async function flood(builds: Builds, project = 'wonka'): Promise<void> {
  await builds.work(30);
  await builds.send(600, project);
  await builds.work(15);
}

/** Works the backlog off, and waits until the examiner has seen that. */
export const drain = (builds: Builds): Promise<void> => builds.work(10, undefined, 100);

/** The metrics of the first queue or subscription, with its trouble at the last survey. */
export async function metricsOf({ runtime, router }: Pick<RuntimeRig, 'runtime' | 'router'>) {
  const listed = await queueStats(runtime, 10, { caller: ann });
  const trouble = router.examiner
    .queueTrouble(listed, ann)
    .find(({ name }) => name === listed[0]!.name);
  return { ...listed[0]!, isLate: trouble?.isLate, causes: trouble?.causes };
}

type Body = (q: Builds, rig: RuntimeRig) => Promise<void>;

/** Runs each body in a new process of one node, which has the queue `q`. */
export async function withQueue(...bodies: Body[]): Promise<void> {
  const kept = { storage: new MemoryStorageAdapter(), clock: new TestClock() };
  await withRuntime(({ router }) => router.createQueue(ann, 'q', {}), kept);
  for (const body of bodies) {
    await withRuntime((rig) => body(buildsOf(rig), rig), kept);
  }
}
