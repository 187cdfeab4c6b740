import type { FastifyReply } from 'fastify';
import type { ErrorCode } from '../../../../proto/error-catalogue.ts';
import {
  BrowsePage,
  BrowseQuery,
  Deliveries,
  ReceiveRequest,
  RedriveRequest,
  RedriveResult,
  SettleRequest,
  SettleResults,
} from '../../../../proto/http/messages.ts';
import { ConsumerList, PurgeRequest, PurgeResult } from '../../../../proto/http/queues.ts';
import { limits } from '../../../../proto/limits.ts';
import { checkSettle } from '../../../router/input-checks.ts';
import type * as api from '../../../router/router.ts';
import {
  brokerErrors,
  describeRoute,
  type GroupKind,
  GroupMessageParams,
  GroupParams,
  groupKinds,
  writeErrors,
} from '../describe-route.ts';
import { leasesOf } from '../events/event-streams.ts';
import type { HttpApp, HttpEdge } from '../http-edge.ts';
import { withInstants } from '../instant.ts';
import { browsePageJson, deliveriesJson } from '../message-json.ts';
import { identityOf } from '../request-hooks.ts';
import { eventRoutes } from './events.ts';

function receiveSchemas({ noun, Noun, tag, notFound }: GroupKind) {
  const errors = ['invalid_name', notFound] as const;
  return {
    receive: describeRoute(tag, {
      operationId: `receiveFrom${Noun}`,
      summary: `Receive messages of a ${noun}`,
      description:
        'Waits up to `waitMs` for at least one message. An empty list means that none came in time, that the session or token ended, or that the node is shutting down. If the consumer disconnects before the answer is sent, its messages go to the next consumer without counting an attempt.',
      params: GroupParams,
      body: ReceiveRequest,
      answers: { 200: { description: 'At most `max` messages, leased to the caller', schema: Deliveries } },
      errors: [...errors, 'limit_reached', ...brokerErrors],
    }),
    settle: describeRoute(tag, {
      operationId: `settle${Noun}`,
      summary: `Settle messages of a ${noun}: ack, nack, reject, extend, release`,
      description:
        'One result per lease, in the order ack, nack, reject, extend, release. A lease that has ended is `stale_lease` and changes nothing for the others.',
      permission: 'the holder of the leases',
      params: GroupParams,
      body: SettleRequest,
      answers: { 200: { description: 'A result per lease', schema: SettleResults } },
      errors: [...errors, ...writeErrors],
    }),
    consumers: describeRoute(tag, {
      operationId: `list${Noun}Consumers`,
      summary: `List the consumers of a ${noun}`,
      params: GroupParams,
      answers: { 200: { description: 'Consumers that wait or hold leases', schema: ConsumerList } },
      errors: [...errors, ...brokerErrors],
    }),
  };
}

function storedSchemas({ noun, Noun, tag, notFound }: GroupKind) {
  const errors = ['invalid_name', notFound] as const;
  const busy: ErrorCode[] = noun === 'queue' ? ['limit_reached'] : ['limit_reached', 'seek_in_progress'];
  const owner = `the owner of the ${noun} or an admin`;
  return {
    browse: describeRoute(tag, {
      operationId: `browse${Noun}`,
      summary: `Look at the messages of a ${noun} without consuming them`,
      description: `Selects messages by \`state\` (default \`ready\`) and by content (\`search\`). A page has at most ${limits.browsePayloadsMax} messages. Continue while there is a cursor, even after an empty page.`,
      params: GroupParams,
      querystring: BrowseQuery,
      answers: { 200: { description: 'A page', schema: BrowsePage } },
      errors: [...errors, 'invalid_search', 'invalid_cursor', ...brokerErrors],
    }),
    deleteMessage: describeRoute(tag, {
      operationId: `delete${Noun}Message`,
      summary: `Drop one message of a ${noun}`,
      permission: owner,
      params: GroupMessageParams,
      answers: { 204: { description: 'Dropped' } },
      errors: [...errors, 'invalid_message_id', 'message_not_found', 'message_gone', ...writeErrors],
    }),
    redrive: describeRoute(tag, {
      operationId: `redrive${Noun}`,
      summary: `Make dead letters of a ${noun} ready again`,
      description:
        'Redrives the dead letters in `ids`, or all of them. They are ready at once, even if they were not due yet.',
      permission: owner,
      params: GroupParams,
      body: RedriveRequest,
      answers: { 200: { description: 'The number of messages', schema: RedriveResult } },
      errors: [...errors, 'invalid_message_id', 'message_not_found', 'not_dead', ...busy, ...writeErrors],
    }),
    purge: describeRoute(tag, {
      operationId: `purge${Noun}`,
      summary: `Drop all messages of a ${noun}`,
      permission: owner,
      params: GroupParams,
      body: PurgeRequest,
      answers: { 200: { description: 'The number of messages', schema: PurgeResult } },
      errors: [...errors, ...writeErrors],
    }),
  };
}

function pauseSchemas({ noun, Noun, tag, notFound }: GroupKind) {
  const facts = { permission: `the owner of the ${noun} or an admin`, params: GroupParams } as const;
  const errors = ['invalid_name', notFound, ...writeErrors] as const;
  return {
    pause: describeRoute(tag, {
      ...facts,
      operationId: `pause${Noun}`,
      summary: `Pause delivery from a ${noun}`,
      description: 'Sending and settling still work. Consumers wait.',
      answers: { 204: { description: 'Paused' } },
      errors,
    }),
    resume: describeRoute(tag, {
      ...facts,
      operationId: `resume${Noun}`,
      summary: `Resume delivery from a ${noun}`,
      answers: { 204: { description: 'Resumed' } },
      errors,
    }),
  };
}

/** Calls back if the connection closes before the whole response was flushed. A later loss shows only as an expired lease. */
function onUnsent({ raw }: FastifyReply, callback: () => void): void {
  raw.once('close', callback).once('finish', () => raw.off('close', callback));
}

function toSettleResults(request: api.SettleRequest, results: readonly api.SettleResult[]) {
  const leases = leasesOf(request);
  return results.map((result, index) => {
    if ('error' in result) return { lease: leases[index], error: result.error };
    return result.outcome === 'extended' ? withInstants(result) : result;
  });
}

function receiveRoutes(app: HttpApp, edge: HttpEdge, kind: GroupKind): void {
  const calls = edge.router[kind.tag];
  const schemas = receiveSchemas(kind);

  app.post(`/v1/${kind.tag}/:name/receive`, { schema: schemas.receive }, async (request, reply) => {
    const identity = identityOf(request);
    const { name: group } = request.params;
    const { max = 1, waitMs = 0, leaseMs, consumer = identity.user, payloadText } = request.body;
    using call = edge.waiting.begin(reply, identity, waitMs);
    const deliveries = await calls.receive(identity, group, { max, waitMs, leaseMs, consumer }, call.signal);
    // Releasing counts no attempt, and spares the next consumer the wait for the lease to expire.
    const release = async () => {
      const leases = deliveries.map(({ lease }) => lease);
      try {
        await calls.settle(identity, group, checkSettle({ release: leases }));
      } catch (err) {
        edge.log.warn({ err, group, leases: leases.length }, 'undelivered messages stay leased until their lease ends');
      }
    };
    const { aborted } = call.signal;
    if (deliveries.length > 0 && aborted) await release();
    else if (deliveries.length > 0) onUnsent(reply, release);
    return reply.type('application/json').send(deliveriesJson(aborted ? [] : deliveries, payloadText));
  });

  app.post(`/v1/${kind.tag}/:name/settle`, { schema: schemas.settle }, async (request) => {
    const settle = checkSettle(request.body);
    const results = await calls.settle(identityOf(request), request.params.name, settle);
    edge.streams.settled(settle, results);
    for (const result of results) if ('error' in result) edge.metrics.refusedItems(result.error.code, 1);
    return { results: toSettleResults(settle, results) };
  });

  app.get(`/v1/${kind.tag}/:name/consumers`, { schema: schemas.consumers }, async (request) => {
    const consumers = await calls.consumers(identityOf(request), request.params.name);
    return { consumers: consumers.map(withInstants) };
  });
}

function storedRoutes(app: HttpApp, { router }: HttpEdge, kind: GroupKind): void {
  const calls = router[kind.tag];
  const schemas = storedSchemas(kind);

  app.get(`/v1/${kind.tag}/:name/messages`, { schema: schemas.browse }, async (request, reply) => {
    const { state = 'ready', limit = limits.browsePayloadsMax, search, cursor, payloadText } = request.query;
    const page = await calls.browse(identityOf(request), request.params.name, {
      state,
      ...(search === undefined ? {} : { search }),
      limit: Math.min(limit, limits.browsePayloadsMax),
      ...(cursor === undefined ? {} : { cursor }),
    });
    return reply.type('application/json').send(browsePageJson(page, payloadText));
  });

  app.delete(`/v1/${kind.tag}/:name/messages/:id`, { schema: schemas.deleteMessage }, async (request, reply) => {
    await calls.deleteMessage(identityOf(request), request.params.name, request.params.id);
    return reply.code(204).send();
  });

  app.post(`/v1/${kind.tag}/:name/redrive`, { schema: schemas.redrive }, (request) =>
    calls.redrive(identityOf(request), request.params.name, request.body.ids),
  );

  app.post(`/v1/${kind.tag}/:name/purge`, { schema: schemas.purge }, (request) =>
    calls.purge(identityOf(request), request.params.name, request.body.scope ?? 'waiting'),
  );
}

function pauseRoutes(app: HttpApp, { router }: HttpEdge, kind: GroupKind): void {
  const calls = router[kind.tag];
  const schemas = pauseSchemas(kind);

  for (const verb of ['pause', 'resume'] as const) {
    app.post(`/v1/${kind.tag}/:name/${verb}`, { schema: schemas[verb] }, async (request, reply) => {
      await calls.pause(identityOf(request), request.params.name, verb === 'pause');
      return reply.code(204).send();
    });
  }
}

/** Adds the routes that queues and subscriptions have in common. */
export function groupRoutes(app: HttpApp, edge: HttpEdge): void {
  for (const kind of groupKinds) {
    receiveRoutes(app, edge, kind);
    storedRoutes(app, edge, kind);
    pauseRoutes(app, edge, kind);
    eventRoutes(app, edge, kind);
  }
}
