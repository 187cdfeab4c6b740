// The page that takes the place of all views until the user has logged in.
import { hasCode } from '../../../operations/has-code.ts';
import { errorText, isLoggedOut } from '../../broker-connection.ts';
import { choiceLines } from '../../dialogs/question.ts';
import { type Action, moveActions, type Page, type Pane } from '../../page.ts';
import type { Screen } from '../../screen.ts';
import { centered, clamp } from '../../terminal/box.ts';
import { type Line, paragraph, span } from '../../terminal/line.ts';
import { runner } from '../home/overview-pane.ts';
import { loginChoices } from './log-in.ts';

const welcomeWidth = 60;

/**
 * Returns a check that opens the welcome while the screen has no session, and closes it after a
 * login from a shell. The list of contexts needs no session, so it stays.
 */
export function welcomeWatcher(screen: Screen): () => void {
  let welcome: Page | undefined;
  return () => {
    const { value, error } = screen.connection.totals();
    const isOpen = welcome !== undefined && screen.pages.includes(welcome);

    // A dialog may hold text that the user has typed.
    if (screen.page.isDialog) {
      return;
    }
    if (!isOpen && isLoggedOut(error) && screen.view?.name !== 'contexts') {
      welcome = welcomePage(screen);
      screen.open(welcome);
    } else if (isOpen && value !== undefined && error === undefined) {
      screen.close(welcome);
    }
  };
}

function welcomePage(screen: Screen): Page {
  const choices = [
    ...loginChoices(screen, screen.connection.broker.contextName),
    { label: 'Use another broker', run: () => screen.show('contexts') },
  ];
  let chosen = 0;
  const move = (by: number): void => {
    chosen = clamp(chosen + by, 0, choices.length - 1);
  };

  const linesAt = (width: number, height = Infinity): Line[] => {
    const lower = [...reasonLines(screen, width), ...choiceLines(choices, chosen, move, width)];
    // On a low screen, the greeting gives way to a long reason.
    return [...greetingLines(), ...lower].slice(-height);
  };
  const actions = (): Action[] => [
    { key: 'open', label: 'confirm', inFooter: true, run: choices[chosen]!.run },
    { key: 'down', label: 'next choice', inFooter: true, run: () => move(1) },
    { key: 'nextPane', label: 'next choice', run: () => move(1) },
    ...moveActions(choices.length, move),
  ];

  const pane: Pane = {
    draw: ({ width, height }) => ({
      title: [span('Welcome to Chasqui', 'title')],
      lines: linesAt(width, height),
    }),
    actions,
  };
  return {
    hidesViews: true,
    layout: (area) => {
      // The form of a login is smaller than the welcome, whose edges would stick out behind it.
      if (screen.page.isDialog) {
        return [];
      }
      const height = linesAt(welcomeWidth - 2).length + 2;
      return [[pane, centered(area, { width: welcomeWidth, height })]];
    },
  };
}

function greetingLines(): Line[] {
  const texts = ['', 'Your messages, safe on disk.', 'Log in, or register a new account.', ''];
  const lines = texts.map((text, row) => [span(` ${runner[row]}  `, 'accent'), span(text)]);
  return [...lines, []];
}

/** The reason why a saved login does not work. A user who has never logged in needs none. */
function reasonLines({ connection }: Screen, width: number): Line[] {
  const { error } = connection.totals();
  if (!isLoggedOut(error) || hasCode(error, 'unauthenticated')) {
    return [];
  }
  return [...paragraph(errorText(error), width, 'warn'), []];
}
