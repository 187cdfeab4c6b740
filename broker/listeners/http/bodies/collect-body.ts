// The two temporary copies of a send are freed at once: the chunks from the socket, and then the
// body. One buffer for each payload remains, which becomes its log entry, and from which consumers
// are served.
import type { Readable } from 'node:stream';
import type { FastifyRequest } from 'fastify';
import { BrokerError } from '../../../core/broker-error.ts';
import { freeBuffer } from '../../free-buffer.ts';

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
        if (error === null && !hasSliceOf(parsed, body)) {
          freeBuffer(body);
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

/** Reads a request's body into one buffer. Fastify's reader would keep all chunks until the end. */
export function collectBody(request: FastifyRequest, stream: Readable): Promise<Buffer> {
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
      freeBuffer(chunk);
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
