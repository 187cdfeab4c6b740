import { createHash } from 'node:crypto';
import { BrokerError } from '../../core/broker-error.ts';
import type { CatalogWriter } from '../auth-dependencies.ts';
import { type AuthOptions, createAuth, type NodeAuth } from '../create-auth.ts';
import type { DeriveKey } from '../password-hasher.ts';
import { LaggingCatalog } from './lagging-catalog.ts';
import { MemoryCatalog } from './memory-catalog.ts';

export interface AuthRig {
  readonly auth: NodeAuth;
  readonly catalog: MemoryCatalog;
  readonly clock: { time: number; now(): number; steady(): number };
  /** The passwords that were hashed, in order. */
  readonly hashed: string[];
  readonly warnings: string[];
  /** Another node of the same cluster: its own auth over the same catalog. */
  readonly otherNode: () => NodeAuth;
  /** Creates a node whose catalog lags until it catches up. */
  readonly laggingNode: () => { readonly auth: NodeAuth; readonly catalog: LaggingCatalog };
}

/**
 * Auth over a catalog in memory, with a clock that stands still and a cheap stand-in for argon2id
 * that counts its calls.
 */
export async function withAuth(
  test: (rig: AuthRig) => Promise<void>,
  options: Partial<Pick<AuthOptions, 'registration' | 'derive'>> = {},
): Promise<void> {
  const catalog = new MemoryCatalog();
  const clock = { time: Date.UTC(2030, 0, 1), now: () => clock.time, steady: () => clock.time };
  const hashed: string[] = [];
  const warnings: string[] = [];
  const derive: DeriveKey = async (password, salt, cost) => {
    hashed.push(Buffer.from(password).toString());
    return createHash('sha256').update(password).update(salt).update(JSON.stringify(cost)).digest();
  };
  const log = {
    warn: (details: object, message: string) =>
      warnings.push(`${message} ${JSON.stringify(details)}`),
  };
  const over = (writer: CatalogWriter) =>
    createAuth({ catalog: writer, clock, registration: 'open', log, derive, ...options });
  const node = () => over(catalog);
  const laggingNode = () => {
    const lagging = new LaggingCatalog(catalog);
    return { auth: over(lagging), catalog: lagging };
  };
  const auth = node();
  await auth.ensureSigningKey();
  await test({ auth, catalog, clock, hashed, warnings, otherNode: node, laggingNode });
}

/** Returns the code of the `BrokerError` that the call throws. Fails if it throws none. */
export async function refusalOf(call: () => unknown): Promise<string> {
  return (await refusal(call)).code;
}

export async function refusal(call: () => unknown): Promise<BrokerError> {
  try {
    await call();
  } catch (error) {
    if (error instanceof BrokerError) {
      return error;
    }
    throw error;
  }
  throw new Error('the call was expected to be refused');
}
