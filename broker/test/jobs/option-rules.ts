// The rule of each option in the model of jobs. An option without a row here fails the test.
import type {
  GroupOptions,
  groupOptions,
  messageOptions,
  queueMessageOptions,
} from '../../../proto/options.ts';
import type { Job, JobModel } from './job-model.ts';

/** The reason why an option or a verb cannot change the state of a job. */
export interface NoEffect {
  readonly noEffect: string;
}

export interface OptionRule<Value = unknown> {
  /** The values to draw from. `JobModel` and the verbs read the drawn one. */
  readonly values: readonly Value[];
  /** Whether the option forbids the delivery of a ready job now. */
  readonly forbids?: (model: JobModel, job: Job) => boolean;
  /** Whether the option may keep a ready job from a consumer. Default: `forbids`. */
  readonly mayHoldBack?: (model: JobModel, job: Job) => boolean;
}

const leasedWith = (model: JobModel, { key }: Job) =>
  model.inState('leased').filter((job) => key && job.key === key);
const isReached = (count: number, limit: number | undefined) => Boolean(limit) && count >= limit!;
const ofWebhook = { noEffect: 'A webhook is an ordinary consumer.' };
const forPeople = { noEffect: 'The leader does not read it.' };

export const queueOptionRules: {
  readonly [K in keyof typeof groupOptions]: OptionRule<GroupOptions[K]> | NoEffect;
} = {
  leaseMs: { values: [4_000, 60_000] },
  maxAttempts: { values: [1, 2, 4] },
  ttlMs: { values: [0, 0, 6_000, 20_000] },
  expiredTo: { values: ['drop', 'dead'] },
  deadTtlMs: { values: [0, 5_000, 30_000] },
  keepResultsMs: { values: [-1, 4_000, 15_000] },
  // The router moves the letters. For the leader, the option only keeps them from expiring.
  deadTo: { values: ['', '', 'failed'] },
  dedupWindowMs: { values: [0, 5_000] },
  dedupUntil: { values: ['window', 'end', 'end', 'end'] },
  keepAckedIds: { values: [false, true] },
  maxLength: { values: [0, 0, 4] },
  maxBytes: { values: [0, 0, 55] },
  overflow: { values: ['reject', 'drop-oldest'] },
  retryDelayMs: { values: [0, 3_000, 30_000] },
  retryMaxDelayMs: { values: [0, 0, 50_000] },
  retryJitter: { values: [0, 0, 50] },
  ordered: {
    values: ['none', 'none', 'key'],
    forbids: (model, job) => model.options.ordered === 'key' && leasedWith(model, job).length > 0,
    mayHoldBack: (model, job) =>
      model.options.ordered === 'key' &&
      model
        .inState('ready', 'scheduled', 'leased')
        .some((other) => other !== job && job.key && other.key === job.key),
  },
  fairBy: { values: ['none', 'key'] },
  rate: {
    values: ['0', '0', '0', '3/5s'],
    mayHoldBack: ({ options, deliveredAt, now }) =>
      options.rate !== '0' && deliveredAt.filter((at) => at > now - 6_000).length >= 3,
  },
  ratePerKey: {
    values: ['0', '0', '0', '1/5s', '2/5s'],
    forbids: (model, job) => model.keyRates.isExhausted(job.key, model.now),
  },
  maxLeased: {
    values: [0, 0, 2],
    forbids: (model) => isReached(model.inState('leased').length, model.options.maxLeased),
  },
  allowFailuresPercent: { noEffect: 'Only the diagnosis reads it.' },
  lateAfterMs: { noEffect: 'Only the diagnosis reads it.' },
  maxLeasedPerKey: {
    values: [0, 0, 1],
    forbids: (model, job) =>
      isReached(leasedWith(model, job).length, model.options.maxLeasedPerKey),
  },
  maxHoldMs: { noEffect: 'Only a nack with `hold` reads it.' },
  sendersCancel: { values: [false, true] },
  private: { noEffect: 'The router checks permissions.' },
  shared: { noEffect: 'The router checks permissions.' },
  description: forPeople,
  labels: forPeople,
  webhook: ofWebhook,
  webhookSecret: ofWebhook,
  webhookHeaders: ofWebhook,
  webhookConcurrency: ofWebhook,
};

const ofContent = { noEffect: 'It is a part of the content, like the payload.' };
const ofBackoff = {
  noEffect: "It shapes a message's own retry delay as the option of the queue shapes the queue's.",
};

export const messageOptionRules = {
  key: { values: ['', 'x', 'y'] },
  delayMs: { values: [0, 0, 0, 2_000, 15_000] },
  ttlMs: { values: [0, 0, 4_000, 40_000] },
  dedupId: { values: ['', 'a', 'a', 'b'] },
  priority: { values: [0, 0, 5] },
  maxAttempts: { values: [undefined, undefined, 3] },
  retryDelayMs: { values: [undefined, undefined, 10_000] },
  replace: { values: [false, true] },
  maxDelayMs: { values: [undefined, undefined, 3_000] },
  retryMaxDelayMs: ofBackoff,
  retryJitter: ofBackoff,
  headers: ofContent,
  contentType: ofContent,
} as const satisfies Record<
  keyof typeof messageOptions | keyof typeof queueMessageOptions,
  OptionRule | NoEffect
>;
