import { limits } from '../../../proto/limits.ts';
import { HighChurnMap } from '../../../proto/shared/high-churn-map.ts';
import { GroupConsumer } from '../../router/groups/in-broker-consumer.ts';
import type { Delivery, SettleRequest } from '../../router/messages/message-types.ts';
import type { SharedSubscription } from '../../router/mqtt/shared-subscriptions.ts';
import { sleepOn, systemAfter } from '../../runtime/time/clock.ts';
import type { ClientState } from './client-state-types.ts';
import { type FilterOptions, receiverFieldsOf } from './live-subscriber.ts';
import { Publication } from './message-conversion.ts';
import { toMqttError } from './mqtt-context.ts';
import type { MessageSupplier } from './outbox.ts';
import { budgetWaitText, memoryOf } from './outgoing-memory.ts';
import type { Qos } from './packets/packet.ts';

/** The time after which other members get the messages of a member whose node died. */
const leaseMs = 15_000;
const retryMs = 500;
const batchMax = 32;
/**
 * The wait of a member that may not read all routes of its group. A new permission counts from its
 * next receive.
 */
const partialWaitMs = 5_000;

interface Held {
  /** The message's id and publish time. After a revival, the id alone may name another message. */
  readonly id: string;
  lease: string;
  readonly publication: Publication;
  readonly privateTopic?: number | undefined;
}

/**
 * One client's membership in a shared subscription. It leases messages as a REST consumer does, and
 * acks them at PUBACK.
 */
export class SharedConsumer implements MessageSupplier {
  options: FilterOptions;
  readonly #client: ClientState;
  readonly #filter: string;
  readonly #stopped = new AbortController();
  readonly #leave: () => Promise<void>;
  readonly #extending: NodeJS.Timeout;
  /** The subscription and its consumer. Both are undefined until the first lookup succeeds. */
  #subscription: SharedSubscription | undefined;
  #source: GroupConsumer | undefined;
  readonly #unsent: Held[] = [];
  /** The sent messages, by packet id. */
  readonly #inFlight = new Map<number, Omit<Held, 'publication'>>();
  readonly #inFlightById = new Map<string, Omit<Held, 'publication'>>();
  readonly #acks: string[] = [];
  /** Whether all of `#acks` are PUBACKs, which may wait at the leader to share a commit. */
  #mayAcksWait = true;
  /** The acks that may be waiting at the leader, by their request. */
  readonly #waitingAcks = new HighChurnMap<Promise<unknown>, readonly string[]>();
  #isReceiving = false;
  /** The memory of the last receive, which counts until all its messages are sent. */
  #unsentBytes = 0;
  /**
   * Whether the subscription must be looked up, and the permission to it checked, before the next
   * receive.
   */
  #mustFind = true;
  /**
   * The size of the next receive. It grows only while there is a backlog, so that a few messages
   * spread over all members.
   */
  #batchSize = 1;
  /** The routes that the last receive asked to leave out. */
  #hiddenRoutes: string | undefined;

  constructor(client: ClientState, filter: string, options: FilterOptions) {
    this.#client = client;
    this.#filter = filter;
    this.options = options;
    this.#leave = client.context.router.shareGroupLifecycle.join(filter, client.actor);
    this.#extending = setInterval(() => this.#extendLeases(), leaseMs / 3).unref();
    client.outbox.addSource(this);
    client.outbox.pumpSoon();
  }

  get qos(): Qos {
    return this.options.qos;
  }

  pump(): void {
    if (this.#stopped.signal.aborted) {
      return;
    }
    while (this.#unsent.length > 0 && this.#client.outbox.freeSlots > 0) {
      this.#send(this.#unsent.shift()!);
    }
    if (this.#unsent.length === 0) {
      this.#countUnsent(0);
    }
    const held = this.#inFlight.size;
    // A member without messages always asks for one. That shows the other nodes that the
    // subscription is in use.
    const { outbox } = this.#client;
    const capacity = Math.min(
      this.#batchSize,
      outbox.sharedMax - held,
      outbox.freeSlots || Number(held === 0),
    );
    if (capacity > 0 && this.#unsent.length === 0 && !this.#isReceiving) {
      this.#receive(capacity).catch((error) => this.#client.connection.close(error));
    }
  }

  acknowledged(packetId: number): void {
    const { id = '', lease } = this.#inFlight.get(packetId) ?? {};
    this.#inFlightById.delete(id);
    this.#inFlight.delete(packetId);
    this.#client.outbox.free(packetId);
    if (lease !== undefined) {
      this.#ack(lease, { mayWait: !this.#stopped.signal.aborted });
    }
  }

  /**
   * Leaves the subscription. After an UNSUBSCRIBE, the client may still ack its messages until
   * their leases run out.
   */
  async stop(): Promise<void> {
    const { outbox, connection } = this.#client;
    this.#stopped.abort();
    clearInterval(this.#extending);
    outbox.removeSource(this);
    this.#countUnsent(0);
    const release = this.#unsent.splice(0).map(({ lease }) => lease);
    const nack = [...(connection.isClosed ? this.#inFlight.values() : [])].map(({ lease }) => ({
      lease,
      delayMs: 0,
      error: 'The MQTT client disconnected.',
    }));
    // A repeated ack makes the leader write the waiting one at once.
    const ack = [...this.#waitingAcks.values(), this.#acks.splice(0)].flat();
    await this.#settle({ ack, release, nack });
    await this.#leave();
  }

  async #receive(max: number): Promise<void> {
    const { id, context, counts } = this.#client;
    const { signal } = this.#stopped;
    this.#isReceiving = true;
    try {
      if (this.#mustFind) {
        await this.#find();
      }
      const hiddenRoutes = this.#subscription!.hiddenRoutes?.();
      this.#hiddenRoutes = hiddenRoutes;
      const waitMs = hiddenRoutes ? partialWaitMs : limits.waitMsMax;
      const request = {
        max,
        waitMs,
        leaseMs,
        hiddenRoutes,
        consumer: id.slice(0, limits.consumerLengthMax),
      };
      using capacity = context.router.memory.outgoing.open(this.#client.actor.user);
      capacity.onWait = () => counts.recordProblem(budgetWaitText);
      await this.#source!.receive(request, signal, capacity).then((deliveries) =>
        this.#takeAll(deliveries, max),
      );
    } catch (error) {
      if (signal.aborted) {
        return;
      }
      this.#mustFind = true;
      counts.recordProblem(
        `${this.#filter} gets no messages: ${toMqttError(error, context.log).message}`,
      );
      await sleepOn(systemAfter, retryMs, signal);
    }
    this.#isReceiving = false;
    this.pump();
  }

  async #find(): Promise<void> {
    const { context, actor, stopping } = this.#client;
    const { router, log, steady } = context;
    this.#subscription = await router.sharedSubscriptions.find(actor, this.#filter, {
      hasSubscribed: true,
    });
    const { consumer, name, notice } = this.#subscription;
    if (notice !== undefined) {
      this.#client.counts.recordProblem(`${this.#filter}: ${notice}`);
    }
    this.#source = new GroupConsumer(consumer, name, {
      calls: router.subscriptions,
      log,
      steady,
      stopping,
    });
    this.#mustFind = false;
  }

  /** Keeps the messages of a receive, unless the member has left meanwhile. */
  async #takeAll(deliveries: readonly Delivery[], max: number): Promise<unknown> {
    this.#batchSize = deliveries.length < max ? 1 : Math.min(this.#batchSize + 1, batchMax);
    if (this.#stopped.signal.aborted) {
      return this.#settle({ release: deliveries.map(({ lease }) => lease) });
    }
    this.#countUnsent(memoryOf(deliveries));
    for (const delivery of deliveries) {
      this.#take(delivery);
    }
    return undefined;
  }

  #countUnsent(bytes: number): void {
    this.#client.outgoing.add(bytes - this.#unsentBytes);
    this.#unsentBytes = bytes;
  }

  #take(delivery: Delivery): void {
    const { lease, leaseUntil, expiresAt = 0, privateTopic } = delivery;
    const id = `${delivery.id} ${delivery.publishedAt}`;
    // A message that was leased after its expiry is a redriven dead letter. Its first time to live
    // no longer applies.
    const message =
      expiresAt > 0 && expiresAt <= leaseUntil - leaseMs
        ? { ...delivery, expiresAt: undefined }
        : delivery;
    // A new leader hands out unacknowledged messages again. They must not be repeated on the same
    // connection (§4.4).
    const sent = this.#inFlightById.get(id);
    if (sent === undefined) {
      this.#unsent.push({ id, lease, publication: new Publication(message), privateTopic });
    } else {
      sent.lease = lease;
    }
  }

  #send({ id, lease, publication, privateTopic }: Held): void {
    const { outbox, context } = this.#client;
    const verdict = this.#subscription!.judge(publication.topic, privateTopic);
    if (verdict === 'forbidden') {
      this.#mustFind = true;
      void this.#source!.settle({ release: [lease] });
    }
    if (verdict === 'withheld') {
      void this.#withhold(lease, publication.topic, privateTopic);
    }
    if (verdict === 'unwanted') {
      this.#ack(lease);
    }
    if (verdict !== 'wanted') {
      return;
    }
    const how = receiverFieldsOf(publication, this.options);
    const packetId = how.qos === 0 ? 0 : outbox.reserve(this);
    if (!outbox.publish(publication, how, packetId, true)) {
      outbox.free(packetId);
      const { expiresAt = Number.POSITIVE_INFINITY } = publication.message;
      // The leader ends an expired message as the subscription's `expiredTo` says.
      if (expiresAt <= context.earliest()) {
        void this.#source!.settle({ release: [lease] });
      } else {
        void this.#source!.settle({
          reject: [{ lease, reason: 'The message is too large for the MQTT client.' }],
        });
      }
    } else if (packetId === 0) {
      this.#ack(lease);
    } else {
      this.#inFlight.set(packetId, this.#inFlightById.set(id, { id, lease }).get(id)!);
    }
  }

  /**
   * Ends the lease of a message that this member may not read. That costs the message no attempt.
   */
  async #withhold(lease: string, topic: string, privateTopic: number | undefined): Promise<void> {
    const subscription = this.#subscription!;
    const asked = this.#hiddenRoutes;
    if (await subscription.dropIfAbandoned!(lease, topic, privateTopic).catch(() => false)) {
      this.#client.counts.recordProblem(
        `${this.#filter}: A message was dropped, because no member may read it any more.`,
      );
      return;
    }
    // Unless the hidden routes have changed, a released message would come back at once.
    const nack = [
      {
        lease,
        delayMs: 0,
        temporary: true,
        error: 'The MQTT client may not read this topic.',
      } as const,
    ];
    await this.#settle(subscription.hiddenRoutes!() === asked ? { nack } : { release: [lease] });
  }

  #ack(lease: string, { mayWait } = { mayWait: false }): void {
    this.#mayAcksWait &&= mayWait;
    if (this.#acks.push(lease) === 1) {
      queueMicrotask(() => this.#sendAcks());
    }
  }

  #sendAcks(): void {
    const ack = this.#acks.splice(0);
    const mayWait = this.#mayAcksWait;
    this.#mayAcksWait = true;

    const settling = this.#settle({ ack }, mayWait);
    if (mayWait) {
      this.#waitingAcks.set(settling, ack);
      void settling.then(() => this.#waitingAcks.delete(settling));
    }
  }

  #extendLeases(): void {
    // An unsent message goes back instead, because another member may have capacity for it.
    const release = this.#unsent.splice(0).map(({ lease }) => lease);
    const extend = [...this.#inFlight.values()].map(({ lease }) => ({ lease, leaseMs }));
    void this.#settle({ release, extend }).then(() => this.pump());
  }

  /** Settles any number of leases, in requests of the allowed size. */
  #settle(
    request: Partial<Omit<SettleRequest, 'late' | 'ignoresMaxAttempts' | 'mayWait'>>,
    mayWait = false,
  ): Promise<unknown> {
    const parts = Object.entries<readonly unknown[]>(request).flatMap(([kind, items]) =>
      [...Map.groupBy(items, (_, index) => Math.floor(index / limits.settleMax)).values()].map(
        (part) => ({
          [kind]: part,
          mayWait,
        }),
      ),
    );
    return Promise.all(parts.map((part) => this.#source?.settle(part)));
  }
}
