import { limits } from '../../proto/limits.ts';
import type { OptionSpec, OptionTable } from '../../proto/option-spec.ts';
import {
  groupOptions,
  messageOptions,
  newTopicOptions,
  queueMessageOptions,
  topicMessageOptions,
} from '../../proto/options.ts';
import { scheduleOptions } from '../../proto/schedule-options.ts';
import { flagName, flagOf } from '../commands/option-flags.ts';
import { typedText } from '../text/option-text.ts';
import { code, page, prose, table } from './markdown.ts';

export function optionsSection(): string {
  return page(
    '## Options',
    'In REST and the SDK, write times in milliseconds, sizes in bytes, and switches as `true` or `false`. On the command line and the screen, write times as `90s`, sizes as `100MiB`, and switches as `yes` or `no`.',
    '### Queues and subscriptions',
    optionRows(groupOptions),
    '### Topics',
    optionRows(newTopicOptions),
    '### Messages',
    optionRows(messageOptions),
    'REST and the SDK also take `deliverAt`, a date and time, instead of `delayMs`.',
    'Only the messages of queues have this option:',
    optionRows(queueMessageOptions),
    'Only the messages of topics have this option:',
    optionRows(topicMessageOptions),
    '### Schedules',
    optionRows(scheduleOptions),
  );
}

function optionRows(options: OptionTable): string {
  const rows = Object.entries(options).map(([name, spec]) => [
    code(flagName(name)),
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
    ? `${typedText(spec, spec.min)} to ${typedText(spec, spec.max)}`
    : flagOf(spec).choices!.join(', ');
}
