import { existsSync, fstatSync, ReadStream, statSync } from 'node:fs';
import { Readable } from 'node:stream';
import { limits } from '../../../proto/limits.ts';
import { isJsonContent } from '../../../proto/shared/text/json/json-scan.ts';
import type { OutgoingJson, Receipt, Refused } from '../../client/client.ts';
import { countText } from '../../text/number-text.ts';
import type { CommandContext } from '../command.ts';
import { CommandError, usageError } from '../command-error.ts';
import { gatherBatches } from '../parse/gather-batches.ts';
import {
  brokenJsonError,
  looksLikeBrokenJson,
  type OutgoingPayload,
  outgoingPayload,
} from '../parse/outgoing-payload.ts';
import {
  type PayloadLine,
  type PayloadSource,
  payloadTooLarge,
  readPayloadLines,
} from '../parse/read-payload.ts';

/** Fields that all messages of one command share. */
export type SharedFields = Omit<OutgoingJson, 'payload' | 'payloadBase64' | 'contentType'>;

export interface LinesOptions {
  readonly fields: SharedFields;
  readonly raw: boolean;
  readonly contentType: string | undefined;
  readonly dedupId: string | undefined;
  readonly idempotencyKey: string;
  /**
   * Whether to wait for input until each batch of messages is full. An idempotency key needs the
   * same batches on every run, however the input arrives.
   */
  readonly fill: boolean;
}

type RefusedLine = Refused & { readonly line: number };

/**
 * Converts one input line to a message to send. @throws CommandError that says which line is wrong
 */
type ReadLine = (line: PayloadLine) => OutgoingJson;

/**
 * Sends each input line as a message and yields a result for each. Stops at the first line that
 * cannot be sent.
 * @throws CommandError `partly_done` with the number of that line when others were sent
 */
export async function* sendLines(
  context: CommandContext,
  source: PayloadSource,
  options: LinesOptions,
): AsyncGenerator<Receipt | RefusedLine, void, undefined> {
  refuseFileName(source);
  if (options.dedupId !== undefined) {
    throw usageError('--dedup-id is for one message, not for --lines.');
  }
  const readLine = lineReader(context, options);
  const wantsJson =
    !options.raw && options.contentType !== undefined && isJsonContent(options.contentType);
  const lines = wantsJson ? await checkedLines(source, readLine) : readPayloadLines(source);
  const sender = new BatchSender(context, options);
  for await (const batch of gatherBatches(lines, options)) {
    const { messages, problem } = readBatch(batch, readLine);
    // Sending part of a batch would use up the idempotency key of the whole batch.
    if (problem === undefined || !options.fill) {
      yield* await sender.send(batch, messages);
    }
    if (problem !== undefined) {
      throw afterSending(sender.sent, problem, options);
    }
  }
}

/** Sends the batches of one command and counts what was accepted. */
class BatchSender {
  sent = 0;
  readonly #context: CommandContext;
  readonly #key: string;
  #batches = 0;

  constructor(context: CommandContext, { idempotencyKey }: LinesOptions) {
    this.#context = context;
    this.#key = idempotencyKey;
  }

  /**
   * Sends one batch. `messages[i]` comes from `lines[i]`, and there may be more lines than
   * messages.
   */
  async send(
    lines: readonly PayloadLine[],
    messages: readonly OutgoingJson[],
  ): Promise<(Receipt | RefusedLine)[]> {
    if (messages.length === 0) {
      return [];
    }
    this.#batches += 1;
    try {
      const results = await sendBatch(this.#context, messages, `${this.#key}.${this.#batches}`);
      this.sent += results.filter((result) => !('error' in result)).length;
      return results.map((result, index) =>
        'error' in result ? { line: lines[index]!.number, ...result } : result,
      );
    } catch (error) {
      if (this.sent > 0) {
        this.#context.note(
          `Sent ${countText(this.sent, 'message')} before line ${lines[0]!.number}.`,
        );
      }
      throw error;
    }
  }
}

/** Refuses the name of a file as payload: the name would be sent, not the content. */
function refuseFileName({ argument }: PayloadSource): void {
  if (argument === undefined || argument === '-' || argument.includes('\n')) {
    return;
  }
  const looksLikePath =
    /^[^\s"{[]*(?:[/\\]|\.[a-z])\S*$/i.test(argument) && !argument.includes('://');
  if (!looksLikePath && !existsSync(argument)) {
    return;
  }
  throw usageError(`--lines reads a file with -f, or stdin with -. Write --lines -f ${argument}`);
}

function lineReader(context: CommandContext, options: LinesOptions): ReadLine {
  const checkFormat = formatChecker(context, options);
  return (line) => {
    try {
      if (line.bytes.length > limits.payloadBytesMax) {
        throw payloadTooLarge();
      }
      const payload = outgoingPayload(line.bytes, options);
      checkFormat(line, payload);
      return { ...options.fields, ...payload };
    } catch (error) {
      if (error instanceof CommandError) {
        throw new CommandError(error.code, `Line ${line.number}: ${error.message}`);
      }
      throw error;
    }
  };
}

/**
 * Builds the check of each line's format. Broken JSON on the first line is refused, because the
 * whole input then has another format, such as indented JSON. A later line gets a note, so that it
 * does not stop a stream of logs.
 */
function formatChecker({ note }: CommandContext, options: LinesOptions) {
  let isFirst = true;
  let hasWarned = false;
  let hasWarnedOfEncoding = options.raw || options.contentType !== undefined;
  return ({ number, bytes }: PayloadLine, payload: OutgoingPayload): void => {
    if (!hasWarned && looksLikeBrokenJson(bytes, payload, options)) {
      if (isFirst) {
        throw brokenJsonError(' --lines needs one whole value on each line.');
      }
      hasWarned = true;
      note(
        `Line ${number} begins like JSON but is not valid JSON, so it is sent as text. --raw sends every line as text; --content-type application/json refuses lines that are not JSON.`,
      );
    }
    if (!hasWarnedOfEncoding && payload.contentType === 'application/octet-stream') {
      hasWarnedOfEncoding = true;
      note(
        `Line ${number} is not valid UTF-8, so it is sent as bytes. To send it as text or JSON, save the file as UTF-8.`,
      );
    }
    isFirst = false;
  };
}

/** Converts input lines to messages. Stops at the first invalid line and returns its error too. */
function readBatch(
  batch: readonly PayloadLine[],
  readLine: ReadLine,
): { readonly messages: readonly OutgoingJson[]; readonly problem?: CommandError } {
  const messages: OutgoingJson[] = [];
  for (const line of batch) {
    try {
      messages.push(readLine(line));
    } catch (error) {
      if (error instanceof CommandError) {
        return { messages, problem: error };
      }
      throw error;
    }
  }
  return { messages };
}

function afterSending(sent: number, problem: CommandError, { fill }: LinesOptions): CommandError {
  if (sent === 0) {
    return new CommandError(problem.code, `${problem.message} Nothing was sent.`);
  }
  const rest = fill
    ? 'Correct the line and send all again under the same key.'
    : 'Correct the line and go on from there.';
  return new CommandError(
    'partly_done',
    `${problem.message} ${countText(sent, 'message')} before it ${sent === 1 ? 'was' : 'were'} sent. ${rest}`,
  );
}

/** Stdin can be read only once, so the lines of a file after `<` are kept up to this size. */
const keptBytesMax = 64 * 1024 * 1024;

const isSmallFile = (stdin: PayloadSource['stdin']): boolean =>
  stdin instanceof ReadStream && 'fd' in stdin && fstatSync(Number(stdin.fd)).size <= keptBytesMax;

/**
 * Validates a whole file, then returns its lines. A pipe or a large file on stdin may not fit into
 * memory, so its lines are returned unchecked.
 * @throws CommandError that says which line is wrong
 */
async function checkedLines(
  source: PayloadSource,
  readLine: ReadLine,
): Promise<AsyncIterable<PayloadLine[]>> {
  const { argument, file = argument, stdin } = source;
  const isNamed =
    file !== undefined &&
    file !== '-' &&
    statSync(file, { throwIfNoEntry: false })?.isFile() === true;
  if (!isNamed && !((file ?? '-') === '-' && isSmallFile(stdin))) {
    return readPayloadLines(source);
  }
  const kept: PayloadLine[][] = [];
  for await (const lines of readPayloadLines(source)) {
    const { problem } = readBatch(lines, readLine);
    if (problem !== undefined) {
      throw new CommandError(problem.code, `${problem.message} Nothing was sent.`);
    }
    if (!isNamed) {
      kept.push(lines);
    }
  }
  return isNamed ? readPayloadLines(source) : Readable.from(kept);
}

/**
 * Sends messages in one request under an idempotency key. Returns a receipt or a refusal for each.
 * @throws ChasquiError when the batch as a whole was refused
 */
export async function sendBatch(
  { client, call }: CommandContext,
  messages: readonly OutgoingJson[],
  idempotencyKey: string,
): Promise<(Receipt | Refused)[]> {
  return (await client()).messages.send(messages, { ...call, idempotencyKey });
}
