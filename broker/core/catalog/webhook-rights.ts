// A webhook lives on the rights of its owner and of the user or token that set its URL.
import { teamsFeatureLevel } from '../../../proto/feature-level.ts';
import type { IEntry } from '../../../proto/log-messages.ts';
import type { WebhookStop } from '../../../proto/verdict.ts';
import type { CatalogFold } from './catalog-fold.ts';
import { definedAnew, type GroupRecord } from './catalog-record.ts';
import type { Action, Actor } from './may.ts';
import { isAllowed, storedActor } from './resource-access.ts';

function mayAll(catalog: CatalogFold, actor: Actor | undefined, actions: readonly Action[], record: GroupRecord) {
  return actor !== undefined && actions.every((action) => isAllowed(catalog, actor, action, record));
}

/** Whether the actor may set the URL. Without `receive`, the right to change options would be enough to read messages. */
export const maySetWebhook = (catalog: CatalogFold, actor: Actor | undefined, record: GroupRecord): boolean =>
  mayAll(catalog, actor, ['alter', 'receive'], record);

/** Whether a token was deleted or has expired. An expired token stays in the catalog until the next sweep. */
export const hasTokenEnded = ({ sessions }: CatalogFold, token: string | undefined, now: number): boolean =>
  token !== undefined && (sessions.get(token)?.expiresAt ?? 0) <= now;

/** Whether the actor has a newer token of the same user, with the same name or with at least as long a life. */
export function replacesToken({ sessions }: CatalogFold, actor: Actor, id: string | undefined): boolean {
  const old = id && sessions.get(id);
  const own = actor.token && sessions.get(actor.token.id);
  if (!old || !own || own.user !== old.user || own.offset <= old.offset) return false;
  return own.token?.name === old.token?.name || own.expiresAt >= old.expiresAt;
}

/** The reason why a webhook may not push. Undefined if it may, or if the record has no webhook. */
export function webhookStop(catalog: CatalogFold, record: GroupRecord, now: number): WebhookStop | undefined {
  const { owner, options } = record;
  if (options.webhook === undefined) return undefined;
  const { setBy, token } = options.webhook;
  if (!mayAll(catalog, storedActor(catalog, owner, undefined), ['receive'], record)) return { owner };
  if (setBy === undefined) return undefined;
  if (hasTokenEnded(catalog, token, now)) return { owner, setBy, endedToken: token! };
  return maySetWebhook(catalog, storedActor(catalog, setBy, token), record) ? undefined : { owner, setBy };
}

/** The entry that records the owner as the user who set a webhook's URL. Undefined if none is needed or possible. */
export function ownerAsSetter(catalog: CatalogFold, id: number): IEntry | undefined {
  const record = catalog.groupById(id);
  const webhook = record?.options.webhook;
  if (!webhook || webhook.setBy || catalog.featureLevel < teamsFeatureLevel) return undefined;
  return definedAnew({ ...record, options: { ...record.options, webhook: { ...webhook, setBy: record.owner } } });
}
