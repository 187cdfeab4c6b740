import { sleep } from '../transport/timers.ts';
import { knownOptions, type MethodUsage } from '../unknown-option-checks.ts';
import type { Groups } from './groups.ts';
import {
  addUnexamined,
  matchPages,
  type PageRequest,
  type Unexamined,
} from './message-search-actions.ts';
import { type JobClock, retryDuringOutage, waitUntil } from './retry-during-outage.ts';

/** A redrive with a rate sizes its batches for about this many calls per second. */
const callsPerSecond = 10;
/**
 * Most dead letters per redrive call: large enough to save calls, small enough to show progress.
 */
const batchMax = 50;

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

const usage: MethodUsage<RedriveOptions> = {
  call: 'redriveAtRate(…)',
  takes: { ids: true, search: true, perSecond: true, signal: true },
};

/** The progress of a redrive. */
export interface RedriveStep extends Unexamined {
  readonly redriven: number;
  /**
   * The unique jobs among them that run without their dedup id, because another job has it.
   * Absent if none does.
   */
  readonly withoutId?: number;
  /** Number of dead letters that the redrive has examined so far, matching its search or not. */
  readonly looked: number;
  readonly total: number;
}

interface Counted {
  readonly counts: { readonly dead: number };
}

/**
 * Redrives the dead letters of a queue or subscription in batches, and yields the progress after
 * each.
 */
export async function* redriveDeadLetters(
  groups: Groups<Counted>,
  name: string,
  options: RedriveOptions,
): AsyncGenerator<RedriveStep, void, undefined> {
  const {
    ids,
    search,
    perSecond = Number.POSITIVE_INFINITY,
    signal,
  } = knownOptions(options, usage);
  const total = ids?.length ?? (await groups.info(name, { signal })).counts.dead;
  const clock: JobClock = {
    now: () => performance.now(),
    wait: (ms) => sleep(ms, signal).catch(() => {}),
    isWanted: () => signal?.aborted !== true,
  };
  const read = groups.messages.matches.idReader(name, { state: 'dead', search }, { signal });
  const readPatiently = (page: PageRequest) => retryDuringOutage(clock, () => read(page));
  const pages = ids ? [{ ids, looked: total }] : matchPages(readPatiently, total);
  // No signal here: a batch that has started must finish to be counted.
  const redrive = (batch: readonly string[]) => groups.messages.redrive(name, batch);
  try {
    yield* redriveAtRate({ pages, total, perSecond, redrive, clock });
  } catch (error) {
    if (clock.isWanted()) {
      throw error;
    }
  }
}

type Redriven = Pick<RedriveStep, 'redriven' | 'withoutId'>;

/** The ids of some matches, and the number of messages that were examined to find them. */
interface IdPage extends Unexamined {
  readonly ids: readonly string[];
  readonly looked: number;
}

export interface RedriveJob {
  /** The ids to redrive. With a search, a page has fewer ids than it has scanned. */
  readonly pages: AsyncIterable<IdPage> | Iterable<IdPage>;
  /** The number of dead letters at the start. */
  readonly total: number;
  /** The maximum number of messages per second. Infinity means no limit. */
  readonly perSecond: number;
  /** Makes dead letters ready again, and counts them. */
  readonly redrive: (ids: readonly string[]) => Promise<Redriven>;
  readonly clock: JobClock;
}

/**
 * Redrives the dead letters of each page in batches, and waits between them to keep the rate. The
 * client does the throttling, so the job ends with it, and nodes keep no state for it.
 */
export async function* redriveAtRate(
  job: RedriveJob,
): AsyncGenerator<RedriveStep, void, undefined> {
  const { pages, total, perSecond, clock } = job;
  const batchSize = Math.min(batchMax, Math.max(1, Math.floor(perSecond / callsPerSecond)));
  let nextBatchAt = clock.now();
  let done: Redriven = { redriven: 0 };
  let scannedBefore = 0;
  let unread: Unexamined = { unexamined: 0 };
  const progress = (looked: number) => ({
    ...done,
    ...unread,
    looked,
    total: Math.max(total, looked),
  });
  for await (const page of pages) {
    const { ids, looked } = page;
    unread = addUnexamined(unread, page);
    for (let start = 0; start < ids.length; start += batchSize) {
      await waitUntil(clock, nextBatchAt);
      if (!clock.isWanted()) {
        return;
      }
      const batch = ids.slice(start, start + batchSize);
      const batchMs = Math.ceil((1000 * batch.length) / perSecond);
      nextBatchAt = clock.now() + batchMs;
      done = sum(done, await redriveBatch(job, batch));
      // The letters that the page has scanned are spread evenly over its batches.
      const scannedInPage = Math.floor((looked * (start + batch.length)) / ids.length);
      yield progress(scannedBefore + scannedInPage);
    }
    scannedBefore += looked;
    if (ids.length === 0) {
      yield progress(scannedBefore);
    }
    if (!clock.isWanted()) {
      return;
    }
  }
}

function sum(one: Redriven, other: Redriven): Redriven {
  const redriven = one.redriven + other.redriven;
  const withoutId = (one.withoutId ?? 0) + (other.withoutId ?? 0);
  return withoutId > 0 ? { redriven, withoutId } : { redriven };
}

/** The errors for a letter that is no longer dead. One such letter fails its whole batch. */
const noLongerDead: readonly unknown[] = ['not_dead', 'message_not_found', 'message_gone'];

/**
 * Redrives dead letters, and skips any that are no longer dead. After a lost response, such a
 * letter was probably redriven by our own earlier try, so it counts.
 */
async function redriveBatch(
  job: RedriveJob,
  ids: readonly string[],
  wasResponseLost = false,
): Promise<Redriven> {
  let isResponseLost = wasResponseLost;
  try {
    return await retryDuringOutage(job.clock, (isAgain) => {
      isResponseLost ||= isAgain;
      return job.redrive(ids);
    });
  } catch (error) {
    if (!noLongerDead.includes((error as { code?: unknown }).code)) {
      throw error;
    }
  }
  if (ids.length === 1) {
    return { redriven: isResponseLost ? 1 : 0 };
  }
  // The batch is repeated letter by letter, to get past the one that failed it.
  let done: Redriven = { redriven: 0 };
  for (const id of ids) {
    done = sum(done, await redriveBatch(job, [id], isResponseLost));
  }
  return done;
}
