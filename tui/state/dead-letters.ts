import { reasonText } from '../commands/message/event-text.ts';
import type { ListedMessage } from './broker-port.ts';
import { followSelection, moveSelection } from './follow-selection.ts';
import { keepMarks, toggleMarks } from './marks.ts';
import { type GroupName, isSame } from './subject.ts';
import type { UiEvent } from './ui-event.ts';
import type { DeadLetters } from './ui-state.ts';

export function openDeadLetters(of: GroupName): DeadLetters {
  return {
    of,
    phase: 'loading',
    error: undefined,
    all: [],
    more: false,
    causes: [{ text: undefined, count: 0 }],
    cause: undefined,
    search: '',
    visible: [],
    marked: new Set(),
    selected: undefined,
    top: 0,
  };
}

/** The cause, and what the last consumer said about it. */
function causeOf({ error, reason = '' }: Pick<ListedMessage, 'error' | 'reason'>): string {
  return [reasonText(reason), error].filter((each) => each !== undefined && each !== '').join(': ');
}

/** What the last consumer said, which is more than the reason. */
export function whyOf({ error, reason = '' }: Pick<ListedMessage, 'error' | 'reason'>): string {
  return error || reasonText(reason);
}

/** The dead letters that are being worked on. */
export function reduceDeadLetters(letters: DeadLetters | undefined, event: UiEvent): DeadLetters | undefined {
  if (event.type === 'dead-letters-opened') return openDeadLetters(event.of);
  if (letters === undefined) return undefined;
  switch (event.type) {
    case 'dead-letters-arrived':
      if (!isSame(event.of, letters.of)) return letters;
      return shown({ ...letters, all: event.letters, more: event.more, phase: 'loaded', error: undefined });
    case 'dead-letters-failed':
      if (!isSame(event.of, letters.of)) return letters;
      // Where the search makes no sense nothing is found.
      return event.error.code === 'invalid_search'
        ? shown({ ...letters, all: [], more: false, phase: 'failed', error: event.error })
        : { ...letters, phase: 'failed', error: event.error };
    case 'messages-gone': {
      if (!isSame(event.group, letters.of)) return letters;
      const gone = new Set(event.ids);
      return shown({ ...letters, all: letters.all.filter(({ id }) => !gone.has(id)) });
    }
    case 'cause-moved':
      return shown(withCause(letters, event.by));
    case 'dead-letters-searched':
      // What is there stays until the node has looked; keys that need it wait so long.
      return event.search === letters.search ? letters : { ...letters, search: event.search, phase: 'loading' };
    case 'letter-moved':
      return { ...letters, selected: moveSelection(idsOf(letters.visible), letters.selected, event.by) };
    case 'letters-marked':
      return { ...letters, marked: toggleMarks(letters, event.which) };
    default:
      return letters;
  }
}

const idsOf = (letters: readonly ListedMessage[]): string[] => letters.map(({ id }) => id);

function withCause(letters: DeadLetters, by: number): DeadLetters {
  const { cause, causes } = letters;
  const at = causes.findIndex(({ text }) => text === cause);
  return { ...letters, cause: causes[Math.max(0, Math.min(at + by, causes.length - 1))]?.text };
}

/** With causes and visible rows made anew; what is not there any more is marked no longer. */
function shown(letters: DeadLetters): DeadLetters {
  const { all, marked } = letters;
  const counts = Map.groupBy(all, causeOf);
  const causes = [...counts].map(([text, { length }]) => ({ text, count: length }));
  causes.sort((a, b) => b.count - a.count || (a.text < b.text ? -1 : 1));
  const cause = letters.cause !== undefined && counts.has(letters.cause) ? letters.cause : undefined;
  const visible = all.filter((letter) => cause === undefined || causeOf(letter) === cause);
  return {
    ...letters,
    causes: [{ text: undefined, count: all.length }, ...causes],
    cause,
    visible,
    marked: keepMarks(marked, all),
    selected: followSelection(idsOf(letters.visible), idsOf(visible), letters.selected),
  };
}
