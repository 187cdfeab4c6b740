import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withClock } from '../../tui/client/test/with-clock.ts';
import { BrokerError } from '../core/broker-error.ts';
import type { PeerMessage } from '../core/cluster/replica/peer-message.ts';
import { type PeerCall, PeerUnreachable } from '../runtime/membership/peer-network-types.ts';
import { waitUntil } from '../test/rig/wait-until.ts';
import { encodeMessage } from './frame-codec.ts';
import type { PeerRefusal } from './peer-identity.ts';
import { decodeResponse } from './response-codec.ts';
import { withRawPeer } from './test/raw-peer.ts';
import {
  after,
  introduceAll,
  type Peers,
  startPeer,
  stopPeer,
  type TestPeer,
  withPeers,
} from './test/with-peers.ts';

const question: PeerCall = { type: 'catalogEnd' };
const never = () => new Promise<never>(() => {});
/** Settings with which missing heartbeats are never noticed. */
const patient = () => ({ settings: { heartbeatMs: 60_000 } });
/** Settings with which missing heartbeats are noticed quickly. */
const impatient = () => ({ settings: { heartbeatMs: 50 } });

const until = (what: string, isSo: () => boolean) => waitUntil(what, isSo, { everyMs: 5 });
const failureOf = (promise: Promise<unknown>) =>
  promise.then(
    (value) => assert.unreachable(`resolved with ${value}`),
    (error: unknown) => error,
  );
/** Like `failureOf`, but the failure must come long before the call's deadline. */
async function soonFailureOf(promise: Promise<unknown>): Promise<unknown> {
  let failure: unknown;
  failureOf(promise).then((error) => {
    failure = error;
  });
  await until('the call has failed', () => failure !== undefined);
  return failure;
}
const times = ({ received }: TestPeer, line: string) =>
  received.filter((other) => other === line).length;

const connected = ({ a, b }: Peers) =>
  until('both are connected', () => times(a!, 'connected b') > 0 && times(b!, 'connected a') > 0);
const disconnected = ({ a, b }: Peers) =>
  until(
    'both are disconnected',
    () => times(a!, 'disconnected b') > 0 && times(b!, 'disconnected a') > 0,
  );
const connectedAgain = ({ a, b }: Peers) =>
  until(
    'both are connected again',
    () => times(a!, 'connected b') > 1 && times(b!, 'connected a') > 1,
  );

const errorsOf = ({ logged }: TestPeer) => logged.filter(({ level }) => level === 'error');

function append(bytes: number, highWatermark = 0): PeerMessage {
  const batch = {
    baseOffset: 1,
    leaderEpoch: 1,
    streams: [1],
    entries: [new Uint8Array(bytes).fill(7)],
    crcs: [1],
  };
  return {
    type: 'append',
    append: { leaderEpoch: 1, base: 1, previousEpoch: 0, batches: [batch], highWatermark },
  };
}

test('a connection that is reset is noticed without a heartbeat, by both, and made anew', () =>
  withPeers(async (peers) => {
    const { a, b } = peers;
    await connected(peers);
    b.proxy.resetAll();
    await disconnected(peers);
    await connectedAgain(peers);
    a.network.send('b', 4, { type: 'fenced', leaderEpoch: 1 });
    await until('a message arrives', () => b.received.includes('a 4 fenced'));
  }, patient));

test('a link that drops all packets is noticed by missing heartbeats, and open calls fail', () =>
  withPeers(async (peers) => {
    const { a, b } = peers;
    await connected(peers);
    const signals: AbortSignal[] = [];
    b.handleCall = (_from, _call, signal) => {
      signals.push(signal);
      return never();
    };
    const waiting = soonFailureOf(a.network.call('b', question));
    await until('b was asked', () => signals.length === 1);
    b.proxy.requests = 'swallow';
    b.proxy.responses = 'swallow';
    await disconnected(peers);
    const error = await waiting;
    assert.instance(error, PeerUnreachable);
    assert.ok((error as PeerUnreachable).mayHaveArrived);
    assert.ok(signals[0]!.aborted);
    assert.not(
      ((await failureOf(a.network.call('b', question))) as PeerUnreachable).mayHaveArrived,
    );
    b.proxy.requests = 'pass';
    b.proxy.responses = 'pass';
    b.handleCall = () => Promise.resolve(8);
    await connectedAgain(peers);
    assert.is(await a.network.call('b', question), 8);
  }, impatient));

test('a link that drops one direction is noticed by both nodes', () =>
  withPeers(async (peers) => {
    await connected(peers);
    peers.b.proxy.responses = 'swallow';
    await disconnected(peers);
  }, impatient));

test('the stream to a peer that reads nothing is restarted before too much is buffered', () =>
  withPeers(
    async (peers) => {
      const { a, b } = peers;
      await connected(peers);
      b.proxy.requests = 'hold';
      let sent = 0;
      while (times(a, 'disconnected b') === 0) {
        a.network.send('b', 1, append(64 * 1024));
        sent += 64 * 1024;
        await new Promise((resolve) => setImmediate(resolve));
        assert.ok(sent < 64 * 1024 * 1024, 'the bound holds');
      }
      assert.match(
        a.logged.find(({ message }) => message.includes('lost'))!.fields.why as string,
        /overfull/,
      );
      b.proxy.requests = 'pass';
      await connectedAgain(peers);
      a.network.send('b', 5, { type: 'fenced', leaderEpoch: 1 });
      await until('a message arrives', () => b.received.includes('a 5 fenced'));
    },
    () => ({ settings: { heartbeatMs: 60_000, bufferedBytesMax: 1024 * 1024 } }),
  ));

test('a message of many megabytes arrives whole, in order, and heartbeats go on meanwhile', () =>
  withPeers(async (peers) => {
    const { a, b } = peers;
    await connected(peers);
    const lengths: number[] = [];
    b.receive = (_from, _partition, message) => {
      if (message.type === 'append') {
        lengths.push(message.append.batches[0]!.entries[0]!.length);
      }
    };
    for (const bytes of [10, 12_000_000, 20, 9_000_000, 30]) {
      a.network.send('b', 1, append(bytes));
    }
    await until('all arrive', () => lengths.length === 5);
    assert.equal(lengths, [10, 12_000_000, 20, 9_000_000, 30]);
    assert.is(times(a, 'disconnected b'), 0);
  }));

test('a node that starts again is connected again, and knows nothing of before', () =>
  withPeers(async (peers) => {
    const { a } = peers;
    await connected(peers);
    await stopPeer(peers.b);
    await until('a knows', () => times(a, 'disconnected b') > 0);
    const b = await startPeer('b');
    try {
      introduceAll({ a, b });
      await until(
        'a is connected again',
        () => times(a, 'connected b') === 2 && times(b, 'connected a') === 1,
      );
    } finally {
      await stopPeer(b);
    }
  }));

test('a removed peer is reported as disconnected and gets no more messages', () =>
  withPeers(async (peers) => {
    const { a, b } = peers;
    await connected(peers);
    b.network.know(new Map([['b', b.network.address]]));
    await disconnected(peers);
    b.network.send('a', 1, { type: 'fenced', leaderEpoch: 1 });
    introduceAll({ a, b });
    await connectedAgain(peers);
    assert.not(a.received.includes('b 1 fenced'));
  }));

test('nodes exchange their clocks and free disk space', () =>
  withPeers(
    async (peers) => {
      const { a, b } = peers;
      await connected(peers);
      await until('a has the vitals of b', () => a.network.vitals.get('b')?.freeBytes === 77);
      await until(
        'b has the vitals of a',
        () => Math.abs((b.network.vitals.get('a')?.clock ?? 0) - Date.now()) < 60_000,
      );
      b.network.close();
      await until('a knows', () => times(a, 'disconnected b') > 0);
      assert.is(a.network.vitals.size, 0);
    },
    () => ({ freeBytes: () => 77 }),
  ));

test('a call that times out may have been received', () =>
  withClock((pass) =>
    withPeers(
      async ({ a, b }) => {
        let signal: AbortSignal | undefined;
        b.handleCall = (_from, _call, given) => {
          signal = given;
          return never();
        };
        const error = failureOf(a.network.call('b', question));
        await until('b was asked', () => signal !== undefined);
        await pass(110);
        assert.ok(((await error) as PeerUnreachable).mayHaveArrived);
        await until('b knows', () => signal?.aborted === true);
      },
      () => ({ settings: { callMs: 100 } }),
    ),
  ));

test('a forwarded receive times out a little after its own wait', () =>
  withPeers(
    async ({ a, b }) => {
      b.handleCall = () =>
        new Promise((resolve) => after(300, () => resolve({ type: 'received', grants: [] })));
      const input = {
        type: 'receive',
        group: 1,
        max: 1,
        waitMs: 200,
        leaseMs: undefined,
        consumer: '',
        user: '',
      } as const;
      const response = await a.network.call('b', { type: 'request', partition: 1, input });
      assert.equal(response, { type: 'received', grants: [] });
    },
    () => ({ settings: { callMs: 100, receiveMarginMs: 3_600_000 } }),
  ));

test('a read that its client can cancel outlasts the timeout of other calls', () =>
  withPeers(
    async ({ a, b }) => {
      b.handleCall = () => new Promise((resolve) => after(300, () => resolve([])));
      const call = { type: 'query', partition: 1, query: { type: 'groups', ids: [] } } as const;
      assert.equal(await a.network.call('b', call, new AbortController().signal), []);
    },
    () => ({ settings: { callMs: 100 } }),
  ));

test('a cancelled call ends even if no response comes', () =>
  withPeers(
    async ({ a, b }) => {
      let isAsked = false;
      b.handleCall = () => {
        isAsked = true;
        return never();
      };
      const controller = new AbortController();
      const waiting = soonFailureOf(a.network.call('b', question, controller.signal));
      await until('b was asked', () => isAsked);
      controller.abort();
      assert.ok(((await waiting) as PeerUnreachable).mayHaveArrived);
    },
    () => ({ settings: { lateResponseMs: 50 } }),
  ));

test('too many open calls are refused, by the caller or by the peer', () =>
  withPeers(
    async ({ a, b }) => {
      b.handleCall = never;
      const error = (await soonFailureOf(
        Promise.all([1, 2, 3].map(() => a.network.call('b', question))),
      )) as BrokerError;
      assert.is(error.code, 'too_many_requests');
      assert.type(error.retryAfterMs, 'number');
      await withRawPeer(
        { node: 'b', address: b.network.address },
        { node: 'a', address: '' },
        async ({ ask }) => {
          const refused = (await failureOf(ask(Buffer.from([0x22, 0])))) as {
            metadata: { get(key: string): string[] };
          };
          assert.equal(refused.metadata.get('chasqui-refused'), ['too_many_calls']);
        },
      );
    },
    () => ({ settings: { callsPerPeerMax: 2 } }),
  ));

test('a call that is too large is not made, and a response that is too large is an error', () =>
  withPeers(
    async ({ a, b }) => {
      const entry = { sessionRemoved: { id: 'x'.repeat(20_000) } };
      const error = await failureOf(a.network.call('b', { type: 'appendToCatalog', entry }));
      assert.is((error as BrokerError).code, 'body_too_large');
      b.handleCall = () => Promise.resolve({ rows: new Uint8Array(20_000) });
      const response = await failureOf(a.network.call('b', question));
      assert.is((response as BrokerError).code, 'limit_reached');
    },
    () => ({ settings: { callBytesMax: 10_000 } }),
  ));

test('a reader that stops for a while holds the sender of a snapshot up', () =>
  withPeers(async ({ a, b }) => {
    let made = 0;
    b.snapshot = async function* () {
      for (; made < 400; made++) {
        const rows = [
          { offset: made, leaderEpoch: 1, stream: 0, crc: 0, bytes: new Uint8Array(100_000) },
        ];
        yield { type: 'rows', rows };
      }
    };
    const chunks = a.network.snapshot('b', 1)[Symbol.asyncIterator]();
    await chunks.next();
    const samples: number[] = [];
    const isAtRest = () => samples.at(-2) === samples[samples.push(made) - 1];
    await waitUntil('nothing more is made', isAtRest, { everyMs: 100 });
    assert.ok(made < 300, `${made} chunks were made for a reader of one`);
    let read = 1;
    while (!(await chunks.next()).done) {
      read += 1;
    }
    assert.is(read, 400);
  }));

test("a snapshot ends with the sender's refusal, or with an internal error if the sender fails", () =>
  withPeers(async ({ a, b }) => {
    for (const [thrown, code] of [
      [new BrokerError('partition_unavailable'), 'partition_unavailable'],
      [new RangeError('oops'), 'internal'],
    ] as const) {
      b.snapshot = async function* () {
        yield { type: 'rows', rows: [] };
        throw thrown;
      };
      const read = async () => {
        for await (const _chunk of a.network.snapshot('b', 1)) {
        }
      };
      assert.is(((await failureOf(read())) as BrokerError).code, code);
    }
  }));

test('a snapshot arrives although its pings get responses too late for a call', () =>
  withPeers(
    async ({ a, b }) => {
      const rows = [{ offset: 0, leaderEpoch: 1, stream: 0, crc: 0, bytes: new Uint8Array(1) }];
      for (const peer of [a, b]) {
        peer.proxy.delayMs = 50;
        peer.snapshot = async function* () {
          // This call takes as long as a ping, so the transfer outlasts the first one.
          await a.network.call('b', question).catch(() => {});
          yield { type: 'rows', rows };
        };
      }

      const received = [];
      for (const chunks of [a.network.snapshot('b', 1), b.network.snapshot('a', 1)]) {
        for await (const { type } of chunks) {
          received.push(type);
        }
      }
      assert.equal(received, ['rows', 'rows']);
    },
    (name) => ({ settings: name === 'b' ? { keepaliveMs: 5, keepaliveResponseMs: 1 } : {} }),
  ));

test('a snapshot fails when no data arrives', () =>
  withPeers(
    async ({ a, b }) => {
      b.snapshot = async function* () {
        yield { type: 'rows', rows: [] };
        await never();
      };
      const read = async () => {
        for await (const _chunk of a.network.snapshot('b', 1)) {
        }
      };
      assert.ok(((await failureOf(read())) as PeerUnreachable).mayHaveArrived);
    },
    () => ({ settings: { snapshotIdleMs: 50 } }),
  ));

test('a node of another cluster is refused, with a reason, and logged once however often it tries', () =>
  withPeers(
    async (peers) => {
      const { a, b } = peers;
      await until('a tried again and again', () => b.proxy.connections > 3);
      assert.equal(a.received, []);
      assert.equal(b.received, []);
      for (const peer of [a, b]) {
        const [error, ...more] = errorsOf(peer);
        assert.equal(more, []);
        assert.is(error!.message, 'Node a belongs to cluster other, and node b to test.');
        assert.is(error!.fields.reason, 'wrong_cluster');
      }
      const error = (await failureOf(a.network.call('b', question))) as PeerUnreachable;
      assert.not(error.mayHaveArrived);
      assert.is((error.cause as PeerRefusal).reason, 'wrong_cluster');
    },
    (node) => (node === 'a' ? { clusterId: () => 'other' } : {}),
  ));

test('nodes are connected as soon as both know which cluster they are in', async () => {
  const known: Record<string, string | undefined> = {};
  await withPeers(
    async (peers) => {
      known.a = 'new';
      await until('a tried', () => peers.b.proxy.connections > 1);
      assert.equal(peers.a.received, []);
      known.b = 'new';
      await connected(peers);
      assert.equal(errorsOf(peers.a), []);
    },
    (node) => ({ clusterId: () => known[node] }),
  );
});

test("a wrong node at a peer's address is refused", () =>
  withPeers(async (peers) => {
    const { a, b } = peers;
    await connected(peers);
    a.network.know(new Map([['bee', b.network.address]]));
    await until('a says so', () =>
      errorsOf(a).some(({ fields }) => fields.reason === 'wrong_node'),
    );
    assert.not(a.received.includes('connected bee'));
    assert.not(
      ((await failureOf(a.network.call('bee', question))) as PeerUnreachable).mayHaveArrived,
    );
  }));

test('a stream of a node that is not known, or has another address, is refused until it is known', async () => {
  const b = await startPeer('b');
  try {
    const target = { node: 'b', address: b.network.address };
    b.network.know(new Map([['a', '127.0.0.1:9']]));
    for (const node of ['a', 'aa', 'c']) {
      await withRawPeer(target, { node, address: '127.0.0.1:8' }, async ({ ended, isWelcome }) => {
        await until('it is refused', () => ended() !== undefined);
        assert.equal(ended()!.metadata.get('chasqui-refused'), ['unknown_peer']);
        assert.not(isWelcome());
      });
    }
    await withRawPeer(
      target,
      { node: 'a', address: '127.0.0.1:9' },
      async ({ isWelcome, write }) => {
        await until('it is welcome', isWelcome);
        write(encodeMessage(3, { type: 'fenced', leaderEpoch: 1 }));
        await until('it is received', () => b.received.includes('a 3 fenced'));
      },
    );
  } finally {
    await stopPeer(b);
  }
});

test('a second stream of the same node takes the place of the first', async () => {
  const b = await startPeer('b', patient());
  try {
    const target = { node: 'b', address: b.network.address };
    const claim = { node: 'a', address: '127.0.0.1:9' };
    b.network.know(new Map([['a', claim.address]]));
    await withRawPeer(target, claim, async (first) => {
      await until('the first is welcome', first.isWelcome);
      await withRawPeer(target, claim, async (second) => {
        await until('the second is welcome', second.isWelcome);
        await until('the first is ended', () => first.ended() !== undefined);
        assert.is(second.ended(), undefined);
        assert.equal(b.received, ['connected a', 'disconnected a', 'connected a']);
      });
    });
  } finally {
    await stopPeer(b);
  }
});

test('a peer with another protocol version or without an introduction is refused', async () => {
  const b = await startPeer('b');
  try {
    const target = { node: 'b', address: b.network.address };
    for (const [value, sentence] of [
      ['2', 'Node a speaks protocol version 2, and node b speaks 1.'],
      [undefined, 'Node a speaks protocol version none, and node b speaks 1.'],
    ] as const) {
      const alter = (introduction: {
        set(key: string, value: string): void;
        remove(key: string): void;
      }) => {
        if (value === undefined) {
          introduction.remove('chasqui-protocol');
        } else {
          introduction.set('chasqui-protocol', value);
        }
      };
      await withRawPeer(target, { node: 'a', address: '', alter }, async ({ ended, ask }) => {
        await until('it is refused', () => ended() !== undefined);
        assert.equal(ended()!.metadata.get('chasqui-refused'), ['unknown_protocol']);
        await failureOf(ask(Buffer.alloc(0)));
      });
      assert.ok(errorsOf(b).some(({ message }) => message === sentence));
    }
  } finally {
    await stopPeer(b);
  }
});

test('rubbish on the stream ends it, rubbish as a call is an error, and the node goes on', async () => {
  const b = await startPeer('b');
  try {
    const target = { node: 'b', address: b.network.address };
    const claim = { node: 'a', address: '127.0.0.1:9' };
    b.network.know(new Map([['a', claim.address]]));
    await withRawPeer(target, claim, async ({ isWelcome, write, ask, ended }) => {
      await until('it is welcome', isWelcome);
      write(Buffer.from('rubbish'));
      await until('the stream is ended', () => ended() !== undefined);
      const response = decodeResponse(await ask(Buffer.from('rubbish')));
      assert.is('error' in response && response.error.code, 'internal');
    });
    assert.equal(b.received, ['connected a', 'disconnected a']);
  } finally {
    await stopPeer(b);
  }
});

test('the responses of a stopping node arrive, even after its stream has ended', () =>
  withPeers(async (peers) => {
    const { a, b } = peers;
    await connected(peers);
    const asked = Promise.withResolvers<void>();
    const decided = Promise.withResolvers<number>();
    b.handleCall = () => {
      asked.resolve();
      return decided.promise;
    };
    const response = a.network.call('b', question);
    await asked.promise;
    a.network.know(new Map());
    decided.resolve(7);
    await b.network.close();
    assert.is(await response, 7);
  }));

test('a closed network emits no events and handles no calls', () =>
  withPeers(async (peers) => {
    const { a, b } = peers;
    await connected(peers);
    b.handleCall = never;
    const waiting = failureOf(a.network.call('b', question));
    a.network.close();
    assert.instance(await waiting, PeerUnreachable);
    const received = [...a.received];
    a.network.send('b', 1, { type: 'fenced', leaderEpoch: 1 });
    assert.not(
      ((await failureOf(a.network.call('b', question))) as PeerUnreachable).mayHaveArrived,
    );
    await until('b knows', () => times(b, 'disconnected a') > 0);
    assert.not(
      ((await failureOf(b.network.call('a', question))) as PeerUnreachable).mayHaveArrived,
    );
    assert.equal(a.received, received);
  }));

test.run();
