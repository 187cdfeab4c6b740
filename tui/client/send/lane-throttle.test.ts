import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { withClock } from '../test/with-clock.ts';
import type { InflightRequest } from './inflight-request.ts';
import { LaneThrottle } from './lane-throttle.ts';
import type { PendingMessage } from './pending-message.ts';
import { packedBody } from './send-body.ts';

function messagesOf(count: number, size: number, keyOf = (_: number) => ''): PendingMessage[] {
  const route = { isTopic: false };
  const payload = new Uint8Array(size);
  return Array.from({ length: count }, (_, index) => {
    const fields = `{"queue":"orders","key":"${keyOf(index)}"`;
    const message = { route, fields, payload, size, bytes: size, partition: 1, sequence: index };
    return message as unknown as PendingMessage;
  });
}

const requestOf = (items: PendingMessage[]) =>
  ({ items, openedAt: performance.now(), isSmooth: true }) as InflightRequest;

const createThrottle = () => new LaneThrottle(30_000, () => {});

/** The batches that a lane opens for these messages before its first response. */
function openBatches(waiting: PendingMessage[], throttle = createThrottle()): PendingMessage[][] {
  const open: InflightRequest[] = [];
  do {
    open.push(requestOf(waiting.splice(0, throttle.nextSize(open, waiting))));
  } while (open.length < limits.openRequestsMax && throttle.isNextDue(open, waiting));
  return open.map(({ items }) => items);
}

const countsOf = (batches: PendingMessage[][]) => batches.map(({ length }) => length);

test('a flood of small messages is split into requests that nearly fill the socket', () => {
  for (const keyOf of [undefined, String]) {
    const batches = openBatches(messagesOf(1_000, 1_024, keyOf));
    assert.is(batches.length, limits.openRequestsMax);

    for (const batch of batches) {
      const share = packedBody('producer', batch, []).length / limits.socketMessageBytesMax;
      assert.ok(share > 0.85 && share <= 1, `a request takes ${share} of the socket's limit`);
    }
  }
});

test('a flood of few bytes, or of large messages, has two requests', () => {
  assert.equal(countsOf(openBatches(messagesOf(500, 256))), [250, 250]);
  assert.equal(countsOf(openBatches(messagesOf(100, 8_192))), [50, 50]);
});

test('while responses stay long, a flood has two requests, and is split again now and then', () =>
  withClock(async (pass) => {
    const throttle = createThrottle();
    const requestsAfter = async (responses: number, latencyMs: number) => {
      const request = requestOf([]);
      await pass(latencyMs);
      for (let count = 0; count < responses; count++) {
        throttle.ended(request);
      }
      return openBatches(messagesOf(1_000, 1_024), throttle).length;
    };

    assert.is(await requestsAfter(8, 60), 8);
    assert.is(await requestsAfter(24, 60), 2);
    assert.is(await requestsAfter(1, 5), 8);
    assert.is(await requestsAfter(255, 60), 2);
    assert.is(await requestsAfter(1, 60), 8);
  }));

test.run();
