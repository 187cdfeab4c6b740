import { limits } from '../../../../proto/limits.ts';
import { BrokerError } from '../../../core/broker-error.ts';
import { leasesOf } from '../../../router/groups/in-broker-consumer.ts';
import type { SettleRequest, SettleResult } from '../../../router/messages/message-types.ts';
import {
  ConsumerStream,
  type ListenerClock,
  leaseEnd,
  type StreamOptions,
} from './consumer-stream.ts';
import { InFlightEvents } from './in-flight-events.ts';

const tickMs = 250;

type StreamContext = Omit<ConstructorParameters<typeof ConsumerStream>[0], 'sent'>;

/**
 * Tracks a listener's open streams of server-sent events, and disconnected ones whose consumers may
 * reconnect.
 */
export class EventStreamRegistry {
  readonly #open = new Set<ConsumerStream>();
  /**
   * Disconnected consumer streams with unacked messages, oldest first. They are kept for a
   * reconnect.
   */
  readonly #broken = new Set<ConsumerStream>();
  readonly #byLease = new Map<string, InFlightEvents>();
  readonly #clock: ListenerClock;
  #timer: NodeJS.Timeout | undefined;

  constructor(clock: ListenerClock) {
    this.#clock = clock;
  }

  get open(): number {
    return this.#open.size;
  }

  /** The number of disconnected consumer streams that a reconnect can still resume. */
  get broken(): number {
    return this.#broken.size;
  }

  /**
   * Opens a consumer's stream of server-sent events, or resumes the one that sent message
   * `lastEventId`. On resuming, later messages are released for redelivery. With automatic acks,
   * the others are acked.
   */
  async begin(context: StreamContext, lastEventId: string | undefined): Promise<ConsumerStream> {
    const earlier =
      lastEventId === undefined ? undefined : this.#find(context.options, lastEventId);
    if (earlier === undefined) {
      this.#checkLimits(context.options.identity.user);
    } else {
      this.#handOver(earlier);
    }
    const stream = new ConsumerStream({
      ...context,
      sent: earlier?.sent ?? new InFlightEvents(this.#byLease),
    });
    this.#open.add(stream);
    this.#timer ??= setInterval(() => this.#tick(), tickMs).unref();
    if (earlier !== undefined) {
      await resume(stream, lastEventId!, this.#clock.steady());
    } else if (lastEventId !== undefined) {
      stream.sent.beginAfter(lastEventId);
    }
    return stream;
  }

  /**
   * Marks a consumer's stream as disconnected. It can be resumed until the leases of its messages
   * expire.
   */
  end(stream: ConsumerStream): void {
    if (!this.#open.delete(stream)) {
      return;
    }
    if (stream.sent.open > 0) {
      this.#remember(stream);
    }
    this.#stopTimerWhenIdle();
  }

  /**
   * Updates streaming consumers' in-flight messages after an ack, nack or similar call, so that
   * more can be pushed. A message settled through another listener stays in flight until its lease
   * would have expired.
   */
  settled(request: SettleRequest, results: readonly SettleResult[]): void {
    if (this.#byLease.size === 0) {
      return;
    }
    for (const [index, lease] of leasesOf(request).entries()) {
      const sent = this.#byLease.get(lease);
      const result = results[index];
      if (sent !== undefined && result !== undefined) {
        recordSettlement(sent, lease, result, this.#clock);
      }
    }
  }

  /**
   * Finds the stream that a reconnecting consumer resumes. `id` is the last message that it saw.
   */
  #find(options: StreamOptions, id: string): ConsumerStream | undefined {
    // A redelivered message may be in several streams. The one with the fewest later events wins.
    let found: ConsumerStream | undefined;
    let least = Number.POSITIVE_INFINITY;
    for (const stream of [...this.#broken, ...this.#open]) {
      const after = isSameConsumer(stream.options, options)
        ? stream.sent.countAfter(id)
        : undefined;
      if (after === undefined || after >= least) {
        continue;
      }
      found = stream;
      least = after;
    }
    return found;
  }

  #handOver(earlier: ConsumerStream): void {
    this.#open.delete(earlier);
    this.#broken.delete(earlier);
    earlier.handOver();
  }

  #remember(stream: ConsumerStream): void {
    this.#broken.add(stream);
    const { user } = stream.options.identity;
    const own = [...this.#broken].filter(({ options }) => options.identity.user === user);
    if (own.length > limits.streamsPerUserMax) {
      this.#forget(own[0]!);
    }
  }

  #forget(stream: ConsumerStream): void {
    this.#broken.delete(stream);
    stream.sent.endAll();
  }

  #checkLimits(user: string): void {
    const { streamsMax, streamsPerUserMax } = limits;
    const own = [...this.#open].filter(({ options }) => options.identity.user === user).length;
    if (own >= streamsPerUserMax) {
      const detail = `The user has ${streamsPerUserMax} event streams that are open (streamsPerUserMax).`;
      throw new BrokerError('limit_reached', { detail, retryAfterMs: 1_000 });
    }
    if (this.#open.size >= streamsMax) {
      const detail = `The node has ${streamsMax} event streams (streamsMax).`;
      throw new BrokerError('limit_reached', { detail, retryAfterMs: 1_000 });
    }
  }

  #tick(): void {
    for (const stream of this.#open) {
      stream.tick();
    }
    const now = this.#clock.steady();
    for (const stream of this.#broken) {
      stream.sent.endDue(now);
      if (stream.sent.open === 0) {
        this.#forget(stream);
      }
    }
    this.#stopTimerWhenIdle();
  }

  #stopTimerWhenIdle(): void {
    if (this.#open.size + this.#broken.size > 0) {
      return;
    }
    clearInterval(this.#timer);
    this.#timer = undefined;
  }
}

function isSameConsumer(a: StreamOptions, b: StreamOptions): boolean {
  return a.path === b.path && a.consumer === b.consumer && a.identity.user === b.identity.user;
}

function recordSettlement(
  sent: InFlightEvents,
  lease: string,
  result: SettleResult,
  clock: ListenerClock,
): void {
  if ('error' in result) {
    if (result.error.code === 'stale_lease') {
      sent.end(lease);
    }
  } else if (result.outcome === 'extended') {
    sent.extend(lease, leaseEnd(result, clock));
  } else {
    sent.end(lease);
  }
}

/**
 * Resumes a consumer's stream after message `id`, and releases later messages for redelivery. With
 * automatic acks, it acks the messages up to the first delivery of `id`.
 */
async function resume(stream: ConsumerStream, id: string, now: number): Promise<void> {
  const { sent, options } = stream;
  const unseen = sent.takeAfter(id, options.autoAck ? 'first' : 'last').map(({ lease }) => lease);
  const seen = sent.openWhere(() => true);
  for (const event of seen) {
    event.sentAt ??= now;
  }
  const ack = options.autoAck ? seen.map(({ lease }) => lease) : [];
  for (const lease of ack) {
    sent.end(lease);
  }
  await options.source.settle({ ack, release: unseen });
}
