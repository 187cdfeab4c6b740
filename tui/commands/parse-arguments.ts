import {
  Argument as CommanderArgument,
  Command as CommanderCommand,
  CommanderError,
  Help as CommanderHelp,
  Option as CommanderOption,
} from 'commander';
import { withoutOptionValues } from '../../proto/shared/text/redact-secrets.ts';
import { optionName } from '../text/format-option-values.ts';
import { type AnyCommand, nounAndVerb, optionsOf } from './command.ts';
import { CommandError, usageError } from './command-error.ts';
import {
  type CommonValues,
  commonOptions,
  connectionOptions,
  outputOptions,
} from './common-options.ts';
import { exitCodes } from './exit-codes.ts';
import { commandGroups, helpGroupOf, sortByGroup, verbGroups } from './help-groups.ts';
import type { Argument, Option, OptionSet } from './option.ts';
import { dropPoorSuggestions, suggestCommand, suggestOption } from './suggest-command.ts';

/** A parsed command line. */
export type ParsedCommandLine =
  | {
      readonly kind: 'run';
      readonly command: AnyCommand;
      readonly args: RawValues;
      readonly options: RawValues;
      readonly common: CommonValues;
      /** Sentences about the parts of the command line that have no effect. */
      readonly warnings?: readonly string[];
    }
  /** A help page: requested (exit 0), or shown because the verb is missing (exit 2). */
  | { readonly kind: 'help'; readonly text: string; readonly exitCode: 0 | 2 };
export type ParsedCommand = Extract<ParsedCommandLine, { kind: 'run' }>;
type RawValues = Readonly<Record<string, unknown>>;

export interface CommandCatalog {
  readonly version: string;
  readonly commands: readonly AnyCommand[];
  /** The names of all commands, if only some are loaded. */
  readonly names?: readonly string[];
  /** The description of each command group, such as `queue`, for the top-level help page. */
  readonly nouns: Readonly<Record<string, string>>;
}

/**
 * Parses the command line into a command with its values, or a help page to print.
 * @throws CommandError `usage` with what is wrong and where to read on.
 */
export function parseArguments(
  argv: readonly string[],
  catalogue: CommandCatalog,
  columns: number,
): ParsedCommandLine {
  let parsed: ParsedCommand | undefined;
  let output = '';
  /** The options of the command that has refused the command line. */
  let flags: string[] = [];
  const write = (text: string): void => {
    output += text;
  };
  const program = buildProgram(catalogue, columns, (run) => {
    parsed = run;
  });
  const given = recordOptions(program);
  forEachLevel(program, (level) => {
    level.configureHelp({
      subcommandTerm: (one) => `${one.name()} ${one.usage()}`.replace(/ \[(options|command)]/g, ''),
    });
    level.exitOverride().configureOutput({
      writeOut: write,
      writeErr: write,
      getOutHelpWidth: () => columns,
      getErrHelpWidth: () => columns,
      outputError: () => {
        flags = level.options.flatMap(({ long }) => long ?? []);
      },
    });
  });
  try {
    // Commander's `help` reads only the noun.
    const asksForVerb = argv[0] === 'help' && Object.hasOwn(catalogue.nouns, argv[1] ?? '');
    program.parse(asksForVerb ? [...argv.slice(1, 3), '--help'] : argv, { from: 'user' });
  } catch (error) {
    if (!(error instanceof CommanderError)) {
      throw error;
    }
    if (error.exitCode === 0) {
      return { kind: 'help', text: output, exitCode: 0 };
    }
    if (error.code === 'commander.help') {
      return { kind: 'help', text: output, exitCode: 2 };
    }
    throw usageError(withoutOptionValues(sentenceOf(error, argv, namesOf(catalogue), flags)));
  }
  return { ...parsed!, warnings: checkRepeatedOptions(parsed!.command, given) };
}

/** One use of an option on the command line. */
interface GivenOption {
  readonly key: string;
  readonly typed: string | undefined;
}

/** Returns a list that gets each use of an option while `program` parses. */
function recordOptions(program: CommanderCommand): readonly GivenOption[] {
  const given: GivenOption[] = [];
  forEachLevel(program, (level) => {
    for (const option of level.options) {
      level.on(`option:${option.name()}`, (typed?: string) => {
        given.push({ key: option.attributeName(), typed });
      });
    }
  });
  return given;
}

/**
 * Refuses several values for an option that takes one. A node's settings override each other, as
 * in `npm run cluster -- --nodes 5`, so they get a warning instead. No value is quoted, because it
 * may be secret.
 * @throws CommandError `usage`
 */
function checkRepeatedOptions(command: AnyCommand, given: readonly GivenOption[]): string[] {
  return Object.entries(optionsOf(command)).flatMap(([key, option]) => {
    const uses = given.filter((use) => use.key === key);
    const values = new Set(uses.map(({ typed }) => typed));
    if (values.size < 2 || option.repeatable || option.join) {
      return [];
    }

    const problem = `--${optionName(key)} takes one value, but is given ${uses.length} times.`;
    if (!('config' in command.options)) {
      throw usageError(`${problem} Give it once.`);
    }
    return `${problem} The last one is used.`;
  });
}

const namesOf = ({ names, commands }: CommandCatalog): readonly string[] =>
  names ?? commands.map(({ name }) => name);

function forEachLevel(command: CommanderCommand, visit: (level: CommanderCommand) => void): void {
  visit(command);
  for (const child of command.commands) {
    forEachLevel(child, visit);
  }
}

/** Builds the commander program. It calls `onRun` with the chosen command and its values. */
function buildProgram(
  catalogue: CommandCatalog,
  columns: number,
  onRun: (run: ParsedCommand) => void,
): CommanderCommand {
  const program = new CommanderCommand('chasqui')
    .description('A durable message broker: run a node, look at it, send and receive.')
    .version(catalogue.version, '-V, --version', 'Print the version')
    .helpOption('-h, --help', 'Print help')
    .commandsGroup('More:')
    .helpCommand('help [command...]', 'Print help for a command')
    .addHelpText('after', () => `${exitCodesText(columns)}\n${examplesText(firstSteps)}`)
    .enablePositionalOptions();
  for (const option of toCommander(commonOptions)) {
    program.addOption(option.hideHelp());
  }
  const byNoun = Map.groupBy(catalogue.commands, (command) => nounAndVerb(command)[0]);
  const firstWords = new Set(namesOf(catalogue).map((name) => name.split(' ')[0]!));
  for (const noun of sortByGroup(commandGroups, [...firstWords], (word) => word)) {
    const commands = byNoun.get(noun) ?? [];
    const about = catalogue.nouns[noun];
    if (!about && commands.length === 0) {
      continue;
    }
    const built = about
      ? buildNoun(noun, commands, onRun).description(about)
      : buildCommand(commands[0]!, noun, onRun);
    program.addCommand(built.helpGroup(`${helpGroupOf(commandGroups, noun)}:`));
  }
  return program;
}

const firstSteps = [
  'chasqui up',
  'chasqui queue create orders',
  `chasqui queue send orders '{"n":1}'`,
];

/**
 * Builds a noun with its verbs. Its help has three examples, from different groups if it has
 * groups.
 */
function buildNoun(
  noun: string,
  commands: readonly AnyCommand[],
  onRun: (run: ParsedCommand) => void,
): CommanderCommand {
  const groups = ['queue', 'sub', 'topic'].includes(noun) ? verbGroups : {};
  const verbOf = (command: AnyCommand) => nounAndVerb(command)[1]!;
  const sorted = sortByGroup(groups, commands, verbOf);
  const built = new CommanderCommand(noun)
    .helpOption('-h, --help', 'Print help')
    .helpCommand(false);
  for (const command of sorted) {
    const verb = buildCommand(command, verbOf(command), onRun).aliases(
      verbOf(command) === 'ls' ? ['list'] : [],
    );
    built.addCommand(verb.helpGroup(`${helpGroupOf(groups, verb.name()) ?? 'Commands'}:`));
  }
  const firsts = [
    ...Map.groupBy(
      sorted,
      (command) => helpGroupOf(groups, verbOf(command)) ?? command.name,
    ).values(),
  ];
  return built.addHelpText(
    'after',
    examplesText(firsts.slice(0, 3).flatMap(([first]) => first!.examples.slice(0, 1))),
  );
}

function exitCodesText(columns: number): string {
  const codes = Object.entries(exitCodes).map(([code, meaning]) => `${code} ${meaning}`);
  return `\n${new CommanderHelp().boxWrap(`Exit codes: ${codes.join(', ')}`, columns)}`;
}

function buildCommand(
  command: AnyCommand,
  name: string,
  onRun: (run: ParsedCommand) => void,
): CommanderCommand {
  const shared: OptionSet = command.client ? commonOptions : outputOptions;
  const built = new CommanderCommand(name)
    .summary(command.summary)
    .description(
      `${command.summary}.${command.details === undefined ? '' : `\n${command.details}`}`,
    )
    .helpOption('-h, --help', 'Print help')
    .addHelpText('after', () => examplesText(command.examples));
  for (const argument of Object.entries(command.arguments)) {
    built.addArgument(toArgument(...argument));
  }
  for (const option of toCommander(command.options)) {
    built.addOption(option);
  }
  const own = new Set(Object.keys(command.options));
  for (const [heading, set] of [
    ['Output:', outputOptions],
    ['Connection:', connectionOptions],
  ] as const) {
    const wanted = Object.entries(set).filter(([key]) => key in shared && !own.has(key));
    for (const option of toCommander(Object.fromEntries(wanted))) {
      built.addOption(option.helpGroup(heading));
    }
  }
  const parseOptions = built.parseOptions.bind(built);
  built.parseOptions = (words) => parseOptions(withImpliedYes(words, optionsOf(command)));
  return built.action(() => onRun({ kind: 'run', command, ...valuesOf(command, built) }));
}

const isYesOrNo = (choices: readonly string[] | undefined): boolean =>
  choices?.toSorted().join() === 'no,yes';

/**
 * Words that are meant as a response. A wrong one, such as `false`, must be refused and not become
 * a name.
 */
const answerLike = /^(?:yes|no|y|n|true|false|on|off|0|1|)$/i;

/** Adds `yes` after each option that takes yes or no and has neither, such as `--private`. */
function withImpliedYes(words: readonly string[], options: OptionSet): string[] {
  const completed = [...words];
  for (let at = 0; at < completed.length && completed[at] !== '--'; at++) {
    const isTyped = ([key, { short }]: [string, Option<unknown>]) =>
      completed[at] === `--${optionName(key)}` ||
      (short !== undefined && completed[at] === `-${short}`);
    const [, option] = Object.entries(options).find(isTyped) ?? [];
    if (option?.placeholder === undefined) {
      continue;
    }
    at += 1;
    const value = completed[at];
    if (isYesOrNo(option.choices) && (value === undefined || !answerLike.test(value))) {
      completed.splice(at, 0, 'yes');
    }
  }
  return completed;
}

function valuesOf(
  command: AnyCommand,
  built: CommanderCommand,
): { args: RawValues; options: RawValues; common: CommonValues } {
  const given = built.optsWithGlobals<Record<string, unknown>>();
  const args = Object.fromEntries(
    Object.keys(command.arguments).map((key, index) => [key, built.processedArgs[index]]),
  );
  if (given.json && given.table) {
    throw usageError('Give either --json or --table.');
  }
  // A command's own option hides a common one: `receive --timeout` is not the request timeout.
  const foreign = Object.fromEntries(
    Object.entries(given).filter(([key]) => !(key in command.options)),
  );
  return {
    args,
    options: pick(command.options, given),
    common: pick(commonOptions, foreign) as CommonValues,
  };
}

function pick(set: OptionSet, given: Readonly<Record<string, unknown>>): RawValues {
  return Object.fromEntries(
    Object.entries(set).map(([key, option]) => [key, given[key] ?? option.absent]),
  );
}

/** Formats an option's syntax for help and parsing, such as `-f, --file <file>`. */
export function optionFlags(key: string, { short, placeholder }: Option<unknown>): string {
  const value = placeholder === undefined ? '' : ` <${placeholder}>`;
  return `${short === undefined ? '' : `-${short}, `}--${optionName(key)}${value}`;
}

function toCommander(options: OptionSet): CommanderOption[] {
  return Object.entries(options).map(([key, option]) => {
    const built = new CommanderOption(optionFlags(key, option), describeOption(option));
    // Commander would treat --no-mouse as the opposite of an option --mouse.
    built.negate = false;
    if (option.group !== undefined) {
      built.helpGroup(`${option.group}:`);
    }
    return option.placeholder === undefined ? built : built.argParser(parserOf(key, option));
  });
}

/** The help text of an option or argument, with its choices. */
export const describeOption = ({
  describe,
  choices,
}: Pick<Option<unknown>, 'describe' | 'choices'>): string =>
  choices === undefined
    ? describe
    : `${describe} (${choices.join(', ')}${isYesOrNo(choices) ? '; alone it means yes' : ''})`;

function parserOf(
  key: string,
  option: Option<unknown>,
): (typed: string, previous: unknown) => unknown {
  return (typed, previous) => {
    const value = located(`--${optionName(key)}`, () => option.parse(typed));
    if (option.join && typeof previous === 'string') {
      return option.join(previous, typed);
    }
    return option.repeatable === true
      ? [...((previous as unknown[] | undefined) ?? []), value]
      : value;
  };
}

/** Formats a positional argument for a usage line: `<queue>`, or `[queue...]` for zero or more. */
export function argumentText(key: string, { arity, names, shownAs }: Argument<unknown>): string {
  const word = shownAs ?? (key === 'name' ? names : undefined) ?? key;
  return { one: `<${word}>`, optional: `[${word}]`, many: `<${word}...>`, any: `[${word}...]` }[
    arity
  ];
}

function toArgument(key: string, argument: Argument<unknown>): CommanderArgument {
  const built = new CommanderArgument(argumentText(key, argument), describeOption(argument));
  const { check } = argument;
  return check === undefined ? built : built.argParser((typed) => located(key, () => check(typed)));
}

/** Prefixes a usage error with the name of the option or argument. */
function located<T>(location: string, parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    if (error instanceof CommandError) {
      throw new CommandError(error.code, `${location}: ${withoutOptionValues(error.message)}`);
    }
    throw error;
  }
}

const examplesText = (examples: readonly string[]): string =>
  examples.length === 0 ? '' : `\nExamples:\n${examples.map((line) => `  ${line}`).join('\n')}`;

/**
 * Turns an error of the argument parser into one sentence that ends with the matching `--help`
 * command.
 */
function sentenceOf(
  error: CommanderError,
  argv: readonly string[],
  names: readonly string[],
  flags: readonly string[],
): string {
  const message = withoutArguments(error)
    .replace(/^error: /, '')
    .replaceAll('\n', ' ')
    .replace(/\.$/, '');
  // A synonym is a better guess than a similar spelling.
  const hint = optionHintOf(error, flags) ?? hintOf(error, argv, names);
  const said =
    hint === '' ? dropPoorSuggestions(message) : message.replace(/ \(Did you mean.*/, '');
  const typed = argv.slice(0, 2).join(' ');
  const known = names.find((name) => name === typed || name === argv[0]);
  const noun = names.some((name) => name.startsWith(`${argv[0]} `)) ? `${argv[0]} ` : '';
  return `${said[0]!.toUpperCase()}${said.slice(1)}${hint}; see chasqui ${known === undefined ? noun : `${known} `}--help.`;
}

/** The message of an error, without Commander's list of the arguments. One may be a password. */
function withoutArguments({ code, message }: CommanderError): string {
  return code === 'commander.excessArguments'
    ? message.replace(/(but got \d+): .*/s, '$1')
    : message;
}

/** Suggests our option for an unknown one of another tool, in brackets. */
function optionHintOf({ code, message }: CommanderError, flags: readonly string[]) {
  const typed = code === 'commander.unknownOption' && /'(-[\w-]+)['=]/.exec(message)?.[1];
  const hint = typed ? suggestOption(typed, flags) : undefined;
  return hint && ` (${hint})`;
}

/** Suggests a correction, in brackets. Empty if there is none. */
function hintOf(
  { code, message }: CommanderError,
  [noun = '', verb = '']: readonly string[],
  names: readonly string[],
): string {
  if (code === 'commander.unknownOption' && !/'(?:-[a-z]'|--[a-z][\w-]*['=])/i.test(message)) {
    return ' (write -- before a value that begins with -)';
  }
  if (code !== 'commander.unknownCommand' && code !== 'commander.missingArgument') {
    return '';
  }
  const hint = suggestCommand(noun, verb, names);
  return hint === undefined ? '' : ` (${hint})`;
}
