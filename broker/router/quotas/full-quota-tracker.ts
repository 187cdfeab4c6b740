import { type Filler, fillerText, type StoredKind, storedKinds } from '../../../proto/quotas.ts';
import { withTopicPrivacy } from '../../core/catalog/access/resource-access.ts';
import type { GroupRecord, TopicRecord } from '../../core/catalog/catalog-record.ts';
import { quotaRefusal } from '../../core/catalog/quotas.ts';
import type { MqttSessionRecord } from '../../core/mqtt/mqtt-session-record.ts';
import type { RefusedOutcome } from '../../core/partition/input-and-effect-types.ts';
import type { NodeRuntime } from '../../runtime/node-runtime.ts';

/**
 * A user's stored bytes of one kind, and the queue, topic, subscription or session that has the
 * most of them.
 */
export interface StoredBytesUse {
  readonly stored: StoredKind;
  readonly bytes: number;
  readonly largest: GroupRecord | TopicRecord | MqttSessionRecord;
}

type IsShown = (record: GroupRecord | TopicRecord) => boolean;

/** A quota of bytes that is full, or was full a moment ago. */
interface FullQuota {
  readonly since: number;
  readonly limit: number;
  /** The largest use. Undefined if the quota has capacity, or what filled it is deleted. */
  use: StoredBytesUse | undefined;
  /** The last count that found the quota full, in monotonic ms. */
  fullAt: number;
  /** The bytes of the wills that this node has seen since the quota last had capacity. */
  willBytes: number;
}

/**
 * The bytes of wills that one node stores beyond a full quota. That is a small will for each
 * session of a cluster.
 */
export const willBytesMax = 16 * 1024 * 1024;
/**
 * A quota must have capacity for this long before an event says so. A busy queue reaches its quota
 * many times a minute.
 */
const calmMs = 60_000;

/**
 * Describes a use. Without `isShown`, it is for the user or an admin, who alone learn the name of a
 * session.
 */
export function quotaFillerOf(
  { stored, bytes, largest }: StoredBytesUse,
  isShown?: IsShown,
): Filler {
  const isNamed = isShown === undefined || (largest.kind !== 'client' && isShown(largest));
  return {
    stored,
    bytes,
    kind: largest.kind === 'client' ? 'session' : largest.kind,
    ...(isNamed && { name: largest.name }),
  };
}

/** Knows whose quota of bytes is full, and what fills it. It reports both to operators. */
export class FullQuotaTracker {
  /** The users whose quota was full at the last count. */
  users: ReadonlySet<string> = new Set();
  readonly #runtime: NodeRuntime;
  readonly #quotas = new Map<string, FullQuota>();

  constructor(runtime: NodeRuntime) {
    this.#runtime = runtime;
  }

  /** Whether no quota is full, and no event is outstanding. */
  get isEmpty(): boolean {
    return this.#quotas.size === 0;
  }

  /** The number of full quotas, by the kind of bytes that fills them. */
  get counts(): Record<string, number> {
    const counts = Object.fromEntries(Object.keys(storedKinds).map((stored) => [stored, 0]));
    for (const user of this.users) {
      counts[this.#full(user)!.use?.stored ?? 'messages']! += 1;
    }
    return counts;
  }

  /** Takes the result of a count: the users whose quota is full, each with the largest use. */
  update(full: ReadonlyMap<string, StoredBytesUse | undefined>): void {
    const { catalog, events, now, steadyNow } = this.#runtime;
    const { byteLimits } = catalog.log.state.quotaIndex;
    this.users = new Set(full.keys());
    // All nodes count the same bytes, so they share one event.
    const occurrence = (user: string, limit: number) =>
      `${user}:${limit}:${Math.floor(now / calmMs)}`;
    for (const [user, quota] of this.#quotas) {
      quota.use = full.get(user);
      if (full.has(user)) {
        quota.fullAt = steadyNow;
      } else {
        quota.willBytes = 0;
      }
      if (quota.limit === byteLimits.get(user) && steadyNow - quota.fullAt < calmMs) {
        continue;
      }
      this.#quotas.delete(user);
      if (!full.has(user)) {
        events.record('quota_has_room', { user }, occurrence(user, quota.limit));
      }
    }
    for (const [user, use] of full) {
      if (this.#quotas.has(user)) {
        continue;
      }
      const limit = byteLimits.get(user)!;
      this.#quotas.set(user, { since: now, limit, use, fullAt: steadyNow, willBytes: 0 });
      const filler = fillerText(use && quotaFillerOf(use));
      events.record('quota_full', { user, limit, filler }, occurrence(user, limit));
    }
  }

  /** Describes a user's full quota, or returns undefined if it has capacity. */
  describe(user: string, isShown: IsShown) {
    const quota = this.#full(user);
    return (
      quota && {
        user,
        since: quota.since,
        max: quota.limit,
        filler: quota.use && quotaFillerOf(quota.use, isShown),
      }
    );
  }

  /**
   * The refusal of a message at a full quota. Every sender reads it, so it names nothing private.
   */
  refusal(user: string): RefusedOutcome {
    const { state } = this.#runtime.catalog.log;
    const { max, filler } = this.describe(
      user,
      (record) => !withTopicPrivacy(state, record).options.private,
    )!;
    return quotaRefusal(user, 'maxBytes', max, filler);
  }

  /**
   * Counts a will for a topic of this user. Returns whether it may be stored even at a full quota.
   */
  admitWill(user: string, bytes: number): boolean {
    const quota = this.#full(user);
    if (quota === undefined) {
      return true;
    }
    if (quota.willBytes > willBytesMax) {
      return false;
    }
    quota.willBytes += bytes;
    if (quota.willBytes > willBytesMax) {
      this.#runtime.events.record('wills_dropped', { user });
    }
    return true;
  }

  #full(user: string): FullQuota | undefined {
    return this.users.has(user) ? this.#quotas.get(user) : undefined;
  }
}
