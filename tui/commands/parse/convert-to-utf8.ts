import { encodingOf } from '../../../proto/shared/text/text-file.ts';
import { usageError } from '../command-error.ts';

const utf8Bom = Buffer.from('\ufeff');
const utf16BomBytes = 2;

export const withoutBom = (bytes: Buffer): Buffer =>
  bytes[0] === utf8Bom[0] && bytes.indexOf(utf8Bom) === 0 ? bytes.subarray(utf8Bom.length) : bytes;

/**
 * Converts a stream that begins with the byte order mark of UTF-16 to UTF-8. Any other stream keeps
 * its bytes.
 * @throws CommandError `usage` if it begins as UTF-16 and is not valid UTF-16
 */
export async function* convertToUtf8(
  pieces: AsyncIterable<Buffer>,
): AsyncGenerator<Buffer, void, undefined> {
  let decoder: TextDecoder | undefined;
  let start: Buffer = Buffer.alloc(0);
  for await (const piece of pieces) {
    if (decoder !== undefined) {
      yield convert(decoder, piece);
      continue;
    }
    start = Buffer.concat([start, piece]);
    if (start.length >= utf16BomBytes) {
      decoder = new TextDecoder(encodingOf(start), { fatal: true });
      yield convert(decoder, start);
    }
  }
  yield decoder === undefined ? start : convert(decoder, Buffer.alloc(0), { stream: false });
}

function convert(decoder: TextDecoder, piece: Buffer, options = { stream: true }): Buffer {
  // A line that is not UTF-8 is a payload of bytes.
  if (decoder.encoding === 'utf-8') {
    return piece;
  }

  try {
    return Buffer.from(decoder.decode(piece, options));
  } catch {
    throw usageError(
      `The input begins as ${decoder.encoding.toUpperCase()} text but has invalid bytes; save it as UTF-8.`,
    );
  }
}
