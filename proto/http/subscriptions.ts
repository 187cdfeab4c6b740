import { type Static, Type } from 'typebox';
import { limits } from '../limits.ts';
import { groupOptions } from '../options.ts';
import {
  Counter,
  component,
  exactObject,
  Instant,
  optionalString,
  optionInputs,
  optionOutputs,
  PartialPagePosition,
} from './common-schemas.ts';
import { groupFields, listGroupsQuery } from './queues.ts';
import { listNamesQuery } from './topics.ts';

export const SubscriptionStart = Type.Union(
  [
    Type.Literal('latest'),
    Type.Literal('earliest'),
    exactObject({ time: Instant }),
    exactObject({
      offsets: Type.Record(Type.String({ pattern: '^[1-9][0-9]{0,6}$' }), Counter, {
        maxProperties: 1000,
      }),
    }),
  ],
  {
    description:
      'latest (default): messages accepted after the response. earliest: also all kept messages. Or a time, or an offset for each partition. Cannot be changed',
  },
);
export type SubscriptionStart = Static<typeof SubscriptionStart>;

const filterLength = { minLength: 1, maxLength: limits.addressBytesMax };
const filterInputs = {
  filter: optionalString({
    ...filterLength,
    description:
      'The only filter: levels between slashes, with wildcards. `*` or `+`: exactly one level, `#`: any number of them. Beside `filters`, it must be one of them',
  }),
  filters: Type.Optional(
    Type.Array(Type.String(filterLength), {
      minItems: 1,
      description: `All filters, at most ${limits.subscriptionFiltersMax}. Several must begin with the same topic's name. A message that matches several is delivered once`,
    }),
  ),
};

export const PutSubscription = component('PutSubscription', {
  ...filterInputs,
  start: Type.Optional(SubscriptionStart),
  ...optionInputs(groupOptions),
});
export type PutSubscription = Static<typeof PutSubscription>;
export const SubscriptionOptionsPatch = component('SubscriptionOptionsPatch', {
  ...filterInputs,
  ...optionInputs(groupOptions),
});
export type SubscriptionOptionsPatch = Static<typeof SubscriptionOptionsPatch>;

export const Subscription = component('Subscription', {
  ...groupFields,
  options: exactObject(optionOutputs(groupOptions)),
  filter: Type.String({ description: 'The first of `filters`' }),
  filters: Type.Array(Type.String()),
  start: SubscriptionStart,
  filling: Type.Boolean(),
  seeking: Type.Boolean({ description: 'A seek is still running' }),
  partitions: Type.Array(Counter),
});
export type Subscription = Static<typeof Subscription>;
export const ListSubscriptionsQuery = exactObject({ ...listNamesQuery, ...listGroupsQuery });
export type ListSubscriptionsQuery = Static<typeof ListSubscriptionsQuery>;
export const SubscriptionPage = component('SubscriptionPage', {
  subscriptions: Type.Array(Type.Ref('Subscription')),
  ...PartialPagePosition,
});
export type SubscriptionPage = { subscriptions: Subscription[] } & PartialPagePosition;

export const SeekRequest = component('SeekRequest', { to: SubscriptionStart });
export type SeekRequest = Static<typeof SeekRequest>;
export const SeekResult = component('SeekResult', {
  dropped: Counter,
  again: Type.Integer({
    minimum: 0,
    description: 'Messages that had ended and are delivered again',
  }),
  seeking: Type.Boolean({
    description: 'The seek is not finished. It continues as consumers settle messages',
  }),
});
export type SeekResult = Static<typeof SeekResult>;
