import {
  CreateServiceToken,
  Grant,
  GrantPage,
  GrantParams,
  GrantRequest,
  ListGrantsQuery,
  NewServiceToken,
  ServiceTokenList,
  ServiceTokenParams,
} from '../../../../proto/http/access.ts';
import { limits } from '../../../../proto/limits.ts';
import { brokerErrors, describeRoute, writeErrors } from '../describe-route.ts';
import type { HttpApp, HttpEdge } from '../http-edge.ts';
import { withInstants } from '../instant.ts';
import { identityOf } from '../request-hooks.ts';

const tag = 'access';
const schemas = {
  listGrants: describeRoute(tag, {
    operationId: 'listGrants',
    summary: 'List grants',
    description: 'With `name`, lists the grants that apply to the queue, topic or subscription of that name.',
    permission: 'an admin, a user for their own `username`, or an owner for a `name` that they own',
    querystring: ListGrantsQuery,
    answers: { 200: { description: 'A page', schema: GrantPage } },
    errors: ['invalid_name', 'invalid_cursor', ...brokerErrors],
  }),
  grant: describeRoute(tag, {
    operationId: 'grant',
    summary: 'Grant a user rights to a name or a name pattern',
    description:
      'The rights replace an earlier grant for the same pattern. A grant for an exact name ends when the queue, topic or subscription of that name is deleted.',
    permission: 'an admin, or an owner for an exact name that they own',
    params: GrantParams,
    body: GrantRequest,
    answers: { 200: { description: 'Granted', schema: Grant } },
    errors: ['user_not_found', 'limit_reached', ...writeErrors],
  }),
  revoke: describeRoute(tag, {
    operationId: 'revoke',
    summary: 'Revoke a grant',
    description:
      'The grant ends at once, also for open calls. Messages that the user leased under it become ready again.',
    permission: 'an admin, or an owner for an exact name that they own',
    params: GrantParams,
    answers: { 204: { description: 'Revoked, or there was no such grant' } },
    errors: writeErrors,
  }),
  listTokens: describeRoute(tag, {
    operationId: 'listServiceTokens',
    summary: 'List your service tokens',
    permission: 'any signed-in user, but not with a service token',
    answers: { 200: { description: 'All your tokens, oldest first', schema: ServiceTokenList } },
    errors: brokerErrors,
  }),
  createToken: describeRoute(tag, {
    operationId: 'createServiceToken',
    summary: 'Create a service token for a program',
    description:
      'The token acts as you, limited to its rights and its name pattern. It ends when it expires or is deleted, and when an admin disables you or resets your password.',
    permission: 'any signed-in user, but not with a service token',
    body: CreateServiceToken,
    answers: { 201: { description: 'The token. It is shown only once', schema: NewServiceToken } },
    errors: ['invalid_name', 'limit_reached', ...writeErrors],
  }),
  deleteToken: describeRoute(tag, {
    operationId: 'deleteServiceToken',
    summary: 'Delete a service token, with immediate effect',
    permission: 'the user who created it, but not with a service token',
    params: ServiceTokenParams,
    answers: { 204: { description: 'Deleted' } },
    errors: ['token_not_found', ...writeErrors],
  }),
};

/** Adds the routes for grants and service tokens. */
export function accessRoutes(app: HttpApp, { auth: { grants, serviceTokens } }: HttpEdge): void {
  app.get('/v1/grants', { schema: schemas.listGrants }, async (request) => {
    const { username, limit = limits.pageLimitDefault, ...query } = request.query;
    const { items, cursor } = grants.list(identityOf(request), username, { ...query, limit });
    return { grants: items.map(withInstants), cursor };
  });

  app.put('/v1/grants/:username/:pattern', { schema: schemas.grant }, async (request) => {
    const { username, pattern } = request.params;
    return withInstants(await grants.put(identityOf(request), username, pattern, request.body.rights));
  });

  app.delete('/v1/grants/:username/:pattern', { schema: schemas.revoke }, async (request, reply) => {
    const { username, pattern } = request.params;
    await grants.remove(identityOf(request), username, pattern);
    return reply.code(204).send();
  });

  app.get('/v1/tokens', { schema: schemas.listTokens }, async (request) => {
    return { tokens: serviceTokens.list(identityOf(request)).map(withInstants) };
  });

  app.post('/v1/tokens', { schema: schemas.createToken }, async (request, reply) => {
    const options = { pattern: '*', lifetimeMs: limits.serviceTokenMsDefault, ...request.body };
    return reply.code(201).send(withInstants(await serviceTokens.create(identityOf(request), options)));
  });

  app.delete('/v1/tokens/:token', { schema: schemas.deleteToken }, async (request, reply) => {
    await serviceTokens.remove(identityOf(request), request.params.token);
    return reply.code(204).send();
  });
}
