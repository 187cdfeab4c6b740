// `--saved`: sends a file of messages from `browse`, `read` or the terminal UI.
import { stat } from 'node:fs/promises';
import { limits } from '../../../proto/limits.ts';
import { copyHeadersOf } from '../../../proto/shared/moved-message-fields.ts';
import { firstLevel } from '../../../proto/shared/text/topics/mqtt-names.ts';
import type { OutgoingJson, Receipt, Refused } from '../../client/client.ts';
import { ChasquiError } from '../../client/internal.ts';
import {
  parseSavedLine,
  type SavedMessage,
  savedLineBytesMax,
} from '../../operations/messages/message-file-format.ts';
import { commaCountText } from '../../text/number-text.ts';
import type { CommandContext } from '../command.ts';
import { CommandError, usageError } from '../command-error.ts';
import { gatherBatches } from '../parse/gather-batches.ts';
import { type PayloadLine, readPayloadLines } from '../parse/read-payload.ts';
import { type LinesOptions, type SharedFields, sendBatch } from './send-lines.ts';

interface SavedLine extends SavedMessage {
  readonly number: number;
  /** The bytes that the message takes in a batch. */
  readonly length: number;
}

interface Tally {
  batches: number;
  sent: number;
  /** The line of the last accepted message. */
  lastLine: number;
}

/**
 * Sends the messages of a file in their order, and yields a result for each. A regular file is
 * checked first. A pipe can be read only once, so its lines are checked as they arrive.
 * @throws CommandError that names the wrong line, and says what was sent
 */
export async function* sendMessageFile(
  context: CommandContext,
  file: string,
  options: Pick<LinesOptions, 'fields' | 'idempotencyKey' | 'fill'>,
): AsyncGenerator<Receipt | Refused, void, undefined> {
  const tally: Tally = { batches: 0, sent: 0, lastLine: 0 };
  try {
    await checkFile(context, file);

    for await (const batch of gatherBatches(readSaved(context, file), options)) {
      tally.batches += 1;
      const key = `${options.idempotencyKey}.${tally.batches}`;
      const results = await sendCopies(context, batch, options.fields, key);
      const accepted = batch.filter((_, index) => !('error' in results[index]!));
      tally.sent += accepted.length;
      tally.lastLine = accepted.at(-1)?.number ?? tally.lastLine;
      yield* results;

      // If all were refused, their error is the command's error.
      if (tally.sent === 0) {
        context.note(sentText(tally));
        return;
      }
      // Later batches would overtake the refused messages.
      if (accepted.length < batch.length) {
        throw new CommandError('partly_done', 'Stopped, because the broker refused a message.');
      }
    }
  } catch (error) {
    throwWithTally(context, error, tally);
  }

  if (tally.batches === 0) {
    context.note('The input has no messages.');
  }
}

/** Throws an error again, and tells the user what was sent before it. */
function throwWithTally({ note }: CommandContext, error: unknown, tally: Tally): never {
  if (error instanceof CommandError && ['usage', 'partly_done'].includes(error.code)) {
    const code = tally.sent === 0 ? 'usage' : 'partly_done';
    throw new CommandError(code, `${error.message} ${sentText(tally)}`);
  }

  if (tally.sent > 0) {
    note(`${sentText(tally)} The request that failed may have sent more.`);
  }
  throw error;
}

const sentText = ({ sent, lastLine }: Tally): string =>
  sent === 0
    ? 'Nothing was sent.'
    : `Sent ${commaCountText(sent, 'message')}, the last from line ${lastLine}.`;

/** Reads a regular file to its end, and throws at its first wrong line. */
async function checkFile(context: CommandContext, file: string): Promise<void> {
  const stats = file === '-' ? undefined : await stat(file).catch(() => undefined);
  if (!stats?.isFile()) {
    return;
  }
  for await (const _ of readSaved(context, file)) {
    context.signal.throwIfAborted();
  }
}

async function* readSaved({ shell }: CommandContext, file: string): AsyncGenerator<SavedLine[]> {
  const source = { argument: undefined, file, stdin: shell.stdin };
  for await (const lines of readPayloadLines(source, savedLineBytesMax)) {
    yield lines.map(parseLine);
  }
}

function parseLine({ number, bytes }: PayloadLine): SavedLine {
  const length = Math.min(bytes.length, limits.payloadBytesMax);
  try {
    return { ...parseSavedLine(bytes), number, length };
  } catch (error) {
    throw usageError(`Line ${number}: ${(error as Error).message}`);
  }
}

/**
 * Sends one batch. A refusal, and an error about an invalid field, get the number of their line.
 */
async function sendCopies(
  context: CommandContext,
  batch: readonly SavedLine[],
  fields: SharedFields,
  idempotencyKey: string,
): Promise<(Receipt | Refused)[]> {
  const copies = batch.map((line) => copyOf(line, fields));
  try {
    const results = await sendBatch(context, copies, idempotencyKey);
    return results.map((result, index) =>
      'error' in result ? { line: batch[index]!.number, ...result } : result,
    );
  } catch (error) {
    const issue = error instanceof ChasquiError ? error.issues[0] : undefined;
    const [, index, field] = /messages\/(\d+)\/(.+)/.exec(issue?.path ?? '') ?? [];
    const line = batch[Number(index)];
    throw issue && line ? usageError(`Line ${line.number}: ${field} ${issue.message}.`) : error;
  }
}

/** Builds the message to send. The command's `fields` replace the saved ones. */
function copyOf({ address = '', outgoing }: SavedMessage, fields: SharedFields): OutgoingJson {
  const saved = Object.entries(outgoing.headers ?? {}).map(([name, value]) => ({ name, value }));
  const kept = fields.queue === undefined ? saved : copyHeadersOf(saved, fields.queue);
  const headers = Object.fromEntries(kept.map(({ name, value }) => [name, value]));

  const path = address.slice(firstLevel(address).length + 1);
  const hasPath = fields.topic !== undefined && path !== '';

  return {
    ...outgoing,
    ...(hasPath && { path }),
    ...fields,
    headers: { ...headers, ...fields.headers },
  };
}
