import { errorText } from './broker-connection.ts';
import { drawFrame, type ScreenFrame } from './draw-frame.ts';
import { keysOf, noEffectText } from './key-bindings.ts';
import { loginWatcherOf } from './login-watcher.ts';
import type { Page, ScreenAction } from './page.ts';
import { pageActions } from './page-actions.ts';
import {
  Screen,
  type ScreenHost,
  type ScreenOptions,
  type ScreenView,
  type Terminal,
} from './screen.ts';
import type { StatusTone } from './status-log-and-jobs.ts';
import { contains, isTooSmall } from './terminal/areas-and-borders.ts';
import {
  type KeyEvent,
  keyLabel,
  type MouseEvent,
  type TerminalInput,
  undoEscape,
} from './terminal/input-events.ts';
import { sliceLine } from './terminal/styled-line.ts';
import { fieldKeys, type TextEdit } from './terminal/text-field.ts';
import { truncateText } from './terminal/text-width.ts';
import { welcomeIfLoggedOut } from './views/contexts/welcome.ts';
import { openFlow } from './views/flow/flow-map.ts';

/** A wait shorter than this is not shown, and Esc does not end it. */
const patienceMs = 500;
/** Live data is drawn at most four times a second. */
const frameMs = 250;
const typedAheadMax = 10_000;
/** The keys that act on no row. After them, the cursor still follows the worst trouble. */
const keysWithoutCursor: readonly ScreenAction['key'][] = [
  'refresh',
  'demo',
  'help',
  'history',
  'log',
  'logOut',
  'flow',
  'redraw',
  'suspend',
];

const usesCursor = ({ key, ignoresCursor }: ScreenAction): boolean =>
  !ignoresCursor && typeof key !== 'number' && !keysWithoutCursor.includes(key);

/** Runs a screen: takes input in order, runs actions and draws frames. It needs no terminal. */
export class ScreenSession {
  /** The screen of the current login. */
  screen: Screen;
  /** Resolves when the screens of earlier logins have given everything back. */
  #earlierLeft: Promise<unknown> = Promise.resolve();
  readonly #onFrame: (frame: ScreenFrame) => void;
  readonly #clock = setInterval(
    () => this.screen.connection.polls.isResting || this.#redraw(),
    1_000,
  );
  #frame: ScreenFrame | undefined;
  #drawnPage: Page | undefined;
  #drawnAt = 0;
  #timer: NodeJS.Timeout | undefined;
  /** Input that waits for the node. Each key acts on the result of the one before. */
  #typedAhead: TerminalInput[] = [];
  /** Aborts the action that is running. */
  #running: AbortController | undefined;
  #waitingSince: number | undefined;
  /** Goes back to the location before the last Esc. */
  #undoEscape = (): void => {};
  #inputCount = 0;
  #isWarnedOfLoss = false;
  #isOver = false;

  constructor(
    views: readonly ScreenView[],
    options: ScreenOptions,
    terminal: Terminal,
    onFrame: (frame: ScreenFrame) => void,
  ) {
    const quit: Terminal['quit'] = (reason) => {
      this.#isOver = true;
      terminal.quit(reason);
    };
    const host: ScreenHost = {
      views,
      options,
      terminal: { ...terminal, quit },
      redraw: (isUrgent) => this.#redraw(isUrgent),
      show: (next) => {
        this.#earlierLeft = Promise.all([this.#earlierLeft, this.screen.disconnect()]);
        this.screen = next;
      },
    };
    const view = views.find(({ name }) => name === options.view);
    this.screen = new Screen(host, options, view);
    this.screen.startNotice = options.nodeNote;
    this.#onFrame = onFrame;
    if (options.view === 'flow') {
      openFlow(this.screen);
    }
  }

  /** Whether all input is handled and everything on the screen is loaded. */
  get isSettled(): boolean {
    return this.#waitingSince === undefined && !this.screen.connection.polls.isLoading();
  }

  input(inputs: readonly TerminalInput[]): void {
    if (this.#isOver) {
      return;
    }
    this.screen.connection.polls.wake();
    for (const input of inputs) {
      const name = 'name' in input ? input.name : '';
      if (name === 'ctrl-c') {
        this.#interrupt();
      } else if (name === 'escape' && this.#isKeptWaiting) {
        this.#stopWaiting();
      } else if (this.#typedAhead.length < typedAheadMax) {
        this.#typedAhead.push(input);
      } else {
        this.#fail('Too much was typed ahead.');
        break;
      }
      this.#isWarnedOfLoss &&= name === 'ctrl-c';
      this.#handleInput();
    }
    this.update();
  }

  /** Handles the input that can be handled now, and draws a frame. */
  update(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#drawnAt = performance.now();
    // Restarts the timer that draws a frame after a second without one.
    this.#clock.refresh();
    this.#followLogin();
    this.#chooseFirstView();
    this.#handleInput();
    if (this.#isOver) {
      return;
    }

    const { screen } = this;
    const waiting = this.#isKeptWaiting ? this.#typedAhead.length : undefined;
    const press = (name: string) => void this.#typedAhead.unshift({ name, text: '' });
    this.#frame = screen.connection.polls.track(() => {
      watch(screen);
      return drawFrame(screen, { waiting, press, inputCount: this.#inputCount });
    });
    this.#drawnPage = screen.page;
    this.#onFrame(this.#frame);
  }

  /** Ends the session. Returns a sentence for each job that was not finished. */
  async stop(): Promise<string[]> {
    this.#isOver = true;
    clearInterval(this.#clock);
    clearTimeout(this.#timer);
    this.#running?.abort();
    const unfinished = this.screen.activity.stopAll();
    await Promise.all([this.#earlierLeft, this.screen.disconnect()]);
    return unfinished;
  }

  get #isKeptWaiting(): boolean {
    return this.#waitingSince !== undefined && performance.now() - this.#waitingSince > patienceMs;
  }

  #redraw(isUrgent = false): void {
    if (this.#isOver || (this.#timer !== undefined && !isUrgent)) {
      return;
    }
    clearTimeout(this.#timer);
    const waitMs = Math.max(100, this.#drawnAt + frameMs - performance.now());
    this.#timer = setTimeout(() => this.update(), isUrgent ? 0 : waitMs);
  }

  /** Replaces the screen if its login has changed from outside. */
  #followLogin(): void {
    const { screen } = this;
    const replace = screen.keep(loginWatcherOf).check();
    // A running action may be the user's own login or logout.
    if (replace === undefined || this.#running !== undefined || this.#isOver) {
      return;
    }

    const hadJob = screen.activity.jobs.length > 0;
    const run = async (): Promise<void> => {
      await replace();
      this.#fail(hadJob ? 'The login has changed, so its unfinished commands were stopped.' : '');
    };
    void this.#await(run(), new AbortController());
  }

  #chooseFirstView(): void {
    const { screen } = this;
    const { isLoading, error } = screen.connection.totals();
    if (screen.view !== undefined || isLoading) {
      return;
    }
    screen.view = screen.views[0];
    if (error !== undefined) {
      this.#fail('');
    }
  }

  #handleInput(): void {
    while (this.#typedAhead.length > 0 && this.#running === undefined && !this.#isOver) {
      const input = this.#typedAhead.shift()!;
      if (!this.#handle(input)) {
        this.#typedAhead.unshift(input);
        break;
      }
      this.#inputCount += 1;
      this.#waitingSince = undefined;
    }
    const isWaiting = this.#typedAhead.length > 0 || this.#running !== undefined;
    this.#waitingSince = isWaiting ? (this.#waitingSince ?? performance.now()) : undefined;
  }

  /** Returns false if the input must wait for data. */
  #handle(input: TerminalInput): boolean {
    const { screen } = this;
    if (
      isTooSmall(screen.size) &&
      !('name' in input && ['q', 'escape', 'ctrl-l', 'ctrl-z'].includes(input.name))
    ) {
      return true;
    }
    screen.activity.dismiss();
    if ('name' in input) {
      return this.#press(input);
    }
    const pane = screen.focused();
    if ('mouse' in input) {
      this.#point(input);
    } else if (pane?.edit) {
      pane.edit({ kind: 'insert', text: input.pasted.replace(/\r\n?/g, '\n') });
    } else {
      screen.activity.report('note', 'Pasted text was ignored, because no field is open.');
    }
    return true;
  }

  #press(key: KeyEvent): boolean {
    const { screen } = this;
    if (key.name === undoEscape.name) {
      this.#undoEscape();
      return true;
    }
    if (key.name === 'escape') {
      this.#undoEscape = screen.bookmark();
    }
    const pane = screen.focused();
    const edit = pane?.edit && editOf(key);
    if (edit !== undefined) {
      pane?.edit?.(edit);
      return true;
    }
    const isUnseen = screen.page.ignoresTypedAhead && screen.page !== this.#drawnPage;
    if (isUnseen && (key.text !== '' || key.name === 'tab')) {
      return true;
    }
    const matching = pageActions(screen).filter((each) => keysOf(each.key).includes(key.name));
    const action = matching.find((each) => screen.refusalOf(each) === undefined) ?? matching[0];
    if (!action?.isInstant && (screen.view === undefined || pane?.isLoading?.())) {
      return false;
    }
    if (action !== undefined) {
      this.#run(action);
    } else if (otherReading(key).length > 0) {
      this.#typedAhead.unshift(...otherReading(key));
    }
    // Esc needs no note, because it has cleared the status line.
    else if (key.name !== 'escape') {
      screen.activity.report('note', noEffectText(key.name, screen.page.isDialog === true));
    }
    return true;
  }

  #point({ mouse, column, row }: MouseEvent): void {
    const { screen } = this;
    const [pane] = screen.layout(screen.page).find(([, area]) => contains(area, column, row)) ?? [];
    const isOnFooter = row === screen.size.height - 1;
    if (screen.page.isDialog && pane === undefined && !isOnFooter) {
      return;
    }
    if (pane !== undefined) {
      this.#hold();
      screen.focus(pane);
    }
    if (mouse === 'click') {
      sliceLine(this.#frame?.rows[row] ?? [], column, column + 1)[0]?.onClick?.();
    } else {
      this.#typedAhead.unshift(
        ...Array(screen.page.isDialog ? 1 : 3).fill({ name: mouse, text: '' }),
      );
    }
  }

  #run(action: ScreenAction): void {
    const running = new AbortController();
    const refusal = this.screen.refusalOf(action);
    if (refusal !== undefined) {
      this.screen.activity.report('note', refusal);
      return;
    }

    const hasJumped = usesCursor(action) && !this.#hold(action);
    if (hasJumped && action.changes && action.key !== 'create') {
      this.#fail(jumpText(this.screen, action), 'note');
      return;
    }

    try {
      const result = action.run(running.signal);
      if (result instanceof Promise) {
        void this.#await(result, running);
      }
    } catch (error) {
      this.#fail(errorText(error));
    }
  }

  /**
   * Ties the focus and the cursor to their positions. Returns false if one of them has only just
   * jumped there.
   */
  #hold(action?: ScreenAction): boolean {
    const { screen } = this;
    const wasRowSeen = screen.focused()?.holdCursor?.() ?? true;
    return (screen.page.holdFocus?.(action) ?? true) && wasRowSeen;
  }

  async #await(result: Promise<unknown>, running: AbortController): Promise<void> {
    this.#running = running;
    const failure = await result.then((value) => (value === false ? '' : undefined), errorText);
    if (this.#running === running) {
      this.#running = undefined;
      if (failure !== undefined) {
        this.#fail(failure);
      }
    }
    this.#redraw(true);
  }

  /** Shows an error, and drops the keys that were typed in expectation of success. */
  #fail(sentence: string, tone: StatusTone = 'error'): void {
    const text =
      `${sentence} ${this.#typedAhead.length > 0 ? 'Keys typed since were dropped.' : ''}`.trim();
    this.#typedAhead = [];
    if (text !== '') {
      this.screen.activity.report(tone, text);
    }
  }

  #stopWaiting(): void {
    const text = this.#running
      ? 'Stopped waiting. The node may still do it.'
      : 'Dropped the keys that you typed ahead.';
    this.#typedAhead = [];
    this.#running?.abort();
    this.#running = undefined;
    this.screen.activity.report('note', text);
  }

  #interrupt(): void {
    const { activity, page, terminal } = this.screen;
    if (activity.running !== undefined) {
      activity.running.stop.abort();
    } else if (this.#isWarnedOfLoss || !page.hasUnsentText?.()) {
      terminal.quit('quit');
    } else {
      this.#isWarnedOfLoss = true;
      activity.report('note', 'Your text is not sent. Press Ctrl-C again to quit.');
    }
  }
}

/** Names the new target of a key, after the cursor has moved by itself. */
function jumpText(screen: Screen, { key }: ScreenAction): string {
  const name = truncateText(screen.focused()?.selectedName?.() ?? 'another row', screen.size.width);
  const [pressed] = keysOf(key).map(keyLabel);
  const again = pressed === undefined ? 'Run the command again' : `Press ${pressed} again`;
  return `The cursor has moved to ${name}. ${again} to continue.`;
}

/** Runs the checks that each frame needs, which also keeps their polls alive. */
function watch(screen: Screen): void {
  screen.keep(loginWatcherOf).check();
  welcomeIfLoggedOut(screen);
  if (screen.connection.isLoggedOut) {
    screen.terminal.setTitle('chasqui');
    return;
  }
  for (const view of screen.views) {
    view.watch?.(screen);
  }
}

function editOf({ name, text }: KeyEvent): TextEdit | undefined {
  return text === ''
    ? fieldKeys.find(({ keys }) => keys.includes(name))?.edit
    : { kind: 'insert', text };
}

/**
 * The keys that send the same bytes as a key without a meaning. Alt-X is Esc and X, typed fast.
 * Ctrl-J is an Enter that was typed before the screen had started.
 */
function otherReading({ name }: KeyEvent): KeyEvent[] {
  if (name === 'ctrl-j') {
    return [{ name: 'enter', text: '' }];
  }
  const [, rest] = /^alt-(.+)$/s.exec(name) ?? [];
  return rest === undefined
    ? []
    : [
        { name: 'escape', text: '' },
        { name: rest, text: [...rest].length === 1 ? rest : '' },
      ];
}
