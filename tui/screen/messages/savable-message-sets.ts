// The sets of messages that can be saved. Each knows which messages its file leaves out.
import { commaCountText, thousandsText } from '../../text/number-text.ts';
import type { ShownMessage } from './message-model.ts';

export interface SavableMessageSet {
  /** The messages in a title, such as `4 marked messages`. */
  readonly title: string;
  /** The expected number of messages. Undefined if nobody has counted them. */
  readonly total: number | undefined;
  /** Whether the messages must be fetched, which is done in the background. */
  readonly isFetched: boolean;
  pages(
    signal: AbortSignal,
  ): AsyncIterable<readonly ShownMessage[]> | Iterable<readonly ShownMessage[]>;
  /** Describes the messages that a file with these ids lacks. Undefined if it lacks none. */
  leftOut(saved: ReadonlySet<string>): string | undefined;
}

const byNumber = new Intl.Collator('en', { numeric: true });

const oldestFirst = (a: ShownMessage, b: ShownMessage): number =>
  Date.parse(a.publishedAt) - Date.parse(b.publishedAt) || byNumber.compare(a.id, b.id);

function inMemory(
  rows: readonly ShownMessage[],
  noun: string,
  leftOut?: string,
): SavableMessageSet {
  return {
    title: commaCountText(rows.length, noun),
    total: rows.length,
    isFetched: false,
    pages: () => [rows.toSorted(oldestFirst)],
    leftOut: () => leftOut,
  };
}

/** The marked rows. `lost` further ones had left the list before the save. */
export function markedRows(rows: readonly ShownMessage[], lost: number): SavableMessageSet {
  const leftOut = lost === 0 ? undefined : `${thousandsText(lost)} marked that had left the list`;
  return inMemory(rows, 'marked message', leftOut);
}

/** The rows of a list that is completely loaded. */
export const loadedRows = (rows: readonly ShownMessage[]): SavableMessageSet =>
  inMemory(rows, 'message');

/**
 * The rows of a feed that lacks `missed` messages. That number is NaN if nobody has counted them.
 */
export function feedRows(
  rows: readonly ShownMessage[],
  missed: number,
  isSearched: boolean,
): SavableMessageSet {
  if (missed === 0) {
    return loadedRows(rows);
  }
  const bound = isSearched ? 'up to ' : '';
  const count = Number.isNaN(missed) ? 'an unknown number' : bound + thousandsText(missed);
  return inMemory(rows, 'message', `${count} that this feed does not show`);
}

/** All messages of a list that has loaded only the `shown` ones. */
export function fetchedRows(
  shown: readonly ShownMessage[],
  total: number | undefined,
  pages: SavableMessageSet['pages'],
): SavableMessageSet {
  const leftOut = (saved: ReadonlySet<string>): string | undefined => {
    const gone = shown.filter(({ id }) => !saved.has(id)).length;
    const count = Math.max(gone, (total ?? 0) - saved.size);
    return count === 0
      ? undefined
      : `at least ${thousandsText(count)}, gone meanwhile or hidden from you`;
  };
  return { title: 'all messages of this list', total, isFetched: true, pages, leftOut };
}
