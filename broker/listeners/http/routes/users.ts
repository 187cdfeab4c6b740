import {
  AlteredUser,
  Credentials,
  Handover,
  HandoverCounts,
  ListUsersQuery,
  PasswordChange,
  RefreshRequest,
  Tokens,
  User,
  UserPage,
  UserParams,
  UserPatch,
} from '../../../../proto/http/users.ts';
import type { IssuedTokens } from '../../../auth/auth.ts';
import { brokerErrors, describeRoute, writeErrors } from '../describe-route.ts';
import type { HttpApp, HttpEdge } from '../http-edge.ts';
import { withInstants } from '../instant.ts';
import { toListNames, toListPlace } from '../list-query.ts';
import { authenticateIfGiven, identityOf } from '../request-hooks.ts';

const toTokensJson = ({ accessToken, expiresAt, refreshToken }: IssuedTokens) =>
  withInstants({ accessToken, expiresAt, refreshToken });

/** The body limit for credentials. An anonymous caller must not make the node read 16 MiB. */
const bodyLimit = 16 * 1024;

const registerSchema = describeRoute('users', {
  operationId: 'register',
  summary: 'Register',
  permission: 'anyone while registration is open; otherwise an admin, for others',
  needsToken: 'optional',
  body: Credentials,
  answers: { 201: { description: 'Registered', schema: User } },
  errors: ['weak_password', 'registration_closed', 'user_exists', 'limit_reached', ...writeErrors],
});

const logInSchema = describeRoute('users', {
  operationId: 'logIn',
  summary: 'Log in',
  permission: 'anyone with a user name and its password',
  needsToken: false,
  body: Credentials,
  answers: { 201: { description: 'A session', schema: Tokens } },
  errors: ['invalid_credentials', ...writeErrors],
});

const refreshSchema = describeRoute('users', {
  operationId: 'refresh',
  summary: 'Exchange a refresh token for new tokens',
  description: 'A refresh token works once. A retry within a minute is still answered.',
  permission: 'anyone with a refresh token',
  needsToken: false,
  body: RefreshRequest,
  answers: { 200: { description: 'New tokens', schema: Tokens } },
  errors: ['invalid_refresh_token', ...writeErrors],
});

const logOutSchema = describeRoute('users', {
  operationId: 'logOut',
  summary: 'Log out: the session of this token ends at once',
  answers: { 204: { description: 'Logged out' } },
  errors: writeErrors,
});

const meSchema = describeRoute('users', {
  operationId: 'me',
  summary: 'Get the current user',
  answers: { 200: { description: 'The caller', schema: User } },
  errors: ['shutting_down'],
});

const changePasswordSchema = describeRoute('users', {
  operationId: 'changePassword',
  summary: 'Change your password',
  description:
    'Your other sessions end. Tokens for programs stay: the header `Kept-Tokens` says how many. `GET /v1/tokens` lists them.',
  permission: 'any signed-in user with the current password, or an admin, not with a token',
  body: PasswordChange,
  answers: { 204: { description: 'Changed' } },
  errors: ['weak_password', 'invalid_credentials', ...writeErrors],
});

const listUsersSchema = describeRoute('users', {
  operationId: 'listUsers',
  summary: 'List users by name',
  permission: 'an admin',
  querystring: ListUsersQuery,
  answers: { 200: { description: 'A page', schema: UserPage } },
  errors: ['invalid_cursor', ...brokerErrors],
});

const handOverSchema = describeRoute('users', {
  operationId: 'handOver',
  summary: "Give a user's queues, topics and subscriptions to another user",
  description: 'Messages, options and grants stay. After a failure, repeat the call to hand over the rest.',
  permission: 'an admin',
  params: UserParams,
  body: Handover,
  answers: { 200: { description: 'How many changed their owner', schema: HandoverCounts } },
  errors: ['user_not_found', ...writeErrors],
});

const updateUserSchema = describeRoute('users', {
  operationId: 'updateUser',
  summary: 'Disable a user, change admin rights or reset a password',
  description:
    'Disabling another user or resetting their password ends all their sessions and service tokens. `endedTokens` counts the tokens.',
  permission: 'an admin; admins cannot demote or disable themselves',
  params: UserParams,
  body: UserPatch,
  answers: { 200: { description: 'The updated user', schema: AlteredUser } },
  errors: ['user_not_found', 'weak_password', ...writeErrors],
});

/** Adds the routes that work without an access token: register, log in and refresh. */
export function signInRoutes(app: HttpApp, { auth }: HttpEdge): void {
  const onRequest = authenticateIfGiven(auth);
  app.post('/v1/users', { bodyLimit, onRequest, schema: registerSchema }, async (request, reply) => {
    const { username, password } = request.body;
    return reply.code(201).send(withInstants(await auth.register(username, password, request.identity ?? undefined)));
  });

  app.post('/v1/sessions', { bodyLimit, schema: logInSchema }, async (request, reply) => {
    const { username, password } = request.body;
    return reply.code(201).send(toTokensJson(await auth.logIn(username, password, request.ip)));
  });

  app.post('/v1/sessions/refresh', { bodyLimit, schema: refreshSchema }, async (request) =>
    toTokensJson(await auth.refresh(request.body.refreshToken)),
  );
}

/** Adds the routes for the caller's own session and account. */
export function accountRoutes(app: HttpApp, { auth }: HttpEdge): void {
  app.delete('/v1/sessions', { schema: logOutSchema }, async (request, reply) => {
    await auth.logOut(identityOf(request));
    return reply.code(204).send();
  });

  app.get('/v1/me', { schema: meSchema }, async (request) => withInstants(auth.user(identityOf(request))));

  app.put('/v1/me/password', { bodyLimit, schema: changePasswordSchema }, async (request, reply) => {
    const { currentPassword, newPassword } = request.body;
    const { keptTokens } = await auth.changePassword(identityOf(request), currentPassword, newPassword);
    return reply.header('kept-tokens', keptTokens).code(204).send();
  });
}

/** Adds the routes with which admins manage users. */
export function userRoutes(app: HttpApp, { auth }: HttpEdge): void {
  app.get('/v1/users', { schema: listUsersSchema }, async (request) => {
    const identity = identityOf(request);
    const { items, ...page } = auth.listUsers(identity, toListNames(request.query, identity));
    return { users: items.map(withInstants), ...toListPlace(page) };
  });

  app.post('/v1/users/:name/handover', { bodyLimit, schema: handOverSchema }, (request) =>
    auth.handOver(identityOf(request), request.params.name, request.body),
  );

  app.patch('/v1/users/:name', { bodyLimit, schema: updateUserSchema }, async (request) =>
    withInstants(await auth.alterUser(identityOf(request), request.params.name, request.body)),
  );
}
