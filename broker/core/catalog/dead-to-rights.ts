import { deadChainOf } from '../../../proto/options.ts';
import { isAllowed, storedActor } from './allowed.ts';
import type { CatalogFold } from './catalog-fold.ts';
import type { GroupRecord } from './catalog-record.ts';
import { may } from './may.ts';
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
  const setter = hasTokenEnded(catalog, token, now) ? undefined : storedActor(catalog, deadRoute?.setBy ?? '', token);
  // The option passes messages on, so it needs the same rights as a webhook.
  if (!maySetWebhook(catalog, setter, record) || !may(setter!, 'send', target)) return 'setter_has_no_right';
  const owner = storedActor(catalog, record.owner);
  if (!owner || !isAllowed(catalog, owner, 'receive', record)) return 'owner_may_not_receive';
  return may(owner, 'send', target) ? target : 'owner_may_not_send';
}
