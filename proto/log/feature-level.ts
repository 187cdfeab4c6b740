import type { OptionTable } from '../option-spec.ts';
import { groupOptions, topicOptions } from '../options.ts';
import type { IEntry } from './protobuf-types.ts';

/**
 * The highest feature level that this release understands. A level is a set of entry kinds and
 * fields in the log. Nothing of a level is written before the cluster is at that level: an older
 * node would stop at a new kind, or drop a new field. Raise this number when a release adds a kind
 * or a field, and add the level to `docs/internals/format.md#stored-formats`.
 */
export const supportedFeatureLevel = 12;

/**
 * The lowest feature level at which this release serves. A starting node raises older data to it,
 * so no other code checks for a level up to this one.
 */
export const minFeatureLevel = 11;

/** The feature level at which every catalog begins. */
export const firstFeatureLevel = 1;

/**
 * The feature level from which a queue or subscription can be neither private nor shared, which is
 * then the default.
 */
export const restrictedGroupsLevel = 12;

/** The level from which every node accepts a cursor that says where its listing ends. */
export const boundedCursorsLevel = 12;

/** The level from which an ack lists its jobs, so that their results outlast the history. */
export const keptResultsLevel = 12;

/** The level from which a leader logs that it has handed over all its leases. */
export const completeHandoverLevel = 12;

interface LevelRule {
  readonly level: number;
  /** Returns a truthy value if the entry has a field of this level. */
  readonly applies: (entry: IEntry) => unknown;
}

/** Makes a rule for each option whose row names a level. */
export function rulesOfOptions(
  table: OptionTable,
  definition: 'groupDefined' | 'topicDefined',
): LevelRule[] {
  return Object.entries(table).flatMap(([name, { level }]) => {
    const applies = (entry: IEntry) => Reflect.get(entry[definition]?.options ?? {}, name);
    return level === undefined ? [] : [{ level, applies }];
  });
}

/** The fields of catalog entries that need a level above `minFeatureLevel`, in any order. */
const levelRules: readonly LevelRule[] = [
  ...rulesOfOptions(groupOptions, 'groupDefined'),
  ...rulesOfOptions(topicOptions, 'topicDefined'),
  { level: restrictedGroupsLevel, applies: (entry) => entry.groupDefined?.options?.restricted },
  { level: 12, applies: (entry) => entry.groupDefined?.filters?.length },
];

/**
 * The feature level that the cluster must have before its catalog takes this entry: the highest
 * among its fields.
 */
export function levelNeededBy(entry: IEntry, rules = levelRules): number {
  const levels = rules.filter((rule) => rule.applies(entry)).map((rule) => rule.level);
  return Math.max(firstFeatureLevel, ...levels);
}

/** The error message of a node that stops because the feature level is newer than it supports. */
export function levelTooNewText(level: number): string {
  return `The data is at feature level ${level}, and this release understands level ${supportedFeatureLevel}. Upgrade this node.`;
}
