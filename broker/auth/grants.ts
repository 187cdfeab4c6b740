import { limits } from '../../proto/limits.ts';
import { BrokerError } from '../core/broker-error.ts';
import { mayShare } from '../core/catalog/allowed.ts';
import { type GrantRecord, grantName } from '../core/catalog/catalog-record.ts';
import type { Actor } from '../core/catalog/may.ts';
import { type Grant, isNamedBy, may, type Right, refusalOf } from '../core/catalog/may.ts';
import type { ListNames, Page } from '../router/lists/list-types.ts';
import { pageOfNames } from '../router/lists/page-of-names.ts';
import type { AuthEnvironment } from './auth-environment.ts';

export interface GrantView extends Grant {
  readonly username: string;
  readonly createdAt: number;
}

interface ListGrants extends Omit<ListNames, 'owner' | 'prefix'> {
  /** Lists only the grants that apply to this queue, topic or subscription name. */
  readonly name?: string | undefined;
}

/** Lists, gives and revokes grants: a user's extra rights to queues, topics and subscriptions. */
export class Grants {
  readonly #env: AuthEnvironment;

  constructor(env: AuthEnvironment) {
    this.#env = env;
  }

  /** Lists access grants. Users see their own, owners see the grants on their resources, and admins see all. */
  list(by: Actor, username: string | undefined, { name, ...query }: ListGrants): Page<GrantView> {
    const { fold } = this.#env.catalog;
    const user = username && (fold.users.find(username)?.name ?? username);
    // The first owner of a name keeps seeing its grants when somebody else creates a namesake.
    if (user !== by.user) this.#mustBeAllowed(by, name, Math.min(...fold.named(name ?? '').map(({ id }) => id)));
    const prefix = user === undefined ? '' : grantName(user, '');
    const isWanted = ({ pattern }: GrantRecord) => name === undefined || isNamedBy(pattern, name);
    const { items, cursor } = pageOfNames<GrantRecord>(fold.grants, { ...query, prefix }, isWanted);
    return { items: items.map(viewOf), cursor };
  }

  /** Grants the user named `wanted` these rights on names that match `pattern`, replacing that pattern's old grant. */
  async put(by: Actor, wanted: string, pattern: string, rights: readonly Right[]): Promise<GrantView> {
    const { catalog, clock } = this.#env;
    await catalog.catchUp();
    this.#mustBeAllowed(by, pattern);
    const username = catalog.fold.users.find(wanted)?.name;
    if (username === undefined) throw new BrokerError('user_not_found');
    const name = grantName(username, pattern);
    if (
      catalog.fold.grants.get(name) === undefined &&
      catalog.fold.grants.of(username).length >= limits.grantsPerUserMax
    ) {
      const detail = `A user has at most ${limits.grantsPerUserMax} grants (grantsPerUserMax); a pattern may end with *.`;
      throw new BrokerError('limit_reached', { detail });
    }
    const createdAt = clock.now();
    await catalog.append({ grantDefined: { user: username, grant: { pattern, rights: [...rights] }, createdAt } });
    return { username, pattern, rights, createdAt };
  }

  /** Revokes a user's rights for a name pattern. Succeeds even if nothing was granted. */
  async remove(by: Actor, username: string, pattern: string): Promise<void> {
    const { catalog } = this.#env;
    await catalog.catchUp();
    const user = catalog.fold.users.find(username)?.name ?? username;
    // A namesake that is newer than the grant does not stop the owner from revoking it.
    this.#mustBeAllowed(by, pattern, catalog.fold.grants.get(grantName(user, pattern))?.id);
    await catalog.append({ grantDefined: { user, grant: { pattern, rights: [] } } });
  }

  /**
   * Throws unless the caller may manage grants for this name: an admin, or the owner of every queue, topic and
   * subscription of that name. Resources created after catalog offset `upTo` are ignored.
   */
  #mustBeAllowed(by: Actor, name = '', upTo?: number): void {
    const { fold } = this.#env.catalog;
    if (may(by, 'manageGrants') || mayShare(fold, by, name) || mayShare(fold, by, name, upTo)) return;
    if (name === '' || by.scope !== undefined) throw refusalOf(by, 'manageGrants');
    const detail =
      'Ask an admin. You manage grants only for an exact name whose queue, topic and subscription are all yours.';
    throw new BrokerError('forbidden', { detail });
  }
}

const viewOf = ({ user, pattern, rights, createdAt }: GrantRecord): GrantView => ({
  ...{ username: user, pattern, rights, createdAt },
});
