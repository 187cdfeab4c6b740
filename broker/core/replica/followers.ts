import { assert } from '../assert.ts';
import { EpochHistory } from './epoch-history.ts';
import type { Member } from './partition-record.ts';
import type { Peer } from './peer.ts';
import type { PeerMessage } from './peer-message.ts';
import type { ReplicaContext } from './replica-context.ts';
import { bytesOf, endOf, type RowBatch } from './row-batch.ts';

/** Those who take the log from this leader: what each has, what it is sent, and whether it keeps up (reliability.md §2.4). */
export class Followers {
  /** What anyone else has, or is being sent, is below. */
  sentEnd = 0;
  readonly #context: ReplicaContext;
  readonly #peers = new Map<string, Peer>();
  /** Followers that rows are being read for: one read each, however often it says hello meanwhile. */
  readonly #reading = new Set<string>();
  readonly #startedAt: number;
  /** Where the log ended at the last heartbeat, and when that was. */
  #previous: { readonly end: number; readonly at: number };

  constructor(context: ReplicaContext) {
    this.#context = context;
    this.#startedAt = context.now;
    this.#previous = { end: context.log.writeEnd, at: context.now };
  }

  get all(): readonly Peer[] {
    return [...this.#peers.values()];
  }

  get isEmpty(): boolean {
    return this.#peers.size === 0;
  }

  /** `isMember`: whoever relies on the partition relies on this store, too. */
  hello(from: string, hello: Extract<PeerMessage, { type: 'hello' }>, isMember: boolean): void {
    const { log, now, settings } = this.#context;
    const { attempt, storageId, incarnation } = hello;
    const { leaderEpoch } = log;
    const end = log.epochs.matchEnd(log.writeEnd, new EpochHistory(hello.starts), hello.end);
    const known = this.#of({ node: from, storageId });
    const hadMore = end < (known?.acked ?? 0);
    if (hadMore || (end < log.committed && isMember)) {
      this.#context.send(from, { type: 'lostData', attempt, leaderEpoch, storageId });
      return;
    }
    if (end < log.floor) {
      // What it had goes with the snapshot, which it may have to begin again with nothing.
      this.#peers.delete(from);
      this.#context.send(from, { type: 'tooFarBehind', attempt, leaderEpoch });
      return;
    }
    const peer: Peer = {
      ...{ node: from, storageId, incarnation, acked: known?.acked, caughtUpAt: known?.caughtUpAt ?? this.#startedAt },
      ...{ owesSince: now, told: { at: now, highWatermark: 0 }, next: end, isGone: false },
      ...{ inFlight: [], inFlightBytes: 0, windowBytes: Math.min(settings.firstWindowBytes, settings.windowBytes) },
    };
    this.#peers.set(from, peer);
    this.sentEnd = Math.max(this.sentEnd, end);
    this.#context.send(from, { type: 'matched', attempt, leaderEpoch, end });
    this.#sendMore(peer);
  }

  /** The entries are on their way to this disk; followers get them at the same time. */
  appended(batch: RowBatch): void {
    for (const peer of this.#peers.values()) {
      if (peer.acked === batch.baseOffset) peer.caughtUpAt = this.#context.now;
      if (peer.next === batch.baseOffset && mayGetMore(peer)) this.#send(peer, [batch]);
      else this.#sendMore(peer);
    }
  }

  rowsRead(to: string, from: number, batches: readonly RowBatch[]): void {
    this.#reading.delete(to);
    const peer = this.#peers.get(to);
    if (peer === undefined) return;
    // The store may not have dropped yet what this log has dropped: it is read again with the next sign of life.
    if (!batches.every((batch) => this.#isOwn(batch))) return;
    if (peer.next === from && batches[0]?.baseOffset === from && !peer.isGone) this.#send(peer, batches);
    // Nothing where it should go on: that was pruned meanwhile. It hears nothing more, says hello, and is told so.
    else if (peer.next === from) return;
    this.#sendMore(peer);
  }

  /** Gives the follower whose word counts. */
  heard(from: string, storageId: string): Peer | undefined {
    const peer = this.#peers.get(from);
    if (peer === undefined) return undefined;
    if (peer.storageId !== storageId) {
      // One of two processes is dead and its word came late, nobody knows which: whoever hears nothing more says hello.
      peer.isGone = true;
      return undefined;
    }
    peer.owesSince = undefined;
    return peer;
  }

  acked(peer: Peer, { end, incarnation }: { readonly end: number; readonly incarnation: string }): void {
    const { now, log } = this.#context;
    // After a new session with the coordinator it goes by another name.
    peer.incarnation = incarnation;
    assert(end <= log.writeEnd, `${peer.node} acknowledged ${end} of ${log.writeEnd}`);
    peer.acked = Math.max(peer.acked ?? 0, end);
    this.#takeFromFlight(peer, peer.acked);
    this.sentEnd = Math.max(this.sentEnd, end);
    if (peer.acked >= log.writeEnd) peer.caughtUpAt = now;
    else if (peer.acked >= this.#previous.end) peer.caughtUpAt = Math.max(peer.caughtUpAt, this.#previous.at);
    this.#sendMore(peer);
  }

  /** Whether it was one of them. */
  disconnected(node: string): boolean {
    const peer = this.#peers.get(node);
    if (peer !== undefined) peer.isGone = true;
    return peer !== undefined;
  }

  /** Now and then: a sign of life to all who wait for one. */
  beat(): void {
    const { now, settings, log } = this.#context;
    if (now - this.#previous.at < settings.heartbeatMs) return;
    this.#previous = { end: log.writeEnd, at: now };
    for (const peer of this.#peers.values()) {
      if (this.#isResting(peer)) continue;
      // Also to one that must not be sent more.
      if (!peer.isGone && (peer.next === log.writeEnd || !mayGetMore(peer))) this.#send(peer, []);
      else this.#sendMore(peer);
    }
  }

  /** What is committed, to those who have been sent everything: the others hear of it with what follows. */
  announce(): void {
    const { writeEnd } = this.#context.log;
    for (const peer of this.#peers.values()) if (!peer.isGone && peer.next === writeEnd) this.#send(peer, []);
  }

  /** Everything below is on its disk, as far as it has said. */
  ackedBy(member: Member): number {
    return this.#of(member)?.acked ?? 0;
  }

  /** It does not answer, or falls behind. */
  isFailing(member: Member): boolean {
    const { now, settings } = this.#context;
    const peer = this.#of(member);
    return peer === undefined ? now - this.#startedAt > settings.suspectMs : !this.keepsUp(peer);
  }

  keepsUp({ isGone, owesSince, acked, caughtUpAt }: Peer): boolean {
    const { log, now, settings } = this.#context;
    if (isGone || now - (owesSince ?? now) > settings.suspectMs) return false;
    return acked === log.writeEnd || now - caughtUpAt <= settings.lagMaxMs;
  }

  #of({ node, storageId }: Member): Peer | undefined {
    const peer = this.#peers.get(node);
    return peer?.storageId === storageId ? peer : undefined;
  }

  /** It has everything, and knows that all of it is committed. */
  #isResting({ isGone, acked, owesSince, told }: Peer): boolean {
    const { log, now, settings } = this.#context;
    const isDone = acked === log.writeEnd && told.highWatermark === log.writeEnd && owesSince === undefined;
    return !isGone && isDone && now - told.at < settings.restingMs;
  }

  /** With the same leader epoch at an offset it is the same entry. */
  #isOwn(batch: RowBatch): boolean {
    return this.#context.log.epochs.isOf(batch.leaderEpoch, batch.baseOffset, endOf(batch));
  }

  /**
   * All partitions of two nodes share a connection. What a slow node is sent must not make an answer to its hello so late that it
   * says hello again: then it would be sent all of it again, and be slower still.
   */
  #takeFromFlight(peer: Peer, acked: number): void {
    const { now, settings } = this.#context;
    let sentAt: number | undefined;
    while (peer.inFlight.length > 0 && peer.inFlight[0]!.end <= acked) {
      const taken = peer.inFlight.shift()!;
      peer.inFlightBytes -= taken.bytes;
      sentAt = taken.sentAt;
    }
    if (sentAt === undefined) return;
    const wanted = now - sentAt > settings.helloMs / 2 ? peer.windowBytes / 2 : peer.windowBytes * 2;
    peer.windowBytes = Math.min(Math.max(wanted, settings.firstWindowBytes), settings.windowBytes);
  }

  /** Reads for a follower that is behind, one read at a time, in order. */
  #sendMore(peer: Peer): void {
    const { log } = this.#context;
    if (!mayGetMore(peer) || this.#reading.has(peer.node) || peer.next >= log.writeEnd) return;
    this.#reading.add(peer.node);
    this.sentEnd = log.writeEnd;
    this.#context.emit({ type: 'read', to: peer.node, from: peer.next, until: log.writeEnd });
  }

  #send(peer: Peer, batches: readonly RowBatch[]): void {
    const { log, now } = this.#context;
    const { leaderEpoch, committed: highWatermark } = log;
    const base = peer.next;
    const previousEpoch = base === 0 ? 0 : log.epochs.at(base - 1);
    const last = batches.at(-1);
    if (last !== undefined) {
      const bytes = batches.reduce((sum, batch) => sum + bytesOf(batch), 0);
      peer.next = endOf(last);
      peer.inFlight.push({ end: peer.next, bytes, sentAt: now });
      peer.inFlightBytes += bytes;
    }
    this.sentEnd = Math.max(this.sentEnd, peer.next);
    peer.told = { at: now, highWatermark };
    peer.owesSince ??= now;
    const append = { leaderEpoch, base, previousEpoch, batches, highWatermark };
    this.#context.send(peer.node, { type: 'append', append });
  }
}

function mayGetMore({ isGone, inFlightBytes, windowBytes }: Peer): boolean {
  return !isGone && inFlightBytes < windowBytes;
}
