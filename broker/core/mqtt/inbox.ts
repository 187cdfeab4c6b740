import type { IInboxChange, IInboxState } from '../../../proto/log/protobuf-types.ts';
import { PackedRows } from '../packed/packed-rows.ts';
import { VarintReader } from '../packed/varint.ts';

export interface InboxMessage {
  readonly offset: number;
  readonly size: number;
}

/** A message that was sent to the client, and must keep its packet id when it is sent again. */
export interface SentMessage {
  readonly offset: number;
  readonly packetId: number;
  readonly qos: number;
}

/**
 * A QoS 2 message from the client. Its fingerprint tells a repeat from another message with the
 * same packet id.
 */
export interface ReceivedQos2 {
  readonly packetId: number;
  readonly offset: number;
  readonly fingerprint: number;
}

/**
 * The message counts of an MQTT session. Always: accepted = waiting + inFlight + acked + dropped.
 */
export type InboxCounts = Record<'accepted' | 'waiting' | 'inFlight' | 'acked' | 'dropped', number>;

type Columns = readonly [offset: Float64Array, size: Uint32Array];
const EMPTY: Columns = [new Float64Array(0), new Uint32Array(0)];

/**
 * The offsets and sizes of the messages queued for an MQTT session, sorted by offset. Each takes 12
 * bytes.
 */
class MessageList extends PackedRows<Columns> {
  bytes = 0;

  push(offset: number, size: number): void {
    this.insertRow(this.count);
    this.columns[0][this.head + this.count - 1] = offset;
    this.columns[1][this.head + this.count - 1] = size;
    this.bytes += size;
  }

  at(index: number): InboxMessage {
    return {
      offset: this.columns[0][this.head + index]!,
      size: this.columns[1][this.head + index]!,
    };
  }

  remove(offset: number): InboxMessage | undefined {
    const index = this.indexFrom(offset);
    return this.isAt(index, offset) ? this.removeAt(index) : undefined;
  }

  removeAt(index: number): InboxMessage {
    const message = this.at(index);
    this.removeRange(index, index + 1);
    this.bytes -= message.size;
    return message;
  }

  /** Removes the messages of `part`, which must all be in this list. Returns their offsets. */
  subtract(part: MessageList): number[] {
    const offsets = Array.from({ length: part.count }, (_, index) => part.at(index).offset);
    this.removeEach(offsets.map((offset) => this.indexFrom(offset)));
    this.bytes -= part.bytes;
    return offsets;
  }

  static decode(encoded: Uint8Array | null | undefined): MessageList {
    const list = new MessageList(EMPTY);
    const reader = new VarintReader(encoded ?? new Uint8Array());
    for (let offset = 0; !reader.done;) {
      offset += reader.read();
      list.push(offset, reader.read());
    }
    return list;
  }
}

/**
 * The committed state of one persistent MQTT session in one partition: its unacknowledged messages
 * and packet ids.
 */
export class Inbox {
  readonly session: number;
  /** The topic filters whose messages this partition queues for the MQTT session. */
  routes: readonly string[] = [];
  /**
   * The version (catalog offset) of the MQTT session's filters. 0 if it has only published to this
   * partition.
   */
  version = 0;
  /**
   * The fencing token of the MQTT session's newest known connection. Changes with a lower one are
   * ignored.
   */
  epoch = 0;
  /**
   * The sequence number of the last update from the MQTT session's connection. It detects repeated
   * updates.
   */
  #sequence = 0;
  /**
   * Whether the MQTT client is connected, as far as this partition knows. It may stay true if the
   * client's node dies.
   */
  isConnected = false;
  #accepted = 0;
  #acked = 0;
  #dropped = 0;
  /** The MQTT session's queued messages for which no packet id is logged yet. */
  waiting = new MessageList(EMPTY);
  /** The waiting messages that have QoS 0, and are dropped first. Most sessions never have one. */
  #qos0: MessageList | undefined;
  /**
   * The MQTT session's in-flight messages with their packet ids, by offset. A full session never
   * drops them.
   */
  readonly sent = new Map<number, SentMessage & InboxMessage>();
  /** The packet ids of outgoing QoS 2 messages that wait for PUBCOMP. */
  readonly releasing = new Set<number>();
  /** The incoming QoS 2 messages that wait for PUBREL, by packet id. */
  readonly incoming = new Map<number, ReceivedQos2>();

  constructor(session: number) {
    this.session = session;
  }

  get counts(): InboxCounts {
    const ended = { acked: this.#acked, dropped: this.#dropped };
    return {
      accepted: this.#accepted,
      waiting: this.waiting.count,
      inFlight: this.sent.size,
      ...ended,
    };
  }

  /** Lists the first `max` unacknowledged messages at or after offset `from`. */
  list(from = 0, max = Number.POSITIVE_INFINITY): InboxMessage[] {
    const first = this.waiting.indexFrom(from);
    const length = Math.min(max, this.waiting.count - first);
    const messages = Array.from({ length }, (_, index) => this.waiting.at(first + index));
    for (const message of this.sent.values()) {
      if (message.offset >= from) {
        messages.push(message);
      }
    }
    return messages.length === length
      ? messages
      : messages.sort((a, b) => a.offset - b.offset).slice(0, max);
  }

  accept(offset: number, size: number, isQos0: boolean): void {
    this.#accepted += 1;
    this.waiting.push(offset, size);
    if (!isQos0) {
      return;
    }
    this.#qos0 ??= new MessageList(EMPTY);
    this.#qos0.push(offset, size);
  }

  /** Drops the oldest waiting message with QoS 0, or else the oldest of all. Returns its offset. */
  dropOldest(): number {
    this.#dropped += 1;
    return (this.#qos0?.count ? this.#take(this.#qos0.at(0).offset)! : this.waiting.removeAt(0))
      .offset;
  }

  /** Drops all waiting messages with QoS 0, and returns their offsets. */
  dropQos0(): number[] {
    const offsets = this.#qos0 ? this.waiting.subtract(this.#qos0) : [];
    this.#qos0 = undefined;
    this.#dropped += offsets.length;
    return offsets;
  }

  #take(offset: number): InboxMessage | undefined {
    this.#qos0?.remove(offset);
    return this.waiting.remove(offset);
  }

  /**
   * Makes the MQTT session ignore its older connections. `epoch` is a number that rises with each
   * connection.
   */
  fence(epoch: number): void {
    if (epoch <= this.epoch) {
      return;
    }
    this.epoch = epoch;
    this.#sequence = 0;
  }

  /**
   * Applies an MQTT connection's acks and packet ids, unless they are a repeat or the connection
   * was taken over. Returns the offsets of the newly acknowledged messages.
   */
  change({ epoch, sequence, sent, acked, completed, released, leaves }: IInboxChange): number[] {
    this.fence(epoch ?? 0);
    if (epoch !== this.epoch || (sequence ?? 0) <= this.#sequence) {
      return [];
    }
    this.#sequence = sequence ?? 0;
    this.isConnected = !leaves;
    for (const { offset, packetId, qos } of sent ?? []) {
      this.#assign(offset ?? 0, packetId ?? 0, qos ?? 0);
    }
    const ended = (acked ?? []).filter((offset) => this.#acknowledge(offset));
    for (const packetId of completed ?? []) {
      this.releasing.delete(packetId);
    }
    for (const packetId of released ?? []) {
      this.incoming.delete(packetId);
    }
    return ended;
  }

  #assign(offset: number, packetId: number, qos: number): void {
    const message = this.#take(offset);
    if (message !== undefined) {
      this.sent.set(offset, { offset, size: message.size, packetId, qos });
    }
    // The message was dropped on its way to the client. The client holds the packet id until it
    // gets a PUBREL.
    else if (qos === 2) {
      this.releasing.add(packetId);
    }
  }

  #acknowledge(offset: number): boolean {
    const sent = this.sent.get(offset);
    if (sent?.qos === 2) {
      this.releasing.add(sent.packetId);
    }
    if (!this.sent.delete(offset) && this.#take(offset) === undefined) {
      return false;
    }
    this.#acked += 1;
    return true;
  }

  encode(): IInboxState {
    return {
      routes: [...this.routes],
      version: this.version,
      epoch: this.epoch,
      sequence: this.#sequence,
      isConnected: this.isConnected,
      accepted: this.#accepted,
      acked: this.#acked,
      dropped: this.#dropped,
      waiting: this.waiting.encode(),
      waitingQos0: this.#qos0?.count ? this.#qos0.encode() : null,
      sent: [...this.sent.values()],
      releasing: [...this.releasing],
      incoming: [...this.incoming.values()],
    };
  }

  static decode(session: number, state: IInboxState): Inbox {
    const inbox = new Inbox(session);
    inbox.routes = state.routes ?? [];
    inbox.version = state.version ?? 0;
    inbox.epoch = state.epoch ?? 0;
    inbox.#sequence = state.sequence ?? 0;
    inbox.isConnected = state.isConnected === true;
    inbox.#accepted = state.accepted ?? 0;
    inbox.#acked = state.acked ?? 0;
    inbox.#dropped = state.dropped ?? 0;
    inbox.waiting = MessageList.decode(state.waiting);
    if (state.waitingQos0?.length) {
      inbox.#qos0 = MessageList.decode(state.waitingQos0);
    }
    // A decoded number is never null.
    for (const { offset, size, packetId, qos } of (state.sent ?? []) as (SentMessage &
      InboxMessage)[]) {
      inbox.sent.set(offset, { offset, size, packetId, qos });
    }
    for (const { packetId, offset, fingerprint } of (state.incoming ?? []) as ReceivedQos2[]) {
      inbox.incoming.set(packetId, { packetId, offset, fingerprint });
    }
    for (const packetId of state.releasing ?? []) {
      inbox.releasing.add(packetId);
    }
    return inbox;
  }
}
