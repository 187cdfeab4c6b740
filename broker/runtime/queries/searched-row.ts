import { Entry } from '../../../proto/log-messages.ts';
import type { ReadRow } from '../../core/dispatch/group-dispatcher.ts';
import { formatMessageId } from '../../core/routing/message-id.ts';
import type { SearchedMessage } from '../../core/search/parse-search.ts';
import type { CauseOfDeath } from './causes-of-death.ts';

/** Decodes a log row into the form that searches match against. */
export function searchedRow(partition: number, { offset, bytes }: ReadRow, cause?: CauseOfDeath): SearchedMessage {
  const { timestamp, message } = Entry.decode(bytes);
  const died = cause === undefined ? '' : `${cause.reason} ${cause.error}`;
  return { id: formatMessageId(partition, offset), timestamp, message: message ?? {}, cause: died };
}
