import * as schemas from '../../../../proto/http/subscriptions.ts';
import { parseTime } from '../../../../proto/shared/text/parse-time.ts';
import type { SubscriptionView } from '../../../router/lists/view-types.ts';
import { toInstant, withInstants } from '../bodies/timestamps.ts';
import { routeDefiner } from '../define-route.ts';
import { toListJson, toListQuery } from '../list-query.ts';
import { announceProcess } from './groups.ts';

const route = routeDefiner('subscriptions');
const owner = 'the owner of the subscription or an admin';
const inputErrors = [
  'invalid_filter',
  'invalid_start',
  'invalid_options',
  'forbidden_address',
] as const;

/** The REST routes that create, list, change, seek and delete subscriptions. */
export const subscriptionRoutes = [
  route('PUT /v1/subscriptions/:name', 'putSubscription', {
    summary: 'Subscribe: create a subscription, or change its options',
    description:
      'The subscription gets every matching message that is accepted after the response. If the filter begins with a name, that topic must exist. If it begins with a wildcard, it covers all present and future topics except private ones. A subscription to a private topic is always private. Give `filter` or `filters`. An existing subscription must have the same filters, in any order: PATCH changes them.',
    permission: 'any signed-in user, who becomes its owner',
    body: schemas.PutSubscription,
    responses: {
      200: {
        description: 'The subscription existed, and its options were updated',
        schema: schemas.Subscription,
      },
      201: { description: 'Created', schema: schemas.Subscription },
    },
    errors: [
      ...inputErrors,
      'topic_not_found',
      'subscription_exists',
      'limit_reached',
      'quota_exceeded',
    ],
    handle: async (
      { router },
      { identity, params, body: { filter, filters, start, ...options } },
      reply,
    ) => {
      const reading = { filter, filters, ...(start && { start: fromStartJson(start) }) };
      const { isNew, view } = await router.subscriptions.put(
        identity,
        params.name,
        reading,
        options,
      );
      if (isNew) {
        reply.code(201);
      }
      return toJson(view);
    },
  }),

  route('GET /v1/subscriptions', 'listSubscriptions', {
    summary: 'List subscriptions',
    querystring: schemas.ListSubscriptionsQuery,
    responses: { 200: { description: 'A page', schema: schemas.SubscriptionPage } },
    errors: ['invalid_search', 'invalid_cursor'],
    handle: async ({ router }, { identity, query }) =>
      toListJson(
        'subscriptions',
        await router.subscriptions.list(identity, toListQuery(query, identity)),
        toJson,
      ),
  }),

  route('GET /v1/subscriptions/:name', 'getSubscription', {
    summary: 'A subscription: filters, options, counts, rates',
    responses: { 200: { description: 'The subscription', schema: schemas.Subscription } },
    handle: async ({ router }, { identity, params }, reply) => {
      announceProcess(reply);
      return toJson(await router.subscriptions.get(identity, params.name));
    },
  }),

  route('PATCH /v1/subscriptions/:name', 'updateSubscription', {
    summary: 'Change filters or options of a subscription',
    description:
      '`filters` replaces all filters, within their topic. It applies to every message that is accepted after the response, and the backlog stays. You must be allowed to consume the old and the new filters, and the owner the new ones. `filter` alone replaces only a single filter. A filter that begins with a wildcard cannot be changed.',
    permission: owner,
    body: schemas.SubscriptionOptionsPatch,
    responses: { 200: { description: 'The updated subscription', schema: schemas.Subscription } },
    errors: [
      'invalid_filter',
      'invalid_options',
      'forbidden_address',
      'limit_reached',
      'quota_exceeded',
    ],
    handle: async ({ router }, { identity, params, body }) =>
      toJson(await router.subscriptions.update(identity, params.name, body)),
  }),

  route('POST /v1/subscriptions/:name/seek', 'seekSubscription', {
    summary: 'Move a subscription to another position',
    description:
      'Unsettled messages before the position are dropped with the reason `seek`, even leased ones. Settled messages after it are delivered again, ahead of later ones. Each counts as a new message: its attempts start again, and any deadline counts from its original publish time. Dead letters stay. The call returns when the seek is done. A partition that `offsets` does not name is not moved.',
    permission: owner,
    body: schemas.SeekRequest,
    responses: {
      200: {
        description: 'The number of dropped and redelivered messages',
        schema: schemas.SeekResult,
      },
    },
    errors: ['invalid_start', 'seek_in_progress'],
    handle: ({ router }, { identity, params, body }) =>
      router.subscriptions.seek(identity, params.name, fromStartJson(body.to)),
  }),

  route('DELETE /v1/subscriptions/:name', 'deleteSubscription', {
    summary: 'Cancel a subscription',
    description: 'Its messages are dropped.',
    permission: owner,
    responses: { 204: { description: 'Cancelled' } },
    handle: ({ router }, { identity, params }) =>
      router.subscriptions.delete(identity, params.name),
  }),
];

const toJson = (view: SubscriptionView) => ({
  ...withInstants(view),
  start: toStartJson(view.start),
});

const toStartJson = (start: SubscriptionView['start']): schemas.SubscriptionStart =>
  typeof start === 'object' && 'time' in start ? { time: toInstant(start.time) } : start;

const fromStartJson = (start: schemas.SubscriptionStart): SubscriptionView['start'] =>
  typeof start === 'object' && 'time' in start ? { time: parseTime(start.time) } : start;
