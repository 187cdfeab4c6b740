import { type Static, Type } from 'typebox';
import { limits } from '../limits.ts';
import { exactObject, optionalBoolean, optionalInteger, optionalString } from './common-schemas.ts';
import { consumerFields } from './messages.ts';

/** `GET /v1/queues/{queue}/events` */
export const EventsQuery = exactObject({
  ack: optionalBoolean({
    description: 'true: delivered messages are acked without a settle call. Default false',
  }),
  max: optionalInteger({
    minimum: 1,
    maximum: limits.receiveMax,
    description: `The maximum number of delivered, unsettled messages. Default ${limits.streamInFlightDefault}`,
  }),
  ...consumerFields,
});
export type EventsQuery = Static<typeof EventsQuery>;

/** A `Last-Event-ID` in a foreign format is treated as unknown, and not refused. */
export const EventsHeaders = Type.Object({
  'last-event-id': optionalString({
    maxLength: 64,
    description: 'On reconnect, the id of the last event that the client received',
  }),
});
