import { runInNewContext } from 'node:vm';
import { limits } from '../../proto/limits.ts';
import { bytesText, durationText, thousandsText } from '../text/number-text.ts';

/** The limits for decoding one payload. */
export const decodingLimits = {
  /** The size after decompression, and the size as JSON. */
  bytes: limits.payloadBytesMax,
  depth: 64,
  /** Each value takes about a hundred bytes of memory, although one byte may encode it. */
  values: 500_000,
  ms: 2_000,
} as const;

/** The reasons for not decoding a payload that several formats share. */
export const failureReasons = {
  tooLarge: `it expands to more than ${bytesText(decodingLimits.bytes)}`,
  tooDeep: `it has more than ${decodingLimits.depth} levels`,
  tooManyValues: `it has more than ${thousandsText(decodingLimits.values)} values`,
  tooSlow: `it takes longer than ${durationText(decodingLimits.ms)}`,
  cutShort: 'it ends too early',
  wrongSize: 'its size does not match its content',
  invalidString: 'a string is not UTF-8',
} as const;

/** Counts the values of one payload while they are read. */
export class ValueCounter {
  #count = 0;

  /** Counts a value, and throws if there are too many. */
  add(): void {
    this.#count += 1;
    if (this.#count > decodingLimits.values) {
      throw new Error(failureReasons.tooManyValues);
    }
  }
}

/** Runs synchronous work, and interrupts it with an error at the time limit. */
export function runWithTimeLimit<T>(work: () => T, ms: number = decodingLimits.ms): T {
  return runInNewContext('work()', { work }, { timeout: ms });
}

/** Our reason for each code or text of a library's error. */
const knownErrors: readonly (readonly [RegExp, string])[] = [
  [/ERR_BUFFER_TOO_LARGE/, failureReasons.tooLarge],
  [/ERR_SCRIPT_EXECUTION_TIMEOUT/, failureReasons.tooSlow],
  [/ERR_ENCODING_INVALID_ENCODED_DATA/, failureReasons.invalidString],
  [/max(imum)? (nesting )?depth/i, failureReasons.tooDeep],
  [
    /unexpected end|index out of range|outside the bounds|invalid NaN size/i,
    failureReasons.cutShort,
  ],
  [/extra data/i, failureReasons.wrongSize],
];

/** Says why a decoder has failed. */
export function failureReasonOf(error: unknown): string {
  const { code, message } = error as NodeJS.ErrnoException;
  return knownErrors.find(([pattern]) => pattern.test(`${code} ${message}`))?.[1] ?? message;
}
