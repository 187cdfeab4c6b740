import { usageError } from '../command-error.ts';

/** Parses the `name=value` pairs of --header into message headers. @throws CommandError `usage` */
export function parseHeaders(pairs: readonly string[]): Record<string, string> | undefined {
  if (pairs.length === 0) return undefined;
  const headers = new Map<string, string>();
  for (const pair of pairs) {
    const at = pair.indexOf('=');
    if (at < 1) throw usageError(`--header: "${pair}" is not name=value.`);
    const name = pair.slice(0, at);
    if (headers.has(name))
      throw usageError(`--header: "${name}" is given twice; a message has one value for each name.`);
    headers.set(name, pair.slice(at + 1));
  }
  return Object.fromEntries(headers);
}
