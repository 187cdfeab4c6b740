import { sumOf } from '../../../proto/sum.ts';
import type { MessageToSend } from '../../router/messages/message-types.ts';
import type { Router } from '../../router/router.ts';

/** The heap that a message takes beside its payload and headers, roughly. */
const messageBytes = 300;

/** Calls `router.send` when the node has time for it. Until then, the messages count as an upload. */
export function sendInTurn(
  router: Router,
  ...[actor, messages, sender]: Parameters<Router['send']>
): ReturnType<Router['send']> {
  const { sends } = router.lines;
  const memory = sends.isPaused
    ? router.memory.uploads.hold(actor.user, sumOf(messages, bytesOf), 'too_many_requests')
    : undefined;
  return sends.run(actor.user, () => router.send(actor, messages, sender), memory);
}

function bytesOf({ payload, headers }: MessageToSend): number {
  const headerBytes = sumOf(headers, ({ name, value }) => name.length + value.length);
  return messageBytes + payload.length + headerBytes;
}
