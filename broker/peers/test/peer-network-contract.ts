import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { IMessage } from '../../../proto/log/protobuf-types.ts';
import { BrokerError } from '../../core/broker-error.ts';
import {
  type PeerCall,
  type PeerHandlers,
  type PeerNetwork,
  PeerUnreachable,
} from '../../runtime/membership/peer-network-types.ts';
import type { SnapshotChunk } from '../../runtime/store/snapshot.ts';

export interface ContractNode {
  readonly network: PeerNetwork;
  readonly received: string[];
  handleCall: PeerHandlers['answer'];
  snapshot: PeerHandlers['snapshot'];
}

interface ContractCluster {
  readonly a: ContractNode;
  readonly b: ContractNode;
  /** Lets the network run until the condition holds. */
  until(what: string, isSo: () => boolean): Promise<void>;
  /** Kills node b in a way that its peers notice. */
  kill(): Promise<void>;
}

export interface PeerNetworkUnderTest {
  readonly name: string;
  /** Runs `body` with the connected nodes a and b. */
  with(body: (cluster: ContractCluster) => Promise<void>): Promise<void>;
}

const question: PeerCall = { type: 'catalogEnd' };
const never = () => new Promise<never>(() => {});

interface Outcome {
  value: unknown;
  isSettled: boolean;
}

/** Resolves with the promise's value or its error. */
function outcomeOf(promise: Promise<unknown>): Outcome {
  const outcome: Outcome = { value: undefined, isSettled: false };
  const settle = (value: unknown) => Object.assign(outcome, { value, isSettled: true });
  promise.then(settle, settle);
  return outcome;
}

async function settled(cluster: ContractCluster, promise: Promise<unknown>): Promise<unknown> {
  const outcome = outcomeOf(promise);
  await cluster.until('the call has ended', () => outcome.isSettled);
  return outcome.value;
}

function assertUnreachable(error: unknown, mayHaveArrived: boolean): void {
  assert.instance(error, PeerUnreachable);
  assert.is((error as PeerUnreachable).mayHaveArrived, mayHaveArrived);
}

const connected = (cluster: ContractCluster) =>
  cluster.until(
    'both are connected',
    () => cluster.a.received.includes('connected b') && cluster.b.received.includes('connected a'),
  );

async function taken(
  chunks: AsyncIterable<SnapshotChunk>,
  max = Number.POSITIVE_INFINITY,
): Promise<number> {
  let count = 0;
  for await (const _chunk of chunks) {
    if (++count === max) {
      break;
    }
  }
  return count;
}

/**
 * Makes the node serve a snapshot of `count` chunks, endless by default, and records when it ends.
 */
function countingSnapshot(
  node: ContractNode,
  count = Number.POSITIVE_INFINITY,
): { isOver: boolean } {
  const state = { isOver: false };
  node.snapshot = async function* () {
    try {
      for (let chunk = 0; chunk < count; chunk++) {
        const bytes = new Uint8Array(50_000);
        yield { type: 'rows', rows: [{ offset: chunk, leaderEpoch: 1, stream: 0, crc: 0, bytes }] };
      }
    } finally {
      state.isOver = true;
    }
  };
  return state;
}

/** Defines the tests that every peer network must pass. */
export function testPeerNetwork({ name, with: withCluster }: PeerNetworkUnderTest): void {
  const promise = (sentence: string, body: (cluster: ContractCluster) => Promise<void>) =>
    test(`${name}: ${sentence}`, () => withCluster(body));

  testStream(promise);
  testCalls(promise);
  testCallsWithoutResponse(promise);
  testSnapshots(promise);
}

type PromiseTest = (sentence: string, body: (cluster: ContractCluster) => Promise<void>) => void;

function testStream(promise: PromiseTest): void {
  promise('nodes that know each other are connected', connected);

  promise(
    'messages of the stream arrive in order, with their sender and their partition',
    async (cluster) => {
      const { a, b } = cluster;
      await connected(cluster);
      for (let round = 0; round < 500; round++) {
        a.network.send('b', round, { type: 'fenced', leaderEpoch: 1 });
      }
      b.network.send('a', 7, { type: 'confirm', leaderEpoch: 2, round: 3 });
      await cluster.until(
        'the last one is there',
        () => b.received.includes('a 499 fenced') && a.received.includes('b 7 confirm'),
      );
      const numbers = b.received
        .filter((line) => line.startsWith('a '))
        .map((line) => Number(line.split(' ')[1]));
      assert.equal(
        numbers,
        Array.from({ length: 500 }, (_, round) => round),
      );
    },
  );

  promise('what is sent to nobody is lost, and nobody fails at it', async ({ a }) => {
    a.network.send('z', 1, { type: 'fenced', leaderEpoch: 1 });
  });

  promise(
    'a peer that is gone is disconnected, and what is sent to it is lost',
    async (cluster) => {
      const { a } = cluster;
      await connected(cluster);
      await cluster.kill();
      await cluster.until('a knows', () => a.received.includes('disconnected b'));
      a.network.send('b', 1, { type: 'fenced', leaderEpoch: 1 });
    },
  );
}

function testCalls(promise: PromiseTest): void {
  promise('the other node responds to a call, and nothing of it is shared', async (cluster) => {
    const { a, b } = cluster;
    const report = {
      at: 1.5,
      unreachable: new Set(['c']),
      logs: new Map([[3, { lastEpoch: 1, end: 2 }]]),
      cannotCommit: new Set([1]),
    };
    let seen: PeerCall | undefined;
    const given = { type: 'done', count: 3 } as const;
    b.handleCall = (from, call) => {
      assert.is(from, 'a');
      seen = call;
      return Promise.resolve(given);
    };
    const response = await settled(cluster, a.network.call('b', { type: 'report', report }));
    assert.equal(response, given);
    assert.is.not(response, given);
    assert.equal(seen, { type: 'report', report });
  });

  promise('a response may be nothing at all, or a number', async (cluster) => {
    const { a, b } = cluster;
    for (const given of [undefined, 0, 12]) {
      b.handleCall = () => Promise.resolve(given);
      assert.is(await settled(cluster, a.network.call('b', question)), given);
    }
  });

  promise('a refusal of the other node reaches the caller as what it is', async (cluster) => {
    const { a, b } = cluster;
    b.handleCall = () =>
      Promise.reject(new BrokerError('queue_full', { detail: 'Voll.', retryAfterMs: 5 }));
    const { code, detail, retryAfterMs } = (await settled(
      cluster,
      a.network.call('b', question),
    )) as BrokerError;
    assert.equal(
      { code, detail, retryAfterMs },
      { code: 'queue_full', detail: 'Voll.', retryAfterMs: 5 },
    );
  });

  promise('a failure of the other node is an internal error of it', async (cluster) => {
    const { a, b } = cluster;
    b.handleCall = () => Promise.reject(new RangeError('oops'));
    assert.is(
      ((await settled(cluster, a.network.call('b', question))) as BrokerError).code,
      'internal',
    );
  });

  promise('messages of clients arrive as they are encoded', async (cluster) => {
    const { a, b } = cluster;
    const seen: PeerCall[] = [];
    b.handleCall = (_from, call) => {
      seen.push(call);
      return Promise.resolve({
        type: 'published',
        outcomes: [{ offset: 4, duplicate: false, mark: 2 ** 47 }],
        copies: 2,
      });
    };
    const input = {
      type: 'publish',
      messages: [{ message: messageOf('hello'), sequence: 1 }],
      producer: undefined,
    } as const;
    const response = await settled(
      cluster,
      a.network.call('b', { type: 'request', partition: 3, input }),
    );
    assert.equal(response, {
      type: 'published',
      outcomes: [{ offset: 4, duplicate: false, mark: 2 ** 47 }],
      copies: 2,
    });
    const [call] = seen;
    if (call?.type !== 'request' || call.input.type !== 'publish') {
      return assert.unreachable();
    }
    assert.is(new TextDecoder().decode(call.input.messages[0]!.message.payload!), 'hello');
  });
}

function testCallsWithoutResponse(promise: PromiseTest): void {
  promise('a call to a node that nobody knows was not received', async (cluster) => {
    assertUnreachable(await settled(cluster, cluster.a.network.call('z', question)), false);
  });

  promise('a call to a node that is gone was not received', async (cluster) => {
    await connected(cluster);
    await cluster.kill();
    await cluster.until('a knows', () => cluster.a.received.includes('disconnected b'));
    assertUnreachable(await settled(cluster, cluster.a.network.call('b', question)), false);
  });

  promise(
    'a call to a node that goes while it works on it may have been received',
    async (cluster) => {
      const { a, b } = cluster;
      await connected(cluster);
      let isAsked = false;
      b.handleCall = () => {
        isAsked = true;
        return never();
      };
      const outcome = outcomeOf(a.network.call('b', question));
      await cluster.until('b was asked', () => isAsked);
      await cluster.kill();
      await cluster.until('the call has ended', () => outcome.isSettled);
      assertUnreachable(outcome.value, true);
    },
  );

  promise(
    'the callee learns that the caller waits no more, and what it says then still arrives',
    async (cluster) => {
      const { a, b } = cluster;
      const signals: AbortSignal[] = [];
      b.handleCall = (_from, _call, signal) => {
        signals.push(signal);
        return new Promise((resolve) =>
          signal.addEventListener('abort', () => resolve(signals.length)),
        );
      };
      const controller = new AbortController();
      const outcome = outcomeOf(a.network.call('b', question, controller.signal));
      outcomeOf(a.network.call('b', question, new AbortController().signal));
      await cluster.until('b was asked twice', () => signals.length === 2);
      assert.not(outcome.isSettled);
      controller.abort();
      await cluster.until('the call has ended', () => outcome.isSettled);
      assert.is(outcome.value, 2);
      assert.is(signals.filter(({ aborted }) => aborted).length, 1);
    },
  );
}

function testSnapshots(promise: PromiseTest): void {
  promise('a snapshot arrives whole', async (cluster) => {
    const { a, b } = cluster;
    const state = countingSnapshot(b, 50);
    assert.is(await settled(cluster, taken(a.network.snapshot('b', 3))), 50);
    assert.ok(state.isOver);
  });

  promise('a snapshot that nobody reads any more ends at its sender', async (cluster) => {
    const { a, b } = cluster;
    const state = countingSnapshot(b);
    assert.is(await settled(cluster, taken(a.network.snapshot('b', 3), 5)), 5);
    await cluster.until('its sender knows', () => state.isOver);
  });

  promise('a snapshot of a node that goes breaks off', async (cluster) => {
    const { a, b } = cluster;
    await connected(cluster);
    countingSnapshot(b);
    const chunks = a.network.snapshot('b', 3)[Symbol.asyncIterator]();
    await settled(cluster, chunks.next());
    await cluster.kill();
    const rest = async () => {
      for (;;) {
        if ((await chunks.next()).done) {
          return 'whole';
        }
      }
    };
    assertUnreachable(await settled(cluster, rest()), true);
  });

  promise('a snapshot of a node that nobody knows was not received', async (cluster) => {
    assertUnreachable(await settled(cluster, taken(cluster.a.network.snapshot('z', 3))), false);
  });
}

/** Creates a message with this text as its payload. */
function messageOf(text: string): IMessage {
  return { stream: 1, payload: new TextEncoder().encode(text) };
}
