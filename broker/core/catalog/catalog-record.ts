import { Entry, type IEntry, type IGrant } from '../../../proto/log/protobuf-types.ts';
import { decodeOptions, type TopicOptions, topicOptions } from '../../../proto/options.ts';
import { type QuotaSettings, quotaSettings } from '../../../proto/quotas.ts';
import { assert } from '../assert.ts';
import { type DefinitionIdentity, identityOf } from '../groups/group-definition.ts';
import { decodeGroupOptions, type GroupOptions } from '../groups/group-options.ts';
import {
  clientState,
  type MqttSessionRecord,
  mqttSessionRecordOf,
} from '../mqtt/mqtt-session-record.ts';
import { type ScheduleRecord, scheduleOf } from '../schedules/schedule-record.ts';
import { type AccessGrant, isPermission } from './access/authorize.ts';

/** The definition of a queue or subscription. */
export interface GroupRecord extends DefinitionIdentity {
  readonly kind: 'queue' | 'subscription';
  readonly options: GroupOptions;
  /** A subscription's first filter in canonical form. Empty for a queue. */
  readonly filter: string;
  /** All filters, if there are several. They begin with the same topic's name. */
  readonly filters?: string[];
  /** The removed filters whose messages the backlog may hold. They still count for permissions. */
  readonly formerFilters?: string[];
  /** The start position of a subscription that also gets messages from before its creation. */
  readonly start: SubscriptionStart | undefined;
  /** The user who is charged for a `$share` group. */
  readonly maker?: string;
  /**
   * The filters that a `$share` group collects in place of `filter`, once it has taken a private
   * topic.
   */
  readonly routes?: string[];
}

/** The start position of a subscription. Only one of the three fields is set. */
export interface SubscriptionStart {
  readonly earliest: boolean;
  /**
   * The subscription starts with messages published at or after this time, in ms since 1970. 0 if
   * unset.
   */
  readonly time: number;
  /**
   * Where a new subscription starts, as pairs of partition and offset. Other partitions deliver
   * only new messages.
   */
  readonly offsets: readonly number[];
}

export type QueueRecord = GroupRecord & { readonly kind: 'queue' };
export type SubscriptionRecord = GroupRecord & { readonly kind: 'subscription' };

export interface TopicRecord extends DefinitionIdentity {
  readonly kind: 'topic';
  /** The options in their stored form, which topic-dedup-window.ts explains. */
  readonly options: TopicOptions;
  /** Number of partitions that store the topic's messages. It never changes. */
  readonly partitions: number;
  /**
   * The topic was created by its first use, and nobody has adopted it. Only a private one can have
   * an owner.
   */
  readonly automatic?: true;
  /** The user who may adopt an automatic topic, besides admins. */
  readonly firstUser?: string;
  /** A subscriber created the automatic topic. Its first publisher will become its first user. */
  readonly awaitsPublisher?: true;
}

/**
 * The user for whose quotas and memory budgets a definition counts: its owner, an automatic topic's
 * first user, or a `$share` group's maker.
 */
export const payerOf = (
  record: Partial<Record<'owner' | 'firstUser' | 'maker', string>> | undefined,
): string => record?.maker || record?.owner || record?.firstUser || '';

/** The name of a deleted private topic. */
export interface DeletedTopicRecord {
  readonly kind: 'deleted-topic';
  readonly id: number;
  readonly name: string;
}

export interface UserRecord {
  readonly kind: 'user';
  readonly id: number;
  readonly name: string;
  /** The argon2id hash as a PHC string. An imported password has a prefix before it. */
  readonly passwordHash: string;
  readonly admin: boolean;
  readonly disabled: boolean;
  /**
   * The user is deleted, and this record only keeps the name reserved. A deleted user is also
   * disabled.
   */
  readonly deleted?: true;
  readonly createdAt: number;
  readonly quotas?: QuotaSettings;
}

export interface SessionRecord {
  readonly kind: 'session';
  readonly offset: number;
  readonly id: string;
  readonly user: string;
  /** sha-256 of the refresh token's secret. */
  readonly refreshHash: Uint8Array;
  /** Hash of the previous refresh token. Empty before the first refresh. */
  readonly previousHash: Uint8Array;
  readonly rotatedAt: number;
  readonly expiresAt: number;
  readonly createdAt: number;
  /**
   * Name and scope, if the session belongs to a service token. Such a session has no refresh token.
   */
  readonly token: { readonly name: string; readonly scope: AccessGrant } | undefined;
  /**
   * The form of a service token: `signed`, `short`, or from level 6 `sqs`. Absent in tokens from
   * below level 5.
   */
  readonly form?: string;
}

/** The user whose credential was refused. It is for diagnosis, and must give no access. */
export interface RefusedUser {
  readonly user: string;
  /** The id of the token or session. Absent for a password. */
  readonly id?: string;
  /** Set if the credential is known to be a service token. */
  readonly token?: SessionRecord['token'];
  readonly fault: 'is wrong' | 'has expired' | 'was revoked';
}

/**
 * Whether a replacement of the signing key removes this session. A short token does not depend on
 * the key.
 */
export const endsWithKey = ({ token, form }: SessionRecord): boolean =>
  token === undefined || form === 'signed' || form === 'sqs';

/** A user's extra permissions to the names that match a pattern. */
export interface GrantRecord extends AccessGrant {
  readonly kind: 'grant';
  readonly id: number;
  /** The grant's key, from `grantName`. */
  readonly name: string;
  /** A user's name, or `*` for every user. */
  readonly user: string;
  readonly createdAt: number;
}

export interface SigningKeyRecord {
  readonly kind: 'signing-key';
  readonly offset: number;
  readonly id: string;
  readonly algorithm: string;
  /** The private key that signs access tokens, as PKCS#8 DER. */
  readonly privateKey: Uint8Array;
  /** The public key that verifies access tokens, as SPKI DER. */
  readonly publicKey: Uint8Array;
  readonly createdAt: number;
}

/**
 * The cluster's feature level, which says what stored formats nodes may use. Checkpoints store it
 * as its own record: a level 1 release stops at an unknown record, but would ignore an unknown
 * header field.
 */
export interface FeatureLevelRecord {
  readonly kind: 'feature-level';
  readonly id: number;
  readonly level: number;
}

/** The settings that apply to the whole cluster. */
export interface ClusterWideSettings {
  /** New queues, topics and subscriptions are private, and creating one needs a grant. */
  readonly closed: boolean;
  /** The session of an absent MQTT client keeps no QoS 0 messages. */
  readonly dropsAbsentQos0: boolean;
  /** The age limit of each partition's history. Absent until an admin sets it. */
  readonly historyMs?: number;
  /** The size limit of each partition's history. Absent until an admin sets it. */
  readonly historyBytes?: number;
}

export interface SettingsRecord extends ClusterWideSettings {
  readonly kind: 'settings';
  readonly id: number;
}

export type GroupKind = GroupRecord['kind'];

/** A definition that partitions copy into their own logs. */
export type DefinitionRecord = GroupRecord | TopicRecord | ScheduleRecord;

export type CatalogRecord =
  | MqttSessionRecord
  | FeatureLevelRecord
  | SettingsRecord
  | DeletedTopicRecord
  | DefinitionRecord
  | UserRecord
  | SessionRecord
  | GrantRecord
  | SigningKeyRecord;

/**
 * Copies decoded bytes. They are a view of the whole log row, and would keep that row in memory.
 */
const copyOf = (bytes: Uint8Array | null | undefined) => new Uint8Array(bytes ?? []);

type Definition<K extends keyof IEntry> = NonNullable<IEntry[K]>;

export function groupRecordOf(
  definition: Definition<'groupDefined'>,
  id: number,
  catalogOffset: number,
): GroupRecord {
  const filter = definition.filter ?? '';
  return {
    kind: filter === '' ? 'queue' : 'subscription',
    ...identityOf(definition, id, catalogOffset),
    options: decodeGroupOptions(definition.options),
    filter,
    ...((definition.filters?.length ?? 0) > 1 && { filters: definition.filters! }),
    ...(definition.formerFilters?.length && { formerFilters: definition.formerFilters }),
    start: startOf(definition.start),
    ...(definition.maker && { maker: definition.maker }),
    ...(definition.routes?.length && { routes: definition.routes }),
  };
}

/**
 * A group's record after an entry that changes it. An entry without a maker, routes or filters keeps
 * the earlier ones. An entry with filters replaces the former filters too.
 */
export function changedGroup(
  before: GroupRecord,
  definition: Definition<'groupDefined'>,
  catalogOffset: number,
): GroupRecord {
  const given = groupRecordOf(definition, before.id, catalogOffset);
  const { filters: _filters, formerFilters: _former, ...unfiltered } = before;
  const merged = definition.filters?.length
    ? { ...unfiltered, ...given }
    : { ...before, ...given, filter: before.filter };
  return { ...merged, owner: before.owner, createdAt: before.createdAt, start: before.start };
}

function startOf(start: Definition<'groupDefined'>['start']): SubscriptionStart | undefined {
  if (!start) {
    return undefined;
  }
  return { earliest: start.earliest ?? false, time: start.time ?? 0, offsets: start.offsets ?? [] };
}

/**
 * Builds a catalog entry that only raises the version of a group. This cancels pending conditional
 * changes, such as a delete-if-empty.
 */
export function versionBumpEntry({
  id,
  name,
  owner,
  createdAt,
  filter,
  options,
  catalogOffset,
}: GroupRecord): IEntry {
  return {
    groupDefined: { id, name, owner, createdAt, filter, options, ifDefinedAt: catalogOffset },
  };
}

export function topicRecordOf(
  definition: Definition<'topicDefined'>,
  id: number,
  catalogOffset: number,
): TopicRecord {
  return {
    kind: 'topic',
    ...identityOf(definition, id, catalogOffset),
    options: decodeOptions(topicOptions, definition.options),
    partitions: definition.partitions ?? 1,
    ...(definition.automatic && { automatic: true }),
    ...(definition.firstUser && { firstUser: definition.firstUser }),
    ...(definition.awaitsPublisher && { awaitsPublisher: true }),
  };
}

export function userRecordOf(definition: Definition<'userDefined'>, id: number): UserRecord {
  return {
    kind: 'user',
    id,
    name: definition.name ?? '',
    passwordHash: definition.passwordHash ?? '',
    admin: definition.admin ?? false,
    disabled: definition.disabled ?? false,
    ...(definition.deleted && { deleted: true }),
    createdAt: definition.createdAt ?? 0,
    ...(definition.quotas && { quotas: decodeOptions(quotaSettings, definition.quotas) }),
  };
}

export function sessionRecordOf(
  definition: Definition<'sessionDefined'>,
  offset: number,
): SessionRecord {
  return {
    kind: 'session',
    offset,
    id: definition.id ?? '',
    user: definition.user ?? '',
    refreshHash: copyOf(definition.refreshHash),
    previousHash: copyOf(definition.previousHash),
    rotatedAt: definition.rotatedAt ?? 0,
    expiresAt: definition.expiresAt ?? 0,
    createdAt: definition.createdAt ?? 0,
    token: definition.scope
      ? { name: definition.name ?? '', scope: grantFrom(definition.scope) }
      : undefined,
    ...(definition.form && { form: definition.form }),
  };
}

export function grantRecordOf(
  { user, grant, createdAt, owner }: Definition<'grantDefined'>,
  id: number,
): GrantRecord {
  const { pattern, rights } = grantFrom(grant ?? {});
  const name = grantName(user ?? '', pattern, owner ?? '');
  const record = {
    kind: 'grant',
    id,
    name,
    user: user ?? '',
    pattern,
    rights,
    createdAt: createdAt ?? 0,
  } as const;
  return owner ? { ...record, owner } : record;
}

/**
 * The key of a grant. It is unambiguous because user names contain no `/`, and patterns no line
 * break.
 */
export function grantName(user: string, pattern: string, owner = ''): string {
  return `${user}/${pattern}${owner && `\n${owner}`}`;
}

/** Builds the entry that stores a grant. Without permissions it revokes the grant. */
export function grantEntry({
  user,
  pattern,
  rights,
  owner,
  createdAt,
}: Omit<GrantRecord, 'kind' | 'id' | 'name'>) {
  return {
    grantDefined: {
      user,
      grant: { pattern, rights: [...rights] },
      createdAt,
      ...(owner && { owner }),
    },
  };
}

function grantFrom({ pattern, rights }: IGrant): AccessGrant {
  return { pattern: pattern ?? '', rights: (rights ?? []).filter(isPermission) };
}

export function signingKeyOf(
  definition: Definition<'signingKeyDefined'>,
  offset: number,
): SigningKeyRecord {
  return {
    kind: 'signing-key',
    offset,
    id: definition.id ?? '',
    algorithm: definition.algorithm ?? '',
    privateKey: copyOf(definition.privateKey),
    publicKey: copyOf(definition.publicKey),
    createdAt: definition.createdAt ?? 0,
  };
}

export function settingsRecordOf(
  given: Definition<'settingsDefined'>,
  id: number,
  before?: ClusterWideSettings,
): SettingsRecord {
  const read = (name: 'closed' | 'dropsAbsentQos0') => given[name] ?? before?.[name] ?? false;
  const historyMs = given.historyMs || before?.historyMs;
  const historyBytes = given.historyBytes || before?.historyBytes;
  return {
    kind: 'settings',
    id,
    closed: read('closed'),
    dropsAbsentQos0: read('dropsAbsentQos0'),
    ...(historyMs && { historyMs }),
    ...(historyBytes && { historyBytes }),
  };
}

/** The key under which a checkpoint stores a catalog record: the log offset of its creation. */
export function checkpointKeyOf(record: CatalogRecord): number {
  return record.kind === 'session' || record.kind === 'signing-key' ? record.offset : record.id;
}

/**
 * Encodes a record for a checkpoint as the log entry that would define it, so that both share one
 * format.
 */
export function encodeRecord(record: CatalogRecord): Uint8Array {
  return Entry.encode(entryOf(record)).finish();
}

function entryOf(record: CatalogRecord): IEntry {
  switch (record.kind) {
    case 'queue':
    case 'subscription':
      return { groupDefined: groupEntry(record) };
    case 'topic':
      return { topicDefined: record };
    case 'deleted-topic':
      return { deletedTopic: record };
    case 'schedule':
      return { scheduleDefined: record };
    case 'client':
      return { clientState: clientState(record) };
    case 'user':
      return { userDefined: record };
    case 'session':
      return { sessionDefined: sessionEntry(record) };
    case 'grant':
      return grantEntry(record);
    case 'feature-level':
      return { featureLevelRaised: record };
    case 'settings':
      return { settingsDefined: record };
    case 'signing-key':
      return { signingKeyDefined: record };
  }
}

function sessionEntry({ token, ...record }: SessionRecord): Definition<'sessionDefined'> {
  if (token === undefined) {
    return record;
  }
  const { pattern, rights } = token.scope;
  return { ...record, name: token.name, scope: { pattern, rights: [...rights] } };
}

function groupEntry({ start, ...record }: GroupRecord): Definition<'groupDefined'> {
  return { ...record, start: start ? { ...start, offsets: [...start.offsets] } : null };
}

export function decodeRecord(part: number, state: Uint8Array): CatalogRecord {
  const entry = Entry.decode(state);
  const {
    groupDefined,
    topicDefined,
    userDefined,
    sessionDefined,
    signingKeyDefined,
    grantDefined,
  } = entry;
  if (groupDefined) {
    return groupRecordOf(groupDefined, part, groupDefined.catalogOffset ?? 0);
  }
  if (topicDefined) {
    return topicRecordOf(topicDefined, part, topicDefined.catalogOffset ?? 0);
  }
  if (entry.deletedTopic) {
    return { kind: 'deleted-topic', id: part, name: entry.deletedTopic.name ?? '' };
  }
  if (entry.scheduleDefined) {
    return scheduleOf(entry.scheduleDefined);
  }
  if (userDefined) {
    return userRecordOf(userDefined, part);
  }
  if (sessionDefined) {
    return sessionRecordOf(sessionDefined, part);
  }
  if (entry.clientState) {
    return mqttSessionRecordOf(entry.clientState, part);
  }
  if (grantDefined) {
    return grantRecordOf(grantDefined, part);
  }
  if (entry.settingsDefined) {
    return settingsRecordOf(entry.settingsDefined, part);
  }
  if (entry.featureLevelRaised) {
    return { kind: 'feature-level', id: part, level: entry.featureLevelRaised.level ?? 0 };
  }
  assert(signingKeyDefined != null, `part ${part} of the catalog's checkpoint has no definition`);
  return signingKeyOf(signingKeyDefined, part);
}
