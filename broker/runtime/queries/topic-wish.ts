import { BrokerError } from '../../core/broker-error.ts';
import type { ReadRow } from '../../core/dispatch/group-dispatcher.ts';
import { addressTest } from '../../core/routing/address-test.ts';
import { parseSearch } from '../../core/search/parse-search.ts';
import type { TopicWish } from './partition-query.ts';
import type { QuerySource } from './query-source.ts';
import { searchedRow } from './searched-row.ts';

/** Builds the test for a topic's messages. @throws BrokerError `invalid_filter` or `invalid_search` */
export function wantedBy(
  { since, filter, search }: Omit<TopicWish, 'topic'>,
  { now, partition }: Pick<QuerySource, 'now' | 'partition'>,
): (row: ReadRow) => boolean {
  if (since === 0 && filter === undefined && search === undefined) return () => true;
  const isAddressed = filter === undefined ? () => true : addressTest(filter);
  if (isAddressed === undefined) throw new BrokerError('invalid_filter');
  const isFound = search === undefined ? () => true : parseSearch(search, now);
  return (row) => {
    const searched = searchedRow(partition, row);
    return searched.timestamp >= since && isAddressed(searched.message.address ?? '') && isFound(searched);
  };
}
