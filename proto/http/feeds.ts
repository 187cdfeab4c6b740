import { type Static, Type } from 'typebox';
import { limits } from '../limits.ts';
import {
  Counter,
  component,
  exact,
  Instant,
  MessageFields,
  optionalInteger,
  optionalString,
  PayloadText,
  QueueName,
  TopicName,
} from './shared.ts';

/** Long enough for one position per node, in the largest cluster with the longest node names. */
export const feedCursorMax = 12_000;

/** `GET /v1/feed` */
export const FeedQuery = exact({
  queue: Type.Optional(QueueName),
  subscription: Type.Optional(QueueName),
  topic: Type.Optional(TopicName),
  filter: optionalString({
    maxLength: limits.addressBytesMax,
    description: 'A filter for topic addresses, such as orders/* or orders/#',
  }),
  cursor: optionalString({
    maxLength: feedCursorMax,
    description: 'The cursor of the last response. Without it, the feed starts now',
  }),
  waitMs: optionalInteger({ minimum: 0, maximum: limits.waitMsMax, description: 'default 0' }),
  payloadText: PayloadText,
});
export type FeedQuery = Static<typeof FeedQuery>;

export const FeedMessage = component('FeedMessage', {
  ...MessageFields,
  queue: optionalString({ description: 'The queue of the message, if it was sent to one' }),
  dueAt: Type.Optional(Instant),
});
export type FeedMessage = Static<typeof FeedMessage>;

export const FeedPage = component('FeedPage', {
  messages: Type.Array(Type.Ref('FeedMessage')),
  cursor: Type.String(),
  dropped: {
    ...Counter,
    description: 'Messages that were skipped since the last poll, because they arrived faster than they were fetched',
  },
  gap: Type.Optional(
    Type.Literal(true, {
      description: 'The cursor has expired. An unknown number of messages is missing before `messages`',
    }),
  ),
});
export type FeedPage = { messages: FeedMessage[]; cursor: string; dropped: number; gap?: true };
