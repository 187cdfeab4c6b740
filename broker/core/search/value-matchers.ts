import {
  compareDecimals,
  compareTexts,
  type Decimal,
  decimalOf,
  decimalText,
} from '../../../proto/shared/text/decimal.ts';
import type { ParsedTerm } from '../../../proto/shared/text/search/search-term.ts';

export type WholeTerm = ParsedTerm & { readonly value: string };

export type TextMatcher = (text: string) => boolean;

/**
 * Tests for a term's value: an exact match, or a prefix match if the value ends in an unquoted `*`.
 */
export function textMatcher({ isQuoted, value }: WholeTerm): TextMatcher {
  const beginning = value.slice(0, -1);
  return !isQuoted && value.endsWith('*')
    ? (text) => text.startsWith(beginning)
    : (text) => text === value;
}

/**
 * Splits `>=5` into its operand, and a test of an order: negative for less, 0 for equal, positive
 * for greater.
 */
function comparisonOf(value: string): {
  readonly operand: string;
  readonly fits: (order: number) => boolean;
} {
  const operator = /^[<>]=?/.exec(value)?.[0] ?? '';
  const allowsEqual = operator !== '<' && operator !== '>';
  const allowsLess = operator.startsWith('<');
  const allowsGreater = operator.startsWith('>');
  const fits = (order: number) =>
    (order === 0 && allowsEqual) || (order < 0 && allowsLess) || (order > 0 && allowsGreater);
  return { operand: value.slice(operator.length), fits };
}

/** Reads the number on one side of a comparison or range. */
type OperandReader = (operand: string) => Decimal | undefined;

/**
 * Compares the text of a number with `wanted`, as `compareDecimals` does. Gives NaN for any other
 * text.
 */
function orderAgainst(wanted: Decimal): (text: string) => number {
  const rounded = Number(decimalText(wanted));
  return (text) => {
    // Most numbers are short integers. Rounding keeps their order, unless it makes the two equal.
    const difference = /^-?\d{1,15}$/.test(text) ? Number(text) - rounded : 0;
    if (difference) {
      return difference;
    }
    const found = decimalOf(text);
    return found === undefined ? Number.NaN : compareDecimals(found, wanted);
  };
}

/** Tests the text of a number against `5` or `>5`. Undefined if the value is neither. */
export function numberMatcher(
  value: string,
  operandOf: OperandReader = decimalOf,
): TextMatcher | undefined {
  const { operand, fits } = comparisonOf(value);
  const wanted = operandOf(operand);
  if (wanted === undefined) {
    return undefined;
  }
  const orderOf = orderAgainst(wanted);
  return (text) => fits(orderOf(text));
}

/**
 * Tests the text of a number against `5..9`, which includes both ends. Undefined if the value is no
 * rising range.
 */
export function rangeMatcher(
  value: string,
  operandOf: OperandReader = decimalOf,
): TextMatcher | undefined {
  const ends = value.split('..');
  const [from, to] = ends.map((end) => operandOf(end));
  if (
    ends.length !== 2 ||
    from === undefined ||
    to === undefined ||
    compareDecimals(from, to) > 0
  ) {
    return undefined;
  }
  const againstFrom = orderAgainst(from);
  const againstTo = orderAgainst(to);
  return (text) => againstFrom(text) >= 0 && againstTo(text) <= 0;
}

const isoDate = /^\d{4}-\d\d-\d\d/;

/** Tests the text of a date against `>2030-01-31`. Undefined if the value has no date. */
export function dateMatcher(value: string): TextMatcher | undefined {
  const { operand, fits } = comparisonOf(value);
  if (!isoDate.test(operand)) {
    return undefined;
  }
  return (text) => isoDate.test(text) && fits(compareTexts(text, operand));
}
