// The shape of a definitions file. The options come from the tables of proto/options.ts, so a new
// one needs no line here.
import type { Permission } from '../../../proto/access-table.ts';
import type { ScheduleMessage } from '../../../proto/http/schedules.ts';
import { limits } from '../../../proto/limits.ts';
import type { OptionSpec } from '../../../proto/option-spec.ts';
import {
  changeableTopicOptions,
  groupOptions,
  mapOptions,
  newTopicOptions,
  type OptionPatch,
} from '../../../proto/options.ts';
import { type QuotaSettings, quotaSettings } from '../../../proto/quotas.ts';
import { scheduleMessageOptions, scheduleOptions } from '../../../proto/schedule-options.ts';
import {
  mosquittoHashPattern,
  mosquittoHashRule,
} from '../../../proto/shared/text/mosquitto-hash.ts';

interface Owned {
  readonly name: string;
  /**
   * If absent, the owner stays. A new resource then belongs to the user who applies the
   * definitions.
   */
  readonly owner?: string;
}

export interface UserDefinition extends QuotaSettings {
  readonly name: string;
  readonly admin?: boolean;
  readonly disabled?: boolean;
  /** A Mosquitto password hash. Applies only when the user is created. */
  readonly passwordHash?: string;
}
export type TopicDefinition = Owned & OptionPatch<typeof newTopicOptions>;
export type QueueDefinition = Owned & OptionPatch<typeof groupOptions>;
export interface SubscriptionDefinition extends QueueDefinition {
  /** The only filter. A definition needs this or `filters`. */
  readonly filter?: string;
  /** Up to 100 filters that begin with the same topic's name. */
  readonly filters?: readonly string[];
  /** Applies only when the subscription is created. */
  readonly start?: 'latest' | 'earliest';
}
export interface ScheduleDefinition extends Owned, OptionPatch<typeof scheduleOptions> {
  readonly queue: string;
  /** If absent, the schedule stays paused or running. */
  readonly paused?: boolean;
  readonly message: ScheduleMessage & { readonly name?: string };
}
export interface GrantDefinition {
  readonly user: string;
  readonly pattern: string;
  readonly rights: readonly Permission[];
  /** Limits the grant to the resources of this user. */
  readonly owner?: string;
}

/**
 * The users, resources and grants of a broker. An omitted option has its default, but an omitted
 * `private`, `shared`, `disabled` or quota stays as it is.
 */
export interface DefinitionSet {
  readonly users?: readonly UserDefinition[];
  readonly topics?: readonly TopicDefinition[];
  readonly queues?: readonly QueueDefinition[];
  readonly subscriptions?: readonly SubscriptionDefinition[];
  readonly schedules?: readonly ScheduleDefinition[];
  readonly grants?: readonly GrantDefinition[];
}

export type DefinitionField = (
  | OptionSpec
  | { readonly type: 'rights' | 'filters' | 'message' | 'json' | 'start'; readonly default?: never }
) & {
  readonly required?: true;
  readonly fixed?: true;
  readonly secret?: true;
  readonly needs?: readonly string[];
  /**
   * The field stays as it is if a definition leaves it out. Other fields return to their default.
   */
  readonly keptIfAbsent?: true;
  readonly unset?: number;
  /** The field is used at creation, and is never compared or exported. */
  readonly onlyAtCreation?: true;
  /** The field is part of the name. */
  readonly inName?: true;
  /** A regular expression for a text, and the same rule in words. */
  readonly form?: readonly [pattern: string, rule: string];
};

const text = (pattern: string, rule: string): DefinitionField => ({
  type: 'text',
  max: 2 * limits.schedulePayloadBytesMax,
  summary: '',
  form: [pattern, rule],
});
const flag: DefinitionField = { type: 'boolean', default: false, summary: '' };
const inName = { required: true, inName: true } as const;
const userRule = '1 to 64 of A-Z a-z 0-9 . _ @ : -';
const nameRule = '1 to 128 of A-Z a-z 0-9 . _ -';
const userName = text(limits.usernamePattern, userRule);
const resourceName = text(limits.namePattern, nameRule);
const owned = {
  name: { ...resourceName, ...inName },
  owner: { ...userName, keptIfAbsent: true },
} satisfies DefinitionFields;
const level = '(?:[*+#]|[^/*+#\\x00-\\x1f]*)';
export const filterField = text(
  `^(?!/|$)${level}(?:/${level})*$`,
  'a filter such as shop/*/created, with each wildcard alone in its level',
);

export type DefinitionKind = 'user' | 'topic' | 'queue' | 'subscription' | 'schedule' | 'grant';
export type DefinitionFields = Readonly<Record<string, DefinitionField>>;

/** An option as a field of a subscription. An option for queues only can have just one value. */
function subscriptionField(spec: OptionSpec): DefinitionField {
  const { subscriptionValue: value } = spec;
  if (value === undefined) {
    return spec;
  }
  const range = spec.type === 'choice' ? { choices: [value] } : { min: value, max: value };
  return {
    ...spec,
    ...range,
    ...(spec.default !== undefined && { default: value }),
  } as DefinitionField;
}

export const messageFields: DefinitionFields = {
  payload: { type: 'json' },
  payloadBase64: text('^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$', 'base64'),
  name: text('^.+$', 'the name of a job'),
  ...scheduleMessageOptions,
};

/** The fields of each kind, in the order in which the kinds are created. */
export const fieldsOf: Readonly<Record<DefinitionKind, DefinitionFields>> = {
  user: {
    name: { ...userName, ...inName },
    admin: flag,
    disabled: { ...flag, keptIfAbsent: true },
    ...mapOptions(quotaSettings, (spec): DefinitionField => ({ ...spec, keptIfAbsent: true })),
    passwordHash: {
      ...text(mosquittoHashPattern, mosquittoHashRule),
      secret: true,
      onlyAtCreation: true,
    },
  },
  topic: {
    ...owned,
    name: { ...text(limits.topicPattern, nameRule), ...inName },
    ...mapOptions(
      newTopicOptions,
      (spec, name): DefinitionField =>
        name in changeableTopicOptions ? spec : { ...spec, fixed: true },
    ),
  },
  queue: { ...owned, ...groupOptions },
  subscription: {
    ...owned,
    filter: filterField,
    filters: { type: 'filters' },
    start: { type: 'start', onlyAtCreation: true },
    ...mapOptions(groupOptions, subscriptionField),
  },
  schedule: {
    ...owned,
    queue: { ...resourceName, required: true, fixed: true },
    ...scheduleOptions,
    paused: { ...flag, keptIfAbsent: true },
    message: { type: 'message', required: true },
  },
  grant: {
    user: {
      ...text(`^\\*$|${limits.usernamePattern}`, `* for every user, or ${userRule}`),
      ...inName,
    },
    pattern: { ...text('', 'a name, a prefix followed by *, or an address pattern'), ...inName },
    rights: { type: 'rights', required: true },
    owner: { ...owned.owner, fixed: true },
  },
};

export const kinds = Object.keys(fieldsOf) as DefinitionKind[];
export const entriesOf = (kind: DefinitionKind) => Object.entries(fieldsOf[kind]);

/** One definition of any kind. */
export type DefinitionItem = Readonly<Record<string, unknown>>;

export const itemsOf = (set: DefinitionSet, kind: DefinitionKind) =>
  set[`${kind}s`] as readonly DefinitionItem[] | undefined;
export const nameOf = (kind: DefinitionKind, item: DefinitionItem) =>
  String(kind === 'grant' ? `${item.user}/${item.pattern}` : item.name);

export const isSameUser = (a: unknown, b: unknown) =>
  String(a).toLowerCase() === String(b).toLowerCase();

/** Whether only admins can read and apply this kind. */
export const needsAdmin = (kind: DefinitionKind) => kind === 'user' || kind === 'grant';

/** The key by which a definition is found. User names ignore case. */
export function keyOf(kind: DefinitionKind, item: DefinitionItem): string {
  if (kind === 'grant') {
    return `grant ${String(item.user).toLowerCase()}/${item.pattern}`;
  }
  return `${kind} ${kind === 'user' ? String(item.name).toLowerCase() : item.name}`;
}

/** The value of a field that is not set. Sending it resets the field. */
export function unsetValue(field: DefinitionField): unknown {
  if (field.default !== undefined) {
    return field.default;
  }
  if (field.type === 'choice') {
    return field.choices[0];
  }
  if (field.type === 'boolean') {
    return false;
  }
  if (field.type === 'headers') {
    return {};
  }
  return field.type === 'text' ? '' : (field.unset ?? 0);
}

/** Whether a field's value can contain a secret. The path and query of a webhook's URL often do. */
export const mayContainSecret = (name: string, field: DefinitionField | undefined): boolean =>
  name === 'webhook' || field?.secret === true;

/** Whether a field has an effect: `overflow` has none without a limit. */
export const isInEffect = ({ needs }: DefinitionField, item: DefinitionItem): boolean =>
  needs?.some((other) => item[other]) ?? true;

/**
 * Copies the known fields of a definition that have an effect, and either differ from their defaults
 * or are named in `explicit`.
 */
export function withoutDefaults(
  kind: DefinitionKind,
  item: DefinitionItem,
  explicit: readonly string[],
): DefinitionItem {
  const isSet = ([name, field]: [string, DefinitionField]) =>
    item[name] !== undefined &&
    (item[name] !== unsetValue(field) || explicit.includes(name)) &&
    isInEffect(field, item);
  return Object.fromEntries(
    entriesOf(kind)
      .filter(isSet)
      .map(([name]) => [name, item[name]]),
  );
}

/**
 * A definition as an export has it. An ordered group names its attempts, because their default
 * varies. Without its URL, a webhook's other options have no effect, so all are omitted.
 */
export const exportedItem = (kind: DefinitionKind, item: DefinitionItem): DefinitionItem =>
  withoutDefaults(
    kind,
    { ...item, webhook: undefined },
    item.ordered === 'key' ? ['maxAttempts'] : [],
  );

/**
 * Normalizes a filter as a node does: `+` becomes `*`, and adjacent wildcards are sorted and keep
 * only one `#`.
 */
export function storedFilter(filter: string): string {
  const sorted = (run: string) =>
    '*/'.repeat(run.split(/[*+]/).length - 1) + (run.includes('#') ? '#/' : '');
  return `${filter}/`.replace(/(?:[*+#]\/)+/g, sorted).slice(0, -1);
}
