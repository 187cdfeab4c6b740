// The facts that a row in a table of options can hold. The tables are in options.ts,
// schedule-options.ts and quotas.ts.

/** The headings of options in `--help` and in forms, in their order. */
export const optionHeadings = ['Expiry', 'Retries', 'Limits', 'Order', 'Webhook'] as const;

/** The longest label that leaves space in a form for the values and the list of headings. */
export const labelLengthMax = 16;

interface OptionBase {
  /** The option's one-line description. A form shows it below the fields. */
  readonly summary: string;
  /** The option's longer description, for `--help` and the reference pages. */
  readonly details?: string;
  /**
   * The option's display name in forms and `info` output, if it differs from its flag. See
   * `labelLengthMax`.
   */
  readonly label?: string;
  /** The heading above the option. Options without one come first. */
  readonly heading?: (typeof optionHeadings)[number];
  /** Forms always show the option. The others appear under "more". */
  readonly everyday?: true;
  /** Forms leave the option out. */
  readonly shellOnly?: true;
  /** The explanation in a form, if it differs from the summary and default. */
  readonly formHint?: string;
  /** The default depends on other options, so a form does not fill it in. */
  readonly defaultVaries?: true;
  /** The value's name in `--help`, if it differs from the usual one for the type. */
  readonly placeholder?: string;
  /** Help text that explains what setting the option to 0 means. */
  readonly zero?: string;
  /**
   * The value that removes the option, if 0 has another meaning. On the command line it is the word
   * `default`.
   */
  readonly unset?: number;
  /** The option has no effect unless one of these is set. */
  readonly needs?: readonly string[];
  /** Lists show the option as a column, if a listed item has it set. */
  readonly listed?: true;
  /** The feature level that the cluster needs for this option, if that is above `minFeatureLevel`. */
  readonly level?: number;
  /** The option can be chosen only at creation. */
  readonly fixed?: true;
  /**
   * Only a queue can choose the option. A subscription always has this value, and its forms leave
   * the option out.
   */
  readonly subscriptionValue?: string | number | boolean;
  /**
   * A subscription that reads several partitions cannot have the option, because each would enforce
   * it separately.
   */
  readonly singlePartition?: true;
  /**
   * The option stays as it is if a definitions file leaves it out. Other options return to their
   * default.
   */
  readonly keptIfAbsent?: true;
  /** The option can be set, but no response contains it. */
  readonly secret?: true;
}

/**
 * The type, default and help of a queue, topic or message option. Durations are milliseconds, sizes
 * are bytes. An option without a default is absent until it is set.
 */
export type OptionSpec = OptionBase &
  (
    | {
        readonly type: 'duration' | 'size' | 'integer';
        readonly min: number;
        readonly max: number;
        readonly default?: number;
      }
    | {
        readonly type: 'text';
        readonly min?: number;
        readonly max: number;
        readonly default?: never;
      }
    | { readonly type: 'choice'; readonly choices: readonly string[]; readonly default?: string }
    | { readonly type: 'boolean'; readonly default?: boolean }
    | { readonly type: 'headers'; readonly max?: number; readonly default?: never }
  );

/**
 * Options by their name in REST and the SDK. The flag is that name without its unit:
 * `dedupWindowMs` is `--dedup-window`.
 */
export type OptionTable = Readonly<Record<string, OptionSpec>>;

/** The word for the value that removes an option. */
export const unsetWord = 'default';

/** Removes the sign that a typed percentage may end with. */
export const withoutPercentSign = ({ placeholder }: OptionSpec, typed: string): string =>
  placeholder === 'percent' ? typed.replace(/ ?%$/, '') : typed;

/**
 * An option's summary and default as one line of help. `format` writes a value as a user would type
 * it.
 */
export function optionHint(
  { summary, zero, default: value }: OptionSpec,
  format: (value: unknown) => string,
): string {
  if (value === undefined) {
    return summary;
  }
  const zeroHint = zero === undefined ? '' : `, ${value === 0 ? '' : '0: '}${zero}`;
  return `${summary}; default ${format(value)}${zeroHint}`;
}

/** An option's full help text: summary, default and details. */
export function optionHelp(spec: OptionSpec, format: (value: unknown) => string): string {
  return optionHint(spec, format) + (spec.details === undefined ? '' : `. ${spec.details}`);
}
