import type { Pause } from './ask-patiently.ts';
import type { Groups } from './groups.ts';
import { deadLetterPages, redriveAtRate } from './redrive-at-rate.ts';
import { sleep } from './timers.ts';

export interface RedriveOptions {
  /** Ids of the dead letters. Default: all current dead letters. */
  readonly ids?: readonly string[] | undefined;
  /** Redrive only dead letters that match this search. Cannot be combined with `ids`. */
  readonly search?: string | undefined;
  /** Most messages per second. Default: no limit. */
  readonly perSecond?: number | undefined;
  /** Stops the redrive. The remaining messages stay dead letters. */
  readonly signal?: AbortSignal | undefined;
}

/** The progress of a redrive. */
export interface RedriveStep {
  readonly redriven: number;
  /** Number of dead letters processed or searched, out of `total`. */
  readonly looked: number;
  readonly total: number;
}

interface Counted {
  readonly counts: { readonly dead: number };
}

/** Redrives a group's dead letters in batches and yields the progress after each. */
export async function* redriveLetters(
  groups: Groups<Counted>,
  name: string,
  { ids, search, perSecond = Number.POSITIVE_INFINITY, signal }: RedriveOptions,
): AsyncGenerator<RedriveStep, void, undefined> {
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
