import type { Logger } from 'pino';
import type { ErrorCode } from '../../proto/error-catalogue.ts';
import type { CatalogWriter } from '../auth/catalog-writer.ts';
import { type AuthOptions, createAuth, type NodeAuth } from '../auth/create-auth.ts';
import { BrokerError } from '../core/broker-error.ts';
import type { NodeRuntime } from '../runtime/node-runtime.ts';
import type { Clock } from '../runtime/time/clock.ts';

const catalogAgainMs = 200;
const catalogAway: ReadonlySet<ErrorCode> = new Set([
  'partition_unavailable',
  'catalog_unavailable',
  'not_enough_replicas',
  'outcome_unknown',
  'user_exists',
]);
const housekeepingMs = 3_600_000;

export interface AuthSettings extends Pick<AuthOptions, 'registration' | 'rateLimit'> {
  /** `admin` gets it when there is no admin yet. */
  readonly adminPassword: string | undefined;
}

interface AuthTools {
  readonly runtime: NodeRuntime;
  readonly clock: Clock;
  readonly log: Logger;
}

/** Resolves when somebody can log in. */
export async function openAuth(settings: AuthSettings, { runtime, clock, log }: AuthTools): Promise<NodeAuth> {
  const catalog: CatalogWriter = {
    // Another one when a snapshot takes its place.
    get fold() {
      return runtime.catalog.log.fold;
    },
    append: (entry) => runtime.sharedCatalog.append(entry),
    catchUp: () => runtime.sharedCatalog.catchUp(),
  };
  const { adminPassword, registration, rateLimit } = settings;
  const auth = createAuth({ catalog, clock, registration, rateLimit, log });
  runtime.lostRights.onChange = () => auth.catalogChanged();
  await onceCatalogServes(runtime, async () => {
    if (catalog.fold.signingKeys().length === 0) await catalog.catchUp();
    await auth.ensureSigningKey();
  });
  if (adminPassword !== undefined) await onceCatalogServes(runtime, () => auth.ensureAdmin(adminPassword));
  return auth;
}

/** In a cluster the catalog may have no leader yet, or one that cannot commit. */
async function onceCatalogServes<T>(runtime: NodeRuntime, work: () => Promise<T>): Promise<T> {
  for (;;) {
    try {
      return await work();
    } catch (error) {
      const isPassing = error instanceof BrokerError && catalogAway.has(error.code);
      if (runtime.membership.isAlone || runtime.hasFailed || !isPassing) throw error;
    }
    await new Promise<void>((resolve) => runtime.after(catalogAgainMs, resolve));
  }
}

/** Logs the owner of this machine in as admin. */
export function localAdminToken(auth: NodeAuth, runtime: NodeRuntime): Promise<string> {
  return onceCatalogServes(runtime, async () => {
    const { refreshToken } = await auth.openSessionFor(await auth.ensureAdmin());
    if (refreshToken !== undefined) return refreshToken;
    throw new BrokerError('catalog_unavailable', { detail: 'The catalog could not record the local session.' });
  });
}

/** Gives the stop. */
export function removeExpiredSessions(auth: NodeAuth, clock: Clock, log: Logger): () => void {
  return clock.every(housekeepingMs, () => {
    auth.removeExpiredSessions().catch((error) => log.warn({ err: error }, 'expired sessions were not removed'));
  });
}
