import { limits } from '../../proto/limits.ts';
import { askPatiently, type Pause } from './ask-patiently.ts';

/** A page of dead letter ids, and the number of dead letters searched to find them. */
export interface LetterPage {
  readonly ids: readonly string[];
  readonly looked: number;
}

interface Redriving extends Pause {
  readonly pages: AsyncIterable<LetterPage> | Iterable<LetterPage>;
  /** Most messages per second. Infinity means no limit. */
  readonly perSecond: number;
  /** Makes dead letters ready again and returns their number. */
  readonly redrive: (ids: readonly string[]) => Promise<number>;
}

/** The target number of calls per second. Only high rates need more. */
const callsPerSecond = 10;
/** Most messages per call: large enough to save calls, small enough to show progress. */
const batchMax = 50;

export interface Redriven {
  /** Ids in this batch. Empty if a page of the search had no match. */
  readonly ids: readonly string[];
  /** Number of messages redriven. Less than `ids` if another client got to some first. */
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

interface Answer {
  readonly messages: readonly { readonly id: string }[];
  readonly cursor?: string | undefined;
  readonly looked?: number | undefined;
}

/**
 * Pages through the first `count` dead letters. A message that dies again meanwhile is behind the cursor and is not
 * repeated.
 */
export async function* deadLetterPages(
  count: number,
  read: (page: { readonly limit: number; readonly cursor: string | undefined }) => Promise<Answer>,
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

/** Redrives a batch. If another client has redriven or deleted one of its messages, redrives the others singly. */
async function redriveBatch(redriving: Redriving, ids: readonly string[], wasOpen = false): Promise<number> {
  let isOwn = wasOpen;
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
