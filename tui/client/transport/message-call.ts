import { messagePaths, queuePaths, subscriptionPaths } from '../../../proto/http/paths.ts';
import type { Problem } from '../../../proto/http/shared.ts';
import { packedBatchType } from '../../../proto/packed-batch.ts';
import type { Answer, Call, CallOptions } from './transport.ts';

/** The queue or subscription of a receive or settle. */
export type Group = { readonly queue: string } | { readonly subscription: string };

/** A send, receive or settle. Its first try takes the node's socket if one is open. REST carries all other tries. */
export interface MessageCall extends CallOptions, Pick<Call, 'repeatable' | 'waitMs' | 'place' | 'onSent'> {
  /** `send` has a packed batch as its body. The answer to `receive` has raw payloads if it comes on the socket. */
  readonly kind: 'send' | 'sendJson' | 'receive' | 'receiveJson' | 'settle';
  readonly body: string | Uint8Array;
  readonly group?: Group;
  readonly idempotencyKey?: string | undefined;
}

export type MessageAnswer = Pick<Answer, 'body' | 'repeated' | 'requestId'>;

export const isReceive = ({ kind }: MessageCall): boolean => kind === 'receive' || kind === 'receiveJson';

/** Returns the REST form of a call. `waitMs` shortens the wait of a receive. */
export function restCallOf({ kind, group, idempotencyKey, ...call }: MessageCall, waitMs = call.waitMs): Call {
  if (group === undefined) {
    const headers: Record<string, string> = kind === 'send' ? { 'content-type': packedBatchType } : {};
    if (idempotencyKey !== undefined) headers['idempotency-key'] = idempotencyKey;
    return { ...call, method: 'POST', path: messagePaths.all, headers, isAnswer: hasResults };
  }
  const paths = 'queue' in group ? queuePaths : subscriptionPaths;
  const name = 'queue' in group ? group.queue : group.subscription;
  if (kind === 'settle') return { ...call, method: 'POST', path: paths.settle(name), resultField: 'results' };
  const body = waitMs === call.waitMs ? call.body : JSON.stringify({ ...JSON.parse(call.body as string), waitMs });
  return { ...call, method: 'POST', path: paths.receive(name), body, leases: true, resultField: 'messages' };
}

/** Whether a body has per-message results. An error response has them too if every message was refused. */
export function hasResults(body: unknown): boolean {
  return typeof body === 'object' && body !== null && Array.isArray((body as Problem).results);
}
