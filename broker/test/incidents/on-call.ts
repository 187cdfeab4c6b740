// The person on call. This person knows only the text that the commands print.
import { execFileSync } from 'node:child_process';
import * as assert from 'uvu/assert';
import { runCommandLine } from '../../../tui/commands/test/with-commands.ts';

const terminal = { stdin: true, stdout: true, stderr: true, columns: 200 };

/** The commands that change nothing. */
export const readOnlyCommands =
  /^chasqui ((queue|sub) (info|browse|consumers|why)|message status|user info|token ls|cluster (status|events))\b/;

/** Runs a printed command in a shell, and returns the arguments that `chasqui` gets there. */
export const wordsOf = (command: string, shell = 'sh'): string[] =>
  execFileSync(shell, ['-c', `chasqui() { printf '%s\\0' "$@"; }\n${command}`], {
    encoding: 'utf8',
  })
    .split('\0')
    .slice(0, -1);

/** The text that a command has printed on a terminal. */
export class Printed {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }

  /** The paragraphs of the text. Each has a heading, and the indented lines below it. */
  get paragraphs(): Printed[] {
    return this.text
      .trimEnd()
      .split(/\n(?! |If this is normal)/)
      .map((paragraph) => new Printed(paragraph));
  }

  /**
   * The commands that stand on their own line. A person in a hurry runs them without reading the
   * rest.
   */
  get bareCommands(): string[] {
    return this.text.match(/(?<=^ +)chasqui (?!.* {2}\(first ).*/gm) ?? [];
  }

  paragraph(wanted: RegExp): Printed {
    const found = this.paragraphs.find(({ text }) => wanted.test(text));
    assert.ok(found, `no paragraph matches ${wanted}:\n${this.text}`);
    return found;
  }

  /** Fails unless the text matches. Returns the pattern's first group. */
  says(wanted: RegExp): string {
    const match = wanted.exec(this.text);
    assert.ok(match, `the text does not match ${wanted}:\n${this.text}`);
    return match[1] ?? match[0];
  }

  /** Runs the printed command that begins with these words. */
  follow(words: string, ...more: string[]): Promise<Printed> {
    const line = this.says(new RegExp(`(chasqui ${words}\\b.*)`));
    return type(...wordsOf(line.replace(/ {2}\(first .*/, '')), ...more);
  }
}

/**
 * Types a command on a terminal, and answers its question with yes. The environment names the
 * broker, so the printed commands are returned without their `--url`.
 */
export async function type(...words: string[]): Promise<Printed> {
  const { exitCode, out, err } = await runCommandLine(words, { terminal, answers: ['y'] });
  assert.is(exitCode, 0, `chasqui ${words.join(' ')}:\n${err}`);
  return new Printed((err + out).replaceAll(` --url ${process.env.CHASQUI_URL}`, ''));
}
