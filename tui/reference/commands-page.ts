import type { AnyCommand } from '../commands/command.ts';
import { connectionOptions, outputOptions } from '../commands/common-options.ts';
import { exitCodes } from '../commands/exit-codes.ts';
import type { OptionSet } from '../commands/option.ts';
import { argumentText, describeOption, optionFlags } from '../commands/parse-arguments.ts';
import { loadCommands } from '../commands/registry.ts';
import { nodeOptions } from '../commands/serve/node-options.ts';
import { code, page, prose, sectionLinks, table } from './markdown.ts';

export async function commandsPage(): Promise<string> {
  const commands = await loadCommands();
  const names = commands.map(({ name }) => name);
  const byNoun = Map.groupBy(names, (name) =>
    name.includes(' ') ? code(name.split(' ')[0]!) : 'general',
  );
  return page(
    '# Look up a command, an option or a setting',
    'This page lists every command of `chasqui`, the [options](#options) of queues, topics, messages and schedules, and the [settings of a node](#settings-of-a-node). It is generated from the code. A command prints the same text with `--help`.',
    table(
      ['group', 'commands'],
      [...byNoun].map(([noun, group]) => [noun, sectionLinks(group)]),
    ),
    '## What all commands share',
    'Write durations as `30s`, `5m`, `2h` or `7d`. The exit code of a command says how it went:',
    table(['exit code', 'meaning'], Object.entries(exitCodes)),
    'All commands take these options:',
    optionsTable(outputOptions),
    'Commands that connect to a node are marked with ⇄. They also take these options:',
    optionsTable(connectionOptions),
    ...commands.flatMap(commandBlocks),
  );
}

function commandBlocks(command: AnyCommand): string[] {
  const { name, summary, details, client, examples } = command;
  const parameters = Object.entries(command.arguments);
  return [
    `## ${name}`,
    `${prose(summary)}.${client ? ' ⇄' : ''}`,
    ...(details === undefined ? [] : details.split('\n').map(prose)),
    ['```sh', ...examples, '```'].join('\n'),
    ...(parameters.length === 0
      ? []
      : [
          parameters
            .map(([key, one]) => `- ${code(argumentText(key, one))} ${prose(describeOption(one))}`)
            .join('\n'),
        ]),
    ...optionBlocks(command.options),
  ];
}

/** Leaves out the settings of a node, which have their own section. */
function optionBlocks(options: OptionSet): string[] {
  const runsNode = Object.keys(nodeOptions).every((key) => key in options);
  const own = Object.entries(options).filter(([key]) => !runsNode || !(key in nodeOptions));
  return [
    ...(runsNode
      ? ['This command also takes all [settings of a node](#settings-of-a-node) as options.']
      : []),
    ...(own.length === 0 ? [] : [optionsTable(Object.fromEntries(own))]),
  ];
}

const optionsTable = (options: OptionSet): string =>
  table(
    ['option', 'what it does'],
    Object.entries(options).map(([key, option]) => [
      code(optionFlags(key, option)),
      prose(describeOption(option)),
    ]),
  );
