import { isUtf8 } from 'node:buffer';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { getHeapStatistics } from 'node:v8';
import AjvCompiler, { type BuildCompilerFromPool } from '@fastify/ajv-compiler';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { limits } from '../../../../proto/limits.ts';
import { copyWithMargins, ownBufferBytes } from '../../../../proto/log/encode-entries.ts';
import {
  type ByteRange,
  countParts,
  findValues,
  isNestedDeeper,
} from '../../../../proto/shared/text/json/json-scan.ts';
import { jsonProblem } from '../../../../proto/shared/text/json/json-syntax.ts';
import { BrokerError } from '../../../core/broker-error.ts';
import type { MemoryBudget } from '../../../core/memory/memory-budget.ts';
import { invalidField } from '../../../router/input-checks.ts';
import type { PayerOf } from '../pipelined-requests.ts';
import { type ParserDone, withCollectedBody } from './collect-body.ts';
import { withExactProgress, withResultText } from './job-result-json.ts';

/** Input up to this size counts in no budget while it arrives. */
export const freeInputBytes = 8 * 1024;
/**
 * Input up to `bytes` may exceed its user's share by `part` of the budget, so that it passes large
 * uploads.
 */
const smallInput = { bytes: 64 * 1024, part: 1 / 8 };

/** Whether the user has capacity for input of this size while it arrives. */
export function admitsInput(budget: MemoryBudget, user: string, bytes: number): boolean {
  const reserve = bytes <= smallInput.bytes ? budget.bytesMax * smallInput.part : 0;
  return budget.hasRoom(user, bytes - reserve);
}

/** Limits the total size of the request bodies that are being uploaded at the same time. */
export function limitUploads(app: FastifyInstance, budget: MemoryBudget, payerOf: PayerOf): void {
  const free = new WeakMap<FastifyRequest, () => void>();

  app.addHook('preParsing', (request, reply, _payload, done) => {
    const bytes = announcedBytes(request);
    // The parser refuses an oversized body unread, with an error that is not worth a retry.
    if (bytes <= freeInputBytes || bytes > limits.bodyBytesMax) {
      return done();
    }
    const user = payerOf(request);
    if (!admitsInput(budget, user, bytes)) {
      throw budget.refuse(user, bytes, 'too_many_requests');
    }
    const upload = budget.hold(user, 0);
    upload.add(bytes);
    const giveBack = () => upload[Symbol.dispose]();
    free.set(request, giveBack);
    reply.raw.once('close', giveBack); // Covers aborted and refused uploads.
    done();
  });
  app.addHook('preValidation', (request, _reply, done) => {
    free.get(request)?.();
    done();
  });
}

/** The declared size of a body. A chunked body counts as the largest allowed. */
function announcedBytes({ headers, routeOptions }: FastifyRequest): number {
  if (headers['transfer-encoding'] !== undefined) {
    return routeOptions.bodyLimit ?? limits.bodyBytesMax;
  }
  return Number(headers['content-length'] ?? 0);
}

/**
 * Removes the parameters of each request's Content-Type. No parser reads them, but Fastify refuses
 * malformed ones, which many programs send: `application/json; utf-8`.
 */
export function ignoreContentTypeParameters(app: FastifyInstance): void {
  app.addHook('preParsing', ({ headers }, _reply, _payload, done) => {
    const type = headers['content-type'];
    if (type?.includes(';')) {
      headers['content-type'] = type.slice(0, type.indexOf(';'));
    }
    done();
  });
}

/** Parses a request body. It may return a promise. */
type ReadJson = (json: Buffer) => unknown;

/**
 * The most lists, objects and fields of a body. Each takes about 64 bytes when parsed, so they fit
 * a tenth of the heap.
 */
const partsMax = Math.floor(getHeapStatistics().heap_size_limit / 640);

/** Refuses a compressed body. */
function checkEncoding({ headers }: FastifyRequest): void {
  const encoding = headers['content-encoding'];
  if (encoding === undefined || encoding === 'identity') {
    return;
  }
  throw new BrokerError('unsupported_media_type', {
    detail: 'Send the body without a Content-Encoding.',
  });
}

/**
 * Checks that a JSON body is UTF-8, and parses it with `read`. Returns undefined for an empty body.
 */
export function readBody(body: Buffer, read: ReadJson): unknown {
  if (body.length === 0) {
    return undefined;
  }
  if (!isUtf8(body)) {
    throw new BrokerError('invalid_json', { detail: 'The body is not UTF-8.' });
  }
  if (body.length > 2 * partsMax && countParts(body) > partsMax) {
    const detail = `This node has memory for ${partsMax} lists, objects and fields in a body. Send less at a time.`;
    throw new BrokerError('payload_too_large', { detail });
  }
  // Windows editors start a file with a byte order mark, which JSON parsers may ignore.
  const hasBom = body[0] === 0xef && body[1] === 0xbb && body[2] === 0xbf;
  return read(hasBom ? body.subarray(3) : body);
}

function parse(json: Buffer): unknown {
  const text = json.toString('utf8');
  try {
    return JSON.parse(text);
  } catch (cause) {
    // The parser's message quotes the text around the syntax error.
    const { message } = cause as SyntaxError;
    const mayQuoteSecret = message.includes('"') && /password|secret|token|webhook/i.test(text);
    throw new BrokerError('invalid_json', mayQuoteSecret ? {} : { detail: message, cause });
  }
}

/**
 * The error for deep nesting, which is checked first: parsing 2 MiB of brackets would block the
 * node for a second.
 */
const tooDeep = () => new BrokerError('invalid_json', { detail: 'The body is nested too deeply.' });

export const parseAnyJson: ReadJson = (json) => {
  if (isNestedDeeper(json, limits.jsonDepthMax)) {
    throw tooDeep();
  }
  return withExactProgress(withResultText(parse(json), json), json);
};

const payloadPath = ['messages', '*', 'payload'];

/**
 * Parses a publish request, but keeps each message's `payload` as raw bytes. Parsing a payload
 * would lose number precision, white space and duplicate keys. Returns a promise only for a body of
 * more than `partBytesMax`.
 */
export const parseSendBody: ReadJson = (json) => {
  const payloads = findValues(json, payloadPath, limits.jsonDepthMax);
  if (payloads === undefined) {
    throw tooDeep();
  }
  return takeStepPerTick(readAroundPayloads(json, payloads));
};

const jsonNull = Buffer.from('null');

/** Checks the syntax of the payloads, and parses only the text around them. */
function* readAroundPayloads(
  json: Buffer,
  spans: readonly (ByteRange | undefined)[],
): Generator<void, unknown> {
  const payloads = new Map<number, Buffer>();
  const rest: Buffer[] = [];
  let end = 0;
  let pausedAt = 0;
  for (const [index, span] of spans.entries()) {
    if (span === undefined) {
      continue;
    }
    if (end - pausedAt >= partBytesMax) {
      pausedAt = end;
      yield;
    }

    // Copy, because a slice would keep the whole body in memory.
    const slice = json.subarray(span.start, span.end);
    const payload = slice.length < ownBufferBytes ? Buffer.from(slice) : copyWithMargins(slice);
    if (jsonProblem(payload, limits.jsonDepthMax) !== undefined) {
      throwSyntaxError(json);
    }
    payloads.set(index, payload);
    rest.push(json.subarray(end, span.start), jsonNull);
    end = span.end;
  }

  let body: { readonly messages: { payload: unknown }[] };
  try {
    body = JSON.parse(Buffer.concat([...rest, json.subarray(end)]).toString());
  } catch {
    throwSyntaxError(json);
  }
  for (const [index, payload] of payloads) {
    body.messages[index]!.payload = payload;
  }
  return body;
}

/** Throws the error of an invalid body. Parsing all of it gives the error's true position. */
function throwSyntaxError(json: Buffer): never {
  parse(json);
  throw new BrokerError('invalid_json');
}

/**
 * Bytes of JSON payloads to check per tick of the event loop (under 1 ms). A larger payload is
 * checked whole.
 */
export const partBytesMax = 256 * 1024;

/**
 * Takes one step in each tick of the event loop, so that other requests run in between. Returns a
 * promise only if there are several steps.
 */
export function takeStepPerTick<T>(steps: Iterator<void, T>): T | Promise<T> {
  const step = steps.next();
  return step.done ? step.value : nextTurn().then(() => takeStepPerTick(steps));
}

/** Turns `parse` into a body parser for Fastify. It may return a promise. */
export function toParser(parse: (body: Buffer) => unknown) {
  return (request: FastifyRequest, body: Buffer, done: ParserDone): void => {
    try {
      checkEncoding(request);
      const value = parse(body);
      if (value instanceof Promise) {
        value.then((read) => done(null, read), done);
      } else {
        done(null, value);
      }
    } catch (error) {
      done(error as BrokerError);
    }
  };
}

function parseOnlyJson(app: FastifyInstance, read: ReadJson): void {
  app.removeAllContentTypeParsers();
  const parser = toParser((body) => readBody(body, read));
  app.addContentTypeParser('application/json', { parseAs: 'buffer' }, parser);
}

/**
 * Accepts only JSON bodies, and treats a missing body and `{}` alike. Fastify's own parser is
 * replaced because it refuses `__proto__` as a field name, even in payloads. The name is harmless
 * here: no body is merged into another object.
 */
export function parseJsonBodies(app: FastifyInstance): void {
  parseOnlyJson(app, parseAnyJson);
  app.addHook('preValidation', (request, _reply, done) => {
    const takesBody = request.routeOptions.schema?.body !== undefined;
    if (takesBody) {
      request.body ??= request.body === undefined ? {} : null;
    } else if (request.body !== undefined && !isDeepStrictEqual(request.body, {})) {
      throw invalidField('/body', 'is not taken by this call');
    }
    done();
  });
}

/**
 * Installs a body parser that keeps each message's `payload` as raw JSON bytes, for the routes of
 * this scope.
 */
export function keepPayloadText(app: FastifyInstance): void {
  app.removeAllContentTypeParsers();
  const parser = toParser((body) => readBody(body, parseSendBody));
  app.addContentTypeParser('application/json', withCollectedBody(parser));
}

/**
 * Installs a body parser that keeps `message.payload` as raw JSON bytes, for the routes of this
 * scope.
 */
export function keepOnePayloadText(app: FastifyInstance): void {
  parseOnlyJson(app, (json) => {
    const body = parseAnyJson(json) as { readonly message: { payload: unknown } };
    const [span] = findValues(json, ['message', 'payload']) ?? [];
    if (span !== undefined) {
      body.message.payload = json.subarray(span.start, span.end);
    }
    return body;
  });
}

const compile = AjvCompiler();
// A test validates the schemas themselves. Doing it here would add 0.1 s to the first request.
const rules = {
  removeAdditional: false,
  useDefaults: false,
  allErrors: false,
  validateSchema: false,
} as const;

export type Validate = ReturnType<ReturnType<BuildCompilerFromPool>>;

/**
 * Compiles a validator on first use. Compiling all of them would take half of the node's start
 * time.
 */
function lazily(build: () => Validate): Validate {
  let compiled: Validate | undefined;
  const validate = ((data: unknown) => {
    compiled ??= build();
    const fits = compiled(data);
    validate.errors = compiled.errors ?? null;
    return fits;
  }) as Validate;
  return validate;
}

const thoroughOnes = new WeakMap<Validate, Validate>();

/**
 * Builds the request validators. Query and path values are converted from text; bodies are not.
 * Unknown fields are refused. Validation stops at the first problem, so a hostile body of 16 MiB
 * cannot produce a million errors.
 */
export const buildExactValidator: BuildCompilerFromPool = (schemas) => {
  const compilerWith = (options: object) => {
    // Looking up a compiler serialises all schemas, which takes milliseconds.
    let compiler: ReturnType<typeof compile> | undefined;
    return () => (compiler ??= compile(schemas, { customOptions: { ...rules, ...options } }));
  };
  const body = compilerWith({ coerceTypes: false });
  const thoroughBody = compilerWith({ coerceTypes: false, allErrors: true });
  // Optimizing the code would slow down the first request, and gains little for a few parameters.
  const text = compilerWith({ coerceTypes: 'array', code: { optimize: false } });
  return (route) => {
    if ((route as { httpPart?: string }).httpPart !== 'body') {
      return lazily(() => text()(route));
    }
    const validate = lazily(() => body()(route));
    thoroughOnes.set(
      validate,
      lazily(() => thoroughBody()(route)),
    );
    return validate;
  };
};

/** Returns the variant of a body validator that reports all problems. */
export function thoroughValidator(validate: Validate): Validate {
  return thoroughOnes.get(validate) ?? validate;
}
