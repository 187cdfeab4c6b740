// A job may end its own message and go on working: it acks its lease by `settle`, or its handler
// cancels its id. The heartbeat then finds the lease gone, but must not abort the job. When
// the handler returns, the worker's own ack gets `stale_lease`. `message.ack()` avoids that.
//
// The heartbeat may learn of the end before the call that caused it has its response. So such a
// call is recorded when it begins, and the heartbeat waits for its result.
//
// Only the broker knows of an ack from another process. It reports that ack if the leader has not
// changed since the delivery, and the message is still in the history.

import type { Settled, SettleRefused, SettleRequest } from '../../../proto/http/messages.ts';
import type { CancelPrefixResult, CancelResult } from '../../../proto/http/unique-jobs.ts';
import { ChasquiError } from '../chasqui-error.ts';
import type { ReceivedMessage } from '../receive/received-message.ts';
import { type Interruption, JobRun } from './job-run.ts';

/** The effect of a call on a job's message. */
type Effect = 'ended' | 'perhapsCancelled' | 'none';

/** A heartbeat, as far as an ack needs it to find its job. */
interface LeaseTracker {
  messagesOf(group: string): Iterable<ReceivedMessage>;
}

/** The heartbeats of this process that have leases. Any client may ack one of these. */
export const activeHeartbeats = new Set<LeaseTracker>();

/** The strongest effect of a job's own calls, once all of them have ended. */
const effects = new WeakMap<ReceivedMessage, Promise<Effect>>();

/** Whether a job has caused the loss of its lease. Undefined if it has made no such call. */
export function isSelfSettled(
  message: ReceivedMessage,
  { kind }: Interruption,
): Promise<boolean> | undefined {
  return effects
    .get(message)
    ?.then(
      (effect) => effect === 'ended' || (effect === 'perhapsCancelled' && kind === 'cancelled'),
    );
}

/** Records a cancel by id, if a handler makes it for its own job. */
export function recordCancel(queue: string, dedupId: string, call: Promise<CancelResult>): void {
  for (const message of messagesOfCaller(queue, (id) => id === dedupId)) {
    const effectOf = ({ cancelled }: CancelResult): Effect =>
      cancelled.some(({ id }) => id === message.id) ? 'ended' : 'none';
    recordCall(message, call.then(effectOf), effectOfFailedCancel);
  }
}

/** Records a cancel by prefix, if a handler makes it and its own job matches. */
export function recordCancelPrefix(
  queue: string,
  prefix: string,
  call: Promise<CancelPrefixResult>,
): void {
  // The response only counts the jobs.
  const effectOf = ({ leased }: CancelPrefixResult): Effect =>
    leased > 0 ? 'perhapsCancelled' : 'none';
  for (const message of messagesOfCaller(queue, (id) => id.startsWith(prefix))) {
    recordCall(message, call.then(effectOf), effectOfFailedCancel);
  }
}

/** Records the acks of a request for the jobs of this process that have their leases. */
export function recordAcks(
  group: string,
  request: SettleRequest,
  call: Promise<{ readonly results: readonly (Settled | SettleRefused)[] }>,
): void {
  const indexes = indexesOfAcks(request);
  if (indexes.size === 0) {
    return;
  }

  for (const heartbeat of activeHeartbeats) {
    for (const message of heartbeat.messagesOf(group)) {
      const index = indexes.get(message.lease);
      if (index !== undefined) {
        const effect = call.then<Effect>(({ results }) =>
          'error' in results[index]! ? 'none' : 'ended',
        );
        recordCall(message, effect, () => 'none');
      }
    }
  }
}

/** The position of each ack among the results of a request, by its lease. */
function indexesOfAcks(request: SettleRequest): Map<string, number> {
  // The node checks the request. Until then, its fields may be anything.
  const listOf = <T>(list: readonly T[] | undefined) => (Array.isArray(list) ? (list as T[]) : []);
  const { ack, nack, reject, extend, release, ackWithResult } = request ?? {};
  const withResultFrom = [ack, nack, reject, extend, release].flatMap(listOf<unknown>).length;

  return new Map([
    ...listOf(ack).map((lease, at) => [lease, at] as const),
    ...listOf(ackWithResult).map((one, at) => [one?.lease, withResultFrom + at] as const),
  ]);
}

/** The messages of the calling handler that are in a queue, and have a matching dedup id. */
function messagesOfCaller(queue: string, matches: (dedupId: string) => boolean): ReceivedMessage[] {
  return JobRun.messagesOfCaller().filter(
    ({ group, dedupId }) => group === queue && dedupId !== undefined && matches(dedupId),
  );
}

/** A refused cancel has no effect. After a lost response or an abort, it may have one. */
function effectOfFailedCancel(error: unknown): Effect {
  const isRefused = error instanceof ChasquiError && error.code !== 'outcome_unknown';
  return isRefused ? 'none' : 'perhapsCancelled';
}

function recordCall(
  message: ReceivedMessage,
  effect: Promise<Effect>,
  effectOfError: (error: unknown) => Effect,
): void {
  const both = Promise.all([effects.get(message), effect.catch(effectOfError)]);
  const strongest = both.then(([earlier = 'none', later]) =>
    earlier === 'ended' || later === 'none' ? earlier : later,
  );
  effects.set(message, strongest);
}
