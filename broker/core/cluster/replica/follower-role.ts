import { batchEndOf, rowsFrom } from '../../log/columnar-entry-batch.ts';
import type { PartitionLog } from '../../log/partition-log.ts';
import type { PartitionRecord } from './partition-record.ts';
import type { AppendRequest, CancelledSnapshot, Hello, PeerMessage } from './peer-message.ts';
import type { ReplicaContext } from './replica-context.ts';

type HelloResponse = Extract<PeerMessage, { type: 'matched' | 'tooFarBehind' | 'lostData' }>;

/**
 * How long a follower waits for the response to its handshake while older entries are still
 * arriving.
 */
const heldUpMsMax = 5_000;

type Stage = 'detached' | 'matching' | 'installing' | 'streaming';

/**
 * The follower role: copies the log from the current leader (docs/internals/replication.md, rules
 * 10 to 13).
 */
export class FollowerRole {
  /** Whether the last leader that responded lacks entries which this replica knows as committed. */
  hasDiverged = false;
  readonly #context: ReplicaContext;
  #leader: string | undefined;
  #stage: Stage = 'detached';
  #attempts = 0;
  /**
   * The unique id of this follower's newest handshake with the leader, to recognise late responses
   * to older ones.
   */
  #attempt = '';
  #helloAt = Number.NEGATIVE_INFINITY;
  #leaderSeenAt = Number.NEGATIVE_INFINITY;
  /**
   * When entries last arrived from the leader. Its response to a handshake may be queued behind
   * them.
   */
  #heldUpAt = Number.NEGATIVE_INFINITY;
  /**
   * The leader's commit position. A follower commits no further than its own disk
   * (docs/internals/replication.md, rule 15).
   */
  #committed = 0;
  /** The partition's size when the last snapshot began. */
  #partitionBytes = 0;
  #cancelled: CancelledSnapshot | undefined;

  constructor(context: ReplicaContext) {
    this.#context = context;
  }

  /** Starts a handshake with the partition's leader, if the leader or its epoch is new. */
  follow(record: PartitionRecord): void {
    const { log, self } = this.#context;
    const isNew = record.leaderEpoch > log.leaderEpoch;
    if (isNew) {
      this.#raise(record.leaderEpoch);
    }

    const keepsReplica =
      self.isObserver || record.replicas.includes(self.node) || record.target?.includes(self.node);
    const mustFollow = keepsReplica && record.leader !== self.node;
    const leader = mustFollow ? record.leader : undefined;
    if (leader === this.#leader && !isNew) {
      return;
    }

    this.#leader = leader;
    this.#sayHello();
  }

  /**
   * Stores a higher leader epoch, and stops replicating until the next handshake with the leader.
   */
  #raise(leaderEpoch: number): void {
    this.#context.emit({ type: 'write', write: this.#context.log.raiseEpoch(leaderEpoch) });
    this.stop();
  }

  stop(): void {
    if (this.#stage !== 'installing') {
      this.#stage = 'detached';
    }
  }

  connected(node: string): void {
    if (node === this.#leader && this.#stage !== 'installing') {
      this.#sayHello();
    }
  }

  disconnected(node: string): void {
    if (node === this.#leader) {
      this.stop();
    }
  }

  /**
   * Restarts the timeouts while the leader's link is busy. A new handshake would make the leader
   * send everything again.
   */
  busy(node: string): void {
    if (node !== this.#leader || this.#stage === 'detached') {
      return;
    }
    this.#leaderSeenAt = this.#context.now;
    this.#helloAt = this.#context.now;
  }

  tick(): void {
    const { now, settings } = this.#context;
    if (this.#leader === undefined || this.#stage === 'installing') {
      return;
    }

    const isTimedOut =
      this.#stage === 'streaming' &&
      now - this.#leaderSeenAt > settings.suspectMs + this.#mayRestMs;

    const heldUpUntil = Math.min(this.#heldUpAt, this.#helloAt + heldUpMsMax);
    const waitsSince = Math.max(this.#helloAt, heldUpUntil);
    // A diverged replica waits for an operator, so it asks less often.
    const waitMs = this.hasDiverged ? settings.restingMs : settings.helloMs;
    const isOverdue = this.#stage !== 'streaming' && now - waitsSince > waitMs;

    // This replica may be paused. After a restart, it learns its size only by applying its log.
    if (isOverdue && this.#context.freeBytes !== undefined) {
      this.#context.commit(this.#context.log.knownCommitted);
    }
    if (isTimedOut || isOverdue) {
      this.#sayHello();
    }
  }

  /**
   * Extra time before a follower times out its leader. An idle partition needs it, because
   * heartbeats are rare then.
   */
  get #mayRestMs(): number {
    const { log, settings } = this.#context;
    const isIdle = log.durableEnd === log.writeEnd && this.#committed === log.writeEnd;
    return isIdle ? settings.restingMs : 0;
  }

  /**
   * Handles the leader's response to this follower's handshake, which says whether and where
   * replication can resume.
   */
  handleHelloResponse(from: string, response: HelloResponse): void {
    const isAwaited =
      this.#stage === 'matching' && from === this.#leader && response.attempt === this.#attempt;
    if (!isAwaited) {
      return;
    }

    const { log, self } = this.#context;
    if (response.leaderEpoch > log.leaderEpoch) {
      this.#raise(response.leaderEpoch);
      this.#sayHello();
    }
    if (response.leaderEpoch < log.leaderEpoch || response.attempt !== this.#attempt) {
      return;
    }

    if (response.type === 'matched') {
      this.#matched(response.end);
    } else if (response.type === 'tooFarBehind') {
      if (response.differsFrom > 0 && this.#refusesCut(response.differsFrom - 1)) {
        return;
      }
      this.hasDiverged = false;
      this.#stage = 'installing';
      this.#partitionBytes = response.partitionBytes;
      this.#context.emit({ type: 'install', from });
    } else if (response.storageId === self.storageId) {
      this.#context.emit({
        type: 'rotateStorage',
        reason: 'this store has lost entries that it acknowledged',
      });
    }
  }

  /**
   * Switches to the log of an installed snapshot, if there is one, and repeats the handshake with
   * the leader.
   */
  installed(log: PartitionLog | undefined, cancelledFreeBytes?: number): void {
    this.#cancelled =
      cancelledFreeBytes === undefined
        ? undefined
        : { freeBytes: cancelledFreeBytes, partitionBytes: this.#partitionBytes };

    const hasFailed = log !== undefined && log.writeEnd <= this.#context.log.writeEnd;
    log?.keepEpochOf(this.#context.log);
    this.#context.log = log ?? this.#context.log;

    this.#stage = 'detached';
    if (hasFailed) {
      // The snapshot failed or was refused. A later tick asks again, which avoids a tight loop.
      this.#helloAt = this.#context.now;
    } else {
      this.#sayHello();
    }
  }

  /**
   * Handles log entries or a heartbeat from the leader `from`. The caller has already refused older
   * leader epochs.
   */
  append(from: string, append: AppendRequest): void {
    const { log } = this.#context;
    if (append.leaderEpoch > log.leaderEpoch) {
      this.#raise(append.leaderEpoch);
      this.#leader = from;
      this.#sayHello();
      return;
    }

    if (from === this.#leader && append.batches.length > 0) {
      this.#heldUpAt = this.#context.now;
    }
    if (this.#stage !== 'streaming' || from !== this.#leader) {
      return;
    }

    this.#leaderSeenAt = this.#context.now;
    if (append.base > log.writeEnd || !this.#fits(append)) {
      this.#sayHello();
      return;
    }
    this.#take(append);
  }

  /**
   * Reports to the leader how far the log is synced. Called after each write and each heartbeat.
   */
  acknowledge(): void {
    const { log, self, incarnation, freeBytes } = this.#context;
    if (this.#stage !== 'streaming' || this.#leader === undefined) {
      return;
    }
    if (log.isTruncating || !log.isEpochDurable) {
      return;
    }

    const { leaderEpoch, durableEnd } = log;
    this.#context.commit(Math.min(this.#committed, durableEnd));

    const { storageId } = self;
    this.#context.send(this.#leader, {
      type: 'acked',
      leaderEpoch,
      storageId,
      incarnation,
      end: durableEnd,
      ...(freeBytes !== undefined && { freeBytes }),
    });
  }

  confirm(from: string, { leaderEpoch, round }: Extract<PeerMessage, { type: 'confirm' }>): void {
    const { log, self } = this.#context;
    if (leaderEpoch < log.leaderEpoch) {
      this.#context.send(from, { type: 'fenced', leaderEpoch: log.leaderEpoch });
    } else {
      this.#context.send(from, {
        type: 'confirmed',
        leaderEpoch,
        round,
        storageId: self.storageId,
      });
    }
  }

  /**
   * Stops the replica if it would lose committed entries by a cut at `end`
   * (docs/internals/replication.md, rule 12).
   */
  #refusesCut(end: number): boolean {
    const committed = this.#context.log.knownCommitted;
    if (end >= committed) {
      return false;
    }

    if (!this.hasDiverged) {
      const entries = committed - end;
      this.#context.emit({ type: 'diverged', leader: this.#leader!, from: end, entries });
    }
    this.hasDiverged = true;
    this.#stage = 'detached';

    // A node cannot start without the state of its catalog.
    this.#context.commit(committed);
    return true;
  }

  #matched(end: number): void {
    const { log } = this.#context;
    if (this.#refusesCut(end)) {
      return;
    }

    if (end < log.writeEnd) {
      this.#context.emit({ type: 'write', write: log.writeTruncation(end) });
    }

    this.hasDiverged = false;
    this.#cancelled = undefined;
    this.#stage = 'streaming';
    this.#committed = 0;
    this.#leaderSeenAt = this.#context.now;
    this.acknowledge();
  }

  #take({ batches, highWatermark }: AppendRequest): void {
    const { log } = this.#context;
    const fresh = batches.flatMap((batch) => rowsFrom(batch, log.writeEnd) ?? []);
    if (fresh.length > 0) {
      this.#context.emit({ type: 'write', write: log.write(fresh) });
    }

    // New entries are acknowledged once they are written.
    this.#committed = highWatermark;
    if (fresh.length === 0) {
      this.acknowledge();
    }
  }

  /**
   * Whether an append continues this log: the previous entry and any overlap have the same leader
   * epochs.
   */
  #fits({ base, previousEpoch, batches }: AppendRequest): boolean {
    const { log } = this.#context;
    if (base > 0 && log.epochs.at(base - 1) !== previousEpoch) {
      return false;
    }

    return batches.every((batch) => {
      const overlapEnd = Math.min(batchEndOf(batch), log.writeEnd);
      const isAllNew = overlapEnd <= batch.baseOffset;
      return isAllNew || log.epochs.isOf(batch.leaderEpoch, batch.baseOffset, overlapEnd);
    });
  }

  #sayHello(): void {
    if (this.#stage === 'installing') {
      return;
    }

    const { log, self, incarnation } = this.#context;
    const opening = self.closedBefore ? `${incarnation}.${self.closedBefore}` : incarnation;
    this.#attempts += 1;
    this.#attempt = `${opening}:${this.#attempts}`;
    this.#helloAt = this.#context.now;
    if (this.#leader === undefined) {
      this.#stage = 'detached';
      return;
    }

    this.#stage = 'matching';
    this.#context.send(this.#leader, {
      type: 'hello',
      attempt: this.#attempt,
      leaderEpoch: log.leaderEpoch,
      storageId: self.storageId,
      incarnation,
      end: log.writeEnd,
      starts: [...log.epochs.starts],
      committed: log.knownCommitted,
      ...this.#space(),
    });
  }

  /** The fields of a hello from which the leader decides what fits. */
  #space(): Partial<Hello> {
    const { log, freeBytes, deletionFreesSpace } = this.#context;
    if (freeBytes === undefined) {
      return {};
    }

    const { storedBytes } = log;
    const freedBytes = deletionFreesSpace ? storedBytes : 0;
    const cancelled = this.#cancelled;
    return { freeBytes, storedBytes, freedBytes, ...(cancelled && { cancelled }) };
  }
}
