/** The number `sign × 0.digits × 10^exponent`. JavaScript's own numbers would round long ids. */
export interface Decimal {
  readonly sign: number;
  /** The digits, without zeros at either end. */
  readonly digits: string;
  readonly exponent: number;
}

/** Reads a number such as `-12.50` or `1e400`. Undefined for any other text. */
export function decimalOf(text: string): Decimal | undefined {
  const [, minus, whole, fraction = '', power = '0'] =
    /^(-?)(\d+)(?:\.(\d+))?(?:e([+-]?\d+))?$/i.exec(text) ?? [];
  if (whole === undefined) {
    return undefined;
  }
  const all = whole + fraction;
  const start = all.search(/[1-9]/);
  if (start < 0) {
    return { sign: 0, digits: '', exponent: 0 };
  }
  const end = all.search(/[1-9]0*$/) + 1;
  return {
    sign: minus ? -1 : 1,
    digits: all.slice(start, end),
    exponent: whole.length - start + Number(power),
  };
}

export const compareTexts = (a: string, b: string): number => Number(a > b) - Number(a < b);

/** Negative if `a` is less than `b`, 0 if they are equal, and positive if it is greater. */
export function compareDecimals(a: Decimal, b: Decimal): number {
  if (a.sign !== b.sign) {
    return a.sign - b.sign;
  }
  return a.sign * (a.exponent - b.exponent || compareTexts(a.digits, b.digits));
}

/** A number with more zeros than this is written with an exponent. */
const zerosMax = 20;

/** Writes a number. Equal numbers get the same text, however they were written. */
export function decimalText({ sign, digits, exponent }: Decimal): string {
  if (sign === 0) {
    return '0';
  }
  const minus = sign < 0 ? '-' : '';
  const zerosAfter = exponent - digits.length;
  if (zerosAfter > zerosMax || -exponent > zerosMax) {
    return `${minus}${digits}e${zerosAfter}`;
  }
  if (zerosAfter >= 0) {
    return `${minus}${digits}${'0'.repeat(zerosAfter)}`;
  }
  if (exponent <= 0) {
    return `${minus}0.${'0'.repeat(-exponent)}${digits}`;
  }
  return `${minus}${digits.slice(0, exponent)}.${digits.slice(exponent)}`;
}
