// Chooses what the audit log shows of a request. The request may be invalid, so its input can be
// any value.

import { limits } from '../../proto/limits.ts';

/**
 * Text that is safe in a log: short, and without characters that steer a terminal, end a line or
 * are invisible.
 */
const loggable = /^[^\p{C}\p{Zl}\p{Zp}]{1,128}$/u;
const listedMax = 10;

/** The forms in which the log can show a field. */
const forms = {
  value: shownValueOrList,
  wholeList: (value: unknown) => shownValueOrList(value, limits.subscriptionFiltersMax),
  changed: () => 'changed',
  origin: shownOrigin,
  omitted: () => undefined,
};

/** The safe form of each field. The log omits a field that is not listed. */
export const fieldForms: Readonly<Record<string, keyof typeof forms>> = {
  // Targets
  name: 'value',
  partition: 'value',
  username: 'value',
  client: 'value',
  id: 'value',
  token: 'value',

  // Users and permissions
  password: 'changed',
  passwordHash: 'changed',
  currentPassword: 'changed',
  newPassword: 'changed',
  admin: 'value',
  disabled: 'value',
  maxQueues: 'value',
  maxSchedules: 'value',
  maxWebhookRequests: 'value',
  maxConnections: 'value',
  mqtt5WhenFull: 'value',
  to: 'value',
  pattern: 'value',
  kind: 'value',
  rights: 'value',
  owner: 'value',
  lifetimeMs: 'value',
  short: 'value',
  sqs: 'value',

  // Queues, subscriptions and topics
  leaseMs: 'value',
  maxAttempts: 'value',
  ttlMs: 'value',
  expiredTo: 'value',
  deadTtlMs: 'value',
  keepResultsMs: 'value',
  deadTo: 'value',
  dedupWindowMs: 'value',
  dedupUntil: 'value',
  keepAckedIds: 'value',
  maxLength: 'value',
  maxBytes: 'value',
  overflow: 'value',
  private: 'value',
  shared: 'value',
  sendersCancel: 'value',
  description: 'value',
  labels: 'omitted',
  retryDelayMs: 'value',
  retryMaxDelayMs: 'value',
  retryJitter: 'value',
  ordered: 'value',
  fairBy: 'value',
  rate: 'value',
  ratePerKey: 'value',
  maxLeased: 'value',
  maxLeasedPerKey: 'value',
  maxHoldMs: 'value',
  lateAfterMs: 'value',
  allowFailuresPercent: 'value',
  webhook: 'origin',
  webhookSecret: 'changed',
  webhookHeaders: 'changed',
  webhookConcurrency: 'value',
  filter: 'value',
  filters: 'wholeList',
  start: 'value',
  partitions: 'value',
  retentionMs: 'value',
  retentionBytes: 'value',

  // Messages. A search may quote a payload.
  message: 'omitted',
  messages: 'omitted',
  search: 'omitted',
  or: 'omitted',
  ids: 'value',
  dedupId: 'value',
  prefix: 'value',
  below: 'value',
  attempt: 'value',
  delayed: 'value',
  scope: 'value',
  state: 'value',
  newestAt: 'value',
  whenIdle: 'value',
  forMs: 'value',

  // Schedules
  queue: 'value',
  cron: 'value',
  timezone: 'value',
  everyMs: 'value',
  missed: 'value',
  overlap: 'value',
  paused: 'value',

  // The cluster
  closed: 'value',
  dropsAbsentQos0: 'value',
  historyMs: 'value',
  historyBytes: 'value',
  copies: 'value',
  node: 'value',

  // Attributes of SQS queues
  VisibilityTimeout: 'value',
  MessageRetentionPeriod: 'value',
  DelaySeconds: 'value',
  ReceiveMessageWaitTimeSeconds: 'value',
  MaximumMessageSize: 'value',
  FifoQueue: 'value',
  ContentBasedDeduplication: 'value',
  DeduplicationScope: 'value',
  FifoThroughputLimit: 'value',
  RedrivePolicy: 'value',
  Policy: 'value',
  RedriveAllowPolicy: 'value',
  KmsMasterKeyId: 'value',
  KmsDataKeyReusePeriodSeconds: 'value',
  SqsManagedSseEnabled: 'value',
};

/** Copies the `known` fields of `input` for the audit log, each in its safe form. */
export function auditedFields(input: unknown, known: readonly string[]): Record<string, unknown> {
  if (typeof input !== 'object' || input === null) {
    return {};
  }
  const fields = known.map((name) => [name, shownField(name, input[name as keyof object])]);
  return Object.fromEntries(fields.filter(([, shown]) => shown !== undefined));
}

function shownField(name: string, value: unknown): unknown {
  if (value === undefined || !Object.hasOwn(fieldForms, name)) {
    return undefined;
  }
  return forms[fieldForms[name]!](value);
}

/** The origin of a URL. The rest of it may be a token. */
function shownOrigin(url: unknown): unknown {
  return typeof url === 'string' ? shownValue(URL.parse(url)?.origin) : undefined;
}

/** A value or a list, without long and nested values. */
function shownValueOrList(value: unknown, max = listedMax): unknown {
  if (!Array.isArray(value)) {
    return shownValue(value);
  }
  return value.length > max ? `${value.length} items` : value.map(shownValue);
}

function shownValue(value: unknown): unknown {
  if (typeof value === 'number' || typeof value === 'boolean') {
    return value;
  }
  return typeof value === 'string' && loggable.test(value) ? value : undefined;
}
