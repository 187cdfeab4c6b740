import { writeFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { openPrompt } from '../lists/search-and-prompt.ts';
import { TextPane } from '../lists/text-pane.ts';
import { pageOf, type ScreenAction } from '../page.ts';
import type { Screen } from '../screen.ts';
import { showInPager, startPipe } from '../terminal/external-programs.ts';
import { type Line, span } from '../terminal/styled-line.ts';
import { wrapText } from '../terminal/text-width.ts';

/** A payload or a token that the user can take out of the screen. */
export interface ExportableContent {
  /** The name in status messages. For a payload, it is the id of the message. */
  readonly name: string;
  readonly fileName: string;
  /** Whether only the user may read the file. */
  readonly isSecret?: boolean;
  bytes(): Uint8Array | Promise<Uint8Array>;
  /** The content for the pager, such as indented JSON. The default is `bytes`. */
  readonly readable?: ExportableContent['bytes'];
}

const pipeHistory = (): string[] => [];
const outputRowsMax = 50_000;

/** The actions that copy, save, page and pipe. */
export function exportActions(
  screen: Screen,
  { name, fileName, isSecret, bytes, readable = bytes }: ExportableContent,
): ScreenAction[] {
  const save = async (): Promise<void> => {
    const path = resolve(fileName.replaceAll('/', '_'));
    await writeFile(path, await bytes(), { flag: 'wx', mode: isSecret ? 0o600 : 0o666 }).catch(
      (error) => {
        throw error.code === 'EEXIST'
          ? new Error(`${path} already exists. Move it away first.`)
          : error;
      },
    );
    screen.activity.report('ok', `Saved as ${path}.`);
  };
  const pipe = (): void => {
    const history = screen.keep(pipeHistory);
    const onEnter = async (command: string) => {
      if (command.trim() !== '') {
        showOutput(screen, command, await bytes());
      }
    };
    openPrompt(screen, {
      sign: '|',
      hint: 'a shell command, such as jq .items',
      initial: history[0] ?? '',
      history,
      onEnter,
    });
  };
  const otherWay = isSecret ? 'press V and select it' : 'press w to save it';
  const actions: ScreenAction[] = [
    {
      key: 'copy',
      label: 'copy',
      inFooter: true,
      run: async () => screen.copy(await bytes(), name, otherWay),
    },
    { key: 'save', label: 'save', inFooter: true, run: save },
    { key: 'pipe', label: 'pipe', inFooter: true, run: pipe },
    {
      key: 'pager',
      label: 'pager',
      inFooter: true,
      run: async () => showInPager(screen.terminal, await readable()),
    },
  ];
  return actions.map((action) => ({ ...action, targets: [name] }));
}

function showOutput(screen: Screen, command: string, input: Uint8Array): void {
  const result = startPipe(command, input, () => screen.redraw());
  let wrapped = { key: '', lines: [] as Line[] };
  const pane = new TextPane(
    ({ width }) => {
      const key = `${width} ${result.output.length}`;
      if (key !== wrapped.key) {
        const text = stripVTControlCharacters(result.output)
          .split('\n', outputRowsMax)
          .join('\n')
          .replaceAll('\t', '  ');
        wrapped = { key, lines: wrapText(text, width - 2).map((row) => [span(` ${row.text}`)]) };
      }
      const state = span(
        `  ${result.ending ?? 'running …'}`,
        result.ending === 'done' ? 'muted' : 'warn',
      );
      return { title: [span(`| ${command}`, 'title'), state], lines: wrapped.lines };
    },
    () => [
      {
        key: 'copy',
        label: 'copy',
        inFooter: true,
        run: () => screen.copy(result.output, 'the output'),
      },
    ],
  );
  screen.open({ ...pageOf(pane), onClose: result.stop });
}
