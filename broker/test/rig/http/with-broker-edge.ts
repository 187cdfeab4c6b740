import { createHash } from 'node:crypto';
import type { StorageAdapter } from '../../../../storage-adapters/storage-adapter.ts';
import { createAuth } from '../../../auth/create-auth.ts';
import type { ListenerContext } from '../../../listeners/listener.ts';
import type { MaintenanceSettings } from '../../../runtime/store/maintenance.ts';
import { type RuntimeRig, withRuntime } from '../../../runtime/test/with-runtime.ts';
import { type Call, callerOf } from './call-app.ts';
import { type App, withApp } from './with-app.ts';

export interface BrokerEdge extends RuntimeRig {
  readonly app: App;
  /** Log lines, as `level message`. */
  readonly logged: readonly string[];
  /** The fields of each audit line. */
  readonly audited: readonly object[];
  /** Calls without a token. */
  readonly call: Call;
  /**
   * Creates the user (or the admin) if needed, logs in and returns a caller with that user's token.
   */
  as(username: string): Promise<Call>;
}

export interface BrokerEdgeOptions {
  readonly registration?: 'open' | 'closed';
  readonly storage?: StorageAdapter;
  readonly maintenance?: Partial<MaintenanceSettings>;
}

export const password = 'correct horse battery staple';

function recordingLog(lines: string[], audited: object[]): ListenerContext['log'] {
  const line = (level: string) => (fields: object, message: string) => {
    if (message === 'audit') {
      audited.push(fields);
    } else {
      lines.push(`${level} ${message}`);
    }
  };
  return {
    error: line('error'),
    warn: line('warn'),
    info: line('info'),
    debug: line('debug'),
  } as never;
}

/**
 * Runs the HTTP app without sockets over a real router, runtime and auth. The store is in memory,
 * the clock is manual and the password hash is a cheap substitute.
 */
export function withBrokerEdge(
  body: (edge: BrokerEdge) => Promise<void>,
  options: BrokerEdgeOptions = {},
): Promise<void> {
  const { registration = 'open', ...runtimeOptions } = options;
  return withRuntime(async (rig) => {
    const { runtime, router, clock } = rig;
    const logged: string[] = [];
    const audited: object[] = [];
    const log = recordingLog(logged, audited);
    const auth = createAuth({
      catalog: {
        state: runtime.catalog.log.state,
        append: (entry) => runtime.catalogClient.append(entry),
        catchUp: () => runtime.catalogClient.catchUp(),
      },
      clock,
      after: runtime.after,
      registration,
      log,
      derive: async (text, salt) => createHash('sha256').update(text).update(salt).digest(),
    });
    await auth.ensureSigningKey();
    await withApp({ router, auth, log, now: () => clock.now() }, (app) => {
      const call = callerOf(app, null);
      const as = async (username: string) => {
        const json = { username, password };
        if (username === 'admin') {
          await auth.ensureAdmin(password);
        } else {
          await call('POST', '/v1/users', { json });
        }
        return callerOf(app, (await call('POST', '/v1/sessions', { json })).body.accessToken);
      };
      return body({ ...rig, app, logged, audited, call, as });
    });
  }, runtimeOptions);
}
