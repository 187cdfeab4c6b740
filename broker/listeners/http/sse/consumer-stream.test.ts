import { EventEmitter } from 'node:events';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../../proto/limits.ts';
import type { GroupCalls } from '../../../router/groups/group-types.ts';
import { GroupConsumer } from '../../../router/groups/in-broker-consumer.ts';
import type { Delivery } from '../../../router/messages/message-types.ts';
import { NodeMemory } from '../../../runtime/node-memory.ts';
import { alice } from '../../../test/rig/http/with-http-edge.ts';
import { ConsumerStream } from './consumer-stream.ts';
import { InFlightEvents } from './in-flight-events.ts';

const delivery = (n: number): Delivery => ({
  id: `1-${n}`,
  publishedAt: 0,
  publishedBy: 'bob',
  contentType: 'application/json',
  headers: [],
  key: '',
  payload: Buffer.from(`${n}`),
  lease: `lease-${n}`,
  attempt: 1,
  leaseUntil: 600_000,
});

/** A fake connection whose backpressure the test controls. */
class Connection extends EventEmitter {
  readonly req = { socket: this };
  writableNeedDrain = false;
  writableFinished = false;
  destroyed = false;
  /** Ids of the messages that were written. */
  readonly written: string[] = [];
  /** Writes that the operating system has not taken. */
  readonly unsent: (() => void)[] = [];

  get closed() {
    return this.destroyed;
  }

  writeHead() {}

  write(bytes: Buffer | string, whenSent: () => void) {
    const id = /^id: (.*)$/m.exec(bytes.toString())?.[1];
    if (id === undefined) {
      return;
    }
    this.written.push(id);
    this.unsent.push(whenSent);
    this.writableNeedDrain = true;
  }

  drain() {
    this.writableNeedDrain = false;
    for (const sent of this.unsent.splice(0)) {
      sent();
    }
    this.emit('drain');
  }

  destroy() {
    this.destroyed = true;
    this.emit('close');
  }
}

interface Streaming {
  readonly connection: Connection;
  /** Leases that were given back. */
  readonly released: readonly string[];
  /** The number of receive calls so far. */
  readonly asked: () => number;
  /** Advances the clock and waits for the resulting work. */
  pass(ms: number): Promise<void>;
  setClock(byMs: number): void;
  /** Disconnects the client and waits for the resulting work. */
  vanish(): Promise<void>;
}

/** Runs `body` with a stream that gets three messages and no more. */
async function withStream(body: (streaming: Streaming) => Promise<void>): Promise<void> {
  const connection = new Connection();
  const gone = new AbortController();
  const released: string[] = [];
  let asked = 0;
  let now = 0;
  let setBy = 0;
  const calls: Partial<GroupCalls> = {
    receive: (_actor, _name, _request, signal) => {
      asked += 1;
      return new Promise((resolve) => signal.addEventListener('abort', () => resolve([])));
    },
    settle: async (_actor, _name, { release }) => {
      released.push(...release);
      return [];
    },
  };
  const tools = {
    calls: calls as GroupCalls,
    log: {} as never,
    steady: () => now,
    stopping: gone.signal,
  };
  const source = new GroupConsumer(alice, 'q', tools);
  const options = {
    path: 'queues/q',
    group: 'q',
    source,
    identity: alice,
    autoAck: false,
    max: 10,
    leaseMs: undefined,
    consumer: 'alice',
  };
  const edge = {
    clock: { now: () => now + setBy, steady: () => now },
    log: {} as never,
    router: { memory: new NodeMemory() },
  };
  const sent = new InFlightEvents(new Map());
  const stream = new ConsumerStream({
    edge,
    options,
    raw: connection as never,
    signal: gone.signal,
    sent,
  });
  const done = stream.run({}, [1, 2, 3].map(delivery));
  await settled();
  const vanish = async () => {
    connection.destroy();
    gone.abort('client_gone');
    await done;
  };
  await body({
    connection,
    released,
    asked: () => asked,
    pass: async (ms) => {
      now += ms;
      stream.tick();
      await settled();
    },
    setClock: (byMs) => {
      setBy += byMs;
    },
    vanish,
  });
  await vanish();
}

/** Waits for pending promise callbacks. */
const settled = () => new Promise((resolve) => setImmediate(resolve));

test('a stream neither writes nor receives until its connection has drained', () =>
  withStream(async ({ connection, asked, pass }) => {
    for (const expected of [['1-1'], ['1-1', '1-2'], ['1-1', '1-2', '1-3']]) {
      await pass(limits.streamPatienceMs - 1);
      assert.equal(connection.written, expected);
      assert.is(asked(), 0);
      connection.drain();
      await pass(0);
    }
    assert.is(asked(), 1);
  }));

test('messages that a consumer does not read in time are released, and it gets more when it reads again', () =>
  withStream(async ({ connection, released, asked, pass }) => {
    await pass(limits.streamPatienceMs);
    assert.equal(released, ['lease-2', 'lease-3']);
    assert.is(asked(), 0);
    connection.drain();
    await pass(0);
    assert.equal([connection.written, asked()], [['1-1'], 1]);
  }));

test('a disconnect releases unflushed messages, and flushed ones stay leased', () =>
  withStream(async ({ connection, released, pass, vanish }) => {
    connection.drain();
    await pass(0);
    assert.equal(connection.written, ['1-1', '1-2']);
    await vanish();
    assert.equal([...released].sort(), ['lease-2', 'lease-3']);
  }));

test('a consumer that stops reading is disconnected', () =>
  withStream(async ({ connection, pass }) => {
    await pass(limits.streamStallMs - 1);
    assert.not(connection.destroyed);
    await pass(1);
    assert.ok(connection.destroyed);
  }));

test('setting the clock back does not delay the disconnect of a stalled consumer', () =>
  withStream(async ({ connection, pass, setClock }) => {
    setClock(-3_600_000);
    await pass(limits.streamStallMs);
    assert.ok(connection.destroyed);
  }));

test.run();
