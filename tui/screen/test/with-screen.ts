import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import type { Chasqui } from '../../client/client.ts';
import { type NodeUnderTest, withNodeAndClient } from '../../client/test/with-node.ts';
import type { ScreenFrame } from '../draw-frame.ts';
import { reactionMs } from '../page.ts';
import type { Screen, ScreenOptions, ScreenView } from '../screen.ts';
import { ScreenSession } from '../screen-session.ts';
import type { CopyResult } from '../terminal/clipboard.ts';
import { renderPlainText, renderStyledText } from '../terminal/components/render-to-text.tsx';
import type { KeyEvent } from '../terminal/input-events.ts';
import { lineText, lineWidth } from '../terminal/styled-line.ts';
import { views } from '../views/views.ts';
import { inTimeZone } from './in-time-zone.ts';

export interface ScreenSetup extends Partial<ScreenOptions> {
  readonly views?: readonly ScreenView[];
  /**
   * Replaces times, rates and ports in the node's responses with fixed ones, for recorded frames.
   */
  readonly isSteady?: boolean;
}

const framesDirectory = resolve('tui/screen/test/frames');

/**
 * Removes the row of tabs and their keys, so that a new view does not change the frames of all
 * others.
 */
const withoutTabs = (frame: string): string => frame.replace(/\n.*/, '').replace(/0-\d switch/, '');

/** The text of the rows in which a click is looked up. */
export const clickableText = ({ rows }: ScreenFrame): string =>
  rows.map((line) => lineText(line).trimEnd()).join('\n');

/** The words in home's details of the selected incident, without line breaks. */
export function detailsOf({ frame }: TestScreen): string {
  const [first, second] = frame.picture.panes;
  const hasList = lineText(first!.title).startsWith('Needs attention');
  const { title, lines, foot = [] } = hasList ? second! : first!;
  // The details leave a short title to the list.
  const row = first!.lines.filter((line) => hasList && lineText(line).startsWith('▸'));
  return [...row, title, ...lines, foot].map(lineText).join(' ').replace(/ +/g, ' ');
}

/**
 * A screen of 120×40 without a terminal. Its steady clock stands still, so a status line stays and
 * no test races a timer. Before each press or click, the user takes the time to see the cursor.
 */
export class TestScreen implements AsyncDisposable {
  readonly session: ScreenSession;
  readonly copied: string[] = [];
  copyResult: CopyResult = 'copied';
  quitReason: string | undefined;
  title = '';
  rings = 0;
  frame!: ScreenFrame;
  /**
   * The picture that Ink drew last, as JSON, and its text. Ink is slow, and most frames repeat the
   * one before.
   */
  #drawn = { content: '', text: '' };
  #steadyMs = 0;
  /** The steps of `withPollsPaused`, for which every poll waits. */
  #pollsResumed = Promise.resolve();

  constructor(client: Chasqui, setup: ScreenSetup = {}) {
    const terminal = {
      copy: async (bytes: Uint8Array) => {
        this.copied.push(Buffer.from(bytes).toString());
        return this.copyResult;
      },
      setTitle: (text: string) => {
        this.title = text;
      },
      ring: () => {
        this.rings += 1;
      },
      lend: (work: () => Promise<void>) => work(),
      quit: (reason: string) => {
        this.quitReason = reason;
      },
    };
    const options = {
      client,
      contextName: 'local',
      undoMs: 1,
      steadyNow: () => this.#steadyMs,
      ...setup,
    };
    this.session = new ScreenSession(setup.views ?? views, options, terminal, (frame) => {
      this.frame = frame;
    });
    wrapPolls(this.screen, async (fetch) => {
      await this.#pollsResumed;
      return fetch();
    });
    if (setup.isSteady) {
      makeSteady(this.screen);
    }
    this.screen.size = { width: 120, height: 40 };
    this.session.update();
  }

  get screen(): Screen {
    return this.session.screen;
  }

  /** The text that Ink draws for the latest frame. */
  get text(): string {
    const { picture } = this.frame;
    const content = JSON.stringify(picture);
    if (content !== this.#drawn.content) {
      this.#drawn = { content, text: renderPlainText(picture) };
    }
    return this.#drawn.text;
  }

  /**
   * Types keys at once, such as `corders<enter>` or `<ctrl-r>`. Returns the text once the screen
   * has settled.
   */
  press(keys: string): Promise<string> {
    this.#steadyMs += reactionMs + 1;
    this.session.input(keyEvents(keys));
    return this.until(/./);
  }

  /** Moves the steady clock, and draws nothing. */
  advance(ms: number): void {
    this.#steadyMs += ms;
  }

  /** Lets time pass in which the user does nothing. */
  pass(ms: number): Promise<string> {
    this.advance(ms);
    this.session.update();
    return this.until(/./);
  }

  /**
   * Changes the broker in several steps, which the screen sees as one. Its polls run on the real
   * clock, so one of them could otherwise fall between two steps.
   */
  async withPollsPaused(steps: () => Promise<unknown>): Promise<void> {
    const pollsResumed = Promise.withResolvers<void>();
    this.#pollsResumed = pollsResumed.promise;
    this.screen.connection.polls.refresh(); // Drops the requests that are on their way.

    await steps().finally(pollsResumed.resolve);
  }

  /** Clicks on the last occurrence of a text, or turns the wheel there. */
  click(text: string, mouse: 'click' | 'up' | 'down' = 'click'): Promise<string> {
    const rows = this.text.split('\n');
    const row = rows.findLastIndex((each) => each.includes(text));
    assert.ok(row >= 0, `${text} is not in\n${this.text}`);
    this.#steadyMs += reactionMs + 1;
    this.session.input([{ mouse, row, column: rows[row]!.indexOf(text) }]);
    return this.until(/./);
  }

  /** Waits until the screen has settled and matches. */
  until(pattern: RegExp): Promise<string> {
    const isSettled = () => this.session.isSettled || this.quitReason !== undefined;
    const check = (): string | false => {
      if (!isSettled() || !pattern.test(this.text)) {
        return false;
      }
      this.session.update();
      return isSettled() && this.text;
    };
    return waitUntil(`the screen shows ${pattern}`, check, { everyMs: 5 }).catch((error: Error) => {
      throw new Error(`${error.message.split(': still false')[0]}:\n${this.text}`, {
        cause: error,
      });
    });
  }

  resize(width: number, height: number): Promise<string> {
    this.screen.size = { width, height };
    this.session.input([]);
    return this.until(/./);
  }

  /**
   * Compares the screen with its recorded frames. UPDATE_FRAMES=1 records them anew.
   * FRAME_PICTURES=Directory also writes them there with colours.
   */
  async expectFrames(name: string, sizes = ['80x24', '120x40', '200x60']): Promise<void> {
    const before = this.screen.size;
    using _ = inTimeZone('UTC');
    for (const size of sizes) {
      const [width, height] = size.split('x').map(Number) as [number, number];
      const drawn = await this.resize(width, height);
      const text = `${drawn}\n`.replace(/\d\d:\d\d:\d\d/g, '12:00:00');
      const { frame } = this;
      const file = join(framesDirectory, `${name}-${size}.txt`);
      const { UPDATE_FRAMES, FRAME_PICTURES } = process.env;
      assert.ok(
        frame.rows.every((line) => lineWidth(line) === width),
        `a row has the wrong width in\n${text}`,
      );
      assert.snapshot(clickableText(frame), drawn, `clicks miss their text in ${name}-${size}`);
      if (UPDATE_FRAMES) {
        mkdirSync(framesDirectory, { recursive: true });
      }
      if (UPDATE_FRAMES) {
        writeFileSync(file, text);
      }
      if (FRAME_PICTURES) {
        writeFileSync(
          join(FRAME_PICTURES, `${name}-${size}.ansi`),
          renderStyledText(frame.picture, { colors: 256 }),
        );
      }
      expectFrame(`${name}-${size}`, withoutTabs(text), withoutTabs(readFileSync(file, 'utf8')));
    }
    await this.resize(before.width, before.height);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.session.stop();
  }
}

/**
 * Runs a test with a real node, its admin's client and a screen. `given` runs before the screen
 * opens.
 */
export function withScreen(
  setup: ScreenSetup & { given?(client: Chasqui): Promise<unknown> },
  body: (ui: TestScreen, client: Chasqui, node: NodeUnderTest) => Promise<void>,
): Promise<void> {
  return withNodeAndClient(async (client, node) => {
    await setup.given?.(client);
    await using ui = new TestScreen(client, setup);
    await ui.until(/● live/);
    await body(ui, client, node);
  });
}

export const keyEvents = (keys: string): KeyEvent[] =>
  [...keys.matchAll(/<([a-z-]+)>|./gsu)].map(([text, name]) =>
    name ? { name, text: '' } : { name: text, text },
  );

export const steadyNow = Date.parse('2030-01-01T12:00:00Z');

/** Passes every request of the screen's polls through `around`. */
function wrapPolls(screen: Screen, around: <T>(fetch: () => Promise<T>) => Promise<T>): void {
  const { polls } = screen.connection;
  const read = polls.read.bind(polls);
  polls.read = (key, fetch, options) => read(key, (call) => around(() => fetch(call)), options);
}

function makeSteady(screen: Screen): void {
  const { client, connection } = screen;
  wrapPolls(screen, async (fetch) => steady(await fetch()) as never);
  const status = client.messages.status.bind(client.messages);
  client.messages.status = async (...call) => steady(await status(...call)) as never;
  connection.now = () => steadyNow;
  Object.defineProperty(client, 'answeringNode', {
    value: 'http://127.0.0.1:7470',
    configurable: true,
  });
}

/**
 * Copies a response. Past times become 90 seconds ago, future ones lie 25 seconds ahead, and
 * traffic is a wave.
 */
function steady(value: unknown, key = ''): unknown {
  const wave = (shift: number, length = 100) =>
    Array.from({ length }, (_, second) => Math.round(5 + 3 * Math.sin((second + shift) / 4)));
  if (key === 'traffic') {
    return { in: wave(0), out: wave(-2) };
  }
  if (key === '' && value instanceof Object && 'backlog' in value) {
    const [from, until] = [steadyNow - 120_000, steadyNow].map((ms) => new Date(ms).toISOString());
    const counts = {
      backlog: wave(6, 120),
      in: wave(0, 120),
      done: wave(-2, 120),
      failed: wave(0, 120).fill(0),
    };
    const times = 'runMs' in value && { waitMs: wave(6, 120), runMs: wave(2, 120) };
    return { ...(steady(value, 'history') as object), from, until, ...counts, ...times, marks: [] };
  }
  if (key === 'sendToAck') {
    return { medianMs: 12, p99Ms: 340 };
  }
  if (key === 'meanRunMs') {
    return 8;
  }
  // A worker counts as gone some seconds after its last call.
  if (key === 'hasLeft') {
    return false;
  }
  if (key === 'storage') {
    return { ...(value as object), bytes: 2 ** 20, freeBytes: 2 ** 31 };
  }
  if (typeof value === 'string') {
    return steadyText(value, key);
  }
  if (typeof value === 'number') {
    return steadyNumber(value, key);
  }
  // Whether a queue falls behind depends on its real rates.
  if (Array.isArray(value)) {
    return value
      .filter((each) => (each?.cause ?? each?.kind ?? each?.causes?.[0]?.kind) !== 'falling_behind')
      .map((each) => steady(each));
  }
  if (value?.constructor !== Object) {
    return value;
  }
  return Object.fromEntries(
    Object.entries(value).map(([name, each]) => [name, steady(each, name)]),
  );
}

const steadyTime = (ms: number): number =>
  Math.abs(ms - steadyNow) < 3_600_000
    ? ms
    : steadyNow + (ms > Date.now() + 1_000 ? 25_000 : -90_000);

function steadyText(text: string, key: string): string {
  if (/^\d{4}-\d\d-\d\dT/.test(text)) {
    return new Date(steadyTime(Date.parse(text))).toISOString();
  }
  return key === 'sentence'
    ? text.replace(/\b\d+[sm]\b/g, '90s')
    : text.replace(/127\.0\.0\.1:\d+/g, '127.0.0.1:7470');
}

function steadyNumber(number: number, key: string): number {
  if (key.endsWith('PerSecond')) {
    return 5;
  }
  if (/^(rss|free|used|store)Bytes$/.test(key)) {
    return 2 ** 31;
  }
  return /At$|Until$/.test(key) && number > 1e12 ? steadyTime(number) : number;
}

/** Fails with the first row in which a frame differs from its recording. */
function expectFrame(name: string, drawn: string, recorded: string): void {
  if (drawn === recorded) {
    return;
  }
  const recordedRows = recorded.split('\n');
  const drawnRows = drawn.split('\n');
  const row = drawnRows.findIndex((line, index) => line !== recordedRows[index]);
  const lines = [
    `The frame ${name} differs in row ${row + 1}.`,
    `recorded: ${recordedRows[row]}`,
    `drawn:    ${drawnRows[row]}`,
    'To renew the frames: UPDATE_FRAMES=1 npm test -- tui/screen',
  ];
  assert.unreachable(lines.join('\n'));
}
