// The parts of a queue's or subscription's view that depend on the caller.

import type { Actor } from '../../core/catalog/access/authorize.ts';
import { isDeadToOutdated } from '../../core/catalog/access/dead-letter-permissions.ts';
import { isForeign } from '../../core/catalog/access/resource-access.ts';
import { delegationOf, replacesToken } from '../../core/catalog/access/run-as-permissions.ts';
import { maySetWebhook, webhookStopReason } from '../../core/catalog/access/webhook-permissions.ts';
import type { GroupRecord, TopicRecord } from '../../core/catalog/catalog-record.ts';
import type { NodeRuntime } from '../../runtime/node-runtime.ts';
import type { GroupView } from '../lists/view-types.ts';
import { hiddenPath } from './webhook-options.ts';

type CallerFields = Pick<
  GroupView,
  'foreign' | 'webhookStopped' | 'tokenOutdated' | 'deadToOutdated'
>;

/**
 * Returns a definition as the actor sees it, with the state of its webhook and `deadTo`. A URL's
 * path and the headers need a permission.
 */
export function definitionSeenBy<R extends GroupRecord | TopicRecord>(
  runtime: NodeRuntime,
  actor: Actor,
  record: R,
): R {
  if (record.kind === 'topic') {
    return record;
  }
  const catalog = runtime.catalog.log.state;
  const { webhook, deadRoute } = record.options;
  const foreign = isForeign(actor, record);
  // Only SQS takes a RedrivePolicy over. Set over REST, it would stop at its token's expiry.
  const deadToOutdated =
    !deadRoute?.isSqsPolicy && isDeadToOutdated(catalog, actor, record, runtime.now);
  if (!webhook) {
    return foreign || deadToOutdated ? { ...record, foreign, deadToOutdated } : record;
  }
  const { origin, href } = new URL(webhook.url);
  const hidden = {
    ...webhook,
    url: href === `${origin}/` ? webhook.url : origin + hiddenPath,
    headers: undefined,
  };
  const maySet = maySetWebhook(catalog, actor, record);
  const options = { ...record.options, webhook: maySet ? webhook : hidden };
  const tokenOutdated =
    maySet && replacesToken(catalog, actor, delegationOf(catalog, record, 'webhook'));
  const webhookStopped = webhookStopReason(catalog, record, runtime.now);
  return { ...record, options, foreign, webhookStopped, tokenOutdated, deadToOutdated };
}

/** The fields of a view that come from a record which `definitionSeenBy` has returned. */
export function callerFieldsOf(record: GroupRecord & CallerFields) {
  const { options, foreign, webhookStopped, tokenOutdated, deadToOutdated } = record;
  const { setBy, headers } = options.webhook ?? {};
  return {
    ...(foreign && { foreign }),
    ...(setBy && { webhookSetBy: setBy }),
    ...(headers && { webhookHeaderNames: headers.map(({ name }) => name) }),
    ...(webhookStopped && { webhookStopped }),
    ...(tokenOutdated && { tokenOutdated }),
    ...(deadToOutdated && { deadToOutdated }),
  };
}
