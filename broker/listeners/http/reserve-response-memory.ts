import type { FastifyReply } from 'fastify';
import { limits } from '../../../proto/limits.ts';
import type { Identity } from '../../auth/auth-interface.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { disconnectSignalOf } from './disconnect-signal.ts';
import type { RouteContext } from './request-middleware.ts';
import { countResponse } from './unsent-responses.ts';

/**
 * The largest responses of reads, whose size is unknown beforehand: a page of messages, and one
 * message in base64.
 */
export const responseBytesMax = {
  page: limits.bodyBytesMax,
  message: limits.payloadBytesMax * 1.5,
};

/**
 * Counts a response for which memory was reserved. Call it before the reservation is given back.
 */
export function countReserved(
  edge: Pick<RouteContext, 'router'>,
  user: string,
  reply: FastifyReply,
  response: Buffer,
) {
  countResponse(edge.router.memory.answers, user, reply, response.length);
  return response;
}

/** A request whose response needs a memory reservation. */
export interface BudgetedRead {
  readonly edge: RouteContext;
  readonly identity: Identity;
  readonly reply: FastifyReply;
}

/**
 * Reserves `bytes`, and then reads and builds a response. Waits for memory up to `waitMs`, or for
 * the default time.
 */
export async function readWithinBudget(
  call: BudgetedRead,
  bytes: number,
  read: (signal: AbortSignal) => Promise<Buffer>,
  waitMs?: number,
) {
  const { edge, identity, reply } = call;
  using reservation = edge.router.memory.answers.open(identity.user);
  if (reservation.reserve(bytes) < bytes) {
    using waiting = edge.waiting.begin(reply, identity, Number.POSITIVE_INFINITY);
    if (!(await reservation.wait(bytes, waiting.signal, waitMs))) {
      throw endOfWait(waiting.signal);
    }
  }
  return countReserved(edge, identity.user, reply, await read(disconnectSignalOf(reply)));
}

/**
 * The error for a wait that has ended early. A client that has left gets no response, so its code
 * does not matter.
 */
function endOfWait({ reason }: AbortSignal): BrokerError {
  const isLoggedOut = reason === 'token_expired' || reason === 'invalid_token';
  return isLoggedOut
    ? new BrokerError(reason)
    : new BrokerError('shutting_down', { retryAfterMs: 1_000 });
}

/** A long poll that changes nothing, so that it can be repeated. */
interface RepeatablePoll<Found> {
  readonly waitMs: number;
  poll(waitMs: number): Promise<Found>;
  bytesOf(found: Found): number;
  toJson(found: Found): Buffer;
}

/** The response to a poll, or the bytes that it would need if the user has no capacity for it. */
type Polled = { readonly response: Buffer } | { readonly neededBytes: number };

/**
 * Handles a long poll. It reserves nothing while it waits, because the size of its result is
 * unknown. If the result then does not fit the budget, the poll drops it, waits for a reservation
 * of that size, and reads the result again.
 */
export async function pollWithinBudget<Found>(
  call: BudgetedRead,
  repeatable: RepeatablePoll<Found>,
): Promise<Buffer> {
  const { waitMs, poll, toJson } = repeatable;
  const until = call.edge.clock.steady() + waitMs;
  const polled = await pollOnce(call, repeatable);
  if ('response' in polled) {
    return polled.response;
  }
  // A call without a wait of its own waits for the default time.
  const leftMs = waitMs === 0 ? undefined : Math.max(1, until - call.edge.clock.steady());
  const readAgain = async () => toJson(await poll(0));
  return readWithinBudget(call, polled.neededBytes, readAgain, leftMs);
}

/**
 * Polls, and builds the response if it fits the budget. It is a function of its own, so that a
 * dropped result leaves memory.
 */
async function pollOnce<Found>(
  call: BudgetedRead,
  repeatable: RepeatablePoll<Found>,
): Promise<Polled> {
  const { edge, identity, reply } = call;
  const found = await repeatable.poll(repeatable.waitMs);
  const bytes = repeatable.bytesOf(found);
  const hasCapacity = bytes === 0 || edge.router.memory.answers.admits(identity.user, bytes);
  if (!hasCapacity) {
    return { neededBytes: bytes };
  }
  return { response: countReserved(edge, identity.user, reply, repeatable.toJson(found)) };
}
