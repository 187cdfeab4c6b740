import type { RemovedUser } from '../../proto/http/users.ts';
import { BrokerError } from '../core/broker-error.ts';
import type { DefinitionRecord, UserRecord } from '../core/catalog/catalog-record.ts';
import type { CatalogState } from '../core/catalog/catalog-state.ts';
import { clientsOf } from '../core/catalog/user-deletion-rules.ts';
import { sleepOn } from '../runtime/time/clock.ts';
import { allowedSkewMs } from '../runtime/time/compare-clocks.ts';
import type { AuthDependencies } from './auth-dependencies.ts';
import {
  definitionsDependingOn,
  definitionsSetUpBy,
  describeAffected,
} from './user-dependent-definitions.ts';

/** Ends an MQTT session and publishes its will. */
export type EndClient = (user: string, client: string) => Promise<void>;

/** The most MQTT sessions that a deletion ends at a time. */
const endingMax = 200;
/** The most names that a refusal lists. */
const listedMax = 5;
/**
 * The least age of a deletion before the name is freed. An account counts as the sender of messages
 * from `allowedSkewMs` before its creation, and the clocks may differ by `allowedSkewMs` too. One
 * more second covers sends that were under way.
 */
export const freeAfterMs = 2 * allowedSkewMs + 1_000;

/**
 * The steady time at which this process deleted a user. Other deletions count as having just
 * happened.
 */
const deletedAt = new WeakMap<UserRecord, number>();

/** Deletes a user who owns nothing. The name stays reserved. `by` is the admin who does it. */
export async function removeUser(
  env: AuthDependencies,
  user: UserRecord,
  by: string,
  endClient: EndClient,
): Promise<RemovedUser> {
  const { catalog, clock } = env;
  const { state } = catalog;
  const { id, name } = user;
  mustOwnNothing(env, name);
  const depending = definitionsDependingOn(state, name);
  const clients = clientsOf(state, name);
  const ended = {
    endedTokens: state.sessions.of(name).filter(({ token }) => token !== undefined).length,
    endedGrants: state.grants.givenTo(name).length,
    endedClients: clients.length,
  };
  // The wills go first, while the user still has the permission to publish them.
  for (let at = 0; at < clients.length; at += endingMax) {
    await Promise.all(
      clients
        .slice(at, at + endingMax)
        .map(({ client }) => endClient(name, client).catch(ignoreGone)),
    );
  }
  await catalog.append({ userRemoved: { id, name } });
  if (state.user(name)?.disabled === false) {
    throw new BrokerError('forbidden', {
      detail: `${name} is the last admin. Promote another user first.`,
    });
  }
  // A will may have created a topic.
  for (const owned of definitionsOwnedBy(state, name)) {
    await catalog.append({ ownerChanged: { id: owned.id, owner: by } });
  }
  await catalog.propagate?.();
  const reserved = state.user(name);
  if (reserved) {
    deletedAt.set(reserved, clock.steady());
  }
  const affected = describeAffected(state, depending, clock.now());
  return { username: name, ...ended, ...(affected.length > 0 && { affected }) };
}

/**
 * Makes the name of a deleted user free. Nothing may still name the user, because a new user would
 * inherit it.
 */
export async function freeUserName(env: AuthDependencies, user: UserRecord): Promise<void> {
  const { id, name, deleted } = user;
  if (!deleted) {
    throw new BrokerError('user_exists', {
      detail: `${name} is not deleted. First run: chasqui user rm ${name}`,
    });
  }
  const now = env.clock.steady();
  const waitMs = (deletedAt.get(user) ?? now) + freeAfterMs - now;
  if (waitMs > 0) {
    await sleepOn(env.after, waitMs);
  }
  mustOwnNothing(env, name);
  const setUp = definitionsSetUpBy(env.catalog.state, name);
  if (setUp.length > 0) {
    const detail = `${name} set the webhook or the dead-letter target of ${listOf(setUp)}. Set it again, or remove it.`;
    throw new BrokerError('user_in_use', { detail });
  }
  await env.catalog.append({ userRemoved: { id, name, freesName: true } });
}

/** The definitions that a user owns. An automatic topic counts for its first user. */
export function definitionsOwnedBy(catalog: CatalogState, user: string): DefinitionRecord[] {
  return [...catalog.definitions()].filter(
    (one) => ('firstUser' in one ? one.firstUser : one.owner) === user,
  );
}

function mustOwnNothing({ catalog }: AuthDependencies, name: string): void {
  const owned = definitionsOwnedBy(catalog.state, name);
  if (owned.length === 0) {
    return;
  }
  const detail = `${name} owns ${listOf(owned)}. Delete that first, or run: chasqui user handover ${name} SUCCESSOR`;
  throw new BrokerError('user_in_use', { detail });
}

function listOf(records: readonly DefinitionRecord[]): string {
  const listed = records.slice(0, listedMax).map(({ kind, name }) => `the ${kind} ${name}`);
  return (
    listed.join(', ') +
    (records.length > listedMax ? ` and ${records.length - listedMax} more` : '')
  );
}

/** Ignores the refusal for a session that has just ended by itself. */
function ignoreGone(error: unknown): void {
  if (!(error instanceof BrokerError && error.code === 'client_not_found')) {
    throw error;
  }
}
