// A webhook lives on the permissions of its owner and of the user or token that set its URL.

import type { IEntry } from '../../../../proto/log/protobuf-types.ts';
import type { WebhookStop } from '../../../../proto/shared/diagnosis/groups/health-facts.ts';
import { type GroupRecord, versionBumpEntry } from '../catalog-record.ts';
import type { CatalogState } from '../catalog-state.ts';
import type { AccessAction, Actor } from './authorize.ts';
import { isAllowed, storedActor } from './resource-access.ts';
import { delegationOf, setterProblem } from './run-as-permissions.ts';

function mayAll(
  catalog: CatalogState,
  actor: Actor | undefined,
  actions: readonly AccessAction[],
  record: GroupRecord,
) {
  return (
    actor !== undefined && actions.every((action) => isAllowed(catalog, actor, action, record))
  );
}

/**
 * Whether the actor may set the URL. Without `receive`, the permission to change options would be
 * enough to read messages.
 */
export const maySetWebhook = (
  catalog: CatalogState,
  actor: Actor | undefined,
  record: GroupRecord,
): boolean => mayAll(catalog, actor, ['alter', 'receive'], record);

/** The reason why a webhook may not push. Undefined if it may, or if the record has no webhook. */
export function webhookStopReason(
  catalog: CatalogState,
  record: GroupRecord,
  now: number,
): WebhookStop | undefined {
  const { owner } = record;
  const order = delegationOf(catalog, record, 'webhook');
  if (order === undefined) {
    return undefined;
  }
  if (!mayAll(catalog, storedActor(catalog, owner, undefined), ['receive'], record)) {
    return { owner };
  }
  const problem = setterProblem(catalog, order, now, (setter) =>
    maySetWebhook(catalog, setter, record),
  );
  return (
    problem && {
      owner,
      setBy: order.setBy!,
      ...(problem === 'token_ended' && { endedToken: order.token! }),
    }
  );
}

/**
 * The entry that records the owner as the user who set a webhook's URL. Undefined if none is
 * needed.
 */
export function ownerAsSetter(catalog: CatalogState, id: number): IEntry | undefined {
  const record = catalog.groupById(id);
  const webhook = record?.options.webhook;
  if (!webhook || webhook.setBy) {
    return undefined;
  }
  return versionBumpEntry({
    ...record,
    options: { ...record.options, webhook: { ...webhook, setBy: record.owner } },
  });
}
