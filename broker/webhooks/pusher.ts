import { setMaxListeners } from 'node:events';
import type { Logger } from 'pino';
import { limits } from '../../proto/limits.ts';
import type { Symptoms, WebhookStop } from '../../proto/shared/diagnosis/groups/health-facts.ts';
import { sumOf } from '../../proto/shared/sum.ts';
import { BrokerError } from '../core/broker-error.ts';
import type { Actor } from '../core/catalog/access/authorize.ts';
import { storedActor } from '../core/catalog/access/resource-access.ts';
import { webhookStopReason } from '../core/catalog/access/webhook-permissions.ts';
import type { GroupRecord } from '../core/catalog/catalog-record.ts';
import { concurrencyOf } from '../core/groups/group-options.ts';
import type { GroupCalls } from '../router/groups/group-types.ts';
import { GroupConsumer } from '../router/groups/in-broker-consumer.ts';
import type { Delivery, ReceiveRequest } from '../router/messages/message-types.ts';
import type { NodeRuntime } from '../runtime/node-runtime.ts';
import { withinTime } from '../runtime/time/clock.ts';
import { errorBodyText, redirectText } from './error-body-text.ts';
import { requestHeaders } from './request-headers.ts';
import type { RequestSlot, RequestSlotPool, SlotHolder } from './request-slot-pool.ts';
import { TargetHealth } from './target-health.ts';
import type { TargetResponse, WebhookClient } from './webhook-client.ts';

interface PusherTools {
  readonly runtime: NodeRuntime;
  readonly calls: GroupCalls;
  readonly client: WebhookClient;
  readonly pool: RequestSlotPool;
  readonly log: Logger;
  /**
   * A signal that ends the retries of settlements when the node stops. A change of leader does not
   * end them.
   */
  readonly stopping: AbortSignal;
  /** The node's counts of finished requests, for metrics. */
  readonly requests: { succeeded: number; failed: number };
  /** Reports that a request was not sent, because the node could not open another file. */
  onOutOfFiles(): void;
}

const consumerPrefix = 'webhook@';
/**
 * The time to settle a message after its request timed out. A lease is this much longer than the
 * timeout.
 */
const settleMs = 5_000;
/**
 * How long a stopping pusher waits for open requests. Then it cancels them and releases their
 * messages.
 */
export const finishMs = 4_000;
/** The delay before a refused call to the broker is repeated. */
const retryMs = 500;

/**
 * Pushes one queue or subscription to its webhook. It is an ordinary consumer with the permissions
 * of the owner.
 */
export class WebhookPusher {
  readonly #tools: PusherTools;
  readonly #consumer: string;
  readonly #openRequests = new Set<Promise<void>>();
  /** The number of open requests for messages on which the target has hung before. */
  #openHanging = 0;
  /** Cancels the open requests. */
  readonly #cancel = new AbortController();
  readonly #running: Promise<void>;
  #record: GroupRecord;
  /** This webhook's identity in the pool. A new owner gets a new one. */
  #holder: SlotHolder;
  /**
   * Whether messages are waiting for slots of the pool. The next receive then takes its slots
   * first.
   */
  #takesSlotsFirst = false;
  #health = new TargetHealth();
  /** The address to which the latest response has redirected. */
  #location: string | undefined;
  /** Ends the current wait, for messages or for the end of a delay. */
  #wait = new AbortController();
  #onRequestEnd = () => {};
  /**
   * The number of messages that the pusher of another node still holds. Undefined until it is
   * known.
   */
  #heldElsewhere: number | undefined;
  #isStopping = false;

  constructor(record: GroupRecord, tools: PusherTools) {
    this.#record = record;
    this.#holder = { owner: record.owner };
    this.#tools = tools;
    this.#consumer = `${consumerPrefix}${tools.runtime.name}`;
    setMaxListeners(0, this.#cancel.signal);
    this.#running = this.#run();
  }

  /** The reason why the webhook pushes nothing. Empty if it works. */
  get symptoms(): Symptoms {
    const { options } = this.#record;
    const webhookStopped = this.#whyStopped();
    if (webhookStopped) {
      return { webhookStopped };
    }
    const { outage } = this.#health;
    if (outage) {
      const { host } = new URL(options.webhook!.url);
      return { webhookDown: { ...outage, host, location: this.#location } };
    }
    const { pool, runtime } = this.#tools;
    return pool.holdsBack(this.#holder)
      ? { webhookWaiting: { node: runtime.name, max: pool.max } }
      : {};
  }

  /**
   * Applies a changed definition. The change may have fixed the webhook, so a target that is down
   * is tried at once.
   */
  update(record: GroupRecord): void {
    if (record.catalogOffset === this.#record.catalogOffset) {
      return;
    }
    if (record.owner !== this.#holder.owner) {
      this.#holder = { owner: record.owner };
    }
    this.#record = record;
    this.#health = new TargetHealth();
    this.#wait.abort();
  }

  /** Stops receiving, and resolves when the open requests have ended. */
  stop(): Promise<void> {
    this.#isStopping = true;
    this.#wait.abort();
    const stopTimer = this.#tools.runtime.after(finishMs, () => this.#cancel.abort());
    return this.#running.finally(stopTimer);
  }

  async #run(): Promise<void> {
    while (!this.#isStopping) {
      this.#wait = new AbortController();
      await this.#step().catch((error) => {
        if (!(error instanceof BrokerError)) {
          this.#logBug(error);
        }
        return this.#sleep(retryMs);
      });
    }
    await Promise.all(this.#openRequests);
  }

  /** Receives as many messages as the concurrency allows, and starts their requests. */
  async #step(): Promise<void> {
    const { runtime, pool } = this.#tools;
    const record = this.#record;
    if (this.#whyStopped()) {
      return this.#sleep(retryMs);
    }
    const actor = storedActor(runtime.catalog.log.state, record.owner, undefined)!;
    if (this.#heldElsewhere !== 0) {
      await this.#countHeldElsewhere(actor);
    }
    const max = Math.min(
      this.#requestsAllowed(),
      this.#slotsForRetries() || Number.POSITIVE_INFINITY,
    );
    const backoffMs = Math.ceil(this.#health.resumeAt - runtime.steadyNow);
    if (max === 0) {
      return this.#sleep(Math.max(backoffMs, 0) || retryMs);
    }
    const source = this.#sourceOf(actor, record);
    // An idle webhook holds no slot. Otherwise many idle ones would use up the pool.
    if (!this.#takesSlotsFirst) {
      return this.#receive(source, record, [], { max, waitMs: limits.waitMsMax });
    }
    // A rate may make the next message due later. Giving it back for lack of a slot would waste its
    // share of the rate.
    const hasRate = Boolean(record.options.rate || record.options.ratePerKey);
    const slots = await pool.take(this.#holder, hasRate ? 1 : max, this.#wait.signal);
    if (slots.length === 0) {
      return;
    }
    return this.#receive(source, record, slots, {
      max: slots.length,
      waitMs: hasRate ? limits.waitMsMax : 0,
    });
  }

  /**
   * Receives messages and pushes them, using `slots` first. A message that gets no slot is released
   * at once.
   */
  async #receive(
    source: GroupConsumer,
    record: GroupRecord,
    slots: RequestSlot[],
    asked: Pick<ReceiveRequest, 'max' | 'waitMs'>,
  ): Promise<void> {
    const { runtime, pool } = this.#tools;
    const leaseMs = Math.min(record.options.leaseMs + settleMs, limits.leaseMsMax);
    const { skipped } = this.#health;
    const request = { ...asked, max: asked.max + skipped, leaseMs, consumer: this.#consumer };
    const askedAt = runtime.steadyNow;
    const left: Delivery[] = [];
    let mustBackOff: boolean;
    try {
      left.push(...(await this.#nextMessages(source, request)));
      if (skipped > 0) {
        left.unshift(...left.splice(skipped % left.length, 1));
      }
      // The target, the definition or the permissions may have changed during the wait.
      const isCurrent =
        runtime.catalog.log.state.groupById(record.id)?.catalogOffset === record.catalogOffset;
      const count =
        isCurrent && !this.#isStopping && !this.#whyStopped()
          ? Math.min(left.length, this.#requestsAllowed())
          : 0;
      // A stopping partition returns no messages at once. Without a delay, the loop would spin.
      mustBackOff =
        left.length === 0
          ? asked.waitMs > 0 && runtime.steadyNow - askedAt < retryMs
          : count < left.length;
      const hasBacklog = this.#takesSlotsFirst && left.length >= asked.max;
      slots.push(...pool.takeFree(this.#holder, count - slots.length));
      this.#takesSlotsFirst = hasBacklog || slots.length < count;
      for (const slot of slots.splice(0, count)) {
        void this.#start(source, left.shift()!, slot, leaseMs - settleMs);
      }
    } finally {
      for (const slot of slots) {
        pool.giveBack(slot);
      }
    }
    await source.release(left);
    if (mustBackOff) {
      await this.#sleep(retryMs);
    }
  }

  /**
   * Leases the next messages. Retries come first, unless they could keep untried messages from the
   * target.
   */
  async #nextMessages(
    source: GroupConsumer,
    request: ReceiveRequest,
  ): Promise<readonly Delivery[]> {
    const { signal } = this.#wait;
    if (this.#slotsForRetries() === 0) {
      return source.receive({ ...request, retries: 'never' }, signal);
    }
    if (!this.#health.prefersUntried(this.#tools.runtime.steadyNow)) {
      return source.receive(request, signal);
    }
    // A subscription may have its retries in one partition, and its untried messages in another.
    const untried = await source.receive({ ...request, waitMs: 0, retries: 'never' }, signal);
    return untried.length > 0 ? untried : source.receive({ ...request, retries: 'last' }, signal);
  }

  /**
   * The number of further retries that may start. Messages on which the target hangs get half of
   * the concurrency.
   */
  #slotsForRetries(): number {
    const half = Math.ceil(concurrencyOf(this.#record.options.webhook) / 2);
    return Math.max(0, half - this.#openHanging);
  }

  #whyStopped(): WebhookStop | undefined {
    const { catalog, now } = this.#tools.runtime;
    return webhookStopReason(catalog.log.state, this.#record, now);
  }

  /**
   * Counts the open requests of the previous pusher, so that a leader change cannot exceed the
   * concurrency.
   */
  async #countHeldElsewhere(actor: Actor): Promise<void> {
    const { calls } = this.#tools;
    const consumers = await calls.consumers(actor, this.#record.name, { skipLeaderless: true });
    this.#heldElsewhere = sumOf(
      consumers.filter(
        ({ user, consumer }) => user === actor.user && consumer.startsWith(consumerPrefix),
      ),
      ({ consumer, leased }) => (consumer === this.#consumer ? 0 : leased),
    );
  }

  /** The number of requests that may start now. */
  #requestsAllowed(): number {
    const { takesOneRequest, resumeAt } = this.#health;
    if (this.#tools.runtime.steadyNow < resumeAt) {
      return 0;
    }
    const most = concurrencyOf(this.#record.options.webhook) - (this.#heldElsewhere ?? 0);
    return Math.max(0, (takesOneRequest ? Math.min(most, 1) : most) - this.#openRequests.size);
  }

  /** Pushes a message in the background. It counts towards the concurrency until it is settled. */
  async #start(
    source: GroupConsumer,
    delivery: Delivery,
    slot: RequestSlot,
    timeoutMs: number,
  ): Promise<void> {
    const mayHang = this.#health.mayHang(delivery);
    if (mayHang) {
      this.#openHanging += 1;
    }
    const request = this.#push(source, delivery, slot, timeoutMs).catch((error) =>
      this.#logBug(error),
    );
    this.#openRequests.add(request);
    await request;
    this.#openRequests.delete(request);
    // A receive that waits only for untried messages must end, because a retry may start now.
    if (mayHang && this.#slotsForRetries() === 0) {
      this.#wait.abort();
    }
    if (mayHang) {
      this.#openHanging -= 1;
    }
    this.#onRequestEnd();
  }

  async #push(
    source: GroupConsumer,
    delivery: Delivery,
    slot: RequestSlot,
    timeoutMs: number,
  ): Promise<void> {
    const { runtime, log, requests, onOutOfFiles } = this.#tools;
    const { kind, name, options } = this.#record;
    const health = this.#health;
    const request = {
      sentAt: runtime.steadyNow,
      isLimited: Boolean(
        options.rate || options.ratePerKey || options.maxLeased || options.maxLeasedPerKey,
      ),
    };
    const response = await this.#post(delivery, slot, timeoutMs);
    if (response === undefined) {
      return source.release([delivery]);
    }
    const before = health.outage;
    const settlement = health.judge(delivery, response, runtime, request);
    // A receive that still waits would take messages during the backoff, and use up the rate.
    if (runtime.steadyNow < health.resumeAt) {
      this.#wait.abort();
    }
    if ('isOutOfFiles' in response) {
      onOutOfFiles();
    } else {
      requests[settlement.ack ? 'succeeded' : 'failed']++;
    }
    const facts = { [kind]: name, host: new URL(options.webhook!.url).host };
    if (health.outage && !before) {
      log.warn({ ...facts, reason: health.outage.error }, 'a webhook is down');
    }
    if (before && !health.outage) {
      log.info(facts, 'a webhook works again');
    }
    await source.settle(settlement);
  }

  /**
   * Sends the request, and then gives its slot back. Undefined if a stop or the pool cancelled it.
   */
  async #post(
    delivery: Delivery,
    slot: RequestSlot,
    timeoutMs: number,
  ): Promise<TargetResponse | undefined> {
    const { runtime, client, pool } = this.#tools;
    const cancelled = new AbortController();
    const cancel = () => cancelled.abort();
    slot.request = { startedAt: runtime.steadyNow, cancel };
    this.#cancel.signal.addEventListener('abort', cancel);
    try {
      const webhook = this.#record.options.webhook!;
      const url = new URL(webhook.url);
      const headers = requestHeaders(this.#record, delivery, {
        cluster: runtime.cluster.id,
        now: runtime.now,
      });
      const response = await client.post({
        url,
        headers,
        body: delivery.payload,
        timeoutMs,
        signal: cancelled.signal,
      });
      this.#location =
        'location' in response ? redirectText(response.location!, webhook) : undefined;
      if ('body' in response) {
        return { ...response, body: errorBodyText(response.body!, webhook) };
      }
      return cancelled.signal.aborted && 'error' in response ? undefined : response;
    } finally {
      this.#cancel.signal.removeEventListener('abort', cancel);
      pool.giveBack(slot);
    }
  }

  /** Creates the owner's consumer. It retries a settlement for as long as a lease lasts. */
  #sourceOf(owner: Actor, { name, options }: GroupRecord): GroupConsumer {
    const { runtime, calls, log, stopping } = this.#tools;
    const time = {
      steady: () => runtime.steadyNow,
      after: runtime.after,
      retryForMs: options.leaseMs + settleMs,
    };
    return new GroupConsumer(owner, name, { ...time, calls, log, stopping });
  }

  /** Waits until the time is up, a request ends, the definition changes or the pusher stops. */
  #sleep(ms: number): Promise<void> {
    const listen = (end: () => void) => {
      this.#onRequestEnd = end;
    };
    return withinTime<void>(this.#tools.runtime.after, ms, listen, this.#wait.signal);
  }

  #logBug(err: unknown): void {
    this.#tools.log.error(
      { err, [this.#record.kind]: this.#record.name },
      'a webhook failed inside the node',
    );
  }
}
