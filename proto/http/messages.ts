import { type Static, Type } from 'typebox';
import { limits } from '../limits.ts';
import { holdScopes, notHeldReasons } from '../nack-hold-types.ts';
import { messageOptions, queueMessageOptions, topicMessageOptions } from '../options.ts';
import {
  Counter,
  component,
  ExaminedCount,
  exactObject,
  Instant,
  MessageFields,
  oneOf,
  optionalBoolean,
  optionalInteger,
  optionalString,
  optionInputs,
  PageQuery,
  PayloadText,
  payloadDeleted,
  QueueName,
  SearchQuery,
  TopicName,
} from './common-schemas.ts';

const outgoing = {
  payload: Type.Optional(
    Type.Unknown({ description: 'Any JSON value; or payloadBase64 for bytes' }),
  ),
  payloadBase64: optionalString({ description: 'Bytes; exactly one of payload and payloadBase64' }),
  ...optionInputs(messageOptions),
  deliverAt: Type.Optional(Instant),
  sequence: optionalInteger({
    minimum: 0,
    maximum: Number.MAX_SAFE_INTEGER,
    description: 'With producerId: per partition, consecutive from 0',
  }),
};
const batch = {
  producerId: optionalString({
    minLength: 16,
    maxLength: limits.producerIdLengthMax,
    pattern: '^[A-Za-z0-9_-]+$',
  }),
  decidedBelow: Type.Optional(
    Type.Record(
      Type.String({ pattern: '^[1-9][0-9]{0,3}$' }),
      Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER }),
      {
        additionalProperties: false,
        description: `With producerId, by partition: you have final responses for all lower sequence numbers. You may then have ${limits.openRequestsMax} open requests, and the node stores them in the order of their numbers`,
      },
    ),
  ),
};

/** The extra fields of a message to a queue. */
const queueFields = optionInputs(queueMessageOptions);

/** `POST /v1/queues/{queue}/messages` */
export const SendToQueue = component('SendToQueue', {
  messages: Type.Array(exactObject({ ...outgoing, ...queueFields }), {
    minItems: 1,
    maxItems: limits.batchMessagesMax,
  }),
  ...batch,
});
const { dedupId: _dedupId, sequence: _sequence, ...correctable } = outgoing;
/** `POST /v1/queues/{queue}/messages/{id}/correct` */
export const CorrectRequest = component('CorrectRequest', {
  messages: Type.Array(exactObject(correctable), {
    minItems: 1,
    maxItems: 1,
    description: 'The corrected message',
  }),
});
export type CorrectionJson = Static<typeof CorrectRequest>['messages'][number];
export const CorrectResult = component('CorrectResult', {
  id: Type.String(),
  partition: Counter,
  offset: Counter,
  copies: Counter,
  withoutId: optionalBoolean({
    description: 'true: the job runs without its dedup id, because another job has that',
  }),
});
export type CorrectResult = Static<typeof CorrectResult>;
/** The extra fields of a message to a topic. */
const topicFields = {
  ...optionInputs(topicMessageOptions),
  path: optionalString({
    maxLength: limits.addressBytesMax,
    description: 'Levels between slashes, such as eu/created',
  }),
  partition: optionalInteger({
    minimum: 1,
    maximum: limits.partitionsMax,
    description:
      'The partition that the sender numbered `sequence` for. If the topic was recreated and the message now belongs elsewhere, it is refused with topic_not_found. Fetch the topic again then',
  }),
};
/** `POST /v1/topics/{topic}/messages` */
export const PublishToTopic = component('PublishToTopic', {
  messages: Type.Array(exactObject({ ...topicFields, ...outgoing }), {
    minItems: 1,
    maxItems: limits.batchMessagesMax,
  }),
  ...batch,
});
/**
 * `POST /v1/messages`: one batch for any number of queues and topics. With 10,000 queues, a call
 * per queue would be a request per message, and HTTP would limit the throughput.
 */
export const SendMessages = component('SendMessages', {
  messages: Type.Array(
    exactObject({
      queue: Type.Optional(QueueName),
      topic: Type.Optional(TopicName),
      ...topicFields,
      ...outgoing,
      ...queueFields,
    }),
    {
      minItems: 1,
      maxItems: limits.batchMessagesMax,
      description: 'Each names a queue, or a topic and perhaps a path',
    },
  ),
  ...batch,
});
export type SendMessages = Static<typeof SendMessages>;
export type OutgoingJson = SendMessages['messages'][number];

export const Receipt = component('Receipt', {
  id: Type.String(),
  partition: Counter,
  offset: Counter,
  copies: Counter,
  duplicate: optionalBoolean({
    description:
      'true: nothing was stored, and `id` is the earlier message with the same dedup id or of the same send',
  }),
  repeated: optionalBoolean({
    description:
      'With `duplicate`: the earlier message is this one. A request with the same Idempotency-Key, or the same producerId and sequence, stored it',
  }),
});
export type Receipt = Static<typeof Receipt>;
export const Refused = component('Refused', { error: Type.Ref('ItemError') });
export type Refused = { error: { code: string; detail?: string; retryAfterMs?: number } };
/**
 * Status 201 if all messages were accepted, 207 if some were. If none was, the response is a
 * Problem with `results`.
 */
export const SendResults = component('SendResults', {
  results: Type.Array(Type.Union([Type.Ref('Receipt'), Type.Ref('Refused')])),
});

/** `POST /v1/queues/{queue}/copy` */
export const CopyRequest = component('CopyRequest', {
  to: QueueName,
  ids: Type.Array(Type.String({ maxLength: 32 }), { minItems: 1, maxItems: limits.settleMax }),
});
export type CopyRequest = Static<typeof CopyRequest>;
export const CopiedMessage = component('Copied', {
  ...Receipt.properties,
  withoutId: optionalBoolean({
    description:
      'true: a unique job has returned to its queue without its dedup id, because another job has or keeps that',
  }),
});
export type CopiedMessage = Static<typeof CopiedMessage>;
export const CopyResults = component('CopyResults', {
  results: Type.Array(Type.Union([Type.Ref('Copied'), Type.Ref('Refused')])),
});
export type CopyResults = { results: (CopiedMessage | Refused)[] };

/**
 * The receipts of `count` neighbouring messages of a packed batch. They are stored at consecutive
 * offsets.
 */
export const ReceiptRun = exactObject({
  partition: Counter,
  offset: Counter,
  copies: Counter,
  count: Counter,
});
export type ReceiptRun = Static<typeof ReceiptRun>;
export const PackedResults = exactObject({
  results: Type.Array(Type.Union([ReceiptRun, Type.Ref('Receipt'), Type.Ref('Refused')])),
});
export type SendResults = { results: (Receipt | Refused)[] };

/** The fields that a receive call and an event stream share. */
export const consumerFields = {
  leaseMs: optionalInteger({
    minimum: limits.leaseMsMin,
    maximum: limits.leaseMsMax,
    description: "The visibility timeout; default: the queue's",
  }),
  consumer: optionalString({
    minLength: 1,
    maxLength: limits.consumerLengthMax,
    description: 'The name shown in lists of consumers; default: the user name',
  }),
  payloadText: PayloadText,
};

/** `POST /v1/queues/{queue}/receive` */
export const ReceiveRequest = component('ReceiveRequest', {
  max: optionalInteger({ minimum: 1, maximum: limits.receiveMax, description: 'default 1' }),
  waitMs: optionalInteger({
    minimum: 0,
    maximum: limits.waitMsMax,
    description: 'Long polling: how long to wait for a message; default 0',
  }),
  ...consumerFields,
  process: optionalString({
    minLength: 1,
    maxLength: limits.consumerLengthMax,
    description: 'host:pid of the worker',
  }),
  readyOnly: optionalBoolean({
    description: 'true: deliver no postponed message',
  }),
});
export type ReceiveRequest = Static<typeof ReceiveRequest>;
export const Delivery = component('Delivery', {
  ...MessageFields,
  lease: Type.String(),
  attempt: Type.Integer({ minimum: 1 }),
  leaseUntil: Instant,
  lastAttempt: optionalBoolean({
    description: 'true: if this attempt fails, the message becomes a dead letter',
  }),
  alone: optionalBoolean({
    description:
      'true: the leases of this message ran out repeatedly. Handle it alone, or another crash costs other messages an attempt too',
  }),
  retryPauseMs: optionalInteger({
    minimum: 1,
    description:
      'With a retry delay: the delay that follows if the lease expires, or a nack has no delayMs',
  }),
  takenBack: optionalInteger({
    minimum: 1,
    description:
      'The latest attempt that was taken back. If you still run that attempt or an earlier one, stop it, and begin anew',
  }),
});
export type Delivery = Static<typeof Delivery>;
export const Deliveries = component('Deliveries', { messages: Type.Array(Type.Ref('Delivery')) });
export type Deliveries = { messages: Delivery[] };
/** `DELETE /v1/polls/{id}` */
export const EndedPoll = component('EndedPoll', { ended: Type.Boolean() });

const lease = Type.String({ minLength: 1, maxLength: 256 });
const reason = Type.String({ maxLength: limits.reasonBytesMax });
const leases = <T extends Parameters<typeof Type.Array>[0]>(item: T) =>
  Type.Optional(Type.Array(item, { maxItems: limits.settleMax }));
/** An ack that carries a result. */
export const AckWithResult = exactObject({
  lease,
  result: Type.Optional(
    Type.Unknown({ description: 'Any JSON value, or text with a contentType that is not JSON' }),
  ),
  resultBase64: optionalString({ description: 'Bytes; exactly one of result and resultBase64' }),
  contentType: optionalString({
    maxLength: limits.contentTypeLengthMax,
    description: 'default: application/json, or application/octet-stream for bytes',
  }),
});
export type AckWithResult = Static<typeof AckWithResult>;
/** `POST /v1/queues/{queue}/settle` */
export const SettleRequest = exactObject(
  {
    ack: leases(lease),
    nack: leases(
      exactObject({
        lease,
        delayMs: optionalInteger({ minimum: 0, maximum: limits.delayMsMax }),
        error: Type.Optional(reason),
        temporary: optionalBoolean({
          description:
            'true: the failure is not caused by the message, so no attempt is counted. The message returns at once. After further temporary nacks it returns after an exponential backoff of 1 s to 1 min',
        }),
        hold: Type.Optional(
          oneOf(
            holdScopes,
            "With temporary: also stop delivery from the queue or subscription, or of the message's key, for delayMs. The option maxHoldMs allows and limits that. A message that has used half of its time to live passes the hold",
          ),
        ),
      }),
    ),
    reject: leases(exactObject({ lease, reason: Type.Optional(reason) })),
    extend: leases(
      exactObject({
        lease,
        leaseMs: optionalInteger({
          minimum: limits.leaseMsMin,
          maximum: limits.leaseMsMax,
          description:
            'Without it, the lease keeps its end, and the result shows whether it is valid',
        }),
        progress: Type.Optional(
          Type.Unknown({
            description: `Any JSON value of up to ${limits.progressBytesMax} bytes. It ends with the lease`,
          }),
        ),
      }),
    ),
    release: leases(lease),
    ackWithResult: leases(AckWithResult),
    late: optionalBoolean({
      description:
        'true: an ack or extend also counts after its lease ran out, if the message is ready or waits for its retry and was not delivered since',
    }),
  },
  {
    $id: 'SettleRequest',
    description: 'release gives a message back unhandled: no attempt is counted.',
  },
);
export type SettleRequest = Static<typeof SettleRequest>;
export const Settled = component('Settled', {
  outcome: oneOf(['acked', 'returned', 'dead', 'released', 'extended']),
  leaseUntil: Type.Optional(Instant),
  delayMs: optionalInteger({
    minimum: 1,
    description:
      'After a temporary nack: the delay before the next delivery. With hold, it may end early so that the message does not expire',
  }),
  heldMs: optionalInteger({
    minimum: 1,
    description: 'After a nack with hold: the time until the hold ends, unless it is ended early',
  }),
  notHeld: optionalString({
    description: `After a nack with hold: why nothing was held. One of ${Object.keys(notHeldReasons).join(', ')}. Later versions may add more`,
  }),
});
export type Settled = Static<typeof Settled>;
export const SettleRefused = component('SettleRefused', {
  lease: Type.String(),
  error: Type.Ref('ItemError'),
  cancelled: optionalBoolean({
    description:
      'With `stale_lease`. true: the message was deleted, so stop its job, and then release the lease. false, only for an extension: the lease has ended for another reason',
  }),
  acked: optionalBoolean({
    description:
      'With `stale_lease`, only for an extension. true: the message is acked. If you still had the lease and it had not expired, that ack was made with it, so its job may go on',
  }),
});
export type SettleRefused = {
  lease: string;
  error: { code: string; detail?: string };
  cancelled?: boolean;
  acked?: boolean;
};
/**
 * One outcome per lease, in the order of the fields of `SettleRequest`. The status is 200 even if
 * some are stale.
 */
export const SettleResults = component('SettleResults', {
  results: Type.Array(Type.Union([Type.Ref('Settled'), Type.Ref('SettleRefused')])),
});
export type SettleResults = { results: (Settled | SettleRefused)[] };

/** A message's position among the messages of its key, or of its unique id. */
const keyOrder = {
  blocks: optionalInteger({
    minimum: 1,
    description: 'With key order: the number of messages that wait for this one',
  }),
  blockedBy: optionalString({
    description:
      "With key order: the id of the key's first message, if this one waits for it. After `replace`: the leased message that it follows",
  }),
  idHeldBy: optionalString({
    description:
      'With unique jobs: the other job that has the dedup id. A repair of this message would not get the id',
  }),
  idKeptBy: optionalString({
    description:
      'With `keepAckedIds`: the acked job that keeps the dedup id. A repair of this message would run the job again, and take the id over',
  }),
};

const browseStates = ['ready', 'leased', 'scheduled', 'dead'] as const;
export const BrowseState = oneOf(browseStates);
export type BrowseState = Static<typeof BrowseState>;
export const IsPostponed = optionalBoolean({
  description:
    'true: the message is scheduled because it was postponed. It may return before `dueAt`, and may have no `dueAt`',
});

export const BrowseQuery = exactObject({
  state: Type.Optional(
    oneOf(
      [...browseStates, 'blocking', 'retrying', 'postponed'],
      'blocking: blocks others of its key; retrying and postponed: the parts of scheduled that have failed, or that a rule has postponed',
    ),
  ),
  search: Type.Optional(SearchQuery),
  payloadText: PayloadText,
  ...PageQuery,
});
export type BrowseQuery = Static<typeof BrowseQuery>;
export const BrowsedMessage = component('BrowsedMessage', {
  ...MessageFields,
  state: BrowseState,
  attempts: Counter,
  dueAt: Type.Optional(Instant),
  postponed: IsPostponed,
  leaseUntil: Type.Optional(Instant),
  consumer: optionalString(),
  reason: optionalString(),
  error: optionalString(),
  ...keyOrder,
});
export type BrowsedMessage = Static<typeof BrowsedMessage>;
export const BrowsePage = component('BrowsePage', {
  messages: Type.Array(Type.Ref('BrowsedMessage')),
  looked: ExaminedCount,
  cursor: optionalString(),
});
export type BrowsePage = { messages: BrowsedMessage[]; looked?: number; cursor?: string };

/** Without `ids`: every dead letter of the queue. */
export const RedriveRequest = component('RedriveRequest', {
  ids: Type.Optional(Type.Array(Type.String(), { minItems: 1, maxItems: limits.settleMax })),
});
export const RedriveResult = component('RedriveResult', {
  redriven: Counter,
  withoutId: optionalInteger({
    minimum: 1,
    description:
      'The unique jobs among them that run without their dedup id, because another job has it',
  }),
});
export type RedriveResult = Static<typeof RedriveResult>;

export const RetryRequest = component('RetryRequest', {
  ...RedriveRequest.properties,
  delayed: optionalBoolean({ description: 'true: also messages that were sent with a delay' }),
});
export type RetryRequest = {
  readonly ids?: readonly string[] | undefined;
  readonly delayed?: boolean | undefined;
};
export const RetryResult = component('RetryResult', { retried: Counter });

export const TakeBackRequest = component('TakeBackRequest', {
  attempt: optionalInteger({
    minimum: 1,
    description: 'Takes the message back only if this attempt still runs',
  }),
});
export const TakeBackResult = component('TakeBackResult', {
  consumer: Type.String({
    description: 'The consumer that had the message. It may still finish its work',
  }),
  attempt: Type.Integer({ minimum: 1, description: 'The attempt that counts as failed' }),
  state: oneOf(
    ['ready', 'scheduled', 'dead', 'expired', 'dropped'],
    'The state of the message now. dropped: a newer job replaces it, or its queue is over a limit',
  ),
  dueAt: Type.Optional(Instant),
});
export type TakeBackResult = Static<typeof TakeBackResult>;

export const MovedTo = Type.Optional(
  exactObject(
    { queue: Type.String(), id: Type.String() },
    { description: 'The copy of a dead letter that has moved' },
  ),
);

/** One event in a message's history in one group. */
const event = exactObject({
  at: Instant,
  type: oneOf(
    ['returned', 'postponed', 'due', 'redriven', 'again', 'acked', 'dead', 'expired', 'dropped'],
    'returned: a delivery ended without success; again: a seek delivers it once more',
  ),
  by: optionalString({
    description: 'The user who caused the event. Absent if the node did, or if you may not consume',
  }),
  attempts: Type.Optional(Counter),
  reason: optionalString(),
  error: optionalString({
    description: 'The error text from the consumer. Without `consume`, only the reason of a reject',
  }),
  dueAt: Type.Optional(Instant),
  movedTo: MovedTo,
});

export const MessageStatusQuery = exactObject({
  history: optionalBoolean({
    description: 'true: include the `events` of each group. The node reads the log for them',
  }),
  payloadText: PayloadText,
});
export type MessageStatusQuery = Static<typeof MessageStatusQuery>;
export const MessageStatus = component('MessageStatus', {
  ...MessageFields,
  payloadDeleted,
  uuid: optionalString({
    description:
      'Unlike `id`, it never repeats after a restore or in another broker. Absent for a message that was stored below feature level 6',
  }),
  dedupId: optionalString({
    description: 'In a queue with `dedupUntil: end`, it is empty if the message has none',
  }),
  hiddenSubscriptions: optionalInteger({
    minimum: 0,
    description: "The number of subscriptions that got a topic's message, but that you may not see",
  }),
  groups: Type.Array(
    exactObject({
      kind: oneOf(['queue', 'subscription']),
      name: Type.String(),
      state: Type.Union([
        BrowseState,
        Type.Literal('acked'),
        Type.Literal('expired'),
        Type.Literal('dropped'),
      ]),
      reason: optionalString(),
      attempts: Counter,
      dueAt: Type.Optional(Instant),
      postponed: IsPostponed,
      expiresAt: optionalString({
        format: 'date-time',
        description: 'When the waiting message expires',
      }),
      leaseUntil: Type.Optional(Instant),
      consumer: optionalString({
        description: 'The consumer that has the lease. Absent if you may not consume',
      }),
      lastAttempt: optionalBoolean({
        description: 'If this lease fails, the message becomes a dead letter',
      }),
      progress: Type.Optional(
        Type.Unknown({ description: 'The progress that this consumer reported last' }),
      ),
      ...keyOrder,
      events: Type.Optional(
        Type.Array(event, {
          description: 'With `history=true`: what has happened to the message, oldest event first',
        }),
      ),
      eventsMissing: optionalBoolean({
        description: 'Events may be missing, because the log was trimmed or is too long to search',
      }),
    }),
  ),
});
export type MessageStatus = Static<typeof MessageStatus>;
export type MessageEvent = NonNullable<MessageStatus['groups'][number]['events']>[number];
