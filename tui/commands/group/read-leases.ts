import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { decodePieces } from '../parse/decode-text.ts';

/** The number of a line of stdin, from 1, that has no lease. */
export interface WrongLine {
  readonly wrongLine: number;
}

/**
 * Yields the leases in the arguments. `-` reads stdin: one lease per line, or the output of `receive --json`. Stops
 * after an invalid line.
 */
export async function* readLeases(
  typed: readonly string[],
  stdin: Readable,
): AsyncGenerator<string | WrongLine, void, undefined> {
  for (const lease of typed) {
    if (lease !== '-') {
      yield lease;
      continue;
    }
    let number = 0;
    for await (const line of createInterface({
      input: Readable.from(decodePieces(stdin)),
      crlfDelay: Number.POSITIVE_INFINITY,
    })) {
      number += 1;
      if (line.trim() === '') continue;
      const found = leaseOfLine(line.trim());
      yield found ?? { wrongLine: number };
      if (found === undefined) return;
    }
  }
}

/** Extracts the lease from a line. Returns undefined if it has none. */
function leaseOfLine(line: string): string | undefined {
  if (!line.startsWith('{')) return /^[\w.-]+$/.test(line) ? line : undefined;
  try {
    const { lease } = JSON.parse(line) as { lease?: unknown };
    return typeof lease === 'string' ? lease : undefined;
  } catch {
    return undefined;
  }
}
