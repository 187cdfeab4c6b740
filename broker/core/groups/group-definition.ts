import type { IGroupDefined } from '../../../proto/log/protobuf-types.ts';
import { decodeGroupOptions, type GroupOptions } from './group-options.ts';

/**
 * The owner of the subscriptions behind MQTT's `$share` filters. No real user can have this name.
 */
export const shareOwner = '$share';

/**
 * The fields that every queue, subscription and topic has, in the catalog and in the partitions.
 */
export interface DefinitionIdentity {
  /** The id of a queue, topic or subscription: the offset of its creation in the catalog's log. */
  readonly id: number;
  readonly name: string;
  readonly owner: string;
  readonly createdAt: number;
  /**
   * The version of a queue's, topic's or subscription's settings: the catalog offset of their last
   * change.
   */
  readonly catalogOffset: number;
}

export function identityOf(
  defined: Pick<IGroupDefined, keyof DefinitionIdentity>,
  id = defined.id ?? 0,
  catalogOffset = defined.catalogOffset ?? 0,
): DefinitionIdentity {
  return {
    id,
    name: defined.name ?? '',
    owner: defined.owner ?? '',
    createdAt: defined.createdAt ?? 0,
    catalogOffset,
  };
}

export interface GroupDefinition extends DefinitionIdentity, GroupOptions {
  /** A subscription's filter in canonical form. Empty for a queue. */
  readonly filter: string;
  /**
   * The filters that a `$share` group collects in place of `filter`, once it has taken a private
   * topic.
   */
  readonly routes?: string[];
  /** The offset at which the group last lost a route. */
  readonly narrowedAt?: number;
  /**
   * Set if the subscription starts in the past. It gets messages from offset `from` on, published
   * at or after `time`.
   */
  readonly fill: { readonly from: number; readonly time: number } | undefined;
}

export function decodeDefinition(defined: IGroupDefined): GroupDefinition {
  return {
    ...identityOf(defined),
    ...decodeGroupOptions(defined.options),
    filter: defined.filter ?? '',
    ...(defined.routes?.length && { routes: defined.routes }),
    ...(defined.narrowedAt && { narrowedAt: defined.narrowedAt }),
    fill: defined.fill ? { from: defined.fill.from ?? 0, time: defined.fill.time ?? 0 } : undefined,
  };
}

export function encodeDefinition(definition: GroupDefinition): IGroupDefined {
  const {
    id,
    name,
    owner,
    createdAt,
    catalogOffset,
    filter,
    fill,
    routes = [],
    narrowedAt = null,
    ...options
  } = definition;
  return {
    id,
    name,
    owner,
    createdAt,
    catalogOffset,
    filter,
    fill: fill ?? null,
    routes,
    narrowedAt,
    options,
  };
}
