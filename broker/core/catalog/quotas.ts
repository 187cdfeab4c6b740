// The rules of quotas that need only the catalog. broker/router/quotas/ counts stored bytes and
// connections.
import type { IEntry } from '../../../proto/log/protobuf-types.ts';
import {
  type Filler,
  fillerText,
  type QuotaName,
  type QuotaSettings,
  quotaSettings,
  storedKinds,
} from '../../../proto/quotas.ts';
import { concurrencyOf } from '../groups/group-options.ts';
import { ByteTally } from '../memory/memory-budget.ts';
import { scheduleOf } from '../schedules/schedule-record.ts';
import {
  type CatalogRecord,
  type DefinitionRecord,
  groupRecordOf,
  payerOf,
  topicRecordOf,
  type UserRecord,
  userRecordOf,
} from './catalog-record.ts';

const waysOut: Record<QuotaName, string> = {
  maxBytes: storedKinds.messages.wayOut,
  maxQueues: 'Delete a queue, topic or subscription',
  maxSchedules: 'Delete a schedule',
  maxWebhookRequests: 'Lower the concurrency of a webhook',
  maxConnections: 'Close a connection',
};

/** Builds the refusal of a request that a user's quota does not allow. */
export function quotaRefusal(user: string, quota: QuotaName, limit: number, filler?: Filler) {
  const wayOut = filler
    ? `Largest part: ${fillerText(filler)}. ${storedKinds[filler.stored].wayOut}`
    : waysOut[quota];
  const detail = `The quota ${quota} of ${user} allows ${limit}. ${wayOut}, or ask an admin to raise the quota with: chasqui user quota ${user}`;
  return { refused: 'quota_exceeded', detail } as const;
}

/**
 * Applies a logged change to a user. It changes either some quotas or the rest, so racing changes
 * keep each other.
 */
export function changedUser(
  user: UserRecord,
  change: NonNullable<IEntry['userDefined']>,
): UserRecord {
  if (!change.quotas) {
    return { ...user, ...userRecordOf(change, user.id), createdAt: user.createdAt };
  }
  const names = Object.keys(quotaSettings) as (keyof QuotaSettings)[];
  const quotas = Object.fromEntries(
    names.map((name) => [name, change.quotas![name] ?? user.quotas?.[name]]),
  );
  return userRecordOf({ ...user, quotas }, user.id);
}

/**
 * Completes a change of quotas: a new quota of bytes refuses MQTT 5 messages, unless an admin has
 * chosen otherwise.
 */
export function withDefaultRefusal(change: QuotaSettings, { quotas }: UserRecord): QuotaSettings {
  const isNew = change.maxBytes && !quotas?.maxBytes && !quotas?.mqtt5WhenFull;
  return isNew ? { mqtt5WhenFull: 'refuse', ...change } : change;
}

/** A user as clients see it. */
export const userView = ({ name, admin, disabled, deleted, createdAt, quotas }: UserRecord) => ({
  username: name,
  admin,
  disabled,
  ...(deleted && { deleted }),
  createdAt,
  ...quotas,
  ...(quotas?.maxBytes && { mqtt5WhenFull: quotas.mqtt5WhenFull ?? 'wait' }),
});
export type UserSummary = ReturnType<typeof userView>;

const countedQuotas = ['maxQueues', 'maxSchedules', 'maxWebhookRequests'] as const;
type Counts = Record<(typeof countedQuotas)[number], number>;

function addTo(counts: Counts, record: DefinitionRecord, sign: number): void {
  counts[record.kind === 'schedule' ? 'maxSchedules' : 'maxQueues'] += sign;
  if ('filter' in record) {
    counts.maxWebhookRequests += sign * concurrencyOf(record.options.webhook);
  }
}

/**
 * An index of the catalog: how much each user owns, and which users have a quota of bytes. It is
 * not stored.
 */
export class QuotaIndex {
  readonly byteLimits = new Map<string, number>();
  /**
   * The number of each user's topics and subscriptions, for their share of the limits on what MQTT
   * creates.
   */
  numbers = { topic: new ByteTally(), subscription: new ByteTally() };
  readonly #owned = new Map<string, Counts>();

  /** Returns a copy of the user's use of the quotas that count definitions. */
  ownedBy(user: string): Counts {
    return { maxQueues: 0, maxSchedules: 0, maxWebhookRequests: 0, ...this.#owned.get(user) };
  }

  /** Records that a record of the catalog was created, changed or removed. */
  replace(before: CatalogRecord | undefined, after: CatalogRecord | undefined): void {
    if (before && 'catalogOffset' in before) {
      this.#count(before, -1);
    }
    if (after && 'catalogOffset' in after) {
      this.#count(after, 1);
    }
    if (after?.kind !== 'user') {
      return;
    }
    if (after.quotas?.maxBytes) {
      this.byteLimits.set(after.name, after.quotas.maxBytes);
    } else {
      this.byteLimits.delete(after.name);
    }
  }

  clear(): void {
    this.byteLimits.clear();
    this.#owned.clear();
    this.numbers = { topic: new ByteTally(), subscription: new ByteTally() };
  }

  #count(record: DefinitionRecord, sign: number): void {
    const counts = this.ownedBy(payerOf(record));
    addTo(counts, record, sign);
    this.#owned.set(payerOf(record), counts);
    if (record.kind === 'topic' || record.kind === 'subscription') {
      this.numbers[record.kind].add(payerOf(record), sign);
    }
  }
}

interface QuotaCatalog
  extends Record<`${DefinitionRecord['kind']}s`, Pick<Map<string, DefinitionRecord>, 'get'>> {
  readonly quotaIndex: QuotaIndex;
  user(name: string): UserRecord | undefined;
}

/** The definition that an entry creates or changes, as it is before and after the entry. */
function changeOf(
  catalog: QuotaCatalog,
  { groupDefined: group, topicDefined: topic, scheduleDefined: plan }: IEntry,
) {
  const after = group
    ? groupRecordOf(group, 0, 0)
    : topic
      ? topicRecordOf(topic, 0, 0)
      : plan && scheduleOf(plan);
  if (!after) {
    return undefined;
  }
  const before = catalog[`${after.kind}s`].get(after.name);
  // The state machine ignores a creation whose name is taken, and a change of a deleted definition.
  if ((before?.id ?? 0) !== ((group ?? topic ?? plan)!.id ?? 0)) {
    return undefined;
  }
  const user = before?.owner || payerOf(after);
  return {
    key: `${after.kind} ${after.name}`,
    user,
    after,
    before: before && payerOf(before) === user && before,
  };
}

/**
 * Refuses a definition that would take its owner beyond a quota. The catalog's leader calls it and
 * also counts its `uncommitted` entries, so racing requests cannot exceed a quota. A change that
 * adds nothing is always allowed.
 */
export function refuseBeyondQuota(
  catalog: QuotaCatalog,
  entry: IEntry,
  uncommitted: () => readonly { readonly entry: IEntry }[],
) {
  const change = changeOf(catalog, entry);
  const quotas = change && catalog.user(change.user)?.quotas;
  if (!change || !countedQuotas.some((name) => quotas?.[name])) {
    return undefined;
  }
  const countsAfter = (changes: readonly (typeof change | undefined)[]) => {
    const counts = catalog.quotaIndex.ownedBy(change.user);
    // Two entries for the same name count once.
    for (const one of new Map(changes.map((each) => [each?.key, each])).values()) {
      if (one?.user !== change.user) {
        continue;
      }
      addTo(counts, one.after, 1);
      if (one.before) {
        addTo(counts, one.before, -1);
      }
    }
    return counts;
  };
  const earlier = uncommitted().map((one) => changeOf(catalog, one.entry));
  const before = countsAfter(earlier);
  const after = countsAfter([...earlier, change]);
  const full = countedQuotas.find(
    (name) => after[name] > Math.max(before[name], quotas![name] ?? after[name]),
  );
  return full && quotaRefusal(change.user, full, quotas![full]!);
}
