import type { ErrorCode } from '../../../proto/error-catalogue.ts';
import type { IEntry } from '../../../proto/log-messages.ts';
import type { PartitionLog } from '../log/partition-log.ts';
import type { CatalogFold } from './catalog-fold.ts';

/** Why the catalog's leader does not append an entry. The fold would take it, on old nodes too. */
export interface EntryRefusal {
  readonly refused: ErrorCode;
  readonly detail: string;
}

/**
 * What the catalog's leader appends together with a writer's entry, or why it refuses the entry. It looks at the committed
 * catalog and at what was appended since, so that writers at other nodes cannot get in between.
 */
export function completeEntry(log: PartitionLog<CatalogFold>, entry: IEntry): readonly IEntry[] | EntryRefusal {
  const { userDefined, groupRemoved, topicRemoved } = entry;
  if (userDefined && !userDefined.id) return refuseTakenName(log, userDefined.name ?? '') ?? [];
  if (groupRemoved || topicRemoved) return endedGrants(log, entry);
  return refuseSharedName(log.fold, entry.groupDefined ?? entry.topicDefined) ?? [];
}

/**
 * Owners give rights to exactly one name, and these hold for a queue, a topic and a subscription alike. So nothing becomes
 * private under a name to which somebody else may have given rights.
 */
function refuseSharedName(fold: CatalogFold, definition: IEntry['groupDefined'] | IEntry['topicDefined']) {
  const { id, name = '', options } = definition ?? {};
  if (!options?.private || !name || fold.grants.withPattern(name).length === 0) return undefined;
  const standing = id ? (fold.groupById(id) ?? fold.topicById(id)) : undefined;
  const owner = standing?.owner ?? definition?.owner;
  const other = fold.named(name).find((record) => record.owner !== owner);
  if (other === undefined || standing?.options.private) return undefined;
  const detail = `${other.owner} has a ${other.kind} with this name, and people have rights to it. They would hold here too: choose another name.`;
  return { refused: 'forbidden', detail } as const;
}

/** Names that differ only by case are one name for new users. */
function refuseTakenName(log: PartitionLog<CatalogFold>, name: string): EntryRefusal | undefined {
  const isSame = ({ entry }: { entry: IEntry }) =>
    entry.userDefined?.name?.toLowerCase() === name.toLowerCase() && !entry.userDefined.id;
  const taken = log.fold.users.taken(name) ?? log.suffix().find(isSame)?.entry.userDefined?.name;
  return taken ? { refused: 'user_exists', detail: `There is a user named ${taken}.` } : undefined;
}

/** A grant for exactly one name ends with the thing of this name: what is created there later belongs to somebody else. */
function endedGrants(log: PartitionLog<CatalogFold>, removal: IEntry): readonly IEntry[] {
  const { fold } = log;
  const id = removal.groupRemoved?.id ?? removal.topicRemoved?.id ?? 0;
  const record = removal.groupRemoved ? fold.groupById(id) : fold.topicById(id);
  const appended = log.suffix().map(({ entry }) => entry);
  if (record === undefined || isVoid(fold, appended, removal)) return [];
  const users = new Set(fold.grants.withPattern(record.name).map(({ user }) => user));
  for (const { grantDefined } of appended) {
    if (grantDefined?.grant?.pattern === record.name) users.add(grantDefined.user ?? '');
  }
  return [...users].map((user) => ({ grantDefined: { user, grant: { pattern: record.name, rights: [] } } }));
}

/** The fold will not take this removal: the group was altered since it was decided, or a subscription needs the topic. */
function isVoid(fold: CatalogFold, appended: readonly IEntry[], { groupRemoved, topicRemoved }: IEntry): boolean {
  if (topicRemoved) return fold.subscriptionOf(fold.topicById(topicRemoved.id ?? 0)?.name ?? '') !== undefined;
  const { id, ifDefinedAt } = groupRemoved!;
  if (!ifDefinedAt) return false;
  const isAltered = appended.some(({ groupDefined }) => groupDefined?.id === id);
  return isAltered || fold.groupById(id ?? 0)?.catalogOffset !== ifDefinedAt;
}
