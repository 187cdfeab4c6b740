import { Readable } from 'node:stream';
import type { FastifyRequest } from 'fastify';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { BrokerError } from '../../../core/broker-error.ts';
import { withCollectedBody } from './collect-body.ts';
import { readPackedBatch } from './packed-batch.ts';
import { toParser } from './request-body.ts';

const bodyLimit = 1_000_000;

interface Outcome {
  readonly code: string | undefined;
  readonly payloads: Buffer[] | undefined;
  readonly isBodyFreed: boolean;
}

/** Reads a packed batch from a stream. Without `announcedBytes`, the body is chunked. */
function parse(stream: Readable, announcedBytes?: number): Promise<Outcome> {
  const request = { headers: { 'content-length': announcedBytes }, routeOptions: { bodyLimit } };
  let collected: Buffer | undefined;
  const parser = toParser((body) => {
    collected = body;
    return readPackedBatch(body);
  });

  return new Promise((resolve) =>
    withCollectedBody(parser)(request as unknown as FastifyRequest, stream, (error, parsed) =>
      resolve({
        code: (error as BrokerError | null)?.code,
        payloads: Object(parsed).messages?.[0].payload,
        isBodyFreed: collected?.length === 0,
      }),
    ),
  );
}

/** Sends payloads of these sizes, each in a chunk of its own. Checks that they arrive unchanged. */
async function send(sizes: number[], { isChunked = false } = {}) {
  const head = Buffer.from(`{"messages":[{"contentType":"image/png","payload":[${sizes}]}]}\n`);
  const createPayloads = () => sizes.map((size) => Buffer.alloc(size, `${size},`));
  const chunks = [head, ...createPayloads()];
  const bytes = isChunked ? undefined : Buffer.concat(chunks).length;

  const { payloads, isBodyFreed } = await parse(Readable.from(chunks), bytes);

  assert.ok(createPayloads().every((payload, index) => payload.equals(payloads![index]!)));
  return { isBodyFreed, freedChunks: chunks.filter(({ length }) => length === 0).length };
}

test('the chunks and the body of large payloads are freed without a garbage collection', async () => {
  assert.equal(await send([300_000, 40_000]), { isBodyFreed: true, freedChunks: 2 });
});

test('a body stays in memory while a small payload is a slice of it', async () => {
  assert.equal(await send([300_000, 10]), { isBodyFreed: false, freedChunks: 1 });
});

test('a chunked body grows as it arrives', async () => {
  await send([10, 300_000, 1, 400_000], { isChunked: true });
});

test('a body above the limit is refused, whether it announces its size or not', async () => {
  const tooLarge = () => Readable.from([Buffer.alloc(bodyLimit), Buffer.alloc(1)]);
  assert.is((await parse(tooLarge(), bodyLimit + 1)).code, 'body_too_large');
  assert.is((await parse(tooLarge())).code, 'body_too_large');
});

test('an upload that breaks off is an error of the client', async () => {
  const stream = new Readable({ read: () => stream.destroy(new Error('aborted')) });
  assert.is((await parse(stream, 100)).code, 'invalid_request');
});

test.run();
