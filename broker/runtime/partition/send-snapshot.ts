import { BrokerError } from '../../core/broker-error.ts';
import type { SnapshotProgress } from '../../core/cluster/replica/replica-inputs-and-effects.ts';
import type { PartitionLog } from '../../core/log/partition-log.ts';
import type { CheckpointPin, Maintenance } from '../store/maintenance.ts';
import { emptyChunk, exportSnapshot, type SnapshotChunk } from '../store/snapshot.ts';
import { afterOn, type Clock } from '../time/clock.ts';
import type { CatalogRunner, QueueRunner } from './partition-runner.ts';
import type { RunnerDependencies } from './partition-runner-interfaces.ts';

/** The interval of empty chunks. The receiver needs them while finished messages are skipped. */
const keepAliveMs = 1_000;

/**
 * Streams a partition's snapshot, and stops that partition's pruning meanwhile. If `follower` is
 * given, the leader keeps the entries after the snapshot for it (docs/internals/replication.md,
 * rules 28 and 52).
 */
export async function* sendSnapshot(
  runner: CatalogRunner | QueueRunner,
  follower: string | undefined,
  maintenance: Maintenance,
  { storage, followerReadThrottle, clock, replicaSettings }: RunnerDependencies,
): AsyncGenerator<SnapshotChunk> {
  const { partition, log } = runner;
  let progress: SnapshotProgress = {
    stage: 'sending',
    beganAt: clock.steady(),
    end: log.highWatermark,
    estimatedBytes: estimateBytes(log),
    readBytes: 0,
  };
  const report = (change: Partial<SnapshotProgress>) => {
    if (follower !== undefined && progress.stage === 'sending') {
      progress = { ...progress, ...change };
      runner.notifyReplica({ type: 'snapshot', to: follower, progress });
    }
  };
  const onRead = (bytes: number) => report({ readBytes: progress.readBytes + bytes });

  let pin: CheckpointPin | undefined;
  let stopTimer = () => {};
  const end = () => {
    stopTimer();
    pin?.release();
    report({ stage: 'failed' });
  };

  try {
    // The first report comes before the checkpoint, so that no trim passes the checkpoint.
    report({});
    pin = await maintenance.pin(runner, follower !== undefined);
    report({ end: pin.offset });

    const chunks = followerReadThrottle.each(exportSnapshot(storage, partition, log, onRead));
    for await (const chunk of withFewEmptyChunks(chunks, clock)) {
      // Without the pin, rows may be missing. The manifest would not show that.
      if (!pin.isHeld()) {
        throw new BrokerError('timed_out');
      }
      if (chunk.type === 'manifest') {
        report({ stage: 'sent' });
      }

      // A receiver that hangs must not stop the pruning for ever. But on a slow link, megabytes of
      // buffered chunks pass before the next one is read.
      stopTimer = afterOn(clock)(replicaSettings.catchUpStallMs, end);
      yield chunk;
      stopTimer();
    }
  } finally {
    end();
  }
}

async function* withFewEmptyChunks(
  chunks: AsyncIterable<SnapshotChunk>,
  clock: Clock,
): AsyncGenerator<SnapshotChunk> {
  let sentAt = clock.steady();
  for await (const chunk of chunks) {
    if (chunk !== emptyChunk || clock.steady() - sentAt >= keepAliveMs) {
      yield chunk;
      sentAt = clock.steady();
    }
  }
}

/** Estimates the bytes that a snapshot reads. That of the catalog reads no entries. */
function estimateBytes({ state, span, storedBytes }: PartitionLog): number {
  return state.retainedBytes === undefined ? 0 : Math.min(storedBytes, span.totalBytes);
}
