import * as schemas from '../../../../proto/http/grants-and-tokens.ts';
import { PermissionsQuery, Rights, UserParams } from '../../../../proto/http/users.ts';
import { limits } from '../../../../proto/limits.ts';
import { withInstants } from '../bodies/timestamps.ts';
import { routeDefiner } from '../define-route.ts';
import { toListJson } from '../list-query.ts';

const route = routeDefiner('access');

/** The routes for grants and service tokens. */
export const grantAndTokenRoutes = [
  route('GET /v1/me/rights', 'myRights', {
    summary: 'List the actions that you may perform',
    description:
      'With `kind` and `name`, the list includes the actions on that queue, subscription or topic.',
    querystring: PermissionsQuery,
    responses: { 200: { description: 'Your permissions', schema: Rights } },
    errors: ['invalid_name', 'queue_not_found', 'subscription_not_found', 'topic_not_found'],
    handle: ({ router }, { identity, query }) => router.overview.rights(identity, query),
  }),

  route('GET /v1/access', 'explainAccess', {
    summary: 'Check whether a user may perform an action, and by which rule',
    permission: 'an admin, a user for their own `username`, or an owner for a `name` that they own',
    querystring: schemas.AccessQuery,
    responses: { 200: { description: 'The decisions', schema: schemas.AccessExplanation } },
    errors: ['user_not_found'],
    handle: ({ auth }, { identity, query }) => auth.grants.explain(identity, query),
  }),

  route('GET /v1/grants', 'listGrants', {
    summary: 'List grants',
    description:
      'With `name`, lists the grants that apply to the queue, topic or subscription of that name.',
    permission: 'an admin, a user for their own `username`, or an owner for a `name` that they own',
    querystring: schemas.ListGrantsQuery,
    responses: { 200: { description: 'A page', schema: schemas.GrantPage } },
    errors: ['invalid_name', 'invalid_cursor'],
    handle: ({ auth }, { identity, query: { username, ...query } }) =>
      toListJson(
        'grants',
        auth.grants.list(identity, username, { limit: limits.pageLimitDefault, ...query }),
      ),
  }),

  route('PUT /v1/grants/:username/:pattern', 'grant', {
    summary: 'Grant a user permissions on a name, a prefix or an address pattern',
    description:
      'The permissions replace an earlier grant for the same pattern. A grant for an exact name is removed when the queue, topic or subscription of that name is deleted. Write the slashes of an address pattern as `%2F`.',
    permission:
      'an admin, or an owner for an exact name that they own or for addresses in their topic',
    params: schemas.GrantParams,
    body: schemas.GrantRequest,
    responses: { 200: { description: 'Granted', schema: schemas.Grant } },
    errors: ['user_not_found', 'limit_reached'],
    handle: async ({ auth }, { identity, params, body }) =>
      withInstants(
        await auth.grants.put(identity, params.username, params.pattern, body.rights, body.owner),
      ),
  }),

  route('DELETE /v1/grants/:username/:pattern', 'revoke', {
    summary: 'Revoke a grant',
    description:
      'The permissions are revoked at once, also for open calls. Messages that the user leased under the grant become ready again.',
    permission:
      'an admin, or an owner for an exact name that they own or for addresses in their topic',
    params: schemas.GrantParams,
    responses: { 204: { description: 'Revoked, or there was no such grant' } },
    handle: ({ auth }, { identity, params }) =>
      auth.grants.remove(identity, params.username, params.pattern),
  }),

  route('GET /v1/tokens', 'listServiceTokens', {
    summary: 'List your service tokens',
    permission: 'any signed-in user, but not with a service token',
    responses: {
      200: { description: 'All your tokens, oldest first', schema: schemas.ServiceTokenList },
    },
    handle: ({ auth }, { identity }) => ({
      tokens: auth.serviceTokens.list(identity).map(withInstants),
    }),
  }),

  route('GET /v1/users/:name/tokens', 'listUserTokens', {
    summary: "List a user's service tokens",
    permission: 'an admin',
    params: UserParams,
    responses: {
      200: {
        description: 'All tokens of the user, oldest first',
        schema: schemas.ServiceTokenList,
      },
    },
    errors: ['user_not_found'],
    handle: async ({ auth }, { identity, params }) => {
      const tokens = await auth.listTokens(identity, params.name);
      return { tokens: tokens.map(withInstants) };
    },
  }),

  route('POST /v1/tokens', 'createServiceToken', {
    summary: 'Create a service token for a program',
    description:
      'The token acts as you, limited to its permissions and its pattern. It is valid until it expires or is deleted. It is also revoked when an admin disables you or resets your password.',
    permission: 'any signed-in user, but not with a service token',
    body: schemas.CreateServiceToken,
    responses: {
      201: { description: 'The token. It is shown only once', schema: schemas.NewServiceToken },
    },
    errors: ['invalid_name', 'limit_reached'],
    handle: async ({ auth }, { identity, body }) => {
      const options = { pattern: '*', lifetimeMs: limits.serviceTokenMsDefault, ...body };
      return withInstants(await auth.serviceTokens.create(identity, options));
    },
  }),

  route('DELETE /v1/tokens/:token', 'deleteServiceToken', {
    summary: 'Delete a service token, with immediate effect',
    description: 'Name it by its `id` or its `accessKeyId`.',
    permission: 'the user who created it, but not with a service token',
    params: schemas.ServiceTokenParams,
    responses: { 204: { description: 'Deleted' } },
    errors: ['token_not_found'],
    handle: ({ auth }, { identity, params }) => auth.serviceTokens.remove(identity, params.token),
  }),
];
