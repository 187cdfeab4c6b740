import {
  groupOptions,
  mapOptions,
  type OptionSpec,
  type OptionTable,
  optionHint,
  withDefaults,
} from '../../proto/options.ts';
import type { Option } from '../commands/option.ts';
import { flagOf, optionLabel, typedText } from '../commands/option-flags.ts';
import { FieldProblem, type FieldSpec, type FormSubject } from './form-spec.ts';

/** Option values under their REST names. */
export type Settings = Readonly<Record<string, unknown>>;

const { overflow: _, ...withoutOverflow } = groupOptions;
/** The options in a subscription's forms. It has no choice of overflow, because one subscription cannot refuse a publish. */
export const subscriptionOptions: OptionTable = withoutOverflow;

/** One field for each option. It starts with the current value, or with the default. */
export function optionFields(
  table: OptionTable,
  currentOf?: (subject: FormSubject) => Settings | undefined,
): FieldSpec[] {
  return Object.entries(table).map(([name, spec]) => ({
    ...fieldOf(name, spec),
    initial: (subject) => typedText(spec, currentOf?.(subject)?.[name] ?? spec.default),
  }));
}

export function fieldOf(name: string, spec: OptionSpec): FieldSpec {
  const describe = optionHint(spec, (value) => typedText(spec, value));
  const field = optionField(optionLabel(name, spec), { ...flagOf(spec), describe });
  return spec.default === undefined ? { ...field, hint: `optional: ${field.hint}` } : field;
}

/** The field for a flag of a command. */
export function optionField(label: string, { choices, describe }: Option<unknown>): FieldSpec {
  return {
    label: label[0]!.toUpperCase() + label.slice(1),
    hint: describe[0]!.toLowerCase() + describe.slice(1),
    ...(choices === undefined ? {} : { choices }),
  };
}

/** Reads the fields from index `first` on, and returns the values that differ from `current`. @throws FieldProblem */
export function readChanged(
  table: OptionTable,
  values: readonly string[],
  first: number,
  current: Settings = withDefaults(table),
): Settings {
  return mapOptions(table, (spec, name) => {
    const field = first + Object.keys(table).indexOf(name);
    const isUnchanged = (values[field] ?? '').trim() === typedText(spec, current[name]).trim();
    return isUnchanged ? undefined : readOption(flagOf(spec), values, field);
  });
}

/** @throws FieldProblem */
export function readOption<V>(option: Option<V>, values: readonly string[], field: number): V {
  try {
    return option.parse((values[field] ?? '').trim()) as V;
  } catch (error) {
    throw new FieldProblem(field, (error as Error).message);
  }
}
