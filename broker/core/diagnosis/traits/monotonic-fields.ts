// Times and ids that merely grow set any two periods apart, and explain nothing.
import { instantOf } from '../../../../proto/shared/diagnosis/format-text.ts';
import { isValueTerm, type MessageTerms, valueIn } from './trait-predicates.ts';

type Value = string | number;

/**
 * A time that differs from that of the send by less than this part is a stamp or a deadline. That
 * is about two days.
 */
const stampPart = 1e-4;
/** The numbers that a stamp counts in one ms: seconds, ms, microseconds or nanoseconds. */
const stampUnits = [0.001, 1, 1_000, 1_000_000];

/**
 * The messages are cut into so many periods. Senders run side by side, so neighbouring periods may
 * overlap.
 */
const periods = { count: 30, overlapping: 3 };
const stepsMin = 3;
/** The share of the messages that may have an old value, because somebody sent them again. */
const returnsMax = 0.01;

/** Whether a field holds the time of the send, or a value that goes up and never comes back. */
export function isMonotonicField(field: string, messages: readonly MessageTerms[]): boolean {
  const found = messages
    .flatMap((message) =>
      valuesOf(message, field).map((value) => ({ value, sentAt: message.sentAt })),
    )
    .sort((a, b) => a.sentAt - b.sentAt);
  const stamps = found.filter(({ value, sentAt }) => isStamp(value, sentAt));
  return 2 * stamps.length > found.length || neverReturns(found.map(({ value }) => value));
}

/** A message's first value in the field, if it has one. */
function valuesOf({ terms }: MessageTerms, field: string): Value[] {
  const start = `${field}:`;
  for (const term of terms) {
    if (!term.startsWith(start) || !isValueTerm(term)) {
      continue;
    }
    const text = valueIn(term).replace(/^"|"$/g, '');
    return [Number.isNaN(Number(text)) ? text : Number(text)];
  }
  return [];
}

function isStamp(value: Value, sentAt: number): boolean {
  const stampWithinMs = stampPart * sentAt;
  if (typeof value === 'number') {
    return stampUnits.some((unit) => Math.abs(value / unit - sentAt) < stampWithinMs);
  }
  const day = /^\d{4}-\d\d-\d\d/.exec(value)?.[0];
  return (
    day !== undefined &&
    day > instantOf(sentAt - stampWithinMs) &&
    day < instantOf(sentAt + stampWithinMs)
  );
}

const order = (a: Value, b: Value): number => Number(a > b) - Number(a < b);

/**
 * Whether the values go up in steps, and hardly ever come back. A flood of one value squeezes the
 * others into a few periods, which may overlap. So the others are also judged alone.
 */
function neverReturns(values: readonly Value[]): boolean {
  const { steps, comesBack } = courseOf(values);
  return steps >= stepsMin && !comesBack && !courseOf(withoutCommonest(values)).comesBack;
}

function withoutCommonest(values: readonly Value[]): Value[] {
  const groups = [...Map.groupBy(values, (value) => value).values()];
  const [largest = []] = groups.sort((a, b) => b.length - a.length);
  return values.filter((value) => value !== largest[0]);
}

/** Counts the rises from one period to the next, and says whether old values come back. */
function courseOf(values: readonly Value[]): { steps: number; comesBack: boolean } {
  const length = Math.ceil(values.length / periods.count);
  const medians: Value[] = [];
  let returns = 0;
  for (let from = 0; from < values.length; from += length) {
    const own = values.slice(from, from + length).sort(order);
    const passed = medians.at(-periods.overlapping);
    if (passed !== undefined) {
      returns += own.filter((value) => value < passed).length;
    }
    medians.push(own[own.length >> 1]!);
  }

  const steps = medians.filter((median, index) => index > 0 && median > medians[index - 1]!).length;
  return { steps, comesBack: returns > returnsMax * values.length };
}
