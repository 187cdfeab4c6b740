// Compares definitions with a broker's. It does no I/O.

import { deadChainOf, withImpliedOptions } from '../../../proto/options.ts';
import { foreignNameText } from '../../../proto/shared/text/access-denied-text.ts';
import {
  everyUser,
  nameOfPattern,
} from '../../../proto/shared/text/topics/grant-address-pattern.ts';
import { firstLevel, reservedTopic } from '../../../proto/shared/text/topics/mqtt-names.ts';
import {
  areSameFilters,
  filterChangeProblem,
  filtersOf,
} from '../../../proto/shared/text/topics/subscription-filters.ts';
import {
  type DefinitionItem,
  type DefinitionKind,
  type DefinitionSet,
  entriesOf,
  isInEffect,
  isSameUser,
  itemsOf,
  keyOf,
  kinds,
  nameOf,
  needsAdmin,
  unsetValue,
  withoutDefaults,
} from './definition-schema.ts';
import { isSecretSent, redactUrl, Secret } from './redacted-secret.ts';
import { fieldsToTakeOver } from './takeover-fields.ts';

export interface FieldChange {
  readonly field: string;
  /** The broker's value. Absent in a creation. */
  readonly from?: unknown;
  readonly to: unknown;
}

/** One difference between definitions and a broker. */
export interface Change {
  /**
   * `keep`: only the broker has it, and it stays. With `fields`, these options stay because their
   * change would delete messages. `conflict`: the difference cannot be applied.
   */
  readonly action: 'create' | 'update' | 'delete' | 'keep' | 'conflict';
  readonly kind: DefinitionKind;
  /** The name, or `user/pattern` for a grant. */
  readonly name: string;
  readonly fields: readonly FieldChange[];
  /** The reason for a conflict or a `keep`, or why a webhook is now stopped. */
  readonly reason?: string;
  /** A sentence about the messages that an update deletes. Absent if it deletes none. */
  readonly warning?: string;
  /** The next three times of a schedule that gets a new timing. */
  readonly nextTimes?: readonly string[];
  /** The definition's location in the input, as a JSON pointer. */
  readonly path?: string;
}

/** A definition that a broker has. */
export interface ExistingDefinition {
  readonly kind: DefinitionKind;
  readonly item: DefinitionItem;
  /** A sentence such as `It has 3 messages.` Absent if the resource is empty. */
  readonly whyNotEmpty?: string | undefined;
  /** Whether an MQTT client created this topic. The broker removes such a topic by itself. */
  readonly isAutomatic?: boolean | undefined;
  /** Whether another user owns it, and has neither shared it nor given this user a grant. */
  readonly isForeign?: boolean | undefined;
}

export interface BrokerState {
  /**
   * The definitions that the user may see, by `keyOf`. Users and grants are included only for
   * admins.
   */
  readonly existing: ReadonlyMap<string, ExistingDefinition>;
  readonly user: string;
  readonly isAdmin: boolean;
  /** Whether new resources are private by default. */
  readonly isClosed?: boolean | undefined;
}

type Lookup = (kind: DefinitionKind, name: unknown) => DefinitionItem | undefined;

/**
 * Lists the changes that make a broker match checked definitions, in the order in which they can be
 * made.
 */
export function planChanges(wanted: DefinitionSet, state: BrokerState, prune: boolean): Change[] {
  const defined = new Map(
    kinds.flatMap((kind) =>
      (itemsOf(wanted, kind) ?? []).map((item) => [
        keyOf(kind, item),
        withKeptValues(kind, item, state),
      ]),
    ),
  );
  const find: Lookup = (kind, name) =>
    defined.get(keyOf(kind, { name })) ?? existingItem(state, kind, name);
  const changes = kinds.flatMap((kind) =>
    (itemsOf(wanted, kind) ?? []).flatMap((item, index) => {
      const change = compare(kind, item, state, find);
      return change === undefined ? [] : [{ ...change, path: `/${kind}s/${index}` }];
    }),
  );
  // A queue goes after the target of its dead letters. Then no step makes a cycle, even if the file
  // reverses a chain.
  const depthOf = ({ kind, name }: Change) =>
    deadChainOf(find(kind, name), (queue) => find('queue', queue)).size;
  changes.sort((a, b) => kinds.indexOf(a.kind) - kinds.indexOf(b.kind) || depthOf(a) - depthOf(b));
  const extra = [...state.existing].filter(
    ([key, { kind, isAutomatic }]) => !defined.has(key) && !isAutomatic && itemsOf(wanted, kind),
  );
  const removals = planRemovals(new Map(extra), wanted, state, prune);
  return [...disablingLast(filtersAfterPermissions(changes)), ...removals];
}

const existingItem = ({ existing }: BrokerState, kind: DefinitionKind, name: unknown) =>
  existing.get(keyOf(kind, { name }))?.item;

/**
 * Fills in the omitted values that stay as they are, as far as the plan depends on them. A new
 * resource is private if the broker is closed.
 */
function withKeptValues(
  kind: DefinitionKind,
  item: DefinitionItem,
  state: BrokerState,
): DefinitionItem {
  const before = existingItem(state, kind, item.name);
  return {
    private: !item.shared && (before?.private ?? state.isClosed),
    disabled: before?.disabled,
    // With fewer attempts, an outage of the consumer would skip messages of a key.
    ...(before?.ordered === 'key' && { maxAttempts: before.maxAttempts }),
    ...item,
  };
}

function compare(
  kind: DefinitionKind,
  given: DefinitionItem,
  state: BrokerState,
  find: Lookup,
): Change | undefined {
  // A subscription to a private topic is always private.
  const item = {
    ...withKeptValues(kind, given, state),
    ...(Boolean(find('topic', topicOf(given))?.private) && { private: true }),
  } as DefinitionItem;
  const existing = state.existing.get(keyOf(kind, item));
  const named = { kind, name: nameOf(kind, item) };
  // A definition that names the owner means that user's resource, as in an export.
  if (existing?.isForeign && !isSameUser(item.owner, existing.item.owner)) {
    const reason = foreignNameText(named.name, String(existing.item.owner));
    return { action: 'conflict', ...named, fields: [], reason };
  }
  const createsQueue =
    find('queue', item.queue) !== undefined && !existingItem(state, 'queue', item.queue);
  const differences = existing && [
    ...filterChangesOf(existing.item, item),
    ...differencesOf(kind, existing.item, withImpliedOptions(item)),
    ...restartsOf(existing.item, item, createsQueue && kind === 'schedule', state),
  ];
  if (differences?.length === 0) {
    return undefined;
  }
  // A `create` turns an automatic topic into an ordinary one.
  const change: Change =
    differences && !existing.isAutomatic
      ? { action: 'update', ...named, fields: differences }
      : { action: 'create', ...named, fields: creationFields(kind, item, state) };
  const reason = conflictOf(change, item, state, find);
  const shown = { ...change, fields: change.fields.map(withRedactedUrl) };
  return reason === undefined ? shown : { ...shown, action: 'conflict', reason };
}

/** Hides both URLs in the change of a webhook. A URL that is only set again stays one value. */
function withRedactedUrl(change: FieldChange): FieldChange {
  if (change.field !== 'webhook') {
    return change;
  }
  const to = redactUrl(change.to);
  const from = change.from === change.to ? to : redactUrl(change.from);
  return { ...change, ...(from !== undefined && { from }), to };
}

function creationFields(
  kind: DefinitionKind,
  item: DefinitionItem,
  { isClosed }: BrokerState,
): FieldChange[] {
  // For these options, the broker's choice can differ from the default.
  const set = withoutDefaults(kind, item, [
    'maxAttempts',
    'shared',
    ...(isClosed ? ['private'] : []),
  ]);
  return entriesOf(kind).flatMap(([field, spec]) =>
    spec.inName || !(field in set)
      ? []
      : [{ field, to: spec.secret ? new Secret(set[field]) : set[field] }],
  );
}

function differencesOf(
  kind: DefinitionKind,
  before: DefinitionItem,
  after: DefinitionItem,
): FieldChange[] {
  return entriesOf(kind).flatMap(([field, spec]): FieldChange[] => {
    const isIgnored =
      spec.inName || spec.onlyAtCreation || (spec.keptIfAbsent && after[field] === undefined);
    if (isIgnored || isFilterField({ field }) || !isInEffect(spec, after)) {
      return [];
    }
    if (spec.secret) {
      return isSecretSent(field, before, after) ? [{ field, to: new Secret(after[field]) }] : [];
    }
    const from = before[field] ?? unsetValue(spec);
    const to = after[field] ?? unsetValue(spec);
    return isSame(field, from, to) ? [] : [{ field, from, to }];
  });
}

const isSame = (field: string, a: unknown, b: unknown) =>
  field === 'owner' ? isSameUser(a, b) : JSON.stringify(a) === JSON.stringify(b);

/** The topic that a subscription's filters name. Undefined if it has a leading wildcard. */
function topicOf(item: DefinitionItem): string | undefined {
  const [filter] = filtersOf(item);
  return filter === undefined || /^[*#]/.test(filter) ? undefined : firstLevel(filter);
}

/** The users and resources that a definition needs. */
function referencesOf(item: DefinitionItem): [DefinitionKind, string][] {
  const all = [
    ['topic', topicOf(item)],
    ['queue', item.queue ?? (item.deadTo || undefined)],
    ['user', item.owner],
    ['user', item.user === everyUser ? undefined : item.user],
  ] as const;
  return all.flatMap(([kind, name]) =>
    typeof name === 'string' && name !== reservedTopic ? [[kind, name]] : [],
  );
}

export const referencedKeys = (item: DefinitionItem) =>
  referencesOf(item).map(([kind, name]) => keyOf(kind, { name }));

/** Says why a change cannot be made. Undefined if it can, as far as a client can tell. */
function conflictOf(
  change: Change,
  item: DefinitionItem,
  state: BrokerState,
  find: Lookup,
): string | undefined {
  const { action, kind, name, fields } = change;
  const changed = (field: string) => fields.find((one) => one.field === field);
  const fixed = entriesOf(kind).flatMap(([field, spec]) =>
    spec.fixed && changed(field) ? [field] : [],
  );
  const owner = changed('owner')?.to;
  const isHandedOver =
    owner !== undefined && (action === 'update' || !isSameUser(owner, state.user));
  const missing = referencesOf(item).find(
    ([other, named]) => (other !== 'user' || state.isAdmin) && !find(other, named),
  );
  const before = existingItem(state, kind, name);
  const hasHeaders = before?.webhookHeaderNames;
  const filterProblem =
    before && fields.some(isFilterField) && filterChangeProblem(filtersOf(before), item);
  const conflicts: [applies: unknown, reason: string][] = [
    [
      action === 'update' && fixed.length > 0,
      `${fixed.join(' and ')} cannot be changed. Write the present value, delete the ${kind} first, or use another name.`,
    ],
    [filterProblem, String(filterProblem)],
    [
      item.private && item.shared,
      'It reads a private topic, so it cannot be shared. Remove shared.',
    ],
    [!state.isAdmin && needsAdmin(kind), `Only an admin can apply ${kind}s.`],
    [!state.isAdmin && isHandedOver, 'Only an admin can choose the owner.'],
    [
      isHandedOver && find('user', owner)?.disabled && existingItem(state, 'user', owner)?.disabled,
      `The new owner ${owner} is disabled.`,
    ],
    [
      kind === 'user' && isSameUser(name, state.user) && (changed('admin') ?? changed('disabled')),
      'You cannot demote or disable yourself.',
    ],
    [
      kind === 'user' && action === 'create' && /^(?:admin|me)$/i.test(name),
      `The name ${name} is reserved. Use another one.`,
    ],
    [
      changed('webhook')?.to && !changed('webhook')?.from && !item.webhookSecret,
      'A new webhook needs a webhookSecret. Add it to the definition, or set the webhook with a command first.',
    ],
    [
      changed('webhook')?.to !== changed('webhook')?.from &&
        item.webhook &&
        hasHeaders &&
        !item.webhookHeaders,
      'A new URL does not get the old webhookHeaders. Add them to the definition, or write webhookHeaders: {}.',
    ],
    [
      kind === 'queue' && deadChainOf(item, (queue) => find(kind, queue)).has(name),
      'deadTo makes a cycle.',
    ],
    [missing, `There is no ${missing?.join(' ')}. Define it too.`],
  ];
  return conflicts.find(([applies]) => applies)?.[1];
}

const isFilterField = ({ field }: Pick<FieldChange, 'field'>) =>
  field === 'filter' || field === 'filters';

/** The change of a subscription's filters, if they are another set. */
function filterChangesOf(before: DefinitionItem, after: DefinitionItem): FieldChange[] {
  const from = filtersOf(before);
  const to = filtersOf(after);
  if (areSameFilters(from, to)) {
    return [];
  }
  return before.filters || after.filters
    ? [{ field: 'filters', from, to }]
    : [{ field: 'filter', from: before.filter, to: after.filter }];
}

/**
 * Moves the changes of filters behind those of grants and owners, if there are any. The owner must
 * already be allowed to read the new filters.
 */
function filtersAfterPermissions(changes: readonly Change[]): Change[] {
  const changesGrants = changes.some(({ kind }) => kind === 'grant');
  const last: Change[] = [];
  const first = changes.flatMap((change) => {
    const mustWait = changesGrants || change.fields.some(({ field }) => field === 'owner');
    if (change.action !== 'update' || !mustWait || !change.fields.some(isFilterField)) {
      return [change];
    }
    last.push({ ...change, fields: change.fields.filter(isFilterField) });
    const fields = change.fields.filter((one) => !isFilterField(one));
    return fields.length > 0 ? [{ ...change, fields }] : [];
  });
  return [...first, ...last];
}

/** Moves the disabling of users to the end, because a disabled user cannot become an owner. */
function disablingLast(changes: readonly Change[]): Change[] {
  const disabling: FieldChange = { field: 'disabled', from: false, to: true };
  const last: Change[] = [];
  const first = changes.flatMap((change) => {
    const fields = change.fields.filter(({ field, to }) => field !== disabling.field || !to);
    if (change.action === 'conflict' || fields.length === change.fields.length) {
      return [change];
    }
    last.push({ ...change, action: 'update', fields: [disabling] });
    return change.action === 'create' || fields.length > 0 ? [{ ...change, fields }] : [];
  });
  return [...first, ...last];
}

/**
 * Plans `delete` or `keep` for each definition that only the broker has. A subscription goes before
 * its topic.
 */
function planRemovals(
  extra: ReadonlyMap<string, ExistingDefinition>,
  wanted: DefinitionSet,
  state: BrokerState,
  prune: boolean,
) {
  const neededBy = new Map<string, string>();
  const retain = (kind: DefinitionKind, item: DefinitionItem) => {
    const needed = referencedKeys(item);
    // Deleting a resource also deletes the grants for its exact name, and for its addresses.
    if (kind === 'grant' && wanted.grants) {
      needed.push(
        ...kinds.map((other) => keyOf(other, { name: nameOfPattern(String(item.pattern)) })),
      );
    }
    for (const key of needed) {
      neededBy.set(key, `The ${kind} ${nameOf(kind, item)} needs it.`);
    }
  };
  for (const kind of kinds) {
    for (const item of itemsOf(wanted, kind) ?? []) {
      retain(kind, item);
    }
  }
  for (const [key, { kind, item }] of state.existing) {
    if (!extra.has(key)) {
      retain(kind, item);
    }
  }
  const ordered = [...extra].sort(([, a], [, b]) => kinds.indexOf(b.kind) - kinds.indexOf(a.kind));
  return ordered.map(([key, { kind, item, whyNotEmpty }]): Change => {
    const named = { kind, name: nameOf(kind, item), fields: [] };
    if (!prune) {
      return { action: 'keep', ...named };
    }
    const foreign =
      state.isAdmin || item.owner === state.user ? undefined : `It belongs to ${item.owner}.`;
    const reason =
      kind === 'user'
        ? 'Only chasqui user rm deletes a user.'
        : (foreign ?? whyNotEmpty ?? neededBy.get(key));
    if (reason === undefined) {
      return { action: 'delete', ...named };
    }
    retain(kind, item);
    return { action: 'keep', ...named, reason };
  });
}

/**
 * The fields to send although they do not differ, because sending them takes over or restarts a
 * webhook, `deadTo` or schedule. `createsQueue` is true if the same plan creates the queue of this
 * schedule.
 */
function restartsOf(
  before: DefinitionItem,
  after: DefinitionItem,
  createsQueue: boolean,
  state: BrokerState,
): FieldChange[] {
  const { paused, owner = before.owner } = after;
  const resumes = before.paused
    ? createsQueue && paused === undefined
    : before.stopped === 'token_ended' && !paused;
  if (resumes) {
    return [{ field: 'paused', from: before.paused, to: false }];
  }
  const due = new Set(fieldsToTakeOver(before));
  // A hand-over usually takes the permission from the user who set them. Another user's queue may
  // be a new one of the old name.
  if (!isSameUser(owner, before.owner)) {
    due.add('webhook');
    if (existingItem(state, 'queue', before.deadTo)?.owner === before.owner) {
      due.add('deadTo');
    }
  }
  const wanted: DefinitionItem = { missed: 'once', ...after };
  const same = [...due].filter((field) => before[field] && before[field] === wanted[field]);
  return same.map((field) => ({ field, from: before[field], to: before[field] }));
}
