import { randomUUID } from 'node:crypto';
import { messageOptions } from '../../../proto/options.ts';
import { isJsonContent } from '../../../proto/shared/text/json/json-scan.ts';
import { exactFileTextOf } from '../../../proto/shared/text/text-file.ts';
import type { Receipt, Refused } from '../../client/client.ts';
import { payloadBytes } from '../../client/internal.ts';
import { durationText } from '../../text/number-text.ts';
import type { CommandContext } from '../command.ts';
import { usageError } from '../command-error.ts';
import { readFlags } from '../flags-from-option-tables.ts';
import type { ValuesOf } from '../option.ts';
import {
  brokenJsonError,
  looksLikeBrokenJson,
  type OutgoingPayload,
  outgoingPayload,
} from '../parse/outgoing-payload.ts';
import { type PayloadSource, readPayload, refuseEmptyInput } from '../parse/read-payload.ts';
import { type TextView, text as textView } from '../print/output-view.ts';
import { type SharedFields, sendBatch, sendLines } from './send-lines.ts';
import { sendMessageFile } from './send-message-file.ts';
import type { sendOptions } from './send-options.ts';

type SendValues = ValuesOf<typeof sendOptions>;

type Target =
  | { readonly queue: string; readonly replace?: true; readonly maxDelayMs?: number }
  | { readonly topic: string; readonly path?: string; readonly retain?: true };

type SendVerb = 'Sent' | 'Published';

/**
 * Formats the confirmation of a sent message. Only the terminal UI passes the destination (`to`)
 * and the delay.
 */
export function receiptText(
  verb: SendVerb,
  { id, copies, duplicate }: Receipt,
  to?: string,
  delayMs?: number,
): string {
  const sent = `${verb} ${id}${to ? ` to ${to}` : ''}`;
  if (duplicate === true) {
    return `${sent}, stored once although it arrived twice.`;
  }
  return `${sent}, ${copies} ${copies === 1 ? 'replica' : 'replicas'}${delayMs ? `, due in ${durationText(delayMs)}` : ''}.`;
}

export const receiptView = (verb: SendVerb): TextView<Receipt> =>
  textView((receipt) => receiptText(verb, receipt));

/** Sends one payload, each input line, or a saved file. Yields a result for each message. */
export async function* sendPayloads(
  context: CommandContext,
  target: Target,
  argument: string | undefined,
  options: SendValues,
): AsyncGenerator<Receipt | Refused, void, undefined> {
  const { file, lines, saved, idempotencyKey = randomUUID() } = options;
  // Each batch adds its number to the key, so the node would not see that the key is empty.
  if (idempotencyKey.trim() === '') {
    throw usageError('--idempotency-key is empty. Give it a value, or leave it out.');
  }

  const fields = sharedFields(target, options);
  const fill = options.idempotencyKey !== undefined;
  if (saved !== undefined) {
    refuseBesideSaved(target, argument, options);
    yield* sendMessageFile(context, saved, { fields, idempotencyKey, fill });
    return;
  }
  if (lines) {
    yield* sendLines(context, sourceOf(context, argument, file), {
      ...options,
      idempotencyKey,
      fields,
      fill,
    });
    return;
  }
  const payload = await readGivenPayload(context, argument, options);
  if ('retain' in target) {
    refuseEmptyInput(payloadBytes(payload), argument);
  }
  yield* await sendBatch(context, [{ ...fields, ...payload }], idempotencyKey);
}

/**
 * Refuses the inputs that describe a payload or a single message, because a saved file has many.
 */
function refuseBesideSaved(
  target: Target,
  argument: string | undefined,
  options: SendValues,
): void {
  const isGiven = {
    'the payload': argument !== undefined,
    '--file': options.file !== undefined,
    '--lines': options.lines,
    '--raw': options.raw,
    '--content-type': options.contentType !== undefined,
    '--dedup-id': options.dedupId !== undefined,
    '--replace': 'replace' in target,
  };
  const [name] = Object.entries(isGiven).find(([, given]) => given) ?? [];
  if (name !== undefined) {
    throw usageError(`--saved sends whole messages from its file. Leave out ${name}.`);
  }
}

/**
 * Reads one payload from an argument, a file or stdin, and detects its content type. A JSON file
 * with a byte order mark is converted to plain UTF-8. Other files keep their bytes.
 */
export async function readGivenPayload(
  context: CommandContext,
  argument: string | undefined,
  options: Pick<SendValues, 'file' | 'raw' | 'contentType'>,
): Promise<OutgoingPayload> {
  const { file, raw, contentType } = options;
  const bytes = await readPayload(sourceOf(context, argument, file));
  const isTyped = argument !== undefined && argument !== '-';
  const mayBeJson = !raw && (contentType === undefined || isJsonContent(contentType));
  const decoded = mayBeJson && !isTyped ? asUtf8(bytes) : bytes;
  const payload = outgoingPayload(decoded, options);
  if (looksLikeBrokenJson(decoded, payload, options)) {
    const hasLines = 'lines' in options && !isTyped;
    throw brokenJsonError(hasLines ? ' --lines sends each line as a message.' : '');
  }
  return decoded.equals(bytes) || isJsonContent(payload.contentType)
    ? payload
    : outgoingPayload(bytes, options);
}

/**
 * The text of a file in UTF-8, or its bytes if it is not text.
 * @throws CommandError `usage` for JSON that would arrive garbled
 */
function asUtf8(bytes: Buffer): Buffer {
  try {
    return Buffer.from(exactFileTextOf(bytes));
  } catch {
    if (['utf-16le', 'utf-16be'].some((encoding) => isJsonDocumentIn(encoding, bytes))) {
      throw usageError(
        'The payload is JSON in UTF-16 without a byte order mark. Save it as UTF-8, or send its bytes with --raw.',
      );
    }
    return bytes;
  }
}

function isJsonDocumentIn(encoding: string, bytes: Buffer): boolean {
  try {
    return typeof JSON.parse(new TextDecoder(encoding, { fatal: true }).decode(bytes)) === 'object';
  } catch {
    return false;
  }
}

function sourceOf(
  { shell, screen }: CommandContext,
  argument?: string,
  file?: string,
): PayloadSource {
  return {
    argument,
    file,
    stdin: shell.stdin,
    isPiped: !shell.terminal.stdin && screen === undefined,
  };
}

function sharedFields(target: Target, options: SendValues): SharedFields {
  // The content type is chosen for each payload.
  const { contentType: _, ...shared } = readFlags(messageOptions, options);
  return { ...target, ...shared };
}
