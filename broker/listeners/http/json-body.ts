import { isUtf8 } from 'node:buffer';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { findValues, isNestedDeeper, type Span } from '../../../proto/json-text.ts';
import { limits } from '../../../proto/limits.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { invalidField } from '../../router/input-checks.ts';
import { parseInParts } from './parse-in-parts.ts';

/** Makes a value of the text of a body, or a promise of one. */
type ReadJson = (json: Buffer) => unknown;

/** Parsing more at once would hold up other requests. */
const wholeBytesMax = 512 * 1024;

function readBody(request: FastifyRequest, body: Buffer, read: ReadJson): unknown {
  const encoding = request.headers['content-encoding'];
  if (encoding !== undefined && encoding !== 'identity') {
    throw new BrokerError('unsupported_media_type', { detail: 'Send the body without a Content-Encoding.' });
  }
  if (body.length === 0) return undefined;
  if (!isUtf8(body)) throw new BrokerError('invalid_json', { detail: 'The body is not UTF-8.' });
  return read(body);
}

function parse(json: Buffer): unknown {
  try {
    return JSON.parse(json.toString('utf8'));
  } catch (cause) {
    throw new BrokerError('invalid_json', { detail: (cause as SyntaxError).message, cause });
  }
}

/** Reading 2 MiB of brackets takes the JSON parser a second, in which the node does nothing else. */
const tooDeep = () => new BrokerError('invalid_json', { detail: 'The body is nested too deeply.' });

const readAny: ReadJson = (json) => {
  if (isNestedDeeper(json, limits.jsonDepthMax)) throw tooDeep();
  return parse(json);
};

const payloadPath = ['messages', '*', 'payload'];

/** The `payload` of each message becomes the bytes of its JSON text: its value would have lost digits, spaces and repeated names. */
const readMessages: ReadJson = (json) => {
  const payloads = findValues(json, payloadPath, limits.jsonDepthMax);
  if (payloads === undefined) throw tooDeep();
  if (json.length <= wholeBytesMax) return withPayloadText(parse(json), json, payloads);
  const found = payloads.filter((span) => span !== undefined);
  return parseInParts(json, found, parse).then((body) => withPayloadText(body, json, payloads));
};

function withPayloadText(parsed: unknown, json: Buffer, payloads: readonly (Span | undefined)[]): unknown {
  const body = parsed as { readonly messages: { payload: unknown }[] };
  for (const [place, span] of payloads.entries()) {
    if (span === undefined) continue;
    // A copy: a part of the body would keep all of it in memory.
    const payload = Buffer.allocUnsafe(span.end - span.start);
    json.copy(payload, 0, span.start, span.end);
    body.messages[place]!.payload = payload;
  }
  return body;
}

function addParser(app: FastifyInstance, read: ReadJson): void {
  app.removeAllContentTypeParsers();
  app.addContentTypeParser<Buffer>('application/json', { parseAs: 'buffer' }, (request, body, done) => {
    try {
      const value = readBody(request, body, read);
      if (value instanceof Promise) value.then((read) => done(null, read), done);
      else done(null, value);
    } catch (error) {
      done(error as BrokerError);
    }
  });
}

/**
 * Bodies are JSON and nothing else. Fastify's own parser refuses `__proto__` as a field name anywhere, payloads included;
 * here it is a name like any other: nothing of a body is ever merged into another object.
 * No body at all is the same as `{}`, for calls whose fields are all optional.
 */
export function parseJsonBodies(app: FastifyInstance): void {
  addParser(app, readAny);
  app.addHook('preValidation', (request, _reply, done) => {
    const takesBody = request.routeOptions.schema?.body !== undefined;
    if (takesBody) request.body ??= request.body === undefined ? {} : null;
    else if (request.body !== undefined) throw invalidField('/body', 'is not taken by this call');
    done();
  });
}

/** Gives the routes of this scope each `payload` of `messages` as the bytes of its JSON text. */
export function keepPayloadText(app: FastifyInstance): void {
  addParser(app, readMessages);
}
