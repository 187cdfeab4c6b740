import { sumOf } from '../../../proto/shared/sum.ts';
import type { MessageToSend } from '../../router/messages/message-types.ts';
import type { Router } from '../../router/router-interface.ts';

/** The heap that a message takes beside its payload and headers, roughly. */
const messageBytes = 300;

/** Starts a send when the node has time for it. Until then, its bytes count as an upload. */
export function startWhenAdmitted<T>(
  { lines: { sends }, memory: { uploads } }: Router,
  user: string,
  countBytes: () => number,
  start: () => Promise<T>,
): Promise<T> {
  const memory = sends.isPaused ? uploads.hold(user, countBytes(), 'too_many_requests') : undefined;
  return sends.run(user, start, memory);
}

/** Calls `router.send` when the node has time for it. */
export function sendWhenAdmitted(
  router: Router,
  ...[actor, messages, sender]: Parameters<Router['send']>
): ReturnType<Router['send']> {
  const countBytes = () => sumOf(messages, bytesOf);
  return startWhenAdmitted(router, actor.user, countBytes, () =>
    router.send(actor, messages, sender),
  );
}

function bytesOf({ payload, headers }: MessageToSend): number {
  const headerBytes = sumOf(headers, ({ name, value }) => name.length + value.length);
  return messageBytes + payload.length + headerBytes;
}
