import type { Auth, Identity } from '../../../auth/auth-interface.ts';
import { BrokerError } from '../../../core/broker-error.ts';
import type { ListenerContext } from '../../../listeners/listener.ts';
import type { GroupCalls } from '../../../router/groups/group-types.ts';
import type { Router } from '../../../router/router-interface.ts';
import { AdmissionQueues } from '../../../runtime/admission-queue.ts';
import { NodeMemory } from '../../../runtime/node-memory.ts';
import { type Call, callerOf } from './call-app.ts';
import { type App, withApp } from './with-app.ts';

export const accessToken = 'token-of-alice';
export const alice: Identity = {
  user: 'alice',
  admin: false,
  sessionId: 'session-1',
  expiresAt: Number.MAX_SAFE_INTEGER,
};

export interface Edge {
  readonly app: App;
  readonly logged: readonly (readonly [
    level: string,
    fields: Record<string, unknown>,
    message: string,
  ])[];
  /** Ends alice's session. */
  endSession(): void;
  /** Number of listeners that wait for a session to end. */
  sessionListeners(): number;
  readonly call: Call;
}

/** The router methods that a test provides. Group calls apply to queues. */
export type RouterScript = Partial<Router> & Partial<GroupCalls>;

export interface EdgeScript {
  readonly router?: RouterScript;
  readonly auth?: Partial<Auth>;
  readonly now?: () => number;
  readonly idleMs?: number;
}

const unscripted = (name: string) => () => {
  throw new Error(`${name} is not part of this test`);
};

const ignore = () => undefined;

function scripted<T extends object>(methods: Partial<T>): T {
  return new Proxy(methods, {
    get: (target, name) => Reflect.get(target, name) ?? unscripted(String(name)),
  }) as T;
}

/** Returns a router that throws on any method that the script lacks. */
export function scriptedRouter(script: RouterScript = {}): Router {
  const contact = { isCutOff: false, mustBeInContact: () => {}, onCutOff: () => () => {} };
  const sound = {
    notReadyReason: () => undefined,
    warning: () => undefined,
    contact,
    programs: {
      noteLoginRefused: ignore,
      noteLogin: ignore,
      noteForbidden: ignore,
      noteSend: ignore,
    },
    memory: new NodeMemory(),
    lines: new AdmissionQueues(),
  };
  return scripted<Router>({ ...sound, queues: scripted<GroupCalls>(script), ...script });
}

function recordingLog(lines: [string, Record<string, unknown>, string][]): ListenerContext['log'] {
  const line = (level: string) => (fields: Record<string, unknown>, message: string) =>
    lines.push([level, fields, message]);
  return {
    error: line('error'),
    warn: line('warn'),
    info: line('info'),
    debug: line('debug'),
  } as never;
}

function verify(token: string): Identity {
  if (token === accessToken) {
    return alice;
  }
  throw new BrokerError(token === 'expired' ? 'token_expired' : 'invalid_token');
}

const verifyAnew = async (token: string) => verify(token);

const claimants = { ofToken: ignore, ofAccessKey: ignore };

/** Runs the HTTP app without a socket, over a scripted router and auth. */
export async function withHttpEdge(
  script: EdgeScript,
  body: (edge: Edge) => Promise<void>,
): Promise<void> {
  const logged: [string, Record<string, unknown>, string][] = [];
  const sessionEnds = new Set<() => void>();
  const onSessionEnd: Auth['onSessionEnd'] = (_sessionId, listener) => {
    sessionEnds.add(listener);
    return () => sessionEnds.delete(listener);
  };
  const parts = {
    router: scriptedRouter(script.router),
    auth: scripted<Auth>({ claimants, verify, verifyAnew, onSessionEnd, ...script.auth }),
    log: recordingLog(logged),
    now: script.now ?? Date.now,
    idleMs: script.idleMs,
  };
  const endSession = () => {
    for (const end of [...sessionEnds]) {
      end();
    }
  };
  await withApp(parts, (app) =>
    body({
      app,
      logged,
      call: callerOf(app, accessToken),
      endSession,
      sessionListeners: () => sessionEnds.size,
    }),
  );
}
