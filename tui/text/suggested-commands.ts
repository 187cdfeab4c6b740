// Writes the commands that are shown to a user. Each must reach the broker that the user asked.
import { isPemText } from '../../proto/shared/text/pem-text.ts';
import { quoteCommand } from './shell-quote.ts';

/** The options that lead a command to one broker. Without any, it goes to the default broker. */
export interface CommandTarget {
  readonly context?: string | undefined;
  readonly url?: string | undefined;
  /** The file of the CA certificate, or its PEM text, which is too long to be shown. */
  readonly ca?: string | undefined;
  /** The data directory, for the commands that work on a node's files. */
  readonly data?: string | undefined;
  /** The settings file, for the same commands. */
  readonly config?: string | undefined;
}

const connecting =
  /(?:queue|topic|sub|schedule|route|client|message|cause|user|grant|access|token|defs) [a-z][a-z-]*|cluster (?!recover|replace-secret)[a-z][a-z-]*|ui|register|login|logout|whoami|why|stats|history|demo/;
const onFiles = /storage [a-z][a-z-]*|down/;

const isNamedBy = ({ source }: RegExp, name: string): boolean =>
  new RegExp(`^(?:${source})$`).test(name);

/** The options of a target that the command of this name takes. */
function optionsFor(name: string): readonly (keyof CommandTarget)[] {
  if (isNamedBy(connecting, name)) {
    return ['context', 'url', 'ca'];
  }
  return isNamedBy(onFiles, name) ? ['data', 'config'] : [];
}

/** Writes the command `name`, such as `queue send`, for a shell. */
export function formatCommand(
  target: CommandTarget,
  name: string,
  args: readonly string[] = [],
  options: readonly string[] = [],
): string {
  const where = optionsFor(name).flatMap((key) => {
    const value = target[key];
    return value && !isPemText(value) ? [`--${key}`, value] : [];
  });

  // An argument that looks like an option must follow `--`, and all options must come before that.
  const needsDashes = args.some((word) => /^-./s.test(word));
  const rest = needsDashes
    ? [...options, ...where, '--', ...args]
    : [...args, ...options, ...where];
  return `chasqui ${name} ${quoteCommand(rest)}`.trim();
}

/** Begins a command for another user, who has their own login. */
const forOtherUser = /Ask \S+ to run: /;

/** Puts the command for another user on a line of its own. */
export const breakBeforeRequest = (sentence: string): string =>
  sentence.replace(new RegExp(` (?=${forOtherUser.source})`), '\n');

/** Matches a command's name in a sentence, and looks ahead at the rest of that command. */
const mention = new RegExp(
  `(?<![\\w/.-]|${forOtherUser.source})chasqui (${connecting.source}|${onFiles.source})(?![\\w-])(?=((?:(?!chasqui |\\. )[^\`\\n])*))`,
  'g',
);

/**
 * Adds the target's options to each command in a sentence. The sentence may come from a node, which
 * does not know how the user reached it. The options go right after the command's name, because a
 * sentence does not show where a command ends. A command that names its broker stays as it is, and
 * so does one for another user.
 */
export function addConnectionFlags(sentence: string, target: CommandTarget): string {
  return sentence.replace(mention, (whole, name: string, rest: string) =>
    / --(?:context|url|ca|data|config|store|help)\b/.test(rest)
      ? whole
      : formatCommand(target, name),
  );
}

/**
 * Writes an advised command. Its first two words are its name. The third is an argument, except
 * after `ls`.
 */
export function advisedCommand(target: CommandTarget, words: readonly string[]): string {
  const fixedWords = words[1] === 'ls' ? 2 : 3;
  const firstOption = words.findIndex(
    (word, index) => index >= fixedWords && word.startsWith('--'),
  );
  const end = firstOption < 0 ? words.length : firstOption;
  const name = words.slice(0, 2).join(' ');
  return formatCommand(target, name, words.slice(2, end), words.slice(end));
}
