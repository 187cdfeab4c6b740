import type { NodeRuntime } from '../node-runtime.ts';
import type { QueueRunner } from '../partition/partition-runner.ts';
import { chooseGroups, type HiddenSum, type QueueMetricsQuery } from '../queries/choose-groups.ts';
import type { GroupPart, OldestMessage } from '../queries/partition-query.ts';
import { type After, withinTime } from '../time/within-time.ts';

export type { QueueMetricsQuery } from '../queries/choose-groups.ts';

/** The figures of one queue or subscription, or the sum of all that the caller may not see (`private`). */
export interface QueueFigures {
  readonly kind: 'queue' | 'subscription' | 'private';
  readonly name: string;
  readonly messages: Readonly<Record<'ready' | 'leased' | 'scheduled' | 'dead', number>>;
  readonly consumers: number;
  /** The age of the oldest message. Undefined for a sum, or if the store did not answer in time. */
  readonly oldestAgeSeconds?: number | undefined;
  /** A sum has no totals: they would shrink when a queue is deleted. */
  readonly totals?: Readonly<Record<'accepted' | 'acked', number>>;
}

/** How long a scrape waits for the store to read the ages of messages. */
const timeoutMs = 1_000;

interface Source {
  readonly runtime: NodeRuntime;
  readonly after: After;
  /** How many of the busiest queues and subscriptions are included; 0: none at all. */
  readonly max: number;
}

/** The figures of individual queues and subscriptions, counting only the partitions that this node leads. */
export async function queueFigures(
  { runtime, after, max }: Source,
  query: QueueMetricsQuery,
): Promise<readonly QueueFigures[]> {
  if (max === 0) return [];
  const led = runtime.queueRunners.filter(({ isServing }) => isServing);
  const options = { ...query, max, now: runtime.now };
  const { records, hidden } = await chooseGroups(led, runtime.catalog.log.fold, options);
  const ids = records.map(({ id }) => id);
  const oldest = await askAll(led, (runner) =>
    withinTime(after, timeoutMs, (answer: (found: readonly OldestMessage[]) => void) =>
      runtime.query(runner, { type: 'oldest', ids }).then(answer, () => answer([])),
    ),
  );
  const parts = await askAll(led, (runner) => runtime.query(runner, { type: 'groups', ids }).catch(() => []));
  const figures = records.flatMap(({ id, kind, name }) => {
    const own = parts.get(id);
    return own === undefined ? [] : [{ kind, name, ...sumOf(own, oldest.get(id), runtime.now) }];
  });
  return [...figures, privateFigures(hidden)];
}

/** The answers of all partitions, by the id of the queue or subscription. */
async function askAll<P extends { readonly id: number }>(
  runners: readonly QueueRunner[],
  ask: (runner: QueueRunner) => Promise<readonly P[] | undefined>,
): Promise<ReadonlyMap<number, readonly P[]>> {
  const answers = await Promise.all(runners.map(ask));
  return Map.groupBy(
    answers.flatMap((answer) => answer ?? []),
    ({ id }) => id,
  );
}

function sumOf(
  parts: readonly GroupPart[],
  oldest: readonly OldestMessage[] | undefined,
  now: number,
): Omit<QueueFigures, 'kind' | 'name'> {
  const sum = (count: keyof GroupPart['counts']) => parts.reduce((total, { counts }) => total + counts[count], 0);
  const messages = { ready: sum('ready'), leased: sum('leased'), scheduled: sum('scheduled'), dead: sum('dead') };
  const isEmpty = messages.ready + messages.leased + messages.scheduled === 0;
  return {
    messages,
    consumers: new Set(parts.flatMap(({ consumers }) => consumers)).size,
    oldestAgeSeconds: isEmpty ? 0 : oldest && ageOf(oldest, now),
    totals: { accepted: sum('accepted'), acked: sum('acked') },
  };
}

function ageOf(oldest: readonly OldestMessage[], now: number): number {
  return Math.max(0, now - Math.min(...oldest.map(({ publishedAt }) => publishedAt))) / 1000;
}

function privateFigures({ consumers, ...messages }: HiddenSum): QueueFigures {
  return { kind: 'private', name: 'private', messages, consumers: consumers.size };
}
