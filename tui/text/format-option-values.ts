import { type OptionSpec, type OptionTable, unsetWord } from '../../proto/option-spec.ts';
import { bytesText, durationText, sizeText } from './number-text.ts';
import { safeText } from './safe-text.ts';

/** Converts a camel-case key to its command-line name: `maxAttempts` → `max-attempts`. */
export const optionName = (key: string): string =>
  key.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);

/**
 * Writes headers for a form, one per line. A value with a line break or a leading quote is written
 * as JSON.
 */
export function headerLines(headers: Readonly<Record<string, string>>): string {
  const quoted = (value: string) => (/^"|[\r\n]/.test(value) ? JSON.stringify(value) : value);
  return Object.entries(headers)
    .map(([name, value]) => `${name}=${quoted(value)}`)
    .join('\n');
}

export type ValuesByName = Readonly<Record<string, unknown>>;

export const flagKey = (name: string): string =>
  name.replace(/Ms$|Percent$|(?<=[hH]eader|^label)s$/, '');

export const optionLabel = (name: string, { label }: OptionSpec): string =>
  label ?? optionName(flagKey(name)).replaceAll('-', ' ');

/** Formats an option's value as a user would type it, such as `yes`, `30s` or `64KiB`. */
export function optionValueText(spec: OptionSpec, value: unknown): string {
  const { type } = spec;
  if (type === 'boolean') {
    return value ? 'yes' : 'no';
  }
  if (value === undefined) {
    return type === 'choice' ? spec.choices[0]! : '';
  }
  if (value === spec.unset) {
    return unsetWord;
  }
  if (type === 'headers') {
    return headerLines(value as Record<string, string>).replaceAll('\n', ', ');
  }
  if (spec.placeholder === 'percent') {
    return `${value}%`;
  }
  if (type === 'duration' && value !== 0) {
    return durationText(value as number);
  }
  return type === 'size' ? sizeText(value as number) : String(value);
}

/**
 * Lists a resource's options as labels and values for the `info` commands. Leaves out unused
 * options.
 */
export function optionDetails(
  table: OptionTable,
  values: ValuesByName,
): [label: string, text: string][] {
  return Object.entries(table).flatMap(([name, spec]) => {
    const value = values[name];
    const isSet = value !== spec.default || (typeof value === 'number' && value > 0);
    if (value === undefined || !(spec.needs?.some((other) => values[other]) ?? isSet)) {
      return [];
    }
    return [
      [
        optionLabel(name, spec),
        spec.type === 'size' ? bytesText(value as number) : safeText(optionValueText(spec, value)),
      ],
    ];
  });
}

/** Formats a resource's options as labels and values on one line. */
export function optionSummary(table: OptionTable, values: ValuesByName): string {
  return optionDetails(table, values)
    .map((detail) => detail.join(' '))
    .join(', ');
}
