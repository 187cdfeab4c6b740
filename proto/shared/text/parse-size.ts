const units = 'KMGT';

/** Parses `1048576`, `1MiB` or `1M` into bytes. Undefined if the text is invalid. */
export function parseByteSize(typed: string): number | undefined {
  const [, amount, unit = ''] = /^(\d{1,15})(?:([KMGT])(?:iB)?)?$/i.exec(typed) ?? [];
  if (amount === undefined) {
    return undefined;
  }
  return Number(amount) * 1024 ** (unit === '' ? 0 : units.indexOf(unit.toUpperCase()) + 1);
}
