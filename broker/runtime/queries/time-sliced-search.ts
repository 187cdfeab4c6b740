import { Entry } from '../../../proto/log/protobuf-types.ts';
import type { ReadRow } from '../../core/dispatch/decode-picked-messages.ts';
import { formatMessageId } from '../../core/routing/message-id.ts';
import { parseSearchInSteps } from '../../core/search/parse-search.ts';
import type { SearchedDelivery } from '../../core/search/search-predicate-types.ts';
import type { QuerySource } from './query-source.ts';

/** Tests a stored message, together with its state in a queue or subscription. */
export type RowSearch = (row: ReadRow, delivery?: SearchedDelivery) => Promise<boolean>;

/**
 * Compiles a search that runs in the time slices of a query. Without a text, it finds all. Throws
 * `invalid_search`.
 */
export function timeSlicedSearch(
  { now, timeSlicer, partition }: Pick<QuerySource, 'now' | 'timeSlicer' | 'partition'>,
  text: string | undefined,
): RowSearch {
  if (text === undefined) {
    return () => timeSlicer.giveWay().then(() => true);
  }
  const search = parseSearchInSteps(text, now);
  return async ({ offset, bytes }, delivery) => {
    const { timestamp, message } = Entry.decode(bytes);
    const id = formatMessageId(partition, offset);
    const searched = { ...delivery, id, timestamp, message: message ?? {} };
    return (await timeSlicer.finish(search(searched))) === true;
  };
}
