// Refuses an action on a queue, topic or subscription, and tells the user how to get access.
import {
  type AccessRule,
  accessTable,
  type Permission,
  permissions,
} from '../../../../proto/access-table.ts';
import { BrokerError } from '../../broker-error.ts';
import { type GroupRecord, grantName, type TopicRecord } from '../catalog-record.ts';
import type { CatalogState } from '../catalog-state.ts';
import { type AccessAction, type Actor, explainRefusal, may, type Resource } from './authorize.ts';
import {
  isAllowed,
  mayShare,
  passesTable,
  storedActor,
  topicRefusal,
  withTopicPrivacy,
} from './resource-access.ts';

type AnyRecord = GroupRecord | TopicRecord;

/**
 * Returns the queue, topic or subscription if the actor may do this action to it. @throws
 * BrokerError `forbidden`
 */
export function authorized<R extends AnyRecord>(
  catalog: CatalogState,
  actor: Actor,
  action: AccessAction,
  record: R,
): R {
  const known = withTopicPrivacy(catalog, record);
  const detail = refusalOf(catalog, actor, action, known);
  if (detail !== undefined) {
    throw new BrokerError('forbidden', { detail });
  }
  return known;
}

/** Says why the actor may not do this action. Undefined if the actor may. */
export function refusalOf(
  catalog: CatalogState,
  actor: Actor,
  action: AccessAction,
  record: AnyRecord,
): string | undefined {
  if (passesTable(catalog, actor, action, record)) {
    return topicRefusal(catalog, actor, action, record);
  }
  const known = withTopicPrivacy(catalog, record);
  return (
    grantAdvice(catalog, actor, action, known) ?? explainRefusal(actor, action, known as Resource)
  );
}

/**
 * Names the owner of a queue or subscription, and the command with which the owner lets the actor
 * consume it. Undefined if the actor may not see it, or if that command would not help.
 */
function grantAdvice(
  catalog: CatalogState,
  actor: Actor,
  action: AccessAction,
  record: AnyRecord,
): string | undefined {
  const { who, right }: AccessRule = accessTable[action];
  const { kind, name, owner } = record;
  if (who !== 'ifShared' || kind === 'topic' || !may(actor, 'see', record as Resource)) {
    return undefined;
  }

  // A new grant replaces an earlier one for the name, so it repeats those permissions.
  const earlier = [owner, ''].flatMap(
    (giver) => catalog.grants.get(grantName(actor.user, name, giver))?.rights ?? [],
  );
  const rights = permissions.filter((one) => one === right || earlier.includes(one));
  const granted = { ...actor, grants: [{ pattern: name, rights, owner }] };
  const grantor = catalog.user(owner) && storedActor(catalog, owner);
  if (
    !grantor ||
    !mayShare(catalog, grantor, name) ||
    !isAllowed(catalog, granted, action, record)
  ) {
    return undefined;
  }

  const isOpened = (other: AnyRecord) =>
    other.id !== record.id &&
    // An admin's grant applies whoever the owner is.
    (other.owner === owner || grantor.admin) &&
    !passesTable(catalog, { ...actor, scope: undefined }, action, other);
  const warnings = catalog
    .named(name)
    .filter(isOpened)
    .map((other) => ` A grant for this name also opens the ${other.kind} ${name}.`);
  return `${name} belongs to ${owner}, and you lack the ${right} permission on it.${warnings.join('')} Ask ${owner} to run: ${grantCommand(actor.user, name, rights)}`;
}

const grantCommand = (user: string, name: string, rights: readonly Permission[]): string =>
  `chasqui grant add ${user} ${name} ${rights.map((right) => `--${right}`).join(' ')}`;
