import type { UpdatePreview } from '../../../proto/http/update-preview.ts';
import { ChasquiError } from '../chasqui-error.ts';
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

/** The calls of queues, subscriptions or topics that `deletionWarning` needs. */
export interface Previewable {
  previewUpdate(name: string, patch: object, options: CallOptions): Promise<UpdatePreview>;
}

/** The errors of a preview that the change gets too, or that mean that no messages exist. */
const refusals =
  /^(?:forbidden|invalid_(?:name|options|request)|(?:queue|subscription|topic)_not_found)$/;

/**
 * Says which messages a change of options would delete. Undefined if it deletes none. Throws if the
 * broker does not respond, because the change is then not known to be safe.
 */
export async function deletionWarning(
  resources: Previewable,
  name: string,
  patch: object,
  options: CallOptions,
): Promise<string | undefined> {
  try {
    return (await resources.previewUpdate(name, patch, options)).warning;
  } catch (error) {
    if (error instanceof ChasquiError && refusals.test(error.code)) {
      return undefined;
    }
    throw error;
  }
}
