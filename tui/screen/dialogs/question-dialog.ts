import { TextPane } from '../lists/text-pane.ts';
import { moveActions, type Pane, type ScreenAction } from '../page.ts';
import type { Screen } from '../screen.ts';
import { type Area, centered, clamp, type Size } from '../terminal/areas-and-borders.ts';
import { clickable, fitLine, type Line, paragraph, span } from '../terminal/styled-line.ts';
import { truncateText } from '../terminal/text-width.ts';

export interface QuestionChoice {
  readonly label: string;
  /** Replaces the question's text while the cursor is on this answer. */
  readonly text?: string;
  /** Dim text below the answers, such as the shell command. */
  readonly note?: string;
  readonly run: ScreenAction['run'];
}

export interface Question {
  readonly title: string;
  readonly text?: string;
  readonly answers: readonly QuestionChoice[];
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
export const cancelChoice = (
  { activity }: Screen,
  label: string,
  onCancel?: () => void,
): QuestionChoice => ({
  label,
  note: 'Changes nothing. ↓ goes to the next answer.',
  run: async () => {
    onCancel?.();
    activity.report('note', 'Nothing was changed.');
    return false;
  },
});

export const protectedText = 'This context is protected.';

/** Makes a change at once, or after a question if the context is protected. */
export function askIfProtected(
  screen: Screen,
  change: QuestionChoice,
  signal: AbortSignal,
  onCancel?: () => void,
): unknown {
  if (!screen.connection.mark.protected) {
    return change.run(signal);
  }
  const { text = `${change.label}?`, ...answer } = change;
  const answers = [cancelChoice(screen, 'Cancel', onCancel), answer];
  return askQuestion(screen, {
    title: change.label,
    text: `${protectedText} ${text}`,
    answers,
    isRisky: true,
    onCancel,
  });
}

/** Draws a row for each choice, with the cursor on `chosen`. A click calls `move`. */
export function choiceLines(
  choices: readonly QuestionChoice[],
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

/** The columns of a command that are shown. A command may contain a whole payload. */
export const commandWidthMax = 2_000;
export const questionWidth = 80;
const menuWidth = 36;

/** Places a question at the bottom, because the diagnosis that it is about stands at the top. */
export function questionArea(area: Area, size: Size): Area {
  const middle = centered(area, size);
  return { ...middle, top: area.top + area.height - middle.height };
}

/** The lines of a part, after a blank line if there are any. */
const spaced = (lines: readonly Line[]): Line[] => (lines.length > 0 ? [[], ...lines] : []);

/**
 * Opens a question. The cursor and Enter choose an answer, and Esc cancels. No letter answers a
 * question.
 */
export function askQuestion(screen: Screen, question: Question): void {
  const { title, text, answers, chosen: first = 0, isRisky = false, onCancel } = question;
  let chosen = Math.max(0, first);
  const move = (by: number): void => {
    chosen = clamp(chosen + by, 0, answers.length - 1);
  };
  const partsOf = (answer: QuestionChoice, width: number) => {
    const asked = answer.text ?? text;
    const note = truncateText(answer.note ?? '', commandWidthMax);
    return {
      above: asked === undefined ? [] : paragraph(asked, width),
      choices: choiceLines(answers, chosen, move, width),
      below: note === '' ? [] : paragraph(note, width, 'muted'),
    };
  };
  const wholeLines = (answer: QuestionChoice, width: number): Line[] => {
    const { above, choices, below } = partsOf(answer, width);
    return [...spaced(above), ...spaced(choices), ...spaced(below)].slice(1);
  };

  // If the question does not fit, its text and its note scroll above the answers.
  const scrolled = new TextPane(({ width }) => {
    const { above, below } = partsOf(answers[chosen]!, width);
    return { title: [], lines: [...above, ...below] };
  });
  let canScroll = false;
  const draw: Pane['draw'] = ({ width, height }) => {
    const heading = [span(title, 'title')];
    const whole = wholeLines(answers[chosen]!, width);
    canScroll = false;
    if (whole.length <= height) {
      return { title: heading, lines: whole };
    }

    const { above, choices } = partsOf(answers[chosen]!, width);
    const choiceRows = Math.min(choices.length, above.length > 0 ? Math.floor(height / 2) : height);
    const top = Math.max(0, chosen + 1 - choiceRows);
    const { lines, foot = [] } = scrolled.draw({ width, height: height - choiceRows });
    canScroll = foot.length > 0;
    return { title: heading, foot, lines: [...lines, ...choices.slice(top, top + choiceRows)] };
  };
  const scrollActions = (): ScreenAction[] =>
    scrolled
      .actions()
      .filter(({ key }) => canScroll && (key === 'pageDown' || key === 'pageUp'))
      .map((action) => ({ ...action, inFooter: action.key === 'pageDown' }));

  const confirm: ScreenAction['run'] = (signal) => {
    screen.close();
    return answers[chosen]!.run(signal);
  };
  const cancel = (): void => {
    screen.close();
    onCancel?.();
  };
  const pane: Pane = {
    draw,
    actions: () => [
      { key: 'open', label: 'confirm', inFooter: true, run: confirm },
      { key: 'down', label: 'next choice', inFooter: answers.length > 1, run: () => move(1) },
      ...scrollActions(),
      { key: 'nextPane', label: 'next choice', run: () => move(1) },
      ...moveActions(answers.length, move),
      { key: 'back', label: 'cancel', inFooter: true, isInstant: true, run: cancel },
    ],
  };
  screen.open({
    isDialog: true,
    ignoresTypedAhead: isRisky,
    layout: (area) => {
      const isMenu = text === undefined;
      const width = Math.min(area.width, isMenu ? menuWidth : questionWidth);
      const height = Math.max(...answers.map((answer) => wholeLines(answer, width - 2).length)) + 2;
      return [[pane, (isMenu ? centered : questionArea)(area, { width, height })]];
    },
  });
}
