import type { IEntry } from '../../../proto/log/protobuf-types.ts';
import {
  isAddressPattern,
  nameOfPattern,
} from '../../../proto/shared/text/topics/grant-address-pattern.ts';
import type { PartitionLog } from '../log/partition-log.ts';
import type { RefusedOutcome } from '../partition/input-and-effect-types.ts';
import { markOlderPolicies } from './access/dead-letter-permissions.ts';
import {
  type GrantRecord,
  type GroupRecord,
  grantEntry,
  grantRecordOf,
  groupRecordOf,
  type TopicRecord,
  topicRecordOf,
} from './catalog-record.ts';
import type { CatalogState } from './catalog-state.ts';

/**
 * Validates a catalog change. Returns a refusal, or further entries to append with it, such as
 * revoked grants.
 */
export function validateAndExpandEntry(
  log: PartitionLog<CatalogState>,
  entry: IEntry,
  now: number,
): readonly IEntry[] | RefusedOutcome {
  // These rules run before the append, because nodes of every release must replay the same log
  // alike. They also read uncommitted entries, because writers at other nodes can race.
  const { userDefined, groupRemoved, topicRemoved } = entry;
  if (userDefined && !userDefined.id) {
    return refuseTakenName(log, userDefined.name ?? '') ?? [];
  }
  // An unused automatic topic comes back with its next message, so its grants stay.
  if (topicRemoved?.ifDefinedAt) {
    return [];
  }
  if (groupRemoved || topicRemoved) {
    return endedGrants(log, entry);
  }
  if (entry.featureLevelRaised) {
    return markOlderPolicies(log.state, entry.featureLevelRaised.level ?? 0, now);
  }
  if (entry.ownerChanged) {
    return movedGrants(log, entry.ownerChanged);
  }
  return refuseSharedName(log, entry.groupDefined ?? entry.topicDefined) ?? [];
}

/**
 * Refuses to make a queue, topic or subscription private if another owner uses its name too, and a
 * grant applies to that name whatever the owner. Such a grant would open it. The same holds for
 * adopting an automatic topic: its new owner would also gain control of that grant.
 */
function refuseSharedName(
  log: PartitionLog<CatalogState>,
  definition: IEntry['groupDefined'] | IEntry['topicDefined'],
) {
  const { id, name = '', options } = definition ?? {};
  const { state } = log;
  const isAdoption = Boolean(definition?.owner) && state.topicById(id ?? 0)?.automatic;
  if (!(options?.private || isAdoption) || !name) {
    return undefined;
  }
  const appended = log.suffix().map(({ entry }) => entry);
  if (!grantsFor(state, appended, name).some(({ pattern, owner }) => pattern === name && !owner)) {
    return undefined;
  }
  const existing = id ? (state.groupById(id) ?? state.topicById(id)) : undefined;
  const owner = existing?.owner || definition?.owner;
  const namesakes = [
    ...state.named(name),
    ...createdBy(appended).filter((record) => record.name === name),
  ];
  const other = namesakes.find((record) => record.owner !== owner && record.owner !== '');
  if (other === undefined || existing?.options.private) {
    return undefined;
  }
  const detail = `${other.owner} has a ${other.kind} with this name, and people have permissions on it. They would apply here too: choose another name.`;
  return { refused: 'forbidden', detail } as const;
}

/** Refuses a new user whose name differs from an existing one only by case. */
function refuseTakenName(
  log: PartitionLog<CatalogState>,
  name: string,
): RefusedOutcome | undefined {
  const isSame = ({ entry }: { entry: IEntry }) =>
    entry.userDefined?.name?.toLowerCase() === name.toLowerCase() && !entry.userDefined.id;
  const taken = log.state.users.taken(name) ?? log.suffix().find(isSame)?.entry.userDefined?.name;
  return taken ? { refused: 'user_exists', detail: `There is a user named ${taken}.` } : undefined;
}

/**
 * The entries that revoke the grants for a deleted name. Otherwise they would apply to the next
 * owner of that name.
 */
function endedGrants(log: PartitionLog<CatalogState>, removal: IEntry): readonly IEntry[] {
  const { state } = log;
  const id = removal.groupRemoved?.id ?? removal.topicRemoved?.id ?? 0;
  const record = removal.groupRemoved ? state.groupById(id) : state.topicById(id);
  const appended = log.suffix().map(({ entry }) => entry);
  if (record === undefined || isVoid(state, appended, removal)) {
    return [];
  }
  // A grant that is older than the record was given for an older namesake. Otherwise any user could
  // end the grants for a queue by creating and deleting a topic of the same name.
  const older = state
    .named(record.name)
    .filter((other) => other.id < id && !isRemoved(appended, other.id));
  const ends = (grant: GrantRecord) => {
    if (grant.owner && grant.owner !== record.owner) {
      return false;
    }
    if (isAddressPattern(grant.pattern)) {
      return record.kind === 'topic';
    }
    return grant.id > id || !older.some(({ owner }) => owner === (grant.owner ?? owner));
  };
  return grantsFor(state, appended, record.name).filter(ends).map(revocationOf);
}

/**
 * The entries that move an owner's grants to the next owner of their queue, topic or subscription.
 */
function movedGrants(
  log: PartitionLog<CatalogState>,
  { id, owner }: NonNullable<IEntry['ownerChanged']>,
): IEntry[] {
  const { state } = log;
  const record = state.groupById(id ?? 0) ?? state.topicById(id ?? 0);
  if (record === undefined || !owner || owner === record.owner) {
    return [];
  }
  const appended = log.suffix().map(({ entry }) => entry);
  const stays = (other: GroupRecord | TopicRecord) =>
    other.owner === record.owner &&
    other !== record &&
    !appended.some((one) => one.ownerChanged?.id === other.id);
  return grantsFor(state, appended, record.name).flatMap((grant) => {
    const covered = state.namedBy(grant.pattern);
    if (grant.owner !== record.owner || !covered.includes(record)) {
      return [];
    }
    return [grantEntry({ ...grant, owner }), ...(covered.some(stays) ? [] : [revocationOf(grant)])];
  });
}

/**
 * The grants for a name and for its addresses, as they will be once the `appended` entries are
 * applied.
 */
function grantsFor(state: CatalogState, appended: readonly IEntry[], name: string): GrantRecord[] {
  const grants = new Map(state.grants.withKey(name).map((grant) => [grant.name, grant]));
  for (const { grantDefined } of appended) {
    if (!grantDefined || nameOfPattern(grantDefined.grant?.pattern ?? '') !== name) {
      continue;
    }
    const grant = grantRecordOf(grantDefined, Number.POSITIVE_INFINITY);
    grants.set(grant.name, grant);
  }
  return [...grants.values()].filter(({ rights }) => rights.length > 0);
}

export const revocationOf = (grant: GrantRecord): IEntry =>
  grantEntry({ ...grant, rights: [], createdAt: 0 });

/**
 * Whether a deletion will have no effect, because the queue or subscription has changed or the
 * topic is in use.
 */
function isVoid(
  state: CatalogState,
  appended: readonly IEntry[],
  { groupRemoved, topicRemoved }: IEntry,
): boolean {
  if (topicRemoved) {
    return isSubscribed(state, appended, state.topicById(topicRemoved.id ?? 0)?.name ?? '');
  }
  const { id, ifDefinedAt } = groupRemoved!;
  if (!ifDefinedAt) {
    return false;
  }
  const isAltered = appended.some(
    ({ groupDefined, ownerChanged }) => (groupDefined ?? ownerChanged)?.id === id,
  );
  return isAltered || state.groupById(id ?? 0)?.catalogOffset !== ifDefinedAt;
}

/** Whether a topic will have a subscription once the `appended` entries are applied. */
function isSubscribed(
  { subscriptions }: CatalogState,
  appended: readonly IEntry[],
  topic: string,
): boolean {
  const stays = (record: { readonly id: number } | undefined) =>
    record !== undefined && !isRemoved(appended, record.id);
  const created = createdBy(appended).filter(
    (one) => one.kind === 'subscription' && one.filter.split('/')[0] === topic,
  );
  return (
    subscriptions.withKey(topic).some(stays) ||
    created.some(({ name }) => !stays(subscriptions.get(name)))
  );
}

/** The queues, topics and subscriptions that these entries ask to create. */
function createdBy(entries: readonly IEntry[]): (GroupRecord | TopicRecord)[] {
  return entries.flatMap<GroupRecord | TopicRecord>(({ groupDefined, topicDefined }) => {
    if (groupDefined && !groupDefined.id) {
      return groupRecordOf(groupDefined, 0, 0);
    }
    return topicDefined && !topicDefined.id ? topicRecordOf(topicDefined, 0, 0) : [];
  });
}

const isRemoved = (appended: readonly IEntry[], id: number): boolean =>
  appended.some(({ groupRemoved, topicRemoved }) => (groupRemoved ?? topicRemoved)?.id === id);
