import type { StorageAdapter } from '../../../storage-adapters/storage-adapter.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { FollowerReads } from '../partition/follower-reads.ts';
import type { After } from '../time/within-time.ts';
import type { Maintenance } from './maintenance.ts';
import { exportSnapshot, type SnapshotChunk, type SnapshotOrigin } from './snapshot.ts';

/** A snapshot that is not read for this long is cancelled, so that pruning can continue. */
const snapshotIdleMs = 20_000;

/** Streams a partition's snapshot to another node. Pruning is paused meanwhile. */
export async function* serveSnapshot(
  partition: number,
  origin: SnapshotOrigin,
  storage: StorageAdapter,
  maintenance: Pick<Maintenance, 'pause'>,
  followerReads: FollowerReads,
  after: After,
): AsyncGenerator<SnapshotChunk> {
  const { promise: over, resolve } = Promise.withResolvers<void>();
  let isOver = false;
  const end = () => {
    isOver = true;
    resolve();
  };
  const begun = Promise.withResolvers<void>();
  const paused = maintenance.pause(() => {
    begun.resolve();
    return over;
  });
  paused.catch(begun.reject);
  try {
    await begun.promise;
    for await (const chunk of followerReads.each(exportSnapshot(storage, partition, origin))) {
      // The receiver may have died without closing the stream.
      const stopTimer = after(snapshotIdleMs, end);
      yield chunk;
      stopTimer();
      if (isOver) throw new BrokerError('timed_out');
    }
  } finally {
    end();
  }
}
