import { once } from 'node:events';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { BrokerError } from '../core/broker-error.ts';
import { type PeerCall, PeerUnreachable } from '../runtime/membership/peer-network-types.ts';
import { waitUntil } from '../test/rig/wait-until.ts';
import type { GrpcPeerOptions } from './grpc-peer-network.ts';
import { openCallStream, streamsOpenedBy } from './test/opened-streams.ts';
import { after, type TestPeer, withPeers } from './test/with-peers.ts';

const question: PeerCall = { type: 'catalogEnd' };
const large: PeerCall = {
  type: 'appendToCatalog',
  entry: { sessionRemoved: { id: 'x'.repeat(6_000_000) } },
};
const patientSettings = { heartbeatMs: 60_000, connectMs: 60_000, lateResponseMs: 60_000 };

const until = (what: string, isSo: () => boolean) => waitUntil(what, isSo, { everyMs: 5 });

/** Starts no timer. */
const never: typeof after = () => () => {};

/** Runs `body` once node a has a call stream to node b. */
const withCallStream = (
  body: (a: TestPeer, b: TestPeer) => Promise<void>,
  optionsOf: (node: string) => Partial<GrpcPeerOptions> = () => ({}),
) =>
  withPeers(
    async ({ a, b }) => {
      await until('b is connected', () => a.received.includes('connected b'));
      await openCallStream(a, 'b');
      await body(a, b);
    },
    (node) => {
      const options = optionsOf(node);
      return { ...options, settings: { ...patientSettings, ...options.settings } };
    },
  );

/** Calls node b, and resolves with the response or the kind of failure. */
async function outcomeOf(a: TestPeer, call: PeerCall, signal?: AbortSignal): Promise<unknown> {
  try {
    return await a.network.call('b', call, signal);
  } catch (error) {
    if (error instanceof PeerUnreachable) {
      return error.mayHaveArrived ? 'unknown' : 'not received';
    }
    return (error as BrokerError).code;
  }
}

/** Lets the node respond to each call only when it is aborted. Returns the signals of its calls. */
function respondAtAbort(peer: TestPeer, response: object | number = 7): AbortSignal[] {
  const signals: AbortSignal[] = [];
  peer.handleCall = async (_from, _call, signal) => {
    signals.push(signal);
    await once(signal, 'abort');
    return response;
  };
  return signals;
}

test('1,000 calls open no stream after the first call, and each gets its own response', () =>
  withPeers(
    async ({ a, b }) => {
      b.handleCall = async (_from, call) => (call.type === 'obey' ? call.catalogOffset : 0);
      const offsets = Array.from({ length: 1_000 }, (_, index) => index);
      const ask = (catalogOffset: number) => {
        const signal = catalogOffset % 2 === 0 ? undefined : new AbortController().signal;
        return outcomeOf(a, { type: 'obey', partition: 1, catalogOffset }, signal);
      };

      const opened = await streamsOpenedBy(async () => {
        await ask(0);
        assert.equal(await Promise.all(offsets.map(ask)), offsets);
      });
      assert.equal(opened, ['Calls', 'Ask']);
    },
    () => ({ settings: patientSettings }),
  ));

test('small calls get responses while a large request or a large response travels', () =>
  withCallStream(async (a, b) => {
    b.handleCall = async (_from, { type }) => (type === 'describe' ? large : 0);

    for (const slow of [large, { type: 'describe' } as const]) {
      let hasResponse = false;
      const responded = a.network.call('b', slow).then(() => {
        hasResponse = true;
      });
      for (let count = 0; count < 3; count++) {
        await a.network.call('b', question);
      }
      assert.not(hasResponse);
      await responded;
    }
  }));

test('a call that is cancelled before it is sent still gets its response', () =>
  withCallStream(async (a, b) => {
    respondAtAbort(b);
    assert.is(await outcomeOf(a, question, AbortSignal.abort()), 7);
  }));

test('a call that times out is aborted at the callee, and the stream goes on', () => {
  const callMs = 123_456;
  let timeOut = () => {};
  const recordTimeout: typeof after = (delayMs, callback) => {
    timeOut = delayMs === callMs ? callback : timeOut;
    return after(delayMs, callback);
  };

  return withCallStream(
    async (a, b) => {
      const signals = respondAtAbort(b);
      const outcome = outcomeOf(a, question);
      await until('b was asked', () => signals.length === 1);

      timeOut();
      assert.is(await outcome, 'unknown');
      await until('b knows', () => signals[0]!.aborted);
      assert.equal(await streamsOpenedBy(() => outcomeOf(a, question, AbortSignal.abort())), []);
    },
    () => ({ after: recordTimeout, settings: { callMs } }),
  );
});

test('a stopping node responds to the calls that it has started, and the others were not received', () =>
  withCallStream(
    async (a, b) => {
      const signals = respondAtAbort(b, large);
      const started = outcomeOf(a, question);
      await until('b was asked', () => signals.length === 1);

      const onItsWay = outcomeOf(a, question);
      await b.network.close();
      assert.equal(await started, large);
      assert.is(await onItsWay, 'not received');
      assert.is(signals.length, 1);
    },
    () => ({ after: never }),
  ));

test('a frozen peer gets a limited number of bytes, and the unsent calls were not received', () =>
  withCallStream(
    async (a, b) => {
      const signals = respondAtAbort(b);
      const started = outcomeOf(a, question);
      await until('b was asked', () => signals.length === 1);

      b.proxy.requests = 'hold';
      const unsent = [outcomeOf(a, large), outcomeOf(a, large)];
      assert.is(await outcomeOf(a, large), 'too_many_requests');
      const small = outcomeOf(a, question);

      a.network.know(new Map());
      assert.equal(await Promise.all(unsent), ['not received', 'not received']);
      assert.equal(await Promise.all([started, small]), ['unknown', 'unknown']);
    },
    () => ({ settings: { openCallBytesMax: 10_000_000, partingMs: 10 } }),
  ));

test('a broken connection aborts its calls, and the next one has a stream again', () =>
  withCallStream(async (a, b) => {
    // Node a has opened the replication stream, so only calls pass its proxy.
    await openCallStream(b, 'a');
    const signals = respondAtAbort(a);
    const failure = b.network.call('a', question).catch((error) => error);
    await until('a was asked', () => signals.length === 1);

    a.proxy.resetAll();
    assert.is((await failure).mayHaveArrived, true);
    await until('a knows', () => signals[0]!.aborted);

    a.handleCall = async () => 0;
    await openCallStream(b, 'a');
  }));

test("a call beyond the callee's limit is refused, and the other calls go on", () =>
  withCallStream(
    async (a, b) => {
      respondAtAbort(b);
      const controller = new AbortController();
      const first = outcomeOf(a, question, controller.signal);
      assert.is(await outcomeOf(a, question), 'too_many_requests');

      controller.abort();
      assert.is(await first, 7);
    },
    (node) => ({ settings: node === 'b' ? { callsPerPeerMax: 1 } : {} }),
  ));

for (const changed of ['a', 'b']) {
  test(`no call runs on an open stream once node ${changed} has another timeline`, () => {
    const timelines = new Map<string, string>();
    return withCallStream(
      async (a) => {
        timelines.set(changed, 'recovered');
        assert.is(await outcomeOf(a, question), 'not received');
        assert.is(await outcomeOf(a, question), 'not received');

        timelines.set('a', 'recovered').set('b', 'recovered');
        await openCallStream(a, 'b');
      },
      (node) => ({ timelineId: () => timelines.get(node) ?? '' }),
    );
  });
}

test.run();
