import type { CatchUpProgress } from '../../../../proto/shared/replica-catch-up.ts';
import type { ReplicaContext } from './replica-context.ts';
import type { SnapshotProgress } from './replica-inputs-and-effects.ts';

/**
 * The leader's view of one follower that catches up: the entries that it needs, and whether it
 * gains (docs/internals/replication.md, rule 52).
 */
export class FollowerCatchUp {
  readonly #context: ReplicaContext;
  /** The offset from which the follower needs the log. Undefined while it is unknown. */
  #position: number | undefined;
  /** The size of the log before the first position of this attempt. */
  #startBytes: number | undefined;
  /** The snapshot with which this attempt began. */
  #snapshot: SnapshotProgress | undefined;
  #lowestBytes = Number.NEGATIVE_INFINITY;
  #gainedAt: number;
  /** The time at which the leader gives up. Undefined until the follower begins to copy. */
  #keptUntil: number | undefined;
  /** The last time at which the follower fetched a snapshot or responded. */
  #copiedAt = Number.NEGATIVE_INFINITY;
  /** Whether the follower has copied the log since its last snapshot. */
  #hasStreamed = false;
  #endedSnapshots = 0;
  #nextSnapshotAt = Number.NEGATIVE_INFINITY;

  constructor(context: ReplicaContext) {
    this.#context = context;
    this.#gainedAt = context.now;
  }

  get isFetching(): boolean {
    return this.#snapshot?.stage === 'sending';
  }

  get progress(): CatchUpProgress {
    const { now, log } = this.#context;
    const stalledMs = now - this.#gainedAt;
    if (this.#position === undefined) {
      return { remainingBytes: undefined, totalBytes: undefined, stalledMs };
    }

    const unreadBytes = Math.max(0, this.#unreadBytes);
    const remainingBytes = unreadBytes + log.span.bytesFrom(this.#position);

    const snapshotBytes = (this.#snapshot?.readBytes ?? 0) + unreadBytes;
    const totalBytes = snapshotBytes + log.span.totalBytes - this.#startBytes!;
    return { remainingBytes, totalBytes: Math.max(totalBytes, remainingBytes), stalledMs };
  }

  /** The offset from which the leader must keep its log, or undefined if it may trim freely. */
  neededFrom(isConnected: boolean): number | undefined {
    const { now, log, settings } = this.#context;
    if (this.#keptUntil === undefined) {
      // A follower that this leader has not seen yet may be fetching an earlier leader's snapshot.
      const isAwaited = isConnected && now - this.#gainedAt < settings.catchUpStallMs;
      return isAwaited ? (this.#position ?? log.floor) : undefined;
    }

    return now < this.#keptUntil ? this.#position : undefined;
  }

  /** Whether the backoff after the last snapshot is over. */
  mayFetch(isAnotherFetching: boolean): boolean {
    // Overlapping snapshots share one checkpoint, so endless retries could stop pruning for ever.
    if (this.#endedSnapshots > 0 && isAnotherFetching) {
      return false;
    }
    return this.#context.now >= this.#nextSnapshotAt;
  }

  /** Records the progress of the snapshot that this node sends to the follower. */
  fetched(snapshot: SnapshotProgress): void {
    const before = this.#snapshot;
    if (before !== undefined && snapshot.beganAt < before.beganAt) {
      return;
    }

    this.#snapshot = snapshot;
    this.#hasStreamed = false;
    this.#startBytes = undefined;
    this.#moveTo(snapshot.stage === 'failed' ? undefined : snapshot.end);

    const isSameStage =
      snapshot.beganAt === before?.beganAt &&
      snapshot.end === before.end &&
      snapshot.stage === before.stage;
    if (isSameStage) {
      this.#measure();
    } else {
      this.#beginStage();
    }

    if (snapshot.stage !== 'sending') {
      this.#backOffSnapshots(snapshot);
    }
  }

  /** Records the position of a follower that has all but the newest entries. */
  keepsUp(position: number): void {
    this.#moveTo(position);
  }

  /** Records the position of a follower that copies older entries of the log. */
  streams(position: number): void {
    this.#moveTo(position);

    if (this.#hasStreamed && this.#keptUntil !== undefined) {
      this.#measure();
    } else {
      this.#beginStage();
    }
    this.#hasStreamed = true;
  }

  /** Records that the follower does not copy the log: it is down, or busy with a snapshot. */
  waits(): void {
    const { now, log, settings } = this.#context;
    if (this.isFetching) {
      return;
    }
    if (this.#position !== undefined && this.#position < log.floor) {
      this.#position = undefined;
    }

    // A follower that returns after a long time starts anew. Short silences must not do that, or a
    // slow link would hold the history for ever.
    if (now - this.#copiedAt >= settings.catchUpStallMs) {
      this.#keptUntil = undefined;
    }
  }

  /** The rest of the snapshot. Negative if the snapshot is larger than its estimate. */
  get #unreadBytes(): number {
    return this.isFetching ? this.#snapshot!.estimatedBytes - this.#snapshot!.readBytes : 0;
  }

  /** The remaining bytes, off by the constant error of the snapshot's estimate. */
  get #distance(): number {
    if (this.#position === undefined) {
      return Number.POSITIVE_INFINITY;
    }
    return this.#unreadBytes + this.#context.log.span.bytesFrom(this.#position);
  }

  #moveTo(position: number | undefined): void {
    const { span } = this.#context.log;
    this.#position = position;
    this.#copiedAt = this.#context.now;
    if (position !== undefined) {
      this.#startBytes ??= span.totalBytes - span.bytesFrom(position);
    }
  }

  #beginStage(): void {
    const { now, settings } = this.#context;
    this.#lowestBytes = this.#distance;
    this.#keptUntil = now + settings.catchUpStallMs;
  }

  #measure(): void {
    if (this.#distance < this.#lowestBytes) {
      this.#gainedAt = this.#context.now;
      this.#beginStage();
    }
  }

  /** Delays the next snapshot by this one's duration, once for each earlier snapshot. */
  #backOffSnapshots({ beganAt }: SnapshotProgress): void {
    const { now, settings } = this.#context;
    const delayMs = (now - beganAt) * this.#endedSnapshots;
    this.#nextSnapshotAt = now + Math.min(delayMs, settings.catchUpStallMs);
    this.#endedSnapshots += 1;
  }
}
