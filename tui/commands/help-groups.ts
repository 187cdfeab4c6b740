// The headings under which `--help` lists commands. The heading of an option is in its row.
import type { OptionSet } from './option.ts';

/** Headings in their order, each with a pattern for the words below it. The first match wins. */
export type HelpGroups = Readonly<Record<string, RegExp>>;

export const commandGroups: HelpGroups = {
  Start: /^(up|down|ui|demo)$/,
  Messages: /^(queue|topic|sub|schedule)$/,
  Watch: /^(why|cause|stats|history|message|route|client)$/,
  Access: /^(register|login|logout|whoami|context|user|grant|access|token)$/,
  Operate: /^(serve|cluster|storage|cert|defs)$/,
  More: /./,
};

/** The groups of the verbs of queues, subscriptions and topics. */
export const verbGroups: HelpGroups = {
  Manage: /^(create|update|pause|resume)$/,
  'Send and receive': /^(send|publish|receive|work)$/,
  Inspect: /^(ls|info|why|history|consumers|browse|find|read|latest|tree|tail)$/,
  Settle: /^(ack|nack|reject|extend|release)$/,
  Repair: /^(retry|redrive|postpone|take-back|resend|move|seek)$/,
  Delete: /^(delete|cancel|clear|purge|rm)$/,
  More: /./,
};

export const helpGroupOf = (groups: HelpGroups, word: string): string | undefined =>
  Object.keys(groups).find((heading) => groups[heading]!.test(word));

/** Sorts items by their group. Items without a group come first. */
export function sortByGroup<T>(
  groups: HelpGroups,
  items: readonly T[],
  wordOf: (item: T) => string,
): T[] {
  const position = (item: T) =>
    Object.keys(groups).indexOf(helpGroupOf(groups, wordOf(item)) ?? '');
  return items.toSorted((a, b) => position(a) - position(b));
}

/**
 * Sorts options by the position of their group in `headings`. Options without a group come first.
 */
export function sortByHeading<S extends OptionSet>(headings: readonly string[], options: S): S {
  const position = ({ group = '' }: OptionSet[string]) => headings.indexOf(group);
  return Object.fromEntries(
    Object.entries(options).sort(([, a], [, b]) => position(a) - position(b)),
  ) as S;
}
