import type { Queue } from '../../proto/http/queues.ts';
import { fieldLines } from '../components/field-lines.ts';
import type { Framed } from '../components/frame-lines.ts';
import { listLines } from '../components/list-lines.ts';
import { causesHeight, lettersHeight, type Panes, scrollTop } from '../layout/arrange-panes.ts';
import { truncateText } from '../layout/fit-text.ts';
import { formatAge, formatCount } from '../layout/format-quantity.ts';
import { wrapWords } from '../layout/wrap-text.ts';
import { whyOf } from '../state/dead-letters.ts';
import { bodyBesideMessage } from '../state/panes-of.ts';
import { nodeNow } from '../state/selectors.ts';
import { nameOf } from '../state/subject.ts';
import type { Cause, DeadLetters, MessageRow, UiState } from '../state/ui-state.ts';
import { fitLine, type Line, span } from '../theme/line.ts';
import {
  idColumn,
  type MessageColumn,
  markColumn,
  rightColumn,
  sharedColumn,
  textColumn,
  withContent,
} from './message-columns.ts';

/** Dead letters over all panes: why they died and how many of each, and below those of the chosen cause. */
export function deadLettersView(state: UiState, letters: DeadLetters, panes: Panes): Framed {
  const at = bodyBesideMessage(state, panes);
  const width = at.width - 2;
  const height = lettersHeight(panes, letters.causes.length);
  const top = state.dialogs.at(-1);
  const focused = top?.kind === 'dead-letters' || top?.kind === 'filter';
  const shown = letters.visible.slice(letters.top, letters.top + height);
  const rows =
    shown.length === 0
      ? emptyLines(letters, width)
      : listLines<MessageRow>({
          columns: columnsFor(letters, shown, nodeNow(state), width - 1),
          items: shown,
          width,
          isSelected: ({ id }) => id === letters.selected,
          focused,
        });
  return {
    at,
    title: titleOf(state, letters),
    foot: footOf(letters, height),
    focused,
    lines: [...causeLines(state, letters, panes, width), ...rows],
  };
}

function titleOf({ dialogs }: UiState, { marked, of, phase, search }: DeadLetters): Line {
  const field = dialogs.find((dialog) => dialog.kind === 'filter')?.field;
  const title: Line = [span(' Dead letters of ', 'title'), span(`${truncateText(nameOf(of), 48)} `, 'accent')];
  if (field !== undefined)
    return [...title, span('find: ', 'muted'), ...fieldLines(field, { width: 24, height: 1 }, true).flat(), span(' ')];
  return [
    ...title,
    ...(marked.size === 0 ? [] : [span(`● ${formatCount(marked.size)} marked `, 'warn')]),
    ...(search === '' ? [] : [span(`find: ${truncateText(search, 24)} `, 'warn')]),
    ...(phase === 'failed' ? [span('✖ not read ', 'danger')] : []),
  ];
}

function footOf({ more, selected, visible }: DeadLetters, height: number): Line {
  if (visible.length <= height && !more) return [];
  const row = visible.findIndex(({ id }) => id === selected) + 1;
  const rest = more ? ', more are not read' : '';
  return [span(` ${formatCount(row)} of ${formatCount(visible.length)}${rest} `, 'muted')];
}

/** As many causes as fit around the chosen one, and how many do not. */
function causeLines(state: UiState, letters: DeadLetters, panes: Panes, width: number): Line[] {
  const { cause, causes, more } = letters;
  const height = causesHeight(panes, causes.length);
  const chosen = causes.findIndex(({ text }) => text === cause);
  const top = scrollTop({ top: 0, index: chosen, count: causes.length, height });
  const all = more ? countOf(state, letters) : undefined;
  const lines = causes.slice(top, top + height).map((each) => {
    const isExact = !more || (each.text === undefined && all !== undefined);
    const count = each.text === undefined ? (all ?? each.count) : each.count;
    return causeLine({ ...each, count }, each.text === cause, isExact, width);
  });
  const hidden = causes.length - lines.length;
  const rest = hidden === 0 ? '' : ` ${hidden} more cause${hidden === 1 ? '' : 's'} `;
  const rule = '─'.repeat(width - rest.length - 1);
  return [...lines, [span(rule, 'border'), span(rest, 'muted'), span('─', 'border')]];
}

/** Of all that there are, where the list beside knows: not all were read. */
function countOf({ queues, subscriptions }: UiState, { of, search }: DeadLetters): number | undefined {
  const { all }: { readonly all: readonly Pick<Queue, 'counts' | 'name'>[] } =
    of.kind === 'queue' ? queues : subscriptions;
  return search === '' ? all.find(({ name }) => name === of.name)?.counts.dead : undefined;
}

/** The chosen one has a mark as well as its weight. */
function causeLine({ count, text = 'all' }: Cause, isChosen: boolean, isExact: boolean, width: number): Line {
  const number = `${formatCount(count)}${isExact ? '' : '+'}`.padStart(7);
  const said = truncateText(text, width - 12);
  const line = [span(isChosen ? ' ▸' : '  ', 'accent'), span(`${number}  `), span(said, isChosen ? 'title' : 'muted')];
  return fitLine(line, width);
}

/** What all of a cause have in common is said above; so is the reason where a consumer said more. */
function columnsFor(
  { cause, causes, marked, visible }: DeadLetters,
  rows: readonly MessageRow[],
  now: number,
  width: number,
): MessageColumn[] {
  const columns: MessageColumn[] = [
    markColumn(marked),
    idColumn(rows),
    rightColumn('age', 5, ({ publishedAt }) => formatAge(now - publishedAt)),
    rightColumn('tries', 5, ({ attempts }) => String(attempts)),
  ];
  const isSame = cause !== undefined || causes.length === 2;
  const why = textColumn('why', 12, whyOf, 'warn');
  if (!isSame) columns.push(sharedColumn(why, visible, { beside: columns, share: 0.4, width }));
  return withContent(columns, rows, width);
}

function emptyLines(letters: DeadLetters, width: number): Line[] {
  const rows = emptySentences(letters).flatMap((sentence) => wrapWords(sentence, width - 4));
  return [[], ...rows.map((row): Line => [span(`  ${row}`)])];
}

function emptySentences({ error, of, phase, search }: DeadLetters): string[] {
  if (phase === 'failed' && error?.code === 'invalid_search') return [error.sentence, 'Esc shows all.'];
  if (phase === 'failed') return [`${error?.code}: ${error?.sentence}`, 'It is tried again; Esc goes back.'];
  if (phase === 'loading') return [search === '' ? 'Reading …' : 'Searching …'];
  if (search !== '') return [`No dead letter is found for ${truncateText(search, 40)}.`, 'Esc shows all.'];
  return [`There are no dead letters in ${nameOf(of)}.`, 'Esc goes back.'];
}
