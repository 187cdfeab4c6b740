import { limits } from '../limits.ts';
import type { OptionTable } from '../option-spec.ts';
import { groupOptions, topicOptions } from '../options.ts';
import { wrappedHashPrefix } from '../shared/text/mosquitto-hash.ts';
import { hasFreePeriod } from '../shared/text/parse-rate.ts';
import { everyUser, isAddressPattern } from '../shared/text/topics/grant-address-pattern.ts';
import type { IEntry } from './protobuf-types.ts';

/**
 * The highest feature level that this release understands. A level is a set of entry kinds and
 * fields in the log. Nothing of a level is written before the cluster is at that level: an older
 * node would stop at a new kind, or drop a new field. Raise this number when a release adds a kind
 * or a field, and add the level to `docs/internals/format.md#stored-formats`.
 */
export const supportedFeatureLevel = 11;

/**
 * The lowest feature level at which this release serves. A starting node raises older data to it,
 * so no other code checks for a level up to this one.
 */
export const minFeatureLevel = 11;

/**
 * The feature level that MQTT needs. It adds retained messages, automatic topics and client
 * sessions.
 */
export const mqttFeatureLevel = 3;

/** The feature level that results of messages, and waiting for them, need. */
export const resultsFeatureLevel = 4;
/**
 * The feature level from which a producer may have several open requests, and send them as packed
 * batches.
 */
export const openRequestsFeatureLevel = 4;

/**
 * The feature level from which the signing key can be replaced, and a service token records its
 * form.
 */
export const keyReplacementFeatureLevel = 5;
/**
 * The feature level of the first release that checks a cluster's timeline. Older ones cannot join
 * after a recovery.
 */
export const recoveryFeatureLevel = 5;
/** The feature level from which a partition may pack its dedup ids, and so remember a million. */
export const packedDedupFeatureLevel = 5;
/**
 * The feature level of address grants, quotas, cluster settings, and permissions that belong to a
 * thing and not its name.
 */
export const teamsFeatureLevel = 5;
/** The feature level of late acks, and of leases that keep their time across a stop. */
export const leasesFeatureLevel = 5;
/**
 * The feature level from which every leader can list retrying messages and make them ready early.
 */
export const retryFeatureLevel = 5;
/** The feature level from which every leader handles the queries of the address tree. */
export const addressTreeFeatureLevel = 5;

/**
 * The feature level from which each message has a term nonce, and the log keeps the copies of moved
 * dead letters.
 */
export const termNonceFeatureLevel = 6;
/** The feature level from which every leader lists its latest messages. */
export const latestFeatureLevel = 6;
/**
 * The feature level from which a `$share` group has a maker and routes, and a route may name topics
 * by a prefix.
 */
export const sharesFeatureLevel = 6;
/** The feature level from which every leader keeps a consumer's progress with its lease. */
export const progressFeatureLevel = 6;
/** The feature level from which users can be deleted. */
export const userRemovalFeatureLevel = 6;
/** The feature level of passwords from Mosquitto, and of user names with a colon. */
export const importFeatureLevel = 6;
/**
 * The feature level from which SQS deletes count after any end of a lease, and redrive policies
 * outlive their keys.
 */
export const sqsRulesFeatureLevel = 6;
/** The feature level from which a quota can refuse MQTT 5 messages. */
export const quotaRefusalFeatureLevel = 6;
/** The feature level from which a token records that it was made as an SQS key. */
export const sqsFormFeatureLevel = 6;

/** The feature level from which a message can be taken back from its worker. */
export const takeBackFeatureLevel = 7;
/**
 * The feature level from which a checkpoint stores many delayed messages or dead letters in blocks.
 */
export const exceptionPartsFeatureLevel = 7;
/**
 * The feature level from which a log entry limits the bytes of a partition's senders and
 * idempotency keys.
 */
export const senderRuleFeatureLevel = 7;
/**
 * The feature level from which every leader samples failures for a comparison, and counts attempts
 * by worker.
 */
export const comparisonFeatureLevel = 7;
/** The feature level from which every leader finds and cancels a job by its dedup id. */
export const jobsByIdFeatureLevel = 7;
/** The feature level from which every leader lists finished messages. */
export const finishedFeatureLevel = 7;
/**
 * The feature level from which every node accepts an SQS receipt handle that ends with the offset
 * of a redrive.
 */
export const longHandlesFeatureLevel = 7;
/**
 * The feature level from which a `$share` group takes the topics that only some of its members may
 * read.
 */
export const mixedSharesFeatureLevel = 7;
/**
 * The feature level from which every leader finds the unique jobs that are older than a user's
 * account.
 */
export const accountAgeFeatureLevel = 7;

/** The feature level from which every leader can deliver untried messages before retries. */
export const untriedFeatureLevel = 8;
/**
 * The feature level from which every leader postpones, lists and deletes the matches of a search.
 */
export const matchesFeatureLevel = 8;
/**
 * The feature level from which a message follows its queue's present time to live, and dead letters
 * can expire.
 */
export const lifetimesFeatureLevel = 8;
/**
 * The feature level from which a message is corrected in one entry, and a repair gives a unique job
 * its id back.
 */
export const repairsFeatureLevel = 8;

/**
 * The feature level from which every controller knows zones, so that replicas may move into
 * different ones.
 */
export const zonesFeatureLevel = 8;
/** The feature level from which every node notices that the replication factor was raised. */
export const moreReplicasFeatureLevel = 8;
/**
 * The feature level from which a node passes a peer's report on, and every controller knows whose
 * report it is.
 */
export const relayedReportsFeatureLevel = 8;

/** The level at which every leader knows the search terms `size:` and `exact.`, and ranges. */
export const exactSearchFeatureLevel = 8;
/** The level from which a new rule of postponement has conditions and corrected searches. */
export const conditionsFeatureLevel = 9;
/** The level from which a new rule of postponement has an id, and takes only its own matches. */
export const ruleIdFeatureLevel = 10;
/** The level from which a leader hands over the rate windows of rules of postponement. */
export const ruleWindowsFeatureLevel = 11;
/** The level from which a checkpoint says where the publish times of a topic ascend. */
export const timeOrderFeatureLevel = 10;
/** The level from which a node deletes a replica that has moved away. */
export const deletionFeatureLevel = 10;
/** The level from which every leader reports to other nodes where a subscription has a backlog. */
export const noticesFeatureLevel = 10;
/** The level at which every leader can sample its waiting and running messages. */
export const waitSampleFeatureLevel = 8;
/** The level at which every leader's sample has the priorities of its messages. */
export const sampledPriorityFeatureLevel = 11;
/** The level at which every leader can sort its queues by severity. */
export const severitySortFeatureLevel = 8;

/** The feature level from which the catalog says that a subscription was deleted with its topic. */
export const deletedWithTopicFeatureLevel = 9;
/** The feature level from which every leader counts the messages that new options would delete. */
export const lossCountFeatureLevel = 9;
/** The feature level from which leaders examine incidents, and keep a record of them. */
export const incidentsFeatureLevel = 9;
/** The feature level from which the stats of a backlog are stored before it is late. */
export const backlogRecordFeatureLevel = 10;
/** Every node lists the causes that lie in disks, replicas and zones. */
export const clusterCausesFeatureLevel = 10;
/** The feature level from which every leader knows the state `postponed`. */
export const postponedStateFeatureLevel = 9;

/** The feature level from which a kept id remembers its user. */
export const keptOwnersFeatureLevel = 11;
/** The feature level from which a queue remembers that a trim ended its kept ids early. */
export const earlyTrimsFeatureLevel = 11;
/** The feature level from which the moved copy of a unique job remembers its queue and its id. */
export const jobOriginsFeatureLevel = 11;
/** The feature level from which every controller knows free space, and refills no full node. */
export const pausedReplicasFeatureLevel = 11;
/**
 * The feature level from which a moved replica is deleted only if its leader has its committed
 * entries.
 */
export const comparedDeletionFeatureLevel = 11;

/** The size of the largest payload that a cluster at this feature level takes. */
export function payloadBytesMaxAt(level: number): number {
  return level >= 6 ? limits.payloadBytesMax : limits.earlierPayloadBytesMax;
}

/** The feature level assumed for nodes and stores that are too old to report one. */
export const firstFeatureLevel = 1;

interface LevelRule {
  readonly level: number;
  /** Returns a truthy value if the entry has a field of this level. */
  readonly applies: (entry: IEntry) => unknown;
}

const grantOf = (entry: IEntry) => entry.grantDefined?.grant ?? entry.sessionDefined?.scope;
const webhookOf = (entry: IEntry) => entry.groupDefined?.options?.webhook;

/** Makes one rule for each option, with the level that its row names. */
function rulesOfOptions(
  table: OptionTable,
  definition: 'groupDefined' | 'topicDefined',
): LevelRule[] {
  return Object.entries(table).map(([name, { level = firstFeatureLevel }]) => ({
    level,
    applies: (entry) => Reflect.get(entry[definition]?.options ?? {}, name),
  }));
}

/** The fields of catalog entries that came after level 1. The order of the rules has no meaning. */
const levelRules: readonly LevelRule[] = [
  ...rulesOfOptions(groupOptions, 'groupDefined'),
  ...rulesOfOptions(topicOptions, 'topicDefined'),

  { level: 2, applies: (entry) => entry.ownerChanged },

  { level: 3, applies: (entry) => entry.topicDefined?.automatic },

  { level: 4, applies: (entry) => entry.scheduleDefined || entry.scheduleRemoved },
  { level: 4, applies: (entry) => grantOf(entry)?.rights?.includes('watch') },

  { level: 5, applies: (entry) => entry.signingKeyDefined?.replaces || entry.sessionDefined?.form },
  { level: 5, applies: (entry) => entry.settingsDefined || entry.userDefined?.quotas },
  { level: 5, applies: (entry) => isAddressPattern(grantOf(entry)?.pattern ?? '') },
  {
    level: 5,
    applies: (entry) => entry.grantDefined?.owner || entry.grantDefined?.user === everyUser,
  },
  {
    level: 5,
    applies: (entry) => entry.topicDefined?.firstUser || entry.topicRemoved?.keepsPrivate,
  },
  { level: 5, applies: (entry) => entry.scheduleDefined?.queueId || entry.scheduleDefined?.token },
  { level: 5, applies: (entry) => entry.scheduleDefined?.skipOverlap },
  { level: 5, applies: (entry) => webhookOf(entry)?.setBy || webhookOf(entry)?.headers?.length },
  { level: 5, applies: (entry) => hasFreePeriod(entry.groupDefined?.options?.rate ?? '') },
  { level: 5, applies: (entry) => entry.clientAttached?.token },

  { level: 6, applies: (entry) => entry.groupDefined?.maker || entry.groupDefined?.routes?.length },
  { level: 6, applies: (entry) => entry.groupDefined?.options?.hasDefaultAttempts },
  { level: 6, applies: (entry) => entry.groupDefined?.options?.deadRoute?.isSqsPolicy },
  { level: 6, applies: (entry) => entry.sessionDefined?.form === 'sqs' },
  { level: 6, applies: (entry) => entry.userRemoved },
  { level: 6, applies: (entry) => entry.userDefined?.quotas?.mqtt5WhenFull },
  { level: 6, applies: (entry) => entry.userDefined?.name?.includes(':') },
  { level: 6, applies: (entry) => entry.userDefined?.passwordHash?.startsWith(wrappedHashPrefix) },

  {
    level: 7,
    applies: (entry) => entry.settingsDefined?.historyMs || entry.settingsDefined?.historyBytes,
  },

  { level: 8, applies: (entry) => entry.groupDefined?.options?.lateAfterMs === 0 },

  { level: 9, applies: (entry) => entry.groupRemoved?.withTopic },
];

/**
 * The feature level that the cluster must have before its catalog takes this entry: the highest
 * among its fields.
 */
export function levelNeededBy(entry: IEntry): number {
  const levels = levelRules.filter((rule) => rule.applies(entry)).map((rule) => rule.level);
  return Math.max(firstFeatureLevel, ...levels);
}

/** The error message of a node that stops because the feature level is newer than it supports. */
export function levelTooNewText(level: number): string {
  return `The data is at feature level ${level}, and this release understands level ${supportedFeatureLevel}. Upgrade this node.`;
}
