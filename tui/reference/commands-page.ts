import type { AnyCommand } from '../commands/command.ts';
import { connectionOptions, outputOptions } from '../commands/common-options.ts';
import { exitCodes } from '../commands/exit-codes.ts';
import type { OptionSet } from '../commands/option.ts';
import { argumentText, describeOption, optionFlags } from '../commands/parse-arguments.ts';
import { loadCommands } from '../commands/registry.ts';
import { nodeOptions } from '../commands/serve/node-options.ts';
import { code, page, prose, table } from './markdown.ts';

export async function commandsPage(): Promise<string> {
  const commands = await loadCommands();
  return page(
    '# Commands',
    'Each command prints its section with `--help`. Durations are written as `30s`, `5m`, `2h` or `7d`.',
    `Exit codes: ${Object.entries(exitCodes)
      .map(([number, meaning]) => `${number} ${meaning}`)
      .join(', ')}.`,
    'Options of all commands:',
    optionsTable(outputOptions),
    'Commands that connect to a node are marked with ⇄. They also take:',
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
      : [parameters.map(([key, one]) => `- ${code(argumentText(key, one))} ${prose(describeOption(one))}`).join('\n')]),
    ...optionBlocks(command.options),
  ];
}

/** Leaves out the settings of a node, which have their own page. */
function optionBlocks(options: OptionSet): string[] {
  const runsNode = Object.keys(nodeOptions).every((key) => key in options);
  const own = Object.entries(options).filter(([key]) => !runsNode || !(key in nodeOptions));
  return [
    ...(runsNode ? ['All [settings of a node](commands.md#settings-of-a-node) are options, and'] : []),
    ...(own.length === 0 ? [] : [optionsTable(Object.fromEntries(own))]),
  ];
}

const optionsTable = (options: OptionSet): string =>
  table(
    ['option', 'what it does'],
    Object.entries(options).map(([key, option]) => [code(optionFlags(key, option)), prose(describeOption(option))]),
  );
