import { sumOf } from '../../../../proto/shared/sum.ts';
import { assert } from '../../assert.ts';
import { batchBytesOf, batchEndOf, type RowBatch } from '../../log/columnar-entry-batch.ts';
import type { InSyncMember } from './partition-record.ts';
import type { Hello, PeerMessage } from './peer-message.ts';
import type { ReplicaContext } from './replica-context.ts';

/** The leader's state for one follower, from its handshake on. */
export interface FollowerState extends InSyncMember {
  incarnation: string;
  /** The next log offset to send to this follower. */
  next: number;
  /**
   * The end of the follower's synced entries. Undefined until its first acknowledgement in this
   * epoch.
   */
  acked: number | undefined;
  /** When the leader sent the oldest message that this follower has not responded to. */
  pendingSince: number | undefined;
  /** The time and the commit position of the last message sent to this follower. */
  lastSent: { readonly at: number; readonly highWatermark: number };
  /** When the follower last had every entry. */
  caughtUpAt: number;
  /** The appends that are sent and not yet acknowledged. */
  readonly inFlight: { readonly end: number; readonly bytes: number; readonly sentAt: number }[];
  inFlightBytes: number;
  /** The flow-control window: the most unacknowledged bytes in flight to this follower. */
  windowBytes: number;
  /** Whether nothing is sent until the follower's next handshake, as after a broken connection. */
  isGone: boolean;
  /** The free space of the follower's store, if it reports that. */
  freeBytes: number | undefined;
}

/**
 * The leader's plan for a follower that says hello.
 * - `resume`: it copies the log, or gets a snapshot if its log ends below the floor.
 * - `replace`: it gets a snapshot, wherever its log ends.
 * - `wait`: it gets no response, and asks again.
 */
export type HelloPlan = 'resume' | 'replace' | 'wait';

/**
 * The leader's side of replication: sends the log to each follower and tracks its progress
 * (docs/internals/replication.md, rules 11 to 13).
 */
export class FollowerTracker {
  /**
   * No follower has an entry at or after this offset. Entries that are being read for a follower
   * count as sent.
   */
  sentEnd = 0;
  readonly #context: ReplicaContext;
  readonly #peers = new Map<string, FollowerState>();
  /**
   * The followers for which the log is being read. Each has at most one read, even across a new
   * handshake.
   */
  readonly #reading = new Set<string>();
  /** The store that each node named in its last handshake, even if it needs a snapshot. */
  readonly #storageIds = new Map<string, string>();
  readonly #startedAt: number;
  /**
   * The log's end offset and the time at each of the leader's recent heartbeats, to tell how long a
   * follower lags.
   */
  readonly #heartbeats: { readonly end: number; readonly at: number }[];

  constructor(context: ReplicaContext) {
    this.#context = context;
    this.#startedAt = context.now;
    this.#heartbeats = [{ end: context.log.writeEnd, at: context.now }];
  }

  get all(): readonly FollowerState[] {
    return [...this.#peers.values()];
  }

  get isEmpty(): boolean {
    return this.#peers.size === 0;
  }

  stateOf(node: string): FollowerState | undefined {
    return this.#peers.get(node);
  }

  storageIdOf(node: string): string | undefined {
    return this.#storageIds.get(node);
  }

  /**
   * Responds to a follower's handshake: where replication resumes, that it needs a snapshot, or
   * that it has lost data (docs/internals/replication.md, rule 23). The logs are equal up to `end`.
   * `isMember` says whether the follower is in the in-sync set.
   */
  hello(from: string, hello: Hello, end: number, isMember: boolean, plan: HelloPlan): void {
    const { log, now, settings } = this.#context;
    const { attempt, storageId, incarnation, freeBytes } = hello;
    const { leaderEpoch } = log;

    this.#storageIds.set(from, storageId);
    const known = this.#peerOf({ node: from, storageId });
    const hadMore = end < (known?.acked ?? 0);
    const lacksCommitted = isMember && end < log.committed;
    if (hadMore || lacksCommitted) {
      this.#context.send(from, { type: 'lostData', attempt, leaderEpoch, storageId });
      return;
    }

    if (plan === 'wait') {
      this.stopSending(from);
      return;
    }

    if (plan === 'replace' || end < log.floor) {
      // Forget its acknowledgements: a snapshot deletes its log, and an interrupted one leaves it
      // empty.
      this.#peers.delete(from);
      const differsFrom = end < hello.end ? end + 1 : 0;
      const snapshot = { differsFrom, partitionBytes: log.retainedBytesMax };
      this.#context.send(from, { type: 'tooFarBehind', attempt, leaderEpoch, ...snapshot });
      return;
    }

    const peer: FollowerState = {
      node: from,
      storageId,
      incarnation,
      acked: known?.acked,
      caughtUpAt: known?.caughtUpAt ?? this.#startedAt,
      pendingSince: now,
      lastSent: { at: now, highWatermark: 0 },
      next: end,
      isGone: false,
      freeBytes,
      inFlight: [],
      inFlightBytes: 0,
      windowBytes: Math.min(settings.firstWindowBytes, settings.windowBytes),
    };
    this.#peers.set(from, peer);
    this.sentEnd = Math.max(this.sentEnd, end);

    this.#context.send(from, { type: 'matched', attempt, leaderEpoch, end });
    this.#sendMore(peer);
  }

  /** Sends a new batch to the followers while the leader's own disk writes it. */
  appended(batch: RowBatch): void {
    for (const peer of this.#peers.values()) {
      if (peer.acked === batch.baseOffset) {
        peer.caughtUpAt = this.#context.now;
      }
      if (peer.next === batch.baseOffset && isWindowOpen(peer)) {
        this.#send(peer, [batch]);
      } else {
        this.#sendMore(peer);
      }
    }
  }

  rowsRead(to: string, from: number, batches: readonly RowBatch[]): void {
    this.#reading.delete(to);
    const peer = this.#peers.get(to);
    if (peer === undefined) {
      return;
    }

    // A pending truncation can leave old entries in the store. The next heartbeat reads again.
    if (!batches.every((batch) => this.#matchesLeaderLog(batch))) {
      return;
    }

    if (peer.next === from) {
      // If the next entry was pruned meanwhile, the follower will time out, say hello, and get
      // `tooFarBehind`.
      const isPruned = batches[0]?.baseOffset !== from;
      if (isPruned || peer.isGone) {
        return;
      }
      this.#send(peer, batches);
    }
    this.#sendMore(peer);
  }

  /**
   * Marks a follower as responsive and returns its state. Undefined if it made no handshake with
   * this storage id.
   */
  recordResponse(from: string, storageId: string): FollowerState | undefined {
    const peer = this.#peers.get(from);
    if (peer === undefined) {
      return undefined;
    }
    if (peer.storageId !== storageId) {
      // Either this message or the hello came late from a dead process. Stop sending: the live one
      // will say hello.
      peer.isGone = true;
      return undefined;
    }

    peer.pendingSince = undefined;
    return peer;
  }

  acked(
    peer: FollowerState,
    { end, incarnation, freeBytes }: Extract<PeerMessage, { type: 'acked' }>,
  ): void {
    const { log } = this.#context;
    // A new session with the coordinator changes the incarnation.
    peer.incarnation = incarnation;
    peer.freeBytes = freeBytes;
    assert(end <= log.writeEnd, `${peer.node} acknowledged ${end} of ${log.writeEnd}`);

    peer.acked = Math.max(peer.acked ?? 0, end);
    this.#adjustWindow(peer, peer.acked);
    this.sentEnd = Math.max(this.sentEnd, end);
    peer.caughtUpAt = Math.max(peer.caughtUpAt, this.#lastCompleteAt(peer.acked));

    this.#sendMore(peer);
  }

  /** Forgets a node that may delete its replica, so that its empty log is not taken for a loss. */
  forget(node: string): void {
    this.#peers.delete(node);
  }

  /** Stops replicating to a node until its next handshake. Returns whether it was a follower. */
  stopSending(node: string): boolean {
    const peer = this.#peers.get(node);
    if (peer !== undefined) {
      peer.isGone = true;
    }
    return peer !== undefined;
  }

  /** Sends the heartbeats that are due. */
  heartbeat(): void {
    const { now, settings, log } = this.#context;
    if (now - this.#heartbeats.at(-1)!.at < settings.heartbeatMs) {
      return;
    }

    this.#heartbeats.push({ end: log.writeEnd, at: now });
    while (now - this.#heartbeats[0]!.at > settings.lagMaxMs) {
      this.#heartbeats.shift();
    }

    for (const peer of this.#peers.values()) {
      if (this.#isResting(peer)) {
        continue;
      }

      // A follower with a full window gets a heartbeat too.
      const cannotSendEntries = peer.next === log.writeEnd || !isWindowOpen(peer);
      if (!peer.isGone && cannotSendEntries) {
        this.#send(peer, []);
      } else {
        this.#sendMore(peer);
      }
    }
  }

  /**
   * Sends the commit position to followers that are caught up. The others get it with their next
   * entries.
   */
  announce(): void {
    const { writeEnd } = this.#context.log;
    for (const peer of this.#peers.values()) {
      if (!peer.isGone && peer.next === writeEnd) {
        this.#send(peer, []);
      }
    }
  }

  /** The offset up to which a follower has acknowledged the log in this leader epoch. */
  ackedBy(member: InSyncMember): number {
    return this.#peerOf(member)?.acked ?? 0;
  }

  /**
   * Whether a follower lags or leaves a message without a response. Silence on an idle partition
   * does not count.
   */
  isFailing(member: InSyncMember): boolean {
    const { now, settings } = this.#context;
    const peer = this.#peerOf(member);
    if (peer === undefined) {
      return now - this.#startedAt > settings.suspectMs;
    }
    return !this.keepsUp(peer);
  }

  /** The leader, and the other members that are not failing. */
  working(members: readonly InSyncMember[]): InSyncMember[] {
    const { node } = this.#context.self;
    return members.filter((member) => member.node === node || !this.isFailing(member));
  }

  isResponsive({ isGone, pendingSince }: FollowerState): boolean {
    const { now, settings } = this.#context;
    const pendingMs = now - (pendingSince ?? now);
    return !isGone && pendingMs <= settings.suspectMs;
  }

  keepsUp(peer: FollowerState): boolean {
    return this.isResponsive(peer) && this.#lagMsOf(peer) <= this.#context.settings.lagMaxMs;
  }

  /** Whether a follower lacks only the entries of the last moment. */
  isClose(peer: FollowerState): boolean {
    // The lag of a follower starts at 0 in each term, however far behind the follower is.
    const isMeasured = peer.acked !== undefined && peer.acked >= this.#heartbeats[0]!.end;
    return (
      isMeasured && this.isResponsive(peer) && this.#lagMsOf(peer) <= this.#context.settings.closeMs
    );
  }

  #lagMsOf({ acked, caughtUpAt }: FollowerState): number {
    const { log, now } = this.#context;
    return acked === log.writeEnd ? 0 : now - caughtUpAt;
  }

  /**
   * The last known time at which a log of this length had every entry. A follower whose disk has as
   * much as the leader's does not lag, however slow both disks are.
   */
  #lastCompleteAt(end: number): number {
    const { now, log } = this.#context;
    if (end >= log.durableEnd) {
      return now;
    }

    const lastReached = this.#heartbeats.findLast((heartbeat) => heartbeat.end <= end);
    return lastReached?.at ?? Number.NEGATIVE_INFINITY;
  }

  #peerOf({ node, storageId }: InSyncMember): FollowerState | undefined {
    const peer = this.#peers.get(node);
    return peer?.storageId === storageId ? peer : undefined;
  }

  /**
   * Whether a heartbeat can be skipped: the follower has every entry and knows that all are
   * committed.
   */
  #isResting({ isGone, acked, pendingSince, lastSent }: FollowerState): boolean {
    const { log, now, settings } = this.#context;
    const isDone =
      acked === log.writeEnd &&
      lastSent.highWatermark === log.writeEnd &&
      pendingSince === undefined;
    return !isGone && isDone && now - lastSent.at < settings.restingMs;
  }

  /**
   * Whether entries read from the store are part of the leader's current log, and not leftovers
   * that await truncation. Comparing leader epochs is enough: two entries with the same epoch and
   * offset are identical.
   */
  #matchesLeaderLog(batch: RowBatch): boolean {
    return this.#context.log.epochs.isOf(batch.leaderEpoch, batch.baseOffset, batchEndOf(batch));
  }

  /**
   * Updates a follower's flow-control window: frees the bytes up to offset `acked`, then doubles
   * the window after a fast acknowledgement, or halves it after a slow one.
   */
  #adjustWindow(peer: FollowerState, acked: number): void {
    const { now, settings, slowNodes } = this.#context;
    let sentAt: number | undefined;
    while (peer.inFlight.length > 0 && peer.inFlight[0]!.end <= acked) {
      const taken = peer.inFlight.shift()!;
      peer.inFlightBytes -= taken.bytes;
      sentAt = taken.sentAt;
    }
    if (sentAt === undefined) {
      return;
    }

    // All partitions share one connection, so too much in flight would delay the response to a
    // hello. A slow node would then repeat its hello, get everything again, and fall further
    // behind. A slow store delays acknowledgements without filling the connection, and keeps up
    // only with a large window.
    const timeoutMs = slowNodes.has(peer.node) ? settings.lagMaxMs : settings.helloMs;
    const wasSlow = now - sentAt > timeoutMs / 2;
    const wanted = wasSlow ? peer.windowBytes / 2 : peer.windowBytes * 2;
    peer.windowBytes = Math.min(Math.max(wanted, settings.firstWindowBytes), settings.windowBytes);
  }

  /**
   * Starts reading the next log entries for a lagging follower, unless a read is running or too
   * much is in flight.
   */
  #sendMore(peer: FollowerState): void {
    const { log } = this.#context;
    if (!isWindowOpen(peer) || this.#reading.has(peer.node) || peer.next >= log.writeEnd) {
      return;
    }

    this.#reading.add(peer.node);
    this.sentEnd = log.writeEnd;
    this.#context.emit({ type: 'read', to: peer.node, from: peer.next, until: log.writeEnd });
  }

  #send(peer: FollowerState, batches: readonly RowBatch[]): void {
    const { log, now } = this.#context;
    const { leaderEpoch, committed: highWatermark } = log;
    const base = peer.next;
    const previousEpoch = base === 0 ? 0 : log.epochs.at(base - 1);

    const last = batches.at(-1);
    if (last !== undefined) {
      const bytes = sumOf(batches, batchBytesOf);
      peer.next = batchEndOf(last);
      peer.inFlight.push({ end: peer.next, bytes, sentAt: now });
      peer.inFlightBytes += bytes;
    }

    this.sentEnd = Math.max(this.sentEnd, peer.next);
    peer.lastSent = { at: now, highWatermark };
    peer.pendingSince ??= now;

    const append = { leaderEpoch, base, previousEpoch, batches, highWatermark };
    this.#context.send(peer.node, { type: 'append', append });
  }
}

function isWindowOpen({ isGone, inFlightBytes, windowBytes }: FollowerState): boolean {
  return !isGone && inFlightBytes < windowBytes;
}
