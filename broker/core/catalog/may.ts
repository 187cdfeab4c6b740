import { type AccessRule, type Action, accessTable, type Right, rights } from '../../../proto/access-table.ts';
import { BrokerError } from '../broker-error.ts';

export type { Action, Right } from '../../../proto/access-table.ts';

export const isRight = (text: string): text is Right => (rights as readonly string[]).includes(text);

/** Rights to one name or, if the pattern ends with `*`, to all names with that prefix. */
export interface Grant {
  readonly pattern: string;
  readonly rights: readonly Right[];
}

/** The caller whose permissions are checked. It is read at each check, so a revoked right ends at once. */
export interface Actor {
  readonly user: string;
  readonly admin: boolean;
  readonly grants?: readonly Grant[] | undefined;
  /** The limit of a service token's rights. Undefined for a logged-in user. */
  readonly scope?: Grant | undefined;
  /** Id and name of the service token. Set together with `scope`. */
  readonly token?: { readonly id: string; readonly name: string } | undefined;
  /** The MQTT client id, for `%c` in address patterns. Undefined for other protocols. */
  readonly client?: string | undefined;
}

/**
 * The queue or topic on which a permission is checked. The privacy of a subscription depends on its topic: see
 * `allowed.ts`.
 */
export interface Thing {
  readonly kind?: 'queue' | 'topic';
  readonly name: string;
  readonly owner: string;
  readonly options: { readonly private: boolean };
}

/** Stands for the cluster in actions on users, tokens, grants and nodes. */
const cluster: Thing = { name: '', owner: '', options: { private: false } };

/** Decides by the access table whether the actor may do the action. Every check of rights ends here. */
export function may(actor: Actor, action: Action, { name, owner, options }: Thing = cluster): boolean {
  const { who, right }: AccessRule = accessTable[action];
  if (actor.scope !== undefined && !gives(actor.scope, right, name)) return false;
  if (who === 'everyone' && !options.private) return true;
  if (actor.admin || (who !== 'admin' && actor.user === owner)) return true;
  return actor.grants?.some((grant) => gives(grant, right, name)) ?? false;
}

/** Throws BrokerError `forbidden` unless the actor may do the action. */
export function mustBeAllowed(actor: Actor, action: Action, thing?: Thing): void {
  if (!may(actor, action, thing)) throw refusalOf(actor, action);
}

export function refusalOf({ scope }: Actor, action: Action): BrokerError {
  const { who, right }: AccessRule = accessTable[action];
  if (right !== undefined && scope !== undefined && !includes(scope.rights, right))
    return new BrokerError('forbidden', { detail: `This token lacks the right ${right}.` });
  if (right !== undefined) return new BrokerError('forbidden');
  if (scope !== undefined) return new BrokerError('forbidden', { detail: 'No token may do this: log in as a user.' });
  return new BrokerError('forbidden', who === 'admin' ? { detail: 'Only an admin may do this.' } : {});
}

function gives({ pattern, rights }: Grant, right: AccessRule['right'], name: string): boolean {
  return right !== undefined && includes(rights, right) && isNamedBy(pattern, name);
}

function includes(rights: readonly Right[], right: Right | 'any'): boolean {
  return right === 'any' || rights.includes(right) || (right === 'watch' && rights.includes('consume'));
}

/** Whether a grant's pattern matches this name. */
export function isNamedBy(pattern: string, name: string): boolean {
  return pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern;
}
