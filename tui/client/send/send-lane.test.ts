import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { patienceMs } from '../../../broker/test/rig/wait-until.ts';
import { callSocket } from '../../../proto/calls/websocket-framing.ts';
import type { ErrorCode } from '../../../proto/error-catalogue.ts';
import type { Cluster } from '../../../proto/http/cluster.ts';
import { ChasquiError } from '../chasqui-error.ts';
import { isInPieces, type RequestBody } from '../connections/connection-pool-types.ts';
import { seededRandom } from '../test/seeded-random.ts';
import { type AdvanceClock, withClock } from '../test/with-clock.ts';
import type { MessageCall, MessageResponse } from '../transport/message-call-types.ts';
import { nextTick } from '../transport/timers.ts';
import type { CallOptions } from '../transport/transport.ts';
import { Sender, type SenderOptions } from './sender.ts';

const textOf = (body: RequestBody) => (isInPieces(body) ? body.pieces.join('') : String(body));

/** A send request that waits for the test to decide its fate. */
class Request {
  readonly head: {
    producerId: string;
    decidedBelow?: object;
    messages: { queue: string; sequence: number; payload: string }[];
  };
  readonly payloads: string[];
  readonly call: MessageCall;
  readonly result = Promise.withResolvers<MessageResponse>();

  constructor(call: MessageCall) {
    const [head, packed] = textOf(call.body).split('\n');
    this.head = JSON.parse(head!);
    this.payloads =
      packed?.slice(1, -1).split('""') ?? this.head.messages.map(({ payload }) => payload);
    this.call = call;
  }

  /** Responds with one code per message. The last code stands for all further messages. */
  respond(codes: (ErrorCode | 'ok')[] = ['ok'], { repeated = false } = {}): void {
    this.call.onSent!();
    const results = this.payloads.map((_, offset) => {
      const code = codes[offset] ?? codes.at(-1)!;
      return code === 'ok'
        ? { id: `1-${offset}`, partition: 1, offset, copies: 1 }
        : { error: { code } };
    });
    this.result.resolve({ body: { results }, repeated, requestId: undefined });
  }

  refuse(code: ErrorCode, status: number): void {
    this.call.onSent!();
    this.result.reject(new ChasquiError(code, { status }));
  }
}

/** A sender without a network. The queues `a` and `b` are in different partitions. */
class Rig {
  readonly requests: Request[] = [];
  readonly sender: Sender;

  constructor(options: Partial<SenderOptions> = {}) {
    const carry = (call: MessageCall) => {
      this.requests.push(new Request(call));
      return this.requests.at(-1)!.result.promise;
    };
    this.sender = new Sender(
      { carry, refusedBy() {} },
      {
        cluster: async () => ({ partitionCount: 64 }) as Cluster,
        spreadOf: async () => 1,
        timeoutMs: 300_000,
        backoff: { baseMs: 0, maxMs: 0 },
        unsentBytesMax: 1e9,
        isUnreachable: () => false,
        ...options,
      },
    );
  }

  /**
   * Sends to a queue, or to a topic if the name begins with `t`. Resolves with `ok` or the code of
   * the error.
   */
  send(name: string, payload: string, options?: CallOptions): Promise<string> {
    const sent = name.startsWith('t')
      ? this.sender.publish({ topic: name, path: '' }, { payload }, options)
      : this.sender.send(name, { payload }, options);
    return sent.then(
      () => 'ok',
      (error) => String(error.code),
    );
  }

  /**
   * Sends enough messages for a request beside an open one. Resolves with their distinct outcomes.
   */
  async sendMany(name: string, payload: string): Promise<string> {
    const outcomes = await Promise.all(Array.from({ length: 400 }, () => this.send(name, payload)));
    return [...new Set(outcomes)].join();
  }

  async next(): Promise<Request> {
    for (
      const until = performance.now() + patienceMs;
      this.requests.length === 0;
      await nextTick()
    ) {
      assert.ok(performance.now() < until, 'no request came');
    }
    return this.requests.shift()!;
  }

  /** Returns the requests that the sender makes without any further response or delay. */
  async made(): Promise<Request[]> {
    for (let ticks = 0; ticks < 5; ticks++) {
      await nextTick();
    }
    return this.requests.splice(0);
  }

  /**
   * Accepts all requests until the sender is closed. Returns their payloads, each run of equal ones
   * once.
   */
  async acceptRest(): Promise<string[]> {
    const payloads: string[] = [];
    let isClosed = false;
    void this.sender.close().then(() => (isClosed = true));
    for (; !isClosed; await nextTick()) {
      for (const request of this.requests.splice(0)) {
        payloads.push(...request.payloads);
        request.respond();
      }
    }
    return payloads.filter((payload, index) => payload !== payloads[index - 1]);
  }
}

test('a retry without its given-up first message does not make the leader wait for that number', async () => {
  const rig = new Rig();
  const aborter = new AbortController();
  void rig.send('a', 'given up', { signal: aborter.signal });
  void rig.send('a', 'wanted');
  await rig.next();
  aborter.abort();
  const { head, payloads } = await rig.next();
  assert.equal(
    [payloads, Object.values(head.decidedBelow!)],
    [['wanted'], [head.messages[0]!.sequence]],
  );
});

test('a request is repeated as JSON although another one has already met the refusal of packed batches', async () => {
  const rig = new Rig();
  const outcome = rig.send('a', 'first');
  const first = await rig.next();
  void rig.sendMany('b', 'second');
  for (const request of [...(await rig.made()), first]) {
    request.refuse('invalid_request', 415);
  }
  await rig.acceptRest();
  assert.is(await outcome, 'ok');
});

test('a request that looks up a topic does not overtake messages that need new numbers', async () => {
  const spread = Promise.withResolvers<number>();
  const rig = new Rig({ spreadOf: () => spread.promise });
  void rig.send('a', 'first');
  const first = await rig.next();
  void rig.send('topic', 'second');
  void rig.sendMany('a', 'third');
  await rig.made();
  first.respond(['unknown_producer']);
  await nextTick();
  spread.resolve(1);
  assert.equal(await rig.acceptRest(), ['first', 'second', 'third']);
});

test('a message is sent although its topic was recreated while its request looked up another', async () => {
  const spread = Promise.withResolvers<number>();
  const rig = new Rig({ spreadOf: async (topic) => (topic === 'tslow' ? spread.promise : 1) });
  void rig.send('topic', 'first');
  const first = await rig.next();
  void rig.send('tslow', 'second');
  void rig.sendMany('topic', 'third');
  await rig.made();
  first.respond(['topic_not_found']);
  await nextTick();
  spread.resolve(1);
  assert.equal(await rig.acceptRest(), ['first', 'second', 'third']);
});

test('a message that is given up just as the lookup of its topic ends is never sent', async () => {
  for (let steps = 0; steps < 20; steps++) {
    const spread = Promise.withResolvers<number>();
    const rig = new Rig({ spreadOf: () => spread.promise });
    const aborter = new AbortController();
    void rig.send('topic', 'given up', { signal: aborter.signal });
    void rig.send('topic', 'wanted');
    await rig.made();
    spread.resolve(1);
    for (let step = 0; step < steps; step++) {
      await undefined;
    }
    aborter.abort();
    const live = (await rig.made()).filter(({ call }) => !call.signal!.aborted);
    assert.equal(live[0]?.payloads, ['wanted'], `after ${steps} steps`);
  }
});

test('a new producer begins only after the requests of the old one have ended', async () => {
  const rig = new Rig();
  void rig.send('a', 'first');
  const first = await rig.next();
  void rig.sendMany('b', 'second');
  const open = await rig.made();
  first.respond(['unknown_producer'], { repeated: true });
  void rig.sendMany('b', 'third');
  assert.equal((await rig.made()).length, 0);
  for (const request of open) {
    request.respond();
  }
  assert.equal(await rig.acceptRest(), ['third']);
});

/**
 * Opens a request with two messages to `a`, and later requests with the messages of `sendLater`.
 */
async function openSeveral(sendLater: (rig: Rig) => unknown) {
  const rig = new Rig();
  void rig.send('a', 'first');
  void rig.send('a', 'second');
  const first = await rig.next();
  sendLater(rig);
  return { rig, first, later: await rig.made() };
}

test('requests that wait at the leader for a request that was too large are recalled at once', async () => {
  const { rig, first, later } = await openSeveral((rig) => rig.sendMany('a', 'third'));
  for (const { call } of later) {
    call.onSent!();
  }
  first.refuse('body_too_large', 413);
  await nextTick();
  assert.ok(later.every(({ call }) => call.signal!.aborted));
  assert.equal(await rig.acceptRest(), ['first', 'second', 'third']);
});

test('a request with a lost response does not overtake one that was too large', async () => {
  const { rig, first, later } = await openSeveral((rig) => rig.sendMany('a', 'third'));
  for (const request of later) {
    request.respond(['sequence_early'], { repeated: true });
  }
  first.refuse('body_too_large', 413);
  assert.equal(await rig.acceptRest(), ['first', 'second', 'third']);
});

test('a request with a lost response keeps its numbers in the partitions that a too large one did not touch', async () => {
  const { rig, first, later } = await openSeveral((rig) => rig.sendMany('b', 'third'));
  for (const request of later) {
    request.respond(['outcome_unknown']);
  }
  first.refuse('body_too_large', 413);
  assert.equal((await rig.next()).head, later[0]!.head);
});

test('a batch that was too large is halved although the request beside it succeeds', async () => {
  const { rig, first, later } = await openSeveral((rig) => rig.sendMany('b', 'third'));
  for (const request of later) {
    request.respond();
  }
  first.refuse('body_too_large', 413);
  assert.equal((await rig.next()).payloads, ['first']);
});

test('a message that missed its topic is not sent again behind later ones that found it', async () => {
  const rig = new Rig();
  const outcome = rig.send('topic', 'first');
  const first = await rig.next();
  void rig.sendMany('topic', 'second');
  for (const request of await rig.made()) {
    request.respond();
  }
  first.respond(['topic_not_found']);
  assert.equal(await rig.acceptRest(), []);
  assert.is(await outcome, 'topic_not_found');
});

test('messages that need new numbers after different tries keep their order', async () => {
  const rig = new Rig();
  void rig.send('topic', 'first');
  void rig.send('topic', 'second');
  (await rig.next()).respond(['too_many_requests', 'topic_not_found']);
  (await rig.next()).respond(['topic_not_found']);
  assert.equal(await rig.acceptRest(), ['first', 'second']);
});

test('a message that needs a new number again and again is not sent without a delay', async () => {
  const rig = new Rig({ backoff: { baseMs: 200_000, maxMs: 200_000 } });
  const aborter = new AbortController();
  void rig.send('topic', 'first', { signal: aborter.signal });
  (await rig.next()).respond(['topic_not_found']);
  (await rig.next()).respond(['topic_not_found']);
  assert.is((await rig.made()).length, 0);
  aborter.abort();
  await rig.sender.close();
});

test('a refusal after a lost response is an unknown outcome, because the first try may still arrive', async () => {
  const rig = new Rig();
  const outcomes = Promise.all([rig.send('a', 'first'), rig.send('a', 'second')]);
  (await rig.next()).respond(['queue_full', 'payload_too_large'], { repeated: true });
  assert.equal(await outcomes, ['outcome_unknown', 'payload_too_large']);
});

for (const code of ['sequence_early', 'unknown_producer', 'sequence_stale'] as const) {
  test(`a message whose time has ended when it gets ${code} has timed out`, () =>
    withClock(async (pass) => {
      const rig = new Rig({ timeoutMs: 300 });
      const outcome = rig.send('a', 'first');
      const request = await rig.next();
      await pass(305);
      request.respond([code]);
      assert.is(await outcome, 'timed_out');
    }));
}

test('a stalled queue holds up no other queue, keeps its order, and shares requests again afterwards', () =>
  withClock(async (pass) => {
    const rig = new Rig();
    void rig.send('a', 'a1');
    const stalled = await rig.next();
    for (const payload of ['a2', 'b1', 'c1', 'b2']) {
      void rig.send(payload[0]!, payload);
    }
    await pass(1_250);
    const [b, c, ...more] = await rig.made();
    assert.equal([b!.payloads, c!.payloads, more], [['b1', 'b2'], ['c1'], []]);
    b!.respond();
    await rig.made();
    for (const payload of ['a3', 'b3', 'c2', 'd1']) {
      void rig.send(payload[0]!, payload);
    }
    const shared = await rig.next();
    assert.equal(shared.payloads, ['b3', 'd1']);
    for (const request of [shared, c!, stalled]) {
      request.respond();
    }
    const rest = await rig.made();
    assert.equal(rest.map(({ payloads }) => payloads.join()).sort(), ['a2,a3', 'c2']);
    assert.ok(rest.some(({ head }) => head.producerId === stalled.head.producerId));
    for (const request of rest) {
      request.respond();
    }
    await rig.made();
    for (const payload of ['a4', 'b4', 'c3']) {
      void rig.send(payload[0]!, payload);
    }
    assert.equal((await rig.next()).payloads, ['a4', 'b4', 'c3']);
  }));

test('a queue that shared a request with a refused one goes on alone', () =>
  withClock(async (pass) => {
    const rig = new Rig();
    for (const payload of ['a1', 'b1']) {
      void rig.send(payload[0]!, payload);
    }
    (await rig.next()).respond(['not_enough_replicas', 'ok']);
    for (const payload of ['a2', 'b2']) {
      void rig.send(payload[0]!, payload);
    }
    await pass(1_250);
    assert.equal(
      (await rig.made()).map(({ payloads }) => payloads.join()),
      ['a1', 'b2'],
    );
  }));

test('while no node responds, waiting sends open no further requests', () =>
  withClock(async (pass) => {
    const rig = new Rig({ isUnreachable: () => true });
    void rig.send('a', 'first');
    await rig.next();
    void rig.send('b', 'second');
    await pass(2_000);
    assert.equal(await rig.made(), []);
  }));

/** Returns a rig whose last response has taken `latencyMs`, and that has one open request. */
async function afterResponseIn(latencyMs: number, pass: AdvanceClock): Promise<Rig> {
  const rig = new Rig();
  void rig.send('a', 'answered');
  const completed = await rig.next();
  await pass(latencyMs);
  completed.respond();
  await rig.made();
  void rig.send('a', 'open');
  await rig.next();
  return rig;
}

test('while responses are slow, a send waits 4 ms for its request, and eight requests are open at most', () =>
  withClock(async (pass) => {
    const rig = await afterResponseIn(50, pass);
    for (let step = 1; step <= 10; step++) {
      for (const payload of ['x', 'y']) {
        void rig.send('a', payload);
      }
      await pass(3);
      assert.equal(await rig.made(), []);
      await pass(1);
      const made = (await rig.made()).map(({ payloads }) => payloads);
      assert.equal(made, step < 8 ? [['x', 'y']] : [], `step ${step}`);
    }
  }));

test('a few sends wait for the open request when responses have become much slower than they can be', () =>
  withClock(async (pass) => {
    const rig = new Rig();
    for (const latencyMs of [10, 200]) {
      void rig.send('a', 'answered');
      const request = await rig.next();
      await pass(latencyMs);
      request.respond();
      await rig.made();
    }

    void rig.send('a', 'open');
    await rig.next();
    void rig.send('a', 'waits');
    await pass(100);
    assert.equal(await rig.made(), []);
  }));

test('a few sends wait behind a request that takes far longer than the last one', () =>
  withClock(async (pass) => {
    for (const [latencyMs, stalledMs] of [
      [1, 0],
      [10, 35],
    ] as const) {
      const rig = await afterResponseIn(latencyMs, pass);
      await pass(stalledMs);
      void rig.send('a', 'waits');
      await pass(100);
      assert.equal(await rig.made(), [], `after a response in ${latencyMs} ms`);
    }
  }));

test('under random stalls, each queue has its messages stored once and in order', () =>
  withClock(async (pass) => {
    const random = seededRandom(7);
    const rig = new Rig();
    const stored = new Map<string, string>();
    const sent: string[] = [];
    const serve = (request: Request, isLost: boolean) => {
      const { producerId, messages } = request.head;
      const numbers = messages.flatMap(({ queue, sequence, payload }) =>
        [...payload].map((_, at) => `${producerId} ${queue} ${sequence + at}`),
      );
      // A leader refuses a request that has overtaken another for too long.
      const isNext = (number: string) => {
        const before = number.replace(/\d+$/, (sequence) => String(Number(sequence) - 1));
        return before.endsWith(' -1') || stored.has(before) || numbers.includes(before);
      };
      if (!numbers.every(isNext)) {
        return request.respond(['sequence_early']);
      }
      for (const [at, number] of numbers.entries()) {
        stored.set(number, stored.get(number) ?? request.payloads[at]!);
      }
      request.respond([isLost ? 'outcome_unknown' : 'ok']);
    };
    for (let step = 0; step < 300 || stored.size < sent.length; step++) {
      const queue = 'abcd'[random(4)]!;
      if (step < 300) {
        sent.push(queue + step);
      }
      if (step < 300) {
        void rig.send(queue, queue + step);
      }
      await pass(100);
      const due = rig.requests.filter(() => random(100) < 15);
      for (const request of due) {
        serve(rig.requests.splice(rig.requests.indexOf(request), 1)[0]!, random(100) < 30);
      }
    }
    const byQueue = (payloads: string[]) =>
      payloads.toSorted((one, other) => one[0]!.localeCompare(other[0]!));
    assert.equal(byQueue([...stored.values()]), byQueue(sent));
    assert.ok(
      new Set([...stored.keys()].map((number) => number.split(' ')[0])).size > 2,
      'several lanes were used',
    );
  }));

/** Returns the first request of 400 sends, after one response for each of the `delays`. */
async function requestAfter(
  pass: AdvanceClock,
  delays: number[],
  payload: string,
): Promise<Request> {
  const rig = new Rig();
  for (const delayMs of delays) {
    void rig.send('a', 'early');
    const request = await rig.next();
    await pass(delayMs);
    request.respond();
    await rig.made();
  }

  void rig.sendMany('a', payload);
  const request = await rig.next();
  request.respond();
  await rig.acceptRest();
  return request;
}

test('after a late response a batch fits the socket, and it grows again with quick ones', () =>
  withClock(async (pass) => {
    const fitsAfter = async (...delays: number[]) => {
      const { call } = await requestAfter(pass, delays, '€'.repeat(3_000));
      return Buffer.byteLength(textOf(call.body)) <= callSocket.messageBytesMax;
    };
    assert.not(await fitsAfter(0));
    assert.ok(await fitsAfter(1_100));
    assert.not(await fitsAfter(1_100, 0));
  }));

test('messages that are too large for the socket go one by one after a late response', () =>
  withClock(async (pass) => {
    const { payloads } = await requestAfter(pass, [1_100], 'x'.repeat(70_000));
    assert.is(payloads.length, 1);
  }));

/** Sends 20 MB, and counts the messages of the requests that open after the first has its response. */
async function largeRequestsAfter(pass: (ms: number) => Promise<void>, responseMs: number) {
  const rig = new Rig();
  const payload = 'x'.repeat(1_000_000);
  for (let count = 0; count < 20; count++) {
    void rig.send('a', payload);
  }
  const first = await rig.next();
  const beside = await rig.made();
  assert.is(beside.length, 0);

  await pass(responseMs);
  first.respond();
  const requests = await rig.made();

  rig.requests.push(...requests);
  await rig.acceptRest();
  return requests.map(({ payloads }) => payloads.length);
}

test('large requests have half the size and overlap, but only after a quick response', () =>
  withClock(async (pass) => {
    assert.equal(await largeRequestsAfter(pass, 100), [4, 4]);
    assert.equal(await largeRequestsAfter(pass, 600), [6]);
  }));

test('after a late response, one request is open at a time', () =>
  withClock(async (pass) => {
    const rig = new Rig();
    void rig.send('a', 'early');
    const request = await rig.next();
    await pass(1_100);
    request.respond();
    await rig.made();

    void rig.sendMany('a', 'x'.repeat(1_000));
    assert.is((await rig.made()).length, 1);
  }));

/** Fails a request with `code`, while one waiting message has 2 s left, and another one 20 s. */
async function outcomesBehind(
  pass: AdvanceClock,
  rig: Rig,
  code: ErrorCode,
  size = 70_000,
): Promise<string[]> {
  void rig.send('a', 'first');
  const request = await rig.next();
  const old = rig.send('a', 'x'.repeat(size));
  await pass(18_000);
  const young = rig.send('a', 'young');

  request.refuse(code, 503);
  for (let [next] = await rig.made(); next; [next] = await rig.made()) {
    next.respond();
  }
  return Promise.all([old, young]);
}

for (const code of ['outcome_unknown', 'too_many_requests'] as const) {
  test(`after ${code}, messages that are about to time out fail unsent, until the lane has caught up`, () =>
    withClock(async (pass) => {
      const rig = new Rig({ timeoutMs: 20_000 });
      assert.equal(await outcomesBehind(pass, rig, code), ['timed_out', 'ok']);
      assert.equal(await outcomesBehind(pass, rig, 'unreachable'), ['ok', 'ok']);
    }));
}

test('a message that is about to time out is still sent if it shares a batch with a younger one', () =>
  withClock(async (pass) => {
    const rig = new Rig({ timeoutMs: 20_000 });
    assert.equal(await outcomesBehind(pass, rig, 'outcome_unknown', 10), ['ok', 'ok']);
  }));

test.run();
