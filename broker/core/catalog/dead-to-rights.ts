import { sqsRulesFeatureLevel } from '../../../proto/feature-level.ts';
import type { IEntry } from '../../../proto/log-messages.ts';
import { arnLabel, deadChainOf } from '../../../proto/options.ts';
import type { CatalogFold } from './catalog-fold.ts';
import { definedAnew, type GroupRecord } from './catalog-record.ts';
import { may } from './may.ts';
import { isAllowed, storedActor } from './resource-access.ts';
import { hasTokenEnded, maySetWebhook } from './webhook-rights.ts';

/** The queue to which a record with `deadTo` moves its dead letters, or the reason why it may not. */
export function deadTargetOf(catalog: CatalogFold, record: GroupRecord, now: number) {
  const { deadTo = '', deadRoute } = record.options;
  const chain = deadChainOf(record.options, (name) => catalog.queues.get(name)?.options);
  if (record.kind === 'queue' && chain.has(record.name)) return 'cycle';
  const target = catalog.queues.get(deadTo);
  // Anybody may take the name of a deleted target.
  if (!target || (target.id !== deadRoute?.queueId && target.owner !== record.owner)) return 'queue_not_found';
  const token = deadRoute?.token || undefined;
  const hasEnded = !deadRoute?.isSqsPolicy && hasTokenEnded(catalog, token, now);
  const setter = hasEnded ? undefined : storedActor(catalog, deadRoute?.setBy ?? '', token);
  // The option passes messages on, so it needs the same rights as a webhook.
  if (!maySetWebhook(catalog, setter, record) || !may(setter!, 'send', target)) return 'setter_has_no_right';
  const owner = storedActor(catalog, record.owner);
  if (!owner || !isAllowed(catalog, owner, 'receive', record)) return 'owner_may_not_receive';
  return may(owner, 'send', target) ? target : 'owner_may_not_send';
}

/** Whether a record has a `deadTo` that cannot move letters, because a right or the target is missing. */
export const isDeadToStopped = (catalog: CatalogFold, record: GroupRecord, now: number): boolean =>
  record.options.deadTo !== undefined && typeof deadTargetOf(catalog, record, now) === 'string';

/** Whether SQS deliveries ignore a record's `maxAttempts`: nobody chose it, a RedrivePolicy has stopped, or the target is gone. */
export function sqsIgnoresMaxAttempts(catalog: CatalogFold, record: GroupRecord, now: number): boolean {
  const { deadTo, deadRoute, hasDefaultAttempts = false } = record.options;
  if (deadTo === undefined) return hasDefaultAttempts;
  const target = deadTargetOf(catalog, record, now);
  return deadRoute?.isSqsPolicy ? typeof target === 'string' : target === 'queue_not_found';
}

/** The ids of the tokens that set a RedrivePolicy. They stay after their expiry, so that they can still be revoked. */
export function tokensOfPolicies({ queues }: CatalogFold): ReadonlySet<string> {
  const routes = Array.from(queues.values(), ({ options }) => options.deadRoute);
  return new Set(routes.flatMap((route) => (route?.isSqsPolicy && route.token ? [route.token] : [])));
}

/** The entries that mark the older redrive policies when the feature level rises. A policy with an expired key stays stopped. */
export function markOlderPolicies(catalog: CatalogFold, level: number, now: number): IEntry[] {
  if (catalog.featureLevel >= sqsRulesFeatureLevel || level < sqsRulesFeatureLevel) return [];
  return [...catalog.queues.values()].flatMap((queue) => {
    const { deadTo, deadRoute, labels = '{}' } = queue.options;
    if (!deadTo || JSON.parse(labels)[arnLabel]?.split(/[/:]/).at(-1) !== deadTo) return [];
    const token = deadRoute?.token || undefined;
    const marked = definedAnew({
      ...queue,
      options: { ...queue.options, deadRoute: { ...deadRoute, isSqsPolicy: true } },
    });
    return hasTokenEnded(catalog, token, now) ? [{ sessionRemoved: { id: token! } }, marked] : marked;
  });
}
