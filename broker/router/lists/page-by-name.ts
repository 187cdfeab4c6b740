import { nameMatcher } from '../../../proto/shared/text/search/name-matcher.ts';
import type { NamedRecords } from '../../core/catalog/record-collections.ts';
import { formatCursor, parseCursor } from './cursor.ts';
import type { ListNames, ListPage, ListPart } from './list-types.ts';

type Listed = { readonly name: string; readonly owner?: string };
type Range = readonly [from: number, to: number];
type Order = 'asc' | 'desc';

/**
 * Returns a page of queues, topics or subscriptions sorted by name: after the cursor, at either end
 * of the list, or around a name.
 */
export function pageByName<R extends Listed>(
  records: NamedRecords<R>,
  query: ListNames & { readonly order?: Order },
  isShown: (record: R) => boolean = () => true,
): ListPage<R> {
  const { cursor, limit, order = 'asc', part, prefix = '' } = query;
  const fits = nameFilter(query);
  const isWanted = (record: R) => fits(record) && isShown(record);
  const [from, to] = rangeOf(records, prefix);
  if (part !== undefined) {
    const found = records.sorted().slice(from, to).filter(isWanted);
    if (order === 'desc') {
      found.reverse();
    }
    const total = found.length;
    const start = Math.max(
      0,
      Math.min(centreOf(found, part, order) - Math.floor(limit / 2), total - limit),
    );
    const items = found.slice(start, start + limit);
    const next = start + limit < total ? formatCursor('n', items.at(-1)!.name) : undefined;
    return { items, cursor: next, place: { start, total } };
  }
  const items: R[] = [];
  for (const record of inOrder(records, [from, to], order, cursor && parseCursor('n', cursor))) {
    if (!isWanted(record)) {
      continue;
    }
    if (items.length === limit) {
      return { items, cursor: formatCursor('n', items.at(-1)!.name) };
    }
    items.push(record);
  }
  return { items, cursor: undefined };
}

/** Returns a predicate for the `prefix`, `owner` and `match` of a list query. */
export function nameFilter({ prefix = '', owner, match }: ListNames): (record: Listed) => boolean {
  const fits = match === undefined ? undefined : nameMatcher(match);
  return (record) =>
    record.name.startsWith(prefix) &&
    (owner === undefined || record.owner === owner) &&
    (fits?.(record.name) ?? true);
}

/**
 * Returns a predicate for a search of plain words. A text must contain each word, but none that
 * begins with `!`.
 */
export function wordSearch(search = ''): (text: string) => boolean {
  const words = search
    .toLowerCase()
    .split(/\s+/)
    .filter((word) => word !== '!');
  return (text) =>
    words.every(
      (word) => text.toLowerCase().includes(word.replace(/^!/, '')) !== word.startsWith('!'),
    );
}

/** The index range of the names that have this prefix. */
function rangeOf(records: NamedRecords<Listed>, prefix: string): Range {
  if (prefix === '') {
    return [0, records.size];
  }
  // Every name with the prefix sorts before the prefix followed by the highest code unit.
  return [records.indexFrom(prefix), records.indexFrom(`${prefix}\uffff`)];
}

function* inOrder<R extends Listed>(
  records: NamedRecords<R>,
  [from, to]: Range,
  order: Order,
  after?: string,
) {
  const sorted = records.sorted();
  if (order === 'desc') {
    const end = after === undefined ? to : Math.min(to, records.indexFrom(after));
    for (let i = end - 1; i >= from; i -= 1) {
      yield sorted[i]!;
    }
    return;
  }
  const next = after === undefined ? from : records.indexFrom(after);
  const start = sorted[next]?.name === after ? next + 1 : next;
  for (let i = Math.max(from, start); i < to; i += 1) {
    yield sorted[i]!;
  }
}

/**
 * The index on which to centre a page of a sorted list: its start, its end, or the position of a
 * name.
 */
function centreOf(records: readonly Listed[], part: ListPart, order: Order): number {
  if (typeof part === 'string') {
    return part === 'first' ? 0 : records.length;
  }
  return (
    records.findLastIndex(({ name }) =>
      order === 'asc' ? name < part.around : name > part.around,
    ) + 1
  );
}
