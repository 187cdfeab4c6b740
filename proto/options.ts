// The options of queues, subscriptions, topics and messages. Types, REST schemas, log decoding,
// command-line flags, form fields and docs/commands.md#options are derived from these tables. A
// stored option also needs a field of its name in log.proto. The tables are plain data because the
// SDK and the command line load them.
import { limits } from './limits.ts';
import type { OptionSpec, OptionTable } from './option-spec.ts';

const timeToLive = { type: 'duration', label: 'time to live', max: limits.ttlMsMax } as const;
const privateOption = {
  type: 'boolean',
  default: false,
  everyday: true,
  summary: 'Only you, admins and people you allow',
  formHint: 'Only you, admins and people you allow. The default on a closed broker',
  details: 'On a closed broker, private is the default',
} as const;
const description = {
  type: 'text',
  max: 200,
  listed: true,
  summary: 'A note for people, such as its purpose',
  details: 'An empty text removes it',
} as const;

/** The delays between delivery attempts, for a queue, a subscription or one message. */
const retryDelays = {
  retryDelayMs: {
    type: 'duration',
    min: 0,
    max: limits.delayMsMax,
    summary: 'Delay after a failed attempt',
    details:
      'The delay applies after an expired lease, and after a nack without a delay. 0 removes the retry delay, its maximum and its jitter',
  },
  retryMaxDelayMs: {
    type: 'duration',
    min: 0,
    max: limits.delayMsMax,
    summary: 'Exponential backoff: the delay doubles up to this',
    details: 'If absent or 0, the delay stays the same',
  },
  retryJitter: {
    type: 'integer',
    min: 0,
    max: 100,
    summary: 'Shorten delays at random, up to this percent',
  },
} as const;
const byKey = { type: 'choice', choices: ['none', 'key'], fixed: true } as const;

/** Options of queues and subscriptions. */
export const groupOptions = {
  leaseMs: {
    type: 'duration',
    min: limits.leaseMsMin,
    max: limits.leaseMsMax,
    default: limits.leaseMsDefault,
    everyday: true,
    summary: 'Visibility timeout: how long a lease lasts',
  },
  maxAttempts: {
    type: 'integer',
    min: 1,
    max: limits.maxAttemptsMax,
    default: limits.maxAttemptsDefault,
    defaultVaries: true,
    formHint: `Attempts until a dead letter. Default: ${limits.maxAttemptsDefault}, or ${limits.maxAttemptsMax} to keep an order`,
    everyday: true,
    summary: 'Attempts until a message is a dead letter',
    details: `A new ordered queue or subscription gets ${limits.maxAttemptsMax}, unless it has a dead-letter queue or a webhook`,
  },
  ttlMs: {
    ...timeToLive,
    min: 0,
    default: 0,
    zero: 'never',
    heading: 'Expiry',
    summary: 'Messages expire at this age (TTL)',
    details:
      'The age counts from the send, or from the last redrive. A change applies to the waiting messages too',
  },
  expiredTo: {
    type: 'choice',
    choices: ['drop', 'dead'],
    default: 'drop',
    heading: 'Expiry',
    summary: 'Drop expired messages, or make dead letters',
  },
  deadTtlMs: {
    type: 'duration',
    min: 0,
    max: limits.ttlMsMax,
    heading: 'Expiry',
    label: 'keep dead for',
    summary: 'Keep dead letters for this long, then delete them',
    details:
      'If absent or 0, they stay. They count as expired. None is deleted while dead letters move to another queue',
  },
  keepResultsMs: {
    type: 'duration',
    min: limits.keepResultsMsMin,
    max: limits.keepResultsMsMax,
    unset: -1,
    subscriptionValue: -1,
    level: 12,
    heading: 'Expiry',
    summary: 'Keep results and kept ids this long after the ack',
    formHint: "Keep results and kept ids this long. Default: the history's age",
    details:
      "Only for queues. If it is not set, the history's age applies: 1h, unless an admin has changed it. If it is set, results count towards the owner's quota. The word default removes it, and so does -1 in REST and the SDK",
  },
  deadTo: {
    type: 'text',
    max: limits.nameLengthMax,
    placeholder: 'queue',
    heading: 'Retries',
    summary: 'Move dead letters to this queue (DLQ)',
    details:
      'The dead-letter queue must exist. Added headers say why each message failed. An empty text turns the moving off',
  },
  dedupWindowMs: {
    type: 'duration',
    min: 0,
    max: limits.dedupWindowMsMax,
    default: limits.dedupWindowMsDefault,
    zero: 'off',
    heading: 'Limits',
    summary: 'How long a dedup id is remembered',
  },
  dedupUntil: {
    type: 'choice',
    choices: ['window', 'end'],
    fixed: true,
    subscriptionValue: 'window',
    heading: 'Limits',
    summary: 'With end: keep a dedup id until its job ends',
    details:
      'Only for queues, and cannot be changed. The id is free once its message is acked, dead, expired or dropped. The dedup window does not apply',
  },
  keepAckedIds: {
    type: 'boolean',
    subscriptionValue: false,
    heading: 'Limits',
    summary: "Keep an acked job's dedup id as long as its result",
    details:
      'Only for queues with dedup until set to end. A send with that id is a duplicate, and can get the stored result. Turning it off frees the kept ids',
  },
  sendersCancel: {
    type: 'boolean',
    subscriptionValue: false,
    heading: 'Limits',
    summary: 'Let senders cancel their own running jobs',
    details:
      'Only for queues with dedup until set to end. Senders may then also cancel their own jobs by a prefix',
  },
  maxLength: {
    type: 'integer',
    min: 0,
    max: limits.maxLengthMax,
    default: 0,
    zero: 'no limit',
    everyday: true,
    summary: 'Maximum number of messages',
    details: 'The limit applies to each partition. Dead letters do not count',
  },
  maxBytes: {
    type: 'size',
    min: 0,
    max: limits.maxBytesMax,
    default: 0,
    zero: 'no limit',
    heading: 'Limits',
    summary: 'Maximum size of all messages',
    details: 'The limit applies to each partition. Payloads, keys and headers count',
  },
  overflow: {
    type: 'choice',
    choices: ['reject', 'drop-oldest'],
    default: 'reject',
    needs: ['maxLength', 'maxBytes'],
    subscriptionValue: 'drop-oldest',
    heading: 'Limits',
    summary: 'When full: refuse sends or drop messages',
    details:
      'Subscriptions always use drop-oldest. Ready messages are dropped before scheduled ones, and leased messages are never dropped. The newest message is dropped only to keep one with a higher priority',
  },
  private: privateOption,
  shared: {
    type: 'boolean',
    default: false,
    everyday: true,
    level: 12, // For the value `false`, which the log stores as `restricted`.
    keptIfAbsent: true, // An older file must not stop the consumers of an older queue.
    summary: 'Every user may receive and browse its messages',
    details:
      'Otherwise only you, admins and people you allow. Turning on one of shared and private turns the other off',
  },
  description,
  labels: {
    type: 'headers',
    max: 200,
    label: 'labels',
    keptIfAbsent: true, // Other tools set labels too. `labels: {}` removes all.
    shellOnly: true,
    summary: 'Names and values for people and tools',
    details:
      'An update changes only the labels that it names, and an empty value removes a label. All labels together may have 16 KiB',
  },
  retryDelayMs: { ...retryDelays.retryDelayMs, heading: 'Retries' },
  retryMaxDelayMs: { ...retryDelays.retryMaxDelayMs, heading: 'Retries' },
  retryJitter: { ...retryDelays.retryJitter, heading: 'Retries' },
  ordered: {
    ...byKey,
    heading: 'Order',
    summary: 'With key: one message of a key at a time',
    details: 'Cannot be changed. Messages without a key never wait, and MQTT messages have none',
  },
  fairBy: {
    ...byKey,
    singlePartition: true,
    heading: 'Order',
    summary: 'With key: deliver the keys in rotation',
    details: 'Cannot be changed. Messages without a key count as one key. Needs a single partition',
  },
  rate: {
    type: 'text',
    max: 15,
    placeholder: 'rate',
    singlePartition: true,
    heading: 'Limits',
    summary: 'Delivery limit, such as 10/s, 100/10m or 5/d',
    details:
      'The period is at most 31d. Retries count as deliveries. 0 or an empty text removes the limit. Needs a single partition',
  },
  ratePerKey: {
    type: 'text',
    max: 15,
    placeholder: 'rate',
    level: 12,
    singlePartition: true,
    heading: 'Limits',
    summary: 'Delivery limit of each key, such as 100/h',
    details:
      'The period is at most 31d. Retries count as deliveries, and messages without a key have no limit. 0 or an empty text removes the limit. Needs delivery that is fair by key, and turns that on at creation. Needs a single partition',
  },
  maxLeased: {
    type: 'integer',
    min: 0,
    max: limits.leasedMax,
    singlePartition: true,
    heading: 'Limits',
    summary: 'Maximum number of leased messages',
    details: 'Counted over all consumers. 0 removes the limit. Needs a single partition',
  },
  maxLeasedPerKey: {
    type: 'integer',
    min: 0,
    max: limits.leasedMax,
    singlePartition: true,
    label: 'leased per key',
    heading: 'Limits',
    summary: 'Maximum number of leased messages of one key',
    details:
      'Counted over all consumers. 0 removes the limit. Needs delivery that is fair by key, and turns that on at creation. Needs a single partition',
  },
  maxHoldMs: {
    type: 'duration',
    min: 0,
    max: limits.delayMsMax,
    singlePartition: true,
    heading: 'Limits',
    summary: 'How long a worker may hold back delivery',
    details:
      'A temporary nack can then hold the queue or its key, such as after HTTP 429. If absent or 0, it cannot. Needs a single partition',
  },
  lateAfterMs: {
    type: 'duration',
    min: 0,
    max: limits.delayMsMax,
    unset: -1,
    heading: 'Limits',
    summary: 'A longer wait is late; 1m if not set, 0: never',
    details:
      'If it is set, a backlog that drains is late too, and there is no early warning. The word default removes it, and so does -1 in REST and the SDK',
  },
  allowFailuresPercent: {
    type: 'integer',
    min: 0,
    max: 100,
    placeholder: 'percent',
    heading: 'Limits',
    summary: 'No warning while at most this percent fails',
    details:
      'Expired and dropped messages count as failures. If absent or 0, each new dead letter or lost message warns, and retries warn from 10 percent',
  },
  webhook: {
    type: 'text',
    max: limits.webhookUrlLengthMax,
    placeholder: 'url',
    keptIfAbsent: true, // An export omits it.
    heading: 'Webhook',
    summary: 'Push each message to this URL by POST',
    details:
      'Needs a webhook secret. The lease time is the timeout of a request. An empty text removes the webhook',
  },
  webhookSecret: {
    type: 'text',
    max: 200,
    secret: true,
    placeholder: 'secret',
    needs: ['webhook'],
    heading: 'Webhook',
    formHint: 'Signs the requests. If a new webhook has none, the form makes one',
    summary: 'Signs the requests: whsec_ and base64',
    details:
      'The secret is not shown again. To change it without failed requests, give the old and the new secret with a space between them',
  },
  webhookHeaders: {
    type: 'headers',
    secret: true,
    needs: ['webhook'],
    heading: 'Webhook',
    summary: 'Request headers, such as Authorization',
    details:
      'The values are never shown again. New headers replace all earlier ones. When you change the URL, give the headers again',
  },
  webhookConcurrency: {
    type: 'integer',
    min: 0,
    max: limits.webhookConcurrencyMax,
    label: 'concurrency',
    needs: ['webhook'],
    heading: 'Webhook',
    summary: `Limit on open webhook requests; ${limits.webhookConcurrencyDefault} if not set`,
    details: 'Counted over the whole cluster. 0 restores the default',
  },
} as const satisfies OptionTable;

/** The options whose value is a rate. The text `0` removes one, like an empty text. */
export const rateOptions = ['rate', 'ratePerKey'] as const;

/** The first of these options that limits each key, and so needs `fairBy`. */
export function keyLimitAmong(options: object): string | undefined {
  const isOn = (value: unknown) => Boolean(value) && value !== '0';
  return ['maxLeasedPerKey', 'ratePerKey'].find((name) => isOn(Reflect.get(options, name)));
}

/** Adds the options that the given ones imply for a new queue or subscription. */
export function withImpliedOptions<Given extends object>(given: Given): Given {
  return keyLimitAmong(given) ? { fairBy: 'key', ...given } : given;
}

export type Labels = Readonly<Record<string, string>>;

/**
 * Applies changes to labels. The result is sorted by name and has no empty values, so equal labels
 * give equal JSON.
 */
export function mergeLabels(labels: Labels | undefined, changes?: Labels): Labels {
  const entries = Object.entries({ ...labels, ...changes }).filter(([, value]) => value !== '');
  return Object.fromEntries(entries.sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** The beginning of the labels that keep SQS attributes without an effect, such as `Policy`. */
export const noEffectPrefix = 'sqs.no-effect.';
/**
 * The label that keeps a RedrivePolicy's ARN as it was given, because Terraform waits until it
 * reads that back.
 */
export const arnLabel = 'sqs.deadLetterTargetArn';

/** The beginning of the names of the headers that `deadTo` adds to a dead letter. */
export const deadHeaderPrefix = 'chasqui-dead-';

/**
 * The names of all queues that dead letters can reach from a queue or subscription with these
 * options.
 */
export function deadChainOf(options: DeadTo, optionsOf: (queue: string) => DeadTo): Set<unknown> {
  const chain = new Set(options?.deadTo ? [options.deadTo] : []);
  for (const name of chain) {
    chain.add(optionsOf(String(name))?.deadTo || name);
  }
  return chain;
}
type DeadTo = { readonly deadTo?: unknown } | undefined;

/** Options of topics that can be changed later. */
export const changeableTopicOptions = {
  retentionMs: {
    type: 'duration',
    min: limits.retentionMsMin,
    max: limits.retentionMsMax,
    default: limits.retentionMsDefault,
    everyday: true,
    summary: 'How long messages can be read',
  },
  retentionBytes: {
    type: 'size',
    min: limits.retentionBytesMin,
    max: limits.retentionBytesMax,
    default: limits.retentionBytesDefault,
    summary: 'Bytes of messages kept in each partition',
  },
  ttlMs: {
    ...timeToLive,
    min: 0,
    default: 0,
    zero: 'never',
    summary: 'Messages expire at this age (TTL)',
    details:
      'The limit also applies in the subscriptions of the topic. A change affects new messages only',
  },
  dedupWindowMs: {
    type: 'duration',
    min: limits.dedupWindowMsDefault, // A repeated MQTT will relies on it.
    max: limits.dedupWindowMsMax,
    default: limits.dedupWindowMsDefault,
    level: 12, // Except for the default, which the log omits.
    summary: 'How long a dedup id is remembered',
    details:
      'A change also applies to the ids that the topic still remembers. With several partitions, a repeat needs the same key, or without a key the same address',
  },
  description,
} as const satisfies OptionTable;

export const topicOptions = {
  ...changeableTopicOptions,
  private: {
    ...privateOption,
    details: `${privateOption.details}. Cannot be changed. A subscription whose filter begins with a wildcard gets no messages from a private topic`,
  },
} as const satisfies OptionTable;

const { ttlMs, expiredTo, deadTtlMs, deadTo, maxLength, maxBytes, overflow } = groupOptions;
const { retentionMs, retentionBytes } = changeableTopicOptions;

/** The options whose change can delete the messages or results of a queue or subscription. */
export const deletingGroupOptions = {
  ttlMs,
  expiredTo,
  deadTtlMs,
  deadTo,
  keepResultsMs: groupOptions.keepResultsMs,
  maxLength,
  maxBytes,
  overflow,
};
/** The options of a topic that can delete messages. Its time to live applies only to new ones. */
export const deletingTopicOptions = { retentionMs, retentionBytes };

/** Picks the options of a change that can delete messages. Undefined if it has none. */
export function deletingOptionsIn(
  kind: 'queue' | 'subscription' | 'topic',
  patch: object | undefined,
): Record<string, string | number> | undefined {
  const table = kind === 'topic' ? deletingTopicOptions : deletingGroupOptions;
  const picked = mapOptions(table, (_, name) => (patch as Record<string, string | number>)?.[name]);
  return Object.keys(picked).length > 0 ? picked : undefined;
}

/** Everything that can be chosen when a topic is created. */
export const newTopicOptions = {
  partitions: {
    type: 'integer',
    min: 1,
    max: limits.topicPartitionsMax,
    default: 1,
    everyday: true,
    summary: 'Messages are spread over partitions by key',
    details: 'Cannot be changed. With one partition, all messages are in order',
  },
  ...topicOptions,
} as const satisfies OptionTable;

/** The options of a message that decide when and how often it is delivered. */
export const deliveryOptions = {
  priority: {
    type: 'integer',
    min: 0,
    max: limits.priorityMax,
    summary: 'From 0, the default, to 9. Higher goes first',
    details: `While messages with a lower priority wait, they get one in ${limits.lowPriorityEvery} deliveries. In a queue that is ordered by key, a priority does not change the order within a key`,
  },
  maxAttempts: {
    type: 'integer',
    min: 1,
    max: limits.maxAttemptsMax,
    summary: 'Attempts until this message is a dead letter',
    details: 'Replaces the limit of its queue or subscription',
  },
  ...retryDelays,
  retryDelayMs: {
    ...retryDelays.retryDelayMs,
    min: 1,
    details:
      'Replaces the retry delay, its maximum and its jitter that are set for the queue or subscription',
  },
} as const satisfies OptionTable;

export const messageOptions = {
  key: {
    type: 'text',
    max: limits.keyBytesMax,
    placeholder: 'key',
    everyday: true,
    summary: 'The subject of the message, such as order-42',
    details:
      'A topic keeps messages of one key in order. Without a key, the address chooses the partition, but is not a key. Several consumers may handle messages of one key at the same time, unless the queue or subscription is ordered by key',
  },
  delayMs: {
    type: 'duration',
    min: 0,
    max: limits.delayMsMax,
    summary: 'Deliver the message only after this time',
  },
  ttlMs: {
    ...timeToLive,
    min: 1,
    summary: 'The message expires at this age (TTL)',
    details: 'If its queue, topic or subscription has a shorter time to live, that one applies',
  },
  headers: {
    type: 'headers',
    everyday: true,
    formHint: 'One name=value per line',
    summary: 'Names and values that travel with the message',
  },
  contentType: {
    type: 'text',
    max: limits.contentTypeLengthMax,
    placeholder: 'type',
    summary: 'Media type of the payload, such as text/csv',
    details:
      'The default depends on the payload: application/json for JSON, application/octet-stream for bytes',
  },
  dedupId: {
    type: 'text',
    min: 1,
    max: limits.dedupIdLengthMax,
    placeholder: 'id',
    summary: 'A second message with this id is not stored',
    details:
      "Its sender gets the first message's receipt, marked as a duplicate. A queue or topic remembers an id for its dedup window. A queue with unique jobs remembers it until the message is finished",
  },
  ...deliveryOptions,
} as const satisfies OptionTable;

/** Options that only the messages of queues have. */
export const queueMessageOptions = {
  replace: {
    type: 'boolean',
    default: false,
    summary: 'Replace the waiting message with this dedup id',
    details:
      'If that message is leased, this one runs after it. The queue must have been created with the option dedup until set to end',
  },
  maxDelayMs: {
    type: 'duration',
    min: 1,
    max: limits.delayMsMax,
    summary: 'With replace: the longest wait of the job',
    details:
      'The time counts from the first of the sends that replace each other. Then the job is due, and the next send begins a new wait',
  },
} as const satisfies OptionTable;

/** Options that only the messages of topics have. */
export const topicMessageOptions = {
  retain: {
    type: 'boolean',
    default: false,
    summary: 'Keep it as the latest message of its address',
    details:
      'The retention of the topic does not delete it, and new MQTT subscribers get it. An empty payload clears the address. A retained message cannot have a key or a delay',
  },
} as const satisfies OptionTable;

export type OptionValue<S extends OptionSpec> = S extends {
  readonly choices: readonly (infer Choice)[];
}
  ? Choice
  : S['type'] extends keyof OtherValues
    ? OtherValues[S['type']]
    : number;
type OtherValues = { text: string; boolean: boolean; headers: Record<string, string> };

/** The names of the options that have a default. */
export type AlwaysSet<T> = {
  [K in keyof T]: T[K] extends { readonly default: unknown } ? K : never;
}[keyof T];
export type OptionPatch<T extends OptionTable> = { readonly [K in keyof T]?: OptionValue<T[K]> };
export type OptionValues<T extends OptionTable> = OptionPatch<T> & {
  readonly [K in AlwaysSet<T>]: OptionValue<T[K]>;
};

export type GroupOptions = OptionValues<typeof groupOptions>;
export type TopicOptions = OptionValues<typeof topicOptions>;
export type MessageOptions = {
  readonly [K in keyof typeof messageOptions]?: OptionValue<(typeof messageOptions)[K]> | undefined;
};

export type DeliveryOptions = Pick<MessageOptions, keyof typeof deliveryOptions>;

/**
 * Picks a message's priority and retry options. Undefined if it has none, which must be cheap to
 * find out.
 */
export function deliveryOptionsOf(message: DeliveryOptions): DeliveryOptions | undefined {
  const { priority, maxAttempts, retryDelayMs, retryMaxDelayMs, retryJitter } = message;
  if ((priority ?? maxAttempts ?? retryDelayMs ?? retryMaxDelayMs ?? retryJitter) === undefined) {
    return undefined;
  }
  return {
    priority,
    maxAttempts,
    retryDelayMs,
    retryMaxDelayMs,
    retryJitter,
  } satisfies Required<DeliveryOptions>;
}

/**
 * Builds an object with one property for each option. Options that map to `undefined` are left out.
 */
export function mapOptions<V>(
  table: OptionTable,
  map: (spec: OptionSpec, name: string) => V | undefined,
): Record<string, V> {
  const entries = Object.entries(table).map(([name, spec]) => [name, map(spec, name)]);
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}

/** The options in `given`, completed with the defaults. */
export function withDefaults<T extends OptionTable>(
  table: T,
  given: OptionPatch<T> = {},
): OptionValues<T> {
  return mapOptions(table, (spec, name) => given[name] ?? spec.default) as OptionValues<T>;
}

/**
 * Reads options from a log entry. Protobuf omits 0 and false, so a missing field means that value
 * and not the default.
 */
export function decodeOptions<T extends OptionTable>(
  table: T,
  stored: { readonly [K in keyof T]?: unknown } | null | undefined,
): OptionValues<T> {
  const zeroOf = (spec: OptionSpec) =>
    spec.default === undefined ? undefined : spec.type === 'boolean' ? false : 0;
  const decode = (spec: OptionSpec, value: unknown) => {
    if (spec.unset === undefined) {
      return value || zeroOf(spec);
    }
    return value === null || value === spec.unset ? undefined : value;
  };
  return mapOptions(table, (spec, name) => decode(spec, stored?.[name])) as OptionValues<T>;
}
