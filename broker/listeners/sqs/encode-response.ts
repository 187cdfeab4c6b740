// Writes results and errors as JSON, or as the XML of the Query protocol.
import type { SqsError } from './sqs-error.ts';

/** An operation's result in the shape of the JSON protocol. Undefined fields are left out. */
export type SqsResult = Readonly<Record<string, unknown>> | undefined;

/** Matches a character that XML cannot hold, and that SQS therefore forbids in messages. */
export const forbiddenCharacter = /[^\t\n\r\x20-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/u;

/** Builds a map for a result. An empty one is left out, because it breaks PHP's clients. */
export const mapOf = (entries: readonly (readonly [string, unknown])[]) =>
  entries.length === 0 ? undefined : Object.fromEntries(entries);

const escapes: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '\r': '&#13;',
};
const escaped = new RegExp(`[&<>\\r]|${forbiddenCharacter.source}`, 'gu');
const namespace = 'xmlns="http://queue.amazonaws.com/doc/2012-11-05/"';

/** The element of each item of a list or map. XML repeats it without a wrapper. */
const itemNames: Readonly<Record<string, string>> = {
  Messages: 'Message',
  QueueUrls: 'QueueUrl',
  queueUrls: 'QueueUrl',
  Failed: 'BatchResultErrorEntry',
  Attributes: 'Attribute',
  MessageAttributes: 'MessageAttribute',
  Tags: 'Tag',
};

/**
 * Writes a value as the content of an element. Users' names are only ever text, never the name of
 * an element.
 */
function toXml(value: unknown, operation = ''): string {
  if (typeof value !== 'object') {
    return String(value).replace(escaped, (sign) => escapes[sign] ?? '\ufffd');
  }
  const elements = Object.entries(value!).flatMap(([field, content]) => {
    const name = field === 'Successful' ? `${operation}ResultEntry` : (itemNames[field] ?? field);
    const toPair = ([key, Value]: [string, unknown]) => ({
      [name === 'Tag' ? 'Key' : 'Name']: key,
      Value,
    });
    if (content === undefined) {
      return [];
    }
    const items =
      name === field || Array.isArray(content)
        ? [content].flat()
        : Object.entries(content).map(toPair);
    return items.map((item) => `<${name}>${toXml(item)}</${name}>`);
  });
  return elements.join('');
}

const toDocument = (root: string, content: string) =>
  `<?xml version="1.0"?><${root} ${namespace}>${content}</${root}>`;

export function encodeResult(
  isJson: boolean,
  operation: string,
  result: SqsResult,
  RequestId: string,
): string {
  if (isJson) {
    return JSON.stringify(result ?? {});
  }
  const element = result
    ? `<${operation}Result>${toXml(result, operation)}</${operation}Result>`
    : '';
  return toDocument(`${operation}Response`, element + toXml({ ResponseMetadata: { RequestId } }));
}

export function encodeError(
  isJson: boolean,
  { type, code, fault, message }: SqsError,
  RequestId: string,
): string {
  if (isJson) {
    return JSON.stringify({ __type: `com.amazonaws.sqs#${type}`, message });
  }
  return toDocument(
    'ErrorResponse',
    toXml({ Error: { Type: fault, Code: code, Message: message }, RequestId }),
  );
}
