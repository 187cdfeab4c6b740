import type { FastifyReply } from 'fastify';
import { clientGone } from './long-polls.ts';

/**
 * A signal that aborts when the client of a request has left. A read that walks messages stops
 * then.
 */
export function disconnectSignalOf({ raw }: FastifyReply): AbortSignal {
  const controller = new AbortController();
  const abort = () => controller.abort(clientGone);
  if (raw.destroyed) {
    abort();
  } else {
    raw.once('close', abort);
  }
  return controller.signal;
}
