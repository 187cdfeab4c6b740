import type { Pane, ScreenAction } from '../page.ts';
import type { Screen } from '../screen.ts';
import { justify, type Line, span, type TextSpan } from '../terminal/styled-line.ts';
import { editField, fieldLine, oneLine, proposedField } from '../terminal/text-field.ts';

/** Splits a search into lower-case words. Text in double quotes is one word. */
const wordsOf = (search: string): string[] =>
  (search.toLowerCase().match(/!?"[^"]*"?|\S+/g) ?? [])
    .map((word) => word.replaceAll('"', ''))
    .filter((word) => !/^!?$/.test(word));

/** Compiles a search: a text must contain every word, and no word that is written as `!word`. */
export function compileSearch(search: string): (text: string) => boolean {
  const words = wordsOf(search);
  return (text) => {
    const lower = text.toLowerCase();
    return words.every((word) =>
      word.startsWith('!') ? !lower.includes(word.slice(1)) : lower.includes(word),
    );
  };
}

/** Underlines the words of a search in a line. */
export function underlineMatches(line: Line, search: string): Line {
  const words = wordsOf(search).filter((word) => !word.startsWith('!'));
  if (words.length === 0) {
    return line;
  }
  const pattern = new RegExp(`(${words.map(RegExp.escape).join('|')})`, 'i');
  return line.flatMap((each): TextSpan[] =>
    each.text.split(pattern).map((text, index) => ({ ...each, text, isMatch: index % 2 === 1 })),
  );
}

export interface Prompt {
  /** The text before the field, such as `/`. */
  readonly sign: string;
  readonly hint: string;
  /** A suggestion, which typing replaces. */
  readonly initial: string;
  /** Earlier entries for ↑, the newest first. The prompt adds to it. */
  readonly history: string[];
  onChange?(text: string): void;
  onEnter?(text: string, signal: AbortSignal): unknown;
  onCancel?(): void;
  /** Handles ↓ when there is no newer entry in the history. */
  onDown?(): void;
  /** Whether ↓ must wait for rows. */
  isLoading?(): boolean;
}

const historyMax = 50;
const lengthMax = 1_000;

/** Puts an entry at the start of a history. */
export function addToHistory(history: string[], entry: string): void {
  const others = history.filter((each) => each !== entry).slice(0, historyMax - 1);
  if (entry !== '') {
    history.splice(0, history.length, entry, ...others);
  }
}

/** Asks for one line of text, in place of the status line. */
export function openPrompt(screen: Screen, prompt: Prompt): void {
  const { sign, hint, history, initial } = prompt;
  let field = proposedField(initial);
  let position = history[0] === initial ? 0 : -1;
  const recall = (by: number): void => {
    position = Math.min(position + by, history.length - 1);
    field = proposedField(history[position] ?? '');
    prompt.onChange?.(field.value);
  };
  const closing = (then: ScreenAction['run']) => (signal: AbortSignal) => {
    screen.close();
    addToHistory(history, field.value.trim());
    return then(signal);
  };
  const pane: Pane = {
    draw: ({ width }) => {
      const typed = [span(` ${sign} `, 'key'), ...fieldLine(field, width - sign.length - 3)];
      return { title: [], lines: [justify(typed, [span(`${hint} `, 'muted')], width)] };
    },
    edit: (edit) => {
      const edited = editField(field, oneLine(edit));
      if (edited.value.length <= lengthMax) {
        field = edited;
      }
      position = -1;
      prompt.onChange?.(field.value);
    },
    isLoading: () => prompt.isLoading?.() ?? false,
    actions: () => [
      {
        key: 'open',
        label: 'done',
        isInstant: true,
        inFooter: true,
        run: closing((signal) => prompt.onEnter?.(field.value, signal)),
      },
      {
        key: 'up',
        label: 'earlier entry',
        isInstant: true,
        inFooter: history.length > 0,
        run: () => history.length > 0 && recall(1),
      },
      { key: 'down', label: 'down', run: () => (position < 0 ? prompt.onDown?.() : recall(-1)) },
      {
        key: 'back',
        label: 'cancel',
        isInstant: true,
        inFooter: true,
        run: closing(() => prompt.onCancel?.()),
      },
    ],
  };
  screen.open({
    isDialog: true,
    layout: (area) => [[pane, { ...area, top: area.top + area.height, height: 1 }]],
  });
}
