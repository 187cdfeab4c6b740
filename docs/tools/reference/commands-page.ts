import type { AnyCommand } from '../../../tui/commands/command.ts';
import { connectionOptions, outputOptions } from '../../../tui/commands/common-options.ts';
import { exitCodes } from '../../../tui/commands/exit-codes.ts';
import { argumentText, describeOption } from '../../../tui/commands/parse-arguments.ts';
import { loadCommands } from '../../../tui/commands/registry.ts';
import { flagList, OptionIndex, optionsTable } from './command-options.ts';
import { code, page, prose, sectionLink, table } from './markdown.ts';

/** The commands of one section: a command, and the `sub` command that does the same, if any. */
interface Section {
  readonly command: AnyCommand;
  readonly twin: AnyCommand | undefined;
}

export async function commandsPage(): Promise<string> {
  const commands = await loadCommands();
  const sections = sectionsOf(commands);
  const optionIndex = new OptionIndex();
  return page(
    '# Look up a command, an option or a setting',
    'This page lists every command of `chasqui`, the [options](#options) of queues, topics, messages and schedules, and the [settings of a node](#settings-of-a-node). It is generated from the code.',
    'A shared option is described once, and linked elsewhere. Most `queue` commands also exist as `sub` commands, for subscriptions. Such a pair has one section, which describes the queue and names the differences. `--help` prints the full text of one command.',
    indexTable(commands, sections),
    '## What all commands share',
    'Write durations as `30s`, `5m`, `2h` or `7d`. An option that takes one value warns if you repeat it. The exit codes are:',
    table(['exit code', 'meaning'], Object.entries(exitCodes)),
    'All commands take these options:',
    optionsTable(Object.entries(outputOptions)),
    'Commands that connect to a node are marked with ⇄. They also take these options:',
    optionsTable(Object.entries(connectionOptions)),
    ...sections.flatMap((section) => sectionBlocks(section, optionIndex)),
  );
}

/** Whether two texts differ at most in saying "queue" or "subscription". */
function saySame(one: string, other: string): boolean {
  const neutral = (text: string) => text.replace(/\bsub(scription)?(?=s?\b)/g, 'queue');
  return neutral(one) === neutral(other);
}

function sectionsOf(commands: readonly AnyCommand[]): Section[] {
  const twinOf = ({ name, summary }: AnyCommand) =>
    commands.find(
      (other) =>
        other.name === name.replace(/^queue /, 'sub ') &&
        other.name !== name &&
        saySame(other.summary, summary),
    );
  const all = commands.map((command) => ({ command, twin: twinOf(command) }));
  return all.filter(({ command }) => !all.some(({ twin }) => twin === command));
}

function indexTable(commands: readonly AnyCommand[], sections: readonly Section[]): string {
  const link = ({ name }: AnyCommand): string => {
    const shared = sections.find(({ twin }) => twin?.name === name);
    return sectionLink(shared?.command.name ?? name, name.split(' ').at(-1));
  };
  const byNoun = Map.groupBy(commands, ({ name }) =>
    name.includes(' ') ? `chasqui ${name.split(' ')[0]}` : 'chasqui',
  );
  return table(
    ['begins with', 'commands'],
    [...byNoun].map(([start, group]) => [code(start), group.map(link).join(', ')]),
  );
}

function sectionBlocks(section: Section, optionIndex: OptionIndex): string[] {
  const { name, summary, client, examples, options } = section.command;
  const blocks = [
    `## ${name}`,
    usageLine(section),
    `${prose(summary)}.${client ? ' ⇄' : ''}`,
    ...detailBlocks(section),
    ['```sh', ...examples, '```'].join('\n'),
    argumentList(section.command),
    ...optionIndex.describe(name, options),
    missingOptionsNote(section),
  ];
  return blocks.filter((block) => block !== '');
}

/** The commands with their arguments. Empty if that would only repeat the heading. */
function usageLine({ command, twin }: Section): string {
  const usage = ({ name, arguments: all }: AnyCommand): string => {
    const words = Object.entries(all).map(([key, one]) => argumentText(key, one));
    return code(['chasqui', name, ...words].join(' '));
  };
  if (twin) {
    return `${usage(command)} or ${usage(twin)}`;
  }
  return Object.keys(command.arguments).length > 0 ? usage(command) : '';
}

function detailBlocks({ command, twin = command }: Section): string[] {
  const ofQueue = command.details?.split('\n') ?? [];
  const ofTwin = twin.details?.split('\n') ?? [];
  const isIn = (texts: string[], text: string) => texts.some((other) => saySame(other, text));
  return [
    ...ofQueue.map((text) => (isIn(ofTwin, text) ? text : `For a queue: ${text}`)),
    ...ofTwin.filter((text) => !isIn(ofQueue, text)).map((text) => `For a subscription: ${text}`),
  ].map(prose);
}

/** Leaves out an argument that explains itself, such as `<queue>`: "Name of the queue". */
function argumentList(command: AnyCommand): string {
  return Object.entries(command.arguments)
    .filter(([, { describe }]) => !/^Name of the \w+$/.test(describe))
    .map(([key, one]) => `- ${code(argumentText(key, one))} ${prose(describeOption(one))}`)
    .join('\n');
}

function missingOptionsNote({ command, twin = command }: Section): string {
  const missing = Object.keys(command.options).filter((key) => !(key in twin.options));
  return missing.length > 0 ? `${code(twin.name)} does not take ${flagList(missing)}.` : '';
}
