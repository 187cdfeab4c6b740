// The calls send, receive and settle. REST and the socket identify the caller, check the body
// against its schema, and then make these calls. The router below them checks permissions, limits
// and quotas.

import type * as schemas from '../../../proto/http/messages.ts';
import type { Identity } from '../../auth/auth-interface.ts';
import type { CallOrigin } from '../../router/diagnosis/refused-program-tracker.ts';
import { GroupConsumer, leasesOf } from '../../router/groups/in-broker-consumer.ts';
import { checkSendIdentity, checkSettle } from '../../router/input-checks.ts';
import type {
  SendResult,
  SettleRequest,
  SettleResult,
} from '../../router/messages/message-types.ts';
import type { Reservation } from '../../runtime/blocking-memory-budget.ts';
import { deliveriesJson, packDeliveries } from './bodies/message-json.ts';
import {
  type BatchContext,
  type BatchTarget,
  type BodyMessage,
  toMessagesToSend,
} from './bodies/messages-to-send.ts';
import { toReceiptRuns } from './bodies/packed-batch.ts';
import { withInstants } from './bodies/timestamps.ts';
import { RefusedCall } from './error-responses.ts';
import type { RouteContext } from './request-middleware.ts';
import { sendWhenAdmitted } from './send-admission.ts';
import { countIfStale, countUnlessHeartbeat } from './settle-call-rate-limit.ts';
import { tickToBuild } from './unsent-responses.ts';

interface CallWithBody<Body> {
  readonly identity: Identity;
  readonly body: Body;
}

export interface SendCall extends CallWithBody<schemas.SendMessages> {
  readonly origin: CallOrigin;
  readonly target: BatchTarget;
  readonly idempotencyKey: string | undefined;
  readonly trace: NonNullable<BatchContext['trace']>;
  /** Whether the call has passed the line of sends before its body was parsed. */
  readonly isAdmitted: boolean;
}

export interface GroupCall<Body> extends CallWithBody<Body> {
  readonly groups: 'queues' | 'subscriptions';
  readonly name: string;
}

export interface SettleCall extends GroupCall<schemas.SettleRequest> {
  /** Whether the call has only acks whose response nothing waits for. */
  readonly mayWait?: boolean;
}

export interface ReceiveCall extends GroupCall<schemas.ReceiveRequest> {
  /** The id by which `DELETE /v1/polls/{id}` ends the wait. */
  readonly pollId?: string | undefined;
  /** Whether the response is packed, with its payloads after its JSON. */
  readonly isPacked?: boolean;
  /** The memory of the response. The transport gives it back. */
  readonly reservation: Reservation;
  /**
   * Set by `receive`, to end the wait and later to release the leased messages. The transport calls
   * it if the caller leaves without the response.
   */
  onLeave?: (() => void) | undefined;
}

/**
 * The response to a call that did not fail as a whole. A `Buffer`, or a list of its pieces, is
 * already serialised.
 */
export interface CallResult {
  readonly status: number;
  readonly body: object;
}

/** Whether the body of a send came as a packed batch. */
export const isPacked = ({ messages }: schemas.SendMessages): boolean =>
  Array.isArray(messages[0]!.payload);

export async function send(
  { router, clock, metrics }: RouteContext,
  call: SendCall,
): Promise<CallResult> {
  const { identity, body, target, idempotencyKey, trace } = call;
  const sender = { producerId: body.producerId, idempotencyKey, decidedBelow: body.decidedBelow };
  checkSendIdentity(sender, body.messages);

  const context = { target, now: clock.now(), earliest: clock.earliest(), trace };
  const messages = toMessagesToSend(body.messages as readonly BodyMessage[], context);
  const sent = call.isAdmitted
    ? await router.lines.sends.proceed(() => router.send(identity, messages, sender))
    : await sendWhenAdmitted(router, identity, messages, sender);

  const results = isPacked(body) ? toReceiptRuns(sent) : sent.map(toResultJson);
  const refusals = sent.filter((result) => 'error' in result);
  for (const { error } of refusals) {
    metrics.refusedItems(error.code, 1);
  }
  if (refusals.length > 0) {
    router.programs.noteSend(identity, call.origin, messages, sent);
  }
  if (refusals.length === sent.length) {
    throw new RefusedCall({ ...refusals[0]!.error, results });
  }
  return { status: refusals.length > 0 ? 207 : 201, body: { results } };
}

/**
 * Converts the result of sending one message for the response. `duplicate` is left out unless it is
 * true.
 */
function toResultJson(result: SendResult) {
  if ('error' in result || result.duplicate) {
    return result;
  }
  return {
    id: result.id,
    partition: result.partition,
    offset: result.offset,
    copies: result.copies,
  };
}

export function consumerOf(
  edge: RouteContext,
  groups: ReceiveCall['groups'],
  actor: Identity,
  name: string,
) {
  const { router, log, clock, waiting } = edge;
  return new GroupConsumer(actor, name, {
    calls: router[groups],
    log,
    steady: clock.steady,
    stopping: waiting.closing,
  });
}

export async function receive(edge: RouteContext, call: ReceiveCall): Promise<CallResult> {
  const { identity } = call;
  const {
    max = 1,
    waitMs = 0,
    leaseMs,
    consumer = identity.user,
    process,
    readyOnly,
    payloadText,
  } = call.body;

  const source = consumerOf(edge, call.groups, identity, call.name);
  using poll = edge.waiting.open(identity, waitMs, call.pollId);
  call.onLeave = poll.leave;
  const request = { max, waitMs, leaseMs, consumer, process, readyOnly, outlivesNode: true };
  const deliveries = await edge.router.lines.receives.run(identity.user, () =>
    source.receive(request, poll.signal, call.reservation),
  );
  call.onLeave = deliveries.length === 0 ? undefined : releaser(source, deliveries);

  const tick = tickToBuild(call.reservation);
  if (tick) {
    await tick;
  }
  return {
    status: 200,
    body: call.isPacked ? packDeliveries(deliveries) : deliveriesJson(deliveries, payloadText),
  };
}

/** Returns a function that releases the messages. It keeps only their leases in memory. */
function releaser(
  source: GroupConsumer,
  deliveries: readonly { readonly lease: string }[],
): () => void {
  const leases = deliveries.map(({ lease }) => lease);
  return () => {
    void source.settle({ release: leases.splice(0) });
  };
}

export async function settle(edge: RouteContext, call: SettleCall): Promise<CallResult> {
  const request = { ...checkSettle(call.body), ...(call.mayWait && { mayWait: true }) };
  const { uncounted } = call.identity;
  if (uncounted) {
    countUnlessHeartbeat(uncounted, request);
  }

  const results = await edge.router[call.groups].settle(call.identity, call.name, request);
  edge.streams.settled(request, results);
  if (uncounted) {
    countIfStale(uncounted, results);
  }

  for (const result of results) {
    if ('error' in result) {
      edge.metrics.refusedItems(result.error.code, 1);
    }
  }
  return { status: 200, body: { results: toSettleResults(request, results) } };
}

function toSettleResults(request: SettleRequest, results: readonly SettleResult[]) {
  let leases: string[] | undefined;
  return results.map((result, index) => {
    if (!('error' in result)) {
      return result.outcome === 'extended' ? withInstants(result) : result;
    }
    leases ??= leasesOf(request);
    return { lease: leases[index], ...result };
  });
}
