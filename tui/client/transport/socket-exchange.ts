import { limits } from '../../../proto/limits.ts';
import { ExchangeError, type HttpResponse } from './http-exchange.ts';
import type { NodePool, SocketTry } from './message-call-types.ts';
import { callAfter, onAbort } from './timers.ts';

/** The result of a call, as a socket has parsed it. */
export interface SocketResult {
  readonly result: unknown;
  readonly requestId: string | undefined;
}

type PlannedTry = Omit<SocketTry, 'onResult' | 'onFailure'>;

/**
 * Makes one try of a call on a socket, and opens one if the pool advises it. Resolves with the
 * result, with the node's refusal, or with undefined if the try must go over REST.
 * @throws (rejects with) ExchangeError
 */
export function exchangeOnSocket(
  pool: NodePool,
  planned: PlannedTry,
): Promise<SocketResult | HttpResponse | undefined> {
  return new Promise((resolve, reject) => {
    const attempt: SocketTry = {
      ...planned,
      onResult: (result, requestId) => resolve({ result, requestId }),
      onFailure: (outcome) =>
        outcome instanceof ExchangeError ? reject(outcome) : resolve(outcome),
    };
    write(pool, attempt).then((isWritten) => isWritten || resolve(undefined), reject);
  });
}

async function write(pool: NodePool, attempt: SocketTry): Promise<boolean> {
  if (attempt.call.body.length > limits.socketMessageBytesMax) {
    return false;
  }

  // Other waiting calls may fill the new socket first.
  while (!attempt.call.signal?.aborted) {
    if (pool.callOnSocket?.(attempt)) {
      return true;
    }

    const opening = pool.openSocket?.(attempt.token);
    if (opening === undefined || !(await withinTry(opening, attempt))) {
      break;
    }
  }
  return false;
}

/** Waits for an upgrade, but no longer than the try would wait for its response. */
function withinTry(opening: Promise<boolean>, attempt: PlannedTry): Promise<boolean> {
  const { call, begun, timeoutMs, onSilence } = attempt;
  const stops: ((() => void) | undefined)[] = [];

  const waiting = new Promise<boolean>((resolve, reject) => {
    const giveUp = (reason: ExchangeError['reason']) => reject(new ExchangeError(reason, false));
    stops.push(callAfter(begun + timeoutMs - performance.now(), () => giveUp('timed out')));
    stops.push(onSilence?.(() => giveUp('does not answer')));
    stops.push(call.signal && onAbort(call.signal, () => giveUp('aborted')));
    void opening.then(resolve);
  });

  return waiting.finally(() => {
    for (const stop of stops) {
      stop?.();
    }
  });
}
