import { limits } from '../../../proto/limits.ts';
import { hashText } from '../../../proto/log/partition-hash.ts';
import type {
  IEntry,
  IInboxDefined,
  IInboxState,
  IMessage,
} from '../../../proto/log/protobuf-types.ts';
import { hashBytes } from '../log/hash-bytes.ts';
import type { PrunableEntries } from '../log/prunable-entries.ts';
import { FilterTrie } from '../routing/filter-trie.ts';
import { Inbox, type ReceivedQos2 } from './inbox.ts';

const none: readonly Inbox[] = [];

/**
 * How sessions treat messages with QoS 0. The log switches a rule on. `dropIfAbsent` includes
 * `dropFirst`.
 */
export const qos0Rules = { keep: 0, dropFirst: 1, dropIfAbsent: 2 } as const;

/**
 * The message queues of the persistent MQTT sessions in one partition. Replicated, so all replicas
 * drop the same.
 */
export class Inboxes {
  readonly bySession = new Map<number, Inbox>();
  /**
   * Ids of the MQTT sessions that this partition knows only from a QoS 2 publish. They are checked
   * for cleanup, because such a publish may arrive after its session has ended.
   */
  readonly publishers = new Set<number>();
  /** The MQTT sessions that queued the most recently applied topic message. */
  reached = none;
  /**
   * The number of old messages that full MQTT sessions dropped to free space for the latest topic
   * message.
   */
  displaced = 0;
  qos0Rule: number = qos0Rules.keep;
  readonly #routes = new FilterTrie<Inbox>();
  /** Message offset → the number of MQTT sessions that still need that message. */
  readonly #holders = new Map<number, number>();
  /** The number of unacknowledged messages, summed over the partition's MQTT sessions. */
  #total = 0;
  readonly #garbage: PrunableEntries;
  readonly #dirty: Set<number>;

  /**
   * `garbage` learns of messages that no MQTT session needs any more. `dirty` collects the ids of
   * changed sessions, for the next checkpoint.
   */
  constructor(garbage: PrunableEntries, dirty: Set<number>) {
    this.#garbage = garbage;
    this.#dirty = dirty;
  }

  /**
   * Whether an MQTT session still needs the message at this offset, so that it must not be deleted.
   */
  holds(offset: number): boolean {
    return this.#holders.has(offset);
  }

  /**
   * Queues a topic message once for each subscribed MQTT session, and records its publisher's QoS 2
   * packet id.
   */
  accept(offset: number, message: IMessage, size: number): void {
    if (message.packetId) {
      const publisher = this.#open(message.session ?? 0);
      publisher.fence(message.sessionEpoch ?? 0);
      publisher.incoming.set(message.packetId, incomingOf(offset, message));
    }
    this.reached = none;
    this.displaced = 0;
    if (this.#routes.size === 0) {
      return;
    }
    // The log stores the QoS plus 1.
    const isQos0 = message.qos === 1 && this.qos0Rule !== qos0Rules.keep;
    let matches = this.#routes.matches(message.address!.split('/'));
    if (isQos0) {
      matches = matches.filter((inbox) => this.#keepsQos0(inbox));
    }
    if (matches.length === 0) {
      return;
    }
    this.reached = matches.length === 1 ? matches : [...new Set(matches)];
    // Computed before any inbox changes, because the order of the matches differs between replicas.
    const { partitionInboxMessagesMax: totalMax } = limits;
    const share = this.#total < totalMax ? totalMax : Math.ceil(totalMax / this.bySession.size);
    this.#hold(offset, this.reached.length);
    for (const inbox of this.reached) {
      this.#dirty.add(inbox.session);
      inbox.accept(offset, size, isQos0);
      this.#enforceLimits(inbox, share);
    }
  }

  #enforceLimits(inbox: Inbox, share: number): void {
    const { waiting, isConnected } = inbox;
    const { count } = waiting;
    const max = isConnected ? limits.connectedInboxMessagesMax : limits.inboxMessagesMax;
    if (count > Math.min(max, share)) {
      this.#hold(inbox.dropOldest(), -1);
    }
    while (waiting.bytes > limits.inboxBytesMax) {
      this.#hold(inbox.dropOldest(), -1);
    }
    this.displaced += count - waiting.count;
  }

  #keepsQos0({ isConnected }: Inbox): boolean {
    return isConnected || this.qos0Rule !== qos0Rules.dropIfAbsent;
  }

  #dropQos0IfAbsent(inbox: Inbox): void {
    for (const offset of this.#keepsQos0(inbox) ? [] : inbox.dropQos0()) {
      this.#dirty.add(inbox.session);
      this.#hold(offset, -1);
    }
  }

  change({ changes }: NonNullable<IEntry['inboxesChanged']>): void {
    for (const change of changes ?? []) {
      const inbox = this.bySession.get(change.session ?? 0);
      if (inbox === undefined) {
        continue;
      }
      this.#dirty.add(inbox.session);
      for (const offset of inbox.change(change)) {
        this.#hold(offset, -1);
      }
      this.#dropQos0IfAbsent(inbox);
    }
  }

  /**
   * Creates, changes or deletes an MQTT session's inbox, or sets the rule for QoS 0 of all
   * sessions.
   */
  define({
    session,
    version,
    added,
    removed,
    hasEnded,
    qos0Rule,
    epoch,
    isConnected,
  }: IInboxDefined): void {
    if (qos0Rule) {
      this.qos0Rule = qos0Rule;
      for (const inbox of this.bySession.values()) {
        this.#dropQos0IfAbsent(inbox);
      }
      return;
    }
    const inbox = this.#open(session ?? 0);
    if (epoch && epoch >= inbox.epoch) {
      inbox.isConnected = isConnected === true;
    }
    this.#dropQos0IfAbsent(inbox);
    const gone = new Set(hasEnded ? inbox.routes : removed);
    for (const route of gone) {
      this.#routes.remove(route.split('/'), inbox);
    }
    for (const route of added ?? []) {
      this.#routes.add(route.split('/'), inbox);
    }
    inbox.routes = [...inbox.routes.filter((route) => !gone.has(route)), ...(added ?? [])];
    inbox.version = version ?? 0;
    this.publishers.delete(inbox.session);
    if (!hasEnded) {
      return;
    }
    for (const { offset } of inbox.list()) {
      this.#hold(offset, -1);
    }
    this.bySession.delete(inbox.session);
  }

  restore(session: number, state: IInboxState): void {
    const inbox = this.#add(Inbox.decode(session, state));
    for (const route of inbox.routes) {
      this.#routes.add(route.split('/'), inbox);
    }
    for (const { offset } of inbox.list()) {
      this.#hold(offset, 1);
    }
  }

  #open(session: number): Inbox {
    this.#dirty.add(session);
    return this.bySession.get(session) ?? this.#add(new Inbox(session));
  }

  #add(inbox: Inbox): Inbox {
    this.bySession.set(inbox.session, inbox);
    if (inbox.version === 0) {
      this.publishers.add(inbox.session);
    }
    return inbox;
  }

  #hold(offset: number, change: number): void {
    const holders = (this.#holders.get(offset) ?? 0) + change;
    this.#total += change;
    if (holders > 0) {
      this.#holders.set(offset, holders);
    } else {
      this.#holders.delete(offset);
      this.#garbage.sharedRangeEnded(offset, offset + 1);
    }
  }
}

export function incomingOf(offset: number, { packetId, address, payload }: IMessage): ReceivedQos2 {
  const fingerprint = hashBytes(payload ?? new Uint8Array(), hashText(address ?? ''));
  return { packetId: packetId ?? 0, offset, fingerprint };
}
