// The quotas of a user. REST schemas, command-line flags, forms and definitions files are derived
// from this table. A quota also needs a field of its name in `Quotas` of log.proto.
import type { OptionTable } from './option-spec.ts';
import type { OptionPatch } from './options.ts';

const count = {
  type: 'integer',
  min: 0,
  max: 1_000_000_000,
  zero: 'no limit',
  everyday: true,
} as const;

export const quotaOptions = {
  maxBytes: {
    ...count,
    type: 'size',
    max: 2 ** 50,
    label: 'bytes',
    summary: 'Bytes of stored messages',
  },
  maxQueues: { ...count, label: 'queues', summary: 'Queues, topics and subscriptions together' },
  maxSchedules: { ...count, label: 'schedules', summary: 'Schedules' },
  maxWebhookRequests: {
    ...count,
    label: 'webhook requests',
    summary: 'Total concurrency of webhooks',
  },
  maxConnections: { ...count, label: 'connections', summary: 'MQTT connections on each node' },
} as const satisfies OptionTable;

export type QuotaName = keyof typeof quotaOptions;
/** An amount for some of the quotas: a user's limits, or a user's use. */
export type Quotas = OptionPatch<typeof quotaOptions>;

/** The quotas, and what a full one does. */
export const quotaSettings = {
  ...quotaOptions,
  mqtt5WhenFull: {
    type: 'choice',
    choices: ['refuse', 'wait'],
    needs: ['maxBytes'],
    everyday: true,
    label: 'MQTT 5 when full',
    summary: 'Return 0x97, or delay the ack',
    details:
      'This is what an MQTT 5 publish gets at a full byte quota. The default for a new quota is refuse',
  },
} as const satisfies OptionTable;
export type QuotaSettings = OptionPatch<typeof quotaSettings>;

export const quotaNames = Object.keys(quotaOptions) as QuotaName[];

/** The kinds of bytes that count for `maxBytes`, each with its words and the way to free some. */
export const storedKinds = {
  messages: { words: 'the backlog', wayOut: 'Ack, purge or delete messages' },
  dead: { words: 'the dead letters', wayOut: 'Redrive or purge them' },
  results: { words: 'the results', wayOut: 'A purge does not free them. Lower its --keep-results' },
  retention: {
    words: 'the retention',
    wayOut: 'Acks do not free it. Lower its --retention or --retention-bytes',
  },
  retained: { words: 'the retained messages', wayOut: 'Clear some with an empty retained message' },
  sessions: {
    words: 'the waiting messages',
    wayOut: 'Connect the MQTT client, or run chasqui client rm',
  },
} as const;
export type StoredKind = keyof typeof storedKinds;

/** A user's stored bytes of one kind. `kind` and `name` say where the most of them are. */
export interface Filler {
  readonly stored: StoredKind;
  readonly bytes: number;
  readonly kind: 'queue' | 'subscription' | 'topic' | 'session';
  /** Absent if the reader may not see it. */
  readonly name?: string;
}

/** Names what fills a quota: `the retention of the topic cam`. */
export function fillerText(filler: Filler | undefined): string {
  if (filler === undefined) {
    return 'stored messages';
  }
  const { stored, kind, name } = filler;
  return `${storedKinds[stored].words} of ${name === undefined ? `a private ${kind}` : `the ${kind} ${name}`}`;
}
