// Writes decoded payloads and results as text, each with its label.
import { compactJson } from '../../proto/shared/text/json/json-format.ts';
import { payloadBytes } from '../client/internal.ts';
import { bytesText } from '../text/number-text.ts';
import {
  type Payload,
  payloadSummary,
  type ResultFields,
  resultText,
} from '../text/payload-text.ts';
import type { TypedPayload } from './declared-format.ts';
import { type DecodingChoice, decodePayload, decodingText, isEncoded } from './decode-payload.ts';
import type { DecodingBudget } from './decoding-budget.ts';
import { isText } from './detect-text.ts';

type MessageJson = Payload & Pick<TypedPayload, 'headers' | 'size'>;

const hexBytesMax = 32;
/** The most characters of a decoded payload in a row. A table keeps hundreds of rows in memory. */
const rowLengthMax = 64 * 1024;

/**
 * A decoded payload after its label: `[CBOR] {"id":1}`. Undefined if there is nothing to decode.
 */
export function decodedText(message: MessageJson, choice: DecodingChoice = {}): string | undefined {
  if (message.payloadBase64 === undefined) {
    return undefined;
  }
  const payload = { ...message, bytes: Buffer.from(payloadBytes(message)) };
  if (!isEncoded(payload, choice)) {
    return undefined;
  }

  const decode = () => {
    const decoded = decodePayload(payload, choice)!;
    const { bytes = payload.bytes, isJson = false } = decoded.content ?? {};
    const text = isJson ? compactJson(bytes.toString()) : textOrHex(bytes);
    return `[${decodingText(decoded)}] ${text}`;
  };
  const text = choice.budget ? choice.budget.spend(decode) : decode();
  return text ?? `[not decoded in this slow list; use message status] ${textOrHex(payload.bytes)}`;
}

function textOrHex(bytes: Buffer): string {
  if (isText(bytes)) {
    return bytes.toString();
  }
  const rest = bytes.length > hexBytesMax ? `… (${bytesText(bytes.length)})` : '';
  return `hex:${bytes.toString('hex', 0, hexBytesMax)}${rest}`;
}

/** A payload for a row of a list. `plainText` writes one that needs no decoding. */
export function readableSummary(
  message: MessageJson,
  choice: DecodingChoice,
  plainText = payloadSummary,
): string {
  const text = decodedText(message, choice);
  if (text === undefined) {
    return plainText(message);
  }
  // A slice alone would keep the whole text in memory.
  return text.length > rowLengthMax ? `${structuredClone(text.slice(0, rowLengthMax))}…` : text;
}

const knownResults = new WeakMap<ResultFields, string>();

/** A job's result for display. It is decoded only if it states its format. */
export function readableResult(result: ResultFields, budget?: DecodingBudget): string {
  return knownResults.getOrInsertComputed(result, () => {
    const message = { contentType: result.resultContentType, payloadBase64: result.resultBase64 };
    return readableSummary(message, { budget }, () => resultText(result));
  });
}
