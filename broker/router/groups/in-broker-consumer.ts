import { setMaxListeners } from 'node:events';
import type { Logger } from 'pino';
import { type ErrorCode, errorCatalogue } from '../../../proto/error-catalogue.ts';
import { backoffMs } from '../../core/backoff.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import type { Reservation } from '../../runtime/blocking-memory-budget.ts';
import { type After, sleepOn, systemAfter } from '../../runtime/time/clock.ts';
import type {
  Delivery,
  ReceiveRequest,
  SettleRequest,
  SettleResult,
} from '../messages/message-types.ts';
import type { GroupCalls } from './group-types.ts';

/** The parts of a node that a consumer uses. */
export interface ConsumerDependencies {
  readonly calls: Pick<GroupCalls, 'receive' | 'settle'>;
  readonly log: Pick<Logger, 'warn' | 'error'>;
  /** A monotonic clock, in ms. */
  readonly steady: () => number;
  readonly after?: After;
  /** Aborts at shutdown. After that, a failed settlement is not retried. */
  readonly stopping: AbortSignal;
  /** How long a settlement is retried. The default is enough for a planned change of leader. */
  readonly retryForMs?: number;
}

const retryForMsDefault = 3_000;
const retryDelayMs = { first: 50, max: 500 };
/**
 * After these errors no lease is left: the group was deleted, or the leader released the consumer's
 * messages.
 */
const leasesEnded: readonly ErrorCode[] = [
  'queue_not_found',
  'subscription_not_found',
  'forbidden',
];

/**
 * Receives, releases and settles the messages of one queue or subscription for a consumer inside
 * the broker: an event stream, a long-poll, a webhook or a member of an MQTT `$share`.
 */
export class GroupConsumer {
  readonly #actor: Actor;
  readonly #group: string;
  readonly #tools: ConsumerDependencies;

  constructor(actor: Actor, group: string, tools: ConsumerDependencies) {
    this.#actor = actor;
    this.#group = group;
    this.#tools = tools;
  }

  /** Leases messages. If `signal` has aborted when they arrive, releases them and returns none. */
  async receive(
    request: ReceiveRequest,
    signal: AbortSignal,
    reservation?: Reservation,
  ): Promise<readonly Delivery[]> {
    const deliveries = await this.#tools.calls.receive(
      this.#actor,
      this.#group,
      request,
      signal,
      reservation,
    );
    if (!signal.aborted) {
      return deliveries;
    }
    await this.release(deliveries);
    return [];
  }

  /** Gives messages back at once, without counting a delivery attempt. */
  release(messages: readonly { readonly lease: string }[]): Promise<void> {
    return this.settle({ release: messages.map(({ lease }) => lease) });
  }

  /**
   * Settles leases, and retries the ones that fail temporarily, as they do during a change of
   * leader. A repeat is safe: a lease that has ended is refused as stale. Never rejects. If the
   * retries fail too, the leases expire.
   */
  async settle({
    ack = [],
    nack = [],
    reject = [],
    extend = [],
    release = [],
    mayWait,
  }: Partial<SettleRequest>): Promise<void> {
    const {
      calls,
      steady,
      after = systemAfter,
      stopping,
      retryForMs = retryForMsDefault,
    } = this.#tools;
    let left: SettleRequest = { ack, nack, reject, extend, release, ...(mayWait && { mayWait }) };
    if (leasesOf(left).length === 0) {
      return;
    }

    const giveUpAt = steady() + retryForMs;
    for (let retries = 0; ; retries++) {
      let error: unknown;
      try {
        const results = await calls.settle(this.#actor, this.#group, left);
        error = results.find(failedTemporarily)?.error;
        if (error === undefined) {
          return;
        }
        left = failedPart(left, results);
      } catch (thrown) {
        const isRetryable = thrown instanceof BrokerError && errorCatalogue[thrown.code].retryable;
        if (!isRetryable) {
          return this.#giveUp(left, thrown);
        }
        error = thrown;
      }

      if (stopping.aborted || steady() >= giveUpAt) {
        return this.#giveUp(left, error);
      }
      // All consumers of a listener may wait on this signal at once.
      setMaxListeners(0, stopping);
      await sleepOn(after, backoffMs(retryDelayMs.first, retries, retryDelayMs.max), stopping);
    }
  }

  #giveUp(left: SettleRequest, err: unknown): void {
    if (err instanceof BrokerError && leasesEnded.includes(err.code)) {
      return;
    }
    const level = err instanceof Error && !(err instanceof BrokerError) ? 'error' : 'warn';
    const facts = { err, group: this.#group, leases: leasesOf(left).length };
    this.#tools.log[level](facts, 'messages stay leased until their lease expires');
  }
}

const failedTemporarily = (
  result: SettleResult,
): result is Extract<SettleResult, { error: unknown }> =>
  'error' in result && errorCatalogue[result.error.code].retryable;

/**
 * The items of `request` that failed temporarily. `results` has one entry per item, in the order of
 * `leasesOf`.
 */
function failedPart(
  { ack, nack, reject, extend, release }: SettleRequest,
  results: readonly SettleResult[],
) {
  let at = 0;
  const failed = <T>(items: readonly T[]) => items.filter(() => failedTemporarily(results[at++]!));
  return {
    ack: failed(ack),
    nack: failed(nack),
    reject: failed(reject),
    extend: failed(extend),
    release: failed(release),
  };
}

/** Lists the leases of a settle request, in the order of its results. */
export const leasesOf = ({
  ack,
  nack,
  reject,
  extend,
  release,
  ackWithResult = [],
}: SettleRequest): string[] => [
  ...ack,
  ...[...nack, ...reject, ...extend].map(({ lease }) => lease),
  ...release,
  ...ackWithResult.map(({ lease }) => lease),
];
