import { durationText, sizeText } from '../text/number-text.ts';
import { usageError } from './command-error.ts';
import { parseDuration } from './parse/duration.ts';
import { parseSize } from './parse/size.ts';

/** The kinds of resources whose names a shell can complete. */
export const resourceNameKinds = [
  'queue',
  'topic',
  'sub',
  'schedule',
  'node',
  'user',
  'context',
] as const;
export type ResourceNameKind = (typeof resourceNameKinds)[number];

/** How an argument or option appears in a form on the screen. */
export interface FormHints {
  /** The label of the form field. Default: the option's or argument's key, split into words. */
  readonly label?: string;
  /** The explanation shown with the form field. Default: the command line's help text. */
  readonly hint?: string;
  /** The form field's default value, as a user would type it. */
  readonly initial?: string;
  /** Whether the form field is rarely needed, and hidden until the user opens "more". */
  readonly rare?: boolean;
  /** The heading above the option, in `--help` and under "more" in a form. */
  readonly group?: string | undefined;
  readonly required?: boolean;
  readonly multiline?: boolean;
  /** Whether the form takes a list with one value in each line, so that values may have spaces. */
  readonly onePerLine?: boolean;
  /** Whether the form hides the value, in its field and in the equivalent command line. */
  readonly secret?: boolean;
  /**
   * Whether the option or argument exists only on the command line, with no form field in the
   * terminal UI.
   */
  readonly shellOnly?: boolean;
  /** Converts the text of the field to values for the command line. @throws CommandError `usage` */
  readonly fromForm?: (typed: string) => string[];
}

/** Defines one `--option` of a command. `V` is the type of its parsed value. */
export interface Option<V> extends FormHints {
  readonly describe: string;
  /**
   * The name of the option's value in help, such as `file` in `--ca <file>`. An on/off flag has
   * none.
   */
  readonly placeholder?: string;
  /** The option's one-letter alias, such as `f` for `-f`. */
  readonly short?: string;
  readonly choices?: readonly string[];
  /** The kind of resource that the value names, for shell completion. */
  readonly names?: ResourceNameKind;
  /** Whether the option may be given more than once. The command then gets a list of values. */
  readonly repeatable?: boolean;
  /** Makes one value of an option that is given twice. Without it, two values are refused. */
  readonly join?: (earlier: string, later: string) => string;
  /** The value if the option is not given. */
  readonly absent: V;
  /** Parses the text that the user typed as the option's value. @throws CommandError `usage` */
  readonly parse: (typed: string) => unknown;
}

export type OptionSet = Readonly<Record<string, Option<unknown>>>;
export type ValuesOf<S extends OptionSet> = {
  readonly [K in keyof S]: S[K] extends Option<infer V> ? V : never;
};

type Maybe<V> = Option<V | undefined>;
const asTyped = (typed: string): string => typed;

export const flag = (
  describe: string,
  more: FormHints & { short?: string } = {},
): Option<boolean> => ({
  describe,
  absent: false,
  parse: () => true,
  ...more,
});

export const text = (
  placeholder: string,
  describe: string,
  more: FormHints & Pick<Option<unknown>, 'short' | 'names' | 'join'> = {},
): Maybe<string> => ({
  describe,
  placeholder,
  absent: undefined,
  parse: asTyped,
  ...more,
});

interface NumberRange {
  readonly min?: number;
  readonly max?: number;
}

/** An option such as `30s`, parsed to milliseconds. */
export const duration = (describe: string, range: NumberRange = {}): Maybe<number> => ({
  describe,
  placeholder: 'time',
  absent: undefined,
  parse: within(parseDuration, durationText, range),
});

/** An option such as `64KiB`, parsed to bytes. */
export const size = (describe: string, range: NumberRange = {}): Maybe<number> => ({
  describe,
  placeholder: 'size',
  absent: undefined,
  parse: within(parseSize, sizeText, range),
});

/**
 * Defines a command-line option that takes an integer of at least `min` and, if given, at most
 * `max`.
 */
export const integer = (describe: string, min = 1, max?: number): Maybe<number> => ({
  describe,
  placeholder: 'n',
  absent: undefined,
  parse: integerFrom(min, max),
});

export const choice = <const C extends string>(
  placeholder: string,
  choices: readonly C[],
  describe: string,
): Maybe<C> => ({ describe, placeholder, choices, absent: undefined, parse: oneOf(choices) });

/** An option that may be given more than once. */
export const repeated = (placeholder: string, describe: string): Option<readonly string[]> => ({
  describe,
  placeholder,
  repeatable: true,
  absent: [],
  parse: asTyped,
});

function within(
  parse: (typed: string) => number,
  show: (value: number) => string,
  { min = 0, max = Number.MAX_SAFE_INTEGER }: NumberRange,
): (typed: string) => number {
  return (typed) => {
    const value = parse(typed);
    if (value >= min && value <= max) {
      return value;
    }
    throw usageError(`From ${show(min)} to ${show(max)}, not ${typed}.`);
  };
}

function integerFrom(min: number, max = Number.MAX_SAFE_INTEGER): (typed: string) => number {
  const range = max === Number.MAX_SAFE_INTEGER ? `from ${min} on` : `from ${min} to ${max}`;
  return (typed) => {
    const value = Number(typed);
    if (/^\d+$/.test(typed) && value >= min && value <= max) {
      return value;
    }
    throw usageError(`"${typed}" is not a whole number ${range}.`);
  };
}

function oneOf(choices: readonly string[]): (typed: string) => string {
  return (typed) => {
    if (choices.includes(typed)) {
      return typed;
    }
    throw usageError(`"${typed}" is none of ${choices.join(', ')}.`);
  };
}

/** A positional argument of a command. */
export interface Argument<V> extends FormHints {
  readonly describe: string;
  readonly arity: 'one' | 'optional' | 'many' | 'any';
  readonly choices?: readonly string[];
  /** The kind of resource that the value names, for shell completion. */
  readonly names?: ResourceNameKind | undefined;
  /** The argument's name in help, if it is not its key. */
  readonly shownAs?: string;
  readonly check?: (typed: string) => unknown;
  /** Carries the type of the argument's parsed value for type inference. Never set at run time. */
  readonly value?: V;
}

export type ArgumentSet = Readonly<Record<string, Argument<unknown>>>;
export type ArgumentsOf<S extends ArgumentSet> = {
  readonly [K in keyof S]: S[K] extends Argument<infer V> ? V : never;
};

export const one = (describe: string, names?: ResourceNameKind): Argument<string> => ({
  describe,
  arity: 'one',
  names,
});
export const optional = (
  describe: string,
  names?: ResourceNameKind,
): Argument<string | undefined> => ({
  describe,
  arity: 'optional',
  names,
});
/** An argument with one or more values. It must come last. */
export const many = (describe: string): Argument<readonly string[]> => ({
  describe,
  arity: 'many',
});
/** An argument with zero or more values. It must come last. */
export const any = (describe: string, names?: ResourceNameKind): Argument<readonly string[]> => ({
  describe,
  arity: 'any',
  names,
});

/** Defines a required positional argument that takes an integer of at least `min`. */
export const oneInteger = (describe: string, min: number): Argument<number> => ({
  describe,
  arity: 'one',
  check: integerFrom(min),
});

export const optionalChoice = <const C extends string>(
  choices: readonly C[],
  describe: string,
): Argument<C | undefined> => ({ describe, arity: 'optional', choices, check: oneOf(choices) });
