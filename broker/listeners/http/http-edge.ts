import type { TypeBoxTypeProvider } from '@fastify/type-provider-typebox';
import type {
  FastifyBaseLogger,
  FastifyInstance,
  RawReplyDefaultExpression,
  RawRequestDefaultExpression,
  RawServerDefault,
} from 'fastify';
import type { ListenerContext } from '../listener.ts';
import type { EdgeClock } from './events/event-stream.ts';
import type { EventStreams } from './events/event-streams.ts';
import type { RecentPrograms } from './request-hooks.ts';
import type { WaitingCalls } from './waiting-calls.ts';

/** Fastify with handlers typed by the schemas of their routes. */
export type HttpApp = FastifyInstance<
  RawServerDefault,
  RawRequestDefaultExpression,
  RawReplyDefaultExpression,
  FastifyBaseLogger,
  TypeBoxTypeProvider
>;

/** The services that route handlers use. */
export interface HttpEdge extends Pick<ListenerContext, 'router' | 'auth' | 'log' | 'metrics'> {
  readonly waiting: WaitingCalls;
  readonly streams: EventStreams;
  readonly clock: EdgeClock;
  readonly programs: RecentPrograms;
}
