// Follows docs/tutorial.md in three real terminals. The page is the script:
// - "first terminal", "second terminal", "third terminal" and "on the screen" choose the terminal.
// - An `sh` block is typed there and must give its output. A `js` block is saved.
// - The keys after "press" are pressed there, and the texts after "prints" must appear there.
// - Words in quotation marks must appear on the screen.
// - With UPDATE_FRAMES=1, each picture is taken again.
import { readdirSync, readFileSync, readlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import * as assert from 'uvu/assert';
import { readShellBlocks, type ShellCommand } from '../../broker/test/readme/read-shell-blocks.ts';
import { zookeeperPackages } from '../../broker/test/rig/cluster/with-zookeeper.ts';
import { withTemporaryDirectory } from '../../broker/test/rig/temporary-directory.ts';
import { missingPackage, testUnless } from '../../broker/test/rig/test-unless.ts';
import { longPatienceMs, slowly, waitUntil } from '../../broker/test/rig/wait-until.ts';
import { withRepositoryCopy } from '../../broker/test/rig/with-repository-copy.ts';
import { drawSvg } from '../../docs/tools/pictures/draw-svg.ts';
import { readCells } from '../../docs/tools/pictures/terminal-cells.ts';
import { type TmuxTerminal, withTmuxTerminal } from '../../docs/tools/pictures/tmux-terminal.ts';
import { reactionMs } from '../screen/page.ts';

const test = testUnless(missingPackage('tmux', ...zookeeperPackages));

/** The screen runs in the first terminal. */
const terminalNames = ['first terminal', 'second terminal', 'third terminal', 'on the screen'];
const steps = new RegExp(
  [
    /^```(?<language>\w+)\n(?<block>.*?)^```$/,
    /!\[(?<title>[^\]]+)\]\((?<picture>[^)]+)\)/,
    /save this as `(?<file>[^`]+)`/,
    new RegExp(`(?<place>${terminalNames.join('|')})`),
    /press(?<keys>(?:\s`[^`]+`)+)/,
    /prints (?<printed>`[^`]+`(?: and `[^`]+`)*)/,
    /"(?<words>[^"]+)"/,
  ]
    .map(({ source }) => source)
    .join('|'),
  'gims',
);

/** The names that tmux has for the page's keys. */
const tmuxKeys: Readonly<Record<string, string>> = {
  '↑': 'Up',
  '↓': 'Down',
  '←': 'Left',
  Backspace: 'BSpace',
  Esc: 'Escape',
  'Ctrl-C': 'C-c',
};

/** The options that let the system choose the ports. */
const anyPorts: Readonly<Record<string, string>> = {
  'npm start': ' -- --listen http://127.0.0.1:0 --mqtt-port 0',
  'npm run cluster': ' -- --mqtt-port 0',
};
const defaultAddresses = ['127.0.0.1:7470', '127.0.0.1:1883'];
const prompt = /exit \d+>\s*$/;

/**
 * Reduces text to its words, without borders and without the values that vary: ids, ages and
 * temperatures. In a busy cluster a third replica may lag, and a send may be confirmed only by its
 * retry. Both count as a normal send.
 */
const essence = (text: string): string =>
  text
    .replace(/^.*; trying again.*$/gm, '')
    .replace(/, [23] replicas|, stored once although it arrived twice/g, ', N replicas')
    .replace(/\b\d+-\d+\b|\b\d[\d.ms]*[ms]\b|(?<="celsius":)-\d+/g, 'N')
    .replace(/[\s│┃]+/g, ' ')
    .trim();

const inBackticks = (text = ''): string[] => text.split('`').filter((_, index) => index % 2 === 1);

/**
 * The number of polls after which the screen has responded to a key, and still shows its notice.
 */
const earlyPolls = 15;

/**
 * Waits until a terminal shows these words. The error contains what it showed instead: soon after
 * the start of the wait, and at its end.
 */
async function see(terminal: TmuxTerminal, words: string): Promise<void> {
  let polls = 0;
  let early = '';
  const isShown = async () => {
    const shown = await terminal.screen();
    polls += 1;
    if (polls === earlyPolls) {
      early = shown;
    }
    return essence(shown).includes(essence(words));
  };

  await waitUntil(`"${words}" is shown`, isShown, { ...slowly, everyMs: 200 }).catch(
    async (error: Error) =>
      assert.unreachable(`${error.message}\n${early}\nAt the end:\n${await terminal.screen()}`),
  );
}

/** A reader who does what the page says. */
class Reader {
  readonly #terminals: readonly TmuxTerminal[];
  readonly #screen: TmuxTerminal;
  readonly #clone: string;
  readonly #data: string;
  #terminal: TmuxTerminal;
  #file = '';
  #commands = 0;
  #readAt = 0;
  /** The single node's real addresses, in the order of `defaultAddresses`. */
  #addresses: readonly string[] = [];

  constructor(terminals: readonly TmuxTerminal[], clone: string, data: string) {
    this.#terminals = terminals;
    this.#screen = terminals[0]!;
    this.#terminal = this.#screen;
    this.#clone = clone;
    this.#data = data;
  }

  async follow({ 0: text, groups }: RegExpExecArray): Promise<void> {
    const { language, block, title, picture, file, place, keys, printed, words } = groups!;
    for (const key of inBackticks(keys)) {
      await this.#press(key);
    }
    for (const line of inBackticks(printed)) {
      await see(this.#terminal, line);
    }
    if (place) {
      this.#terminal = this.#terminals[terminalNames.indexOf(place.toLowerCase()) % 3]!;
    }
    if (file) {
      this.#file = file;
    }
    if (words) {
      await this.#read(words);
    }
    if (picture) {
      await this.#takePicture(picture, title!);
    }
    if (language === 'js') {
      writeFileSync(join(this.#clone, this.#file), block!);
    } else if (language) {
      for (const command of readShellBlocks(text)) {
        await this.#run(command);
      }
    }
  }

  async #read(words: string): Promise<void> {
    await see(this.#screen, words);
    this.#readAt = performance.now();
  }

  async #press(key: string): Promise<void> {
    // The screen refuses a change on a row to which the cursor has only just jumped.
    await waitUntil(
      'the reader has seen the cursor',
      () => performance.now() - this.#readAt > reactionMs,
    );
    await this.#terminal.press(tmuxKeys[key] ?? key);
    if (key === 'Ctrl-C') {
      await this.#terminal.until(prompt, longPatienceMs);
    }
  }

  async #run({ command, expected }: ShellCommand): Promise<void> {
    const terminal = this.#terminal;
    const typed = this.#addresses.reduce(
      (all, real, at) => all.replace(defaultAddresses[at]!, real),
      command,
    );
    // A busy machine may need more than the default time limit of a call.
    const more = /^chasqui (?:queue|topic|sub) /.test(command)
      ? ` --timeout ${longPatienceMs}ms`
      : anyPorts[command];
    await terminal.until(prompt);
    const start = `command ${++this.#commands}`; // Tells this output from the one before.
    await terminal.type(`clear; echo ${start}; ${typed}${more ?? ''}\r`);
    if (command in anyPorts) {
      return await this.#awaitScreen(command);
    }
    // The worker and the device go on running.
    if (command.startsWith('node ')) {
      return await see(terminal, expected.join('\n'));
    }
    const shown = await terminal.until(
      new RegExp(`^${start}\n.*${prompt.source}`, 's'),
      longPatienceMs,
    );
    assert.is(essence(shown), essence([start, ...expected, 'exit 0>'].join('\n')), command);
  }

  async #awaitScreen(command: string): Promise<void> {
    const isOpen = async () => (await this.#screen.format('#{alternate_on}')) === '1';
    await waitUntil(`${command} opens the screen`, isOpen, slowly);
    if (command !== 'npm start') {
      return;
    }
    const read = () =>
      JSON.parse(readFileSync(join(this.#data, 'node.json'), 'utf8')) as { addresses: string[] };
    this.#addresses = (await waitUntil('the node listens', () => read().addresses)).map(
      (url) => new URL(url).host,
    );
  }

  /** Saves the screen as a picture, with the addresses that a reader's node has. */
  async #takePicture(file: string, title: string): Promise<void> {
    if (process.env.UPDATE_FRAMES !== '1') {
      return;
    }
    const frames = new Set<string>();
    const isFilled = async () =>
      frames.add(await this.#screen.screen()).size > (file.includes('device') ? 20 : 3);
    await waitUntil('the charts have moved on', isFilled, { ...slowly, everyMs: 1_000 });
    const styled = await this.#screen.styled();
    const frame = this.#addresses.reduce(
      (all, real, at) => all.replaceAll(real, defaultAddresses[at]!),
      styled,
    );
    writeFileSync(join('docs', file), drawSvg([readCells(frame)], { title }));
  }
}

/**
 * Runs `body` with three shells in the clone. Their `node` is the one that started npm, as a
 * reader's is.
 */
function withTerminals(
  clone: string,
  home: string,
  body: (all: TmuxTerminal[]) => Promise<void>,
): Promise<void> {
  const path = `${dirname(process.execPath)}:${process.env.PATH}`;
  const env = `HOME='${home}' PATH='${path}' LANG=C.UTF-8 TERM=xterm-256color PS1='exit $?> ' npm_config_update_notifier=false`;
  const options = {
    size: { columns: 100, rows: 28 },
    command: `cd '${clone}' && exec env -i ${env} bash --norc`,
  };
  const open = (all: TmuxTerminal[]): Promise<void> =>
    all.length === 3
      ? body(all)
      : withTmuxTerminal(options, (terminal) => open([...all, terminal]));
  return open([]);
}

/** The processes that work in this directory. */
function processesIn(directory: string): string[] {
  return readdirSync('/proc').filter((entry) => {
    try {
      return readlinkSync(`/proc/${entry}/cwd`) === directory;
    } catch {
      return false; // It is no process, or it has just ended.
    }
  });
}

test('the tutorial works word for word, and shows what it says', () =>
  withRepositoryCopy((clone) =>
    withTemporaryDirectory(async (home) => {
      const page = readFileSync('docs/tutorial.md', 'utf8');
      try {
        await withTerminals(clone, home, async (terminals) => {
          const reader = new Reader(terminals, clone, join(home, '.local/share/chasqui'));
          for (const step of page.matchAll(steps)) {
            await reader.follow(step);
          }
        });
      } finally {
        await waitUntil('no process is left', () => processesIn(clone).length === 0, slowly);
      }
    }),
  ));

test.run();
