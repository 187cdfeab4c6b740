// Predicates on a catalog entry that need no state of the catalog.
import { supportedFeatureLevel } from '../../../proto/log/feature-level.ts';
import type { IEntry } from '../../../proto/log/protobuf-types.ts';
import type { DefinitionRecord } from './catalog-record.ts';

export function isClientEntry({
  clientAttached,
  clientDetached,
  clientSubscribed,
}: IEntry): boolean {
  return Boolean(clientAttached ?? clientDetached ?? clientSubscribed);
}

/** Whether an entry can take a permission away. */
export function mayRevokePermissions(entry: IEntry): boolean {
  const {
    userDefined,
    sessionRemoved,
    grantDefined,
    groupDefined,
    ownerChanged,
    topicDefined,
    topicRemoved,
  } = entry;
  if (entry.userRemoved) {
    return true;
  }
  if (userDefined?.id || sessionRemoved || grantDefined || groupDefined?.id || ownerChanged) {
    return true;
  }
  // MQTT clients also have permissions to topics that do not exist.
  return Boolean(
    topicDefined?.options?.private || topicDefined?.owner || topicRemoved || entry.settingsDefined,
  );
}

/**
 * Whether a definition still has the version that a conditional change expects. True if
 * unconditional.
 */
export function hasExpectedVersion(
  { catalogOffset }: DefinitionRecord,
  { ifDefinedAt }: { ifDefinedAt?: number | null },
): boolean {
  return !ifDefinedAt || ifDefinedAt === catalogOffset;
}

/**
 * The kinds of entry that may be appended to the catalog. An unknown kind would stop every node
 * permanently.
 */
const kinds = [
  'groupDefined',
  'groupRemoved',
  'topicDefined',
  'topicRemoved',
  'scheduleDefined',
  'scheduleRemoved',
  'ownerChanged',
  'userDefined',
  'userRemoved',
  'sessionDefined',
  'sessionRemoved',
  'grantDefined',
  'signingKeyDefined',
  'clusterDefined',
  'settingsDefined',
] as const satisfies readonly (keyof IEntry)[];

/**
 * Whether this release can append and apply a catalog entry. An entry from a newer release may be
 * unknown.
 */
export function isKnownEntry(entry: IEntry): boolean {
  if (entry.featureLevelRaised) {
    return (entry.featureLevelRaised.level ?? 0) <= supportedFeatureLevel;
  }
  return kinds.some((kind) => entry[kind] != null);
}
