// Turns the rows of proto/node-settings.ts into flags, their values into a node's settings, and
// those back into values.

import { isIP } from 'node:net';
import {
  type ListItem,
  type SettingFields,
  type SettingSpec,
  type SettingTable,
  type SettingValue,
  settingHeadings,
  settingTable,
} from '../../../proto/node-settings.ts';
import { withoutSecrets } from '../../../proto/shared/text/redact-secrets.ts';
import { optionName } from '../../text/format-option-values.ts';
import { usageError } from '../command-error.ts';
import { sortByHeading } from '../help-groups.ts';
import {
  choice,
  duration,
  flag,
  integer,
  type Option,
  type OptionSet,
  repeated,
  text,
} from '../option.ts';

type SettingFlags<T extends SettingTable> = {
  readonly [Name in keyof T]: Option<SettingValue<T[Name]>>;
};
type Values = Readonly<Record<string, unknown>>;

const rows = Object.entries<SettingSpec>(settingTable);

/** The flags of a table of settings, without headings. */
export function settingFlags<T extends SettingTable>(table: T): SettingFlags<T> {
  return Object.fromEntries(
    Object.entries(table).map(([name, spec]) => [name, flagOf(spec)]),
  ) as SettingFlags<T>;
}

/**
 * The flags of a command that runs a node: all settings and its `own` flags, under their headings.
 */
export function withAllSettings<S extends OptionSet>(
  own: S,
): SettingFlags<typeof settingTable> & S {
  const flags = rows.map(([name, spec]) => [name, { ...flagOf(spec), group: spec.heading }]);
  return sortByHeading(settingHeadings, { ...Object.fromEntries(flags), ...own });
}

function flagOf(spec: SettingSpec): Option<unknown> {
  switch (spec.type) {
    case 'flag':
      return flag(spec.help);
    case 'integer':
      return integer(spec.help, spec.min, spec.max);
    case 'duration':
      return duration(spec.help, spec);
    case 'text':
      return text(spec.placeholder, spec.help);
    case 'choice':
      return choice(spec.placeholder, spec.choices, spec.help);
    case 'list':
      return repeated(spec.placeholder, spec.help);
  }
}

/**
 * Puts the values of flags into their fields. Empty values and parts such as `tls` are left
 * out. @throws CommandError `usage`
 */
export function toFields(given: Values): SettingFields {
  const fields: Record<string, unknown> = {};
  for (const [name, spec] of rows) {
    const { field = name } = spec;
    const value = given[name];
    if (field === false || field.includes('.') || value === undefined) {
      continue;
    }
    if (spec.type !== 'list') {
      fields[field] = value;
    } else if ((value as string[]).length > 0) {
      fields[field] = parseItems(name, spec.items, value as string[]);
    }
  }
  return fields;
}

/** The values of the flags that give a node these settings, by the names of the flags. */
export function toFlagValues(settings: object): Values {
  const values = rows.map(([name, { field = name, type }]) => {
    const value = field === false ? undefined : valueAt(settings, field);
    return [optionName(name), type === 'duration' && value ? `${value}ms` : value];
  });
  return Object.fromEntries(values.filter(([, value]) => value !== undefined));
}

const valueAt = (settings: object, path: string) =>
  path.split('.').reduce<unknown>((part, key) => (part as Values | undefined)?.[key], settings);

function parseItems(
  name: string,
  items: ListItem | undefined,
  typed: readonly string[],
): readonly string[] {
  if (items === 'range') {
    return parseRanges(optionName(name), typed);
  }
  if (items === 'site') {
    return typed.map((one) => parseSite(optionName(name), one));
  }
  return items === 'origin' ? typed.map(parseOrigin) : typed;
}

function parseSite(option: string, typed: string): string {
  const origin = URL.parse(typed)?.origin ?? 'null';
  if (origin !== 'null') {
    return origin;
  }
  throw usageError(
    `--${option}: "${withoutSecrets(typed)}" is not a web site; write https://dashboard.example.com.`,
  );
}

/** Parses the IP addresses and ranges of an option. @throws CommandError `usage` */
function parseRanges(option: string, typed: readonly string[]): readonly string[] {
  const addresses = typed.flatMap((list) => list.split(',')).map((address) => address.trim());
  const wrong = addresses.find((address) => !isAddressOrRange(address));
  if (wrong === undefined) {
    return addresses;
  }
  throw usageError(
    `--${option}: "${wrong}" is not an IP address or range; write 10.0.0.7 or 10.0.0.0/8.`,
  );
}

function isAddressOrRange(text: string): boolean {
  const [address = '', bits, ...more] = text.split('/');
  const family = isIP(address);
  if (family === 0 || more.length > 0) {
    return false;
  }
  if (bits === undefined) {
    return true;
  }
  return /^\d{1,3}$/.test(bits) && Number(bits) <= (family === 4 ? 32 : 128);
}

/**
 * Parses a value of `--allow-origin` to the form that browsers send. @throws CommandError `usage`
 */
export function parseOrigin(text: string): string {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url !== undefined && url.href === `${url.origin}/` && !text.includes('*')) {
    return url.origin;
  }
  throw usageError(
    `--allow-origin: "${withoutSecrets(text)}" is not an origin. Name each web site without a path or *, such as https://app.example.com.`,
  );
}
