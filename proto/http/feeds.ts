import { type Static, Type } from 'typebox';
import { limits } from '../limits.ts';
import {
  Counter,
  component,
  exactObject,
  Instant,
  MessageFields,
  optionalInteger,
  optionalString,
  PayloadText,
  payloadDeleted,
  QueueName,
  TopicName,
} from './common-schemas.ts';

/** Long enough for one position per node, in the largest cluster with the longest node names. */
export const feedCursorMax = 12_000;

const sourceName = {
  queue: Type.Optional(QueueName),
  subscription: Type.Optional(QueueName),
  topic: Type.Optional(TopicName),
};

/** The fields that name a feed. A request has exactly one of them. */
const feedName = {
  ...sourceName,
  filter: optionalString({
    maxLength: limits.addressBytesMax,
    description: 'A filter for topic addresses, such as orders/* or orders/#',
  }),
};

/** `GET /v1/feed` */
export const FeedQuery = exactObject({
  ...feedName,
  cursor: optionalString({
    maxLength: feedCursorMax,
    description: 'The cursor of the last response. Without it, the feed starts now',
  }),
  waitMs: optionalInteger({
    minimum: 0,
    maximum: limits.waitMsMax,
    description: 'default 0; for a stream: no limit',
  }),
  payloadText: PayloadText,
  ticket: optionalString({
    maxLength: 1024,
    description: 'A ticket for this feed, instead of the token',
  }),
});
export type FeedQuery = Static<typeof FeedQuery>;

export const FeedHeaders = Type.Object({
  'last-event-id': optionalString({
    maxLength: feedCursorMax,
    description:
      'When a stream reconnects, the id of the last event that the client received. It overrides `cursor`',
  }),
});

/** `POST /v1/feed/tickets` */
export const FeedTicketRequest = component('FeedTicketRequest', feedName);
export type FeedTicketRequest = Static<typeof FeedTicketRequest>;

export const FeedTicket = component('FeedTicket', {
  ticket: Type.String({
    description: 'Put it into the query of `GET /v1/feed`. It needs no escaping',
  }),
  expiresAt: Instant,
});
export type FeedTicket = Static<typeof FeedTicket>;

export const FeedMessage = component('FeedMessage', {
  ...MessageFields,
  payloadDeleted,
  queue: optionalString({ description: 'The queue of the message, if it was sent to one' }),
  dueAt: Type.Optional(Instant),
});
export type FeedMessage = Static<typeof FeedMessage>;

export const FeedPage = component('FeedPage', {
  messages: Type.Array(Type.Ref('FeedMessage')),
  cursor: Type.String(),
  dropped: {
    ...Counter,
    description:
      'Messages that were skipped since the last poll, because they arrived faster than they were fetched',
  },
  gap: Type.Optional(
    Type.Literal(true, {
      description:
        'An unknown number of messages may be missing, because the cursor has expired or the cluster has changed',
    }),
  ),
});
export type FeedPage = { messages: FeedMessage[]; cursor: string; dropped: number; gap?: true };

/** `GET /v1/feed/latest` */
export const LatestQuery = exactObject({
  ...sourceName,
  since: Type.Optional({
    ...Instant,
    description: 'Leaves out the messages that were sent before this time',
  }),
  limit: optionalInteger({
    minimum: 1,
    maximum: limits.browsePayloadsMax,
    description: 'default 20',
  }),
  payloadText: PayloadText,
});
export type LatestQuery = Static<typeof LatestQuery>;

export const LatestMessages = component('LatestMessages', {
  messages: Type.Array(Type.Ref('FeedMessage')),
});
export type LatestMessages = { messages: FeedMessage[] };
