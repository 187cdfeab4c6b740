import { type Static, Type } from 'typebox';
import {
  component,
  exactObject,
  Instant,
  MessageFields,
  oneOf,
  optionalString,
  payloadDeleted,
} from './common-schemas.ts';
import { BrowsePage, BrowseQuery } from './messages.ts';

const { state: _state, ...searching } = BrowseQuery.properties;

/** `GET /v1/queues/{name}/finished` */
export const FinishedQuery = exactObject(searching);
export type FinishedQuery = Static<typeof FinishedQuery>;

export const FinishedMessage = component('FinishedMessage', {
  ...MessageFields,
  payloadDeleted,
  state: oneOf(['acked', 'expired', 'dropped']),
  reason: optionalString({ description: 'Why the message was dropped' }),
  endedAt: optionalString({
    format: 'date-time',
    description: 'When the message ended. Absent if a purge, a seek or a newer message dropped it',
  }),
  resultContentType: optionalString({
    description: 'The media type of the result. Absent if there is no result',
  }),
  resultBase64: optionalString({ description: 'The bytes of the result' }),
});
export type FinishedMessage = Static<typeof FinishedMessage>;

export const FinishedPage = component('FinishedPage', {
  ...BrowsePage.properties,
  messages: Type.Array(Type.Ref('FinishedMessage')),
  since: {
    ...Instant,
    description: 'How far back the history goes. Messages that were sent earlier may be missing',
  },
});
export type FinishedPage = {
  messages: FinishedMessage[];
  looked?: number;
  cursor?: string;
  since: string;
};
