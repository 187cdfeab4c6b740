import { context, propagation, SpanKind, SpanStatusCode, trace } from '@opentelemetry/api';
import { AsyncLocalStorageContextManager } from '@opentelemetry/context-async-hooks';
import { W3CTraceContextPropagator } from '@opentelemetry/core';
import { type ReadableSpan, TracerProvider } from '@opentelemetry/sdk-trace';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import { limits } from '../../proto/limits.ts';
import type { Chasqui } from './chasqui.ts';
import { withNodeAndClient } from './test/with-node.ts';

/** A node with the queue `jobs`, while OpenTelemetry's SDK records the spans that end. */
async function withTracing(
  action: (client: Chasqui, spans: ReadableSpan[]) => Promise<void>,
  onEnd = () => {},
) {
  const spans: ReadableSpan[] = [];
  const nothing = async () => {};
  const keep = (span: ReadableSpan) => spans.push(span) && onEnd();
  const spanProcessors = [{ onStart() {}, onEnd: keep, forceFlush: nothing, shutdown: nothing }];
  trace.setGlobalTracerProvider(new TracerProvider({ spanProcessors }));
  context.setGlobalContextManager(new AsyncLocalStorageContextManager());
  propagation.setGlobalPropagator(new W3CTraceContextPropagator());
  try {
    await withNodeAndClient(async (client) => {
      await client.queues.create({ name: 'jobs' });
      await action(client, spans);
    });
  } finally {
    for (const api of [trace, context, propagation]) {
      api.disable();
    }
  }
}

/** Runs `action` in a new trace, and returns the ids of its span. */
const inRequest = (action: () => unknown) =>
  trace.getTracer('test').startActiveSpan('request', async (span) => {
    await action();
    return span.spanContext();
  });

const activeTrace = () => trace.getActiveSpan()?.spanContext().traceId;

test('concurrent requests each keep their trace through a shared send, the handler, a retry and a second hop', () =>
  withTracing(async (client, spans) => {
    await client.topics.create({ name: 'done' });
    await client.subscription('mail').put({ filter: 'done/#' });
    const jobs = client.queue('jobs');
    const requests = await Promise.all(
      [0, 1].map((payload) => inRequest(() => jobs.send([{ payload }]))),
    );
    const seen: unknown[] = [];
    void client
      .subscription('mail')
      .work((message) => (seen[message.json<number>()] = activeTrace()));
    void jobs.work(
      async (message) => {
        if (message.attempt === 1) {
          throw new Error('bad luck');
        }
        await client.topic('done').publish('', { payload: message.json() });
      },
      { concurrency: 2, backoff: { baseMs: 0, maxMs: 0 }, onError() {} },
    );
    await waitUntil('all have ended', () => spans.length === 6);
    for (const [index, { traceId, spanId }] of requests.entries()) {
      assert.is(seen[index], traceId);
      const tries = spans.filter((span) => span.parentSpanContext?.spanId === spanId);
      assert.equal(
        tries.map(({ name, kind, status, attributes }) => [
          name,
          kind,
          status.code,
          attributes['messaging.chasqui.attempt'],
        ]),
        [
          ['process jobs', SpanKind.CONSUMER, SpanStatusCode.ERROR, 1],
          ['process jobs', SpanKind.CONSUMER, SpanStatusCode.UNSET, 2],
        ],
      );
      assert.equal(
        tries.map(({ attributes }) => [
          attributes['messaging.operation.name'],
          attributes['error.type'],
        ]),
        [
          ['process', 'Error'],
          ['process', undefined],
        ],
      );
    }
    const { attributes } = spans.find(({ name }) => name === 'process done')!;
    assert.is(attributes['messaging.destination.name'], 'done');
    assert.is(attributes['messaging.destination.subscription.name'], 'mail');
  }));

test('each message of a batch gets a span in its own trace, and the span of the handler links to them', () =>
  withTracing(async (client, spans) => {
    const jobs = client.queue('jobs');
    const first = await inRequest(() => jobs.send({ payload: 1 }));
    const second = await inRequest(() => jobs.send([2, 3, 4].map((payload) => ({ payload }))));
    const seen: unknown[] = [];
    const starter = await inRequest(
      () => void jobs.workBatch(() => seen.push(activeTrace()), { size: 2, waitMs: 3_600_000 }),
    );
    await waitUntil('both batches have ended', () => spans.length === 6);
    const mixed = spans[2]!;
    assert.equal(
      mixed.links.map((link) => link.context.traceId),
      [first.traceId, second.traceId],
    );
    assert.equal(seen, [mixed.spanContext().traceId, second.traceId]);
    assert.not([first, second, starter].some(({ traceId }) => traceId === seen[0]));
  }));

test('a trace replaces no header of a message, and is left out where it does not fit', () =>
  withTracing(async (client) => {
    const jobs = client.queue('jobs');
    const own = { traceparent: `00-${'a'.repeat(32)}-${'b'.repeat(16)}-01` };
    const many = Object.fromEntries(
      Array.from({ length: limits.headersMax }, (_, n) => [`h${n}`, '']),
    );
    const all = [own, many, { large: 'x'.repeat(limits.headerBytesMax - 10) }, { day: 'monday' }];
    const { traceId, spanId } = await inRequest(() =>
      jobs.send(all.map((headers) => ({ payload: 1, headers }))),
    );
    await jobs.send({ payload: 1 });
    assert.equal(
      (await jobs.receiveBatch({ max: 5 })).map(({ headers }) => headers),
      [...all.slice(0, 3), { day: 'monday', traceparent: `00-${traceId}-${spanId}-01` }, {}],
    );
  }));

test('a span processor that throws fails no job', () =>
  withTracing(
    async (client) => {
      const jobs = client.queue('jobs');
      await jobs.send({ payload: 1 });
      void jobs.work(() => {});
      await waitUntil('it is acked', async () => (await jobs.info()).counts.acked === 1);
    },
    () => assert.unreachable(),
  ));

test.run();
