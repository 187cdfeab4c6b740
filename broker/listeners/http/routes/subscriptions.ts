import {
  ListSubscriptionsQuery,
  PutSubscription,
  SeekRequest,
  SeekResult,
  Subscription,
  SubscriptionOptionsPatch,
  SubscriptionPage,
  type SubscriptionStart,
} from '../../../../proto/http/subscriptions.ts';
import type { SubscriptionView } from '../../../router/router.ts';
import { brokerErrors, describeRoute, GroupParams, writeErrors } from '../describe-route.ts';
import type { HttpApp, HttpEdge } from '../http-edge.ts';
import { toInstant, withInstants } from '../instant.ts';
import { toListGroups, toListPlace } from '../list-query.ts';
import { identityOf } from '../request-hooks.ts';

const owner = 'the owner of the subscription or an admin';
const tag = 'subscriptions';

const inputErrors = ['invalid_name', 'invalid_filter', 'invalid_start', 'invalid_options'] as const;

const schemas = {
  put: describeRoute(tag, {
    operationId: 'putSubscription',
    summary: 'Subscribe: create a subscription, or change its options',
    description:
      'The subscription gets every matching message that is accepted after the answer. If the filter begins with a name, that topic must exist. If it begins with a wildcard, it covers all present and future topics except private ones. A subscription to a private topic is always private.',
    permission: 'any signed-in user, who becomes its owner',
    params: GroupParams,
    body: PutSubscription,
    answers: {
      200: { description: 'The subscription existed, and its options were updated', schema: Subscription },
      201: { description: 'Created', schema: Subscription },
    },
    errors: [...inputErrors, 'topic_not_found', 'subscription_exists', 'limit_reached', ...writeErrors],
  }),
  list: describeRoute(tag, {
    operationId: 'listSubscriptions',
    summary: 'List subscriptions by name',
    querystring: ListSubscriptionsQuery,
    answers: { 200: { description: 'A page', schema: SubscriptionPage } },
    errors: ['invalid_cursor', ...brokerErrors],
  }),
  get: describeRoute(tag, {
    operationId: 'getSubscription',
    summary: 'A subscription: filter, options, counts, rates',
    params: GroupParams,
    answers: { 200: { description: 'The subscription', schema: Subscription } },
    errors: ['invalid_name', 'subscription_not_found', ...brokerErrors],
  }),
  update: describeRoute(tag, {
    operationId: 'updateSubscription',
    summary: 'Change options of a subscription',
    permission: owner,
    params: GroupParams,
    body: SubscriptionOptionsPatch,
    answers: { 200: { description: 'The updated subscription', schema: Subscription } },
    errors: ['invalid_name', 'invalid_options', 'subscription_not_found', ...writeErrors],
  }),
  seek: describeRoute(tag, {
    operationId: 'seekSubscription',
    summary: 'Move a subscription to another position',
    description:
      'Unsettled messages before the position are dropped with the reason `seek`, even leased ones. Settled messages after it are delivered again, ahead of later ones. Each counts as a new message: its attempts start again, and any deadline counts from its original publish time. Dead letters stay. The call returns when the seek is done. A partition that `offsets` does not name is not moved.',
    permission: owner,
    params: GroupParams,
    body: SeekRequest,
    answers: { 200: { description: 'The number of dropped and redelivered messages', schema: SeekResult } },
    errors: ['invalid_name', 'invalid_start', 'subscription_not_found', 'seek_in_progress', ...writeErrors],
  }),
  delete: describeRoute(tag, {
    operationId: 'deleteSubscription',
    summary: 'Cancel a subscription',
    description: 'Its messages are dropped.',
    permission: owner,
    params: GroupParams,
    answers: { 204: { description: 'Cancelled' } },
    errors: ['invalid_name', 'subscription_not_found', ...writeErrors],
  }),
};

const toJson = (view: SubscriptionView): Subscription => ({
  ...withInstants(view),
  start: toStartJson(view.start),
  partitions: [...view.partitions],
});

const toStartJson = (start: SubscriptionView['start']): SubscriptionStart =>
  typeof start === 'object' && 'time' in start ? { time: toInstant(start.time) } : start;

const fromStartJson = (start: SubscriptionStart): SubscriptionView['start'] =>
  typeof start === 'object' && 'time' in start ? { time: Date.parse(start.time) } : start;

/** Adds the routes that manage subscriptions. `group.ts` has the routes for their messages. */
export function subscriptionRoutes(app: HttpApp, { router }: HttpEdge): void {
  app.put('/v1/subscriptions/:name', { schema: schemas.put }, async (request, reply) => {
    const { filter, start, ...options } = request.body;
    const reading = { filter, ...(start === undefined ? {} : { start: fromStartJson(start) }) };
    const { name } = request.params;
    const { isNew, view } = await router.subscriptions.put(identityOf(request), name, reading, options);
    return reply.code(isNew ? 201 : 200).send(toJson(view));
  });

  app.get('/v1/subscriptions', { schema: schemas.list }, async (request): Promise<SubscriptionPage> => {
    const identity = identityOf(request);
    const { items, ...page } = await router.subscriptions.list(identity, toListGroups(request.query, identity));
    return { subscriptions: items.map(toJson), ...toListPlace(page) };
  });

  app.get('/v1/subscriptions/:name', { schema: schemas.get }, async (request) =>
    toJson(await router.subscriptions.get(identityOf(request), request.params.name)),
  );

  app.patch('/v1/subscriptions/:name', { schema: schemas.update }, async (request) =>
    toJson(await router.subscriptions.update(identityOf(request), request.params.name, request.body)),
  );

  app.post('/v1/subscriptions/:name/seek', { schema: schemas.seek }, (request) =>
    router.subscriptions.seek(identityOf(request), request.params.name, fromStartJson(request.body.to)),
  );

  app.delete('/v1/subscriptions/:name', { schema: schemas.delete }, async (request, reply) => {
    await router.subscriptions.delete(identityOf(request), request.params.name);
    return reply.code(204).send();
  });
}
