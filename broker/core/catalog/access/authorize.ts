import {
  type AccessAction,
  type AccessRule,
  accessTable,
  type Permission,
  permissions,
} from '../../../../proto/access-table.ts';
import { accessDeniedText, noTokenText } from '../../../../proto/shared/text/access-denied-text.ts';
import {
  firstLevel,
  nameOfAddress,
  topicOfMqttFilter,
} from '../../../../proto/shared/text/topics/mqtt-names.ts';
import { BrokerError } from '../../broker-error.ts';
import type { Levels } from '../../routing/topic-filter.ts';
import { intersectFilter, patternCovers, patternLevels } from './address-patterns.ts';

export type { AccessAction, Permission } from '../../../../proto/access-table.ts';

export const isPermission = (text: string): text is Permission =>
  (permissions as readonly string[]).includes(text);

/**
 * Permissions to one name, to all names with a prefix (`orders*`), or to a part of a topic
 * (`fleet/%u/#`).
 */
export interface AccessGrant {
  readonly pattern: string;
  readonly rights: readonly Permission[];
  /**
   * The user to whose queues, topics and subscriptions the grant is limited. Absent if an admin
   * gave it.
   */
  readonly owner?: string;
}

/**
 * The caller whose permissions are checked. It is read at each check, so a revoked permission ends
 * at once.
 */
export interface Actor {
  readonly user: string;
  readonly admin: boolean;
  readonly grants?: readonly AccessGrant[] | undefined;
  /** The limit of a service token's permissions. Undefined for a logged-in user. */
  readonly scope?: AccessGrant | undefined;
  /** Id and name of the service token. Set together with `scope`. */
  readonly token?: { readonly id: string; readonly name: string } | undefined;
  /** The MQTT client id, for `%c` in address patterns. Undefined for other protocols. */
  readonly client?: string | undefined;
}

/**
 * The queue or topic on which a permission is checked. The privacy of a subscription depends on its
 * topic: see `resource-access.ts`.
 */
export interface Resource {
  readonly kind?: 'queue' | 'topic';
  readonly name: string;
  readonly owner: string;
  readonly options: AccessOptions;
}

/** The stored options that say who may use a resource without a grant. */
export interface AccessOptions {
  readonly private: boolean;
  /** Only a queue or subscription has it. See `GroupOptions`. */
  readonly restricted?: boolean;
}

/** Whether every user may consume a resource. That holds for a public topic too. */
export const isShared = (options: AccessOptions): boolean =>
  !options.private && !options.restricted;

/** Stands for every public topic, which a filter with a leading wildcard reads. */
export const publicTopics: Resource = {
  kind: 'topic',
  name: '*',
  owner: '',
  options: { private: false },
};

/** Stands for the cluster in actions on users, tokens, grants and nodes. */
const cluster: Resource = { name: '', owner: '', options: { private: false } };

/**
 * Decides by the access table whether the actor may do the action. Every check of permissions ends
 * here. `part` is an address or filter, if the action concerns only that part of a topic.
 */
export function may(
  actor: Actor,
  action: AccessAction,
  resource: Resource = cluster,
  part?: string,
): boolean {
  if (actor.scope !== undefined && !grantAllows(actor.scope, actor, action, resource, part)) {
    return false;
  }
  return ruleFor(actor, action, resource, part) !== undefined;
}

/** The rule or grant that allows the actor's user an action. It ignores the limits of a token. */
export function ruleFor(actor: Actor, action: AccessAction, resource: Resource, part?: string) {
  const { who }: AccessRule = accessTable[action];
  const { options } = resource;
  if ((who === 'everyone' && !options.private) || (who === 'ifShared' && isShared(options))) {
    return 'public';
  }
  if (who !== 'admin' && actor.user === resource.owner) {
    return 'owner';
  }
  return actor.admin
    ? 'admin'
    : actor.grants?.find((grant) => grantAllows(grant, actor, action, resource, part));
}

/** Throws BrokerError `forbidden` unless the actor may do the action. */
export function requireAllowed(actor: Actor, action: AccessAction, resource?: Resource): void {
  if (!may(actor, action, resource)) {
    throw forbiddenError(actor, action, resource);
  }
}

/** The error for an action that `may` has refused. */
export const forbiddenError = (...refused: Parameters<typeof may>): BrokerError =>
  new BrokerError('forbidden', { detail: explainRefusal(...refused) });

/** Explains why `may` has refused an action. It names the owner only if the actor may see it. */
export function explainRefusal(
  actor: Actor,
  action: AccessAction,
  resource: Resource = cluster,
  part?: string,
): string {
  const { scope } = actor;
  if (scope !== undefined && !grantAllows(scope, actor, action, resource, part)) {
    return whyTokenFails(scope, action);
  }
  const owner = may(actor, 'see', resource) ? resource.owner : undefined;
  return accessDeniedText(action, {
    name: part ?? resource.name,
    owner,
    isRestricted: !resource.options.private,
  });
}

function whyTokenFails(scope: AccessGrant, action: AccessAction): string {
  const { right }: AccessRule = accessTable[action];
  if (right === undefined) {
    return noTokenText(action);
  }
  return hasPermission(scope, action)
    ? `This token is only for ${scope.pattern}.`
    : `This token lacks the ${right} permission.`;
}

/**
 * Whether a grant, or the scope of a token, covers an action on a resource or on a part of a topic.
 */
export function grantAllows(
  grant: AccessGrant,
  actor: Actor,
  action: AccessAction,
  resource: Resource,
  part?: string,
): boolean {
  if ((grant.owner && grant.owner !== resource.owner) || !hasPermission(grant, action)) {
    return false;
  }
  const pattern = patternLevels(grant);
  if (pattern === null) {
    return patternMatchesName(grant.pattern, resource.name);
  }
  if (resource.kind !== 'topic') {
    return false;
  }
  if (action === 'see') {
    return reaches(pattern, actor, resource.name);
  }
  // A filter with a leading wildcard counts as the whole topic.
  const wanted =
    part !== undefined && firstLevel(part) === resource.name ? part : `${resource.name}/#`;
  return patternCovers(
    pattern,
    actor,
    resource === publicTopics ? ['#'] : nameOfAddress(wanted).split('/'),
  );
}

/** Whether an address pattern matches any address of a topic. */
function reaches([first]: Levels, actor: Actor, topic: string): boolean {
  const [level] = intersectFilter([first!], actor, ['#']) ?? [];
  return level !== undefined && (topicOfMqttFilter(level) ?? topic) === topic;
}

/** Whether a grant, or the scope of a token, has the permission that an action needs. */
export function hasPermission({ rights }: AccessGrant, action: AccessAction): boolean {
  const { right }: AccessRule = accessTable[action];
  if (right === undefined) {
    return false;
  }
  return (
    right === 'any' || rights.includes(right) || (right === 'watch' && rights.includes('consume'))
  );
}

/** Whether a grant's pattern matches this name. */
export function patternMatchesName(pattern: string, name: string): boolean {
  return pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern;
}
