import { isJson } from '../../text/payload-text.ts';
import { usageError } from '../command-error.ts';

/** Parses the `name=value` pairs of --header into message headers. @throws CommandError `usage` */
export function parseHeaders(pairs: readonly string[], place = '--header: '): Record<string, string> | undefined {
  if (pairs.length === 0) return undefined;
  const headers = new Map<string, string>();
  for (const pair of pairs) {
    const at = pair.indexOf('=');
    if (at < 1) throw usageError(`${place}"${pair}" is not name=value.`);
    const name = pair.slice(0, at);
    if (headers.has(name)) throw usageError(`${place}"${name}" is given twice; a message has one value for each name.`);
    headers.set(name, pair.slice(at + 1));
  }
  return Object.fromEntries(headers);
}

/** Reads the headers of a form as values of --header. An emptied field gives `''`. @throws CommandError `usage` */
export function headerPairs(typed: string): string[] {
  if (typed === '') return [''];
  const lines = typed.split('\n').filter((line) => line.trim() !== '');
  const unquoted = (value: string) => (value.startsWith('"') && isJson(value) ? JSON.parse(value) : value);
  return Object.entries(parseHeaders(lines, '') ?? {}).map(([name, value]) => `${name.trim()}=${unquoted(value)}`);
}
