import { type Static, Type } from 'typebox';
import { limits } from '../limits.ts';
import { changeableTopicOptions, newTopicOptions, topicOptions } from '../options.ts';
import {
  Counter,
  exact,
  Instant,
  ListPlace,
  ListQuery,
  Looked,
  MessageFields,
  optionInputs,
  optionOutputs,
  PageQuery,
  PayloadText,
  QueueName,
  SearchQuery,
} from './shared.ts';

export const TopicOptionsPatch = exact(optionInputs(changeableTopicOptions), { $id: 'TopicOptionsPatch' });
export type TopicOptionsPatch = Static<typeof TopicOptionsPatch>;
export const CreateTopic = exact({ name: QueueName, ...optionInputs(newTopicOptions) }, { $id: 'CreateTopic' });
export type CreateTopic = Static<typeof CreateTopic>;

export const Topic = exact(
  {
    name: Type.String(),
    id: Counter,
    owner: Type.String(),
    createdAt: Instant,
    partitions: Type.Array(Counter),
    options: exact(optionOutputs(topicOptions)),
    accepted: { ...Counter, description: 'Messages that were ever published' },
    kept: { ...Counter, description: 'Messages that it keeps' },
    bytes: { ...Counter, description: 'Of the messages that it keeps' },
    inPerSecond: Type.Number(),
    pending: Type.Boolean(),
  },
  { $id: 'Topic' },
);
export type Topic = Static<typeof Topic>;
export const TopicPage = exact({ topics: Type.Array(Type.Ref('Topic')), ...ListPlace }, { $id: 'TopicPage' });
export type TopicPage = { topics: Topic[] } & ListPlace;

export const listNamesQuery = {
  owner: Type.Optional(Type.String({ maxLength: limits.usernameLengthMax, description: '`me` or a user name' })),
  prefix: Type.Optional(Type.String({ maxLength: limits.nameLengthMax })),
  ...ListQuery,
};
export const ListNamesQuery = exact(listNamesQuery);
export type ListNamesQuery = Static<typeof ListNamesQuery>;

export const ReadTopicQuery = exact({
  from: Type.Optional(
    Type.String({ maxLength: 64, description: 'An offset or an instant (RFC 3339); default: the first message kept' }),
  ),
  order: Type.Optional(
    Type.Union([Type.Literal('oldest'), Type.Literal('newest')], {
      description:
        'newest: the messages that came last, the last first, in one page; goes with none of `from`, `search` and `cursor`',
    }),
  ),
  filter: Type.Optional(
    Type.String({ maxLength: limits.addressBytesMax, description: 'Of whole addresses, such as `orders/*/created`' }),
  ),
  search: Type.Optional(SearchQuery),
  payloadText: PayloadText,
  ...PageQuery,
});
export type ReadTopicQuery = Static<typeof ReadTopicQuery>;
export const TopicMessage = exact({ ...MessageFields, offset: Counter }, { $id: 'TopicMessage' });
export type TopicMessage = Static<typeof TopicMessage>;
export const TopicMessages = exact(
  { messages: Type.Array(Type.Ref('TopicMessage')), looked: Looked, cursor: Type.Optional(Type.String()) },
  { $id: 'TopicMessages' },
);
export type TopicMessages = { messages: TopicMessage[]; looked?: number; cursor?: string };
