import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { AppendRequest } from '../core/cluster/replica/peer-message.ts';
import { waitUntil } from '../test/rig/wait-until.ts';
import { FrameCache } from './frame-cache.ts';
import { encodeMessage } from './frame-codec.ts';
import { introduceAll, startPeer, stopPeer } from './test/with-peers.ts';

const entries = [new Uint8Array(100_000)];
const batch = { baseOffset: 1, leaderEpoch: 1, streams: [1], entries, crcs: [1] };

function appendOf(changes: Partial<AppendRequest>) {
  const append = { leaderEpoch: 1, base: 1, previousEpoch: 1, batches: [batch], highWatermark: 0 };
  return { type: 'append', append: { ...append, ...changes } } as const;
}

test('a batch is encoded once for all followers', async () => {
  const options = { settings: { heartbeatMs: 60_000 } };
  const a = await startPeer('a', options);
  const b = await startPeer('b', options);
  const c = await startPeer('c', options);
  let encodings = 0;
  const watched = {
    ...batch,
    get entries() {
      encodings += 1;
      return entries;
    },
  };

  try {
    introduceAll({ a, b, c });
    await waitUntil('both are connected', () => a.network.vitals.size === 2);

    a.network.send('b', 1, appendOf({ batches: [watched] }));
    a.network.send('c', 1, appendOf({ batches: [watched] }));
    await waitUntil('both have it', () =>
      [b, c].every(({ received }) => received.includes('a 1 append')),
    );
    assert.is(encodings, 1);
  } finally {
    await Promise.all([a, b, c].map(stopPeer));
  }
});

test('an append that differs in anything gets its own frame', () => {
  const frames = new FrameCache();
  const others: [partition: number, changes: Partial<AppendRequest>][] = [
    [2, {}],
    [1, { leaderEpoch: 2 }],
    [1, { base: 2 }],
    [1, { previousEpoch: 2 }],
    [1, { highWatermark: 2 }],
    [1, { batches: [batch, batch] }],
    [1, { batches: [{ ...batch, crcs: [2] }] }],
  ];

  for (const [partition, changes] of others) {
    frames.encode(1, appendOf({}));
    const other = appendOf(changes);
    assert.is(Buffer.compare(frames.encode(partition, other), encodeMessage(partition, other)), 0);
  }
});

test.run();
