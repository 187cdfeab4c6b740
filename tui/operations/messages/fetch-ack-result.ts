import type { CallOptions, Chasqui, MessageStatus } from '../../client/client.ts';
import type { ResultFields } from '../../text/payload-text.ts';

const timeoutMs = 10_000;

/**
 * Reads the result of an acked message. Undefined if it has none, or the node cannot or may not
 * show it.
 */
export async function fetchResult(
  { messages }: Chasqui,
  { id, groups }: Pick<MessageStatus, 'id' | 'groups'>,
  call: CallOptions,
): Promise<ResultFields | undefined> {
  if (!groups.some(({ kind, state }) => kind === 'queue' && state === 'acked')) {
    return undefined;
  }
  const end = await messages
    .endedRaw(id, { timeoutMs, ...call })
    .catch(() => call.signal?.throwIfAborted());
  const { contentType = '', resultBase64 } = end ?? {};
  return resultBase64 === undefined ? undefined : { resultContentType: contentType, resultBase64 };
}
