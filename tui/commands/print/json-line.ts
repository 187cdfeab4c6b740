import { decodeUtf8 } from '../../../proto/shared/bytes.ts';
import { escapeForTerminal } from '../../../proto/shared/text/json/escape-for-terminal.ts';
import { onOneLine } from '../../../proto/shared/text/json/json-format.ts';
import { isJsonContent } from '../../../proto/shared/text/json/json-scan.ts';
import { type PayloadJson, payloadBytes } from '../../client/internal.ts';
import { isJson, utf8Of } from '../../text/payload-text.ts';
import { safeJson } from '../../text/safe-text.ts';

/**
 * Formats a command's result as one JSON line. A JSON payload keeps its text, except for line
 * breaks. On a terminal, control characters are escaped too. With `decode`, bytes of any content
 * type are shown if they are JSON or text.
 */
export function jsonLine(row: unknown, isTerminal: boolean, decode = false): string {
  const shown = withTextPayload(row);
  const { payloadBase64, resultBase64 } = (decode ? (shown ?? {}) : {}) as Record<string, unknown>;
  const result = resultJson(shown) ?? decodedJson(resultBase64);
  const payload = hasJsonPayload(shown)
    ? decodeUtf8(payloadBytes(shown))
    : decodedJson(payloadBase64);
  if (payload === undefined && result === undefined) {
    return safeJson(shown);
  }
  const exact = (json: string) =>
    isTerminal
      ? escapeForTerminal(onOneLine(json))
      : onOneLine(json).replace(/[\u2028\u2029]/g, escapeForTerminal);
  const field = ([name, value]: [string, unknown]) => {
    if (name === 'resultBase64' && result !== undefined) {
      return `"result":${exact(result)}`;
    }
    if ((name === 'payload' || name === 'payloadBase64') && payload !== undefined) {
      return `"payload":${exact(payload)}`;
    }
    return `${safeJson(name)}:${safeJson(value)}`;
  };
  const fields = Object.entries(shown as object).filter(([, value]) => value !== undefined);
  return `{${fields.map(field).join()}}`;
}

/**
 * The JSON text of bytes in base64: themselves if they are JSON, or else a string. Undefined if
 * they are not text.
 */
function decodedJson(base64: unknown): string | undefined {
  const text = typeof base64 === 'string' ? utf8Of(Buffer.from(base64, 'base64')) : undefined;
  return text === undefined || isJson(text) ? text : safeJson(text);
}

/** The JSON text of a message's JSON or text result. Undefined if it has none, or other bytes. */
function resultJson(row: unknown): string | undefined {
  const {
    resultBase64,
    contentType,
    resultContentType = contentType,
  } = (row ?? {}) as Record<string, unknown>;
  const text =
    typeof resultBase64 === 'string' ? utf8Of(Buffer.from(resultBase64, 'base64')) : undefined;
  if (text === undefined) {
    return undefined;
  }
  if (/^text\//i.test(String(resultContentType))) {
    return JSON.stringify(text);
  }
  return isJsonContent(String(resultContentType)) && isJson(text) ? text : undefined;
}

/** Whether a result to print is a message whose `payload` field holds JSON, not plain text. */
function hasJsonPayload(row: unknown): row is PayloadJson {
  const { id, contentType, payload } = (row ?? {}) as Record<string, unknown>;
  return payload !== undefined && typeof id === 'string' && !/^text\//i.test(String(contentType));
}

interface PayloadRow {
  readonly payloadBase64?: unknown;
  readonly contentType?: unknown;
}

/**
 * Replaces `payloadBase64` of a text message with a readable `payload`. Returns other results
 * unchanged.
 */
function withTextPayload(row: unknown): unknown {
  const { payloadBase64, contentType } = (row ?? {}) as PayloadRow;
  if (typeof payloadBase64 !== 'string' || !/^text\//i.test(String(contentType))) {
    return row;
  }
  const text = utf8Of(Buffer.from(payloadBase64, 'base64'));
  if (text === undefined) {
    return row;
  }
  const fields = Object.entries(row as PayloadRow);
  return Object.fromEntries(
    fields.map(([name, value]) => (name === 'payloadBase64' ? ['payload', text] : [name, value])),
  );
}
