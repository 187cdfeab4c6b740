// Finds the limit above or below which the numbers of one set of messages lie, and those of another
// set do not.
import { type MessageTerms, rangeOf } from './trait-predicates.ts';

export interface NumberRange {
  readonly term: string;
  /** The number of limits that were tried for it. */
  readonly tries: number;
}

/** A field with fewer different numbers is a code. Its values are traits by themselves. */
const distinctMin = 8;
/** A smaller difference in size only reflects a longer value or one more field. */
const sizeDifferenceMin = 64;

/** The best range of a field in each direction. */
export function rangesOf(
  field: string,
  suspects: readonly MessageTerms[],
  others: readonly MessageTerms[],
): NumberRange[] {
  if (field === 'size' && Math.abs(medianSize(suspects) - medianSize(others)) < sizeDifferenceMin) {
    return [];
  }
  return [1, -1].flatMap((sign) => {
    const pointsOf = (messages: readonly MessageTerms[], weight: number) =>
      messages.flatMap(({ numbers }) => {
        const own = numbers.get(field)?.map((number) => sign * number);
        return own ? [{ value: Math.max(...own), weight }] : [];
      });
    const points = [
      ...pointsOf(suspects, 1 / suspects.length),
      ...pointsOf(others, -1 / others.length),
    ];
    const tries = new Set(points.map(({ value }) => value)).size;
    const limit = tries >= distinctMin || field === 'size' ? bestLimit(points) : undefined;
    if (limit === undefined) {
      return [];
    }
    const term = rangeOf(field, sign > 0 ? { from: limit } : { to: 0 - limit });
    return term === undefined ? [] : [{ term, tries }];
  });
}

export const medianOf = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[values.length >> 1]!;

const medianSize = (messages: readonly MessageTerms[]): number =>
  medianOf(messages.map(({ numbers }) => numbers.get('size')?.[0] ?? 0));

/**
 * The limit from which on the points have the largest sum of weights. It leaves at least one point
 * out.
 */
function bestLimit(
  points: { readonly value: number; readonly weight: number }[],
): number | undefined {
  points.sort((a, b) => b.value - a.value);
  let best = { sum: 0, index: -1 };
  let sum = 0;
  for (const [index, { value, weight }] of points.entries()) {
    sum += weight;
    if (sum > best.sum && value > (points[index + 1]?.value ?? value)) {
      best = { sum, index };
    }
  }
  return best.index < 0
    ? undefined
    : roundestIn(points[best.index + 1]!.value, points[best.index]!.value);
}

/** The number with the fewest digits that is above `low`, and at most `high`. */
function roundestIn(low: number, high: number): number | undefined {
  if (!Number.isFinite(high - low)) {
    return undefined;
  }
  const largest = Math.ceil(Math.log10(Math.max(Math.abs(low), Math.abs(high))));
  for (let exponent = largest; exponent > largest - 15; exponent--) {
    const round = Number(`${Math.floor(high / 10 ** exponent)}e${exponent}`);
    if (round > low && round <= high) {
      return round;
    }
  }
  return undefined;
}
