import { createReadStream } from 'node:fs';
import { errorCatalogue } from '../../../proto/error-catalogue.ts';
import { limits } from '../../../proto/limits.ts';
import { nulError } from '../../../proto/shared/text/text-file.ts';
import { CommandError, usageError } from '../command-error.ts';
import { convertToUtf8, withoutBom } from './convert-to-utf8.ts';

export interface PayloadSource {
  /** The payload itself, or `-` for stdin. */
  readonly argument: string | undefined;
  readonly file: string | undefined;
  readonly stdin: AsyncIterable<Uint8Array | string>;
  /**
   * Whether stdin is a pipe or a file. It is then read if there is neither an argument nor a file.
   */
  readonly isPiped?: boolean;
}

/**
 * Reads one whole message payload from an argument, a file or stdin.
 * @throws CommandError `usage`, `file_unreadable`, `payload_too_large`
 */
export function readPayload(source: PayloadSource): Promise<Buffer> {
  return readAtMost(open(source), limits.payloadBytesMax, payloadTooLarge);
}

/**
 * Refuses an empty file or stdin for a payload that replaces another. The program that should have
 * written it has probably failed.
 */
export function refuseEmptyInput(
  payload: Uint8Array | undefined,
  argument: string | undefined,
): void {
  if (payload?.length === 0 && argument !== '') {
    throw usageError("The file or stdin is empty. For an empty payload, give '' as the argument.");
  }
}

/**
 * Reads a stream to its end. Throws the error of `tooLarge` as soon as it has more than `bytesMax`.
 */
export async function readAtMost(
  stream: PayloadSource['stdin'],
  bytesMax: number,
  tooLarge: () => Error,
) {
  const pieces: Buffer[] = [];
  let size = 0;
  for await (const piece of stream) {
    pieces.push(Buffer.from(piece));
    size += pieces.at(-1)!.length;
    if (size > bytesMax) {
      throw tooLarge();
    }
  }
  return Buffer.concat(pieces);
}

/** A line of the input that is a payload. */
export interface PayloadLine {
  /** The line number, from 1. Blank lines count too. */
  readonly number: number;
  readonly bytes: Uint8Array;
  /** The size of this input line's payload, in bytes. */
  readonly length: number;
}

/**
 * Yields the non-blank lines without their line ends, grouped as they arrived. Reading may stop at
 * a line that exceeds `bytesMax`.
 * @throws CommandError `usage`, `file_unreadable`
 */
export async function* readPayloadLines(
  source: PayloadSource,
  bytesMax: number = limits.payloadBytesMax,
): AsyncGenerator<PayloadLine[], void, undefined> {
  let rest: Buffer = Buffer.alloc(0);
  let number = 0;
  for await (const piece of convertToUtf8(open(source))) {
    const whole = rest.length === 0 ? piece : Buffer.concat([rest, piece]);
    refuseNul(whole, number);
    const end = whole.lastIndexOf('\n') + 1;
    const { lines, count } = splitLines(whole.subarray(0, end), number);
    number += count;
    if (lines.length > 0) {
      yield lines;
    }
    rest = whole.subarray(end);
    // One extra byte is allowed for the carriage return of a CRLF.
    if (rest.length > bytesMax + 1) {
      yield [{ number: number + 1, bytes: rest, length: rest.length }];
      return;
    }
  }
  // Excel for Mac ends lines with a carriage return alone. In a file that has line feeds, it is
  // part of the line.
  if (number === 0) {
    rest = Buffer.from(rest.map((byte) => (byte === 0x0d ? 0x0a : byte)));
  }
  const { lines } = splitLines(Buffer.concat([rest, Buffer.from('\n')]), number);
  if (lines.length > 0) {
    yield lines;
  }
}

/** `before` is the number of earlier lines. @throws CommandError `usage` */
function refuseNul(bytes: Buffer, before: number): void {
  const at = bytes.indexOf(0);
  if (at >= 0) {
    const line = before + splitLines(bytes.subarray(0, at), before).count + 1;
    throw usageError(`The input is not text: ${nulError(line).message}.`);
  }
}

/**
 * Splits input that ends with a line feed into numbered payload lines. `before` is the number of
 * earlier lines.
 */
function splitLines(
  bytes: Buffer,
  before: number,
): { readonly lines: PayloadLine[]; readonly count: number } {
  const lines: PayloadLine[] = [];
  let start = 0;
  let count = 0;
  for (let end = bytes.indexOf('\n'); end >= 0; end = bytes.indexOf('\n', start)) {
    // Files that were joined with `cat` each bring their byte order mark.
    const text = withoutBom(
      bytes.subarray(start, bytes[end - 1] === 0x0d && end > start ? end - 1 : end),
    );
    start = end + 1;
    count += 1;
    if (!isBlank(text)) {
      lines.push({ number: before + count, bytes: text, length: text.length });
    }
  }
  return { lines, count };
}

const isBlank = (text: Buffer): boolean => text.every((byte) => byte === 0x20 || byte === 0x09);

export const payloadTooLarge = (): CommandError =>
  new CommandError('payload_too_large', errorCatalogue.payload_too_large.sentence);

async function* open({
  argument,
  file,
  stdin,
  isPiped,
}: PayloadSource): AsyncGenerator<Buffer, void, undefined> {
  if (argument !== undefined && file !== undefined) {
    throw usageError('Give the payload once: as an argument or with -f.');
  }
  const from = argument ?? file;
  if (from === undefined) {
    yield* readUnlessEmpty(isPiped ? stdin : undefined);
  } else if (from === '-') {
    for await (const piece of stdin) {
      yield Buffer.from(piece as Uint8Array);
    }
  } else if (file === undefined) {
    yield Buffer.from(from);
  } else {
    yield* readFile(file);
  }
}

/**
 * Streams the stdin of a command that got no payload. An empty one, as in a cron job, means that it
 * was forgotten.
 */
async function* readUnlessEmpty(
  stdin: PayloadSource['stdin'] | undefined,
): AsyncGenerator<Buffer, void, undefined> {
  let size = 0;
  for await (const piece of stdin ?? []) {
    size += piece.length;
    yield Buffer.from(piece as Uint8Array);
  }
  if (size === 0) {
    throw usageError('Give the payload as an argument, with -f FILE, or as - for stdin.');
  }
}

/** Streams a file. @throws CommandError `file_unreadable` */
export async function* readFile(file: string): AsyncGenerator<Buffer, void, undefined> {
  try {
    for await (const piece of createReadStream(file)) {
      yield piece as Buffer;
    }
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === undefined) {
      throw error;
    }
    const reason = message.replace(`${code}: `, '').split(',')[0];
    throw new CommandError('file_unreadable', `${file} cannot be read: ${reason}.`, {
      cause: error,
    });
  }
}
