import type { IGroupDefined } from '../../../proto/log-messages.ts';
import { decodeGroupOptions, type GroupOptions } from './group-options.ts';

export interface GroupDefinition extends GroupOptions {
  readonly id: number;
  readonly name: string;
  readonly owner: string;
  readonly createdAt: number;
  readonly catalogOffset: number;
  /** A subscription's filter in canonical form. Empty for a queue. */
  readonly filter: string;
  /** Set if the subscription starts in the past. It gets messages from offset `from` on, published at or after `time`. */
  readonly fill: { readonly from: number; readonly time: number } | undefined;
}

export function decodeDefinition(defined: IGroupDefined): GroupDefinition {
  return {
    id: defined.id ?? 0,
    name: defined.name ?? '',
    owner: defined.owner ?? '',
    ...decodeGroupOptions(defined.options),
    createdAt: defined.createdAt ?? 0,
    catalogOffset: defined.catalogOffset ?? 0,
    filter: defined.filter ?? '',
    fill: defined.fill ? { from: defined.fill.from ?? 0, time: defined.fill.time ?? 0 } : undefined,
  };
}

export function encodeDefinition(definition: GroupDefinition): IGroupDefined {
  const { id, name, owner, createdAt, catalogOffset, filter, fill, ...options } = definition;
  return { id, name, owner, createdAt, catalogOffset, filter, fill: fill ?? null, options };
}
