import { encodingOf, signatureBytes, utf16TextOf } from '../../../proto/shared/text/text-file.ts';
import { usageError } from '../command-error.ts';

const utf8Bom = Buffer.from('\ufeff');

/**
 * Whether these first bytes of a stream are too few to tell UTF-8 from UTF-16. False as early as
 * possible, so that a short first line is not delayed.
 */
const isUndecided = (start: Buffer): boolean =>
  start.length < signatureBytes && /^(?:.?$|[\0\xef\xfe\xff]|.\0)/s.test(start.toString('latin1'));

export const withoutBom = (bytes: Buffer): Buffer =>
  bytes[0] === utf8Bom[0] && bytes.indexOf(utf8Bom) === 0 ? bytes.subarray(utf8Bom.length) : bytes;

/**
 * Converts UTF-8 or UTF-16 text to UTF-8 without a byte order mark. Returns other bytes unchanged.
 */
export function decodeText(bytes: Buffer): Buffer {
  const text = utf16TextOf(bytes);
  return text === undefined ? withoutBom(bytes) : Buffer.from(text);
}

/**
 * Converts a stream of UTF-8 or UTF-16 text to UTF-8 without a byte order mark.
 * @throws CommandError `usage` if it begins as UTF-16 and is not valid UTF-16
 */
export async function* decodeTextStream(
  pieces: AsyncIterable<Buffer>,
): AsyncGenerator<Buffer, void, undefined> {
  let start: Buffer = Buffer.alloc(0);
  let decoder: TextDecoder | undefined;
  let isKnown = false;
  for await (const piece of pieces) {
    if (isKnown) {
      yield decoder === undefined ? piece : decode(decoder, piece);
      continue;
    }
    start = Buffer.concat([start, piece]);
    if (isUndecided(start)) {
      continue;
    }
    isKnown = true;
    const encoding = encodingOf(start);
    if (encoding !== 'utf-8') {
      decoder = new TextDecoder(encoding, { fatal: true });
    }
    yield decoder === undefined ? withoutBom(start) : decode(decoder, start);
  }
  if (!isKnown) {
    yield decodeText(start);
  } else if (decoder !== undefined) {
    yield decode(decoder, undefined);
  }
}

/**
 * Converts one chunk of a text stream to UTF-8. Without a chunk, flushes the decoder at the end of
 * the input.
 */
function decode(decoder: TextDecoder, piece: Buffer | undefined): Buffer {
  try {
    return Buffer.from(
      piece === undefined ? decoder.decode() : decoder.decode(piece, { stream: true }),
    );
  } catch {
    throw usageError(
      `The input begins as ${decoder.encoding.toUpperCase()} text but has invalid bytes; save it as UTF-8.`,
    );
  }
}
