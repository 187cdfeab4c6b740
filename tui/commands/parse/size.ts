import { parseByteSize } from '../../../proto/shared/text/parse-size.ts';
import { usageError } from '../command-error.ts';

/** Parses a size such as `1048576`, `1MiB` or `1M` to a number of bytes. */
export function parseSize(text: string): number {
  const bytes = parseByteSize(text);
  if (bytes === undefined) {
    throw usageError(
      `"${text}" is not a size; write it like 1000000, 64KiB, 10MiB or 1GiB, with a whole number.`,
    );
  }
  return bytes;
}
