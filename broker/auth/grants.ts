import type { AccessExplanation, AccessQuery } from '../../proto/http/grants-and-tokens.ts';
import { limits } from '../../proto/limits.ts';
import {
  everyUser,
  grantPatternProblem,
  isAddressPattern,
  nameOfPattern,
  topicOfPattern,
} from '../../proto/shared/text/topics/grant-address-pattern.ts';
import { BrokerError } from '../core/broker-error.ts';
import {
  type AccessGrant,
  type Actor,
  forbiddenError,
  hasPermission,
  isShared,
  may,
  type Permission,
  patternMatchesName,
} from '../core/catalog/access/authorize.ts';
import { existingOrAutoTopic } from '../core/catalog/access/creation-rules.ts';
import { explainAccess } from '../core/catalog/access/explain-access.ts';
import { mayShare, mayShareAll } from '../core/catalog/access/resource-access.ts';
import { type GrantRecord, grantEntry, grantName } from '../core/catalog/catalog-record.ts';
import type { CatalogState } from '../core/catalog/catalog-state.ts';
import { revocationOf } from '../core/catalog/validate-entry.ts';
import type { ListNames, Page } from '../router/lists/list-types.ts';
import { pageByName } from '../router/lists/page-by-name.ts';
import { deletedUserError } from './accounts.ts';
import type { AuthDependencies } from './auth-dependencies.ts';

export interface GrantView extends AccessGrant {
  readonly username: string;
  readonly createdAt: number;
  /** Says why a new grant keeps nobody out, and how to change that. */
  readonly warning?: string;
}

interface ListGrants extends Omit<ListNames, 'owner' | 'prefix'> {
  /** Lists only the grants that apply to this queue, topic or subscription name. */
  readonly name?: string | undefined;
}

/**
 * Lists, gives and revokes grants: a user's extra permissions to queues, topics and subscriptions.
 */
export class Grants {
  readonly #env: AuthDependencies;

  constructor(env: AuthDependencies) {
    this.#env = env;
  }

  /**
   * Lists access grants. Users see their own, owners see the grants on their resources, and admins
   * see all.
   */
  list(by: Actor, username: string | undefined, { name, ...query }: ListGrants): Page<GrantView> {
    const { state } = this.#env.catalog;
    const user = username && (state.users.find(username)?.name ?? username);
    const seesAll = user === by.user || user === everyUser || may(by, 'manageGrants');
    const records = state.named(name ?? '');
    // The first owner of a name keeps seeing its grants when somebody else creates a namesake.
    const oldest = Math.min(...records.map(({ id }) => id));
    const isFirst = mayManageAll(state, by, name ?? '', oldest);
    if (!seesAll && !isFirst) {
      mustShare(state, by, name ?? '');
    }
    const isWanted = ({ pattern, owner }: GrantRecord) =>
      (seesAll || (owner ? owner === by.user : isFirst)) &&
      (name === undefined || appliesTo(pattern, name));
    const prefix = user === undefined ? '' : grantName(user, '');
    const { items, cursor } = pageByName<GrantRecord>(state.grants, { ...query, prefix }, isWanted);
    return { items: items.map(viewOf), cursor };
  }

  /**
   * Grants permissions to a user, or to every user. It replaces the grants for the same user and
   * pattern that the caller may revoke. An admin may name the `owner` to whose things the grant is
   * limited.
   */
  async put(
    by: Actor,
    wanted: string,
    pattern: string,
    rights: readonly Permission[],
    owner?: string,
  ): Promise<GrantView> {
    const { catalog, clock } = this.#env;
    checkGrantPattern(pattern, rights);
    await catalog.catchUp();
    const { state } = catalog;
    const isAdmin = may(by, 'manageGrants');
    if (!isAdmin) {
      mustShare(state, by, pattern);
    }
    const user = wanted === everyUser ? wanted : nameOfUser(state, wanted);
    const named = owner && nameOfUser(state, owner);
    if (named && named !== by.user && !isAdmin) {
      throw forbiddenError(by, 'manageGrants');
    }
    const bound = named || (!isAdmin && by.user);
    const grant = { user, pattern, rights, createdAt: clock.now(), ...(bound && { owner: bound }) };
    if (state.grants.get(grantName(user, pattern, grant.owner)) === undefined) {
      mustBeBelowLimits(state, grant);
    }
    const replaced = revocable(state, by, user, pattern).filter(
      (old) => old.owner !== grant.owner && !(named && old.owner),
    );
    await catalog.append(grantEntry(grant));
    await Promise.all(replaced.map((old) => catalog.append(revocationOf(old))));
    const warning = rights.includes('admin') ? undefined : warningOf(state, grant);
    return { ...viewOf(grant), ...(warning && { warning }) };
  }

  /** Revokes a user's permissions for a pattern. Succeeds even if nothing was granted. */
  async remove(by: Actor, username: string, pattern: string): Promise<void> {
    const { catalog } = this.#env;
    checkGrantPattern(pattern, []);
    await catalog.catchUp();
    const { state } = catalog;
    const user = state.users.find(username)?.name ?? username;
    const grants = revocable(state, by, user, pattern);
    if (grants.length === 0 && !may(by, 'manageGrants')) {
      mustShare(state, by, pattern);
    }
    if (grants.length === 0 && state.grants.get(grantName(user, pattern)) !== undefined) {
      throw forbiddenError(by, 'manageGrants');
    }
    await Promise.all(grants.map((grant) => catalog.append(revocationOf(grant))));
  }

  /** Says whether a user may do an action, and by which rule. */
  async explain(by: Actor, query: AccessQuery): Promise<AccessExplanation> {
    const { catalog } = this.#env;
    await catalog.catchUp();
    return explainAccess(catalog.state, by, query);
  }
}

/**
 * Throws `invalid_request` unless a grant or a token may have this pattern with these permissions.
 */
export function checkGrantPattern(pattern: string, permissions: readonly Permission[]): void {
  const needsName = isAddressPattern(pattern) && permissions.includes('admin');
  const detail =
    grantPatternProblem(pattern) ??
    (needsName && 'The admin permission needs a name or a prefix, not an address.');
  if (detail) {
    throw new BrokerError('invalid_request', { detail });
  }
}

function nameOfUser(state: CatalogState, wanted: string): string {
  const user = state.users.find(wanted);
  if (user === undefined) {
    throw new BrokerError('user_not_found');
  }
  if (user.deleted) {
    throw deletedUserError(user.name);
  }
  return user.name;
}

/** Throws `forbidden` unless the caller may give permissions to own things with this pattern. */
function mustShare(state: CatalogState, by: Actor, pattern: string): void {
  if (mayShare(state, by, pattern)) {
    return;
  }
  throw forbiddenError(by, pattern === '' ? 'manageGrants' : 'share');
}

/**
 * Whether the caller owns everything that a pattern named at the catalog offset `upTo`, or that it
 * names now.
 */
function mayManageAll(state: CatalogState, by: Actor, pattern: string, upTo: number): boolean {
  const records = state.namedBy(pattern);
  const older = records.filter(({ id }) => id <= upTo);
  return mayShareAll(state, by, records) || mayShareAll(state, by, older);
}

/**
 * The grants for a user and a pattern that the caller may revoke. A newer namesake does not stop an
 * owner.
 */
function revocable(state: CatalogState, by: Actor, user: string, pattern: string): GrantRecord[] {
  const mayRevoke = ({ id, owner }: GrantRecord) =>
    may(by, 'manageGrants') ||
    (owner ? owner === by.user && !by.scope : mayManageAll(state, by, pattern, id));
  return state.grants
    .givenTo(user)
    .filter((grant) => grant.pattern === pattern && mayRevoke(grant));
}

function mustBeBelowLimits(
  { grants }: CatalogState,
  { user, pattern, owner }: AccessGrant & { readonly user: string },
): void {
  const { grantsPerUserMax, addressGrantsPerOwnerMax } = limits;
  const isOwn = (grant: AccessGrant) => grant.owner === owner;
  if (grants.givenTo(user).filter(isOwn).length >= grantsPerUserMax) {
    const detail = `A user has at most ${grantsPerUserMax} grants (grantsPerUserMax); a pattern may end with * or #.`;
    throw new BrokerError('limit_reached', { detail });
  }
  if (!owner || !isAddressPattern(pattern)) {
    return;
  }
  const given = grants.sorted().filter((grant) => isOwn(grant) && isAddressPattern(grant.pattern));
  if (given.length < addressGrantsPerOwnerMax) {
    return;
  }
  const detail = `An owner gives at most ${addressGrantsPerOwnerMax} address grants (addressGrantsPerOwnerMax). One grant for the user * with %u can replace many.`;
  throw new BrokerError('limit_reached', { detail });
}

/** Whether a grant's pattern matches a name, or any address of the topic of that name. */
function appliesTo(pattern: string, name: string): boolean {
  return isAddressPattern(pattern)
    ? (topicOfPattern(pattern) ?? name) === name
    : patternMatchesName(pattern, name);
}

/** Warns of a grant that changes nothing, because every user has its permissions anyway. */
function warningOf(state: CatalogState, grant: AccessGrant): string | undefined {
  const { pattern, owner } = grant;
  const name = nameOfPattern(pattern);
  const records = state
    .namedBy(pattern)
    .filter((record) => record.owner === (owner ?? record.owner));
  const [record] = records;
  const isForReading = hasPermission(grant, 'watch');
  if (records.some(({ options }) => options.private || (isForReading && !isShared(options)))) {
    return undefined;
  }
  const create = `chasqui topic create ${name} --private yes`;
  if (record === undefined) {
    if (existingOrAutoTopic(state, name).options.private || !isAddressPattern(pattern)) {
      return undefined;
    }
    if (topicOfPattern(pattern)) {
      return `The topic ${name} would be public, and a grant keeps nobody out. Run: ${create}`;
    }
    return 'A grant keeps nobody out of a public topic. To make new topics private, run: chasqui cluster settings --closed yes';
  }
  if (record.kind !== 'topic') {
    const update = `chasqui ${record.kind === 'queue' ? 'queue' : 'sub'} update ${name}`;
    return isForReading
      ? `The ${record.kind} ${name} is shared, and a grant keeps nobody out. Run: ${update} --shared no`
      : `Every user may send to ${name}, and a grant keeps nobody out. Run: ${update} --private yes`;
  }
  const cure = record.automatic ? create : `chasqui topic rm ${name} && ${create}`;
  const loss = record.automatic ? '' : ' It cannot become private with its messages.';
  return `The topic ${name} is public, and a grant keeps nobody out.${loss} Run: ${cure}`;
}

function viewOf({
  user,
  pattern,
  rights,
  createdAt,
  owner,
}: Omit<GrantRecord, 'kind' | 'id' | 'name'>): GrantView {
  return { username: user, pattern, rights, createdAt, ...(owner && { owner }) };
}
