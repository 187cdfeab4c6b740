import { randomInt } from 'node:crypto';
import type { BudgetReservation } from '../../core/memory/memory-budget.ts';
import type { ClientStats } from './client-stats.ts';
import type { MqttConnection } from './connection.ts';
import type { Publication, ReceiverFields } from './message-conversion.ts';
import type { MqttContext } from './mqtt-context.ts';
import { heapBytes, mqttLimits } from './mqtt-limits.ts';
import { encodeAck } from './packets/encode.ts';
import { type AckPacket, protocolError, reasonCodes } from './packets/packet.ts';

/**
 * A client's response to a message. `refused` is a PUBREC with a failure code, which ends the
 * exchange.
 */
export type AckStep = 'puback' | 'pubrec' | 'pubcomp' | 'refused';

/**
 * A supplier of messages for one client: live delivery, its persistent session, or a shared
 * subscription.
 */
export interface MessageSupplier {
  /** Called when the outbox has capacity again. */
  pump(): void;
  /** Called with the client's response. The packet id stays in use until the source frees it. */
  acknowledged(packetId: number, step: AckStep): void;
}

interface Exchange {
  readonly source: MessageSupplier;
  /** The packet that the client must send next. Undefined while the source must act. */
  awaits: AckPacket['type'] | undefined;
}

/**
 * The number of packet ids for which the outbox takes memory at a time. The first step is part of
 * the connection.
 */
const windowStep = 16;
const stepBytes = windowStep * heapBytes.inFlight;

/**
 * Sends messages to one client. It shares the packet ids and the client's receive maximum among the
 * sources.
 */
export class Outbox {
  /** The number of awaited acks that have arrived. */
  acks = 0;
  readonly #connection: MqttConnection;
  readonly #context: MqttContext;
  readonly #counts: ClientStats;
  readonly #memory: BudgetReservation;
  /** The most unacknowledged messages of one shared subscription. */
  readonly sharedMax: number;
  readonly #windowMax: number;
  /** The number of packet ids for which the outbox has taken memory. */
  #window = windowStep;
  readonly #exchanges = new Map<number, Exchange>();
  #sources: readonly MessageSupplier[] = [];
  #lastId = 0;
  #isPumpDue = false;

  constructor(
    connection: MqttConnection,
    context: MqttContext,
    counts: ClientStats,
    queued: BudgetReservation,
    receiveMaximum = 0,
  ) {
    const { asked, unasked, unaskedShared } = mqttLimits.inFlightDefaults;
    this.#connection = connection;
    this.#context = context;
    this.#counts = counts;
    this.#memory = queued;
    const { mqttInFlightMax } = context.settings;
    this.#windowMax = Math.min(
      receiveMaximum || 0xffff,
      mqttInFlightMax ?? (receiveMaximum ? asked : unasked),
    );
    this.sharedMax = receiveMaximum || mqttInFlightMax ? this.#windowMax : unaskedShared;
  }

  /**
   * The most unacknowledged messages. The window stops growing while the user's share of memory is
   * used up.
   */
  get inFlightMax(): number {
    const mayGrow = this.inFlight < this.#window || this.#memory.hasRoom(stepBytes);
    return mayGrow ? this.#windowMax : Math.min(this.#window, this.#windowMax);
  }

  get inFlight(): number {
    return this.#exchanges.size;
  }

  /** Whether the client owes an ack. A message in flight may also wait for the node. */
  get awaitsAck(): boolean {
    for (const { awaits } of this.#exchanges.values()) {
      if (awaits !== undefined) {
        return true;
      }
    }
    return false;
  }

  /** The number of QoS 1 or 2 messages that may be sent now. */
  get freeSlots(): number {
    return this.#connection.takesMessages ? Math.max(0, this.inFlightMax - this.inFlight) : 0;
  }

  hasCapacityFor({ qos }: ReceiverFields): boolean {
    return qos === 0 ? this.#connection.takesMessages : this.freeSlots > 0;
  }

  addSource(source: MessageSupplier): void {
    this.#sources = this.#sources.concat(source);
  }

  removeSource(source: MessageSupplier): void {
    this.#sources = this.#sources.filter((other) => other !== source);
  }

  /**
   * Continues at a random packet id. After a restore, the client may hold ids that its session has
   * forgotten. A new message with such an id would be taken for a repeat, or be settled by an old
   * ack.
   */
  avoidEarlierIds(): void {
    this.#lastId = randomInt(0xffff);
  }

  /** Takes a free packet id, or the id that a resumed session has stored. */
  reserve(source: MessageSupplier, packetId = this.#freeId()): number {
    this.#exchanges.set(packetId, { source, awaits: undefined });
    for (; this.#window < this.inFlight; this.#window += windowStep) {
      this.#memory.add(stepBytes);
    }
    return packetId;
  }

  free(packetId: number): void {
    this.#exchanges.delete(packetId);
    for (; this.#window > this.inFlight + 2 * windowStep; this.#window -= windowStep) {
      this.#memory.add(-stepBytes);
    }
    this.pumpSoon();
  }

  /**
   * The time to live that a message has left. It is 0 only if the message has certainly expired.
   */
  #secondsUntil(expiresAt: number): number {
    const { now, earliest } = this.#context;
    return expiresAt <= earliest() ? 0 : Math.max(1, Math.ceil((expiresAt - now()) / 1000));
  }

  /**
   * Sends a PUBLISH. Returns false, and counts a drop, if the message has expired or is too large
   * for the client.
   */
  publish(publication: Publication, how: ReceiverFields, packetId = 0, isShared = false): boolean {
    const connection = this.#connection;
    const { expiresAt } = publication.message;
    const secondsLeft = expiresAt ? this.#secondsUntil(expiresAt) : undefined;
    // A delivery that has begun must be completed, even after the expiry (§4.3.3).
    if (secondsLeft === 0 && !how.dup) {
      this.#counts.recordDrop(
        'expired',
        `A message on ${publication.topic} expired before it could be sent.`,
      );
      return false;
    }
    const packet = publication.encode(connection.version!, how, packetId, secondsLeft);
    const payload = publication.separatePayload(how);
    if (packet.length + (payload?.length ?? 0) > connection.packetBytesMax) {
      const limit = `the client's maximum packet size of ${connection.packetBytesMax} bytes`;
      this.#counts.recordDrop(
        'too_large',
        `A message on ${publication.topic} was larger than ${limit}.`,
      );
      return false;
    }
    if (how.qos > 0) {
      this.#await(packetId, how.qos === 1 ? 'puback' : 'pubrec');
    }
    this.#counts.sent += 1;
    this.#context.counts.messages.out += 1;
    // The totals count a shared message at its ack, as for any subscription.
    if (!isShared && !publication.topic.startsWith('$SYS/')) {
      this.#counts.deliveries.count();
    }
    connection.write(packet, payload);
    return true;
  }

  /** Sends a PUBREL. */
  release(packetId: number): void {
    this.#await(packetId, 'pubcomp');
    this.#connection.reply(encodeAck('pubrel', packetId));
  }

  /**
   * Handles a PUBACK, PUBREC or PUBCOMP. Repeated and unknown acks are harmless: clients send them
   * after a reconnect.
   */
  onAck({ type, packetId, reasonCode }: AckPacket): void {
    const exchange = this.#exchanges.get(packetId);
    const step =
      type === 'pubrec' && reasonCode >= reasonCodes.unspecifiedError
        ? 'refused'
        : (type as AckStep);
    if (exchange?.awaits === type) {
      this.acks += 1;
      exchange.awaits = undefined;
      exchange.source.acknowledged(packetId, step);
    } else if (step === 'pubrec' && (exchange === undefined || exchange.awaits === 'pubcomp')) {
      this.release(packetId);
    } else if (exchange?.awaits !== undefined) {
      throw protocolError(
        `Packet ${packetId} needs ${exchange.awaits.toUpperCase()}, not ${type.toUpperCase()}.`,
      );
    }
  }

  /**
   * Offers the free slots to the sources. They take turns at being first, so a busy one cannot
   * starve the others.
   */
  pumpSoon(): void {
    if (this.#isPumpDue) {
      return;
    }
    this.#isPumpDue = true;
    queueMicrotask(() => {
      this.#isPumpDue = false;
      const sources = this.#sources;
      if (sources.length > 1) {
        this.#sources = [...sources.slice(1), sources[0]!];
      }
      for (const source of sources) {
        if (this.#connection.takesMessages) {
          source.pump();
        }
      }
    });
  }

  #await(packetId: number, type: AckPacket['type']): void {
    const exchange = this.#exchanges.get(packetId);
    if (exchange !== undefined) {
      exchange.awaits = type;
    }
  }

  #freeId(): number {
    do {
      this.#lastId = (this.#lastId % 0xffff) + 1;
    } while (this.#exchanges.has(this.#lastId));
    return this.#lastId;
  }
}
