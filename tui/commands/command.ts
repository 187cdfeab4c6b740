import type { AccessAction } from '../../proto/access-table.ts';
import type { CallOptions, Chasqui } from '../client/client.ts';
import { type CommonValues, commonOptions, outputOptions } from './common-options.ts';
import type { ArgumentSet, ArgumentsOf, OptionSet, ValuesOf } from './option.ts';
import type { OutputView } from './print/output-view.ts';
import type { RefusedItem } from './print/report-error.ts';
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
  /**
   * Opens the client that --url, --token, --context or the environment select. It is closed when
   * the command ends.
   */
  client(): Promise<Chasqui>;
  /** Prints a sentence on stderr, unless --quiet is set. */
  note(sentence: string): void;
  /**
   * Asks the user to confirm the command, unless --yes is set or the terminal UI has asked. Rejects
   * on no.
   */
  confirm(): Promise<void>;
  /**
   * The form's values and a progress callback, if the terminal UI runs the command instead of a
   * shell.
   */
  readonly screen?: {
    readonly values: TypedValues;
    readonly onProgress: ((progress: CommandProgress) => void) | undefined;
  };
}

/** Whether a command's output is text for a person, and not JSON. */
export const isHumanReadable = ({ shell, common }: CommandContext): boolean =>
  (shell.terminal.stdout || common.table) && !common.json;

/**
 * Arguments and options by key, as typed in a form. A flag is `yes` or `no`, and a list has one
 * item per line.
 */
export type TypedValues = Readonly<Record<string, string>>;

export interface CommandProgress {
  readonly done: number;
  readonly total: number;
  readonly text: string;
  /**
   * The ids of the messages that a command has handled since its last progress report, if known.
   */
  readonly ids?: readonly string[] | undefined;
}

/** A permission that a command needs, and the queue, subscription or topic that it applies to. */
export interface RequiredPermission {
  readonly action: AccessAction;
  readonly kind?: 'queue' | 'subscription' | 'topic';
  readonly name?: string | undefined;
}

/**
 * The definition of one `chasqui NOUN VERB`. Help, parsing, completion and the screen's form are
 * derived from it.
 */
export interface Command<A extends ArgumentSet, O extends OptionSet, Row> {
  /**
   * The words that invoke the command: a noun and a verb such as `queue create`, or a single word.
   */
  readonly name: string;
  /**
   * The command's short description in the help's list of commands. It begins with a verb and has
   * no full stop.
   */
  readonly summary: string;
  /** Further text for the command's help page. */
  readonly details?: string;
  readonly arguments: A;
  readonly options: O;
  /** Examples for the command's help page: complete command lines, as a user would type them. */
  readonly examples: readonly string[];
  /**
   * Whether the command connects to a node. It then has --url, --token, --context and --timeout.
   */
  readonly client: boolean;
  /**
   * Whether SIGTERM gives exit code 0 with these options. Return false if stopping leaves requested
   * work undone.
   */
  readonly stopsCleanly?: (options: ValuesOf<O>) => boolean;
  /**
   * The command stops when the reader of stdout exits, as with `| head -1`. Only for long output of
   * a command that leaves no change undone. So does a command that `stopsCleanly`. Any other
   * finishes, and drops its remaining output.
   */
  readonly stopsWithReader?: true;
  /**
   * The command asks only because it acts on several things. It deletes nothing, so the screen needs
   * no time for undo.
   */
  readonly deletesNothing?: true;
  /** The passwords that the command prompts for. The terminal UI shows them as form fields. */
  readonly passwords?: ArgumentSet;
  /**
   * Returns the permission that the command needs, to check it before prompting. `args` may still
   * be incomplete.
   */
  needs?(args: Partial<ArgumentsOf<A>>): RequiredPermission;
  /**
   * Returns the command's confirmation prompt. The terminal UI always shows it, a shell only on
   * `context.confirm()`.
   */
  question?(invocation: Invocation<A, O>): string | undefined | Promise<string | undefined>;
  /**
   * The label of the response that runs the command, if it asks only when it would delete or expose
   * messages. The terminal UI then preselects Cancel.
   */
  readonly lossAnswer?: string;
  /**
   * Fetches the current values of the settings that the command changes, to prefill its form in the
   * terminal UI.
   */
  current?(args: ArgumentsOf<A>, context: CommandContext): Promise<TypedValues>;
  /**
   * Sums up the command's results in one line for the terminal UI. Default: the text of its only
   * result.
   */
  sentence?(rows: readonly NoInfer<Row>[], invocation: Omit<Invocation<A, O>, 'context'>): string;
  view(options: ValuesOf<O>, common: CommonValues): OutputView<Row>;
  /**
   * Runs the command and returns the results to print: one, none or a stream. A result with an
   * `error` counts as refused.
   */
  run(invocation: Invocation<A, O>): Promise<Row | undefined> | AsyncIterable<Row | RefusedItem>;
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

/**
 * Splits a command's name: `queue send` → `queue` and `send`. A command of one word has no verb.
 */
export const nounAndVerb = ({ name }: AnyCommand): [noun: string, verb: string | undefined] =>
  name.split(' ') as [string, string | undefined];

/** Yields the results of a command's `run`, whether it returns none, one or a stream. */
export async function* rowsOf(
  result: Promise<unknown> | AsyncIterable<unknown>,
): AsyncGenerator<unknown, void, undefined> {
  if (Symbol.asyncIterator in result) {
    yield* result;
    return;
  }
  const row = await result;
  if (row !== undefined) {
    yield row;
  }
}
