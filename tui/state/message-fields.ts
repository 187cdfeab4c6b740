import { limits } from '../../proto/limits.ts';
import { messageOptions, type OptionSpec } from '../../proto/options.ts';
import { flagOf } from '../commands/option-flags.ts';
import { parseHeaders } from '../commands/parse/headers.ts';
import { jsonType } from '../commands/parse/payload.ts';
import type { OutgoingMessage } from './broker-port.ts';
import { FieldProblem, type FieldSpec, type FormSubject } from './form-spec.ts';
import { fieldOf, readOption } from './option-fields.ts';
import { isJson, recognisePayload } from './recognise-payload.ts';

/** Additions to the derived fields. A message that is sent again keeps its key, headers and content type. */
const fieldExtras: Readonly<Record<string, Partial<FieldSpec>>> = {
  key: { initial: ({ message }) => message?.key ?? '' },
  headers: {
    label: 'Headers',
    hint: 'optional: name=value; Alt-Enter begins the next one',
    multiline: true,
    isShort: true,
    initial: ({ message }) =>
      Object.entries(message?.headers ?? {})
        .map(headerLine)
        .join('\n'),
  },
  contentType: { initial: typeOf },
};

export const messageFields: readonly FieldSpec[] = [
  { label: 'Payload', hint: 'JSON or any text; Alt-Enter begins a new line', multiline: true },
  ...Object.entries(messageOptions).map(([name, spec]) => ({ ...fieldOf(name, spec), ...fieldExtras[name] })),
];

/** What the payload shows by itself is not said. */
function typeOf({ message }: FormSubject): string {
  const known = message?.contentType ?? '';
  return ['application/json', recognisePayload('text').contentType].includes(known) ? '' : known;
}

/** The message that is written in `messageFields`, of which the first is `first`. @throws FieldProblem */
export function readMessage(values: readonly string[], first: number): OutgoingMessage {
  const indexOf = (name: string) => first + 1 + Object.keys(messageOptions).indexOf(name);
  const payload = readPayload(values, first, indexOf('contentType'));
  const options = Object.entries(messageOptions).map(([name, spec]) => [
    name,
    readOptional(spec, values, indexOf(name)),
  ]);
  return { ...Object.fromEntries(options), ...payload };
}

/** Undefined when nothing was written. */
export function readText(values: readonly string[], field: number, bytesMax: number): string | undefined {
  const text = values[field] ?? '';
  if (Buffer.byteLength(text) > bytesMax) throw new FieldProblem(field, `At most ${bytesMax} bytes.`);
  return text === '' ? undefined : text;
}

function readOptional(spec: OptionSpec, values: readonly string[], field: number): unknown {
  if (spec.type === 'headers') return readHeaders(values, field);
  if (spec.type === 'text') return readText(values, field, spec.max);
  return (values[field] ?? '').trim() === '' ? undefined : readOption(flagOf(spec), values, field);
}

function readPayload(values: readonly string[], field: number, typeField: number) {
  const text = values[field] ?? '';
  if (text === '') throw new FieldProblem(field, 'Write what the message says.');
  if (Buffer.byteLength(text) > limits.payloadBytesMax) throw new FieldProblem(field, 'A message has at most 1 MiB.');
  const recognised = recognisePayload(text);
  const type = readText(values, typeField, limits.contentTypeLengthMax)?.trim() || recognised.contentType;
  if (jsonType.test(type) && !isJson(text))
    throw new FieldProblem(typeField, `The payload is not JSON, which ${type} promises.`);
  return { ...recognised, contentType: type };
}

/** What would be taken for something else is written as JSON has it. */
function headerLine([name, value]: readonly [string, string]): string {
  return `${name}=${/^"|[\r\n]/.test(value) ? JSON.stringify(value) : value}`;
}

function readHeaders(values: readonly string[], field: number): Readonly<Record<string, string>> | undefined {
  const lines = (values[field] ?? '').split('\n').filter((line) => line.trim() !== '');
  if (lines.length > limits.headersMax) throw new FieldProblem(field, `At most ${limits.headersMax} headers.`);
  const wrong = lines.find((line) => !/^[^=]+=/.test(line));
  if (wrong !== undefined) throw new FieldProblem(field, `"${wrong}" is not name=value.`);
  const names = lines.map((line) => line.slice(0, line.indexOf('=')).trim());
  const repeated = names.find((name, place) => names.indexOf(name) < place);
  if (repeated !== undefined) throw new FieldProblem(field, `"${repeated}" is there twice.`);
  const headers = Object.entries(parseHeaders(lines) ?? {}).map(([name, value]) => [name.trim(), unquoted(value)]);
  if (Buffer.byteLength(headers.flat().join('')) > limits.headerBytesMax)
    throw new FieldProblem(field, `At most ${limits.headerBytesMax} bytes of headers.`);
  return headers.length === 0 ? undefined : Object.fromEntries(headers);
}

function unquoted(value: string): string {
  return /^".*"$/.test(value) && isJson(value) ? (JSON.parse(value) as string) : value;
}
