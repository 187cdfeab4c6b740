import { nameMatcher } from '../../proto/name-matcher.ts';
import { followSelection, moveSelection } from './follow-selection.ts';
import { compareBy, type ListEvent, matches, nextSort, type Weights } from './list-event.ts';
import {
  type ListEnd,
  type Listing,
  type ListPart,
  type ListState,
  missesForgiven,
  type Named,
  namesOf,
} from './list-state.ts';

/** So near to an end of what is known more is read: a few pages, so that whoever moves on finds it there. */
const rowsAhead = 150;

type Long<Item extends Named> = ListState<Item> & { readonly part: ListPart<Item> };

/** A list of which some rows are known. What is done to it is as if all were; for what needs others it waits for the node. */
export function reduceLongList<Item extends Named>(
  list: Long<Item>,
  weights: Weights<Item>,
  event: Exclude<ListEvent<Item>, { type: 'arrived' | 'counted' }>,
): ListState<Item> {
  const { part } = list;
  switch (event.type) {
    case 'listed':
      return event.wish === part.wish ? listed(list, event) : list;
    case 'end-read':
      return { ...list, part: { ...part, ends: { ...part.ends, [event.end]: event.listing } } };
    case 'created': {
      const all = [...list.all.filter(({ name }) => name !== event.item.name), event.item];
      const { name } = event.item;
      const filter = matches(event.item, list.filter) ? list.filter : '';
      const created = { item: event.item, missed: 0 };
      return readAgain({ ...list, ...inOrder(all, list.sort, weights), filter, created, selected: name });
    }
    case 'changed': {
      const all = list.all.map((item) => (item.name === event.name ? { ...item, ...event.change } : item));
      return { ...list, all, visible: all };
    }
    case 'deleted':
      return without(list, event.name);
    case 'sorted':
      return readAnew({ ...list, sort: nextSort(list.sort, weights), selected: undefined });
    case 'filtered':
      return filtered(list, event.filter);
    case 'sought': {
      const filter = matches(event, list.filter) ? list.filter : '';
      if (filter === list.filter && namesOf(list.all).includes(event.name))
        return readAhead({ ...list, selected: event.name });
      return readAnew({ ...list, filter, sought: event.name, selected: undefined });
    }
    case 'moved':
      return moved({ ...list, sought: undefined }, event.by);
  }
}

/** Asks for other rows; what is known of them stays on the screen until they come. */
function readAgain<Item extends Named>(list: Long<Item>, end?: ListEnd): Long<Item> {
  return { ...list, part: { ...list.part, wish: list.part.wish + 1, isAwaited: true, end } };
}

/** Asks for the rows of another list: with another order, or other names. */
function readAnew<Item extends Named>(list: Long<Item>): Long<Item> {
  return readAgain({ ...list, known: false, part: { ...list.part, ends: {} } });
}

function readAhead<Item extends Named>(list: Long<Item>): ListState<Item> {
  const { found, isAwaited, start } = list.part;
  const { length } = list.all;
  const row = namesOf(list.all).indexOf(list.selected ?? '');
  const isNearEnd = (row < rowsAhead && start > 0) || (row >= length - rowsAhead && start + length < found);
  return isNearEnd && !isAwaited ? readAgain(list) : list;
}

function moved<Item extends Named>(list: Long<Item>, by: number): ListState<Item> {
  const { found, start } = list.part;
  const isBeyond = by < 0 ? start > 0 : start + list.all.length < found;
  if (!Number.isFinite(by) && isBeyond) return toEnd(list, by < 0 ? 'first' : 'last');
  const part = { ...list.part, end: undefined };
  return readAhead({ ...list, part, selected: moveSelection(namesOf(list.all), list.selected, by) });
}

/** What was read of it stands there until it is read again. */
function toEnd<Item extends Named>(list: Long<Item>, end: ListEnd): ListState<Item> {
  const known = list.part.ends[end];
  // Nothing is selected until it is there: keys act on what is selected.
  if (known === undefined) return readAgain({ ...list, selected: undefined, known: false }, end);
  return readAgain({ ...withRows(list, known), selected: nameAt(end, known.items) }, end);
}

const nameAt = (end: ListEnd = 'first', items: readonly Named[]): string | undefined =>
  items.at(end === 'last' ? -1 : 0)?.name;

/** The selection stays where it still belongs to the list. */
function filtered<Item extends Named>(list: Long<Item>, filter: string): ListState<Item> {
  const next = { ...list, filter, sought: undefined, created: undefined };
  if (!isForNode(filter)) return { ...next, all: [], visible: [], selected: undefined, known: true };
  const { selected } = list;
  const stays = selected !== undefined && matches({ name: selected }, filter);
  return readAnew({ ...next, selected: stays ? selected : undefined });
}

/** The node finds by texts, and by simple expressions. */
export function isForNode(filter: string): boolean {
  return nameMatcher(filter) !== undefined;
}

function without<Item extends Named>(list: Long<Item>, gone: string): ListState<Item> {
  const all = list.all.filter(({ name }) => name !== gone);
  const selected = followSelection(namesOf(list.all), namesOf(all), list.selected);
  return readAgain({ ...list, all, visible: all, created: undefined, selected, part: { ...list.part, ends: {} } });
}

function listed<Item extends Named>(
  list: Long<Item>,
  { listing }: Extract<ListEvent<Item>, { type: 'listed' }>,
): ListState<Item> {
  const { created, end, sought } = { ...list, ...list.part };
  const names = namesOf(listing.items);
  const isAtEnd = end !== undefined || list.selected === undefined;
  const wanted = sought ?? (isAtEnd ? nameAt(end, listing.items) : list.selected);
  const isThere = wanted === undefined || names.includes(wanted);
  if (!isThere && sought !== undefined)
    return readAnew({ ...list, filter: sought, sought: undefined, selected: undefined });
  if (!isThere && created?.item.name === wanted && created.missed < missesForgiven)
    return readAgain({ ...list, created: { ...created, missed: created.missed + 1 } });
  // What was selected has gone: what took its row is near it, and not where the node looked.
  if (!isThere && list.known) return without(list, wanted);
  const next = {
    ...withRows(list, listing),
    known: true,
    total: list.filter === '' ? listing.total : list.total,
    selected: isThere ? wanted : names[0],
    sought: undefined,
    created: undefined,
  };
  const shown = { ...next, part: { ...next.part, isAwaited: false, end: undefined } };
  // Who waited for it was given a screenful first.
  return list.known ? shown : readAhead(shown);
}

function withRows<Item extends Named>(list: Long<Item>, { items, start, total }: Listing<Item>): Long<Item> {
  const part = { ...list.part, start, found: total };
  return { ...list, all: items, visible: items, part, top: list.top + list.part.start - start };
}

function inOrder<Item extends Named>(items: Item[], sort: string, weights: Weights<Item>) {
  const all = items.sort(compareBy(sort, weights));
  return { all, visible: all };
}
