import type { FastifyInstance } from 'fastify';
import { packedBatchType } from '../../../../proto/calls/packed-batch-media-types.ts';
import type { ReceiptRun } from '../../../../proto/http/messages.ts';
import { limits } from '../../../../proto/limits.ts';
import { copyWithMargins, ownBufferBytes } from '../../../../proto/log/encode-entries.ts';
import { BrokerError } from '../../../core/broker-error.ts';
import { invalidField, payloadProblem } from '../../../router/input-checks.ts';
import type { SendResult } from '../../../router/messages/message-types.ts';
import type { Router } from '../../../router/router-interface.ts';
import { startWhenAdmitted } from '../send-admission.ts';
import { withCollectedBody } from './collect-body.ts';
import { parseAnyJson, partBytesMax, readBody, takeStepPerTick, toParser } from './request-body.ts';

/** An item of a packed batch before the schema has checked it. */
type Item = { payload?: unknown; readonly contentType?: unknown } | null;

/**
 * Installs the parser of packed batches for the routes of this scope. It waits in the admission
 * queue of sends.
 */
export function acceptPackedBatches(app: FastifyInstance, router: Router): void {
  const parser = toParser(readPackedBatch);

  const parseWhenAdmitted = withCollectedBody((request, body, done) => {
    const start = async () => {
      // The client has given up this try, and sends the batch again if it still wants to.
      if (request.socket.destroyed) {
        throw new BrokerError('too_many_requests');
      }
      parser(request, body, done);
    };

    const user = request.identity?.user ?? '';
    const wait = async () => startWhenAdmitted(router, user, () => body.length, start);
    wait().catch(done);
  });
  app.addContentTypeParser(packedBatchType, parseWhenAdmitted);

  // Fastify closes the connection after any error of a parser. The retry would need a new one.
  app.addHook('onError', (request, reply, { code }, done) => {
    if (code === 'too_many_requests' && request.raw.complete) {
      reply.removeHeader('connection');
    }
    done();
  });
}

/**
 * Parses a packed batch. Each list of sizes becomes a list of checked payloads. Small ones share
 * the memory of the body. Returns a promise only for a body of more than `partBytesMax`.
 */
export function readPackedBatch(body: Buffer): unknown {
  const headEnd = body.indexOf(10);
  if (headEnd < 0) {
    throw new BrokerError('invalid_json', { detail: 'A packed batch begins with a line of JSON.' });
  }

  const head = readBody(body.subarray(0, headEnd), parseAnyJson) as {
    readonly messages?: unknown;
  } | null;
  if (!Array.isArray(head?.messages)) {
    return head;
  }

  const attaching = takeStepPerTick(attachPayloads(head.messages, body, headEnd + 1));
  return attaching === undefined ? head : attaching.then(() => head);
}

function* attachPayloads(
  items: readonly Item[],
  body: Buffer,
  start: number,
): Generator<void, undefined> {
  let at = start;
  let pausedAt = start;
  let count = 0;

  for (const [index, item] of items.entries()) {
    const payloads = cutPayloads(item, body, at, index);
    count += payloads.length;
    if (count > limits.batchMessagesMax) {
      throw new BrokerError('batch_too_large');
    }

    const contentType =
      typeof item!.contentType === 'string' ? item!.contentType : 'application/json';
    for (const payload of payloads) {
      const problem = payloadProblem(payload, contentType);
      if (problem !== undefined) {
        throw wrongPayload(index, problem);
      }

      at += payload.length;
      if (at - pausedAt < partBytesMax) {
        continue;
      }
      pausedAt = at;
      yield;
    }
    item!.payload = payloads;
  }

  if (at < body.length) {
    throw invalidField('messages', `leave ${body.length - at} bytes of the body unused`);
  }
}

/** Cuts the payloads of item number `index` out of the body, from `start` on. */
function cutPayloads(item: Item, body: Buffer, start: number, index: number): Buffer[] {
  const sizes = item?.payload;
  if (!Array.isArray(sizes) || sizes.length === 0) {
    throw wrongPayload(index, 'is not a list of sizes');
  }
  if (sizes.length > limits.batchMessagesMax) {
    throw new BrokerError('batch_too_large');
  }

  let end = start;
  return sizes.map((size) => {
    if (!Number.isInteger(size) || size < 0 || end + size > body.length) {
      throw wrongPayload(index, 'does not fit the body');
    }
    end += size;
    const slice = body.subarray(end - size, end);
    return size < ownBufferBytes ? slice : copyWithMargins(slice);
  });
}

const wrongPayload = (index: number, message: string) =>
  invalidField(`messages/${index}/payload`, message);

/**
 * Merges the receipts of neighbouring messages into runs. Refusals and duplicates stay as they are.
 */
export function toReceiptRuns(results: readonly SendResult[]): (SendResult | ReceiptRun)[] {
  const runs: (SendResult | ReceiptRun)[] = [];
  let run: ReceiptRun | undefined;
  for (const result of results) {
    if ('error' in result || result.duplicate) {
      runs.push(result);
      run = undefined;
      continue;
    }

    const { partition, offset, copies } = result;
    if (
      run?.partition === partition &&
      run.offset + run.count === offset &&
      run.copies === copies
    ) {
      run.count += 1;
    } else {
      run = { partition, offset, copies, count: 1 };
      runs.push(run);
    }
  }
  return runs;
}
