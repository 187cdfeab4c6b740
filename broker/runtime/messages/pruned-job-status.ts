import { Entry } from '../../../proto/log/protobuf-types.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { entryOfKeptJob } from '../../core/results/kept-job.ts';
import type { QueryOf, QueryResults, StatusInGroup } from '../queries/partition-query-types.ts';
import type { QuerySource } from '../queries/query-source.ts';
import { messageStatus } from './message-status.ts';
import { readKeptAcks } from './read-kept-results.ts';

/** The status of a message. With `orPruned`, a kept result stands in for its pruned message. */
export async function messageOrJobStatus(
  source: QuerySource,
  query: QueryOf<'status'>,
): Promise<QueryResults['status']> {
  try {
    return await messageStatus(source, query);
  } catch (error) {
    const isGone = error instanceof BrokerError && error.code === 'message_gone';
    const status = isGone && query.orPruned ? await prunedJobStatus(source, query) : undefined;
    if (status === undefined) {
      throw error;
    }
    return status;
  }
}

/**
 * The status of a job whose message was pruned, as the entry of its ack describes it. Undefined
 * unless its queue keeps its result or its id.
 */
async function prunedJobStatus(
  source: QuerySource,
  { offset, history }: QueryOf<'status'>,
): Promise<QueryResults['status'] | undefined> {
  const [ack] = await Array.fromAsync(readKeptAcks(source, [offset]));
  if (ack === undefined) {
    return undefined;
  }

  const { queue, job, at, by } = ack;
  const name = source.log.state.groups.get(queue)?.definition.name ?? `#${queue}`;
  const status: StatusInGroup = {
    kind: 'queue',
    name,
    state: 'acked',
    reason: undefined,
    attempts: 0,
    ...(history && { events: [{ type: 'acked', at, by: by || undefined }], eventsMissing: true }),
  };
  const bytes = Entry.encode(entryOfKeptJob(queue, job)).finish();
  return { bytes, groups: [status], isPruned: true };
}
