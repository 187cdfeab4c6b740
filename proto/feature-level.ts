import { everyUser, isAddressPattern } from './address-pattern.ts';
import { limits } from './limits.ts';
import type { IEntry, IGroupOptions } from './log-messages.ts';
import { wrappedHashPrefix } from './mosquitto-hash.ts';
import type { OptionTable } from './option-spec.ts';
import { groupOptions, topicOptions } from './options.ts';
import { hasFreePeriod } from './typed-rate.ts';

/**
 * The highest feature level that this release understands. A level is a set of entry kinds and fields in the log. Nothing of
 * a level is written before the cluster is at that level: an older node would stop at a new kind, or drop a new field.
 * Raise this number when a release adds a kind or a field, and describe the level in `docs/install.md#feature-levels`.
 */
export const supportedFeatureLevel = 6;

/** The feature level that MQTT needs. It adds retained messages, automatic topics and client sessions. */
export const mqttFeatureLevel = 3;

/** The feature level that results of messages, and waiting for them, need. */
export const resultsFeatureLevel = 4;
/** The feature level from which a producer may have several open requests, and send them as packed batches. */
export const openRequestsFeatureLevel = 4;

/** The feature level from which the signing key can be replaced, and a service token records its form. */
export const keyReplacementFeatureLevel = 5;
/** The feature level of the first release that checks a cluster's history. Older ones cannot join after a recovery. */
export const recoveryFeatureLevel = 5;
/** The feature level from which a partition may pack its dedup ids, and so remember a million. */
export const packedDedupFeatureLevel = 5;
/** The feature level of address grants, quotas, cluster settings, and rights that belong to a thing and not its name. */
export const teamsFeatureLevel = 5;
/** The feature level of late acks, and of leases that keep their time across a stop. */
export const leasesFeatureLevel = 5;
/** The feature level from which every leader can list retrying messages and make them ready early. */
export const retryFeatureLevel = 5;
/** The feature level from which every leader answers the queries of the address tree. */
export const addressTreeFeatureLevel = 5;

/** The feature level from which each message has a mark, and the log keeps the copies of moved dead letters. */
export const marksFeatureLevel = 6;
/** The feature level from which every leader lists its latest messages. */
export const latestFeatureLevel = 6;
/** The feature level from which a `$share` group has a maker and routes, and a route may name topics by a prefix. */
export const sharesFeatureLevel = 6;
/** The feature level from which every leader keeps a consumer's progress with its lease. */
export const progressFeatureLevel = 6;
/** The feature level from which users can be deleted. */
export const userRemovalFeatureLevel = 6;
/** The feature level of passwords from Mosquitto, and of user names with a colon. */
export const importFeatureLevel = 6;
/** The feature level from which SQS deletes count after any end of a lease, and redrive policies outlive their keys. */
export const sqsRulesFeatureLevel = 6;
/** The feature level from which a quota can refuse MQTT 5 messages. */
export const quotaRefusalFeatureLevel = 6;
/** The feature level from which a token records that it was made as an SQS key. */
export const sqsFormFeatureLevel = 6;

/** The size of the largest payload that a cluster at this feature level takes. */
export function payloadBytesMaxAt(level: number): number {
  return level >= 6 ? limits.payloadBytesMax : limits.earlierPayloadBytesMax;
}

/** The log format version assumed for nodes and stores that are too old to report one. */
export const firstFeatureLevel = 1;

/** The log format version that the cluster must have enabled before this entry may enter its catalog. */
export function levelNeededBy(entry: IEntry): number {
  if (entry.groupDefined?.maker || entry.groupDefined?.routes?.length) return sharesFeatureLevel;
  if (entry.userRemoved) return userRemovalFeatureLevel;
  if (hasSqsRule(entry.groupDefined?.options)) return sqsRulesFeatureLevel;
  if (entry.userDefined?.quotas?.mqtt5WhenFull) return quotaRefusalFeatureLevel;
  const user = entry.userDefined;
  if (user?.name?.includes(':') || user?.passwordHash?.startsWith(wrappedHashPrefix)) return importFeatureLevel;
  return releasedLevelOf(entry);
}

/** The level that an entry needs for its fields of levels 1 to 5. */
function releasedLevelOf(entry: IEntry): number {
  if (entry.sessionDefined?.form === 'sqs') return sqsFormFeatureLevel;
  if (entry.signingKeyDefined?.replaces || entry.sessionDefined?.form) return keyReplacementFeatureLevel;
  if (hasTeamsField(entry)) return teamsFeatureLevel;
  if (entry.scheduleDefined?.skipOverlap || hasFreePeriod(entry.groupDefined?.options?.rate ?? '')) return 5;
  if (entry.scheduleDefined || entry.scheduleRemoved) return 4;
  if (entry.topicDefined?.automatic) return mqttFeatureLevel;
  if ((entry.grantDefined?.grant ?? entry.sessionDefined?.scope)?.rights?.includes('watch')) return 4;
  if (entry.ownerChanged) return 2;
  if (entry.groupDefined?.options) return levelOfOptions(groupOptions, entry.groupDefined.options);
  if (entry.topicDefined?.options) return levelOfOptions(topicOptions, entry.topicDefined.options);
  return firstFeatureLevel;
}

const hasSqsRule = (options?: IGroupOptions | null) => options?.hasDefaultAttempts || options?.deadRoute?.isSqsPolicy;

function hasTeamsField(entry: IEntry): boolean {
  const { grantDefined, sessionDefined, topicDefined, scheduleDefined } = entry;
  return [
    entry.settingsDefined || entry.userDefined?.quotas,
    isAddressPattern((grantDefined?.grant ?? sessionDefined?.scope)?.pattern ?? ''),
    grantDefined?.owner || grantDefined?.user === everyUser,
    topicDefined?.firstUser || entry.topicRemoved?.keepsPrivate,
    scheduleDefined?.queueId || scheduleDefined?.token,
    entry.groupDefined?.options?.webhook?.setBy || entry.groupDefined?.options?.webhook?.headers?.length,
    entry.clientAttached?.token,
  ].some(Boolean);
}

function levelOfOptions(table: OptionTable, options: object): number {
  const levels = Object.entries(options).map(([name, value]) => (value && table[name]?.level) || 0);
  return Math.max(firstFeatureLevel, ...levels);
}

/** The error message of a node that stops because the log format version is newer than it supports. */
export function levelTooNewText(level: number): string {
  return `The data is at feature level ${level}, and this release understands level ${supportedFeatureLevel}. Upgrade this node.`;
}
