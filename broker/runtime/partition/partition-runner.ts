import { crc32 } from 'node:zlib';
import type { ErrorCode } from '../../../proto/error-catalogue.ts';
import { HighChurnMap } from '../../../proto/shared/high-churn-map.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import type { PartitionState } from '../../../storage-adapters/storage-adapter.ts';
import type { CatalogInput, CatalogLeader } from '../../core/catalog/catalog-leader.ts';
import type { CatalogState } from '../../core/catalog/catalog-state.ts';
import type { LeaderRole } from '../../core/cluster/replica/leader-role.ts';
import type { PeerMessage } from '../../core/cluster/replica/peer-message.ts';
import type {
  EffectOf,
  ReplicaEffect,
  ReplicaInput,
} from '../../core/cluster/replica/replica-inputs-and-effects.ts';
import {
  type ReplicaIdentity,
  ReplicaMachine,
} from '../../core/cluster/replica/replica-machine.ts';
import type { ReadRow } from '../../core/dispatch/decode-picked-messages.ts';
import { RateMeter } from '../../core/dispatch/rate-meter.ts';
import type { DataPartitionState } from '../../core/groups/data-partition-state.ts';
import type { RowBatch } from '../../core/log/columnar-entry-batch.ts';
import {
  type AppendedEntries,
  emptyLog,
  type PartitionLog,
  type StoredLog,
} from '../../core/log/partition-log.ts';
import type { StateMachine } from '../../core/log/state-machine.ts';
import type {
  PartitionEffect,
  PartitionInput,
  ReplyValue,
} from '../../core/partition/input-and-effect-types.ts';
import type { PartitionLeader } from '../../core/partition/partition-leader.ts';
import { ReplicaTrouble } from '../store/classify-store-errors.ts';
import { outageText } from '../store/disk-space-monitor.ts';
import { DeferredAcks } from './deferred-acks.ts';
import { type ReadEffect, readCached, readStored } from './leader-log-reads.ts';
import { LogStore } from './log-store.ts';
import type {
  CommonInput,
  LeaderMachine,
  PartitionFactory,
  RunnerDependencies,
} from './partition-runner-interfaces.ts';
import { grantsLease, PendingRequests, withoutLeases } from './pending-requests.ts';
import { SmallPublishBatcher } from './small-publish-batcher.ts';

export type CatalogRunner = PartitionRunner<CatalogInput, CatalogState, CatalogLeader>;
export type QueueRunner = PartitionRunner<PartitionInput, DataPartitionState, PartitionLeader>;
/**
 * The state machine inputs in `I` that expect a reply, without the request id that is assigned
 * later.
 */
export type RequestInputs<I> = I extends { readonly id: number } ? Omit<I, 'id'> : never;

/**
 * Drives one partition on this node. It feeds two pure state machines and performs their I/O. One
 * handles client requests on the leader and decides which entries to append. The other replicates
 * the entries and commits them.
 *
 * A publish takes this way: `request` → `#append` → journal and followers → `written`, `receive` →
 * `#applyCommitted` → `#reply`.
 */
export class PartitionRunner<I, F extends StateMachine, M extends LeaderMachine<I | CommonInput>> {
  readonly partition: number;
  /** The partition's log. Recovery and each snapshot replace the object. */
  log: PartitionLog<F>;
  /**
   * The state machine that handles client requests. It exists only while this node serves as
   * leader, so it never sees uncommitted entries of other leaders.
   */
  machine: M | undefined;
  /** The number of deliveries, redeliveries included. */
  delivered = 0;
  readonly redelivered = new RateMeter();
  readonly deferredAcks: DeferredAcks;
  readonly #factory: PartitionFactory<F, I, M>;
  readonly #tools: RunnerDependencies;
  readonly #store: LogStore;
  readonly #requests = new PendingRequests();
  readonly #gathered = new SmallPublishBatcher((input) => this.notify(input as I));
  readonly #confirms = new HighChurnMap<number, (isLeader: boolean) => void>();
  readonly #toMachine = this.#oneAtATime((input: I | CommonInput) => this.#stepMachine(input));
  readonly #toReplica = this.#oneAtATime((input: ReplicaInput) => this.#stepReplica(input));
  #replica: ReplicaMachine | undefined;
  /** The response to new requests once the node is stopping or has failed. */
  #refusal: ErrorCode | undefined;
  #isClosed = false;
  #isReplaying = false;
  /** Whether the leader's state machine is handling a commit. */
  #isCommitting = false;
  #hasEnoughReplicas = true;
  #nextConfirm = 1;
  #replicaTickedAt = 0;
  /**
   * The offset of the wall clock from monotonic time that the leader last saw. A change reveals a
   * clock jump.
   */
  #clockSetBy = 0;
  /** The clock's `doubtMs` that the leader last saw. */
  #clockDoubtMs = 0;

  constructor(partition: number, factory: PartitionFactory<F, I, M>, tools: RunnerDependencies) {
    this.partition = partition;
    this.log = factory.newLog(emptyLog);
    this.#factory = factory;
    this.#tools = tools;
    this.#store = new LogStore(this, tools);
    this.deferredAcks = new DeferredAcks(tools, (batch) => this.#append(batch));
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  get isRecovered(): boolean {
    return this.#replica !== undefined;
  }

  /**
   * The leader's replication state. It exists from the election on, even before the node serves
   * clients.
   */
  get leading(): LeaderRole | undefined {
    return this.#replica?.leading;
  }

  get isServing(): boolean {
    return this.machine !== undefined;
  }

  /** Whether this replica has committed entries that the partition's leader lacks. */
  get hasDiverged(): boolean {
    return this.#replica?.hasDiverged === true;
  }

  /** Whether this leader refuses sends because too few replicas respond. */
  get lacksReplicas(): boolean {
    return this.isServing && !this.#hasEnoughReplicas;
  }

  /** Whether this node serves as the partition's only in-sync replica. */
  get commitsAlone(): boolean {
    return (
      this.isServing && this.#hasEnoughReplicas && this.leading?.view.record.inSync.length === 1
    );
  }

  get owesResponses(): boolean {
    return this.#requests.owesResponses;
  }

  /** Whether this is a follower that no write and no client waits for, so that it can be closed. */
  get isAtRest(): boolean {
    return this.leading === undefined && this.#store.isIdle && !this.owesResponses;
  }

  /** The encoded entry at this offset, if the cache of recent entries has it. */
  cached(offset: number): Uint8Array | undefined {
    return this.#tools.cache.get(this.partition, offset);
  }

  /** Lets other readers use the large ones of these committed entries. */
  share(rows: readonly ReadRow[]): void {
    this.#tools.cache.large.add(this.partition, rows);
  }

  /**
   * Loads the newest checkpoint and starts the replica. Later entries are replayed once they are
   * known to be committed.
   */
  async recover(state: PartitionState | undefined, identity: ReplicaIdentity): Promise<void> {
    this.log = await this.#load(storedLogOf(state));

    this.#replica = new ReplicaMachine(identity, this.log, this.#tools.replicaSettings);
    this.#tools.onLoaded(this.partition, this.log.highWatermark);
  }

  /**
   * Passes a request to the leader's state machine. `begun` gets its id at once, so that the caller
   * can cancel it.
   */
  request(input: RequestInputs<I>, begun?: (id: number) => void): Promise<ReplyValue> {
    if (this.#refusal !== undefined || !this.isServing) {
      const refused = this.#refusal ?? 'partition_unavailable';
      return Promise.resolve({ type: 'refused', refused });
    }

    const outage = this.#tools.outage?.();
    if (outage === undefined) {
      return this.#pass(input, begun);
    }

    // Running jobs must keep their leases, and their acks must count when the database is back.
    const { type } = input as { readonly type?: unknown };
    if (type === 'settle' || type === 'handOver') {
      return this.#pass({ ...input, isStoreAway: true }, begun);
    }
    const detail = outageText(outage);
    return Promise.resolve({ type: 'refused', refused: 'partition_unavailable', detail });
  }

  #pass(input: RequestInputs<I>, begun?: (id: number) => void): Promise<ReplyValue> {
    return new Promise((resolve) => {
      const id = this.#requests.add(input, this.#tools.clock.steady(), this.log.writeEnd, resolve);
      begun?.(id);

      const isWriting = this.log.writeEnd > this.log.durableEnd;
      if (this.#gathered.hold(input, id, isWriting)) {
        return;
      }

      this.#gathered.passOn();
      this.notify({ ...input, id } as I);
    });
  }

  /**
   * Passes an input to the leader's state machine. Ignored unless this node serves the partition.
   */
  notify(input: I | CommonInput): void {
    this.#toMachine(input);
  }

  notifyReplica(input: ReplicaInput): void {
    if (!this.#isClosed && this.isRecovered) {
      this.#toReplica(input);
    }
  }

  /**
   * Handles a message from another replica. Entries with a wrong checksum count as lost in transit.
   */
  receive(from: string, message: PeerMessage): void {
    if (message.type === 'append' && !message.append.batches.every(isIntact)) {
      return;
    }
    this.notifyReplica({ type: 'peer', from, message });
  }

  /**
   * Finds out whether this node still leads (docs/internals/replication.md, rule 20). A commit
   * beyond `logEnd` proves it.
   */
  confirm(callback: (isLeader: boolean) => void, logEnd?: number): void {
    const id = this.#nextConfirm++;
    this.#confirms.set(id, callback);
    this.notifyReplica({ type: 'confirm', id, logEnd });
  }

  /**
   * Reads the partition's current leader and replicas from the coordinator, and passes them to the
   * replica.
   */
  readRecord(done?: () => void): void {
    this.#tools.coordinator().read(this.partition, true, (versioned) => {
      if (versioned !== undefined) {
        this.notifyReplica({ type: 'record', versioned, isCurrent: true });
      }
      done?.();
    });
  }

  /** Called by the journal when the oldest pending write is synced. */
  written(): void {
    this.#store.written();
    this.notifyReplica({ type: 'written' });

    const hasFollowers = this.leading?.followers.isEmpty === false;
    this.#store.trimRecent(this.log.durableEnd, hasFollowers);
    this.#gathered.passOn();
  }

  /** Called by the journal when a full disk has refused all pending writes. */
  notWritten(): void {
    this.#store.notWritten();
    this.notifyReplica({ type: 'notWritten' });
    this.#gathered.passOn();
    this.#tools.onFull();
  }

  /** Runs the partition's due timers, for replication and for delivery. `now` is monotonic time. */
  tick(now: number): void {
    const { clock, replicaSettings } = this.#tools;
    const { machine, log } = this;

    // A stalled disk must not hold up refusals, or the followers.
    this.#gathered.passOn();

    const hasClockChanged =
      clock.setBy !== this.#clockSetBy || clock.doubtMs !== this.#clockDoubtMs;
    const isDue = machine !== undefined && (hasClockChanged || machine.nextDeadline <= clock.now());
    if (isDue) {
      this.notify({ type: 'tick' });
    }

    this.#requests.decide(log, now);
    if (this.#tools.outage?.() !== undefined) {
      this.#requests.timeOut(now - replicaSettings.stuckMs);
    }

    this.#tickReplica(now);
  }

  #tickReplica(now: number): void {
    const { replicaSettings } = this.#tools;
    const { log } = this;

    // To save CPU, a single replica gets no ticks, and an idle one only one per heartbeat.
    if (this.isServing && this.leading!.isAlone) {
      return;
    }
    const isIdle =
      this.isRecovered && log.writeEnd === log.durableEnd && log.writeEnd === log.committed;
    if (isIdle && now - this.#replicaTickedAt < replicaSettings.heartbeatMs) {
      return;
    }

    this.#replicaTickedAt = now;
    this.notifyReplica({ type: 'tick' });

    const { leading } = this;
    if (!this.isServing || leading === undefined) {
      return;
    }

    const areEnough = !leading.lacksReplicas;
    if (areEnough !== this.#hasEnoughReplicas) {
      this.notify({ type: 'replicas', areEnough });
    }
    this.#hasEnoughReplicas = areEnough;

    if (leading.isStuck) {
      this.#requests.timeOut(now - replicaSettings.stuckMs);
    }
  }

  /**
   * Ends the requests that wait for other nodes, because this node is cut off. Their entries may
   * still be committed.
   */
  giveUpRequests(): void {
    this.#gathered.passOn();
    this.#refuseConfirms();
    this.#requests.timeOut(Number.POSITIVE_INFINITY);
  }

  /** Begins a shutdown: new requests must go to the next leader. */
  refuseMore(): void {
    this.#gathered.passOn();
    this.#refusal = 'partition_unavailable';
  }

  /**
   * Stops the partition at shutdown, and refuses requests with `code`. Requests with uncommitted
   * entries get `outcome_unknown` instead, because the next leader may commit them.
   */
  retire(code: ErrorCode): void {
    const { machine } = this;
    this.machine = undefined;

    for (const effect of machine?.stepDown() ?? []) {
      if (effect.type === 'undecided') {
        this.#requests.respond(effect.id, effect.unknown);
      }
      if (effect.type !== 'reply') {
        continue;
      }

      const { id, value } = effect;
      // `partition_unavailable` would make the caller look for another leader, and there is none
      // yet.
      const isUnavailable = value.type === 'refused' && value.refused === 'partition_unavailable';
      this.#requests.respond(id, isUnavailable ? { ...value, refused: code } : value);
    }

    this.#requests.giveUpUndecided();
    this.close(code, code);
  }

  /** Stops the replica. Refuses open requests with `code` and new ones with `laterCode`. */
  close(code: ErrorCode, laterCode: ErrorCode): void {
    this.#refusal = laterCode;
    this.#isClosed = true;
    this.#gathered.forget();
    this.deferredAcks.forget();
    this.#requests.refuseAll(code);
    this.#refuseConfirms();
  }

  #refuseConfirms(): void {
    const callbacks = [...this.#confirms.values()];
    this.#confirms.clear();
    for (const callback of callbacks) {
      callback(false);
    }
  }

  /**
   * Wraps a state machine's `step` in a queue, so that all effects of one input are performed
   * before the next.
   */
  #oneAtATime<T>(step: (input: T) => void): (input: T) => void {
    const inputs: T[] = [];
    let isRunning = false;
    return (input) => {
      inputs.push(input);
      if (isRunning) {
        return;
      }

      isRunning = true;
      try {
        while (inputs.length > 0) {
          step(inputs.shift()!);
        }
      } catch (error) {
        this.#tools.onFailure(error instanceof Error ? error : new Error(String(error)));
      } finally {
        isRunning = false;
      }
    };
  }

  // The effects of the leader's machine.

  #stepMachine(input: I | CommonInput): void {
    const { machine } = this;
    if (machine === undefined) {
      return;
    }

    const { clock } = this.#tools;
    const byMs = clock.setBy - this.#clockSetBy;
    this.#clockSetBy = clock.setBy;
    // The jump comes with the old doubt, because a confirmation resets timers that the jump must
    // not shift afterwards.
    if (byMs !== 0) {
      this.#perform(machine.step({ type: 'clockSet', byMs }, clock.now(), this.#clockDoubtMs));
    }
    this.#clockDoubtMs = clock.doubtMs;

    const { type } = input as CommonInput;
    const effects = machine.step(input, clock.now(), clock.doubtMs);
    this.#tools.onInput?.(this.partition, type);
    // A commit that responds to no request, such as that of an expiry, is a change too.
    if (effects.length === 0 && type === 'committed') {
      this.#tools.onChange(this.partition);
    }
    this.#perform(effects);
    this.deferredAcks.releaseFor(input as CommonInput);
  }

  #perform(effects: readonly PartitionEffect[]): void {
    const { clock, feeds } = this.#tools;
    if (effects.length > 0) {
      this.#tools.onChange(this.partition);
    }

    for (const effect of effects) {
      switch (effect.type) {
        case 'append':
          this.deferredAcks.append(effect.batch, effect.waitMs);
          break;
        case 'reply':
          this.#reply(effect.id, effect.value);
          break;
        case 'undecided':
          this.#requests.addUndecided(effect, clock.steady());
          break;
        case 'accepted':
          feeds.accepted(this.partition, effect);
          break;
        case 'feedGap':
          feeds.markGap(effect);
          break;
        case 'backlogChanged':
          this.#tools.notices?.changed(effect.group, this.partition);
          break;
        case 'watchEnded':
          feeds.groupRemoved(effect.group);
          break;
        default:
          this.#read(effect);
      }
    }
  }

  #append(appended: AppendedEntries): void {
    const batch = { ...appended, crcs: appended.entries.map((entry) => crc32(entry)) };
    this.#tools.cache.add(this.partition, batch.baseOffset, batch.entries);
    this.notifyReplica({ type: 'append', batch });
  }

  /**
   * Responds to a request. A reply that grants or extends a lease first waits for proof that this
   * node still leads.
   */
  #reply(id: number, value: ReplyValue): void {
    if (value.type === 'received') {
      this.delivered += value.grants.length;
      const again = sumOf(value.grants, ({ lease }) => Number(lease.attempt > 1));
      if (again > 0) {
        this.redelivered.add(again, this.#tools.clock.now());
      }
    }

    if (!grantsLease(value)) {
      this.#requests.respond(id, value);
      return;
    }

    // Only the commit that wakes a request counts as its proof. An older one may be as old as a
    // long poll.
    const logEnd = this.#isCommitting ? this.#requests.logEndOf(id) : undefined;
    this.confirm(
      (isLeader) => this.#requests.respond(id, isLeader ? value : withoutLeases(value)),
      logEnd,
    );
  }

  #read(effect: ReadEffect): void {
    const cached = readCached(this.#tools.cache, this.partition, effect);
    if (cached !== undefined) {
      this.notify(cached as I);
      return;
    }

    const { machine } = this;
    // Only the machine that asked gets the result. A node that is stopping ignores results and
    // errors.
    readStored(this.#tools, this.partition, effect, (result) => {
      if (this.#refusal !== undefined || this.machine !== machine) {
        return;
      }
      if (result.type === 'rowsRead') {
        this.share(result.rows);
      }
      this.notify(result as I);
    }).catch((error) => {
      if (this.#refusal === undefined) {
        this.#tools.onFailure(error);
      }
    });
  }

  // The effects of the replica.

  #stepReplica(input: ReplicaInput): void {
    for (const effect of this.#replica!.step(input, this.#tools.clock.steady())) {
      this.#performForReplica(effect);
    }
  }

  #performForReplica(effect: ReplicaEffect): void {
    switch (effect.type) {
      case 'write':
        this.#store.write(effect.write, this.log);
        return;
      case 'send':
        this.#tools.send(effect.to, this.partition, effect.message);
        return;
      case 'commit':
        this.#commit();
        return;
      case 'confirmed':
        this.#confirms.get(effect.id)?.(effect.isLeader);
        this.#confirms.delete(effect.id);
        return;
      case 'read': {
        const { to, from, until } = effect;
        const onRead = (batches: RowBatch[]) =>
          this.notifyReplica({ type: 'rowsRead', to, from, batches });
        this.#store.read(from, until, onRead).catch(this.#failed);
        return;
      }
      case 'lead':
        this.log.beginLeaderEpoch(effect.leaderEpoch, this.#tools.clock.now());
        this.#append(this.log.takeBatch()!);
        return;
      case 'stepDown':
        this.#stepDown();
        return;
      case 'dropped':
        this.#drop(effect.from);
        return;
      case 'install':
        this.#install(effect.from).catch(this.#failed);
        return;
      case 'diverged':
        this.#tools.onDiverged(this.partition, effect);
        return;
      case 'rotateStorage':
      case 'quarantine':
        this.#tools.onFailure(new ReplicaTrouble(effect.type, this.partition, effect.reason));
        return;
      default:
        this.#askCoordinator(effect);
    }
  }

  #askCoordinator(effect: EffectOf<'propose' | 'checkVersion' | 'readRecord'>): void {
    const coordinator = this.#tools.coordinator();
    if (effect.type === 'propose') {
      coordinator.propose(this.partition, effect.proposal, (outcome) =>
        this.notifyReplica({ type: 'proposed', nonce: effect.proposal.record.nonce, outcome }),
      );
    } else if (effect.type === 'checkVersion') {
      coordinator.checkVersion(this.partition, effect.version, (isCurrent) =>
        this.notifyReplica({ type: 'versionChecked', check: effect.check, isCurrent }),
      );
    } else {
      this.readRecord();
    }
  }

  /**
   * Stops the node after an I/O error. Errors after `close` are expected: the store closes under
   * running reads.
   */
  readonly #failed = (error: Error): void => {
    if (!this.#isClosed) {
      this.#tools.onFailure(error);
    }
  };

  #commit(): void {
    const { highWatermark, committed, storedEnd } = this.log;
    const needsReplay = highWatermark < Math.min(committed, storedEnd);
    if (!needsReplay) {
      this.#applyCommitted();
    } else if (!this.#isReplaying) {
      this.#replay().catch(this.#failed);
    }
  }

  async #replay(): Promise<void> {
    const { log } = this;
    // Installing a snapshot deletes the stored entries, and then replaces the log.
    const isInterrupted = () => this.#isClosed || this.#store.isPaused;

    this.#isReplaying = true;
    await this.#store.replay(log, () => isInterrupted() || log !== this.log);
    this.#isReplaying = false;

    if (!isInterrupted()) {
      this.#commit();
    }
  }

  /**
   * Applies committed entries to the partition's state. A new leader serves once its first entry is
   * applied (docs/internals/replication.md, rule 9).
   */
  #applyCommitted(): void {
    const { log, leading } = this;
    // Set before serving begins: a retry of a send that an earlier leader committed gets a response
    // at once.
    if (leading !== undefined) {
      log.durableReplicas = leading.view.maximal.length;
    }

    if (this.isServing) {
      this.#isCommitting = true;
      this.notify({ type: 'committed', end: log.committed });
      this.#isCommitting = false;
      return;
    }

    log.advance(log.committed);
    this.#requests.decide(log, this.#tools.clock.steady());
    if (leading?.isServing) {
      this.#serve();
    }
    this.#tools.onChange(this.partition);
  }

  #serve(): void {
    this.#hasEnoughReplicas = true;
    const { clock } = this.#tools;
    this.#clockSetBy = clock.setBy;
    this.#clockDoubtMs = clock.doubtMs;

    this.machine = this.#factory.newMachine(this.log);
    this.#perform(this.machine.becomeLeader(clock.now(), clock.doubtMs));
    for (const input of this.#factory.firstInputs?.() ?? []) {
      this.notify(input);
    }
  }

  #stepDown(): void {
    const { machine, log } = this;
    if (machine !== undefined) {
      this.machine = undefined;
      this.#gathered.forget();
      this.deferredAcks.forget();
      const effects = machine.stepDown();
      this.#perform(effects);

      // The remaining requests have not reached the machine.
      const undecided = new Set(
        effects.map((effect) => (effect.type === 'undecided' ? effect.id : 0)),
      );
      this.#requests.refuseAll('partition_unavailable', undecided);
      this.#tools.onChange(this.partition);
    }

    log.truncate(log.writeEnd);
    this.#store.evictFrom(log.writeEnd);
  }

  /**
   * Discards the in-memory log entries from offset `from` on, after a full disk refused to store
   * them.
   */
  #drop(from: number): void {
    if (this.isServing) {
      this.deferredAcks.forget();
      this.#store.evictFrom(from);
      this.notify({ type: 'notStored', from, code: 'storage_full' });
      return;
    }

    // A truncation may be among the failed writes. Then the store has other entries than memory,
    // also below `from`.
    this.#store.clearRecent();
    this.#store.evictFrom(this.log.highWatermark);
    this.log.forgetSuffix();
  }

  async #install(from: string): Promise<void> {
    await this.#store.pause();
    const installed = await this.#tools.install(from, this.partition);
    const stored = installed ?? storedLogOf(await this.#tools.storage.readState(this.partition));
    if (this.#isClosed) {
      return;
    }

    // A replica that was not touched is loaded again, because its pruning has stopped.
    const { knownCommitted } = this.log;
    this.#store.evictFrom(0);
    this.log = await this.#load(stored);
    if (installed === undefined) {
      this.log.committedBefore = knownCommitted;
    }
    this.#tools.onLoaded(this.partition, this.log.highWatermark);

    const { cancelledFreeBytes } = installed ?? {};
    this.notifyReplica({ type: 'installed', log: this.log, cancelledFreeBytes });
    this.#store.resume(this.log);
    this.#tools.onChange(this.partition);
  }

  async #load(stored: StoredLog): Promise<PartitionLog<F>> {
    const log = this.#factory.newLog(stored);
    const checkpoint = await this.#tools.storage.loadCheckpoint(this.partition, 'newest');
    if (checkpoint) {
      log.restoreCheckpoint(checkpoint.offset, checkpoint.header, checkpoint.parts);
    }
    return log;
  }
}

function storedLogOf(state: PartitionState | undefined): StoredLog {
  const { floor = 0, end = 0, currentEpoch = 0, epochs = [] } = state ?? {};
  return { floor, end, highWatermark: 0, leaderEpoch: currentEpoch, starts: epochs };
}

function isIntact({ entries, crcs }: RowBatch): boolean {
  return entries.every((entry, index) => crc32(entry) === crcs[index]);
}
