// Notifies the node's `RefusedProgramTracker` about the refused calls of REST and of the socket.
import type { FastifyRequest } from 'fastify';
import type { ErrorCode } from '../../../proto/error-catalogue.ts';
import { userPaths } from '../../../proto/http/paths.ts';
import type { Identity } from '../../auth/auth-interface.ts';
import type { CallOrigin, CallTarget } from '../../router/diagnosis/refused-program-tracker.ts';
import type { ListenerContext } from '../listener.ts';
import { bearerToken } from './request-middleware.ts';

type Services = Pick<ListenerContext, 'router' | 'auth'>;

/** A call that has failed. */
interface FailedCall {
  readonly origin: CallOrigin;
  /** The REST route, such as `/v1/queues/:name/receive`. */
  readonly route: string;
  /** The route's `:name`. */
  readonly name: string | undefined;
  readonly token: string | undefined;
  /** The user name in the body. A login has one. */
  readonly username?: string | undefined;
  /** The caller, if its token was accepted. */
  readonly identity: Identity | null;
}

const kinds = { queues: 'queue', subscriptions: 'subscription', topics: 'topic' } as const;

export const restOrigin = ({ ip = '' }: Pick<FastifyRequest, 'ip'>): CallOrigin => ({
  protocol: 'REST',
  ip,
});

export function failedCallOf(request: FastifyRequest): FailedCall {
  return {
    origin: restOrigin(request),
    route: request.routeOptions.url ?? '',
    name: (request.params as { readonly name?: string } | undefined)?.name,
    token: bearerToken(request.headers.authorization ?? ''),
    username: (request.body as { readonly username?: string } | undefined)?.username,
    identity: request.identity,
  };
}

/**
 * Records a failed call if its login or a worker's permission was refused. Sends record their own.
 */
export function recordFailure({ router, auth }: Services, call: FailedCall, code: ErrorCode): void {
  const { route, name, token, username, identity } = call;
  const [, , list = '', , last = ''] = route.split('/');
  const kind = kinds[list as keyof typeof kinds];
  const target: CallTarget | undefined = kind && name !== undefined ? { kind, name } : undefined;
  const isStream = target !== undefined && last === 'events';
  const origin: CallOrigin = isStream ? { ...call.origin, protocol: 'SSE' } : call.origin;

  if (code === 'forbidden') {
    const action = identity && target && actionOf(last, target, identity);
    if (action) {
      router.programs.noteForbidden(identity, origin, action, target);
    }
  } else if (code === 'invalid_credentials' && route === userPaths.sessions) {
    router.programs.noteLoginRefused({ user: username!, fault: 'is wrong' }, origin);
  } else if (code === 'invalid_token' || code === 'token_expired') {
    const claimant = token && auth.claimants.ofToken(token);
    if (claimant) {
      router.programs.noteLoginRefused(claimant, origin, target);
    }
  }
}

/**
 * The action that a program needs at a route, by the route's last part. Other routes do not count,
 * because the terminal UI tries them for users who may not use them.
 */
function actionOf(last: string, { kind }: CallTarget, { token }: Identity) {
  switch (last) {
    // The SDK asks for the definition before it consumes a queue, or publishes to a topic.
    case 'definition':
      return kind === 'topic' ? 'send' : 'receive';
    case 'receive':
    case 'events':
      return 'receive';
    case 'settle':
      return 'settle';
    // A program that creates its queue with `ifNotExists` is refused here first.
    case '':
      return token && 'see';
    default:
      return undefined;
  }
}
