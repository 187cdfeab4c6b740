import type { CallOptions, Chasqui } from '../client/client.ts';
import { type CommonValues, commonOptions, outputOptions } from './common-options.ts';
import type { ArgumentSet, ArgumentsOf, OptionSet, ValuesOf } from './option.ts';
import type { Refused } from './print/report-error.ts';
import type { View } from './print/view.ts';
import type { Shell } from './shell/shell.ts';

/** The input of a command's `run`. */
export interface Invocation<A extends ArgumentSet, O extends OptionSet> {
  readonly args: ArgumentsOf<A>;
  readonly options: ValuesOf<O>;
  readonly context: CommandContext;
}

export interface CommandContext {
  readonly shell: Shell;
  readonly common: CommonValues;
  /** Aborts on the first Ctrl-C, SIGTERM or SIGHUP, unless the command uses SIGHUP to reload. */
  readonly signal: AbortSignal;
  /** Aborts on the second interrupt. The command must then stop without waiting. */
  readonly forced: AbortSignal;
  /** Options to pass to every SDK call, so that an interrupt cancels it. */
  readonly call: CallOptions;
  /** Opens the client that --url, --token, --context or the environment select. It is closed when the command ends. */
  client(): Promise<Chasqui>;
  /** Prints a sentence on stderr, unless --quiet is set. */
  note(sentence: string): void;
}

/** The definition of one `chasqui NOUN VERB`. Help, parsing and completion are derived from it. */
export interface Command<A extends ArgumentSet, O extends OptionSet, Row> {
  /** The words that invoke the command: a noun and a verb such as `queue create`, or a single word. */
  readonly name: string;
  /** The command's short description in the help's list of commands. It begins with a verb and has no full stop. */
  readonly summary: string;
  /** Further text for the command's help page. */
  readonly details?: string;
  readonly arguments: A;
  readonly options: O;
  /** Examples for the command's help page: complete command lines, as a user would type them. */
  readonly examples: readonly string[];
  /** Whether the command connects to a node. It then has --url, --token, --context and --timeout. */
  readonly client: boolean;
  /** Whether SIGTERM gives exit code 0 with these options. Return false if stopping leaves requested work undone. */
  readonly stopsCleanly?: (options: ValuesOf<O>) => boolean;
  view(options: ValuesOf<O>, common: CommonValues): View<Row>;
  /**
   * Runs the command and returns the results to print: one, none or a stream. A result with an `error` counts as
   * refused.
   */
  run(invocation: Invocation<A, O>): Promise<Row | undefined> | AsyncIterable<Row | Refused>;
}

export type AnyCommand = Command<ArgumentSet, OptionSet, unknown>;

/** Type-checks a command, then erases its types for the registry. */
export const defineCommand = <A extends ArgumentSet, O extends OptionSet, Row>(
  command: Command<A, O, Row>,
): AnyCommand => command as unknown as AnyCommand;

/** All options of a command, the common ones too. */
export const optionsOf = (command: AnyCommand): OptionSet => ({
  ...(command.client ? commonOptions : outputOptions),
  ...command.options,
});

/** Splits a command's name: `queue send` → `queue` and `send`. A command of one word has no verb. */
export const nounAndVerb = ({ name }: AnyCommand): [noun: string, verb: string | undefined] =>
  name.split(' ') as [string, string | undefined];
