import { limits } from '../../../proto/limits.ts';
import { ChasquiError } from '../chasqui-error.ts';
import { callOptions, knownOptions, type Usage } from '../known-options.ts';
import { isTemporaryRefusal, mayHaveHappened } from '../transport/retry-rules.ts';
import { sleep } from '../transport/timers.ts';
import type { Groups } from './groups.ts';

/** A page of dead letter ids, and the number of dead letters searched to find them. */
export interface LetterPage {
  readonly ids: readonly string[];
  readonly looked: number;
}

interface Redriving extends Pause {
  readonly pages: AsyncIterable<LetterPage> | Iterable<LetterPage>;
  /** The maximum number of messages per second. Infinity means no limit. */
  readonly perSecond: number;
  /** Makes dead letters ready again and returns their number. */
  readonly redrive: (ids: readonly string[]) => Promise<number>;
}

/** A rate-limited redrive sizes its batches for about this many calls per second. */
const callsPerSecond = 10;
/** Most dead letters per redrive call: large enough to save calls, small enough to show progress. */
const batchMax = 50;

export interface Redriven {
  /** Ids of the dead letters in this redrive batch. Empty if the search found none on this page. */
  readonly ids: readonly string[];
  /** Number of dead letters that this batch redrove, without any that another client redrove or deleted first. */
  readonly count: number;
  /** Number of dead letters searched since the start. */
  readonly looked: number;
}

/**
 * Redrives dead letters in batches until done or cancelled. The client sets the pace, so the job ends with it and nodes
 * keep no state for it.
 */
export async function* redriveAtRate(redriving: Redriving): AsyncGenerator<Redriven, void, undefined> {
  try {
    yield* redriven(redriving);
  } catch (error) {
    if (redriving.isWanted()) throw error;
  }
}

async function* redriven(redriving: Redriving): AsyncGenerator<Redriven, void, undefined> {
  const { pages, perSecond, now, wait, isWanted } = redriving;
  const size = Math.min(batchMax, Math.max(1, Math.floor(perSecond / callsPerSecond)));
  let notBefore = now();
  let before = 0;
  for await (const { ids, looked } of pages) {
    for (let start = 0; start < ids.length; start += size) {
      while (isWanted() && now() < notBefore) await wait(notBefore - now());
      if (!isWanted()) return;
      const batch = ids.slice(start, start + size);
      notBefore = now() + Math.ceil((1000 * batch.length) / perSecond);
      const count = await redriveBatch(redriving, batch);
      yield { ids: batch, count, looked: before + Math.floor((looked * (start + batch.length)) / ids.length) };
    }
    before += looked;
    if (ids.length === 0) yield { ids, count: 0, looked: before };
    if (!isWanted()) return;
  }
}

interface RedriveBatch {
  readonly messages: readonly { readonly id: string }[];
  readonly cursor?: string | undefined;
  readonly looked?: number | undefined;
}

/**
 * Yields the ids of the first `count` dead letters, page by page. A message that is redriven and dead-lettered again
 * meanwhile is not yielded twice.
 */
export async function* deadLetterPages(
  count: number,
  read: (page: { readonly limit: number; readonly cursor: string | undefined }) => Promise<RedriveBatch>,
  pause: Pause,
): AsyncGenerator<LetterPage, void, undefined> {
  let cursor: string | undefined;
  for (let left = count; left > 0; ) {
    const page = { limit: Math.min(limits.browsePayloadsMax, left), cursor };
    const answer = await askPatiently(pause, () => read(page));
    const looked = answer.looked ?? answer.messages.length;
    yield { ids: answer.messages.map(({ id }) => id), looked };
    left -= looked;
    cursor = answer.cursor;
    if (cursor === undefined) return;
  }
}

const dealtWith: readonly unknown[] = ['not_dead', 'message_not_found', 'message_gone'];

/**
 * Redrives dead letters and returns their number, skipping any that are no longer dead. `mayBeDone` counts the skipped
 * ones too, because our own earlier try may have redriven them.
 */
async function redriveBatch(redriving: Redriving, ids: readonly string[], mayBeDone = false): Promise<number> {
  let isOwn = mayBeDone;
  try {
    return await askPatiently(redriving, (isAgain) => {
      // After a lost response, a message that is no longer dead was probably redriven by our own earlier try.
      isOwn ||= isAgain;
      return redriving.redrive(ids);
    });
  } catch (error) {
    if (!dealtWith.includes((error as { code?: unknown }).code)) throw error;
    if (ids.length === 1) return isOwn ? 1 : 0;
    let count = 0;
    for (const id of ids) count += await redriveBatch(redriving, [id], isOwn);
    return count;
  }
}

/** The clock and the cancellation state of a long job. Tests supply their own. */
export interface Pause {
  readonly now: () => number;
  /** Waits for `ms`. Returns early when the job is cancelled. */
  readonly wait: (ms: number) => Promise<void>;
  readonly isWanted: () => boolean;
}

/** How long a long job, such as a redrive, retries a failed step: enough time to restart a node or ZooKeeper. */
const patienceMs = 600_000;
const againMs = 1_000;

/**
 * Retries an idempotent step of a long job, so that an unattended job survives an outage. `isAgain` tells the step that
 * an earlier try may have succeeded. Rejects with the last error.
 */
export async function askPatiently<T>(pause: Pause, ask: (isAgain: boolean) => Promise<T>): Promise<T> {
  const until = pause.now() + patienceMs;
  for (let isAgain = false; ; ) {
    try {
      return await ask(isAgain);
    } catch (error) {
      if (!isTemporary(error) || pause.now() >= until) throw error;
      isAgain ||= mayHaveHappened(error);
      await rest(pause);
      if (!pause.isWanted()) throw error;
    }
  }
}

function isTemporary(error: unknown): error is ChasquiError {
  return error instanceof ChasquiError && (mayHaveHappened(error) || isTemporaryRefusal(error));
}

async function rest({ now, wait, isWanted }: Pause): Promise<void> {
  const notBefore = now() + againMs;
  while (isWanted() && now() < notBefore) await wait(notBefore - now());
}

export interface RedriveOptions {
  /** Ids of the dead letters. Default: all current dead letters. */
  readonly ids?: readonly string[] | undefined;
  /** Redrive only dead letters that match this search. Cannot be combined with `ids`. */
  readonly search?: string | undefined;
  /** The maximum number of messages per second. Default: no limit. */
  readonly perSecond?: number | undefined;
  /** Stops the redrive. The remaining messages stay dead letters. */
  readonly signal?: AbortSignal | undefined;
}

const usage: Usage<RedriveOptions> = {
  call: 'redriveAtRate(…)',
  takes: { ids: true, search: true, perSecond: true, signal: true },
  isHarmful: (name, { ids, search }) => !ids && search === undefined && !Object.hasOwn(callOptions, name),
};

/** The progress of a redrive. */
export interface RedriveStep {
  readonly redriven: number;
  /** Number of dead letters that the redrive has examined so far, matching its search or not. */
  readonly looked: number;
  readonly total: number;
}

interface Counted {
  readonly counts: { readonly dead: number };
}

/** Redrives the dead letters of a queue or subscription in batches, and yields the progress after each. */
export async function* redriveLetters(
  groups: Groups<Counted>,
  name: string,
  options: RedriveOptions,
): AsyncGenerator<RedriveStep, void, undefined> {
  const { ids, search, perSecond = Number.POSITIVE_INFINITY, signal } = knownOptions(options, usage);
  const { messages } = groups;
  const total = ids?.length ?? (await groups.info(name, { signal })).counts.dead;
  const query = { state: 'dead', ...(search === undefined ? {} : { search }) } as const;
  const pause: Pause = {
    now: () => performance.now(),
    wait: (ms) => sleep(ms, signal).catch(() => {}),
    isWanted: () => signal?.aborted !== true,
  };
  const read: Parameters<typeof deadLetterPages>[1] = ({ limit, cursor }) =>
    messages.browse(name, { ...query, limit, ...(cursor === undefined ? {} : { cursor }) }, { signal });
  const steps = redriveAtRate({
    ...pause,
    pages: ids === undefined ? deadLetterPages(total, read, pause) : [{ ids, looked: total }],
    perSecond,
    // No signal here: a batch that has started must finish to be counted.
    redrive: async (batch) => (await messages.redrive(name, batch)).redriven,
  });
  let redriven = 0;
  for await (const { count, looked } of steps) {
    redriven += count;
    yield { redriven, looked, total: Math.max(total, looked) };
  }
}
