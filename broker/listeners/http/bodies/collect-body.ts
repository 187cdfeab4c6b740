// Why large bodies are freed by hand.
//
// V8 frees a buffer only in a garbage collection, and starts a full one whenever some dozen
// megabytes of buffers are new. With large messages, those collections would take a quarter of the
// node's CPU time. So the two temporary copies of a send are freed as soon as their bytes have moved
// on: the chunks from the socket, and then the body. One buffer for each payload remains, which
// becomes its log entry, and from which consumers are served.
import type { Readable } from 'node:stream';
import type { FastifyRequest } from 'fastify';
import { BrokerError } from '../../../core/broker-error.ts';

/** Smaller buffers are left to the garbage collector. Over TLS, a chunk has up to 16 KiB. */
const freedBytesMin = 8 * 1024;

export type ParserDone = (error: Error | null, value?: unknown) => void;
type BodyParser = (request: FastifyRequest, body: Buffer, done: ParserDone) => void;

/**
 * Turns the parser of a send's whole body into one of the request's stream. The body is freed after
 * parsing, unless a payload is a slice of it.
 */
export function withCollectedBody(parser: BodyParser) {
  return (request: FastifyRequest, stream: Readable, done: ParserDone): void => {
    const parse = (body: Buffer) =>
      parser(request, body, (error, parsed) => {
        if (error === null && hasOwnBuffer(body) && !hasSliceOf(parsed, body)) {
          free(body);
        }
        done(error, parsed);
      });
    collectBody(request, stream).then(parse, done);
  };
}

/** Whether a payload of a parsed send shares the body's memory. The schema has not checked it yet. */
function hasSliceOf(parsed: unknown, body: Buffer): boolean {
  const { messages } = Object(parsed);
  const isSlice = (payload: unknown) => Object(payload).buffer === body.buffer;
  return Array.isArray(messages) && messages.flatMap((item) => item?.payload).some(isSlice);
}

/** Whether bytes are large, and fill their buffer. Only then is it safe and worthwhile to free it. */
const hasOwnBuffer = ({ length, buffer }: Buffer): boolean =>
  length >= freedBytesMin && length === buffer.byteLength;

/** Frees a buffer at once. It and all its slices become empty. */
function free({ buffer }: Buffer): void {
  (buffer as ArrayBuffer).transfer(0);
}

/** Reads a request's body into one buffer. Fastify's reader would keep all chunks until the end. */
function collectBody(request: FastifyRequest, stream: Readable): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const bytesMax = request.routeOptions.bodyLimit;
    const announcedBytes = Number(request.headers['content-length'] ?? 0);
    if (announcedBytes > bytesMax) {
      throw new BrokerError('body_too_large');
    }

    let body = Buffer.allocUnsafe(announcedBytes);
    let length = 0;

    const onData = (chunk: Buffer) => {
      const needed = length + chunk.length;
      if (needed > bytesMax) {
        stopReading();
        reject(new BrokerError('body_too_large'));
        return;
      }
      // A chunked body announces no size.
      if (needed > body.length) {
        body = Buffer.concat([body.subarray(0, length)], Math.min(2 * needed, bytesMax));
      }

      length += chunk.copy(body, length);
      if (hasOwnBuffer(chunk)) {
        free(chunk);
      }
    };
    const onEnd = () => {
      stopReading();
      resolve(body.subarray(0, length));
    };
    const onError = ({ message }: Error) => {
      stopReading();
      reject(new BrokerError('invalid_request', { detail: message }));
    };
    const stopReading = () => stream.off('data', onData).off('end', onEnd).off('error', onError);

    stream.on('data', onData).on('end', onEnd).on('error', onError).resume();
  });
}
