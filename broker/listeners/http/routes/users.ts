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
import type { IssuedTokens, UserView } from '../../../auth/auth.ts';
import { authenticateIfGiven, identityOf } from '../authenticate.ts';
import { brokerErrors, describeRoute, shared, writeErrors } from '../describe-route.ts';
import type { HttpApp, HttpEdge } from '../http-edge.ts';
import { toInstant } from '../instant.ts';
import { toListNames, toListPlace } from '../list-query.ts';

const toUserJson = <V extends UserView>({ createdAt, ...user }: V) => ({ ...user, createdAt: toInstant(createdAt) });

const toTokensJson = ({ accessToken, refreshToken, expiresAt }: IssuedTokens): Tokens => ({
  accessToken,
  expiresAt: toInstant(expiresAt),
  ...(refreshToken === undefined ? {} : { refreshToken }),
});

/** Passwords and tokens are short: nobody may make the node read 16 MiB before it knows who is there. */
const bodyLimit = 16 * 1024;

const registerSchema = describeRoute({
  operationId: 'register',
  tag: 'users',
  summary: 'Register',
  permission: 'anyone while registration is open; otherwise an admin, for others',
  needsToken: 'optional',
  body: shared(Credentials),
  answers: { 201: { description: 'Registered', schema: shared(User) } },
  errors: ['weak_password', 'registration_closed', 'user_exists', 'limit_reached', ...writeErrors],
});

const logInSchema = describeRoute({
  operationId: 'logIn',
  tag: 'users',
  summary: 'Log in',
  permission: 'anyone with a user name and its password',
  needsToken: false,
  body: shared(Credentials),
  answers: { 201: { description: 'A session', schema: shared(Tokens) } },
  errors: ['invalid_credentials', ...writeErrors],
});

const refreshSchema = describeRoute({
  operationId: 'refresh',
  tag: 'users',
  summary: 'Exchange a refresh token for new tokens',
  description: 'The refresh token is used up by it; for a minute a repeated call is still answered.',
  permission: 'anyone with a refresh token',
  needsToken: false,
  body: shared(RefreshRequest),
  answers: { 200: { description: 'New tokens', schema: shared(Tokens) } },
  errors: ['invalid_refresh_token', ...writeErrors],
});

const logOutSchema = describeRoute({
  operationId: 'logOut',
  tag: 'users',
  summary: 'Log out: the session of this token ends at once',
  permission: 'any signed-in user',
  answers: { 204: { description: 'Logged out' } },
  errors: writeErrors,
});

const meSchema = describeRoute({
  operationId: 'me',
  tag: 'users',
  summary: 'Who am I',
  permission: 'any signed-in user',
  answers: { 200: { description: 'The caller', schema: shared(User) } },
  errors: ['shutting_down'],
});

const changePasswordSchema = describeRoute({
  operationId: 'changePassword',
  tag: 'users',
  summary: 'Change your password',
  description:
    'Your other sessions end. Tokens for programs stay: the header `Kept-Tokens` says how many. `GET /v1/tokens` lists them.',
  permission: 'any signed-in user with the current password, or an admin, not with a token',
  body: shared(PasswordChange),
  answers: { 204: { description: 'Changed' } },
  errors: ['weak_password', 'invalid_credentials', 'forbidden', ...writeErrors],
});

const listUsersSchema = describeRoute({
  operationId: 'listUsers',
  tag: 'users',
  summary: 'List users by name',
  permission: 'an admin',
  querystring: ListUsersQuery,
  answers: { 200: { description: 'A page', schema: shared(UserPage) } },
  errors: ['forbidden', 'invalid_cursor', ...brokerErrors],
});

const handOverSchema = describeRoute({
  operationId: 'handOver',
  tag: 'users',
  summary: "Give a user's queues, topics and subscriptions to another user",
  description: 'Messages, options and grants stay. After a failure, repeat the call to hand over the rest.',
  permission: 'an admin',
  params: UserParams,
  body: Handover,
  answers: { 200: { description: 'How many changed their owner', schema: HandoverCounts } },
  errors: ['forbidden', 'user_not_found', ...writeErrors],
});

const updateUserSchema = describeRoute({
  operationId: 'updateUser',
  tag: 'users',
  summary: 'Disable a user, make one an admin, or give one another password',
  description:
    'When somebody else is disabled or gets a password, all their sessions end, and their tokens for programs: `endedTokens` says how many.',
  permission: 'an admin; nobody takes away their own right or account',
  params: UserParams,
  body: shared(UserPatch),
  answers: { 200: { description: 'The user as it is now', schema: shared(AlteredUser) } },
  errors: ['forbidden', 'user_not_found', 'weak_password', ...writeErrors],
});

/** Calls that come before there is an access token. */
export function signInRoutes(app: HttpApp, { auth }: HttpEdge): void {
  const onRequest = authenticateIfGiven(auth);
  app.post('/v1/users', { bodyLimit, onRequest, schema: registerSchema }, async (request, reply) => {
    const { username, password } = request.body;
    return reply.code(201).send(toUserJson(await auth.register(username, password, request.identity ?? undefined)));
  });

  app.post('/v1/sessions', { bodyLimit, schema: logInSchema }, async (request, reply) => {
    const { username, password } = request.body;
    return reply.code(201).send(toTokensJson(await auth.logIn(username, password, request.ip)));
  });

  app.post('/v1/sessions/refresh', { bodyLimit, schema: refreshSchema }, async (request) =>
    toTokensJson(await auth.refresh(request.body.refreshToken)),
  );
}

/** The caller's own session and account. */
export function accountRoutes(app: HttpApp, { auth }: HttpEdge): void {
  app.delete('/v1/sessions', { schema: logOutSchema }, async (request, reply) => {
    await auth.logOut(identityOf(request));
    return reply.code(204).send();
  });

  app.get('/v1/me', { schema: meSchema }, async (request) => toUserJson(auth.user(identityOf(request))));

  app.put('/v1/me/password', { bodyLimit, schema: changePasswordSchema }, async (request, reply) => {
    const { currentPassword, newPassword } = request.body;
    const { keptTokens } = await auth.changePassword(identityOf(request), currentPassword, newPassword);
    return reply.header('kept-tokens', keptTokens).code(204).send();
  });
}

/** The accounts of all. */
export function userRoutes(app: HttpApp, { auth }: HttpEdge): void {
  app.get('/v1/users', { schema: listUsersSchema }, async (request) => {
    const identity = identityOf(request);
    const { items, ...page } = auth.listUsers(identity, toListNames(request.query, identity));
    return { users: items.map(toUserJson), ...toListPlace(page) };
  });

  app.post('/v1/users/:name/handover', { bodyLimit, schema: handOverSchema }, (request) =>
    auth.handOver(identityOf(request), request.params.name, request.body),
  );

  app.patch('/v1/users/:name', { bodyLimit, schema: updateUserSchema }, async (request) =>
    toUserJson(await auth.alterUser(identityOf(request), request.params.name, request.body)),
  );
}
