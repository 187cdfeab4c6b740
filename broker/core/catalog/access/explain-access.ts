// Explains by which rule a user may do an action. The decision is that of the checks themselves.
import {
  type AccessAction,
  type AccessRule,
  accessTable,
  type Permission,
  permissionsText,
} from '../../../../proto/access-table.ts';
import type {
  AccessDecision,
  AccessExplanation,
  AccessQuery,
} from '../../../../proto/http/grants-and-tokens.ts';
import { isAddressPattern } from '../../../../proto/shared/text/topics/grant-address-pattern.ts';
import {
  addressOfName,
  firstLevel,
  nameOfAddress,
  reservedTopic,
} from '../../../../proto/shared/text/topics/mqtt-names.ts';
import { BrokerError } from '../../broker-error.ts';
import { canonicalFiltersOf } from '../../routing/topic-filter.ts';
import type { GroupRecord, TopicRecord } from '../catalog-record.ts';
import type { CatalogState } from '../catalog-state.ts';
import { type Actor, forbiddenError, may, type Resource, ruleFor } from './authorize.ts';
import { existingOrAutoTopic, requireMayUseName } from './creation-rules.ts';
import { readableParts } from './reader-permissions.ts';
import { authorized } from './require-access.ts';
import { requireMayCreate, storedActor, withTopicPrivacy } from './resource-access.ts';

/** The action that a question about a permission stands for. */
const actionOfPermission: Record<Permission, AccessAction> = {
  publish: 'send',
  consume: 'receive',
  admin: 'alter',
  watch: 'watch',
};

type AccessVerdict = Pick<AccessDecision, 'allowed' | 'rule' | 'sentence'>;

/** Admins ask about any user, owners about their own resources, and everybody about themselves. */
export function explainAccess(
  catalog: CatalogState,
  by: Actor,
  query: AccessQuery,
): AccessExplanation {
  const action = actionOfPermission[query.action as Permission] ?? (query.action as AccessAction);
  const user = catalog.users.find(query.username)?.name;
  const address = addressOf(query.name);
  const name = firstLevel(address ?? query.name);
  const found =
    action === 'create'
      ? []
      : catalog.named(name).filter(({ kind }) => !address || kind === 'topic');
  const isOpen = user === by.user || may(by, 'manageUsers');
  const records = found.filter((record) => isOpen || may(by, 'share', record as Resource));
  if (!isOpen && records.length === 0) {
    throw forbiddenError(by, 'manageUsers');
  }
  if (user === undefined) {
    throw new BrokerError('user_not_found');
  }
  const actor = storedActor(
    catalog,
    user,
    user === by.user ? by.token?.id : undefined,
    query.client,
  );
  const lockedOut = catalog.user(user)?.deleted ? 'deleted' : 'disabled';
  const decide = (record?: GroupRecord | TopicRecord): AccessVerdict => {
    if (actor === undefined) {
      return no('disabled', `${user} is ${lockedOut}.`);
    }
    if (action === 'create') {
      return creation(catalog, actor, name);
    }
    if (record === undefined && !address) {
      return no('not_found', `There is no queue, topic or subscription ${name}.`);
    }
    const verdict = verdictOf(
      actor,
      action,
      record
        ? (withTopicPrivacy(catalog, record) as Resource)
        : existingOrAutoTopic(catalog, name, action === 'send' ? actor : undefined),
      address,
    );
    const refusal =
      verdict.allowed &&
      record?.kind === 'subscription' &&
      refusalOfCall(() => authorized(catalog, actor, action, record));
    return refusal ? no('none', refusal) : verdict;
  };
  const decisions = records.map((record) => ({ kind: record.kind, name, ...decide(record) }));
  return {
    username: user,
    action,
    decisions: records.length > 0 ? decisions : [{ name, ...decide() }],
  };
}

/**
 * The address or filter that a question is about. Undefined if it is about a whole queue, topic or
 * subscription.
 */
function addressOf(text: string): string | undefined {
  if (!isAddressPattern(text) && addressOfName(text) === text) {
    return undefined;
  }
  if (text === reservedTopic) {
    return undefined;
  }
  const name = nameOfAddress(text);
  if (canonicalFiltersOf(name) !== undefined && !/^[+#]/.test(name)) {
    return addressOfName(name);
  }
  throw new BrokerError('invalid_request', {
    detail: 'Give a name, or an address or filter that begins with its topic.',
  });
}

function verdictOf(
  actor: Actor,
  action: AccessAction,
  resource: Resource,
  address: string | undefined,
): AccessVerdict {
  const rule = ruleFor(actor, action, resource, address);
  if (rule === undefined) {
    return denial(actor, action, resource, address);
  }
  if (!may(actor, action, resource, address)) {
    return no('token', `The user may, but this token has only ${describe(actor.scope!)}.`);
  }
  if (rule === 'public') {
    const needsSharing = accessTable[action].who === 'ifShared' && resource.kind !== 'topic';
    return yes(rule, `It is ${needsSharing ? 'shared' : 'public'}, so every user may.`);
  }
  if (rule === 'owner' || rule === 'admin') {
    return yes(rule, `${actor.user} is ${rule === 'owner' ? 'its owner' : 'an admin'}.`);
  }
  const holder = 'user' in rule && rule.user !== actor.user ? 'every user' : actor.user;
  return yes('grant', `A grant gives ${holder} ${describe(rule)}.`);
}

function denial(
  actor: Actor,
  action: AccessAction,
  resource: Resource,
  address: string | undefined,
): AccessVerdict {
  const { who, right }: AccessRule = accessTable[action];
  const reason = whyGrantIsNeeded(who, resource);
  if (right === undefined) {
    return no('none', `${reason}. No grant allows it.`);
  }
  const addressText = address ? ` for ${nameOfAddress(address)}` : '';
  const sentences = [
    `${reason}, and no grant gives ${actor.user} ${right === 'any' ? 'any permission' : right}${addressText}.`,
  ];
  if (resource.kind === 'topic' && (right === 'consume' || right === 'watch')) {
    const filter = nameOfAddress(address ?? `${resource.name}/#`);
    const parts = readableParts(
      actor,
      right === 'watch' ? right : 'browse',
      resource,
      filter,
    ).slice(0, 5);
    if (parts.length > 0) {
      sentences.push(`A single reader gets ${parts.map((part) => part.filter).join(', ')}.`);
    }
  }
  if (address && !actor.client && actor.grants?.some(({ pattern }) => pattern.includes('%c'))) {
    sentences.push('Grants with %c count only for an MQTT client: name its id.');
  }
  return no('none', sentences.join(' '));
}

function whyGrantIsNeeded(who: AccessRule['who'], { options }: Resource): string {
  if (who === 'owner' || who === 'admin') {
    return 'That is for its owner and admins';
  }
  return options.private ? 'It is private' : 'It is not shared';
}

function creation(catalog: CatalogState, actor: Actor, name: string): AccessVerdict {
  const refusal =
    refusalOfCall(() => requireMayCreate(actor, name)) ??
    refusalOfCall(() => requireMayUseName(catalog, actor, name));
  if (refusal) {
    return no('none', refusal);
  }
  if (!catalog.settings.closed) {
    return yes('public', 'The broker is open, so every user may.');
  }
  return verdictOf(actor, 'create', { name, owner: '', options: { private: true } }, undefined);
}

/** Runs a check, and returns the sentence with which it refuses. */
function refusalOfCall(check: () => unknown): string | undefined {
  try {
    check();
    return undefined;
  } catch (error) {
    if (error instanceof BrokerError) {
      return error.detail ?? error.message;
    }
    throw error;
  }
}

const describe = ({ rights, pattern }: NonNullable<Actor['scope']>) =>
  `${permissionsText(rights)} for ${pattern}`;
const yes = (rule: string, sentence: string): AccessVerdict => ({ allowed: true, rule, sentence });
const no = (rule: string, sentence: string): AccessVerdict => ({ allowed: false, rule, sentence });
