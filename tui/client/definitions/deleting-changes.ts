// Finds the changes of a plan that delete messages, and separates the options that do it.

import { deletionWarning } from '../resources/preview-update.ts';
import type { CallOptions } from '../transport/transport.ts';
import type { DefinitionClients } from './definition-crud-calls.ts';
import type { Change, FieldChange } from './plan-changes.ts';

/**
 * The options that can delete messages, in sets that are changed together or not at all. A new
 * `maxLength` without its `overflow` would make a queue refuse messages. Dead letters come first,
 * because their options decide whether an expired message is lost.
 */
export const deletingOptionSets: readonly (readonly string[])[] = [
  ['deadTtlMs', 'deadTo'],
  ['ttlMs', 'expiredTo'],
  ['maxLength', 'maxBytes', 'overflow'],
  ['keepResultsMs'],
  ['retentionMs'],
  ['retentionBytes'],
];

/** Says which messages a change would delete. Undefined if it deletes none. */
export async function warningOf(
  api: DefinitionClients,
  { action, kind, name, fields }: Change,
  options: CallOptions,
): Promise<string | undefined> {
  if (action !== 'update' || (kind !== 'queue' && kind !== 'subscription' && kind !== 'topic')) {
    return undefined;
  }
  const patch = Object.fromEntries(fields.map(({ field, to }) => [field, to]));
  return deletionWarning(api[`${kind}s`], name, patch, options);
}

/** Splits a change with a `warning` into an update that deletes nothing, and a `keep`. */
export async function withoutDeletions(
  api: DefinitionClients,
  { warning, ...change }: Change,
  options: CallOptions,
): Promise<Change[]> {
  const isIn =
    (names: readonly string[]) =>
    ({ field }: FieldChange) =>
      names.includes(field);
  const untested = isIn(deletingOptionSets.flat());
  const safe = change.fields.filter((one) => !untested(one));
  const kept: FieldChange[] = [];
  for (const names of deletingOptionSets) {
    const next = change.fields.filter(isIn(names));
    const deletes =
      next.length > 0 && (await warningOf(api, { ...change, fields: [...safe, ...next] }, options));
    (deletes ? kept : safe).push(...next);
  }

  const names = kept.map(({ field }) => field).join(', ');
  const reason = `Not changed: ${names}. ${warning} To allow that, pass { deleteMessages: true }.`;
  const parts: Change[] = [
    { ...change, fields: safe },
    { ...change, action: 'keep', fields: kept, reason },
  ];
  return parts.filter(({ fields }) => fields.length > 0);
}
