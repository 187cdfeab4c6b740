import { limits } from '../../../proto/limits.ts';
import { fileTextOf } from '../../../proto/shared/text/text-file.ts';
import type { CommandContext } from '../command.ts';
import { usageError } from '../command-error.ts';
import { flag, one } from '../option.ts';
import { readAtMost } from '../parse/read-payload.ts';
import { canAsk } from './shell.ts';

/**
 * Reads passwords from a hidden prompt, stdin or a form. Arguments are never used, because other
 * users can see them.
 */
export interface PasswordReader {
  /**
   * Reads one password from a hidden prompt or from the next line of stdin.
   * @throws CommandError `usage` when there is neither a terminal nor --password-stdin, or a line
   * is missing.
   */
  read(question: string): Promise<string>;
  /**
   * Reads a password that may be omitted. Returns undefined for an empty response, or if stdin has
   * only one line: that line is left for the next read.
   */
  readOptional(question: string): Promise<string | undefined>;
  /** Reads a new password. A terminal asks twice to catch typos. Stdin gives one line. */
  readNew(question: string): Promise<string>;
}

export const passwordStdin = flag('Read the password from stdin instead of asking', {
  shellOnly: true,
});
export const newPassword = one(`At least ${limits.passwordBytesMin} characters`);

export function passwordReader(context: CommandContext, fromStdin: boolean): PasswordReader {
  if (context.screen !== undefined) {
    const { password = '', currentPassword } = context.screen.values;
    return {
      read: async () => currentPassword ?? password,
      readOptional: async () => currentPassword,
      readNew: async () => password,
    };
  }
  return fromStdin ? fromLines(context) : fromPrompt(context);
}

function fromPrompt({ shell, signal }: CommandContext): PasswordReader {
  const readOptional = async (question: string): Promise<string | undefined> => {
    if (!canAsk(shell)) {
      throw usageError('Without a terminal, the password comes from stdin: use --password-stdin.');
    }
    return (await shell.askSecret(`${question}: `, signal)) || undefined;
  };
  const read = async (question: string): Promise<string> => {
    const answer = await readOptional(question);
    if (answer === undefined) {
      throw usageError('No password was given.');
    }
    return answer;
  };
  return {
    read,
    readOptional,
    async readNew(question) {
      const password = await read(question);
      if ((await read(`${question} again`)) !== password) {
        throw usageError('The two passwords differ; nothing was changed.');
      }
      return password;
    },
  };
}

function fromLines({ shell }: CommandContext): PasswordReader {
  let all: Promise<string[]> | undefined;
  const lines = () => {
    all ??= readAll(shell.stdin).then((typed) => typed.split('\n'));
    return all;
  };
  const read = async (question: string): Promise<string> => {
    const line = (await lines()).shift();
    if (line === undefined || line === '') {
      throw usageError(`stdin ended before: ${question.toLowerCase()}.`);
    }
    return line;
  };
  const readOptional = async (): Promise<string | undefined> => {
    const left = await lines();
    return left[0] !== '' && !left[1] ? undefined : left.shift() || undefined;
  };
  return { read, readOptional, readNew: read };
}

/**
 * Most bytes to read from stdin: enough for two passwords with their line ends. A large file that
 * is piped in by mistake fails at once.
 */
const bytesMax = 2 * (limits.passwordBytesMax + 2);

async function readAll(stdin: AsyncIterable<Uint8Array | string>): Promise<string> {
  const bytes = await readAtMost(stdin, bytesMax, () =>
    usageError('stdin holds more than a password.'),
  );
  try {
    return fileTextOf(bytes);
  } catch (error) {
    throw usageError(`stdin: ${(error as Error).message}.`);
  }
}
