import type { UpdatePreview } from '../../../proto/http/update-preview.ts';
import type { AuthorizedCalls } from '../transport/authorized-calls.ts';
import type { CallOptions } from '../transport/transport.ts';

/** Asks which messages new options would delete. Without a `query`, no option can delete any. */
export async function previewUpdate(
  calls: AuthorizedCalls,
  path: string,
  query: Readonly<Record<string, string | number>> | undefined,
  options: CallOptions,
): Promise<UpdatePreview> {
  if (query === undefined) {
    const none = { atLeast: 0, atMost: 0 };
    return { messages: none, deadLetters: none };
  }
  return await calls.ask({ ...options, method: 'GET', path, query, repeatable: true });
}
