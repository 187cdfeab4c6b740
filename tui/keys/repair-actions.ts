import { formatCount } from '../layout/format-quantity.ts';
import { chosenRows } from '../state/marks.ts';
import { selectedGroup } from '../state/selectors.ts';
import { nameOf } from '../state/subject.ts';
import type { DeadLetters, UiState } from '../state/ui-state.ts';
import type { Action, KeyContext } from './action.ts';
import { askFirst } from './ask-first.ts';
import { askRedrive, askRedriveChosen } from './ask-redrive.ts';
import { undoText } from './job-actions.ts';
import { all, anyLetterShown, writable } from './require.ts';
import { canResend, resend } from './resend.ts';

function redriveChosen(context: KeyContext): void {
  const letters = context.session.store.state().deadLetters;
  if (letters === undefined) return;
  const ids = chosenRows(letters).map(({ id }) => id);
  askRedriveChosen(context, letters.of, ids);
}

/** Nothing narrows them: those that were not read are meant, too. */
const isWhole = ({ cause, search: text }: DeadLetters): boolean => cause === undefined && text === '';

function countText(count: number): string {
  return `${formatCount(count)} dead letter${count === 1 ? '' : 's'}`;
}

/** As they were read; where not all were, as the node counts them, which may be of a moment ago. */
function shownText(state: UiState, letters: DeadLetters): string {
  if (!isWhole(letters)) return `the ${countText(letters.visible.length)} that are shown`;
  const { length } = letters.all;
  return `all ${countText(letters.more ? Math.max(length, selectedGroup(state)?.counts.dead ?? 0) : length)}`;
}

/** All that the node finds, also those that were not read; of one cause those that were. */
function askRedriveShown(context: KeyContext): void {
  const state = context.session.store.state();
  const letters = state.deadLetters;
  if (letters === undefined) return;
  const { all: read, cause, more, of: group, search, visible } = letters;
  const areAll = cause === undefined;
  const isMore = areAll && more;
  const what =
    isMore && search !== '' ? `all dead letters that the search finds, ${search},` : shownText(state, letters);
  askRedrive(context, {
    group,
    what,
    ids: isMore ? undefined : visible.map(({ id }) => id),
    areAll,
    total: Math.max(read.length, selectedGroup(state)?.counts.dead ?? 0),
    ...(areAll && search !== '' ? { search } : {}),
  });
}

function confirmPurgeShown(context: KeyContext): void {
  const state = context.session.store.state();
  const letters = state.deadLetters;
  if (letters === undefined) return;
  const group = letters.of;
  askFirst(context, {
    title: 'Purge dead letters',
    question: `Drop ${shownText(state, letters)} of ${nameOf(group)}? ${undoText}`,
    verb: 'purge',
    operation: isWhole(letters)
      ? { kind: 'purge', group, scope: 'dead' }
      : { kind: 'delete-messages', group, ids: letters.visible.map(({ id }) => id) },
  });
}

function confirmDeleteChosen(context: KeyContext): void {
  const letters = context.session.store.state().deadLetters;
  if (letters === undefined) return;
  const ids = chosenRows(letters).map(({ id }) => id);
  const what = ids.length === 1 ? `the dead letter ${ids[0]}` : `the ${countText(ids.length)} that are marked`;
  askFirst(context, {
    title: 'Delete dead letters',
    question: `Delete ${what} from ${nameOf(letters.of)}? ${undoText}`,
    verb: 'delete',
    operation: { kind: 'delete-messages', group: letters.of, ids },
  });
}

/** What becomes of the dead letters that are worked on. */
export const repairActions: readonly Action[] = [
  {
    id: 'letters-redrive',
    keys: ['m'],
    layer: 'dead-letters',
    label: 'redrive',
    help: 'Make what is marked ready again, at a rate if you like, or the selected one at once.',
    footer: 2,
    when: all(writable, anyLetterShown),
    run: redriveChosen,
  },
  {
    id: 'letters-redrive-shown',
    keys: ['M'],
    layer: 'dead-letters',
    label: 'redrive all',
    help: 'Make all that are shown ready again, at a rate if you like; asks first.',
    footer: 3,
    when: all(writable, anyLetterShown),
    run: askRedriveShown,
  },
  {
    id: 'letters-resend',
    keys: ['E'],
    layer: 'dead-letters',
    label: 'edit, resend',
    help: 'Change it and send it anew in its place.',
    footer: 4,
    when: all(writable, anyLetterShown, canResend),
    run: resend,
  },
  {
    id: 'letters-delete',
    keys: ['d'],
    layer: 'dead-letters',
    label: 'delete',
    help: 'Delete what is marked, or the selected one; asks first.',
    footer: 10,
    when: all(writable, anyLetterShown),
    run: confirmDeleteChosen,
  },
  {
    id: 'letters-purge',
    keys: ['D'],
    layer: 'dead-letters',
    label: 'delete all',
    help: 'Delete all that are shown; asks first.',
    footer: 11,
    when: all(writable, anyLetterShown),
    run: confirmPurgeShown,
  },
];
