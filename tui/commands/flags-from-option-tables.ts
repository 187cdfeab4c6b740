// Turns the tables of proto/options.ts into command-line flags, and their values back into text.

import {
  type OptionSpec,
  type OptionTable,
  optionHeadings,
  optionHelp,
  optionHint,
  unsetWord,
  withoutPercentSign,
} from '../../proto/option-spec.ts';
import { mapOptions, type OptionPatch, type OptionValue } from '../../proto/options.ts';
import { readSmallFile } from '../../proto/shared/read-small-file.ts';
import { fileTextOf, NotTextError } from '../../proto/shared/text/text-file.ts';
import {
  flagKey,
  optionLabel,
  optionName,
  optionValueText,
  type ValuesByName,
} from '../text/format-option-values.ts';
import { isJson } from '../text/payload-text.ts';
import { CommandError, usageError } from './command-error.ts';
import { sortByHeading } from './help-groups.ts';
import {
  choice,
  duration,
  type FormHints,
  integer,
  type Option,
  repeated,
  size,
  text,
} from './option.ts';
import type { TableColumn } from './print/output-view.ts';

type FlagKey<Name> = Name extends `${infer Key}Ms`
  ? Key
  : Name extends `${infer Key}eaders`
    ? `${Key}eader`
    : Name extends 'labels'
      ? 'label'
      : Name;
type Flags<T extends OptionTable> = {
  readonly [K in keyof T as FlagKey<K>]: Option<
    T[K]['type'] extends 'headers' ? readonly string[] : OptionValue<T[K]> | undefined
  >;
};

export const flagName = (name: string): string => `--${optionName(flagKey(name))}`;

/** Builds the flags of a table. `isShellOnly` picks further options that forms leave out. */
export function flagsOf<T extends OptionTable>(
  table: T,
  isShellOnly?: (spec: OptionSpec) => boolean,
): Flags<T> {
  const flags = Object.entries(table).map(([name, spec]) => [
    flagKey(name),
    { ...flagOf(spec), ...formHints(name, spec), ...(isShellOnly?.(spec) && { shellOnly: true }) },
  ]);
  return sortByHeading(optionHeadings, Object.fromEntries(flags));
}

/**
 * Adapts a resource's option flags for its `update` command. The terminal UI's form hides options
 * that cannot change, and an empty value unsets an optional limit.
 */
export function flagsForUpdate(
  table: OptionTable,
  flags: Readonly<Record<string, Option<unknown>>> = flagsOf(table),
) {
  const changed = Object.entries(table).map(([name, spec]): [string, Option<unknown>] => {
    const flag = flags[flagKey(name)]!;
    if (spec.fixed) {
      return [flagKey(name), { ...flag, shellOnly: true }];
    }
    const isRemovable =
      spec.default === undefined && !['text', 'headers', 'boolean'].includes(spec.type);
    const removal = spec.unset === undefined ? '0' : unsetWord;
    return [
      flagKey(name),
      isRemovable ? { ...flag, parse: (typed) => flag.parse(typed || removal) } : flag,
    ];
  });
  return { ...flags, ...Object.fromEntries(changed) };
}

const formHints = (name: string, spec: OptionSpec): FormHints => ({
  label: optionLabel(name, spec),
  hint: spec.formHint ?? optionHint(spec, (value) => optionValueText(spec, value)),
  initial: spec.defaultVaries ? '' : optionValueText(spec, spec.default),
  rare: !spec.everyday,
  group: spec.heading,
  ...(spec.shellOnly && { shellOnly: true }),
  ...(spec.type === 'headers' && !spec.secret && { label: name, fromForm: headerPairs }),
  ...(spec.secret && { secret: true, fromForm: (typed: string) => [typed.trim()] }),
});

/** Formats a resource's options as text, to prefill a form in the terminal UI. */
export function typedValues(table: OptionTable, values: ValuesByName): Record<string, string> {
  return Object.fromEntries(
    Object.entries(table).map(([name, spec]) => [
      flagKey(name),
      optionValueText(spec, values[name]),
    ]),
  );
}

export function flagOf(spec: OptionSpec): Option<unknown> {
  const help = optionHelp(spec, (value) => optionValueText(spec, value));
  switch (spec.type) {
    case 'duration': {
      const time = duration(help, spec);
      if (spec.unset === undefined) {
        return time;
      }
      return { ...time, parse: (typed) => (typed === unsetWord ? spec.unset : time.parse(typed)) };
    }
    case 'size':
      return size(help, spec);
    case 'integer': {
      const number = integer(help, spec.min, spec.max);
      if (spec.placeholder !== 'percent') {
        return number;
      }
      const parse = (typed: string) => number.parse(withoutPercentSign(spec, typed));
      return { ...number, placeholder: 'percent', parse };
    }
    case 'choice':
      return choice('what', spec.choices, help);
    case 'boolean': {
      const yesOrNo = choice('yes|no', ['no', 'yes'], help);
      return { ...yesOrNo, parse: (typed) => yesOrNo.parse(typed) === 'yes' };
    }
    case 'text':
      if (spec.secret) {
        return { ...text('secret', `${help}. @FILE reads it from a file`), parse: readSecret };
      }
      return {
        ...text(spec.placeholder ?? 'text', help),
        parse: (typed) => checkLength(typed, spec.max),
      };
    case 'headers':
      if (spec.secret) {
        return repeated(
          'name:value',
          `${help}. Repeatable. @FILE reads one header from each line of a file. The value none removes all headers`,
        );
      }
      return repeated('name=value', `${help}; repeatable`);
  }
}

/**
 * Returns the secret itself, or the content of the file after an `@`. Other users of a machine can
 * see arguments.
 */
function readSecret(typed: string): string {
  return typed.startsWith('@') ? readSecretFile(typed.slice(1)).trim().replace(/\s+/g, ' ') : typed;
}

function readSecretFile(file: string): string {
  let text: string;
  try {
    text = fileTextOf(readSmallFile(file));
  } catch (error) {
    const { message } = error as Error;
    throw new CommandError(
      'usage',
      error instanceof NotTextError ? `${file}: ${message}.` : message,
    );
  }
  // An empty file is more likely a failed export than a wish to remove the secret.
  if (text.trim() === '') {
    throw new CommandError('usage', `${file} is empty.`);
  }
  return text;
}

/** Parses secret headers, each as `name: value` or `name=value`. An error never repeats them. */
function readSecretHeaders(typed: readonly string[]): Record<string, string> | undefined {
  const texts = typed.map((one) => (one.startsWith('@') ? readSecretFile(one.slice(1)) : one));
  // An unset variable of the shell must not remove the headers.
  if (texts.some((text) => text.trim() === '')) {
    throw new CommandError(
      'usage',
      'A webhook header is empty. To remove all headers, write none.',
    );
  }
  const lines = texts.flatMap((text) => (text === 'none' ? [] : (text.match(/\S.*/g) ?? [])));
  const headers = Object.fromEntries(
    lines.map((line) => /^(.+?)\s*[:=]\s*(.*?)\s*$/.exec(line)?.slice(1) ?? []),
  );
  if (Object.values(headers).filter(Boolean).length === lines.length) {
    return typed.length > 0 ? headers : undefined;
  }
  throw new CommandError('usage', "Write each header as 'Name: value', and each name only once.");
}

function checkLength(typed: string, max: number): string {
  const { length } = [...typed];
  if (length > max) {
    throw new CommandError('invalid_request', `At most ${max} characters, not ${length}.`);
  }
  return typed;
}

/** Converts parsed command-line flags to resource or message options under their REST names. */
export function readFlags<T extends OptionTable>(table: T, flags: ValuesByName): OptionPatch<T> {
  return mapOptions(table, ({ type, secret }, name) => {
    const value = flags[flagKey(name)];
    if (name === 'labels') {
      return parseHeaders((value ?? []) as readonly string[], '--label: ');
    }
    return type === 'headers'
      ? (secret ? readSecretHeaders : parseHeaders)(value as readonly string[])
      : value;
  }) as OptionPatch<T>;
}

/** Builds a table column for each resource option that the `ls` commands show. */
export function optionColumns(
  table: OptionTable,
): TableColumn<{ readonly options: ValuesByName }>[] {
  const listed = Object.entries(table).filter(([, spec]) => spec.listed);
  return listed.map(([name, spec]) => ({
    title: optionLabel(name, spec).toUpperCase(),
    isOptional: true,
    cell: ({ options }) => optionValueText(spec, options[name]),
  }));
}

/** Parses the `name=value` pairs of --header into message headers. @throws CommandError `usage` */
function parseHeaders(
  pairs: readonly string[],
  errorPrefix = '--header: ',
): Record<string, string> | undefined {
  if (pairs.length === 0) {
    return undefined;
  }
  const headers = new Map<string, string>();
  for (const pair of pairs) {
    const at = pair.indexOf('=');
    if (at < 1) {
      throw usageError(`${errorPrefix}"${startOf(pair)}" is not name=value.`);
    }
    const name = pair.slice(0, at);
    if (headers.has(name)) {
      throw usageError(
        `${errorPrefix}"${name}" is given twice; a message has one value for each name.`,
      );
    }
    headers.set(name, pair.slice(at + 1));
  }
  return Object.fromEntries(headers);
}

/**
 * Reads the headers of a form as values of --header. An emptied field gives `''`. @throws
 * CommandError `usage`
 */
function headerPairs(typed: string): string[] {
  if (typed === '') {
    return [''];
  }
  const lines = typed.split('\n').filter((line) => line.trim() !== '');
  const unquoted = (value: string) =>
    value.startsWith('"') && isJson(value) ? JSON.parse(value) : value;
  return Object.entries(parseHeaders(lines, '') ?? {}).map(
    ([name, value]) => `${name.trim()}=${unquoted(value)}`,
  );
}

/** The start of a malformed header, for an error. The rest may be a secret, such as a token. */
const startOf = (pair: string): string => pair.replace(/([:= ]|^.{16}).+/s, '$1…');
