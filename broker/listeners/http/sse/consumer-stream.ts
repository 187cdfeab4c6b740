import type { ServerResponse } from 'node:http';
import { limits } from '../../../../proto/limits.ts';
import type { Identity } from '../../../auth/auth-interface.ts';
import type { GroupConsumer } from '../../../router/groups/in-broker-consumer.ts';
import type { Delivery } from '../../../router/messages/message-types.ts';
import type { Reservation } from '../../../runtime/blocking-memory-budget.ts';
import type { ListenerContext } from '../../listener.ts';
import { bytesTakenByOs } from '../../slow-reader-detector.ts';
import { deliveryEvent } from '../bodies/message-json.ts';
import { clientGone } from '../long-polls.ts';
import { tickToBuild, UnsentResponses } from '../unsent-responses.ts';
import { endEvent, heartbeat, streamFailureOf } from './event-format.ts';
import type { InFlightEvents, SentEvent } from './in-flight-events.ts';

/** The node's two clocks: `now` for dates, and the monotonic `steady` for durations. */
export type ListenerClock = Required<Pick<ListenerContext, 'now' | 'steady'>>;

/** The parameters of one stream that pushes messages to a consumer as server-sent events. */
export interface StreamOptions {
  readonly identity: Identity;
  readonly group: string;
  readonly source: GroupConsumer;
  /** The queue or subscription that is consumed, for example `queues/orders`. */
  readonly path: string;
  /**
   * Whether messages are acked automatically after they were written to the consumer's connection.
   */
  readonly autoAck: boolean;
  readonly max: number;
  readonly leaseMs?: number | undefined;
  readonly consumer: string;
  /** Whether text payloads are sent in the field `payloadText` instead of as base64. */
  readonly payloadText?: boolean | undefined;
}

interface StreamContext {
  readonly edge: {
    readonly log: ListenerContext['log'];
    readonly clock: ListenerClock;
    readonly router: Pick<ListenerContext['router'], 'memory'>;
  };
  readonly options: StreamOptions;
  readonly raw: ServerResponse;
  readonly signal: AbortSignal;
  /** The messages pushed to this consumer so far, including those of an earlier connection. */
  readonly sent: InFlightEvents;
}

const opening = 'retry: 1000\n\n';

/**
 * Pushes the messages of a queue or subscription to one consumer as server-sent events, with
 * backpressure. Messages that cannot be written are released for redelivery. That requires knowing
 * when an event was flushed, which `@fastify/sse` does not report.
 */
export class ConsumerStream {
  readonly options: StreamOptions;
  readonly sent: InFlightEvents;
  readonly #edge: StreamContext['edge'];
  readonly #raw: ServerResponse;
  readonly #signal: AbortSignal;
  /**
   * Whether the consumer has reconnected, and its new connection has taken over the unacked
   * messages.
   */
  #isHandedOver = false;
  /** The memory of the messages that are leased and not written yet. */
  readonly #reservation: Reservation;
  readonly #unsent: UnsentResponses;
  #woken = Promise.withResolvers<void>();
  #wroteAt: number;
  /**
   * When the consumer's socket was last seen to take bytes or to have free space, to detect a
   * stalled consumer.
   */
  #drainedAt: number;
  #taken = 0;

  constructor({ edge, options, raw, signal, sent }: StreamContext) {
    this.options = options;
    this.sent = sent;
    this.#edge = edge;
    this.#raw = raw;
    this.#signal = signal;
    this.#reservation = edge.router.memory.answers.open(options.identity.user);
    this.#unsent = UnsentResponses.of(edge.router.memory.answers, raw.req.socket);
    this.#wroteAt = edge.clock.steady();
    this.#drainedAt = edge.clock.steady();
    sent.onEnd = () => this.#wake();
    signal.addEventListener('abort', () => this.#wake(), { once: true });
    raw.on('drain', () => this.#wake());
    // A lost client is handled by the `close` event.
    raw.on('error', () => {});
  }

  /** How many more messages may be pushed to the consumer before its in-flight limit is reached. */
  get capacity(): number {
    return Math.max(0, this.options.max - this.sent.open);
  }

  /** Closes this connection and leaves its unacked messages to the consumer's new connection. */
  handOver(): void {
    this.#isHandedOver = true;
    this.#raw.destroy();
    this.#wake();
  }

  /** Leases as many messages as the consumer's in-flight limit allows, waiting at most `waitMs`. */
  async receive(waitMs: number): Promise<Delivery[]> {
    const { source, leaseMs, consumer } = this.options;
    return [
      ...(await source.receive(
        { max: this.capacity, waitMs, leaseMs, consumer },
        this.#signal,
        this.#reservation,
      )),
    ];
  }

  /** Gives back the memory of messages that were leased and never written. */
  releaseReservation(): void {
    this.#reservation[Symbol.dispose]();
  }

  /**
   * Streams messages as server-sent events, and takes the first ones out of `first`. An error ends
   * the stream.
   */
  async run(headers: Record<string, unknown>, first: Delivery[]): Promise<void> {
    this.#raw.writeHead(200, headers as Record<string, string>);
    this.#write(opening);
    let reason: unknown;
    try {
      await this.#pass(first);
      reason = this.#signal.reason;
    } catch (error) {
      reason = error;
    }
    await this.#close(reason);
  }

  /**
   * Runs the periodic work of a consumer's stream: lease expiry, stall detection, heartbeats and
   * automatic acks.
   */
  tick(): void {
    const now = this.#edge.clock.steady();
    this.sent.endDue(now);
    const taken = bytesTakenByOs(this.#raw.req.socket);
    const hasRead = taken > this.#taken;
    this.#taken = taken;
    if (hasRead || !this.#raw.writableNeedDrain) {
      this.#drainedAt = now;
    } else if (now - this.#drainedAt >= limits.streamStallMs) {
      this.#raw.destroy();
    }
    if (now - this.#wroteAt >= limits.streamHeartbeatMs && !this.#raw.writableNeedDrain) {
      this.#write(heartbeat);
    }
    if (this.options.autoAck && !this.#isHandedOver) {
      this.#ackOld(now);
    }
    this.#wake();
  }

  get #isOver(): boolean {
    return this.#signal.aborted || this.#raw.destroyed || this.#isHandedOver;
  }

  async #pass(first: Delivery[]): Promise<void> {
    let deliveries = first;
    while (!this.#isOver) {
      await tickToBuild(this.#reservation);
      // The list is emptied, or it would keep the payloads in memory during the next wait.
      await this.#writeAll(deliveries.splice(0));
      this.#reservation.resize(0);
      await this.#awaitCapacity();
      if (this.#isOver) {
        return;
      }
      deliveries = await this.receive(limits.waitMsMax);
    }
    await this.options.source.release(deliveries);
  }

  async #writeAll(deliveries: readonly Delivery[]): Promise<void> {
    for (const [index, delivery] of deliveries.entries()) {
      if (!(await this.#isReady())) {
        return this.options.source.release(deliveries.slice(index));
      }
      // Skip a message whose lease expired while it waited here. Another consumer may have it now.
      if (leaseEnd(delivery, this.#edge.clock) > this.#edge.clock.steady()) {
        this.#writeMessage(delivery);
      }
    }
  }

  /** Waits briefly for the socket to drain. Returns whether more can be written. */
  async #isReady(): Promise<boolean> {
    const until = this.#edge.clock.steady() + limits.streamPatienceMs;
    while (!this.#isOver && this.#raw.writableNeedDrain && this.#edge.clock.steady() < until) {
      await this.#woken.promise;
    }
    return !this.#isOver && !this.#raw.writableNeedDrain;
  }

  #writeMessage(delivery: Delivery): void {
    const event = this.sent.add({ ...delivery, leaseUntil: leaseEnd(delivery, this.#edge.clock) });
    this.#write(deliveryEvent(delivery, this.options.payloadText), () => {
      event.sentAt = this.#edge.clock.steady();
      if (this.options.autoAck) {
        this.#wake();
      }
    });
  }

  #write(bytes: Buffer | string, whenSent = () => {}): void {
    this.#wroteAt = this.#edge.clock.steady();
    if (this.#raw.destroyed) {
      return;
    }
    const reservation = this.#reservation.another();
    this.#unsent.add(reservation, bytes.length);
    this.#raw.write(bytes, (error) => {
      this.#unsent.written(reservation);
      if (!error) {
        whenSent();
      }
    });
  }

  /**
   * Waits until the consumer's socket has drained and its in-flight limit allows another message.
   */
  async #awaitCapacity(): Promise<void> {
    while (!this.#isOver) {
      if (this.options.autoAck) {
        await this.#ackBeyondHalf();
      }
      if (this.capacity > 0 && !this.#raw.writableNeedDrain) {
        return;
      }
      await this.#woken.promise;
    }
  }

  /**
   * Acks a streaming consumer's oldest messages until only half of its in-flight limit is used. The
   * rest stay leased, so they can be resent after a reconnect.
   */
  async #ackBeyondHalf(): Promise<void> {
    const surplus = this.sent.open - Math.floor(this.options.max / 2);
    if (surplus > 0) {
      await this.#ack(this.sent.openWhere(isSent).slice(0, surplus));
    }
  }

  #ackOld(now: number): void {
    void this.#ack(
      this.sent.openWhere(({ sentAt, leaseUntil }) => {
        if (sentAt === undefined) {
          return false;
        }
        return now - sentAt >= Math.min(limits.streamAckMs, (leaseUntil - sentAt) / 2);
      }),
    );
  }

  async #ack(events: readonly SentEvent[]): Promise<void> {
    const leases = events.map(({ lease }) => lease);
    for (const lease of leases) {
      this.sent.end(lease);
    }
    await this.options.source.settle({ ack: leases });
  }

  async #close(reason: unknown): Promise<void> {
    const raw = this.#raw;
    const { group } = this.options;
    if (!raw.destroyed && reason !== clientGone) {
      raw.end(endEvent(streamFailureOf(reason, this.#edge.log, { group })));
    }
    if (!raw.closed) {
      await new Promise((resolve) => raw.once('close', resolve));
    }
    if (this.#isHandedOver) {
      return;
    }
    // After a clean end, ack everything: it was all flushed, and the consumer may never reconnect
    // to this node.
    if (this.options.autoAck && raw.writableFinished) {
      await this.#ack(this.sent.openWhere(isSent));
    }
    const unsent = this.sent.openWhere((event) => !isSent(event));
    for (const { lease } of unsent) {
      this.sent.end(lease);
    }
    await this.options.source.release(unsent);
  }

  #wake(): void {
    this.#woken.resolve();
    this.#woken = Promise.withResolvers();
  }
}

/**
 * Converts the end of a lease from a date to the monotonic clock, because the date may jump during
 * the lease.
 */
export function leaseEnd(
  { leaseUntil }: { readonly leaseUntil: number },
  { now, steady }: ListenerClock,
): number {
  return steady() + leaseUntil - now();
}

const isSent = ({ sentAt }: SentEvent): boolean => sentAt !== undefined;
