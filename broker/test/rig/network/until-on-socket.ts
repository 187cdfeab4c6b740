import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { messagePaths } from '../../../../proto/http/paths.ts';
import { longPatienceMs, waitUntil } from '../wait-until.ts';

/**
 * Waits until the SDK's clients in this thread send on their sockets: `confirmed` rises by `count`
 * while no send goes by REST. `count` must exceed the number of sends in flight.
 */
export async function untilOnSocket(confirmed: () => number, count: number): Promise<void> {
  let since = confirmed();
  const onRequest = (message: unknown) => {
    if ((message as { request: { path: string } }).request.path === messagePaths.all) {
      since = confirmed();
    }
  };
  subscribe('undici:request:create', onRequest);
  try {
    await waitUntil('sends go on the socket', () => confirmed() >= since + count, {
      deadlineMs: longPatienceMs,
    });
  } finally {
    unsubscribe('undici:request:create', onRequest);
  }
}
