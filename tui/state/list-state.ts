export interface Named {
  readonly name: string;
}

/** What one answer may hold. */
export const listedMax = 500;

/** Who waits for another part of a long list sees so much of it first, and the rest comes while they look. */
export const screenful = 100;

/** Answers that were on their way when something was created do not know it yet; a few of them are forgiven. */
export const missesForgiven = 5;

export const namesOf = (items: readonly Named[]): string[] => items.map(({ name }) => name);

/** The list of a view. */
export interface ListState<Item extends Named> {
  /** As the node gave them. */
  readonly all: readonly Item[];
  /** The node has told what is wanted now, however long ago. */
  readonly known: boolean;
  /** How many the node has; undefined when it did not count. */
  readonly total: number | undefined;
  /** There are more than one answer holds: the node orders and filters them, and `all` are some of them. */
  readonly part: ListPart<Item> | undefined;
  /** `all`, filtered and ordered. */
  readonly visible: readonly Item[];
  readonly sort: string;
  readonly filter: string;
  /** The name that the selection follows, whatever row it moves to. Undefined only when nothing is visible, or known. */
  readonly selected: string | undefined;
  /** What is selected as soon as the node lists it. */
  readonly sought: string | undefined;
  /** First row on the screen. */
  readonly top: number;
  /** What was created here and no answer of the node has shown yet. */
  readonly created: { readonly item: Item; readonly missed: number } | undefined;
}

/** Where in a long list what is known of it stands. */
export interface ListPart<Item extends Named = Named> {
  /** How many stand before. */
  readonly start: number;
  /** How many there are, with this filter. */
  readonly found: number;
  /** Rises with each other part that is wanted: answers to older wishes are for a list that nobody looks at any more. */
  readonly wish: number;
  /** It has not come yet. */
  readonly isAwaited: boolean;
  /** An end of the list is wanted, and not what is around the selection. */
  readonly end: ListEnd | undefined;
  /** The ends as they were read last: whoever jumps there sees them at once. */
  readonly ends: Readonly<Partial<Record<ListEnd, Listing<Item>>>>;
}

export type ListEnd = 'first' | 'last';

export const emptyList: ListState<never> = {
  all: [],
  known: false,
  total: undefined,
  part: undefined,
  visible: [],
  sort: 'name',
  filter: '',
  selected: undefined,
  sought: undefined,
  top: 0,
  created: undefined,
};

/** What is to be asked for, to know what is shown and what is near it. */
export interface ListWish {
  readonly sort: string;
  readonly match: string | undefined;
  readonly part: ListEnd | { readonly around: string };
}

export function wishFor({ filter, part, selected, sort, sought }: ListState<Named>): ListWish {
  if (part === undefined) return { sort: 'name', match: undefined, part: 'first' };
  const around = sought ?? selected;
  return { sort, match: filter || undefined, part: part.end ?? (around === undefined ? 'first' : { around }) };
}

interface RowOfList {
  /** From 1; undefined while nothing is selected. */
  readonly row: number | undefined;
  readonly count: number;
}

/** Of all rows of the list, those on the screen and those that are not: which is the selected one, and how many there are. */
export function rowOf({ part, selected, visible }: ListState<Named>): RowOfList {
  const index = visible.findIndex(({ name }) => name === selected);
  return { row: index < 0 ? undefined : index + 1 + (part?.start ?? 0), count: part?.found ?? visible.length };
}

/** `start` stand before `items` in the list that was asked for, which has `total`. */
export interface Listing<Item> {
  readonly items: readonly Item[];
  readonly start: number;
  readonly total: number;
}
