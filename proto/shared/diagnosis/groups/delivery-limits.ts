// The limit that keeps a group's ready messages back. Its leader names it
// (`broker/core/dispatch/limits/bottleneck-tracker.ts`), and the findings about waits only repeat
// that.

import { sumOf } from '../../sum.ts';
import { isBacklog } from './lateness.ts';

/** A limit of delivery. It is `workers` if delivery would serve a further consumer. */
export type DeliveryLimit =
  | 'pause'
  | 'deadLetters'
  | 'hold'
  | 'rate'
  | 'maxLeased'
  | 'ratePerKey'
  | 'maxLeasedPerKey'
  | 'keyOrder'
  | 'workers';

/** The symptoms of a group's limit, and of holds and failed messages that keep back single keys. */
export interface LimitSymptoms {
  /** The limit that keeps the ready messages back. */
  limit?: DeliveryLimit | undefined;
  /** A limit has just turned a polling consumer away. */
  isPolled?: true;
  /** The most leases of the group, if that is the limit. */
  maxLeased?: number;
  /** A message of the key that `maxLeasedPerKey` limits most, if that is the limit. */
  fullKey?: {
    readonly message: string;
    readonly max: number;
    readonly cancelled?: number;
  };
  /** A message of the key that `ratePerKey` limits most, if that is the limit. */
  exhaustedKey?: {
    readonly message: string;
    /** The number of the key's ready messages that its rate keeps back. */
    readonly keyReady: number;
    /** Absent if the key has just opened. */
    readonly opensInMs?: number | undefined;
  };
  /** The last time that a partition had over `max` keys with a rate, and forgot one of this group. */
  keyRatesCut?: { readonly partition: number; readonly since: number; readonly max: number };
  /** The message that blocks the most messages of its key, if the order of keys is the limit. */
  hotKey?: { readonly message: string; readonly blocks: number } | undefined;
  /** A hold that `worker` has asked for. It began with the nack of `message`. */
  hold?: {
    readonly since: number;
    readonly until: number;
    readonly worker: string;
    readonly message: string;
    /** The number of held keys. Absent if all delivery is held. */
    readonly keys?: number;
    /** The number of retrying messages whose nacks have asked for a hold. */
    readonly retrying: number;
    /** The number of ready messages on hold. */
    readonly ready: number;
    /** When the retrying messages were first nacked. Earlier holds may have ended since. */
    readonly nackedSince?: number | undefined;
    /**
     * Set if no hold is left, but its nacked messages still wait. `until` is then their due time.
     */
    readonly hasEnded?: boolean;
  };
  /** A failed message that keeps `blocks` later messages of its key waiting. There may be none. */
  blocked?: { readonly message: string; readonly attempts: number; readonly blocks: number };
  /** For each partition whose dead letters are near the limit that stops its delivery. */
  deadLetterUse?: readonly { readonly dead: number; readonly max: number }[];
  /** The keys of the messages that symptoms name, by id. */
  keys?: Readonly<Record<string, string>>;
}

interface Judged {
  readonly paused: boolean;
  readonly symptoms: LimitSymptoms;
}

/** The report of one partition. */
interface Part {
  readonly counts: { readonly ready: number };
  readonly symptoms?: LimitSymptoms;
}

/** The limit of a group. Undefined if no leader has named one. */
export const deliveryLimitOf = ({ paused, symptoms }: Judged): DeliveryLimit | undefined =>
  paused ? 'pause' : symptoms.limit;

/**
 * The limit of a subscription with several partitions. The workers go from one to the next, so they
 * are the limit if any backlog waits for them.
 */
export function mergeLimits(reports: readonly Part[]): DeliveryLimit | undefined {
  const limitOfPart = ({ symptoms }: Part) => symptoms?.limit ?? 'workers';
  const free = reports.filter((report) => limitOfPart(report) === 'workers');
  const limited = reports.find((report) => !free.includes(report));

  const readyForWorkers = sumOf(free, ({ counts }) => counts.ready);
  return limited && !isBacklog(readyForWorkers, 0) ? limitOfPart(limited) : 'workers';
}

/** Whether a rate keeps the ready messages back, so that further workers would not get them. */
export function isRateLimited(health: Judged): boolean {
  const limit = deliveryLimitOf(health);
  return limit === 'rate' || limit === 'ratePerKey';
}

/** Whether delivery has stopped until a person or a worker's hold allows it again. */
export function isDeliveryStopped(health: Judged): boolean {
  const limit = deliveryLimitOf(health);
  return limit === 'pause' || limit === 'deadLetters' || limit === 'hold';
}
