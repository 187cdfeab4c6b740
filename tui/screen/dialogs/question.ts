import { type Action, moveActions, type Pane } from '../page.ts';
import type { Screen } from '../screen.ts';
import { centered, clamp } from '../terminal/box.ts';
import { clickable, fitLine, type Line, paragraph, span } from '../terminal/line.ts';

export interface Choice {
  readonly label: string;
  /** Replaces the question's text while the cursor is on this answer. */
  readonly text?: string;
  /** A dim line below the answers, such as the shell command. */
  readonly note?: string;
  readonly run: Action['run'];
}

export interface Question {
  readonly title: string;
  readonly text?: string;
  readonly answers: readonly Choice[];
  /** The index of the answer on which the cursor starts. */
  readonly chosen?: number;
  /**
   * Whether only the first answer is harmless. Pasted text then cannot move the cursor away from
   * it.
   */
  readonly isRisky?: boolean;
  /** Called after Esc has closed the question. */
  readonly onCancel?: (() => void) | undefined;
}

/**
 * The answer that changes nothing. It drops the keys that were typed ahead, because they may be
 * pasted text.
 */
export const declining = ({ activity }: Screen, label: string, onCancel?: () => void): Choice => ({
  label,
  note: 'Changes nothing. ↓ goes to the next answer.',
  run: async () => {
    onCancel?.();
    activity.tell('note', 'Nothing was changed.');
    return false;
  },
});

export const protectedText = 'This context is protected.';

/** Makes a change at once, or after a question if the context is protected. */
export function askIfProtected(
  screen: Screen,
  change: Choice,
  signal: AbortSignal,
  onCancel?: () => void,
): unknown {
  if (!screen.connection.mark.protected) {
    return change.run(signal);
  }
  const { text = `${change.label}?`, ...answer } = change;
  const answers = [declining(screen, 'Cancel', onCancel), answer];
  return ask(screen, {
    title: change.label,
    text: `${protectedText} ${text}`,
    answers,
    isRisky: true,
    onCancel,
  });
}

/** Draws a row for each choice, with the cursor on `chosen`. A click calls `move`. */
export function choiceLines(
  choices: readonly Choice[],
  chosen: number,
  move: (by: number) => void,
  width: number,
): Line[] {
  return choices.map(({ label }, index) => {
    const token = index === chosen ? 'selected' : undefined;
    const line = fitLine([span(` ${token ? '▸' : ' '} ${label}`, token)], width, token);
    return clickable(line, () => move(index - chosen));
  });
}

/**
 * Opens a question. The cursor and Enter choose an answer, and Esc cancels. No letter answers a
 * question.
 */
export function ask(screen: Screen, question: Question): void {
  const { title, text, answers, chosen: first = 0, isRisky = false, onCancel } = question;
  let chosen = Math.max(0, first);
  const move = (by: number): void => {
    chosen = clamp(chosen + by, 0, answers.length - 1);
  };
  const linesFor = (answer: Choice, width: number, height = Infinity): Line[] => {
    const asked = answer.text ?? text;
    const above = asked === undefined ? [] : [...paragraph(asked, width).slice(0, height - 2), []];
    const top = Math.max(0, above.length + chosen + 1 - height);
    const below = answer.note === undefined ? [] : [[], [span(` ${answer.note}`, 'muted')]];
    return [...above, ...choiceLines(answers, chosen, move, width).slice(top), ...below];
  };
  const confirm: Action['run'] = (signal) => {
    screen.close();
    return answers[chosen]!.run(signal);
  };
  const cancel = (): void => {
    screen.close();
    onCancel?.();
  };
  const pane: Pane = {
    draw: ({ width, height }) => ({
      title: [span(title, 'title')],
      lines: linesFor(answers[chosen]!, width, height),
    }),
    actions: () => [
      { key: 'open', label: 'confirm', inFooter: true, run: confirm },
      { key: 'down', label: 'next choice', inFooter: answers.length > 1, run: () => move(1) },
      { key: 'nextPane', label: 'next choice', run: () => move(1) },
      ...moveActions(answers.length, move),
      { key: 'back', label: 'cancel', inFooter: true, isInstant: true, run: cancel },
    ],
  };
  screen.open({
    isDialog: true,
    ignoresTypedAhead: isRisky,
    layout: (area) => {
      const width = Math.min(area.width, text === undefined ? 36 : 72);
      const height = Math.max(...answers.map((answer) => linesFor(answer, width - 2).length)) + 2;
      return [[pane, centered(area, { width, height })]];
    },
  });
}
