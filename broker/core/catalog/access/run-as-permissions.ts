// A delegation is work that the broker does by itself, with the permissions of the user or token
// that set it up.

import type { DefinitionRecord } from '../catalog-record.ts';
import type { CatalogState } from '../catalog-state.ts';
import type { Actor } from './authorize.ts';
import { storedActor } from './resource-access.ts';

export type DelegationKind = 'webhook' | 'schedule' | 'dead_to';

export interface Delegation {
  readonly use: DelegationKind;
  /**
   * The user who set the order up. Undefined if the store has no record of that. Then the owner's
   * permissions are enough.
   */
  readonly setBy: string | undefined;
  /** The id of the token that set the order up. Undefined if a logged-in user did. */
  readonly token: string | undefined;
  /**
   * Whether the order is a RedrivePolicy. It goes on after its token has expired, but not after a
   * revocation.
   */
  readonly survivesExpiry?: boolean;
}

/** The delegations of a definition, read from its stored fields. */
export function delegationsOf({ sessions }: CatalogState, record: DefinitionRecord): Delegation[] {
  if (record.kind === 'topic') {
    return [];
  }
  if (record.kind === 'schedule') {
    // The token may be that of an admin or of an earlier owner.
    const token = record.token || undefined;
    return [{ use: 'schedule', setBy: token && sessions.get(token)?.user, token }];
  }
  const { webhook, deadTo, deadRoute } = record.options;
  const orders: Delegation[] = webhook
    ? [{ use: 'webhook', setBy: webhook.setBy, token: webhook.token }]
    : [];
  if (!deadTo) {
    return orders;
  }
  const survivesExpiry = deadRoute?.isSqsPolicy === true;
  const token = deadRoute?.token || undefined;
  return [...orders, { use: 'dead_to', setBy: deadRoute?.setBy ?? '', token, survivesExpiry }];
}

export const delegationOf = (
  catalog: CatalogState,
  record: DefinitionRecord,
  use: DelegationKind,
): Delegation | undefined =>
  delegationsOf(catalog, record).find((delegation) => delegation.use === use);

/**
 * Whether a token was deleted or has expired. An expired token stays in the catalog until the next
 * sweep.
 */
export const hasTokenEnded = (
  { sessions }: CatalogState,
  token: string | undefined,
  now: number,
): boolean => token !== undefined && (sessions.get(token)?.expiresAt ?? 0) <= now;

/**
 * The reason why the setter's permissions no longer cover a delegation. `hasPermissions` says which
 * permissions the delegation needs.
 */
export function setterProblem(
  catalog: CatalogState,
  { setBy, token, survivesExpiry }: Delegation,
  now: number,
  hasPermissions: (actor: Actor) => boolean,
): 'token_ended' | 'forbidden' | undefined {
  if (!survivesExpiry && hasTokenEnded(catalog, token, now)) {
    return 'token_ended';
  }
  if (setBy === undefined) {
    return undefined;
  }
  const setter = storedActor(catalog, setBy, token);
  return setter && hasPermissions(setter) ? undefined : 'forbidden';
}

/**
 * Whether the actor's token replaces that of a delegation: the same user's newer one, with the same
 * name or no shorter life.
 */
export function replacesToken(
  { sessions }: CatalogState,
  actor: Actor,
  delegation: Delegation | undefined,
): boolean {
  const old = delegation?.token && sessions.get(delegation.token);
  const own = actor.token && sessions.get(actor.token.id);
  if (!old || !own || own.user !== old.user || own.offset <= old.offset) {
    return false;
  }
  return own.token?.name === old.token?.name || own.expiresAt >= old.expiresAt;
}
