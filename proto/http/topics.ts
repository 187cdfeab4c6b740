import { type Static, Type } from 'typebox';
import { limits } from '../limits.ts';
import { changeableTopicOptions, newTopicOptions, topicOptions } from '../options.ts';
import { topicSorts } from '../shared/text/search/list-sort-and-filter.ts';
import {
  Counter,
  component,
  Duplicates,
  ExaminedCount,
  exactObject,
  Instant,
  ListQuery,
  MessageFields,
  oneOf,
  optionalBoolean,
  optionalInteger,
  optionalString,
  optionInputs,
  optionOutputs,
  overviewQuery,
  PagePosition,
  PageQuery,
  PartialPagePosition,
  PayloadText,
  SearchQuery,
  TopicName,
  Traffic,
} from './common-schemas.ts';

export const TopicOptionsPatch = component(
  'TopicOptionsPatch',
  optionInputs(changeableTopicOptions),
);
export type TopicOptionsPatch = Static<typeof TopicOptionsPatch>;
export const CreateTopic = component('CreateTopic', {
  name: TopicName,
  ...optionInputs(newTopicOptions),
});
export type CreateTopic = Static<typeof CreateTopic>;

export const Topic = component('Topic', {
  name: Type.String(),
  id: Counter,
  owner: Type.String(),
  createdAt: Instant,
  partitions: Type.Array(Counter),
  options: exactObject(optionOutputs(topicOptions)),
  accepted: { ...Counter, description: 'Messages that were ever published' },
  kept: { ...Counter, description: 'The number of messages within the retention' },
  bytes: { ...Counter, description: 'Their size' },
  retained: optionalInteger({
    minimum: 1,
    description: 'The number of addresses that have a retained message',
  }),
  automatic: optionalBoolean({
    description:
      'true: an MQTT client created it. Its first user or an admin adopts it by creating or changing it',
  }),
  hiddenSubscriptions: optionalInteger({
    minimum: 0,
    description:
      'The number of its subscriptions that you may not see; in a list with `part` or `around`',
  }),
  inPerSecond: Type.Number(),
  duplicates: Type.Optional(Duplicates),
  pending: Type.Boolean(),
  traffic: Type.Optional(Traffic),
});
export type Topic = Static<typeof Topic>;
export const TopicPage = component('TopicPage', {
  topics: Type.Array(Type.Ref('Topic')),
  ...PartialPagePosition,
});
export type TopicPage = { topics: Topic[] } & PartialPagePosition;

export const DeleteTopicQuery = exactObject({
  withSubscriptions: optionalBoolean({
    description: 'true: also delete the subscriptions whose filter names this topic',
  }),
  asOf: Type.Optional({
    ...Counter,
    description:
      'The `asOf` of a preview. Nothing is deleted if the topic or a subscription was created after it',
  }),
});
export type DeleteTopicQuery = Static<typeof DeleteTopicQuery>;
export const TopicDeletion = component('TopicDeletion', {
  subscriptions: { ...Counter, description: 'The subscriptions whose filter names this topic' },
  hidden: { ...Counter, description: 'The part of `subscriptions` that you may not see' },
  named: Type.Array(
    exactObject({
      name: Type.String(),
      owner: Type.String(),
      messages: Type.Optional({
        ...Counter,
        description: 'Its unsettled messages and dead letters. Absent if unknown',
      }),
    }),
    { description: 'A few of the subscriptions that you may see' },
  ),
  isInUse: Type.Boolean({ description: 'true: the deletion needs `withSubscriptions`' }),
  refusal: optionalString({ description: 'The reason why you may not use `withSubscriptions`' }),
  asOf: { ...Counter, description: 'Pass it to the deletion, to delete only what was counted' },
});
export type TopicDeletion = Static<typeof TopicDeletion>;

export const listNamesQuery = {
  owner: optionalString({
    maxLength: limits.usernameLengthMax,
    description: '`me` or a user name',
  }),
  prefix: optionalString({ maxLength: limits.nameLengthMax }),
  ...ListQuery,
};
export const ListNamesQuery = exactObject({
  ...listNamesQuery,
  ...overviewQuery,
  sort: Type.Optional(oneOf([...topicSorts])),
});
export type ListNamesQuery = Static<typeof ListNamesQuery>;

export const ReadTopicQuery = exactObject({
  from: optionalString({
    maxLength: 64,
    description: 'An offset or an instant (RFC 3339); default: the first message kept',
  }),
  order: Type.Optional(
    oneOf(
      ['oldest', 'newest'],
      'newest: one page of the latest messages, newest first. Cannot be combined with `from`, `search` or `cursor`',
    ),
  ),
  filter: optionalString({
    maxLength: limits.addressBytesMax,
    description:
      "A filter for addresses, such as `orders/*/created`. The topic's name may be left out, unless a wildcard follows it",
  }),
  search: Type.Optional(SearchQuery),
  payloadText: PayloadText,
  ...PageQuery,
});
export type ReadTopicQuery = Static<typeof ReadTopicQuery>;
export const RetainedQuery = exactObject({
  filter: Type.String({
    maxLength: limits.addressBytesMax,
    description: 'An address or a filter',
    examples: ['home/#'],
  }),
  payloadText: PayloadText,
  ...PageQuery,
  cursor: optionalString({ maxLength: 2 * limits.addressBytesMax }),
});
export type RetainedQuery = Static<typeof RetainedQuery>;
export const TopicMessage = component('TopicMessage', { ...MessageFields, offset: Counter });
export type TopicMessage = Static<typeof TopicMessage>;
export const TopicMessages = component('TopicMessages', {
  messages: Type.Array(Type.Ref('TopicMessage')),
  looked: ExaminedCount,
  cursor: optionalString(),
  hint: optionalString({ description: 'On an empty last page: why the filter may match nothing' }),
});
export type TopicMessages = {
  messages: TopicMessage[];
  looked?: number;
  cursor?: string;
  hint?: string;
};

const address = (description: string) =>
  Type.String({ minLength: 1, maxLength: limits.addressBytesMax, description });
const branches = (description: string) =>
  Type.Optional(Type.Array(address(description), { maxItems: limits.pageLimitDefault }));
export const AddressesQuery = exactObject({
  under: Type.Optional(address('Only this topic or address, and the addresses below it')),
  search: optionalString({
    maxLength: 256,
    description: 'Words that must all be in the address; ! negates one',
  }),
  openUpTo: optionalInteger({
    minimum: 0,
    description: 'Closes branches with more addresses, except a sole top row',
  }),
  open: branches('A branch that is open in spite of `openUpTo`'),
  closed: branches('A branch that is closed'),
  values: optionalInteger({
    minimum: 1,
    maximum: limits.addressValuesMax,
    description: 'Messages per row; default 1',
  }),
  limit: PageQuery.limit,
  cursor: Type.Optional(address('The `cursor` of the previous page')),
  part: ListQuery.part,
  around: Type.Optional(address('Instead of a cursor: the page centred on this address')),
});
export type AddressesQuery = Static<typeof AddressesQuery>;
const { id, publishedAt, publishedBy, client } = MessageFields;
const payloadBase64 = Type.String({ description: 'The payload, or its start if `size` is larger' });
const AddressRow = exactObject({
  address: Type.String(),
  name: Type.String({ description: 'The levels of the address below its branch' }),
  depth: Counter,
  open: optionalBoolean({ description: 'Only for a branch: whether its rows follow' }),
  addresses: {
    ...Counter,
    description: 'The addresses at and below this row. `lastAt` and the rate cover them too',
  },
  lastAt: Type.Optional(Instant),
  inPerSecond: Type.Number({ description: 'An average over about a minute' }),
  retained: Type.Boolean({ description: 'Whether the address has a retained message' }),
  values: Type.Array(
    exactObject({
      id,
      publishedAt,
      publishedBy,
      client,
      contentType: Type.Optional(Type.String()),
      size: Counter,
      payloadBase64,
    }),
    {
      description: 'The latest messages of this address, newest first',
    },
  ),
});
export type AddressRow = Static<typeof AddressRow>;
export const AddressPage = component('AddressPage', {
  rows: Type.Array(AddressRow),
  start: Counter,
  total: Counter,
  cursor: PagePosition.cursor,
  addresses: { ...Counter, description: 'The number of addresses in the whole tree' },
  incomplete: Type.Optional(
    oneOf(['reading', 'unavailable', 'memory'], 'Why addresses may be missing or out of date'),
  ),
});
export type AddressPage = Static<typeof AddressPage>;
