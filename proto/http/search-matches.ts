// The calls that list, delete and postpone the matches of a search.
import { type Static, Type } from 'typebox';
import { limits } from '../limits.ts';
import { rateRule } from '../shared/text/parse-rate.ts';
import {
  Counter,
  component,
  exactObject,
  Instant,
  oneOf,
  optionalBoolean,
  optionalInteger,
  optionalString,
  PageQuery,
  SearchQuery,
} from './common-schemas.ts';

const states = ['ready', 'scheduled', 'retrying', 'postponed', 'dead'] as const;

/** `GET /v1/queues/{name}/matches` */
export const MatchesQuery = exactObject({
  state: Type.Optional(oneOf(states, 'Default: ready')),
  search: Type.Optional(SearchQuery),
  limit: optionalInteger({ minimum: 1, maximum: limits.matchesMax }),
  cursor: PageQuery.cursor,
});
export type MatchesQuery = Static<typeof MatchesQuery>;

export const MatchesPage = component('MatchesPage', {
  ids: Type.Array(Type.String()),
  looked: { ...Counter, description: 'The number of messages that were scanned for this page' },
  unexamined: Type.Optional({
    ...Counter,
    description:
      'The part of `looked` that might match, but whose payload the search cannot read. Absent if a node is too old to count them',
  }),
  newestAt: Type.Optional({
    ...Instant,
    description: 'When the newest of these messages was published',
  }),
  mayExpire: optionalBoolean({
    description: 'true: a time to live applies to some of these messages',
  }),
  cursor: optionalString(),
});
export type MatchesPage = Static<typeof MatchesPage>;

export const DeleteMatchesRequest = component('DeleteMatchesRequest', {
  state: oneOf(states),
  search: SearchQuery,
  ids: Type.Array(Type.String(), {
    minItems: 1,
    maxItems: limits.matchesMax,
    description: 'From a page of matches',
  }),
  newestAt: { ...Instant, description: 'From that page. Messages that were published later stay' },
});
export type DeleteMatchesRequest = Static<typeof DeleteMatchesRequest>;
export const DeleteMatchesResult = component('DeleteMatchesResult', { deleted: Counter });

export const PostponeRequest = component('PostponeRequest', {
  search: SearchQuery,
  or: Type.Optional(
    Type.Array(SearchQuery, {
      maxItems: limits.postponeOrMax,
      description: 'Further searches, whose matches the rule covers too',
    }),
  ),
  whenIdle: optionalBoolean({
    description: 'true: a match is delivered only if no other message can be',
  }),
  maxLeased: optionalInteger({
    minimum: 1,
    maximum: limits.leasedMax,
    description: 'A match is delivered only if fewer than this many are running',
  }),
  rate: optionalString({ description: `Matches run at most at ${rateRule}` }),
  forMs: optionalInteger({
    minimum: 1,
    maximum: limits.delayMsMax,
    description: `How long the rule covers further matches. Without \`whenIdle\`, \`maxLeased\` and \`rate\`, matches wait until then. Default: ${limits.postponeMsDefault}`,
  }),
});
export type PostponeRequest = Static<typeof PostponeRequest>;

/** The fields of a rule of postponement that need no permission to read. */
export const publicRuleFields = {
  by: Type.String({ description: 'The user who set the rule' }),
  since: Instant,
  until: {
    ...Instant,
    description: 'The rule covers no later matches. It stays until no postponed message is left',
  },
  whenIdle: optionalBoolean({ description: 'true: the other messages go first' }),
  maxLeased: Type.Optional({
    ...Counter,
    description:
      'The maximum number of matches that run at once, in all partitions that share the limit',
  }),
  rate: optionalString({ description: 'The rate of all partitions that share it' }),
};

export const Postponement = component('Postponement', {
  postponed: {
    ...Counter,
    description: 'The messages that are postponed now, also by earlier rules',
  },
  postponedEarlier: Type.Optional({
    ...Counter,
    description: 'The part of `postponed` that waits under earlier rules. Absent without `rule`',
  }),
  ready: Counter,
  rule: Type.Optional(
    exactObject({
      ...publicRuleFields,
      search: Type.String(),
      or: Type.Optional(Type.Array(Type.String(), { description: 'The further searches' })),
      count: { ...Counter, description: 'The messages that this rule has postponed so far' },
      lastDueAt: Type.Optional({
        ...Instant,
        description: 'When the last of them is due. Absent if conditions decide',
      }),
      caughtUp: Type.Boolean({
        description: 'true: all messages that are older than the rule were tested',
      }),
      leftExpiring: {
        ...Counter,
        description: 'Matches that stay ready, because they or their key would expire',
      },
      leftOverLimit: {
        ...Counter,
        description: 'Matches that stay ready, because too many messages are scheduled',
      },
    }),
  ),
});
export type Postponement = Static<typeof Postponement>;

export const RetryPostponedResult = component('RetryPostponedResult', {
  retried: Counter,
  more: Type.Boolean({ description: 'true: postponed messages may be left. Call again' }),
});
export type RetryPostponedResult = Static<typeof RetryPostponedResult>;
