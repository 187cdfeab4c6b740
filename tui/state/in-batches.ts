import type { Pause } from '../client/redrive-at-rate.ts';

/** How a long operation tells how far it is, and hears whether to go on. */
export interface Progress<Change> extends Pause {
  readonly report: (done: number, total: number, changes: readonly Change[]) => void;
}

/** So many at once: few calls, and still someone sees that it goes on. */
const batchSize = 50;

/** Does something with all items, a batch after the other, until it is done or nobody wants it any more; gives how many it was done with. */
export async function inBatches<Item, Change>(
  items: readonly Item[],
  progress: Progress<Change>,
  act: (batch: readonly Item[]) => Promise<readonly Change[]>,
): Promise<number> {
  let done = 0;
  while (done < items.length && (done === 0 || progress.isWanted())) {
    const batch = items.slice(done, done + batchSize);
    const changes = await act(batch);
    done += batch.length;
    progress.report(done, items.length, changes);
  }
  return done;
}
