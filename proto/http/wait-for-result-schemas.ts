import { type Static, Type } from 'typebox';
import { limits } from '../limits.ts';
import {
  component,
  exactObject,
  oneOf,
  optionalBoolean,
  optionalInteger,
  optionalString,
} from './common-schemas.ts';

const waiting = {
  waitMs: optionalInteger({ minimum: 0, maximum: limits.waitMsMax, description: 'default 0' }),
  base64: optionalBoolean({
    description: 'true: JSON and text results also come as `resultBase64`',
  }),
};

/** `GET /v1/messages/{id}/end` */
export const EndQuery = exactObject(waiting);

/** `POST /v1/messages/ends` */
export const EndsRequest = component('EndsRequest', {
  ids: Type.Array(Type.String({ maxLength: 32 }), {
    minItems: 1,
    maxItems: limits.endsPerCallMax,
    description:
      'Ids of one partition, which is the number before the dash. All messages of a queue share it',
  }),
  ...waiting,
  waiter: optionalString({
    minLength: 1,
    maxLength: limits.consumerLengthMax,
    description:
      'A random name. A waiting call returns at once when a later call with the same name begins to wait. This adds ids to a wait without closing its connection',
  }),
});
export type EndsRequest = Static<typeof EndsRequest>;

export const MessageEnd = component('MessageEnd', {
  id: Type.String(),
  state: oneOf(['acked', 'dead', 'expired', 'dropped']),
  reason: optionalString({ description: 'Why the message became a dead letter or was dropped' }),
  error: optionalString({
    description:
      "The last consumer's error text, for a dead letter. Without `consume`, only the reason of a reject",
  }),
  contentType: optionalString({
    description: 'The media type of the result. Absent if there is no result',
  }),
  result: Type.Optional(
    Type.Unknown({ description: 'A JSON result, or the text of a `text/…` result' }),
  ),
  resultBase64: optionalString({ description: 'Any other result' }),
});
export type MessageEnd = Static<typeof MessageEnd>;

/**
 * Messages that are in neither list have not ended, or did not fit into the response. Ask for them
 * again.
 */
export const MessageEnds = component('MessageEnds', {
  ends: Type.Array(Type.Ref('MessageEnd')),
  refused: Type.Array(exactObject({ id: Type.String(), error: Type.Ref('ItemError') })),
  digests: Type.Optional(
    Type.Record(Type.String(), Type.String(), {
      description:
        'A short text for each message, by id. If it changes, a restore or recovery has lost the message, and its id names another',
    }),
  ),
  progress: Type.Optional(
    Type.Record(Type.String(), Type.Unknown(), {
      description:
        'The last progress of the leased messages, by id. A new progress does not end the wait',
    }),
  ),
});
export type MessageEnds = {
  ends: MessageEnd[];
  refused: { id: string; error: { code: string; detail?: string } }[];
  digests?: Record<string, string>;
  progress?: Record<string, unknown>;
};
