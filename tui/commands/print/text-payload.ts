import { utf8Of } from '../parse/payload.ts';

interface Row {
  readonly payloadBase64?: unknown;
  readonly contentType?: unknown;
}

/** Replaces `payloadBase64` of a text message with a readable `payload`. The content type tells it apart from JSON. */
export function withTextPayload(row: unknown): unknown {
  const { payloadBase64, contentType } = (row ?? {}) as Row;
  if (typeof payloadBase64 !== 'string' || !/^text\//i.test(String(contentType))) return row;
  const text = utf8Of(Buffer.from(payloadBase64, 'base64'));
  if (text === undefined) return row;
  const fields = Object.entries(row as Row);
  return Object.fromEntries(
    fields.map(([name, value]) => (name === 'payloadBase64' ? ['payload', text] : [name, value])),
  );
}
