import type { Chasqui, Stats } from '../client/client.ts';
import { hasErrorCode } from '../operations/has-error-code.ts';
import type { ProtoSchema } from '../payloads/proto-schema.ts';
import { BrokerConnection, type BrokerTarget, errorText } from './broker-connection.ts';
import type { PollFetch, PollOptions, PollResult } from './data-poller.ts';
import type { Page, Pane, PlacedPane, ScreenAction } from './page.ts';
import { UserActivity } from './status-log-and-jobs.ts';
import type { Area, Size } from './terminal/areas-and-borders.ts';
import type { CopyResult } from './terminal/clipboard.ts';

/** A tab of the screen. */
export interface ScreenView {
  /** The name for `--view` and `:`. */
  readonly name: string;
  /** A shorter name for the tab. */
  readonly tab?: string;
  /** The number that the tab shows after its name. */
  count?(totals: Stats['node']): number | undefined;
  /** Runs before each frame, whichever view is open, except before a login. */
  watch?(screen: Screen): void;
  /** Creates the view's page. It lives as long as the login. */
  open(screen: Screen): Page;
  /**
   * The entries that `:` offers in every view for the text typed so far. Their polls have keys that
   * start with `palette`.
   */
  commands?(screen: Screen, typed: string): readonly ScreenAction[];
}

/** The things that only a real terminal can do. */
export interface Terminal {
  copy(bytes: Uint8Array): Promise<CopyResult>;
  /** Sets the title of the terminal's window. */
  setTitle(text: string): void;
  ring(): void;
  /** Hands the terminal to another program while `work` runs. */
  lend(work: () => Promise<void>): Promise<void>;
  /** Closes the screen. With `keep`, a broker that was started with the screen keeps running. */
  quit(reason: 'quit' | 'keep'): void;
}

export interface ScreenOptions extends BrokerTarget {
  /** The first view. The default is home. */
  readonly view?: string | undefined;
  readonly isReadOnly?: boolean | undefined;
  /** Whether a new failure rings the bell. */
  readonly hasBell?: boolean | undefined;
  /** The message types for Protobuf payloads, from --proto. */
  readonly schema?: ProtoSchema | undefined;
  /** The text of the status line until its first message. */
  readonly nodeNote?: string | undefined;
  /** The kind of broker that was started with the screen, and stops with it. */
  readonly startedHere?: 'node' | 'cluster' | undefined;
  /** How long a deletion can be undone. The default is five seconds. */
  readonly undoMs?: number;
  /** Replaces the clock of `Screen.steadyNow`. Tests pass one that moves only when they act. */
  readonly steadyNow?: () => number;
}

/** The parts that the screens of all logins share. They must hold no data of a user. */
export interface ScreenHost {
  readonly views: readonly ScreenView[];
  readonly options: ScreenOptions;
  readonly terminal: Terminal;
  readonly redraw: Screen['redraw'];
  /** Gives the terminal to the screen of the next login. */
  show(next: Screen): void;
}

/** The largest text that terminals reliably accept for the clipboard. */
const copyBytesMax = 512 * 1024;

/**
 * The state that all views share: the connection, the open pages, the focus and the user's
 * activity. A screen belongs to one login. The next login gets a new one, so neither state nor a
 * late response can reach another user.
 */
export class Screen {
  readonly views: readonly ScreenView[];
  readonly options: ScreenOptions;
  readonly terminal: Terminal;
  readonly activity = new UserActivity(
    () => this.redraw(),
    () => this.steadyNow(),
    () => this.connection.target,
  );
  /**
   * Asks for a new frame. Keys and polls do so themselves. Frames that are not urgent come at most
   * four times a second.
   */
  readonly redraw: (isUrgent?: boolean) => void;
  size: Size = { width: 80, height: 24 };
  /** Whether panes may animate. They do so only in a terminal, and not for a screen reader. */
  hasMotion = false;
  /** Whether a new failure rings the bell. */
  hasBell: boolean;
  readonly connection: BrokerConnection;
  /** The open tab. Without `options.view`, it is undefined until the node's first response. */
  view: ScreenView | undefined;
  /** The page whose focused pane fills the screen. */
  zoomed: Page | undefined;
  /** The text of the status line until its first message. */
  startNotice: string | undefined;
  #opened: Page[] = [];
  readonly #kept = new Map<unknown, unknown>();
  readonly #focus = new WeakMap<Page, Pane>();
  readonly #host: ScreenHost;
  /** Resolves when this screen has given everything back. Undefined while its login lasts. */
  #leaving: Promise<void> | undefined;

  constructor(host: ScreenHost, broker: BrokerTarget, view: ScreenView | undefined) {
    const { terminal } = host;
    this.#host = host;
    this.views = host.views;
    this.options = host.options;
    this.terminal = {
      ...terminal,
      copy: async (bytes) => (this.#leaving ? 'asked' : terminal.copy(bytes)),
      lend: async (work) => (this.#leaving ? undefined : terminal.lend(work)),
    };
    this.redraw = host.redraw;
    this.hasBell = host.options.hasBell ?? false;
    this.connection = new BrokerConnection(broker, host.redraw);
    this.view = view;
  }

  /** The time in ms by which the screen judges whether the user has seen or read something. */
  steadyNow(): number {
    return this.options.steadyNow?.() ?? performance.now();
  }

  get client(): Chasqui {
    return this.connection.broker.client;
  }

  /**
   * Reads data from the node, and keeps it current for as long as each frame reads it. See
   * `DataPoller`.
   */
  read<T>(key: string, fetch: PollFetch<T>, options?: PollOptions): PollResult<T> {
    return this.connection.polls.read(key, fetch, options);
  }

  /**
   * Returns state that lasts as long as the login. `create` runs once, and also identifies the
   * state.
   */
  keep<T>(create: (screen: Screen) => T): T {
    return this.#kept.getOrInsertComputed(create, () => create(this)) as T;
  }

  /** The view's page, then the pages that are open over it. */
  get pages(): readonly Page[] {
    return [this.view === undefined ? blank : this.keep(this.view.open), ...this.#opened];
  }

  /** The page that gets the keys. */
  get page(): Page {
    return this.pages.at(-1)!;
  }

  /** Whether a page, such as the welcome, has taken the place of the views. */
  get hidesViews(): boolean {
    return this.#opened.some((page) => page.hidesViews);
  }

  /** Switches to a view, and optionally selects a row in it. */
  show(viewName: string, rowName?: string): void {
    this.#closeAll();
    this.view = this.views.find(({ name }) => name === viewName);
    this.#focus.delete(this.page);
    this.page.onShow?.();
    if (rowName !== undefined) {
      this.page.select?.(rowName);
    }
  }

  /** Opens a page over the current one. Esc closes it. */
  open(page: Page): void {
    this.#opened.push(page);
    // A late response may open a page that has a timer or a feed.
    if (this.#leaving !== undefined) {
      this.close(page);
    }
  }

  close(page: Page = this.page): void {
    if (!this.#opened.includes(page)) {
      return;
    }
    this.#opened = this.#opened.filter((each) => each !== page);
    page.onClose?.();
  }

  /**
   * Returns a function that comes back to this page and pane. A page that has cleaned up stays
   * closed.
   */
  bookmark(): () => void {
    const { page, zoomed } = this;
    const pane = this.focused();
    return () => {
      if (!this.pages.includes(page) && page.onClose === undefined) {
        this.open(page);
      }
      if (pane !== undefined) {
        this.focus(pane);
      }
      this.zoomed = zoomed;
    };
  }

  /** The space for pages: everything but two rows at the top and two at the bottom. */
  get body(): Area {
    return { left: 0, top: 2, width: this.size.width, height: this.size.height - 4 };
  }

  /** The visible panes of a page. */
  layout(page: Page): readonly PlacedPane[] {
    const pane = this.zoomed === page ? this.focused(page) : undefined;
    return pane === undefined ? page.layout(this.body) : [[pane, this.body]];
  }

  focusable(page: Page = this.page): Pane[] {
    return page.layout(this.body).flatMap(([pane]) => (pane.actions === undefined ? [] : [pane]));
  }

  /** The pane that gets the keys. It keeps the focus when another pane appears before it. */
  focused(page: Page = this.page): Pane | undefined {
    const current = this.#focus.get(page);
    const wanted = page.chooseFocus?.(current) ?? current;
    const panes = this.focusable(page);
    const pane = panes.find((each) => each === wanted) ?? panes[0];
    if (pane !== undefined) {
      this.#focus.set(page, pane);
    }
    return pane;
  }

  focus(pane: Pane): void {
    const page = this.pages.findLast((each) => this.focusable(each).includes(pane));
    if (page !== undefined) {
      this.#focus.set(page, pane);
    }
  }

  /** The reason why an action cannot run now, if there is one. */
  refusalOf({ changes, refusal }: ScreenAction): string | undefined {
    if (changes && this.options.isReadOnly) {
      return 'This screen is read-only: it was started with --read-only.';
    }
    if (changes && this.connection.isLoggedOut) {
      return 'Log in first.';
    }
    const { error } = this.connection.totals();
    if (changes && hasErrorCode(error, 'unreachable')) {
      return errorText(error);
    }
    return refusal || undefined;
  }

  /**
   * Puts text on the clipboard. If that may have failed, the status message says so, and offers
   * `otherWay`.
   */
  async copy(
    content: string | Uint8Array,
    name: string,
    otherWay = 'hold Shift and select it',
  ): Promise<void> {
    const bytes = Buffer.from(content);
    if (bytes.length > copyBytesMax) {
      throw new Error('Too large to copy: the limit is 512 KiB. Save it as a file.');
    }
    const result = await this.terminal.copy(bytes);
    if (result === 'copied') {
      return this.activity.report('ok', `Copied ${name}.`);
    }
    const install = result === 'no tool' ? ', or install xclip or wl-clipboard' : '';
    this.activity.report(
      'note',
      `Asked the terminal to copy ${name}. If nothing pastes, ${otherWay}${install}.`,
    );
  }

  /**
   * Ends this screen, and returns the screen of the next login. Only the settings of the terminal
   * are kept. Without `view`, the next screen starts on home.
   */
  connect(broker: BrokerTarget, view?: ScreenView): Screen {
    if (this.#leaving !== undefined) {
      throw new Error('This screen has ended.');
    }
    void this.disconnect(broker.client === this.client);

    const next = new Screen(this.#host, broker, view);
    next.size = this.size;
    next.hasMotion = this.hasMotion;
    next.hasBell = this.hasBell;
    this.#host.show(next);
    return next;
  }

  /** Ends this screen, once. Resolves when the broker has got its messages back. */
  disconnect(keepsClient = false): Promise<void> {
    this.activity.stopAll();
    this.#closeAll();
    this.#leaving ??= this.connection.leave(keepsClient);
    return this.#leaving;
  }

  #closeAll(): void {
    for (const page of this.#opened.toReversed()) {
      this.close(page);
    }
  }
}

const blank: Page = { layout: () => [] };
