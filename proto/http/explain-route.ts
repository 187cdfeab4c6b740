import { type Static, Type } from 'typebox';
import { limits } from '../limits.ts';
import {
  Counter,
  component,
  exactObject,
  oneOf,
  optionalInteger,
  optionalString,
} from './common-schemas.ts';

export const ExplainQuery = exactObject({
  address: Type.String({
    minLength: 1,
    maxLength: limits.addressBytesMax,
    examples: ['shop/eu/created'],
  }),
  key: optionalString({
    maxLength: limits.keyBytesMax,
    description: 'The key of the message. It chooses the partition',
  }),
});
export type ExplainQuery = Static<typeof ExplainQuery>;

const Receiver = exactObject({
  kind: oneOf(['subscription', 'client']),
  name: Type.String({
    description: 'The name of the subscription, or `user/client` of the MQTT client',
  }),
  filter: Type.String({
    description: 'Its filter that matches, or else the one that comes closest',
  }),
  gets: Type.Boolean({ description: 'Whether it gets the message, if the message is accepted' }),
  cause: Type.String({
    description:
      'With `gets`: matches, paused, full, stored, shared. Without: filter_differs, private_topic, forbidden, not_connected. Later versions may add causes',
  }),
  level: optionalInteger({
    minimum: 1,
    description: 'The first level at which the filter differs. The topic is 1',
  }),
  sentence: Type.String(),
});
export type Receiver = Static<typeof Receiver>;

export const RouteExplanation = component('RouteExplanation', {
  address: Type.String(),
  refusal: Type.Optional(
    exactObject(
      { code: Type.String(), sentence: Type.String() },
      { description: 'Present if your publish would be refused, with the code of that error' },
    ),
  ),
  receivers: Type.Array(Receiver, {
    description: `Those that get the message come first. At most ${limits.explainedReceiversMax}`,
  }),
  hidden: Type.Optional(
    exactObject(
      { subscriptions: Counter, clients: Counter },
      {
        description:
          'The receivers that get the message, but that you may not see. Absent if unknown',
      },
    ),
  ),
  notes: Type.Array(Type.String(), { description: 'Sentences that say what the list leaves out' }),
});
export type RouteExplanation = Static<typeof RouteExplanation>;
