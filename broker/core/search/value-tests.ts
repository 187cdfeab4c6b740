import type { Term } from '../../../proto/text/search-term.ts';

export type WholeTerm = Term & { readonly value: string };

export type TextTest = (text: string) => boolean;

/** Tests for a term's value: an exact match, or a prefix match if the value ends in an unquoted `*`. */
export function textTest({ isQuoted, value }: WholeTerm): TextTest {
  const beginning = value.slice(0, -1);
  return !isQuoted && value.endsWith('*') ? (text) => text.startsWith(beginning) : (text) => text === value;
}

/** Splits `>=5` into its operand, and a test of an order: negative for less, 0 for equal, positive for greater. */
function comparisonOf(value: string): { readonly operand: string; readonly fits: (order: number) => boolean } {
  const operator = /^[<>]=?/.exec(value)?.[0] ?? '';
  const allowsEqual = operator !== '<' && operator !== '>';
  const fits = (order: number) => (order === 0 ? allowsEqual : operator.startsWith(order < 0 ? '<' : '>'));
  return { operand: value.slice(operator.length), fits };
}

const orderOfTexts = (a: string, b: string): number => Number(a > b) - Number(a < b);

/** Tests the text of a number against `5` or `>5`. Undefined if the value is neither. */
export function numberTest(value: string): TextTest | undefined {
  const { operand, fits } = comparisonOf(value);
  const wanted = decimalOf(operand);
  if (wanted === undefined) return undefined;
  return (text) => {
    const found = decimalOf(text);
    return found !== undefined && fits(orderOfDecimals(found, wanted));
  };
}

const isoDate = /^\d{4}-\d\d-\d\d/;

/** Tests the text of a date against `>2030-01-31`. Undefined if the value has no date. */
export function dateTest(value: string): TextTest | undefined {
  const { operand, fits } = comparisonOf(value);
  if (!isoDate.test(operand)) return undefined;
  return (text) => isoDate.test(text) && fits(orderOfTexts(text, operand));
}

/** The number `sign × 0.digits × 10^exponent`. JavaScript's own numbers would round long ids. */
interface Decimal {
  readonly sign: number;
  /** The digits, without zeros at either end. */
  readonly digits: string;
  readonly exponent: number;
}

function decimalOf(text: string): Decimal | undefined {
  const [, minus, whole, fraction = '', power = '0'] = /^(-?)(\d+)(?:\.(\d+))?(?:e([+-]?\d+))?$/i.exec(text) ?? [];
  if (whole === undefined) return undefined;
  const all = whole + fraction;
  const start = all.search(/[1-9]/);
  if (start < 0) return { sign: 0, digits: '', exponent: 0 };
  let end = all.length;
  while (all[end - 1] === '0') end -= 1;
  return { sign: minus ? -1 : 1, digits: all.slice(start, end), exponent: whole.length - start + Number(power) };
}

function orderOfDecimals(a: Decimal, b: Decimal): number {
  if (a.sign !== b.sign) return a.sign - b.sign;
  return a.sign * (a.exponent - b.exponent || orderOfTexts(a.digits, b.digits));
}
