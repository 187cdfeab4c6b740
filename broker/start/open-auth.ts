import type { Logger } from 'pino';
import type { ErrorCode } from '../../proto/error-catalogue.ts';
import type { CatalogWriter } from '../auth/auth-dependencies.ts';
import { type AuthOptions, createAuth, type NodeAuth } from '../auth/create-auth.ts';
import { BrokerError } from '../core/broker-error.ts';
import { CoalescedTask } from '../runtime/coalesced-task.ts';
import type { NodeRuntime } from '../runtime/node-runtime.ts';
import { writeNodeFile } from '../runtime/store/data-directory.ts';
import { type Clock, sleepOn } from '../runtime/time/clock.ts';

const retryMs = 200;
const temporaryErrors: ReadonlySet<ErrorCode> = new Set([
  'partition_unavailable',
  'catalog_unavailable',
  'not_enough_replicas',
  'outcome_unknown',
  'user_exists',
]);
const housekeepingMs = 3_600_000;

type AuthSettings = Omit<AuthOptions, 'catalog'>;

/**
 * Creates auth. Resolves when users can log in. `adminPassword` is used only if no admin exists
 * yet.
 */
export async function openAuth(
  runtime: NodeRuntime,
  settings: AuthSettings,
  adminPassword?: string,
) {
  const catalog: CatalogWriter = {
    // A getter, because a snapshot can replace the catalog's state.
    get state() {
      return runtime.catalog.log.state;
    },
    append: (entry) => runtime.catalogClient.append(entry),
    catchUp: () => runtime.catalogClient.catchUp(),
    propagate: () => runtime.definitions.catchUp(),
  };
  const auth = createAuth({ ...settings, catalog });
  runtime.leaseRevoker.onChange = () => auth.catalogChanged();
  await retryUntilCommitted(runtime, async () => {
    if (catalog.state.signingKeys().length === 0) {
      await catalog.catchUp();
    }
    await auth.ensureSigningKey();
  });
  auth.onKeyReplaced((key) => runtime.events.record('signing_key_replaced', { key }, key));
  if (adminPassword !== undefined) {
    await retryUntilCommitted(runtime, () => auth.ensureAdmin(adminPassword));
  }
  return auth;
}

/**
 * Retries `work` until the catalog commits. In a starting cluster it may have no leader or too few
 * replicas.
 */
async function retryUntilCommitted<T>(runtime: NodeRuntime, work: () => Promise<T>): Promise<T> {
  for (;;) {
    try {
      return await work();
    } catch (error) {
      const isTemporary = error instanceof BrokerError && temporaryErrors.has(error.code);
      if (runtime.membership.isAlone || runtime.hasFailed || !isTemporary) {
        throw error;
      }
    }
    await sleepOn(runtime.after, retryMs);
  }
}

/**
 * Writes `admin.token` for `--local-admin`, and again whenever a new signing key ends its session.
 */
export function maintainAdminToken(
  auth: NodeAuth,
  runtime: NodeRuntime,
  data: string,
  log: Logger,
): Promise<void> {
  const writing = new CoalescedTask(async () =>
    writeNodeFile(data, 'admin.token', await localAdminToken(auth, runtime)),
  );
  auth.onKeyReplaced(() => {
    writing
      .run()
      .catch((err) =>
        log.error({ err }, 'admin.token was not renewed: restart the node to get a new one'),
      );
  });
  return writing.run();
}

function localAdminToken(auth: NodeAuth, runtime: NodeRuntime): Promise<string> {
  return retryUntilCommitted(runtime, async () => {
    const { refreshToken } = await auth.openSessionFor(await auth.ensureAdmin());
    if (refreshToken !== undefined) {
      return refreshToken;
    }
    throw new BrokerError('catalog_unavailable', {
      detail: 'The catalog could not record the local session.',
    });
  });
}

/** Removes expired sessions every hour. Returns a function that stops it. */
export function removeExpiredSessions(auth: NodeAuth, clock: Clock, log: Logger): () => void {
  return clock.every(housekeepingMs, () => {
    auth
      .removeExpiredSessions()
      .catch((error) => log.warn({ err: error }, 'expired sessions were not removed'));
  });
}
