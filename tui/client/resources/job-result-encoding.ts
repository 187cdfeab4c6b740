import type { FinishedMessage, FinishedPage } from '../../../proto/http/finished-messages.ts';
import type { AckWithResult } from '../../../proto/http/messages.ts';
import type { MessageEnd } from '../../../proto/http/wait-for-result-schemas.ts';
import { limits } from '../../../proto/limits.ts';
import {
  decodeBase64,
  decodeUtf8,
  encodeBase64,
  encodeUtf8,
  isAnyArrayBuffer,
} from '../../../proto/shared/bytes.ts';
import { parseExactJson } from '../../../proto/shared/text/json/exact-json.ts';
import { isJsonContent, isNestedDeeper } from '../../../proto/shared/text/json/json-scan.ts';
import { ChasquiError } from '../chasqui-error.ts';
import { encodeJson, invalidFieldError } from '../send/encode-json.ts';

export interface AckOptions {
  /**
   * The result for the sender, up to 64 KiB: a JSON value, bytes, or text with a `contentType` that
   * is not JSON. For queues only.
   */
  readonly result?: unknown;
  /**
   * The result's media type. Default: `application/json`, or `application/octet-stream` for bytes.
   */
  readonly contentType?: string | undefined;
  /**
   * Lets the ack succeed after the lease has expired, unless the message was delivered again or is
   * finished.
   */
  readonly late?: boolean | undefined;
}

/** How a message of a queue has ended. */
export interface EndedMessage<Result = unknown>
  extends Omit<MessageEnd, 'result' | 'resultBase64'> {
  /**
   * The consumer's result: a JSON value, a string for `text/…`, or else bytes. Absent if the ack
   * had none.
   */
  readonly result?: Result;
}

/** An acked, expired or dropped message in the history. */
export interface FinishedJob<Result = unknown> extends FinishedMessage {
  /**
   * The consumer's result: a JSON value, a string for `text/…`, or else bytes. Absent if the ack
   * had none.
   */
  readonly result?: Result;
}

/** One page of finished messages. */
export interface FinishedJobs<Result = unknown> extends FinishedPage {
  /** The messages, newest first. */
  messages: FinishedJob<Result>[];
}

export type EncodedResult = Required<Pick<AckWithResult, 'resultBase64' | 'contentType'>>;

const mediaType = /^[\w!#$&^.+-]+\/[\w!#$&^.+-]+(?:\s*;[\x20-\x7e]*)?$/;

/**
 * Encodes a result. It repeats the node's checks, because one invalid result would fail its whole
 * batch of acks.
 * @throws ChasquiError `invalid_request`, `result_too_large`
 */
export function encodeResult({ result, contentType: given }: AckOptions): EncodedResult {
  const view = isAnyArrayBuffer(result) ? new Uint8Array(result) : result;
  const contentType =
    given ?? (ArrayBuffer.isView(view) ? 'application/octet-stream' : 'application/json');
  if (!mediaType.test(contentType) || contentType.length > limits.contentTypeLengthMax) {
    throw invalidFieldError('/contentType', 'is not a media type such as text/plain');
  }
  const bytes = bytesOf(view, isJsonContent(contentType));
  if (bytes.length > limits.resultBytesMax) {
    throw new ChasquiError('result_too_large');
  }
  if (isJsonContent(contentType) && isNestedDeeper(bytes, limits.jsonDepthMax)) {
    throw invalidFieldError('/result', 'is nested too deeply');
  }
  return { resultBase64: encodeBase64(bytes), contentType };
}

function bytesOf(result: unknown, isJson: boolean): Uint8Array {
  if (!ArrayBuffer.isView(result)) {
    return encodeUtf8(
      typeof result === 'string' && !isJson ? result : encodeJson(result, '/result'),
    );
  }
  const bytes = new Uint8Array(result.buffer, result.byteOffset, result.byteLength);
  try {
    if (isJson) {
      JSON.parse(new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes));
    }
  } catch (cause) {
    throw invalidFieldError('/result', 'is not JSON, although its contentType says so', cause);
  }
  return bytes;
}

/** Decodes the base64 result of an ended message. */
export function decodeEndedMessage<Result>({
  resultBase64,
  ...end
}: MessageEnd): EndedMessage<Result> {
  if (resultBase64 === undefined) {
    return end as EndedMessage<Result>;
  }
  return { ...end, result: decodeResult(resultBase64, end.contentType) as Result };
}

/** Gives each message of a page its decoded `result`. */
export function decodeFinishedPage<Result>(page: FinishedPage): FinishedJobs<Result> {
  const decode = (message: FinishedMessage): FinishedJob<Result> =>
    message.resultBase64 === undefined
      ? message
      : {
          ...message,
          result: decodeResult(message.resultBase64, message.resultContentType) as Result,
        };
  return { ...page, messages: page.messages.map(decode) };
}

function decodeResult(base64: string, contentType = ''): unknown {
  const bytes = decodeBase64(base64);
  if (isJsonContent(contentType)) {
    return parseExactJson(bytes);
  }
  return /^text\//i.test(contentType) ? decodeUtf8(bytes) : bytes;
}

/**
 * Describes how a message has ended, as the rest of a sentence:
 * `is a dead letter (rejected): no stock`.
 */
export function messageEndText({
  state,
  reason,
  error,
}: Pick<MessageEnd, 'state' | 'reason' | 'error'>): string {
  const what = {
    acked: 'was acked',
    dead: 'is a dead letter',
    expired: 'has expired',
    dropped: 'was dropped',
  }[state];
  return `${what}${reason ? ` (${reason})` : ''}${error ? `: ${error}` : '.'}`;
}
