import { usageError } from '../command-error.ts';

const units = 'KMGT';

/** Parses a size such as `1048576`, `1MiB` or `1M` to a number of bytes. */
export function parseSize(text: string): number {
  const [, amount, unit = ''] = /^(\d{1,15})(?:([KMGT])(?:iB)?)?$/i.exec(text) ?? [];
  if (amount === undefined) throw usageError(`"${text}" is not a size; write it like 1000000, 64KiB, 10MiB or 1GiB.`);
  return Number(amount) * 1024 ** (unit === '' ? 0 : units.indexOf(unit.toUpperCase()) + 1);
}
