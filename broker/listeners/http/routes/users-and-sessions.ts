import * as schemas from '../../../../proto/http/users.ts';
import type { IssuedTokens } from '../../../auth/auth-interface.ts';
import { withInstants } from '../bodies/timestamps.ts';
import { routeDefiner } from '../define-route.ts';
import { toListJson, toListQuery } from '../list-query.ts';
import { isLocalRequest } from '../local-request.ts';
import { restOrigin } from '../report-refusals.ts';
import { bearerToken } from '../request-middleware.ts';

const route = routeDefiner('users');

const toTokensJson = ({ accessToken, expiresAt, refreshToken }: IssuedTokens) =>
  withInstants({ accessToken, expiresAt, refreshToken });

/** The body limit for credentials. An anonymous caller must not make the node read 16 MiB. */
const smallBody = { bodyLimit: 16 * 1024 };

/** The routes for sessions and user accounts. */
export const userRoutes = [
  route('POST /v1/users', 'register', {
    summary: 'Register',
    permission: 'anyone while registration is open; otherwise an admin, for others',
    token: 'optional',
    body: schemas.Credentials,
    responses: { 201: { description: 'Registered', schema: schemas.User } },
    errors: ['weak_password', 'registration_closed', 'user_exists', 'limit_reached'],
    options: smallBody,
    async handle({ auth }, { identity, body: { username, password }, raw }) {
      const caller = { isLocal: isLocalRequest(raw) };
      return withInstants(await auth.register(username, password, identity ?? undefined, caller));
    },
  }),

  route('POST /v1/imported-users', 'importUser', {
    summary: 'Create a user with a Mosquitto password hash',
    description:
      'An existing user is never changed. A password under 8 bytes works only over MQTT.',
    permission: 'an admin',
    body: schemas.ImportedUser,
    responses: { 201: { description: 'Created', schema: schemas.User } },
    errors: ['user_exists', 'limit_reached'],
    options: smallBody,
    handle: async ({ auth }, { identity, body }) =>
      withInstants(await auth.importUser(identity, body.username, body.passwordHash)),
  }),

  route('POST /v1/sessions', 'logIn', {
    summary: 'Log in',
    permission: 'anyone with a user name and its password',
    token: 'none',
    body: schemas.Credentials,
    responses: { 201: { description: 'A session', schema: schemas.Tokens } },
    errors: ['invalid_credentials'],
    options: smallBody,
    async handle({ auth, router }, { body, ip }) {
      const tokens = await auth.logIn(body.username, body.password, ip);
      router.programs.noteLogin(body.username, restOrigin({ ip }));
      return toTokensJson(tokens);
    },
  }),

  route('POST /v1/sessions/refresh', 'refresh', {
    summary: 'Exchange a refresh token for new tokens',
    description:
      'A refresh token works once. A retry within a minute still succeeds. If you also send the last access token as the bearer token, even an expired one, a refusal says more exactly why the session has ended.',
    permission: 'anyone with a refresh token',
    token: 'none',
    body: schemas.RefreshRequest,
    responses: { 200: { description: 'New tokens', schema: schemas.Tokens } },
    errors: ['invalid_refresh_token'],
    options: smallBody,
    async handle({ auth }, { body, headers }) {
      const lastAccessToken = bearerToken(headers.authorization ?? '');
      return toTokensJson(await auth.refresh(body.refreshToken, lastAccessToken));
    },
  }),

  route('DELETE /v1/sessions', 'logOut', {
    summary: 'Log out: the session of this token ends at once',
    permission: 'any signed-in user, not with a token',
    responses: { 204: { description: 'Logged out' } },
    handle: ({ auth }, { identity }) => auth.logOut(identity),
  }),

  route('GET /v1/me', 'me', {
    summary: 'Get the current user',
    responses: { 200: { description: 'The caller', schema: schemas.User } },
    handle: ({ auth }, { identity }) => withInstants(auth.user(identity)),
  }),

  route('PUT /v1/me/password', 'changePassword', {
    summary: 'Change your password',
    description:
      'Your other sessions end. Service tokens stay: the header `Kept-Tokens` says how many. `GET /v1/tokens` lists them.',
    permission: 'any signed-in user with the current password, or an admin, not with a token',
    body: schemas.PasswordChange,
    responses: { 204: { description: 'Changed' } },
    errors: ['weak_password', 'invalid_credentials'],
    options: smallBody,
    handle: async ({ auth }, { identity, body }, reply) => {
      await auth.changePassword(identity, body.currentPassword, body.newPassword);
      reply.header('kept-tokens', auth.serviceTokens.list(identity).length);
    },
  }),

  route('GET /v1/users', 'listUsers', {
    summary: 'List users by name',
    permission: 'an admin',
    querystring: schemas.ListUsersQuery,
    responses: { 200: { description: 'A page', schema: schemas.UserPage } },
    errors: ['invalid_cursor'],
    handle: async ({ auth, router }, { identity, query: { used, deleted, ...query } }) => {
      const page = auth.listUsers(identity, toListQuery(query, identity), deleted);
      return toListJson(
        'users',
        used ? { ...page, items: await router.quotas.withUse(page.items) } : page,
      );
    },
  }),

  route('GET /v1/users/:name', 'getUser', {
    summary: 'Get a user with quotas and usage',
    description: 'The name `me` stands for the caller.',
    permission: 'an admin, or the user; not with a service token',
    params: schemas.UserParams,
    responses: { 200: { description: 'The user', schema: schemas.User } },
    errors: ['user_not_found'],
    handle: async ({ router }, { identity, params }) =>
      withInstants(await router.quotas.user(identity, params.name)),
  }),

  route('POST /v1/users/:name/handover', 'handOver', {
    summary: "Give a user's queues, topics and subscriptions to another user",
    description:
      'Messages, options and grants stay. After a failure, repeat the call to hand over the rest.',
    permission: 'an admin',
    params: schemas.UserParams,
    body: schemas.Handover,
    responses: {
      200: { description: 'How many changed their owner', schema: schemas.HandoverCounts },
    },
    errors: ['user_not_found'],
    options: smallBody,
    handle: ({ auth }, { identity, params, body }) => auth.handOver(identity, params.name, body),
  }),

  route('DELETE /v1/users/:name', 'deleteUser', {
    summary: 'Delete a user',
    description:
      "The user's sessions, tokens, grants and MQTT sessions end, and their wills are published. The name stays reserved.",
    permission: 'an admin; admins cannot delete themselves',
    params: schemas.UserParams,
    responses: { 200: { description: 'What ended with the user', schema: schemas.RemovedUser } },
    errors: ['user_not_found', 'user_in_use'],
    handle: ({ auth, router }, { identity, params }) =>
      auth.removeUser(identity, params.name, (user, client) =>
        router.clients.remove(identity, user, client),
      ),
  }),

  route('DELETE /v1/users/:name/reservation', 'freeUserName', {
    summary: 'Free the name of a deleted user',
    description:
      'The call may take five seconds, because the deletion must be that old. Grants with `%u` let a new user of this name read the data that the deleted user left at those addresses. Old client certificates with this name log in as the new user.',
    permission: 'an admin',
    params: schemas.UserParams,
    responses: { 204: { description: 'The name is free' } },
    errors: ['user_not_found', 'user_exists', 'user_in_use'],
    handle: ({ auth }, { identity, params }) => auth.freeName(identity, params.name),
  }),

  route('PATCH /v1/users/:name', 'updateUser', {
    summary: 'Disable a user, change admin status or quotas, or reset a password',
    description:
      'Disabling another user or resetting their password revokes all their sessions and service tokens, permanently. `endedTokens` counts the tokens, and `endedTokenNames` names them.',
    permission: 'an admin; admins cannot demote or disable themselves',
    params: schemas.UserParams,
    body: schemas.UserPatch,
    responses: { 200: { description: 'The updated user', schema: schemas.AlteredUser } },
    errors: ['user_not_found', 'weak_password'],
    options: smallBody,
    handle: async ({ auth, router }, { identity, params, body }) => {
      const user = await auth.alterUser(identity, params.name, body);
      if (body.maxBytes !== undefined) {
        await router.quotas.countBytes();
      }
      return withInstants(user);
    },
  }),
];
