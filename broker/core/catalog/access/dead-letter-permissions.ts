import type { IEntry } from '../../../../proto/log/protobuf-types.ts';
import { arnLabel, deadChainOf } from '../../../../proto/options.ts';
import { type GroupRecord, type QueueRecord, versionBumpEntry } from '../catalog-record.ts';
import type { CatalogState } from '../catalog-state.ts';
import { type Actor, may } from './authorize.ts';
import { isAllowed, storedActor } from './resource-access.ts';
import { delegationOf, hasTokenEnded, replacesToken, setterProblem } from './run-as-permissions.ts';
import { maySetWebhook } from './webhook-permissions.ts';

/**
 * Whether the actor may move dead letters to `target`. That passes messages on, so it needs the
 * permissions of a webhook too.
 */
const maySetDeadTo = (
  catalog: CatalogState,
  actor: Actor,
  record: GroupRecord,
  target: QueueRecord,
) => maySetWebhook(catalog, actor, record) && may(actor, 'send', target);

/**
 * The queue to which a record with `deadTo` moves its dead letters, or the reason why it may not.
 */
export function deadTargetOf(catalog: CatalogState, record: GroupRecord, now: number) {
  const { deadTo = '', deadRoute } = record.options;
  const chain = deadChainOf(record.options, (name) => catalog.queues.get(name)?.options);
  if (record.kind === 'queue' && chain.has(record.name)) {
    return 'cycle';
  }
  const target = catalog.queues.get(deadTo);
  // Anybody may take the name of a deleted target.
  if (!target || (target.id !== deadRoute?.queueId && target.owner !== record.owner)) {
    return 'queue_not_found';
  }
  const hasPermissions = (setter: Actor) => maySetDeadTo(catalog, setter, record, target);
  if (setterProblem(catalog, delegationOf(catalog, record, 'dead_to')!, now, hasPermissions)) {
    return 'setter_has_no_right';
  }
  const owner = storedActor(catalog, record.owner);
  if (!owner || !isAllowed(catalog, owner, 'receive', record)) {
    return 'owner_may_not_receive';
  }
  return may(owner, 'send', target) ? target : 'owner_may_not_send';
}

/**
 * Whether the actor should take a record's `deadTo` over, by setting it again. That ties it to
 * today's queue of the name, so it is never due for a queue that another user has created in place
 * of the target.
 */
export function isDeadToOutdated(
  catalog: CatalogState,
  actor: Actor,
  record: GroupRecord,
  now: number,
): boolean {
  const target = catalog.queues.get(record.options.deadTo ?? '');
  if (!target || !maySetDeadTo(catalog, actor, record, target)) {
    return false;
  }
  const problem = deadTargetOf(catalog, record, now);
  if (problem === 'queue_not_found') {
    return target.owner === actor.user;
  }
  if (problem === 'cycle') {
    return false;
  }
  return (
    problem === 'setter_has_no_right' ||
    replacesToken(catalog, actor, delegationOf(catalog, record, 'dead_to'))
  );
}

/**
 * Whether a record has a `deadTo` that cannot move letters, because a permission or the target is
 * missing.
 */
export const isDeadToStopped = (catalog: CatalogState, record: GroupRecord, now: number): boolean =>
  record.options.deadTo !== undefined && typeof deadTargetOf(catalog, record, now) === 'string';

/**
 * Whether SQS deliveries ignore a record's `maxAttempts`: nobody chose it, a RedrivePolicy has
 * stopped, or the target is gone.
 */
export function sqsIgnoresMaxAttempts(
  catalog: CatalogState,
  record: GroupRecord,
  now: number,
): boolean {
  const { deadTo, deadRoute, hasDefaultAttempts = false } = record.options;
  if (deadTo === undefined) {
    return hasDefaultAttempts;
  }
  const target = deadTargetOf(catalog, record, now);
  return deadRoute?.isSqsPolicy ? typeof target === 'string' : target === 'queue_not_found';
}

/**
 * The ids of the tokens that set a RedrivePolicy. They stay after their expiry, so that they can
 * still be revoked.
 */
export function tokensOfPolicies({ queues }: CatalogState): ReadonlySet<string> {
  const routes = Array.from(queues.values(), ({ options }) => options.deadRoute);
  return new Set(
    routes.flatMap((route) => (route?.isSqsPolicy && route.token ? [route.token] : [])),
  );
}

/** The feature level from which a redrive policy is stored with `isSqsPolicy`. */
const markedPoliciesLevel = 6;

/**
 * The entries that mark the older redrive policies when the feature level rises. A policy with an
 * expired key stays stopped.
 */
export function markOlderPolicies(catalog: CatalogState, level: number, now: number): IEntry[] {
  if (catalog.featureLevel >= markedPoliciesLevel || level < markedPoliciesLevel) {
    return [];
  }
  return [...catalog.queues.values()].flatMap((queue) => {
    const { deadTo, deadRoute, labels = '{}' } = queue.options;
    if (!deadTo || JSON.parse(labels)[arnLabel]?.split(/[/:]/).at(-1) !== deadTo) {
      return [];
    }
    const token = deadRoute?.token || undefined;
    const marked = versionBumpEntry({
      ...queue,
      options: { ...queue.options, deadRoute: { ...deadRoute, isSqsPolicy: true } },
    });
    return hasTokenEnded(catalog, token, now)
      ? [{ sessionRemoved: { id: token! } }, marked]
      : marked;
  });
}
