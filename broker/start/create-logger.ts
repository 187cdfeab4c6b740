// The node's log. Each line has a size limit, so that no caller can fill the disk or stop the node
// with one value.
import pino, { type DestinationStream, type Logger } from 'pino';
import { escapeForTerminal } from '../../proto/shared/text/json/escape-for-terminal.ts';
import { stderrOutput } from './log-output.ts';

/** The size limit of a line. Docker splits longer lines. */
export const lineBytesMax = 16 * 1024;
/**
 * The space for the message and the fields. The rest of a line is for its level, time, node and
 * `cut`.
 */
const contentBytesMax = lineBytesMax - 1024;
/** The size limit of one text, so that a long one leaves space for the other fields. */
const textBytesMax = 4_000;
const depthMax = 8;
/** The most bytes that a number, a boolean or the brackets of an object take, with a comma. */
const plainBytes = 25;

/** Copies the values of one line until its space is used up. The rest of a value is never read. */
class LineContent {
  isCut = false;
  #bytesLeft = contentBytesMax;
  readonly #parents: object[] = [];

  copy(value: unknown): unknown {
    if (typeof value === 'string') {
      return this.#text(value);
    }
    this.#bytesLeft -= plainBytes;
    if (typeof value !== 'object' || value === null) {
      return value;
    }
    if (this.#parents.includes(value)) {
      return '[Circular]';
    }
    if (ArrayBuffer.isView(value)) {
      return this.#instead(`[${value.byteLength} bytes]`);
    }
    if (this.#parents.length >= depthMax) {
      return this.#instead('…');
    }
    this.#parents.push(value);
    const copied = this.#members(value);
    this.#parents.pop();
    return copied;
  }

  #members(value: object): unknown {
    if (value instanceof Error) {
      return this.#fields(pino.stdSerializers.err(value));
    }
    if ('toJSON' in value && typeof value.toJSON === 'function') {
      return this.copy(value.toJSON());
    }
    if (!Array.isArray(value)) {
      return this.#fields(value);
    }
    const items: unknown[] = [];
    while (items.length < value.length && this.#hasSpace()) {
      items.push(this.copy(value[items.length]));
    }
    return items;
  }

  #fields(value: object): object {
    const fields: [string, unknown][] = [];
    for (const name of Object.keys(value)) {
      if (!this.#hasSpace()) {
        break;
      }
      fields.push([this.#text(name), this.copy(value[name as keyof object])]);
    }
    return Object.fromEntries(fields);
  }

  #text(whole: string): string {
    const space = Math.max(plainBytes, Math.min(textBytesMax, this.#bytesLeft));
    let text = whole.slice(0, space);
    while (jsonBytes(text) > space) {
      text = text.slice(0, Math.floor(text.length * 0.9));
    }
    if (text.length < whole.length) {
      text = this.#instead(`${text.toWellFormed()}…`);
    }
    this.#bytesLeft -= jsonBytes(text) + 1;
    return text;
  }

  #hasSpace(): boolean {
    this.isCut ||= this.#bytesLeft <= 0;
    return this.#bytesLeft > 0;
  }

  #instead(text: string): string {
    this.isCut = true;
    return text;
  }
}

const jsonBytes = (text: string): number =>
  Buffer.byteLength(escapeForTerminal(JSON.stringify(text)));

/**
 * Limits the arguments of a log call: optional fields or an error, then the message and its format
 * values.
 */
function limitArguments([first, ...others]: readonly unknown[]): unknown[] {
  const hasFields = typeof first === 'object' || first === undefined;
  const given = first instanceof Error ? { err: first } : hasFields ? first : undefined;
  if (first instanceof Error && others.length === 0) {
    others.push(first.message);
  }
  const content = new LineContent();
  // The message comes first, so that it always has space.
  const message = (hasFields ? others : [first, ...others]).map((value) => content.copy(value));
  const copied = content.copy(given);
  const fields = typeof copied === 'object' ? copied : { value: copied };
  return [{ ...fields, ...(content.isCut && { cut: true }) }, ...message];
}

/**
 * Escapes the characters of a line that would mislead a reader. Replaces a line that is still too
 * long, as it can be with the fields of a plugin's child logger.
 */
function limitLine(written: string, node: string): string {
  const line = `${escapeForTerminal(written.trimEnd())}\n`;
  if (line.length <= lineBytesMax && Buffer.byteLength(line) <= lineBytesMax) {
    return line;
  }
  const levelAndTime = line.slice(0, line.indexOf(',"node":'));
  const rest = JSON.stringify({ node, cut: true, msg: new LineContent().copy(line) });
  return `${levelAndTime},${rest.slice(1)}\n`;
}

/**
 * Creates the log of a node: JSON lines, by default on stderr. A line that lost content has
 * `"cut":true`.
 */
export function createLog(
  node: string,
  level: string,
  destination: DestinationStream = stderrOutput(),
): Logger {
  return pino(
    {
      level,
      base: { node },
      // `LineContent` has already converted errors.
      serializers: { err: (converted: unknown) => converted },
      hooks: {
        logMethod(given, write) {
          Reflect.apply(write, this, limitArguments(given));
        },
        streamWrite: (line) => limitLine(line, node),
      },
    },
    destination,
  );
}
