import { limits } from '../../../proto/limits.ts';
import type { OptionSpec, OptionTable } from '../../../proto/option-spec.ts';
import {
  groupOptions,
  messageOptions,
  newTopicOptions,
  queueMessageOptions,
  topicMessageOptions,
} from '../../../proto/options.ts';
import { scheduleOptions } from '../../../proto/schedule-options.ts';
import { flagName, flagOf } from '../../../tui/commands/flags-from-option-tables.ts';
import { optionFlags } from '../../../tui/commands/parse-arguments.ts';
import { flagKey, optionValueText } from '../../../tui/text/format-option-values.ts';
import { code, page, prose, table } from './markdown.ts';

/** The tables of options, by the heading of their section. */
export const optionTables: Readonly<Record<string, OptionTable>> = {
  'Queues and subscriptions': groupOptions,
  Topics: newTopicOptions,
  Messages: { ...messageOptions, ...queueMessageOptions, ...topicMessageOptions },
  Schedules: scheduleOptions,
};

const flagsIn = (options: OptionTable): string =>
  Object.keys(options)
    .map((name) => code(flagName(name)))
    .join(', ');

const messageNotes = [
  'REST and the SDK also take `deliverAt`, a date and time, instead of `delayMs`.',
  `Only for the messages of queues: ${flagsIn(queueMessageOptions)}. Only for the messages of topics: ${flagsIn(topicMessageOptions)}.`,
];

export function optionsSection(): string {
  return page(
    '## Options',
    'In REST and the SDK, write times in milliseconds, sizes in bytes, and switches as `true` or `false`. On the command line and in the UI, write times as `90s`, sizes as `100MiB`, and switches as `yes` or `no`. `--private` alone means yes. `--replace` and `--retain` take no value.',
    ...Object.entries(optionTables).flatMap(([heading, options]) => [
      `### ${heading}`,
      optionRows(options),
      ...(heading === 'Messages' ? messageNotes : []),
    ]),
  );
}

function optionRows(options: OptionTable): string {
  const rows = Object.entries(options).map(([name, spec]) => [
    code(spec.type === 'boolean' ? flagName(name) : optionFlags(flagKey(name), flagOf(spec))),
    code(name),
    valuesOf(spec),
    prose(flagOf(spec).describe),
  ]);
  return table(['flag', 'REST and SDK', 'values', 'meaning'], rows);
}

function valuesOf(spec: OptionSpec): string {
  if (spec.type === 'text') {
    return `text, length up to ${spec.max}`;
  }
  if (spec.type === 'headers') {
    return `up to ${spec.max ?? limits.headersMax}`;
  }
  return 'max' in spec
    ? `${optionValueText(spec, spec.min)} to ${optionValueText(spec, spec.max)}`
    : flagOf(spec).choices!.join(', ');
}
