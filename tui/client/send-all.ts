import type { Receipt } from '../../proto/http/messages.ts';
import { ChasquiError } from './chasqui-error.ts';
import type { OutgoingMessage } from './outgoing-message.ts';
import type { Sender } from './sender.ts';

/** Sends one message or a list. Tries every message of a list, then rejects with the first refusal, if any. */
export function sendAll(
  sender: Sender,
  one: OutgoingMessage | readonly OutgoingMessage[],
  send: (message: OutgoingMessage) => Promise<Receipt>,
): Promise<Receipt | Receipt[]> {
  if (isList(one)) return sendList(sender, one, send);
  return one?.payload instanceof Blob ? readBlob(one).then(send) : send(one);
}

async function sendList(
  sender: Sender,
  messages: readonly OutgoingMessage[],
  send: (message: OutgoingMessage) => Promise<Receipt>,
): Promise<Receipt[]> {
  const sent: Promise<Receipt>[] = [];
  for (const message of messages) {
    if (!sender.hasRoom) await sender.room();
    const one = send(message?.payload instanceof Blob ? await readBlob(message) : message);
    // The result is awaited below. Until then a rejection must not count as unhandled.
    one.catch(() => {});
    sent.push(one);
  }
  const results = (await Promise.allSettled(sent)).map((one) => (one.status === 'fulfilled' ? one.value : one.reason));
  const refused = results.filter((result) => result instanceof Error);
  if (refused.length === 0) return results;
  const [first] = refused;
  if (!(first instanceof ChasquiError)) throw first;
  throw new ChasquiError(first.code, {
    detail: `${refused.length} of ${messages.length} messages were not accepted; the first: ${first.message}`,
    retryAfterMs: first.retryAfterMs,
    issues: first.issues,
    results,
    cause: first,
  });
}

async function readBlob(message: OutgoingMessage): Promise<OutgoingMessage> {
  return { ...message, payload: await (message.payload as Blob).arrayBuffer() };
}

function isList(one: OutgoingMessage | readonly OutgoingMessage[]): one is readonly OutgoingMessage[] {
  return Array.isArray(one);
}
