import { type Static, Type } from 'typebox';
import { limits } from '../limits.ts';
import {
  Counter,
  component,
  exactObject,
  Instant,
  oneOf,
  optionalBoolean,
} from './common-schemas.ts';
import { IsPostponed, MovedTo } from './messages.ts';
import { MessageEnd } from './wait-for-result-schemas.ts';

const dedupId = Type.String({
  minLength: 1,
  maxLength: limits.dedupIdLengthMax,
  examples: ['remind-42'],
});

/** `GET /v1/queues/{name}/job` */
export const JobQuery = exactObject({
  dedupId,
  base64: optionalBoolean({
    description: 'true: JSON and text results also come as `resultBase64`',
  }),
});

export const Job = component('Job', {
  ...MessageEnd.properties,
  state: oneOf(['ready', 'scheduled', 'leased', 'acked', 'dead', 'expired', 'dropped']),
  attempts: Type.Optional(
    Type.Integer({ ...Counter, description: 'The failed attempts of an unfinished job' }),
  ),
  dueAt: Type.Optional(Instant),
  postponed: IsPostponed,
  progress: Type.Optional(
    Type.Unknown({ description: 'The progress that its worker reported last' }),
  ),
  movedTo: MovedTo,
});
export type Job = Static<typeof Job>;

export const FoundJob = component('FoundJob', { job: Type.Optional(Type.Ref('Job')) });

/** `POST /v1/queues/{name}/cancel` */
export const CancelRequest = component('CancelRequest', { dedupId });

export const CancelResult = component('CancelResult', {
  cancelled: Type.Array(
    exactObject({
      id: Type.String(),
      wasLeased: Type.Boolean({
        description: 'Its worker may still finish the job, but cannot ack it',
      }),
    }),
    { description: 'Empty if no unfinished job had the id' },
  ),
});
export type CancelResult = Static<typeof CancelResult>;

const prefix = Type.String({
  ...dedupId,
  description: 'The beginning of the dedup ids. It is case-sensitive, and has no wildcards',
  examples: ['report-42/'],
});
const leased = Type.Integer({ ...Counter, description: 'The running jobs among them' });

/** `GET /v1/queues/{name}/count-prefix` */
export const PrefixQuery = exactObject({ prefix });

export const PrefixCount = component('PrefixCount', {
  count: Counter,
  leased,
  examples: Type.Array(Type.String(), {
    description: 'The dedup ids of the three oldest jobs that you may find',
  }),
  below: Type.Integer({ ...Counter, description: 'The position at which the count ended' }),
});
export type PrefixCount = Static<typeof PrefixCount>;

/** `POST /v1/queues/{name}/cancel-prefix` */
export const CancelPrefixRequest = component('CancelPrefixRequest', {
  prefix,
  below: Type.Optional(
    Type.Integer({ ...Counter, description: 'From a count. Jobs that were sent after it stay' }),
  ),
});
export type CancelPrefixRequest = Static<typeof CancelPrefixRequest>;

export const CancelPrefixResult = component('CancelPrefixResult', { cancelled: Counter, leased });
export type CancelPrefixResult = Static<typeof CancelPrefixResult>;
