// Lets the screen run a command: its arguments and options become a form, and its results a
// sentence.

import { Readable } from 'node:stream';
import type { Chasqui } from '../client/client.ts';
import { optionName } from '../text/format-option-values.ts';
import {
  addConnectionFlags,
  type CommandTarget,
  formatCommand,
} from '../text/suggested-commands.ts';
import { withAccessField, withAccessOptions } from './access-field.ts';
import {
  type AnyCommand,
  type CommandContext,
  type CommandProgress,
  rowsOf,
  type TypedValues,
} from './command.ts';
import { CommandError, usageError } from './command-error.ts';
import type { CommandField } from './command-field.ts';
import { permissionRefusalOf } from './confirm.ts';
import { connectionTargetOf } from './connection/connection-target.ts';
import type { Argument, Option } from './option.ts';
import { describeError, describeRefusal } from './print/describe-error.ts';
import { isRefused, type RefusedItem } from './print/report-error.ts';
import type { Shell } from './shell/shell.ts';

export type { CommandField, CommandProgress };
export type FormValues = TypedValues;

/** A wrong value in one field of a form. */
export class FieldError extends Error {
  readonly field: string;

  constructor(field: string, sentence: string) {
    super(sentence);
    this.field = field;
  }
}

interface CommandRunOptions {
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((progress: CommandProgress) => void) | undefined;
  /** The id under which the node logs the requests. */
  readonly requestId?: string | undefined;
  /**
   * The name of the saved connection that a login or registration uses. A login by URL is saved
   * under this name.
   */
  readonly context?: string | undefined;
  readonly url?: string | undefined;
  /** Path of the CA certificate to trust when connecting to a broker by URL. */
  readonly ca?: string | undefined;
}

export interface CommandOutcome {
  readonly sentence: string;
  /** The results that `--json` would print. */
  readonly rows: readonly unknown[];
  /** Whether the command did all its work. False if it was stopped, or failed for some items. */
  readonly complete: boolean;
}

/**
 * The broker connection for a command. Undefined for commands that need none, such as logging in.
 */
type Client = Chasqui | undefined;
type ParsedForm = Record<'args' | 'options', Record<string, unknown>>;

/** A command whose form values from the terminal UI are validated, ready to run. */
export interface PreparedCommand {
  /** The command line that is equivalent to the submitted form. It never contains a password. */
  readonly shellText: string;
  /** Returns the confirmation prompt to show before the command runs, if it has one. */
  question(client: Client): Promise<string | undefined>;
  /** Runs the command without asking for confirmation. Rejects if nothing was done. */
  run(client: Client, options?: CommandRunOptions): Promise<CommandOutcome>;
}

/**
 * Wraps a CLI command so that the terminal UI can run it from a form. Its texts may hold unescaped
 * user input.
 */
export class CommandForm {
  readonly name: string;
  readonly summary: string;
  readonly fields: readonly CommandField[];
  /** The label of the response that runs the command, if its question is about a loss. */
  readonly lossAnswer: string | undefined;
  /** Whether the command deletes data, and so needs `--yes` in a script. */
  readonly destroys: boolean;
  readonly #command: AnyCommand;

  constructor(command: AnyCommand) {
    this.#command = command;
    this.name = command.name;
    this.summary = command.summary;
    this.lossAnswer = command.lossAnswer;
    this.destroys = 'yes' in command.options && !command.deletesNothing && !command.lossAnswer;
    const inputs = Object.entries({ ...command.arguments, ...command.options }).filter(
      ([, one]) => !one.shellOnly,
    );
    this.fields = [
      ...withAccessField(inputs.map((entry) => fieldOf(...entry))),
      ...Object.entries(command.passwords ?? {}).map(
        (entry): CommandField => ({ ...fieldOf(...entry), kind: 'secret' }),
      ),
    ];
  }

  /**
   * Returns why the user may not run this command on the resource named in the form's `values`, or
   * undefined.
   */
  async refusal(client: Client, values: FormValues): Promise<string | undefined> {
    const need = this.#command.needs?.(values);
    return need && permissionRefusalOf(need, screenContext(client, values));
  }

  /**
   * Returns a form's initial values: the defaults, overridden by `values`, then by the resource's
   * current settings.
   */
  async current(client: Client, values: FormValues): Promise<FormValues> {
    const defaults = Object.fromEntries(this.fields.map(({ name, initial }) => [name, initial]));
    const isNamed = this.fields.every(({ name, required }) => !required || values[name]);
    const present =
      isNamed && (await this.#command.current?.(values, screenContext(client, values)));
    // A closed broker creates private resources.
    const settings =
      (defaults.private || defaults.access) && !present
        ? await client?.clusterSettings().catch(() => undefined)
        : undefined;
    const asPrivate = defaults.access ? { access: 'private' } : { private: 'yes' };
    return { ...defaults, ...(settings?.closed && asPrivate), ...values, ...present };
  }

  /**
   * Validates a submitted form and returns the command, ready to run. Fields that still have their
   * initial (`current`) value are not sent, so they cannot overwrite another user's change.
   * `target` is the screen's broker, for the commands that are shown. `flags` sets flags that have
   * no field.
   * @throws FieldError
   */
  prepare(
    values: FormValues,
    current: FormValues = {},
    target: CommandTarget = {},
    flags: readonly string[] = [],
  ): PreparedCommand {
    const command = this.#command;
    const given = new Map(flags.map((name) => [name, 'yes']));
    for (const { name, label, initial, required } of this.fields) {
      const typed = values[name];
      if (required && !typed?.trim()) {
        throw new FieldError(name, `${label} is missing.`);
      }
      // If the broker has another default, the value must be sent either way.
      const isDefault =
        typed === '' || (typed === initial && (current[name] ?? initial) === initial);
      const isUnchanged = command.current ? typed === (current[name] ?? '') : isDefault;
      if (typed !== undefined && (required || !isUnchanged)) {
        given.set(name, typed);
      }
    }
    const { shellText, ...parsed } = parseForm(command, withAccessOptions(given), target);
    const ask = async (client: Client) =>
      command.question?.({ ...parsed, context: screenContext(client, values, target) });
    return {
      shellText,
      question: (client) => ask(client).catch(this.#throwWithLabels),
      run: (client, options) =>
        runOnScreen(
          command,
          parsed,
          screenContext(client, values, { ...target, ...options }),
        ).catch(this.#throwWithLabels),
    };
  }

  /**
   * Throws a command's error again. In a usage error, the label of each field replaces its flag.
   */
  readonly #throwWithLabels = (error: unknown): never => {
    if (!(error instanceof CommandError) || error.code !== 'usage') {
      throw error;
    }
    const labels = new Map(
      this.fields.map(({ name, label }) => [`--${optionName(name)}`, `"${label}"`]),
    );
    throw usageError(
      error.message.replace(/--[a-z][a-z\d-]*/g, (flag) => labels.get(flag) ?? flag),
    );
  };
}

type CommandInput = Argument<unknown> | Option<unknown>;

const isFlag = (input: CommandInput): boolean =>
  !('arity' in input) && input.placeholder === undefined;
const isList = (input: CommandInput): boolean =>
  'arity' in input ? input.arity === 'many' || input.arity === 'any' : input.repeatable === true;

function textKindOf(input: CommandInput): CommandField['kind'] {
  if (input.secret) {
    return 'secret';
  }
  if (input.onePerLine) {
    return 'lines';
  }
  return input.multiline || isList(input) ? 'multiline' : 'text';
}

/** The values in a field of the kind `lines`. An empty field has one empty value. */
export const linesOf = (typed: string): string[] => typed.trim().split(/\s*\n\s*/);

function fieldOf(name: string, input: CommandInput): CommandField {
  const {
    label = optionName(name).replaceAll('-', ' '),
    hint = input.describe,
    rare = false,
    names,
  } = input;
  const choices = isFlag(input) ? ['no', 'yes'] : input.choices;
  return {
    name,
    label: label[0]!.toUpperCase() + label.slice(1),
    hint,
    kind: choices ? 'choice' : textKindOf(input),
    choices,
    initial: input.initial ?? (isFlag(input) ? 'no' : ''),
    required:
      input.required ?? ('arity' in input && (input.arity === 'one' || input.arity === 'many')),
    rare,
    options: 'arity' in input ? [] : [name],
    group: input.group,
    names,
  };
}

/**
 * Parses a form's fields into a command's arguments and options, and builds the equivalent command
 * line.
 */
function parseForm(
  command: AnyCommand,
  given: ReadonlyMap<string, string>,
  target: CommandTarget,
): ParsedForm & { shellText: string } {
  const parsed: ParsedForm = { args: {}, options: {} };
  const positional: string[] = [];
  const flags: string[] = [];
  for (const [name, argument] of Object.entries(command.arguments)) {
    const { words, value } = parseField(name, argument, given.get(name));
    parsed.args[name] = value;
    positional.push(...words);
  }
  for (const [name, option] of Object.entries(command.options)) {
    const { words, value } = parseField(name, option, given.get(name));
    const flag = `--${optionName(name)}`;
    parsed.options[name] = value ?? option.absent;
    flags.push(
      ...words.flatMap((word) => (isFlag(option) ? [flag] : [flag, option.secret ? '…' : word])),
    );
  }
  const stdin = parsed.args.payload === '-' ? 'printf - | ' : '';
  return { ...parsed, shellText: stdin + formatCommand(target, command.name, positional, flags) };
}

function parseField(name: string, input: CommandInput, typed: string | undefined) {
  const parse = 'arity' in input ? (input.check ?? String) : input.parse;
  try {
    const words = typed === undefined ? [] : wordsOf(input, typed);
    const values = words.map((word) => parse(word));
    return { words, value: isList(input) ? values : values[0] };
  } catch (error) {
    throw new FieldError(name, (error as Error).message);
  }
}

function wordsOf(input: CommandInput, typed: string): string[] {
  if (input.fromForm) {
    return input.fromForm(typed);
  }
  if (isFlag(input)) {
    return typed === 'yes' ? [typed] : [];
  }
  if (input.onePerLine) {
    return linesOf(typed);
  }
  if (isList(input)) {
    return typed.trim().split(/[\s,]+/);
  }
  return [input.multiline ? typed : typed.trim()];
}

async function runOnScreen(
  command: AnyCommand,
  parsed: ParsedForm,
  base: CommandContext,
): Promise<CommandOutcome> {
  const notes: string[] = [];
  const rows: unknown[] = [];
  const context = { ...base, note: (sentence: string) => void notes.push(sentence) };
  let isFinished = false;
  try {
    for await (const row of rowsOf(command.run({ ...parsed, context }))) {
      rows.push(row);
    }
    isFinished = true;
  } catch (error) {
    if (!context.signal.aborted && rows.length + notes.length === 0) {
      throw error;
    }
    notes.push(
      context.signal.aborted
        ? 'Stopped.'
        : `Then it failed: ${describeError(error, 'screen').message}`,
    );
  }
  const done = rows.filter((row) => !isRefused(row));
  const refused = rows.find(isRefused);
  if (refused !== undefined) {
    const { code, message } = describeRefusal(refused.error.code, refused.error.detail, 'screen');
    if (done.length === 0) {
      throw new CommandError(code as CommandError['code'], message);
    }
    notes.push(
      `${rows.length - done.length} of ${rows.length} failed${firstText(refused)}: ${message}`,
    );
  }
  const view = command.view(parsed.options, context.common);
  if (done.length > 0 && view.kind === 'text') {
    notes.unshift(command.sentence?.(done, parsed) ?? view.show(done[0]));
  }
  const sentence = addConnectionFlags(notes.join(' '), connectionTargetOf(context));
  return { sentence, rows, complete: isFinished && refused === undefined };
}

const firstText = ({ id }: RefusedItem): string => (id === undefined ? '' : `, first ${id}`);

function screenContext(
  client: Client,
  values: FormValues,
  options: CommandRunOptions = {},
): CommandContext {
  const { signal = new AbortController().signal, onProgress, requestId, context, url } = options;
  const output = { json: false, table: false, decode: false, quiet: true };
  return {
    shell: silentShell(),
    common: { ...output, context, url, ca: options.ca, token: undefined, timeout: undefined },
    signal,
    forced: signal,
    call: { signal, requestId },
    screen: { values, onProgress },
    client: async () =>
      client ?? Promise.reject(new CommandError('not_logged_in', 'Log in first.')),
    note: () => {},
    confirm: async () => {},
  };
}

/** The shell of commands that the screen runs. It neither prints nor prompts. */
const silentShell = (): Shell => ({
  env: {},
  // A command reads stdin for the payload `-`. In a form, that payload is meant literally.
  stdin: Readable.from(['-']),
  terminal: {
    stdin: false,
    stdout: false,
    stderr: false,
    foreground: false,
    columns: 80,
    styled: false,
  },
  pipeBytes: 0,
  written: () => 0,
  writeOut: async () => {},
  writeError: () => {},
  ask: async () => undefined,
  askSecret: async () => undefined,
  onInterrupt: () => () => {},
  onReload: () => () => {},
});
